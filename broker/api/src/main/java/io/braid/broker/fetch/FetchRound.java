package io.braid.broker.fetch;

import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.shard.PartitionSnapshot;
import io.braid.broker.shard.Shards;
import io.braid.broker.view.ViewReader;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * One fetch from its arrival to its answer: look at the partitions in their shards, read, and answer or wait.
 *
 * <p>The steps run on the connection's event loop, one at a time; in between, shard threads fill in what they know (the
 * event loop does for those that are idle) and a reader thread may read. A round that waits is woken by the session when enough new bytes were signalled, or by its
 * deadline, and then looks again.
 */
final class FetchRound {
    /** Gets the partitions of the answer, with their records, once. */
    interface Answer {
        void answer(List<FetchPartition> partitions);
    }

    /** Between looks at a view that find nothing. */
    private static final int PAUSE_MS = 2;

    /** So many the event loop looks at itself, where the threads of their shards are idle. */
    private static final int FEW_PARTITIONS = 128;

    private final FetchService service;
    private final FetchSession session;
    private final EventExecutor eventLoop;
    private final FetchTerms terms;
    private final ReadQuota quota;
    private final long deadlineNs;
    private final Answer answer;

    private List<FetchPartition> candidates = List.of();
    /** Of the image by which the candidates were located. */
    private long seenVersion;

    /** The partitions that were unknown or denied when the request arrived. As in Kafka, their errors do not end the wait. */
    private final Set<FetchPartition> rejected = new HashSet<>();

    private boolean interested;
    private boolean abandoned;
    private boolean waitedForImage;
    private boolean looking;
    private int looks;
    private boolean overdue;
    private boolean overQuota; // or out of memory for records, at the latest read
    private Future<?> timer;
    private boolean waits;

    FetchRound(
            FetchService service,
            FetchSession session,
            EventExecutor eventLoop,
            FetchTerms terms,
            ReadQuota quota,
            Answer answer) {
        this.service = service;
        this.session = session;
        this.eventLoop = eventLoop;
        this.terms = terms;
        this.quota = quota;
        this.deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(terms.maxWaitMs());
        this.answer = answer;
        this.interested = terms.keepsInterests();
    }

    void start() {
        look();
    }

    /** The connection is gone: nothing is answered any more. Event loop. */
    void abandon() {
        abandoned = true;
        stopWaiting();
    }

    // ---- looking

    private void look() {
        if (abandoned) {
            return;
        }
        looking = true;
        looks++;
        candidates = terms.answersAll() ? all() : session.takeReady();
        ClusterImage image = service.image();
        seenVersion = image.version();
        Map<Integer, List<FetchPartition>> byShard = new LinkedHashMap<>();
        for (FetchPartition p : candidates) {
            locate(p, image);
            if (p.error() == Errors.NONE) {
                if (p.view() == null) {
                    p.prefer(service.selector().select(image, p.shardId(), terms.rack(), terms.listener()));
                }
                byShard.computeIfAbsent(p.shardId(), id -> new ArrayList<>()).add(p);
            } else if (looks == 1) {
                rejected.add(p);
            }
        }
        if (byShard.isEmpty()) {
            evaluate();
            return;
        }
        if (!waitedForImage && candidates.stream().anyMatch(p -> isAhead(p, image))) {
            awaitImage();
            return;
        }
        AtomicInteger left = new AtomicInteger(byShard.size());
        boolean register = interested;
        boolean few = candidates.size() <= FEW_PARTITIONS && candidates.stream().allMatch(p -> p.view() == null);
        Runnable onLooked = () -> {
            if (left.decrementAndGet() == 0) {
                eventLoop.execute(this::evaluate);
            }
        };
        byShard.forEach((shard, partitions) -> {
            Shards.ShardLook look = (snapshots, removal) -> {
                for (FetchPartition p : partitions) {
                    p.armSignal();
                    p.found(snapshot(snapshots, p, register), terms.committed());
                }
            };
            if (few) {
                service.shards().glance(shard, look, onLooked);
            } else {
                service.shards().look(shard, look, onLooked);
            }
        });
        if (register) {
            byShard.forEach((shard, partitions) -> partitions.forEach(p -> p.interestShard(shard)));
        }
    }

    /** A consumer that names its rack may be here because the leader sent it (KIP-392). */
    private PartitionSnapshot snapshot(Shards.Snapshots snapshots, FetchPartition p, boolean register) {
        FetchPartition interest = register ? p : null;
        if (p.view() != null) {
            return snapshots.whole(p.topicId(), p.currentLeaderEpoch(), p.fetchOffset(), p.view()::at, interest);
        }
        int partition = p.key().partition();
        return terms.rack().isEmpty()
                ? snapshots.of(p.topicId(), partition, p.currentLeaderEpoch(), interest)
                : snapshots.readable(p.topicId(), partition, p.currentLeaderEpoch(), interest);
    }

    /** The client knows of a newer leader than we do: the news is on its way to us too. */
    private void awaitImage() {
        waitedForImage = true;
        List<FetchPartition> ahead = candidates;
        var unused = service.metadata()
                .awaitImage(newer -> ahead.stream().noneMatch(p -> isAhead(p, newer)), LeaderEpochs.MAX_WAIT_MS)
                .thenRun(() -> eventLoop.execute(() -> {
                    ahead.forEach(session::markReady);
                    look();
                }));
    }

    private static boolean isAhead(FetchPartition p, ClusterImage image) {
        return p.error() == Errors.NONE && LeaderEpochs.isAhead(p.currentLeaderEpoch(), image, p.shardId());
    }

    private List<FetchPartition> all() {
        session.takeReady();
        return new ArrayList<>(session.partitions());
    }

    private void locate(FetchPartition p, ClusterImage image) {
        FetchKey key = p.key();
        Optional<TopicImage> topic = key.byId() ? image.topic(key.topicId()) : image.topic(key.topic());
        if (!key.byId() && !terms.mayRead().test(key.topic())) {
            p.locate(Uuid.ZERO_UUID, -1, Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (topic.isEmpty()) {
            p.locate(key.topicId(), -1, key.byId() ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (key.byId() && !terms.mayRead().test(topic.get().name())) {
            p.locate(topic.get().id(), -1, Errors.TOPIC_AUTHORIZATION_FAILED);
        } else if (key.partition() < 0 || key.partition() >= topic.get().partitionCount()) {
            p.locate(topic.get().id(), -1, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        } else if (topic.get().isView()
                && !terms.mayReadPrefix().test(topic.get().viewOf())) {
            p.locate(topic.get().id(), -1, Errors.TOPIC_AUTHORIZATION_FAILED);
        } else {
            p.readBy(reader(p, topic.get()));
            p.locate(topic.get().id(), topic.get().shardOf(key.partition()), Errors.NONE);
        }
    }

    private ViewReader reader(FetchPartition p, TopicImage topic) {
        if (!topic.isView()) {
            return null;
        }
        return p.view() != null && p.view().reads(topic, terms.committed())
                ? p.view()
                : new ViewReader(service.shards(), service::image, service.names(), topic, terms.committed());
    }

    // ---- reading

    private void evaluate() {
        if (abandoned) {
            return;
        }
        for (FetchPartition p : candidates) {
            if (p.error() == Errors.NONE && p.snapshot() == null) {
                p.fail(Errors.NOT_LEADER_OR_FOLLOWER);
            }
        }
        if (FetchReading.allHot(candidates)) {
            conclude(read(candidates));
        } else {
            List<FetchPartition> reading = candidates;
            service.readers().execute(() -> {
                FetchReading.Found found = read(reading);
                eventLoop.execute(() -> conclude(found));
            });
        }
    }

    private FetchReading.Found read(List<FetchPartition> partitions) {
        // The quota is checked and charged here and not on arrival, because many fetches may wait for the same records.
        int allowedBytes = quota.allowedBytes();
        overQuota = allowedBytes == 0 || service.budget().excludesConnection();
        if (overQuota) {
            return FetchReading.readNothing(partitions);
        }
        int maxBytes = Math.min(terms.maxBytes(), allowedBytes);
        FetchReading.Found found =
                FetchReading.read(partitions, terms.minBytes(), maxBytes, service.allocator(), service.budget());
        quota.charge(found.bytes());
        return found;
    }

    private void conclude(FetchReading.Found found) {
        looking = false;
        if (abandoned) {
            releaseRecords(found);
            return;
        }
        boolean mustAnswer =
                found.full() || allRejected() || candidates.stream().anyMatch(this::endsWait);
        if (mustAnswer || found.bytes() >= terms.minBytes() || overdue || System.nanoTime() - deadlineNs >= 0) {
            finish();
        } else {
            releaseRecords(found);
            candidates.forEach(p -> {
                if (p.hasDataToRead() || p.error() != Errors.NONE) {
                    session.markReady(p);
                }
            });
            await(terms.minBytes() - found.bytes());
        }
    }

    private boolean allRejected() {
        return !rejected.isEmpty() && rejected.size() == session.partitions().size();
    }

    private boolean endsWait(FetchPartition p) {
        if (p.error() == Errors.NONE) {
            return p.isSentElsewhere();
        }
        return p.shardId() != FetchPartition.NO_SHARD || !rejected.contains(p);
    }

    private void finish() {
        stopWaiting();
        if (!terms.keepsInterests() && interested) {
            removeInterests(session.partitions());
        }
        List<FetchPartition> named = new ArrayList<>();
        for (FetchPartition p : candidates) {
            if (!overQuota) {
                p.moveOn(service.allocator());
            }
            boolean read = p.records().sizeInBytes() > 0;
            if (terms.answersAll() || read || p.hasNews()) {
                named.add(p);
            }
            // What found no room comes first in the next round ...
            if (!read
                    && (p.hasDataToRead()
                            || p.error() != Errors.NONE
                            || p.divergence().isPresent())) {
                session.markReady(p);
            }
        }
        for (FetchPartition p : candidates) {
            // ... and what was read comes last; the client may even want the same batches again.
            if (p.records().sizeInBytes() > 0) {
                session.markReady(p);
            }
        }
        answer.answer(named);
    }

    // ---- waiting

    private void await(long bytes) {
        if (!interested) {
            interested = true; // look once more, now with the shards' promise to tell of what comes
            candidates.forEach(session::markReady);
            look();
            return;
        }
        if (lost(service.image())) {
            candidates.forEach(session::markReady);
            look();
            return;
        }
        if (!waits) {
            waits = true;
            service.waiting().incrementAndGet();
            long leftNs = Math.max(0, deadlineNs - System.nanoTime());
            timer = eventLoop.schedule(this::expire, leftNs, TimeUnit.NANOSECONDS);
        }
        if (candidates.stream().anyMatch(FetchPartition::isBehindShard)) {
            awaitAfterPause(bytes);
        } else {
            session.await(bytes, this::look);
        }
    }

    /** What was committed is not what a view shows: much more of that may come, and need not wake us each time. */
    private void awaitAfterPause(long bytes) {
        int before = looks;
        var unused = eventLoop.schedule(
                () -> {
                    if (waits && !looking && looks == before) {
                        session.await(bytes, this::look);
                    }
                },
                PAUSE_MS,
                TimeUnit.MILLISECONDS);
    }

    /** Whether a topic was deleted before its shards knew of us, so that they do not tell. */
    private boolean lost(ClusterImage image) {
        return image.version() != seenVersion
                && candidates.stream().anyMatch(p -> image.topic(p.topicId()).isEmpty());
    }

    /** The wait is over. A look that is under way then answers with what it finds. */
    void expire() {
        overdue = true;
        if (!abandoned && waits && !looking) {
            session.stopWaiting();
            look();
        }
    }

    private void stopWaiting() {
        session.stopWaiting();
        if (waits) {
            waits = false;
            service.waiting().decrementAndGet();
            timer.cancel(false);
        }
    }

    /** Makes shards forget fetchers; used when a session or a single request ends. */
    void removeInterests(Iterable<FetchPartition> partitions) {
        removeInterests(service, partitions);
    }

    static void removeInterests(FetchService service, Iterable<FetchPartition> partitions) {
        Map<Integer, List<FetchPartition>> byShard = new LinkedHashMap<>();
        for (FetchPartition p : partitions) {
            if (p.interestShard() != FetchPartition.NO_SHARD) {
                byShard.computeIfAbsent(p.interestShard(), id -> new ArrayList<>())
                        .add(p);
                p.interestShard(FetchPartition.NO_SHARD);
            }
        }
        byShard.forEach((shard, gone) -> service.shards()
                .look(
                        shard,
                        (snapshots, removal) -> gone.forEach(
                                p -> removal.remove(p.topicId(), p.key().partition(), p)),
                        () -> {}));
    }

    private void releaseRecords(FetchReading.Found found) {
        quota.charge(-found.bytes());
        candidates.forEach(p -> p.takeRecords().release());
    }
}
