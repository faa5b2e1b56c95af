package io.braid.broker.fetch;

import io.braid.broker.descriptor.NamedTopics;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.LongPoll;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.shard.PartitionReads;
import io.braid.broker.shard.read.ColdPartitions;
import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.read.ShardSnapshots;
import io.braid.broker.shard.replica.FetchInterest;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One fetch request from its arrival to its response. A round consists of passes: each takes snapshots of the
 * partitions in their shards, reads from their {@link FetchSource}s, and then responds or waits.
 *
 * <p>The steps run on the connection's event loop, one at a time. Between two steps, shard threads take the snapshots
 * and a reader thread may read from disk, including the state of partitions that are not cached. A parked round holds no
 * records. It starts another pass when the shards have signaled enough new bytes to the session, or at its deadline.
 */
final class FetchRound {

    /** The event loop itself takes the snapshots of up to this many partitions if their shard threads are idle. */
    private static final int FEW_PARTITIONS = 128;

    /** The time for which a fetch without a minimum size waits for its first archived records. */
    private static final int DOWNLOAD_WAIT_MS = 5_000;

    private final FetchService service;
    private final FetchSession session;
    private final EventExecutor eventLoop;
    private final FetchParams params;
    private final ReadQuota quota;

    /** Receives the partitions of the response with their records, at most once. */
    private final Consumer<List<FetchPartition>> responder;

    private final LongPoll poll;

    /** The partitions that were unknown or denied on arrival. As in Kafka, their errors do not end the wait. */
    private final Set<FetchPartition> rejected = new HashSet<>();

    private int passes;
    private List<FetchPartition> candidates = List.of();

    /** The version of the metadata image in which the candidates were located. */
    private long seenVersion;

    /** Whether passes register the partitions with their shards, which then signal new data. */
    private boolean interested;

    /** A round waits for newer metadata at most once. */
    private boolean waitedForImage;

    FetchRound(
            FetchService service,
            FetchSession session,
            EventExecutor eventLoop,
            FetchParams params,
            ReadQuota quota,
            Consumer<List<FetchPartition>> responder) {
        this.service = service;
        this.session = session;
        this.eventLoop = eventLoop;
        this.params = params;
        this.quota = quota;
        this.poll = new LongPoll(NodeRuntime.of(eventLoop), eventLoop, params.maxWaitMs(), this::pass);
        this.responder = responder;
        this.interested = params.keepsInterests();
    }

    void start() {
        pass();
    }

    /** Ends the round without a response because the connection was closed. */
    void abandon() {
        end();
        if (!params.keepsInterests()) {
            InterestRemovals.removeAll(session, service.shards());
        }
    }

    private void pass() {
        if (poll.isClosed()) {
            return;
        }
        passes++;
        candidates = params.fullResponse() ? session.takeAll() : session.takeReady();
        if (!service.image().hasTopicFiles() || !startLoadingTopics()) {
            takeSnapshots();
        }
    }

    /** Loads the topics that the session knows from earlier requests. Returns false if all are in memory. */
    private boolean startLoadingTopics() {
        List<FetchPartition> wanted = candidates;
        NamedTopics topics = visitor ->
                wanted.forEach(p -> visitor.either(p.key().topic(), p.key().topicId()));
        if (topics.areInMemory(service.image())) {
            return false;
        }
        service.readers().execute(() -> {
            try {
                topics.load(service.image());
            } finally {
                eventLoop.execute(this::takeSnapshots);
            }
        });
        return true;
    }

    private void takeSnapshots() {
        if (poll.isClosed()) {
            return;
        }
        ClusterImage image = service.image();
        seenVersion = image.version();
        PartitionReads<FetchPartition> reads = new PartitionReads<>();
        InterestRemovals removals = new InterestRemovals(session);
        for (FetchPartition p : candidates) {
            locate(p, image, removals);
            if (p.error() == Errors.NONE) {
                if (p.source().supportsFollowerReads()) {
                    p.prefer(service.selector().select(image, p.shardId(), params.rack(), params.listener()));
                }
                reads.add(p.shardId(), p);
            } else if (passes == 1) {
                rejected.add(p);
            }
        }
        removals.submit(service.shards());
        if (reads.isEmpty()) {
            evaluate(reads);
            return;
        }
        if (!waitedForImage && candidates.stream().anyMatch(p -> isAhead(p, image))) {
            awaitImage();
            return;
        }
        if (interested) {
            for (FetchPartition p : candidates) {
                if (p.error() == Errors.NONE) {
                    p.onRegistering();
                }
            }
        }
        boolean few = candidates.size() <= FEW_PARTITIONS
                && candidates.stream().allMatch(p -> p.source().hasCheapSnapshot());
        reads.start(service.shards(), few, this::capture, () -> eventLoop.execute(() -> evaluate(reads)));
    }

    /** Runs with exclusive access to the partition's shard. */
    private void capture(ShardSnapshots shard, FetchPartition p, ColdPartitions cold) {
        p.armSignal();
        // If the connection was closed during this pass, the removal of the interest may already have run.
        FetchInterest interest = p.interestShard() == FetchPartition.NO_SHARD ? null : p.interest();
        p.source()
                .snapshot(
                        shard,
                        p,
                        params.readsFromFollower(),
                        interest,
                        cold,
                        now -> p.onSnapshot(guardEnd(now, p), params.committed()));
    }

    /** An isolated leader's log may be outdated, so it must not make a consumer that is ahead of it reset its position. */
    private PartitionSnapshot guardEnd(PartitionSnapshot snapshot, FetchPartition p) {
        boolean ahead = snapshot.error() == Errors.NONE && p.fetchOffset() > snapshot.highWatermark();
        return ahead && !service.hasLiveSession().getAsBoolean()
                ? PartitionSnapshot.failed(Errors.OFFSET_NOT_AVAILABLE, snapshot.leaderEpoch())
                : snapshot;
    }

    /** Restarts the pass when this broker knows the leader epochs that the client knows, or after a timeout. */
    private void awaitImage() {
        waitedForImage = true;
        List<FetchPartition> ahead = candidates;
        var unused = service.metadata()
                .awaitImage(newer -> ahead.stream().noneMatch(p -> isAhead(p, newer)), LeaderEpochs.MAX_WAIT_MS)
                .thenRun(() -> eventLoop.execute(() -> {
                    ahead.forEach(session::markReady);
                    pass();
                }));
    }

    private static boolean isAhead(FetchPartition p, ClusterImage image) {
        // The first comparison avoids a lookup of the topic for clients that are up to date.
        return p.error() == Errors.NONE
                && p.currentLeaderEpoch() >= 0
                && p.currentLeaderEpoch()
                        > p.leaderEpoch(image.shard(p.shardId())
                                .map(ShardImage::leaderEpoch)
                                .orElse(-1))
                && LeaderEpochs.isAhead(
                        p.currentLeaderEpoch(), image, p.topicId(), p.key().partition());
    }

    private void locate(FetchPartition p, ClusterImage image, InterestRemovals removals) {
        FetchKey key = p.key();
        Optional<TopicImage> topic = key.byId() ? image.topic(key.topicId()) : image.topic(key.topic());
        if (!key.byId() && !params.mayRead().test(key.topic())) {
            p.reject(Uuid.ZERO_UUID, Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (topic.isEmpty()) {
            p.reject(key.topicId(), key.byId() ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (key.byId() && !params.mayRead().test(topic.get().name())) {
            p.reject(topic.get().id(), Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (key.partition() < 0 || key.partition() >= topic.get().partitionCount()) {
            p.reject(topic.get().id(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (image.restores().blocks(topic.get(), key.partition())
                || image.erasures().blocksReads(topic.get())) {
            p.reject(topic.get().id(), Errors.OFFSET_NOT_AVAILABLE);
        } else if (!params.mayReadCovered().test(topic.get())) {
            p.reject(topic.get().id(), Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (topic.get().isView() && params.verifies()) {
            // A view stores nothing to compare, and only the leader serves it.
            p.reject(topic.get().id(), Errors.INVALID_TOPIC_EXCEPTION);
        } else {
            p.source(FetchSource.of(topic.get(), params, p.source(), service));
            p.locate(topic.get(), key.byId() ? key.topicId() : topic.get().id());
            if (p.isRegisteredElsewhere()) {
                session.unregister(p, removals);
            }
            session.preparePacking(p, topic.get(), removals);
        }
    }

    private void evaluate(PartitionReads<FetchPartition> reads) {
        if (poll.isClosed()) {
            reads.discardCold();
            return;
        }
        signalMissedMoves(service.image());
        List<FetchPartition> reading = candidates;
        if (!reads.hasCold()) {
            failMissing(reading);
            if (FetchReader.allHot(reading)) {
                confirmEnds(read(reading));
                return;
            }
        }
        service.readers().execute(() -> {
            reads.loadCold();
            failMissing(reading);
            FetchReader.ReadResult found = read(reading);
            try {
                eventLoop.execute(() -> confirmEnds(found));
            } catch (RejectedExecutionException e) {
                releaseRecords(found); // The node is stopping, and has closed the connection.
            }
        });
    }

    /** Signals the partitions that moved during this pass, possibly before they were registered with their shards. */
    private void signalMissedMoves(ClusterImage image) {
        if (image.version() != seenVersion) {
            candidates.stream().filter(p -> p.isOutdatedIn(image)).forEach(FetchPartition::onChange);
        }
    }

    /** Fails the partitions whose shard took no snapshot. */
    private static void failMissing(List<FetchPartition> partitions) {
        for (FetchPartition p : partitions) {
            if (p.error() == Errors.NONE && p.snapshot() == null) {
                p.fail(Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
    }

    private FetchReader.ReadResult read(List<FetchPartition> partitions) {
        // The quota is checked and charged here and not on arrival, because many fetches may wait for the same records.
        int allowedBytes = quota.allowedBytes();
        if (allowedBytes == 0 || params.budget().excludesConnection()) {
            return FetchReader.readNothing(partitions);
        }
        int maxBytes = Math.min(params.maxBytes(), allowedBytes);
        FetchReader.ReadResult found =
                FetchReader.read(partitions, params.minBytes(), maxBytes, service.allocator(), params.budget());
        quota.charge(found.bytes());
        return found;
    }

    /**
     * Delays the response to a client that is ahead of a log until the followers confirm this leader. Otherwise, a leader
     * that does not know its successor yet would make the client reset its position, and skip or repeat records.
     */
    private void confirmEnds(FetchReader.ReadResult found) {
        if (candidates.stream().noneMatch(FetchPartition::isAheadOfLog)) {
            conclude(found);
            return;
        }
        List<FetchPartition> ahead =
                candidates.stream().filter(FetchPartition::isAheadOfLog).toList();
        Map<Integer, CompletableFuture<Boolean>> confirmed = new HashMap<>();
        ahead.forEach(p -> confirmed.computeIfAbsent(p.shardId(), service.confirmLeader()::apply));
        var unused = CompletableFuture.allOf(confirmed.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> eventLoop.execute(() -> {
                    ahead.stream()
                            .filter(p -> !confirmed.get(p.shardId()).join())
                            .forEach(p -> p.fail(Errors.OFFSET_NOT_AVAILABLE));
                    conclude(found);
                }));
    }

    private void conclude(FetchReader.ReadResult found) {
        if (poll.isClosed()) {
            releaseRecords(found);
            return;
        }
        boolean mustRespond =
                found.full() || allRejected() || candidates.stream().anyMatch(this::endsWait);
        boolean downloading = candidates.stream().anyMatch(p -> p.download() != null);
        // A client that does not long-poll would take an empty response for the end of the data.
        boolean needsDownload = downloading && found.bytes() == 0 && params.minBytes() <= 0;
        if (needsDownload) {
            poll.restart(DOWNLOAD_WAIT_MS);
        }
        boolean enough = found.bytes() >= params.minBytes() && !needsDownload;
        if (mustRespond || enough || (session.hasBacklog() && !needsDownload) || poll.isDue()) {
            if (needsDownload && !mustRespond) {
                candidates.stream().filter(p -> p.download() != null).forEach(FetchPartition::onStoreFailed);
            }
            respond(found);
        } else {
            releaseRecords(found);
            candidates.forEach(p -> {
                // The response has only the candidates of the last pass, so unsent offsets must stay among them.
                if (p.hasDataToRead() || p.hasChanges()) {
                    session.markReady(p);
                }
            });
            if (downloading) {
                session.newData()
                        .wakeAfter(candidates.stream()
                                .map(FetchPartition::download)
                                .filter(Objects::nonNull));
            }
            await(params.minBytes() - found.bytes());
        }
    }

    private boolean allRejected() {
        // The verification tool ignores errors and never backs off, so it always waits. Neither do consumers back off
        // during a restore.
        return !params.verifies()
                && !rejected.isEmpty()
                && rejected.size() == session.size()
                && rejected.stream().noneMatch(p -> p.error() == Errors.OFFSET_NOT_AVAILABLE);
    }

    private boolean endsWait(FetchPartition p) {
        if (p.error() == Errors.NONE) {
            return p.isRedirected();
        }
        // Clients retry a storage error without a backoff, so a failure of the object store waits for the deadline.
        return !p.hasStoreFailed() && (p.shardId() != FetchPartition.NO_SHARD || !rejected.contains(p));
    }

    private void respond(FetchReader.ReadResult found) {
        end();
        if (!params.keepsInterests() && interested) {
            InterestRemovals.removeAll(session, service.shards());
        }
        List<FetchPartition> named = new ArrayList<>();
        for (FetchPartition p : candidates) {
            if (!found.throttled()) {
                p.addProgressBatch(service.allocator());
            }
            boolean read = p.records().sizeInBytes() > 0;
            p.served(read);
            if (params.fullResponse() || read || p.hasChanges()) {
                named.add(p);
            }
            // Partitions that did not fit come first in the next round.
            if (!read
                    && (p.hasDataToRead()
                            || p.error() != Errors.NONE
                            || p.divergence().isPresent())) {
                session.markReady(p);
            }
        }
        for (FetchPartition p : candidates) {
            // Partitions that were read come last. They stay ready because the client may fetch the same batches again.
            if (p.records().sizeInBytes() > 0) {
                session.markReady(p);
            }
        }
        responder.accept(named);
    }

    private void await(long bytes) {
        if (!interested || missedDeletion(service.image())) {
            interested = true; // register with the shards in one more pass, so that no append is missed
            candidates.forEach(session::markReady);
            pass();
            return;
        }
        if (!poll.hasParked()) {
            service.waiting().incrementAndGet();
        }
        boolean filters = candidates.stream().anyMatch(p -> p.source().hasEntriesToFilter(p));
        poll.park(session.newData(), bytes, filters);
    }

    /** Returns whether a topic was deleted before this round registered with its shard, so that no signal will come. */
    private boolean missedDeletion(ClusterImage image) {
        return image.version() != seenVersion
                && candidates.stream().anyMatch(p -> image.topic(p.topicId()).isEmpty());
    }

    /** Moves the deadline to now. A pass that is in flight then responds with whatever it finds. */
    void expire() {
        poll.expire();
    }

    private void end() {
        session.newData().reset();
        if (poll.close() && poll.hasParked()) {
            service.waiting().decrementAndGet();
        }
    }

    private void releaseRecords(FetchReader.ReadResult found) {
        quota.charge(-found.bytes());
        candidates.forEach(p -> p.takeRecords().release());
    }
}
