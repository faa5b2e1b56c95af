package io.braid.client.producer;

import io.braid.protocol.AppendCondition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A model of a partition on a broker: its records, and the last five batches of each producer (KIP-98). Not
 * thread-safe.
 */
final class SimulatedPartition {
    static final long UNCONDITIONAL = -1;

    private static final int KEPT = 5;

    final List<Integer> log = new ArrayList<>();
    private final Map<Long, Producing> producers = new HashMap<>();

    private static final class Producing {
        short epoch;
        int nextSequence;
        final ArrayDeque<int[]> last = new ArrayDeque<>(); // sequence, count, base offset
    }

    /** Returns the number of producers whose duplicates would be detected. */
    int producers() {
        return producers.size();
    }

    /**
     * The result of an append.
     *
     * @param baseOffset the log end offset instead, if the condition was not met
     */
    record Outcome(Errors error, long baseOffset) {}

    Outcome append(long producerId, short epoch, int sequence, List<Integer> values) {
        return append(producerId, epoch, sequence, values, UNCONDITIONAL);
    }

    /** @param onlyAt the required log end offset */
    Outcome append(long producerId, short epoch, int sequence, List<Integer> values, long onlyAt) {
        if (producerId == RecordBatch.NO_PRODUCER_ID
                && epoch == RecordBatch.NO_PRODUCER_EPOCH
                && sequence == RecordBatch.NO_SEQUENCE) {
            log.addAll(values);
            return new Outcome(Errors.NONE, log.size() - values.size());
        }
        Producing known = producers.get(producerId);
        boolean begins = known == null || epoch > known.epoch;
        if (known != null && epoch < known.epoch) {
            return new Outcome(Errors.INVALID_PRODUCER_EPOCH, -1);
        }
        if (known != null && begins && sequence != 0) {
            return new Outcome(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, -1);
        }
        if (!begins) {
            for (int[] batch : known.last) {
                if (batch[0] == sequence && batch[1] == values.size()) {
                    return new Outcome(Errors.NONE, batch[2]);
                }
            }
            if (sequence != known.nextSequence) {
                return new Outcome(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER, -1);
            }
        }
        if (onlyAt != UNCONDITIONAL && onlyAt != log.size()) {
            return new Outcome(AppendCondition.CONFLICT, log.size());
        }
        if (begins) {
            known = new Producing();
            known.epoch = epoch;
            producers.put(producerId, known);
        }
        int base = log.size();
        log.addAll(values);
        known.nextSequence = Sequences.next(sequence, values.size());
        known.last.addLast(new int[] {sequence, values.size(), base});
        if (known.last.size() > KEPT) {
            known.last.removeFirst();
        }
        return new Outcome(Errors.NONE, base);
    }
}
