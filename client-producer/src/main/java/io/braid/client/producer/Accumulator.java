package io.braid.client.producer;

import io.braid.client.RecordHeader;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.client.routing.TopicRoute;
import io.braid.protocol.keys.KeyCondition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Batches records and decides which batches are sent next, to which broker and in which order, and how they complete.
 * It uses no clock, thread or socket: the caller passes in the time and collects batches and results. Guarded by the
 * producer's lock.
 *
 * <p><b>Memory.</b> Records are written in their final format into chunks that all partitions of a broker share. A
 * partition with one record uses only that record's bytes plus a header; a partition with many reserves progressively
 * larger regions of a chunk (see {@link Run}).
 *
 * <p><b>Ordering.</b> The batches of a partition get consecutive sequence numbers when they are first sent, and never
 * overtake one another (see {@link PartitionState}). A batch keeps its sequence number across retries, so the broker
 * can detect duplicates. If the broker reports a batch as out of order and no earlier batch is in flight, the batch
 * cannot have been appended. The producer then bumps its epoch and restarts the partition's sequence at 0 (KIP-360).
 *
 * <p>These rules are stricter than those of Kafka's producer: a partition's second batch waits for the first
 * acknowledgment, a batch that may have been appended is never split, and nothing is resent after UNKNOWN_PRODUCER_ID.
 */
final class Accumulator {

    /** The memory for packed topics: a third of the heap, and at most 1 GiB. */
    private static final long MAX_PACKED_BYTES =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 3);

    private final AccumulatorSettings settings;
    private final IntUnaryOperator random;
    private final RecordSpace space;
    private final Lanes lanes;
    private final BatchList batches;
    private final Pending pending;
    private final Appender appender;
    private final RetryBackoffs pauses;
    private final TopicStates topics;
    private final List<CompletedBatch> finished = new ArrayList<>();
    private RoutingTable table = RoutingTable.EMPTY;
    private ProducerIdentity identity = ProducerIdentity.NONE;
    private long flushTarget = -1;
    private int waiters;
    private long drains;

    /** @param random returns a random number from 0 (inclusive) to its argument (exclusive) */
    Accumulator(AccumulatorSettings settings, BufferPool pool, IntUnaryOperator random) {
        this(settings, pool, random, MAX_PACKED_BYTES);
    }

    Accumulator(AccumulatorSettings settings, BufferPool pool, IntUnaryOperator random, long maxPackedBytes) {
        this.topics = new TopicStates(maxPackedBytes);
        this.random = random;
        this.settings = settings;
        this.space = new RecordSpace(pool, settings.batchBytes());
        this.pending = new Pending(new Lanes(settings), space);
        this.lanes = pending.lanes;
        this.batches = pending.batches;
        this.appender = new Appender(settings, this::leader, pending);
        this.pauses = new RetryBackoffs(settings, random);
    }

    // ---- appending

    /** The result of an append. */
    enum Appended {
        /** The record was appended, and no action is needed. */
        DONE,
        /** The record was appended, and the sender must be woken. */
        SEND,
        /** Memory is exhausted, and nothing was appended. */
        NO_MEMORY
    }

    /** Tracks a topic, which may have been packed. */
    TopicState newTopic(TopicRoute route) {
        TopicRoute current = table.topic(route.name()).orElse(route);
        restartIfRecreated(current);
        return rerouted(topics.track(current));
    }

    /**
     * Adds or updates a packed topic. Forgetting the others to make room requires a new identity, because a broker could
     * take a reused sequence number for a duplicate. A transactional producer waits for its next epoch instead.
     *
     * @throws org.apache.kafka.common.errors.ApiException if a transactional producer has no room until then
     */
    TopicState pack(TopicRoute route, int nowS) {
        if (topics.isFull()) {
            renewIdentity();
        }
        if (identity.transactional() && topics.isExhausted() && !topics.isPacked(route.name())) {
            throw TransactionFailures.tooManyTopics(route.name());
        }
        restartIfRecreated(route);
        return rerouted(topics.pack(route, nowS));
    }

    /**
     * Forgets the given tracked topics unless they have batches, and returns the forgotten names. As in {@link #pack}, this
     * requires a new identity, so a transactional producer keeps the topics that it has written in its current epoch.
     *
     * @param onLateAppend receives the route of a topic that a concurrent send has tracked again; called under the lock
     */
    List<String> evictIdle(List<TopicState> candidates, Consumer<TopicRoute> onLateAppend) {
        renewIdentity();
        Set<TopicState> busy = new HashSet<>();
        pending.partitions().forEach(state -> busy.add(state.topic));
        List<String> evicted = new ArrayList<>();
        for (TopicState topic : candidates) {
            if (topic.sequences.isEmpty() && !busy.contains(topic)) {
                topics.evict(topic);
                topic.onLateAppend = onLateAppend;
                evicted.add(topic.name);
            }
        }
        return evicted;
    }

    private void renewIdentity() {
        if (!identity.transactional()) {
            identity(identity.equals(ProducerIdentity.ANONYMOUS) ? identity : ProducerIdentity.NONE);
        }
    }

    /**
     * Starts a re-created topic at sequence 0, because a new leader delays any other first batch. This requires a new
     * epoch, because a request that names the topic may already have reached it.
     */
    private void restartIfRecreated(TopicRoute route) {
        if (topics.detectRecreation(route) && identity.id() >= 0 && !identity.transactional()) {
            bumpEpoch();
        }
    }

    /** Also restarts the batches that were numbered for the deleted topic. */
    private void restartIfRecreated(PartitionState state) {
        if (state.inFlight == 0 && state.detectRecreation() && state.identity.id() >= 0 && !identity.transactional()) {
            resetSequences(state);
        }
    }

    private void bumpEpoch() {
        identity(identity.isLast() ? ProducerIdentity.NONE : identity.next());
    }

    private TopicState rerouted(TopicState topic) {
        PartitionState state = pending.get(topic, 0);
        if (state != null) {
            followLeader(state);
        }
        return topic;
    }

    TopicStates topics() {
        return topics;
    }

    private TopicState activate(TopicState topic) {
        if (topic.onLateAppend != null) {
            return trackAgain(topic);
        }
        return topic.packed ? topics.activate(topic.route()) : topic;
    }

    private TopicState trackAgain(TopicState evicted) {
        TopicState current = topics.tracked(evicted.name);
        if (current != null) {
            return current;
        }
        evicted.onLateAppend.accept(evicted.route());
        return newTopic(evicted.route());
    }

    private void deactivateIfIdle(TopicState topic) {
        if (topic.packed && pending.get(topic, 0) == null) {
            topics.deactivate(topic);
        }
    }

    /**
     * Appends a record.
     *
     * @param partition the partition, or {@link Partitioner#STICKY}
     * @param listener the callback for the result, or null
     * @param clock supplies nanoseconds; read when a batch is started
     * @throws RuntimeException if the producer is transactional and no open transaction accepts records
     */
    Appended append(
            TopicState topic,
            int partition,
            long timestamp,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            Object listener,
            LongSupplier clock) {
        pending.gate.check();
        TopicState active = activate(topic);
        int to = partition == Partitioner.STICKY ? active.sticky(settings.batchBytes(), random) : partition;
        Appended appended = appender.append(active, to, timestamp, key, value, headers, listener, clock);
        deactivateIfIdle(active);
        return appended;
    }

    /**
     * Appends records of one partition as a separate, conditional batch. Appends all
     * of them, or none if memory is exhausted.
     */
    Appended appendAt(BatchCondition condition, List<SharedAccumulator.Append> records, LongSupplier clock) {
        pending.gate.check();
        TopicState active = activate(records.get(0).topic());
        Appended appended = appender.appendAt(active, condition, records, clock);
        deactivateIfIdle(active);
        return appended;
    }

    // ---- draining

    /** Returns a snapshot of all lanes. */
    List<Lane> lanes() {
        return lanes.all();
    }

    /** Returns whether any batch has no known leader. */
    boolean hasLeaderless() {
        return lanes.hasLeaderless();
    }

    /** Returns whether any batch is unacknowledged. */
    boolean hasUnfinished() {
        return !batches.isEmpty();
    }

    /**
     * Returns the batches for the next request to a broker, at most one per partition, and marks them as in flight.
     * Returns an empty list if nothing is ready.
     */
    List<Batch> drain(Lane lane, long nowNs) {
        if (identity.equals(ProducerIdentity.NONE)
                || lane.broker == Lane.NO_BROKER
                || lane.requestsInFlight >= settings.maxRequestsInFlight()
                || (lane.muted && lane.mutedUntilNs - nowNs > 0)) {
            return List.of();
        }
        lane.muted = false;
        closeDue(lane, nowNs);
        List<Batch> taken = new ArrayList<>(Math.min(lane.ready.size(), 1024));
        long drain = ++drains;
        int bytes = 0;
        int keyed = 0;
        for (int left = lane.ready.size(); left > 0; left--) {
            PartitionState state = lane.ready.pollFirst();
            if (state.lane != lane) {
                continue; // the partition has moved to another lane and is listed there
            }
            state.listed = false;
            if (!state.hasQueued() || state.blocked() || state.delayed || state.drainedBy == drain) {
                continue;
            }
            keyed += state.head().condition instanceof BatchCondition.OnKey ? 1 : 0;
            if (keyed > KeyCondition.MAX_BATCHES
                    || (bytes > 0 && bytes + state.head().bytes > settings.requestBytes())) {
                state.listed = true;
                lane.ready.addFirst(state);
                break;
            }
            Batch batch = state.dequeue();
            bytes += batch.bytes;
            send(state, batch);
            state.drainedBy = drain;
            taken.add(batch);
            pending.list(state);
        }
        if (!taken.isEmpty()) {
            lane.requestsInFlight++;
            pending.gate.sent();
        }
        return taken;
    }

    private void send(PartitionState state, Batch batch) {
        if (!batch.sequenced()) {
            if (state.inFlight == 0 && !state.identity.equals(identity)) {
                // No batch from an earlier epoch remains, so the partition continues in the current epoch.
                state.identity = identity;
                state.nextSequence = state.topic.sequences.get(state.partition);
                state.lastAcknowledged = -1;
            }
            batch.identity = state.identity;
            batch.sequence = state.nextSequence;
            state.nextSequence = Sequences.next(state.nextSequence, batch.count);
        }
        batch.attempts++;
        batch.inFlight = true;
        state.inFlight++;
        state.conditionInFlight = batch.hasCondition();
        state.sentTo = state.lane;
    }

    /** Closes the open batches that are due, up to one request's worth at a time. */
    private void closeDue(Lane lane, long nowNs) {
        boolean idle = settings.adaptive() && lane.requestsInFlight == 0;
        boolean full = lane.openBytes >= settings.requestBytes();
        int closed = 0;
        Batch batch = lane.oldestOpen;
        while (batch != null && closed < settings.requestBytes()) {
            Batch next = batch.nextOpen;
            boolean due = idle
                    || full
                    || waiters > 0
                    || batch.id <= flushTarget
                    || nowNs - batch.createdNs >= settings.lingerNs();
            if (!due) {
                break; // the remaining batches are younger
            }
            if (!batch.partition.blocked() && !batch.partition.hasQueued() && !batch.partition.delayed) {
                closed += batch.bytes;
                pending.closeOpen(batch.partition);
            }
            batch = next;
        }
    }

    /** Called when a request to the broker completes or is lost. */
    void requestDone(Lane lane) {
        lane.requestsInFlight--;
    }

    /** Returns the nanoseconds until the next deadline, or Long.MAX_VALUE if there is none. */
    long nextInNs(long nowNs) {
        Batch unreported = batches.oldestUnreported();
        long next = unreported == null ? Long.MAX_VALUE : unreported.createdNs + settings.deliveryNs() - nowNs;
        next = Math.min(next, pauses.nextInNs(nowNs));
        next = Math.min(next, lanes.nextInNs(nowNs));
        return Math.max(0, next);
    }

    /** Resumes the partitions whose backoff has expired. */
    void wakeDelayed(long nowNs) {
        PartitionState state;
        while ((state = pauses.pollExpired(nowNs)) != null) {
            pending.list(state);
        }
    }

    // ---- results

    void succeeded(Batch batch, long baseOffset, long logAppendTimeMs, long nowNs) {
        PartitionState state = returned(batch);
        state.failures = 0;
        int lastSequence = Sequences.next(batch.sequence, batch.count - 1);
        if (state.lastAcknowledged < 0 || Sequences.before(state.lastAcknowledged, lastSequence)) {
            state.lastAcknowledged = lastSequence;
        }
        complete(batch, baseOffset, logAppendTimeMs, null);
        pending.release(batch);
        settle(state, nowNs);
    }

    /** Handles an error response for a batch. */
    void failed(Batch batch, Errors error, String message, long nowNs) {
        PartitionState state = returned(batch);
        RuntimeException failure = message == null ? error.exception() : error.exception(message);
        batch.lastError = failure;
        if (batch.reported) { // the batch expired in flight
            pending.release(batch);
            settle(state, nowNs);
            return;
        }
        Verdict verdict = Verdict.of(error, batch);
        batch.inDoubt |= Verdict.mayBeAppended(error);
        switch (verdict) {
            case DONE -> {
                complete(batch, RecordMetadata.UNKNOWN_OFFSET, -1, null);
                pending.release(batch);
            }
            case RETRY -> retryOrFail(state, batch);
            case NOT_NEXT -> {
                if (state.lastAcknowledged >= 0 && Sequences.before(batch.sequence, state.lastAcknowledged)) {
                    // A later batch was acknowledged and sequences have no gaps, so an earlier attempt of this batch
                    // was appended. That was too long ago for the broker to detect the duplicate.
                    complete(batch, RecordMetadata.UNKNOWN_OFFSET, -1, null);
                    pending.release(batch);
                } else {
                    batch.outOfOrder = true;
                    state.retry(batch);
                }
            }
            case SPLIT -> split(state, batch);
            case FAIL -> {
                boolean lastSent = Sequences.next(batch.sequence, batch.count) == state.nextSequence;
                if (batch.attempts == 1 && lastSent && state.inFlight == 0 && state.retries == null) {
                    state.nextSequence = batch.sequence; // the batch was never appended, and no later batch was sent
                }
                complete(batch, -1, -1, failure);
                pending.release(batch);
            }
        }
        settle(state, nowNs);
    }

    /**
     * Fails a conditional batch whose condition does not hold. No attempt was appended, because the broker
     * would have recognized its sequence number. The next batch reuses that number.
     */
    void onAppendConflict(Batch batch, RuntimeException conflict, long nowNs) {
        PartitionState state = returned(batch);
        state.failures = 0;
        if (state.inFlight == 0 && state.retries == null) {
            state.nextSequence = batch.sequence;
        }
        complete(batch, -1, -1, conflict);
        pending.release(batch);
        settle(state, nowNs);
    }

    /** Handles a lost connection or a missing response. The broker may or may not have appended the batch. */
    void lost(Batch batch, RuntimeException cause, long nowNs) {
        PartitionState state = returned(batch);
        batch.lastError = cause;
        batch.inDoubt = true;
        if (batch.reported) {
            pending.release(batch);
        } else {
            retryOrFail(state, batch);
        }
        settle(state, nowNs);
    }

    /**
     * Retries a batch, or fails it if no retries remain. A failed batch keeps its sequence numbers, because the broker
     * may have appended it.
     */
    private void retryOrFail(PartitionState state, Batch batch) {
        if (batch.attempts <= settings.retries()) {
            state.retry(batch);
        } else {
            complete(batch, -1, -1, batch.lastError);
            pending.release(batch);
        }
    }

    /** Fails a batch that cannot be sent at all. */
    void failUnsendable(Batch batch, RuntimeException cause, long nowNs) {
        PartitionState state = returned(batch);
        complete(batch, -1, -1, cause);
        pending.release(batch);
        settle(state, nowNs);
    }

    private PartitionState returned(Batch batch) {
        batch.inFlight = false;
        batch.partition.inFlight--;
        batch.partition.conditionInFlight &= !batch.hasCondition();
        return batch.partition;
    }

    private void split(PartitionState state, Batch batch) {
        BatchSplit.Halves halves = BatchSplit.halve(batch, space.pool());
        batches.replace(batch, halves);
        state.retry(halves.first());
        state.retry(halves.second());
        space.release(batch);
    }

    /** Updates a partition's state after one of its batches has completed or is no longer in flight. */
    private void settle(PartitionState state, long nowNs) {
        if (state.inFlight == 0) {
            Lane sentTo = state.sentTo;
            state.sentTo = null;
            if (state.retries != null) {
                settleRetries(state, sentTo, nowNs);
            }
            restartIfRecreated(state);
        }
        if (state.idle()) {
            pending.remove(state);
            if (state.identity.equals(identity)) {
                state.topic.sequences.set(state.partition, state.nextSequence);
            }
            deactivateIfIdle(state.topic);
        } else {
            pending.list(state);
        }
    }

    private void settleRetries(PartitionState state, Lane sentTo, long nowNs) {
        boolean onlyOrder = true;
        if (state.retries.outOfOrder && identity.transactional()) {
            failOutOfOrder(state);
        } else if (state.retries.outOfOrder) {
            resetSequences(state);
        } else {
            for (Batch b = state.retries; b != null; b = b.next) {
                onlyOrder &= b.outOfOrder;
                b.outOfOrder = false;
            }
            // Batches that were only out of order are resent with the preceding batch. A new leader is tried without
            // backoff.
            if (!onlyOrder && (sentTo == null || sentTo == state.lane)) {
                pauses.start(state, nowNs);
            }
        }
        state.requeueRetries();
    }

    /** Fails the out-of-order batches. A transactional producer cannot bump its epoch until the transaction ends. */
    private void failOutOfOrder(PartitionState state) {
        while (state.retries != null && state.retries.outOfOrder) {
            Batch batch = state.retries;
            state.remove(batch);
            complete(batch, -1, -1, batch.lastError);
            pending.release(batch);
        }
    }

    /** Restarts the partition at sequence 0 in a new epoch. None of its remaining batches was appended. */
    private void resetSequences(PartitionState state) {
        if (state.identity.equals(identity)) {
            bumpEpoch();
        }
        state.identity = ProducerIdentity.NONE;
        state.nextSequence = 0;
        state.lastAcknowledged = -1;
        for (Batch b = state.retries; b != null; b = b.next) {
            b.unsequence();
        }
        for (Batch b = state.head(); b != null; b = b.next) {
            b.unsequence();
        }
    }

    // ---- expiration

    /**
     * Fails batches that were not acknowledged in time. An in-flight batch keeps its memory and its position in the
     * partition's order until its request completes.
     */
    void expire(long nowNs) {
        Batch next;
        for (Batch batch = batches.oldest(); batch != null; batch = next) {
            next = batch.nextAll;
            if (nowNs - batch.createdNs < settings.deliveryNs()) {
                break;
            }
            if (!batch.reported) {
                String cause = batch.lastError == null ? "" : "; the last attempt failed with " + batch.lastError;
                abandon(
                        batch,
                        new TimeoutException(
                                batch.count + " records for " + batch.partition.topic.name + "-"
                                        + batch.partition.partition + " not acknowledged within "
                                        + settings.deliveryNs() / 1_000_000 + " ms" + cause,
                                batch.lastError),
                        nowNs);
            }
        }
    }

    /** Fails all remaining batches. */
    void abandonAll(RuntimeException reason, long nowNs) {
        Batch next;
        for (Batch batch = batches.oldest(); batch != null; batch = next) {
            next = batch.nextAll;
            if (!batch.reported) {
                abandon(batch, reason, nowNs);
            }
        }
    }

    private void abandon(Batch batch, RuntimeException reason, long nowNs) {
        complete(batch, -1, -1, reason);
        if (batch.inFlight) {
            return;
        }
        PartitionState state = batch.partition;
        if (state.open == batch) {
            state.open = null;
            state.lane.removeOpen(batch);
        } else {
            state.remove(batch);
        }
        pending.release(batch);
        settle(state, nowNs);
    }

    // ---- routing

    /**
     * Moves partitions whose leader has changed to the new leader's lane. Updates to topics that this producer does not
     * use are skipped, because there may be very many.
     */
    void reroute(RoutingTable newer) {
        boolean[] concerned = {!newer.sharesLeadersWith(table)};
        newer.forEachChange(table, (before, now) -> {
            TopicState topic = topics.tracked(before == null ? now.name() : before.name());
            if (topic != null) {
                concerned[0] = true;
                if (now != null) {
                    restartIfRecreated(now);
                    topic.route(now);
                } else {
                    topic.missing = true;
                }
            }
        });
        table = newer;
        if (concerned[0]) {
            pending.partitions().forEach(this::followLeader);
        }
        lanes.keepOnly(table.brokers().keySet(), space);
    }

    /** Returns the topics that have batches, but no longer a route. */
    List<String> missingTopics() {
        return pending.partitions().stream()
                .filter(state -> state.topic.missing)
                .map(state -> state.topic.name)
                .distinct()
                .toList();
    }

    private void followLeader(PartitionState state) {
        restartIfRecreated(state);
        Lane lane = lanes.to(leader(state.topic, state.partition));
        if (lane != state.lane) {
            move(state, lane);
        }
    }

    private int leader(TopicState topic, int partition) {
        if (topic.packed) {
            return table.leader(topic.route(), partition);
        }
        Optional<TopicRoute> route = table.topic(topic.name);
        return route.isPresent() && partition < route.get().partitionCount()
                ? table.leader(route.get(), partition)
                : ShardTable.NONE;
    }

    private void move(PartitionState state, Lane to) {
        if (state.open != null) {
            Batch open = state.open;
            state.lane.removeOpen(open);
            to.addOpen(open);
            to.openBytes += open.bytes;
        }
        state.lane = to;
        pauses.end(state); // the backoff applied to the previous leader
        if (state.listed) {
            to.ready.addLast(state);
        } else {
            pending.list(state);
        }
    }

    // ---- transactions

    TransactionGate gate() {
        return pending.gate;
    }

    /** Allows sending for partitions that the coordinator has added to the transaction. */
    void announced(List<PartitionState> partitions) {
        pending.gate.announced(partitions);
        for (PartitionState known : partitions) {
            PartitionState state = pending.get(known.topic, known.partition);
            if (state != null) {
                pending.list(state);
            }
        }
    }

    // ---- identity, waiting, flushing

    ProducerIdentity identity() {
        return identity;
    }

    /** Sets a new producer id, which restarts every partition at sequence 0. */
    void identity(ProducerIdentity newer) {
        identity = newer;
        topics.clearSequences();
    }

    /** Adjusts the number of threads waiting for memory. While any thread waits, batches do not linger. */
    void waiting(int change) {
        waiters += change;
    }

    /** Makes all existing batches ready to send. Returns the id of the last batch in the flush. */
    long flush() {
        flushTarget = appender.lastBatchId();
        return flushTarget;
    }

    /** Returns whether all batches up to the given id have completed. */
    boolean flushed(long id) {
        for (Batch batch = batches.oldest(); batch != null && batch.id <= id; batch = batch.nextAll) {
            if (!batch.reported) {
                return false;
            }
        }
        return true;
    }

    /** Returns the batches that have completed since the last call. */
    List<CompletedBatch> takeFinished() {
        if (finished.isEmpty()) {
            return List.of();
        }
        List<CompletedBatch> taken = new ArrayList<>(finished);
        finished.clear();
        return taken;
    }

    long usedBytes() {
        return space.pool().usedBytes();
    }

    /** Returns the number of partitions with unacknowledged records. */
    int activePartitions() {
        return pending.partitions().size();
    }

    /** Releases the memory that no batch is using. */
    void close() {
        lanes.all().forEach(space::leave);
        space.pool().close();
    }

    private void complete(Batch batch, long baseOffset, long logAppendTimeMs, RuntimeException failure) {
        if (!batch.reported) {
            batch.reported = true;
            finished.add(new CompletedBatch(batch, baseOffset, logAppendTimeMs, failure));
        }
    }
}
