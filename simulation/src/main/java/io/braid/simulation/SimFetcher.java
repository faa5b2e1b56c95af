package io.braid.simulation;

import io.braid.broker.mirror.fetch.CopyRules;
import io.braid.broker.mirror.fetch.Fetched;
import io.braid.broker.mirror.fetch.PartitionFetcher;
import io.braid.broker.mirror.fetch.SourceLeader;
import io.braid.broker.shard.ShardCopies;
import io.braid.broker.shard.replica.MetadataFence;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import io.braid.image.TopicImage;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Copies one partition during one leadership of its shard. The production {@link PartitionFetcher} decides, and this
 * class models the thread that performs its steps.
 */
final class SimFetcher {
    private static final long MAX_WAIT_MS = 1_000;

    /** The source's metadata for the partition; the log is null if the partition does not exist. */
    private record Leader(SourceLog log, int epoch, Uuid topicId) {}

    private record Request(Leader leader, long offset, int lastEpoch, int maxBatches) {}

    private final SimCluster cluster;
    private final SimSource source;
    private final SimBroker broker;
    private final SimShard shard;
    private final int leaderEpoch;
    private final TopicImage topic;
    private final int partition;
    private final PartitionFetcher core;

    /** Makes a steady clock of the monotonic one. */
    private final long wallOriginMs;

    private Leader leader;
    private boolean busy;
    private boolean closed;

    SimFetcher(
            SimCluster cluster, SimSource source, SimBroker broker, TopicImage topic, int partition, CopyRules rules) {
        this.cluster = cluster;
        this.source = source;
        this.broker = broker;
        this.shard = broker.shard(topic.shardOf(partition));
        this.leaderEpoch = shard.leaderEpoch();
        this.topic = topic;
        this.partition = partition;
        this.wallOriginMs = broker.clock.wallMs() - broker.clock.nowMs();
        this.core = new PartitionFetcher(topic.id(), partition, topic.sourceId(), rules, nowMs());
    }

    private long nowMs() {
        return wallOriginMs + broker.clock.nowMs();
    }

    /** Whether the leadership for which this fetcher was created has ended. */
    boolean deposed() {
        return shard.offline() || shard.leaderEpoch() != leaderEpoch;
    }

    /** Starts no more steps. A response in flight may still cause an append, which the shard must judge. */
    void close() {
        closed = true;
    }

    void poll() {
        if (busy || closed || nowMs() < core.retryAtMs() || core.step() == PartitionFetcher.Step.APPEND) {
            return;
        }
        busy = true;
        switch (core.step()) {
            case POSITION -> readPosition();
            case LEADER -> call((any, respond) -> respond.accept(findLeader()), this::onLeader);
            case FETCH -> fetch();
            case LOG_START -> readLogStart(leader);
            case STOPPED, APPEND -> recordFault();
        }
    }

    private void next() {
        busy = false;
        poll();
    }

    private <A> void call(BiConsumer<SimSource, Consumer<A>> handler, Consumer<A> onResponse) {
        source.call(
                broker,
                handler,
                response -> {
                    onResponse.accept(response);
                    next();
                },
                () -> {
                    core.onFailed("the source is unreachable", nowMs());
                    next();
                });
    }

    private void readPosition() {
        List<ShardCopies.Partition> key = List.of(new ShardCopies.Partition(topic.id(), partition));
        shard.copies()
                .positions(
                        leaderEpoch,
                        key,
                        broker.clock.wallMs(),
                        result -> broker.submit(() -> {
                            if (result.error() == Errors.NONE) {
                                core.onPosition(result.values().get(0));
                            } else {
                                core.onFailed(result.error().name(), nowMs());
                            }
                            next();
                        }));
    }

    private Leader findLeader() {
        return source.log(topic.name(), partition)
                .map(log -> new Leader(
                        log, log.leaderEpoch(), source.describe(topic.name()).id()))
                .orElseGet(
                        () -> new Leader(null, -1, source.describe(topic.name()).id()));
    }

    private void onLeader(Leader found) {
        leader = found;
        Errors error = found.log() == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
        core.onTopic(error, found.topicId(), nowMs()).ifPresent(this::append);
        core.onLeader(new SourceLeader(source.recent(), source.recent()), nowMs());
    }

    private void fetch() {
        int maxBatches = !cluster.healed() && cluster.chance.percent(40) ? (int) cluster.chance.between(1, 3) : 16;
        Request request = new Request(leader, core.fetchOffset(), core.lastFetchedEpoch(), maxBatches);
        this.<Fetched>call((any, respond) -> longPoll(request, respond), fetched -> {
            core.onFetched(fetched, nowMs()).ifPresent(this::append);
            if (fetched.error() == Errors.NONE && !fetched.records().hasRemaining()) {
                core.onQuiet(nowMs(), true).ifPresent(this::append);
            }
        });
    }

    /** Runs at the source, and responds once there are records, an error or a change, or after a timeout. */
    private void longPoll(Request request, Consumer<Fetched> respond) {
        Fetched first = read(request);
        if (first.error() != Errors.NONE || first.diverged() || first.records().hasRemaining()) {
            respond.accept(first);
            return;
        }
        boolean[] over = new boolean[1];
        Runnable complete = () -> {
            if (!over[0]) {
                over[0] = true;
                respond.accept(read(request));
            }
        };
        request.leader().log().onChange(complete);
        source.afterUnless(MAX_WAIT_MS, () -> over[0], complete);
    }

    /** Returns the error for a request that relies on outdated metadata. */
    private Errors check(Leader known) {
        if (source.log(topic.name(), partition).filter(known.log()::equals).isEmpty()) {
            return Errors.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return known.epoch() == known.log().leaderEpoch() ? Errors.NONE : Errors.FENCED_LEADER_EPOCH;
    }

    private Fetched read(Request request) {
        SourceLog log = request.leader().log();
        long offset = request.offset();
        Errors error = check(request.leader());
        if (error != Errors.NONE) {
            return Fetched.failed(offset, error);
        }
        return log.fetch(offset, source.recent() ? request.lastEpoch() : -1, request.maxBatches());
    }

    private void readLogStart(Leader known) {
        this.<Long>call(
                (any, respond) ->
                        respond.accept(check(known) == Errors.NONE ? known.log().logStart() : -1L),
                offset -> {
                    if (offset < 0) {
                        core.onFailed("the leader has changed", nowMs());
                    } else {
                        core.onLogStart(offset, nowMs()).ifPresent(this::append);
                    }
                });
    }

    private void append(PartitionCopy copy) {
        MetadataFence fence = MetadataFence.of(broker.session().image(), shard.shardId(), broker.session()::image);
        Runnable onDone = () -> broker.submit(() -> {
            core.onAppended(copy, nowMs());
            poll();
        });
        if (deposed()) {
            copy.asAppend().fail(Errors.NOT_LEADER_OR_FOLLOWER, null);
            onDone.run();
        } else {
            shard.take(ShardCopies.task(fence, List.of(copy), onDone));
        }
    }

    /** Repeats the command until the metadata shows the fault, which closes this fetcher. */
    private void recordFault() {
        var fault = new MirrorChange.PartitionFault(
                topic.id(), partition, core.fault().label());
        Uuid linkId = topic.mirror().orElseThrow().linkId();
        broker.session()
                .submit(new Command.Mirror(linkId, new MirrorChange.SetFaults(List.of(fault))), result -> busy = false);
    }
}
