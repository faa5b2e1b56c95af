package io.braid.simulation;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.driver.Drivers;
import io.braid.broker.mirror.driver.LedCopies;
import io.braid.broker.mirror.fetch.EndCheck;
import io.braid.broker.mirror.promote.Promoter;
import io.braid.broker.mirror.promote.PromotionCalls;
import io.braid.broker.mirror.sync.OffsetRules;
import io.braid.broker.mirror.sync.SourceOffset;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.broker.mirror.sync.TopicDiscovery;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse;
import io.braid.broker.peer.OffsetRangesResponse;
import io.braid.broker.shard.ShardCopies;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.topic.TopicDefaults;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.Promotion;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Drives the link on one broker. The production {@link TopicDiscovery}, {@link OffsetRules}, group coordinator and
 * {@link Promoter} decide. This class models their threads and the requests between brokers.
 */
final class SimLinkDriver implements PromotionCalls {
    private static final long TIMEOUT_MS = 2_500;
    private static final long ROUND_MS = 600;
    private static final long QUIET_MS = 400;

    /** Small enough that a promotion has several pages. */
    private static final int PAGE_SIZE = 3;

    /** A group offset at the source, with the id of its topic and the source's leader epoch. */
    private record Committed(SourceOffset offset, Uuid topicId, int leaderEpoch) {}

    private final SimCluster cluster;
    private final SimSource source;
    private final SimBroker broker;
    private final Uuid linkId;
    private final TopicDiscovery discovery;
    private final Map<Long, Promoter> promoters = new TreeMap<>();

    /** The offsets that the last round copied without clamping them to the end. */
    private List<Committed> synced = List.of();

    /** The state of the source's partitions at the last call of {@link #sourceChanges}. */
    private Map<TopicPartition, List<?>> watched = Map.of();

    private boolean inRound;
    private long nextRoundMs;

    SimLinkDriver(SimCluster cluster, SimSource source, SimBroker broker, Uuid linkId) {
        this.cluster = cluster;
        this.source = source;
        this.broker = broker;
        this.linkId = linkId;
        this.discovery = new TopicDiscovery(
                broker.id(),
                MirrorWorkload.CONFIGS,
                new TopicDefaults(1, cluster.settings.replicationFactor(), Integer.MAX_VALUE),
                new PoolPolicy(cluster.settings.shards(), 1),
                cluster.chance::uuid);
    }

    private MirrorLink link() {
        return broker.session().image().mirrorLink(linkId).orElseThrow();
    }

    void poll() {
        ClusterImage image = broker.session().image();
        MirrorLink link = link();
        if (Drivers.driverOf(link, image) != broker.id()) {
            promoters.clear();
            return;
        }
        if (!inRound && !link.paused() && !link.finished() && broker.clock.nowMs() >= nextRoundMs) {
            inRound = true;
            var unused = discover()
                    .thenCompose(done -> copyOffsets(name -> true, false))
                    .whenComplete((done, failure) -> {
                        inRound = false;
                        nextRoundMs = broker.clock.nowMs() + ROUND_MS;
                    });
        }
        for (Promotion promotion : link.promotions()) {
            if (!promotion.done()) {
                promoters
                        .computeIfAbsent(promotion.id(), id -> new Promoter(linkId, id, this, QUIET_MS, PAGE_SIZE))
                        .poll(image, broker.clock.nowMs());
            }
        }
    }

    /** Returns the reasons why promotions wait. */
    List<String> obstacles() {
        return promoters.values().stream().map(Promoter::waitingFor).toList();
    }

    /** Polls when a call completes. Futures would hide a bug in the model, so an unexpected failure ends the run. */
    private <T> CompletableFuture<T> waking(CompletableFuture<T> call) {
        return call.whenComplete((value, failure) -> {
            if (failure != null && SimBroker.errorOf(failure) != Errors.REQUEST_TIMED_OUT) {
                cluster.timeline.guarded(() -> {
                    throw new IllegalStateException(failure);
                });
            }
            if (link().promotions().stream().anyMatch(promotion -> !promotion.done())) {
                broker.submit(this::poll);
            }
        });
    }

    private static RuntimeException unavailable() {
        return Errors.REQUEST_TIMED_OUT.exception();
    }

    private <T> CompletableFuture<T> askSource(Supplier<T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        source.<T>call(
                broker,
                (any, respond) -> respond.accept(query.get()),
                result::complete,
                () -> result.completeExceptionally(unavailable()));
        return result;
    }

    /** Sends a request to a shard's leader, which serves it only with metadata at least as new as the image. */
    private <T> CompletableFuture<T> askLeader(
            ClusterImage image, ShardImage shard, BiConsumer<SimBroker, Consumer<Optional<T>>> handler) {
        if (shard.leader() == ShardImage.NO_LEADER) {
            return CompletableFuture.failedFuture(unavailable());
        }
        CompletableFuture<Optional<T>> result = new CompletableFuture<>();
        cluster.network.<SimBroker, Optional<T>>call(
                broker,
                shard.leader(),
                () -> cluster.broker(shard.leader()),
                (leader, respond) -> {
                    if (leader.session().image().version() < image.version() || leader.shard(shard.id()) == null) {
                        respond.accept(Optional.empty());
                    } else {
                        handler.accept(leader, respond);
                    }
                },
                TIMEOUT_MS,
                result::complete,
                () -> result.complete(Optional.empty()));
        return result.thenApply(value -> value.orElseThrow(SimLinkDriver::unavailable));
    }

    private static <T> CompletableFuture<List<T>> all(Stream<CompletableFuture<T>> calls) {
        return calls.reduce(
                CompletableFuture.completedFuture(List.<T>of()),
                (earlier, call) ->
                        earlier.thenCombine(call, (values, value) -> Stream.concat(values.stream(), Stream.of(value))
                                .toList()),
                (left, right) -> left);
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        return waking(broker.transactions().metadata().submit(command));
    }

    @Override
    public CompletableFuture<List<SyncNote>> discover() {
        return waking(askSource(
                        () -> SimSource.NAMES.stream().map(source::describe).toList())
                .thenCompose(topics -> all(discovery.plan(broker.session().image(), link(), topics, note -> {}).stream()
                        .map(step -> submit(step.command()))))
                .thenApply(results -> {
                    if (results.stream()
                            .anyMatch(result ->
                                    !result.ok() || !result.items().stream().allMatch(item -> item.ok()))) {
                        throw unavailable();
                    }
                    return List.<SyncNote>of();
                }));
    }

    /** Models a feed for a recent source, by comparing its logs with those of the previous call. */
    @Override
    public CompletableFuture<Optional<List<TopicPartition>>> sourceChanges(Promotion promotion, boolean restart) {
        if (!source.recent()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return waking(askSource(this::sourceState).thenApply(now -> {
            Map<TopicPartition, List<?>> before = restart ? now : watched;
            watched = now;
            return Optional.of(Stream.concat(now.keySet().stream(), before.keySet().stream())
                    .filter(one -> !Objects.equals(now.get(one), before.get(one)))
                    .toList());
        }));
    }

    private Map<TopicPartition, List<?>> sourceState() {
        Map<TopicPartition, List<?>> state = new LinkedHashMap<>();
        for (String name : SimSource.NAMES) {
            for (int index = 0; index < source.describe(name).partitionCount(); index++) {
                SourceLog log = source.log(name, index).orElseThrow();
                state.put(
                        new TopicPartition(name, index),
                        List.of(source.describe(name).id(), log.leaderEpoch(), log.end()));
            }
        }
        return state;
    }

    /** Returns as few partitions as the contract allows. */
    @Override
    public CompletableFuture<Optional<List<TopicPartition>>> unsettled(
            ClusterImage image, TopicScope scope, boolean confirm) {
        List<PromotionCalls.Partition> partitions = image.topicsAfter(scope, "").stream()
                .filter(TopicImage::isMirrored)
                .flatMap(topic -> IntStream.range(0, topic.partitionCount())
                        .mapToObj(index -> new PromotionCalls.Partition(topic, index)))
                .toList();
        return waking(copyEnds(image, partitions, false).thenApply(copies -> {
            List<TopicPartition> unsettled = new ArrayList<>();
            for (int i = 0; i < partitions.size(); i++) {
                CopyEnd copy = copies.get(i);
                PromotionCalls.Partition one = partitions.get(i);
                if (copy.openTransactions() > 0
                        || !copy.fault().isEmpty()
                        || (confirm && !sourceEnd(one, copy).equals(new SourceEnd(copy.endOffset(), false)))) {
                    unsettled.add(new TopicPartition(one.topic().name(), one.index()));
                }
            }
            return Optional.of(unsettled);
        }));
    }

    @Override
    public CompletableFuture<List<CopyEnd>> copyEnds(
            ClusterImage image, List<PromotionCalls.Partition> partitions, boolean abort) {
        return waking(all(partitions.stream()
                .map(one -> position(image, one, abort).thenApply(position -> LedCopies.endOf(one, position)))));
    }

    private CompletableFuture<CopyPosition> position(ClusterImage image, PromotionCalls.Partition one, boolean abort) {
        Uuid topicId = one.topic().id();
        int shardId = one.topic().shardOf(one.index());
        return askLeader(image, image.shard(shardId).orElseThrow(), (leader, respond) -> {
            ClusterImage latest = leader.session().image();
            int epoch = latest.shard(shardId).orElseThrow().leaderEpoch();
            SimShard shard = leader.shard(shardId);
            if (latest.topic(topicId)
                    .filter(topic -> topic.isMirrored() && !(abort && topic.acceptsCopies()))
                    .isEmpty()) {
                respond.accept(Optional.empty());
                return;
            }
            if (abort) { // The position waits for the markers' commit, and fails if they fail.
                shard.copies().abortTransactions(epoch, topicId::equals, leader.clock.wallMs(), aborted -> {});
            }
            shard.copies()
                    .positions(
                            epoch,
                            List.of(new ShardCopies.Partition(topicId, one.index())),
                            leader.clock.wallMs(),
                            result -> respond.accept(result.values().stream().findFirst()));
        });
    }

    @Override
    public CompletableFuture<List<SourceEnd>> sourceEnds(
            List<PromotionCalls.Partition> partitions, List<CopyEnd> copies) {
        return waking(askSource(() -> IntStream.range(0, partitions.size())
                .mapToObj(i -> sourceEnd(partitions.get(i), copies.get(i)))
                .toList()));
    }

    private SourceEnd sourceEnd(PromotionCalls.Partition one, CopyEnd copy) {
        String name = one.topic().name();
        return source.log(name, one.index())
                .filter(log -> source.describe(name).id().equals(one.topic().sourceId()))
                .map(log -> new SourceEnd(log.end(), EndCheck.isNeeded(copy, log.end()) && diverges(log, copy)))
                .orElse(SourceEnd.MISSING);
    }

    private boolean diverges(SourceLog log, CopyEnd copy) {
        EndCheck check = new EndCheck(copy, source.recent());
        return check.judge(log.fetch(check.fetchOffset(), check.lastFetchedEpoch(), 1)) == EndCheck.Result.DIVERGED;
    }

    @Override
    public CompletableFuture<List<SyncNote>> finishOffsets(Predicate<String> topics) {
        return copyOffsets(topics, true).thenApply(done -> List.of());
    }

    private CompletableFuture<Void> copyOffsets(Predicate<String> topics, boolean last) {
        return waking(askSource(() -> source.offsets().stream()
                        .map(offset -> new Committed(
                                offset,
                                source.describe(offset.topic()).id(),
                                source.log(offset.topic(), offset.partition())
                                        .orElseThrow()
                                        .leaderEpoch()))
                        .toList())
                .thenCompose(offsets -> all(offsets.stream()
                                .filter(one -> topics.test(one.offset().topic()) && (last || !synced.contains(one)))
                                .map(one -> copyOffset(one, last)))
                        .thenAccept(complete -> synced = complete.contains(false) ? synced : offsets)));
    }

    /** Returns whether the offset needs no further attempt. */
    private CompletableFuture<Boolean> copyOffset(Committed committed, boolean last) {
        SourceOffset offset = committed.offset();
        ClusterImage image = broker.session().image();
        TopicImage topic = image.topic(offset.topic()).orElse(null);
        if (topic == null || offset.partition() >= topic.partitionCount()) {
            return CompletableFuture.completedFuture(false);
        }
        if (!topic.isMirrored() || !topic.sourceId().equals(committed.topicId())) {
            return CompletableFuture.completedFuture(true);
        }
        var sender = new CopyOffsetsRequest.Sender(image.clusterId(), linkId, broker.id(), image.version(), last);
        return position(image, new PromotionCalls.Partition(topic, offset.partition()), false)
                .thenCompose(position -> {
                    var range = new OffsetRangesResponse.Range(position.logStartOffset(), position.endOffset());
                    CopyOffsetsRequest.Offset clamped =
                            OffsetRules.clamp(offset, topic, range).orElseThrow();
                    return askLeader(image, ResumedGroup.coordinator(image), (coordinator, respond) -> {
                        var unused = store(coordinator, sender, clamped, committed)
                                .whenComplete((stored, failure) -> respond.accept(
                                        failure == null && stored
                                                ? Optional.of(clamped.offset() >= offset.offset())
                                                : Optional.empty()));
                    });
                });
    }

    private CompletableFuture<Boolean> store(
            SimBroker coordinator,
            CopyOffsetsRequest.Sender sender,
            CopyOffsetsRequest.Offset offset,
            Committed original) {
        if (cluster.bugs.is(Bug.FOREIGN_LEADER_EPOCH)) {
            return ResumedGroup.commit(coordinator, original.offset().topic(), offset, original.leaderEpoch());
        }
        return coordinator
                .transactions()
                .groups()
                .copy(
                        new CopyOffsetsRequest.Group(SimSource.GROUP, List.of(offset)),
                        (image, topic) ->
                                OffsetRules.accepts(image, topic, sender, (at, link) -> Drivers.driverOf(link, at)))
                .thenApply(result -> result.outcome() != CopyOffsetsResponse.Outcome.RETRY);
    }

    @Override
    public CompletableFuture<MirrorActivity> activity() {
        return CompletableFuture.completedFuture(MirrorActivity.IDLE);
    }

    /** Does not wait, because the model's producers retry a broker that still sees a mirrored topic. */
    @Override
    public CompletableFuture<Void> announce(ClusterImage image) {
        return CompletableFuture.completedFuture(null);
    }
}
