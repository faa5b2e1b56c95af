package io.braid.log.table;

import io.braid.log.state.StateKey;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateValue;
import java.io.IOException;

/**
 * The keys and values of partitions and producers in runs. A partition's producers directly follow it, so one block
 * usually holds both.
 *
 * <pre>
 * Key                               Value (varints; signed ones are zigzag-encoded)
 * Topic id (two numbers),           Newest segment + 1, log end offset, log end minus log start offset, size (signed),
 *   partition + 1, 0                  number of aborted transactions. For each of those: producer id, marker offset
 *                                     minus the previous one, marker minus first offset, marker minus the lower bound
 *                                     of CheckpointFormat's section 6 (signed). Only for a copy, all signed but the
 *                                     fifth: log end offset minus the end of the copies; the last copy's source epoch,
 *                                     CRC and maximum timestamp; time of completeness in seconds; fault.
 *                                     A stream has the fields of a copy too, followed by its StreamState
 * Topic id, partition + 1,          Timestamp, epoch (signed), last sequence (signed), last offset, last offset delta,
 *   producer id + 1                   first sequence unless it is 0
 * </pre>
 */
final class StateEntries {
    private static final int PARTITION = 2;
    private static final int PRODUCER = 3;

    private StateEntries() {}

    /** Sets the key that precedes a topic's entries. Deleting it deletes the topic. */
    static StateKey topicKey(StateKey key, long idMsb, long idLsb) {
        return key.set(idMsb, idLsb, 0, 0);
    }

    static StateKey partitionKey(StateKey key, long idMsb, long idLsb, int partition) {
        return key.set(idMsb, idLsb, partition + 1L, 0);
    }

    static StateKey producerKey(StateKey key, long idMsb, long idLsb, int partition, long producerId) {
        return key.set(idMsb, idLsb, partition + 1L, producerId + 1);
    }

    static boolean isOfTopic(StateKey key, long idMsb, long idLsb) {
        return key.part(0) == idMsb && key.part(1) == idLsb;
    }

    static boolean isProducer(StateKey key) {
        return key.part(PRODUCER) != 0;
    }

    static int partition(StateKey key) {
        return (int) (key.part(PARTITION) - 1);
    }

    static long producerId(StateKey key) {
        return key.part(PRODUCER) - 1;
    }

    static StateValue write(StateValue value, PartitionState state, int newestSegment) {
        AbortedRanges aborted = state.aborted();
        value.clear()
                .put(newestSegment + 1L)
                .put(state.nextOffset())
                .put(state.nextOffset() - state.logStartOffset())
                .putSigned(state.sizeBytes())
                .put(aborted.size());
        long previous = 0;
        for (int i = 0; i < aborted.size(); i++) {
            long last = aborted.lastOffset(i);
            value.put(aborted.producerId(i))
                    .put(last - previous)
                    .put(last - aborted.firstOffset(i))
                    .putSigned(last - aborted.stableOffset(i));
            previous = last;
        }
        CopyState copy = state.copy();
        if (!copy.isNone() || !state.stream().isNone()) {
            value.putSigned(state.nextOffset() - copy.endOffset())
                    .putSigned(copy.sourceEpoch())
                    .putSigned(copy.lastCrc())
                    .putSigned(copy.lastTimestampMs())
                    .put(copy.syncedMs() / 1000)
                    .putSigned(copy.fault());
        }
        return state.stream().isNone() ? value : state.stream().write(value);
    }

    /** Reads a partition, without the aborted transactions that no longer have records. */
    static PartitionState readPartition(StateKey key, StateValue value, CompactedEnds compacted) throws IOException {
        int newestSegment = (int) (value.get() - 1);
        long nextOffset = value.get();
        long logStartOffset = nextOffset - value.get();
        long sizeBytes = value.getSigned();
        AbortedRanges aborted = AbortedRanges.NONE;
        long last = 0;
        for (long left = value.get(); left > 0; left--) {
            long producerId = value.get();
            last += value.get();
            aborted = aborted.with(producerId, last - value.get(), last, last - value.getSigned());
        }
        if (!aborted.isEmpty()) {
            aborted = aborted.from(Math.max(logStartOffset, compacted.of(key.part(0), key.part(1), partition(key))));
        }
        return new PartitionState(
                key.part(0),
                key.part(1),
                partition(key),
                logStartOffset,
                nextOffset,
                sizeBytes,
                newestSegment,
                -1,
                nextOffset,
                aborted,
                value.remaining() == 0 ? CopyState.NONE : readCopy(value, nextOffset),
                value.remaining() == 0 ? StreamState.NONE : StreamState.read(value));
    }

    private static CopyState readCopy(StateValue value, long nextOffset) {
        return new CopyState(
                nextOffset - value.getSigned(),
                (int) value.getSigned(),
                (int) value.getSigned(),
                value.getSigned(),
                value.get() * 1000,
                (byte) value.getSigned());
    }

    static StateValue write(StateValue value, ProducerState state) {
        value.clear()
                .put(state.timestampMs())
                .putSigned(state.epoch())
                .putSigned(state.lastSequence())
                .put(state.lastOffset())
                .put(state.lastOffsetDelta());
        return state.firstSequence() == 0 ? value : value.put(state.firstSequence());
    }

    static ProducerState readProducer(StateKey key, StateValue value) {
        long timestampMs = value.get();
        return new ProducerState(
                producerId(key),
                (short) value.getSigned(),
                (int) value.getSigned(),
                value.get(),
                (int) value.get(),
                timestampMs,
                value.remaining() == 0 ? 0 : (int) value.get());
    }

    /** Returns a filter that deletes the producers with a timestamp before the given one. */
    static StateRuns.Filter withoutProducersBefore(long timestampMs) {
        return (key, value) -> !isProducer(key) || value.get() >= timestampMs;
    }
}
