package io.braid.client.producer;

import io.braid.client.RecordHeader;
import java.util.List;
import java.util.function.LongSupplier;

/** Writes records into the open batches of their partitions. Guarded by the producer's lock. */
final class Appender {
    private static final int LISTENER_BYTES = 48; // approximate size of a future and its array slot

    private final AccumulatorSettings settings;
    private final Leaders leaders;
    private final Pending pending;
    private final BufferPool pool;
    private long nextBatchId;

    /** Looks up partition leaders. */
    @FunctionalInterface
    interface Leaders {
        /** Returns the leader's broker id, or {@link Lane#NO_BROKER}. */
        int of(TopicState topic, int partition);
    }

    Appender(AccumulatorSettings settings, Leaders leaders, Pending pending) {
        this.settings = settings;
        this.leaders = leaders;
        this.pending = pending;
        this.pool = pending.space.pool();
    }

    /** Returns the id of the newest batch. Batch ids are increasing. */
    long lastBatchId() {
        return nextBatchId - 1;
    }

    /**
     * Appends a record.
     *
     * @param listener the callback for the result, or null
     * @param clock supplies nanoseconds; read when a batch is started
     */
    Accumulator.Appended append(
            TopicState topic,
            int partition,
            long timestamp,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            Object listener,
            LongSupplier clock) {
        PartitionState state = pending.get(topic, partition);
        if (listener != null && !pool.charge(LISTENER_BYTES)) {
            return Accumulator.Appended.NO_MEMORY;
        }
        Batch batch = state == null ? null : state.open;
        int body = batch == null
                ? 0
                : RecordFormat.bodySize(batch.count, timestamp - batch.baseTimestamp, key, value, headers);
        int size = RecordFormat.sizeWithLength(body);
        if (batch == null || (batch.bytes + size > settings.batchBytes() && !batch.hasCondition())) {
            return startBatch(topic, partition, state, timestamp, key, value, headers, listener, clock);
        }
        Run run = pending.space.next(state.lane, batch, size);
        if (run == null) {
            return noMemory(listener);
        }
        RecordFormat.write(
                run.chunk.writer().position(run.end),
                body,
                batch.count,
                timestamp - batch.baseTimestamp,
                key,
                value,
                headers);
        run.end += size;
        return added(state, batch, timestamp, size, listener, false);
    }

    /**
     * Appends records of one partition as a separate, conditional batch, which may exceed the batch size. Appends all
     * of them, or none if memory is exhausted.
     */
    Accumulator.Appended appendAt(
            TopicState topic, BatchCondition condition, List<SharedAccumulator.Append> records, LongSupplier clock) {
        int partition = records.get(0).partition();
        PartitionState state = pending.get(topic, partition);
        if (state != null && state.open != null) {
            pending.closeOpen(state);
        }
        for (SharedAccumulator.Append record : records) {
            Accumulator.Appended appended = append(
                    topic,
                    partition,
                    record.timestamp(),
                    record.key(),
                    record.value(),
                    record.headers(),
                    record.listener(),
                    clock);
            state = pending.get(topic, partition);
            if (appended == Accumulator.Appended.NO_MEMORY) {
                discardOpenBatch(state);
                return appended;
            }
            state.open.condition = condition;
        }
        pending.closeOpen(state);
        return Accumulator.Appended.SEND;
    }

    /** @param state null if the partition has no pending batches */
    private void discardOpenBatch(PartitionState state) {
        if (state == null || state.open == null) {
            return;
        }
        Batch batch = state.open;
        state.open = null;
        state.lane.removeOpen(batch);
        pending.release(batch);
        if (state.idle()) {
            pending.remove(state);
        }
    }

    /**
     * Closes the open batch and starts a new one. Kept out of {@link #append} so that the per-record path stays small,
     * because the JIT recompiles it repeatedly during warm-up.
     *
     * @param known null if the partition has no pending batches
     */
    private Accumulator.Appended startBatch(
            TopicState topic,
            int partition,
            PartitionState known,
            long timestamp,
            byte[] key,
            byte[] value,
            List<RecordHeader> headers,
            Object listener,
            LongSupplier clock) {
        boolean closed = known != null && known.open != null;
        if (closed) {
            pending.closeOpen(known);
        }
        int body = RecordFormat.bodySize(0, 0, key, value, headers);
        int size = RecordFormat.sizeWithLength(body);
        Lane lane = known == null ? pending.lanes.to(leaders.of(topic, partition)) : known.lane;
        if (!pool.charge(Batch.HEAP_BYTES)) {
            return noMemory(listener);
        }
        Run run = pending.space.first(lane, BatchWriter.HEADER_BYTES + size);
        if (run == null) {
            pool.uncharge(Batch.HEAP_BYTES);
            return noMemory(listener);
        }
        PartitionState state = known;
        if (state == null) {
            state = new PartitionState(topic, partition, lane);
            pending.add(state);
        }
        Batch batch = new Batch(nextBatchId++, state, clock.getAsLong(), timestamp);
        batch.first = run;
        batch.last = run;
        batch.bytes = BatchWriter.HEADER_BYTES;
        RecordFormat.write(
                run.chunk.writer().position(run.from + BatchWriter.HEADER_BYTES), body, 0, 0, key, value, headers);
        run.end += BatchWriter.HEADER_BYTES + size;
        pending.batches.add(batch);
        boolean first = lane.oldestOpen == null;
        lane.addOpen(batch);
        lane.openBytes += BatchWriter.HEADER_BYTES;
        state.open = batch;
        return added(state, batch, timestamp, size, listener, closed || first);
    }

    private Accumulator.Appended noMemory(Object listener) {
        if (listener != null) {
            pool.uncharge(LISTENER_BYTES);
        }
        return Accumulator.Appended.NO_MEMORY;
    }

    private Accumulator.Appended added(
            PartitionState state, Batch batch, long timestamp, int size, Object listener, boolean newWork) {
        Lane lane = state.lane;
        batch.added(timestamp, size, listener);
        if (settings.plain() && batch.bytes - batch.coveredBytes() >= RunningCrc.STEP_BYTES) {
            batch.cover();
        }
        state.topic.onAppended(state.partition, size);
        batch.chargedBytes += listener == null ? 0 : LISTENER_BYTES;
        int openBefore = lane.openBytes;
        lane.openBytes += size;
        boolean filled = openBefore < settings.requestBytes() && lane.openBytes >= settings.requestBytes();
        return (newWork || filled) && lane.requestsInFlight < settings.maxRequestsInFlight()
                ? Accumulator.Appended.SEND
                : Accumulator.Appended.DONE;
    }
}
