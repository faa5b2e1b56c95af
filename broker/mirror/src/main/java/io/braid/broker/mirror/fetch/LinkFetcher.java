package io.braid.broker.mirror.fetch;

import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.peer.UnsettledCopiesRequest;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.Promotion;
import io.braid.image.placement.ShardImage;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies one link's partitions on this broker with one set of source settings. It keeps the active set filled, and
 * performs the steps that the cores ask for. It holds no state that the logs lack, so it closes itself after an unexpected
 * failure and is replaced. Owned by the link's thread.
 */
@SuppressWarnings("FutureReturnValueIgnored") // every callback runs in guard()
final class LinkFetcher {

    private static final Logger LOG = LoggerFactory.getLogger(LinkFetcher.class);
    /** The most partitions that one turn of the loop activates, or sends in one request for a step. */
    private static final int PAGE = 2_000;

    private static final int MIN_REVISITS = 100;
    private static final long RETRY_TICK_MS = 25;
    private static final long IMAGE_INTERVAL_MS = 100;
    /** The time for which a full set may wait for idle partitions before busy ones must make room. */
    private static final long MAX_FULL_MS = 5_000;

    private final Fetchers.Node node;
    private final SourceConnector connector;
    private final CopyTotals totals;
    private final LinkFetchBudget budget = new LinkFetchBudget();
    private final ActiveSet active;
    private final ActiveQueries queries = new ActiveQueries();
    private final StoppedPartitions faults;
    private final FetchCandidates candidates;
    private final Revisits revisits;
    private final SourceMetadata source;
    private final MirroredPartitions local;
    /** The partitions whose step needs a request. */
    private final Set<ActivePartition> due = new LinkedHashSet<>();

    private ClusterImage image;
    private MirrorLink link;
    private long imageMs;
    private int capacity;
    private long hadRoomMs;
    private boolean needsRoom;
    private boolean woken;
    private boolean retrying;
    private boolean closed;

    LinkFetcher(Fetchers.Node node, SourceConnector connector, CopyTotals totals, ClusterImage image, MirrorLink link) {
        this.node = node;
        this.connector = connector;
        this.totals = totals;
        this.image = image;
        this.link = link;
        this.active = new ActiveSet(node.brokerId(), node.settings());
        this.faults = new StoppedPartitions(node.brokerId());
        this.candidates = new FetchCandidates(this, connector, node.feeds());
        this.revisits = new Revisits(nowMs());
        this.source = new SourceMetadata(this, connector, link.source().clusterId());
        this.local = new MirroredPartitions(this, node.shards(), node.metadata(), totals);
        applyLimits();
    }

    /** Returns whether the fetcher can go on with the link's latest settings. */
    boolean serves(MirrorLink latest) {
        return !closed
                && link.source().equals(latest.source())
                && link.prefixes().equals(latest.prefixes());
    }

    /** Does the periodic work, and returns the link's status. */
    MirrorActivity tick() {
        guard(() -> {
            active.evict(needsRoom, candidates, nowMs());
            if (needsRoom && active.all().size() >= capacity && nowMs() - hadRoomMs > MAX_FULL_MS) {
                active.evictBusy(candidates);
            }
            source.closeUnused();
            revisit();
            poll();
            faults.update(image, link, nowMs());
        });
        String error = candidates.error().isEmpty() && !active.all().isEmpty() ? source.error() : candidates.error();
        return ProgressReport.of(
                active.all(), faults, candidates.scanned(), candidates.currentMs(), totals, error, nowMs());
    }

    /** Slows down once the active set is half full, so that partitions with changes find room. */
    private void revisit() {
        long nowMs = nowMs();
        int spare = Math.max(
                capacity / 2 - active.all().size(),
                Math.min(MIN_REVISITS, capacity - active.all().size()));
        int room = candidates.hasFeed() ? Math.min(PAGE, spare) : 0;
        revisits.poll(
                image,
                link,
                topic -> active.rules(image, topic).stampIntervalMs(),
                room,
                nowMs,
                (topic, index) ->
                        active.revisit(image, link, topic, index, nowMs).ifPresent(due::add));
    }

    /** Implements {@link Fetchers#active}. */
    void listActive(UnsettledCopiesRequest request, CompletableFuture<List<TopicPartition>> response) {
        queries.add(request, response, nowMs());
        wake();
    }

    private void poll() {
        long nowMs = nowMs();
        followImage(nowMs);
        int room = Math.min(PAGE, capacity - active.all().size());
        boolean more = candidates.poll(
                image,
                link,
                room,
                (topic, index) ->
                        active.activate(image, link, topic, index, nowMs).ifPresent(due::add));
        needsRoom = more && active.all().size() >= capacity;
        hadRoomMs = room > 0 || !more ? nowMs : hadRoomMs;
        queries.respond(image, active, candidates);
        startSteps(nowMs);
        source.fetch();
        if (more && !needsRoom) {
            wake();
        } else if (!due.isEmpty() && !retrying) {
            retrying = true;
            after(RETRY_TICK_MS, () -> {
                retrying = false;
                poll();
            });
        }
    }

    private void followImage(long nowMs) {
        ClusterImage latest = node.metadata().image();
        Optional<MirrorLink> found = latest.mirrorLink(link.id()).filter(this::serves);
        if (latest.version() == image.version() || nowMs - imageMs < IMAGE_INTERVAL_MS || found.isEmpty()) {
            return;
        }
        ImageChanges changes = latest.changesSince(image);
        if (changes.shardsChanged().stream().anyMatch(this::isGained)
                || (changes.mirrorStatesChanged() && hasResumed(latest))) {
            candidates.onShardGained();
        }
        faults.onChanges(changes);
        image = latest;
        link = found.get();
        imageMs = nowMs;
        applyLimits();
        if (changes.configsChanged()
                || changes.mirrorStatesChanged()
                || Stream.of(changes.topicsDeleted(), changes.topicsChanged(), changes.shardsChanged())
                        .anyMatch(some -> !some.isEmpty())) {
            active.onImage(image, link);
        }
        for (List<TopicImage> topics : List.of(changes.topicsCreated(), changes.topicsChanged())) {
            for (TopicImage topic : topics) {
                if (topic.acceptsCopies() && link.created(topic)) {
                    candidates.onTopic(topic.name());
                }
            }
        }
    }

    /** Returns whether a promotion has returned topics to copying, whose changes this fetcher ignored in the meantime. */
    private boolean hasResumed(ClusterImage latest) {
        return link.promotions().stream()
                .filter(promotion -> !promotion.done())
                .map(Promotion::scope)
                .anyMatch(scope -> image.hasTopicWithShape(scope, link::hasStopped)
                        && latest.hasTopicWithShape(scope, topic -> link.created(topic) && topic.acceptsCopies()));
    }

    /** A new shard has only new topics, which are candidates anyway. */
    private boolean isGained(ShardImage shard) {
        return shard.leader() == node.brokerId()
                && image.shard(shard.id())
                        .filter(before -> before.leaderEpoch() != shard.leaderEpoch())
                        .isPresent();
    }

    private void applyLimits() {
        long links = image.mirrorLinks().stream().filter(one -> !one.finished()).count();
        long brokers = image.brokers().stream().filter(one -> !one.fenced()).count();
        LinkFetchLimits share = node.limits().sharedBy((int) Math.max(1, links));
        long rate = link.bytesPerSecond();
        capacity = share.activePartitions();
        budget.limit(share.memoryBytes(), rate == MirrorLink.UNLIMITED ? 0 : Math.max(1, rate / Math.max(1, brokers)));
    }

    private void startSteps(long nowMs) {
        List<ActivePartition> positions = new ArrayList<>();
        List<ActivePartition> stopped = new ArrayList<>();
        Map<String, List<ActivePartition>> leaders = new LinkedHashMap<>();
        Map<SourceBroker, List<ActivePartition>> logStarts = new LinkedHashMap<>();
        for (Iterator<ActivePartition> each = due.iterator(); each.hasNext(); ) {
            ActivePartition partition = each.next();
            if (partition.removed || partition.waiting || !needsRequest(partition)) {
                each.remove();
                continue;
            }
            if (partition.core.retryAtMs() > nowMs) {
                continue;
            }
            List<ActivePartition> request = switch (partition.core.step()) {
                case POSITION -> positions.size() < PAGE ? positions : null;
                case LEADER ->
                    source.isReady() && leaders.size() < SourceMetadata.MAX_TOPICS
                            ? leaders.computeIfAbsent(partition.name.topic(), name -> new ArrayList<>())
                            : null;
                case LOG_START -> logStarts.computeIfAbsent(partition.leader, leader -> new ArrayList<>());
                default -> stopped.size() < PAGE ? stopped : null;
            };
            if (request != null) {
                request.add(partition);
                partition.waiting = true;
                each.remove();
            }
        }
        local.readPositions(positions);
        logStarts.forEach(SourceBroker::findLogStarts);
        if (!leaders.isEmpty()) {
            source.findLeaders(leaders);
        }
        if (!stopped.isEmpty()) {
            local.recordFaults(link.id(), link.name(), stopped);
        }
    }

    private static boolean needsRequest(ActivePartition partition) {
        PartitionFetcher.Step step = partition.core.step();
        return step != PartitionFetcher.Step.FETCH && step != PartitionFetcher.Step.APPEND;
    }

    /** Follows up on an event that may have changed a partition's step. */
    void advance(ActivePartition partition) {
        PartitionFetcher.Step step = partition.core.step();
        if (partition.removed || step == PartitionFetcher.Step.FETCH) {
            return;
        }
        if (partition.leader != null && step == PartitionFetcher.Step.LOG_START) {
            partition.leader.suspend(partition);
        } else if (partition.leader != null) {
            partition.leader.remove(partition);
            partition.waiting = false;
        }
        if (needsRequest(partition) && due.add(partition)) {
            wake();
        }
    }

    private void reportUnconfirmed(ActivePartition partition) {
        partition
                .core
                .takeUnconfirmedOffset()
                .ifPresent(offset -> node.skipped()
                        .report(
                                SkippedRecords.Cause.UNVERIFIED_COPY,
                                "link=" + link.name() + " topic=" + partition.name.topic() + " partition="
                                        + partition.name.partition() + " offset=" + offset));
    }

    void append(ActivePartition partition, PartitionCopy copy) {
        append(Map.of(partition, copy), 0, () -> {});
    }

    /** Appends the changes from a response, and releases the response afterward, even if this fetcher has closed. */
    void append(Map<ActivePartition, PartitionCopy> copies, long bytes, Runnable release) {
        budget.onReceived(bytes, nowMs());
        copies.keySet().forEach(this::reportUnconfirmed);
        then(local.append(copies, image.version()).thenRun(release), (nothing, failure) -> {
            boolean wasFull = !budget.hasMemory();
            budget.onReleased(bytes);
            if (wasFull) {
                source.fetch();
            }
        });
    }

    boolean hasFeed() {
        return candidates.hasFeed();
    }

    LinkFetchBudget budget() {
        return budget;
    }

    int fetchBytes() {
        return budget.fetchBytes(source.brokerCount());
    }

    /** Reads the latest image, so that nothing is copied after a pause has been acknowledged. */
    boolean paused() {
        return node.metadata().image().mirrorLink(link.id()).orElse(link).paused();
    }

    long nowMs() {
        return node.runtime().steadyMs();
    }

    /** Polls soon, once for any number of calls. */
    void wake() {
        if (!woken) {
            woken = true;
            after(0, () -> {
                woken = false;
                poll();
            });
        }
    }

    void after(long delayMs, Runnable task) {
        connector.loop().schedule(() -> guard(task), delayMs, TimeUnit.MILLISECONDS);
    }

    <T> void then(CompletableFuture<T> future, BiConsumer<T, Throwable> next) {
        then(future, late -> {}, next);
    }

    /** Continues in a later task of the link's thread, or discards the result if this fetcher has closed by then. */
    <T> void then(CompletableFuture<T> future, Consumer<T> discard, BiConsumer<T, Throwable> next) {
        EventLoop loop = connector.loop();
        future.whenComplete((value, failure) -> {
            Runnable drop = () -> Optional.ofNullable(value).ifPresent(discard);
            try {
                loop.execute(() -> {
                    if (closed) {
                        drop.run();
                    }
                    guard(() -> next.accept(value, failure));
                });
            } catch (RejectedExecutionException e) {
                drop.run();
            }
        });
    }

    private void guard(Runnable task) {
        try {
            if (!closed) {
                task.run();
            }
        } catch (RuntimeException e) {
            LOG.error("event=mirror_fetcher_failed link={}", link.name(), e);
            close();
        }
    }

    void close() {
        if (!closed) {
            closed = true;
            candidates.close();
            source.close();
            connector.close();
        }
    }
}
