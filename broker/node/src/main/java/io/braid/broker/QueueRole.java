package io.braid.broker;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.QueueSettingsCache;
import io.braid.broker.config.ShareGroupKeys;
import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.ShardCoordinatorLog;
import io.braid.broker.coordinator.ThreadTimer;
import io.braid.broker.fetch.FetchHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.queue.QueueService;
import io.braid.broker.queue.admin.ClusterQueues;
import io.braid.broker.queue.deadletter.DeadLetterProducer;
import io.braid.broker.queue.read.Retention;
import io.braid.broker.queue.session.ShareFetchHandler;
import io.braid.broker.queue.session.ShareLimits;
import io.braid.broker.queue.session.ShareServices;
import io.braid.broker.quota.QuotaAccounts;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.Shards;
import io.braid.broker.share.QueueStateTopic;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.Executor;

/** Wires the components of queues: delivery, share sessions, dead letters and administration. Thread-safe after construction. */
final class QueueRole implements AutoCloseable {
    /**
     * The parts of a node that queues use.
     *
     * @param readers threads that may block on disk I/O
     */
    record Node(
            NodeConfig config,
            MetadataSource metadata,
            Shards shards,
            TopicSettingsCache topicSettings,
            PeerCalls peers,
            Executor readers,
            CoordinatorMemory memory,
            NodeMetrics metrics) {}

    private final Node node;
    private final DeadLetterProducer deadLetters;
    private final QueueService service;
    private final ClusterQueues cluster;
    private final ShareFetchHandler shares;

    /** @param fetch provides the limits, budgets and caches that share fetches have in common with Fetch */
    QueueRole(
            Node node,
            QueueStateTopic stateTopic,
            DeadLetterProducer deadLetters,
            Authorizer authorizer,
            QuotaAccounts quotas,
            FetchHandler fetch) {
        this.node = node;
        this.deadLetters = deadLetters;
        int nodeId = node.config().node().nodeId();
        MetadataSource metadata = node.metadata();
        QueueSettingsCache settings = new QueueSettingsCache(node.config().values());
        service = new QueueService(new QueueService.Node(
                nodeId,
                metadata::image,
                this::stateLog,
                node.shards(),
                fetch.topicNames(),
                node.readers(),
                new ThreadTimer(NodeRuntime.SYSTEM, "braid-queues"),
                node.memory(),
                settings::of,
                this::retention,
                deadLetters,
                node.metrics().queues(),
                node.metrics().queues()));
        cluster = new ClusterQueues(nodeId, metadata, node.peers(), service);
        SharedBudget slots = new SharedBudget(
                ShareGroupKeys.MAX_SHARE_SESSIONS.name(),
                node.config().values().get(ShareGroupKeys.MAX_SHARE_SESSIONS),
                ClientMemory.isPerUser(node.config()));
        ShareServices services = new ShareServices(
                service,
                stateTopic.subscriptions()::ensure,
                metadata::image,
                group -> settings.of(metadata.image(), group).lockDurationMs(),
                authorizer,
                quotas::readQuota,
                node.metrics().traffic(),
                new ShareLimits(slots, fetch.limits(), fetch.budget()));
        shares = new ShareFetchHandler(services, () -> {
            var unused = stateTopic.ensure();
        });
    }

    private CoordinatorLog stateLog(TopicImage topic, int shardId) {
        return new ShardCoordinatorLog(
                node.shards(),
                topic,
                () -> node.metadata().image().topic(topic.name()).orElse(topic),
                current -> QueueStateTopic.minInSyncReplicas(
                        node.metadata().image(),
                        current,
                        shardId,
                        settingsOf(current).minInsyncReplicas()),
                node.readers());
    }

    private Retention retention(TopicImage topic) {
        TopicSettings settings = settingsOf(topic);
        return settings.delete() && !RetentionPause.covers(node.metadata().image(), topic)
                ? new Retention(settings.retentionMs(), settings.retentionBytes(), settings.compact())
                : new Retention(-1, -1, settings.compact());
    }

    private TopicSettings settingsOf(TopicImage topic) {
        return node.topicSettings().of(node.metadata().image(), topic);
    }

    void addTo(PeerHandlers peerHandlers) {
        deadLetters.addTo(peerHandlers);
        cluster.addTo(peerHandlers);
    }

    QueueService service() {
        return service;
    }

    ClusterQueues cluster() {
        return cluster;
    }

    ShareFetchHandler shares() {
        return shares;
    }

    @Override
    public void close() {
        service.close();
    }
}
