package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import io.braid.simulation.ClientMessages.Aborted;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/** Drops markers and aborted batches from a fetch response, like Kafka's read_committed consumer. */
final class AbortFilter {
    private final Queue<Aborted> upcoming = new PriorityQueue<>(Comparator.comparing(Aborted::firstOffset));
    private final Set<Long> abortedProducers = new HashSet<>();

    AbortFilter(List<Aborted> aborted) {
        upcoming.addAll(aborted);
    }

    /** Returns whether the application receives the response's next batch. */
    boolean passes(LogEntry batch) {
        while (!upcoming.isEmpty() && upcoming.peek().firstOffset() <= batch.lastOffset()) {
            abortedProducers.add(upcoming.remove().producerId());
        }
        long producer = BatchHeader.producerId(batch.payload(), 0);
        if (!BatchHeader.isControl(batch.payload(), 0)) {
            return !BatchHeader.isTransactional(batch.payload(), 0) || !abortedProducers.contains(producer);
        }
        if (BatchHeader.count(batch.payload(), 0) > 0 && !EndOfTransaction.commits(batch.payload(), 0)) {
            abortedProducers.remove(producer);
        }
        return false;
    }
}
