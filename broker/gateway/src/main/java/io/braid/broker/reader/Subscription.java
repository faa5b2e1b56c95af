package io.braid.broker.reader;

import io.braid.broker.handler.ReadQuota;
import io.braid.image.acl.Acls;
import io.braid.protocol.Principal;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.network.SharedBudget;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/**
 * One reader's position in some partitions of a topic. In each partition, the reader is either <em>live</em> and
 * receives the shared pages, or <em>behind</em> and fetches for itself. A reader that leaves pages queued loses them and
 * falls behind, so it delays nobody. Owned by the event loop that created it, where its futures complete.
 */
public final class Subscription implements AutoCloseable {
    private static final int FETCH_BYTES = 256 << 10;
    private static final int MAX_QUEUED_BYTES = 4 << 20;
    /** The age at which queued pages are dropped, because their records may have been deleted since. */
    private static final long MAX_QUEUED_MS = 500;

    /** @param erasures the version of the latest erasure when the page arrived; a later one may cover its records */
    private record Queued(Page page, Position before, long sinceMs, long erasures) {}

    private final DirectReads reads;
    private final ReaderServices services;
    private final Optional<ByteBuffer> key;
    private final int[] partitions;
    /** The offsets after the queued pages. A live partition is at least at its tail's offset. */
    private final long[] offsets;

    private final int[] epochs;

    private final BitSet behind = new BitSet();
    private final ArrayDeque<Queued> queue = new ArrayDeque<>(1);
    private Fanout fanout;
    private Tail[] tails;
    private Acls checkedAcls;
    private long deliveredSinceMs;
    private long deliveredErasures;
    private int deliveredFromEpoch;
    private long queuedBytes;
    private long chargedBytes;
    private long filteredBytes;
    private boolean fetching;
    /** The index at which the next fetch starts, and its limit for partitions. A leader looks up all that it names, however few fit. */
    private int nextIndex;

    private int fetchWidth = Integer.MAX_VALUE;
    private int pauseMs;
    private Throwable failure;

    private CompletableFuture<Optional<Page>> waiter;
    private long deadlineMs;
    private Future<?> timer;
    private long timerMs;

    Subscription(DirectReads reads, Map<Integer, Position> from, Optional<byte[]> key) {
        this.reads = reads;
        this.services = reads.reader().services();
        this.key = key.map(ByteBuffer::wrap);
        this.partitions =
                from.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
        this.offsets = Arrays.stream(partitions)
                .mapToLong(partition -> from.get(partition).offset())
                .toArray();
        this.epochs = Arrays.stream(partitions)
                .map(partition -> from.get(partition).epoch())
                .toArray();
        behind.set(0, partitions.length);
        authorize();
    }

    /**
     * Returns the next page, or empty after {@code maxWaitMs}. Only one call may be outstanding. The subscription waits
     * through leader changes, and fails permanently with a {@code TopicAuthorizationException}, or with an {@code
     * UnknownTopicIdException} once the topic is deleted.
     */
    public CompletableFuture<Optional<Page>> next(long maxWaitMs) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        CompletableFuture<Optional<Page>> result = new CompletableFuture<>();
        waiter = result;
        deadlineMs = nowMs() + maxWaitMs;
        if (queue.isEmpty()) {
            catchUp();
            wakeAt(deadlineMs);
        } else {
            SharedReader.post(reads.loop(), this::advance); // otherwise a fast reader would recurse
        }
        return result;
    }

    /** Goes live without a fetch. Call it first, and only if the leaders have just confirmed the positions as their logs' ends. */
    public void startAtEnd() {
        for (int i = behind.nextSetBit(0); i >= 0; i = behind.nextSetBit(i + 1)) {
            behind.set(i, !tails[i].tryJoin(positionOf(i), true));
        }
    }

    /** Returns the latest page, or its unread rest, to the queue. */
    public void putBack(Page page) {
        if (failure == null) {
            Position before = page.truncated()
                    ? new Position(page.requested(), deliveredFromEpoch)
                    : page.positionAt(page.requested());
            queue.addFirst(new Queued(page, before, deliveredSinceMs, deliveredErasures));
            queuedBytes += page.heapBytes();
            advance();
        }
    }

    /** Returns the position in each partition at which another subscription would continue after the delivered pages. */
    public Map<Integer, Position> positions() {
        Map<Integer, Position> positions = new TreeMap<>();
        queue.forEach(queued -> positions.putIfAbsent(queued.page().partition(), queued.before()));
        for (int i = 0; i < partitions.length; i++) {
            positions.putIfAbsent(partitions[i], positionOf(i));
        }
        return positions;
    }

    /** Ends the subscription, and cancels an outstanding {@link #next}. Any thread may call it. */
    @Override
    public void close() {
        if (reads.loop().inEventLoop()) {
            fail(new Closed());
        } else {
            SharedReader.post(reads.loop(), this::close);
        }
    }

    /** Has no stack trace, because every long poll closes a subscription. */
    private static final class Closed extends CancellationException {
        private static final long serialVersionUID = 1;

        @Override
        public synchronized Throwable fillInStackTrace() {
            return this;
        }
    }

    Optional<ByteBuffer> key() {
        return key;
    }

    /** Queues the unread part of a shared page. Returns false if the reader does not need it. */
    boolean offer(Tail tail, Page page) {
        int index = indexOf(tail.id().partition());
        if (index < 0 || behind.get(index) || page.next() <= offsetOf(index)) {
            return false;
        }
        enqueue(index, page.startingAt(offsetOf(index)));
        return true;
    }

    /** Falls behind if the tail cannot continue from the reader's position. */
    void onGap(Tail tail, Predicate<Position> isCutOff) {
        int index = indexOf(tail.id().partition());
        if (index >= 0 && isCutOff.test(positionOf(index))) {
            fallBehind(index, positionOf(index));
        }
    }

    /** Completes the outstanding call if possible, and keeps the queue within its limits. */
    void advance() {
        if (failure != null) {
            return;
        }
        long nowMs = nowMs();
        Optional<Page> page;
        try {
            authorize();
            if (!queue.isEmpty()
                    && (nowMs - queue.peek().sinceMs() >= MAX_QUEUED_MS
                            || queue.peek().erasures() != erasures())) {
                dropQueue();
            }
            page = waiter == null || queue.isEmpty() ? Optional.empty() : take(nowMs);
        } catch (ApiException e) {
            fail(e);
            return;
        }
        chargeQueue();
        if (!queue.isEmpty()) {
            wakeAt(queue.peek().sinceMs() + MAX_QUEUED_MS);
        }
        if (waiter == null) {
            return;
        }
        // Live partitions must not starve the others. A reader that is only behind fetches when it returns.
        if (page.isEmpty() || !behind.get(indexOf(page.get().partition()))) {
            catchUp();
        }
        if (page.isPresent() || nowMs >= deadlineMs) {
            CompletableFuture<Optional<Page>> result = waiter;
            waiter = null;
            result.complete(page);
        } else {
            wakeAt(deadlineMs);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private Optional<Page> take(long nowMs) {
        Queued first = queue.element();
        if (first.sinceMs() != nowMs) {
            reads.requireTopic();
        }
        ReadQuota quota = services.quotas().apply(reads.caller());
        long bytes = quota == ReadQuota.NONE ? 0 : first.page().onDelivery();
        if (bytes > 0) {
            if (quota.allowedBytes() == 0) {
                dropQueue(); // the leader then throttles this reader's own fetches
                return Optional.empty();
            }
            quota.charge(bytes);
        }
        queue.remove();
        queuedBytes -= first.page().heapBytes();
        deliveredSinceMs = first.sinceMs();
        deliveredErasures = first.erasures();
        deliveredFromEpoch = first.before().epoch();
        return Optional.of(first.page());
    }

    /** Checks changed ACLs, and joins the readers whose shared fetch may read the topic. */
    @SuppressWarnings("ReferenceEquality") // images share unchanged ACLs
    private void authorize() {
        Acls acls = services.metadata().image().acls();
        if (acls == checkedAcls) {
            return;
        }
        checkedAcls = acls;
        reads.requirePermission();
        Fanout wanted = reads.reader().fanout(reads.caller(), reads.loop(), reads.topic());
        if (wanted != fanout) {
            detach();
            tails = wanted.add(this, reads.topic(), partitions);
            fanout = wanted;
            for (int i = 0; i < partitions.length; i++) {
                behind.set(i, !tails[i].tryJoin(positionOf(i), false));
            }
        }
    }

    private void catchUp() {
        if (fetching
                || behind.isEmpty()
                || queue.stream().anyMatch(one -> behind.get(indexOf(one.page().partition())))) {
            return;
        }
        Map<Integer, Position> from = new LinkedHashMap<>();
        for (int i = 0; i < partitions.length && from.size() < fetchWidth; i++) {
            int index = (nextIndex + i) % partitions.length;
            if (behind.get(index)) {
                from.put(partitions[index], positionOf(index));
            }
        }
        fetching = true;
        var unused = reads.fetch(from, FETCH_BYTES)
                .whenCompleteAsync(
                        (round, error) -> {
                            if (error != null) {
                                fail(Errors.maybeUnwrapException(error));
                            } else if (failure == null) {
                                planNextFetch(from.keySet(), round.pages());
                                onFetched(round);
                            }
                        },
                        reads.loop());
    }

    /** Continues with the first partition that the response had no room for, so that none starves. */
    private void planNextFetch(Collection<Integer> requested, List<Page> pages) {
        Set<Integer> served = pages.stream().map(Page::partition).collect(Collectors.toSet());
        int last = requested.iterator().next();
        for (int partition : requested) {
            if (!served.contains(partition) && partition != last) {
                break;
            }
            last = partition;
        }
        nextIndex = indexOf(last) + 1;
        fetchWidth = pages.stream().allMatch(Page::atEnd) ? Integer.MAX_VALUE : 2 * pages.size() + 2;
    }

    private void onFetched(DirectReads.Round round) {
        for (Page page : round.pages()) {
            int index = indexOf(page.partition());
            if (behind.get(index) && (offsets[index] == page.requested() || offsets[index] == SharedReader.LATEST)) {
                if (page.next() != page.requested()) {
                    enqueue(index, filter(page));
                }
                moveTo(index, page.nextPosition());
                if (page.next() > page.end()) {
                    // The reader has passed an open transaction. A tail at its position would lock the others out.
                    tails[index].start(page.positionAt(page.end()));
                }
                behind.set(index, !tails[index].tryJoin(page.nextPosition(), page.atEnd()));
            }
        }
        pauseMs = round.pauseMs(pauseMs);
        fetching = pauseMs > 0;
        if (fetching) {
            var unused = reads.loop()
                    .schedule(
                            () -> {
                                fetching = false;
                                advance();
                            },
                            pauseMs,
                            TimeUnit.MILLISECONDS);
        }
        advance();
    }

    private Page filter(Page page) {
        if (key.isEmpty() || page.records().isEmpty()) {
            return page;
        }
        Page selected = page.select(page.from(), Tail.candidates(page, key.get()));
        filteredBytes += page.sizeInBytes() - selected.sizeInBytes();
        return selected;
    }

    /** Returns and resets the size of other keys' records that this reader has fetched for itself. */
    public long takeFilteredBytes() {
        long bytes = filteredBytes;
        filteredBytes = 0;
        return bytes;
    }

    private void enqueue(int index, Page page) {
        queue.add(new Queued(page, positionOf(index), nowMs(), erasures()));
        queuedBytes += page.heapBytes();
        moveTo(index, page.nextPosition());
    }

    private void moveTo(int index, Position position) {
        offsets[index] = position.offset();
        epochs[index] = position.epoch();
    }

    private void chargeQueue() {
        SharedBudget budget = reads.reader().queues();
        Principal user = reads.caller().principal();
        if (queuedBytes > chargedBytes
                && (queuedBytes > MAX_QUEUED_BYTES || !budget.tryTake(user, queuedBytes - chargedBytes))) {
            dropQueue();
        }
        budget.release(user, Math.max(0, chargedBytes - queuedBytes));
        chargedBytes = queuedBytes;
    }

    private void dropQueue() {
        for (Queued last = queue.pollLast(); last != null; last = queue.pollLast()) {
            fallBehind(indexOf(last.page().partition()), last.before());
        }
        queuedBytes = 0;
    }

    private void fallBehind(int index, Position position) {
        moveTo(index, position);
        if (!behind.get(index)) {
            behind.set(index);
            tails[index].leave();
        }
    }

    private void detach() {
        if (fanout != null) {
            dropQueue();
            chargeQueue();
            for (int i = 0; i < partitions.length; i++) {
                fallBehind(i, positionOf(i));
            }
            fanout.remove(this, reads.topic().id(), tails);
            fanout = null;
        }
    }

    private void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
            detach();
            if (timer != null) {
                timer.cancel(false);
            }
            if (waiter != null) {
                waiter.completeExceptionally(cause);
            }
        }
    }

    /** Keeps an earlier timer, so that a busy reader does not schedule one for each page. */
    private void wakeAt(long timeMs) {
        if (timer != null) {
            if (timerMs <= timeMs) {
                return;
            }
            timer.cancel(false);
        }
        timerMs = timeMs;
        timer = reads.loop()
                .schedule(
                        () -> {
                            timer = null;
                            advance();
                        },
                        timeMs - nowMs(),
                        TimeUnit.MILLISECONDS);
    }

    private Position positionOf(int index) {
        boolean withTail = !behind.get(index)
                && (tails[index].offset() > offsets[index]
                        || (tails[index].offset() == offsets[index] && epochs[index] < 0));
        return withTail ? tails[index].position() : new Position(offsets[index], epochs[index]);
    }

    private long offsetOf(int index) {
        return behind.get(index) ? offsets[index] : Math.max(offsets[index], tails[index].offset());
    }

    private int indexOf(int partition) {
        return Arrays.binarySearch(partitions, partition);
    }

    private long erasures() {
        return services.metadata().image().erasures().lastVersion();
    }

    private long nowMs() {
        return services.metadata().runtime().monotonicMs();
    }
}
