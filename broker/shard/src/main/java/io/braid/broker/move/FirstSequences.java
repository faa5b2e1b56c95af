package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest.Sequences;
import io.braid.log.table.ProducerTable;
import io.braid.protocol.records.CommandId;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Carries {@link ProducerTable#firstSequence} to the target's leader. The copied batches cannot show whether a missing sequence was
 * removed or never appended, so the target would reject the retry of a deleted or compacted batch. Stateless; runs on the shard thread.
 */
final class FirstSequences {
    /** Bounds the lookups of the target while writers are paused. */
    private static final int MAX_PRODUCERS = 1_000;

    private FirstSequences() {}

    /** Returns the sequences of the cached producers that wrote last to a partition, whose row may be -1. */
    static List<Sequences> collect(ProducerTable producers, int partitionRow) {
        if (partitionRow < 0) {
            return List.of();
        }
        PriorityQueue<Integer> newest = new PriorityQueue<>(Comparator.comparingLong(producers::lastOffset));
        producers.forEachCached(partitionRow, row -> {
            if (producers.lastSequence(row) >= 0
                    && !CommandId.isCommand(producers.producerId(row))
                    && newest.add(row)
                    && newest.size() > MAX_PRODUCERS) {
                newest.remove();
            }
        });
        return newest.stream()
                .map(row -> new Sequences(
                        producers.producerId(row),
                        producers.epoch(row),
                        producers.firstSequence(row),
                        producers.lastSequence(row)))
                .toList();
    }

    /** Applies the sequences to the producers whose last batch is the same in the copy, whose row may be -1. */
    static void apply(ProducerTable producers, int partitionRow, List<Sequences> carried) {
        for (Sequences sequences : carried) {
            int row = partitionRow < 0 ? -1 : producers.find(partitionRow, sequences.producerId());
            if (row >= 0
                    && producers.epoch(row) == sequences.epoch()
                    && producers.lastSequence(row) == sequences.last()) {
                producers.correctFirstSequence(partitionRow, row, sequences.first());
            }
        }
    }
}
