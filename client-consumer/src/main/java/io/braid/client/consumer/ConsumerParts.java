package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.consumer.group.GroupConfig;
import io.braid.client.consumer.group.GroupMember;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Creates and connects the components that polling and handler-based consumers share. Each component documents its
 * owner thread. The methods of this class may be called on any thread.
 */
final class ConsumerParts {
    final ConsumerConfig config;
    final ConsumerMetrics metrics;
    final SharedFetcher shared;
    final AppTasks tasks;
    final ClusterClient cluster;
    final Commits commits;
    final FetchLoop loop;
    final TopicsInUse topics;
    final PatternLoop patterns;
    final Waits waits = new Waits(this);
    final PatternListener listener = new PatternListener(this);
    private final LostPermissions permissions = new LostPermissions(this);
    final AutoCommit autoCommit;
    final Rebalances rebalances;
    final Optional<GroupMember> member;
    private volatile boolean closed;

    /** @param onCommitted notified of committed offsets, on the event loop */
    ConsumerParts(ConsumerBuilder<?, ?> builder, Consumer<Map<TopicPartition, OffsetAndMetadata>> onCommitted) {
        config = builder.config();
        metrics = new ConsumerMetrics(builder.registry, config.client().clientId());
        Optional<GroupConfig> group = builder.group();
        shared = new SharedFetcher(
                new Fetcher(config.fetchSettings(group.isPresent()), builder.effectiveScanThreshold()));
        tasks = new AppTasks(shared::signal);
        cluster = ClusterClient.open(config.client());
        commits = new Commits(this, onCommitted);
        patterns = new PatternLoop(this);
        loop = new FetchLoop(this);
        topics = new TopicsInUse(this);
        autoCommit = new AutoCommit(commits, config.autoCommitInterval(), config.autoCommit() && group.isPresent());
        shared.change(fetcher -> {
            fetcher.ids.commitsManually = () -> group.isPresent() && !autoCommit.enabled();
            fetcher.onVanished = () -> {
                permissions.onVanished();
                shared.signal();
            };
        });
        rebalances = new Rebalances(
                shared,
                commits,
                tasks,
                metrics,
                autoCommit::enabled,
                config.apiTimeout(),
                this::onAdded,
                this::onRemoved);
        member = group.map(of -> new GroupMember(cluster, of, rebalances));
        member.ifPresent(commits::member);
        member.ifPresent(of -> of.acceptSlots(builder.effectiveScanThreshold()));
        metrics.gauges(shared);
        cluster.addListener(loop);
    }

    private void onAdded(PartitionSet added) {
        topics.use(added);
        wakeLoop();
    }

    /**
     * Stops tracking topics that are no longer used. This runs on the event loop, so that it cannot race with a new
     * assignment of the same topics.
     */
    private void onRemoved(PartitionSet removed) {
        if (!cluster.eventLoop().isShuttingDown()) {
            cluster.eventLoop()
                    .execute(() -> topics.release(
                            removed,
                            shared.get(Fetcher::assignment),
                            name -> member.isPresent() && member.get().subscribesTo(name)));
            cluster.eventLoop().execute(() -> permissions.onRemoved(removed));
        }
        wakeLoop();
    }

    void wakeLoop() {
        loop.wake();
    }

    /**
     * Reports that the application is alive and runs periodic work. Called by the thread that owns automatic commits.
     */
    void alive(long nowNs) {
        member.ifPresent(GroupMember::alive);
        autoCommit.poll(nowNs);
    }

    /** Throws the membership failure or the oldest read failure, if there is one. */
    void throwFailure() {
        if (rebalances.failure() != null) {
            throw rebalances.failure();
        }
        RuntimeException failure = shared.get(Fetcher::failure);
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns the next unreported failure, or null. */
    RuntimeException takeFailure() {
        RuntimeException failure = shared.get(Fetcher::takeFailure);
        return failure == null ? rebalances.takeFailure() : failure;
    }

    boolean closed() {
        return closed;
    }

    /** Rejects further calls. Operations in progress still complete. */
    void markClosed() {
        closed = true;
    }

    void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the consumer is closed");
        }
    }

    /** Throws if the consumer is closed, or if the caller is the event loop, where blocking would deadlock. */
    void checkMayWait() {
        checkOpen();
        if (cluster.eventLoop().inEventLoop()) {
            throw new IllegalStateException("this method blocks and must not be called on the client's event loop");
        }
    }

    void checkGroup() {
        if (member.isEmpty()) {
            throw new IllegalStateException("the consumer has no group; set one with ConsumerBuilder.group");
        }
    }
}
