package io.braid.perf.pipeline;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadConsumer;
import io.braid.perf.measure.RecordValues;
import java.util.BitSet;

/** The records that one group has received, identified by their sequence numbers. Thread-safe. */
final class Deliveries implements LoadConsumer.RecordVisitor {
    private final BitSet received = new BitSet();
    private LatencyRecorder latencies = new LatencyRecorder();
    private int firstMissing;
    private long duplicates;

    @Override
    public synchronized void onRecord(String topic, int partition, long offset, byte[] value) {
        if (!RecordValues.isWorkloadValue(value)) {
            return;
        }
        int sequence = Math.toIntExact(RecordValues.sequence(value));
        if (received.get(sequence)) {
            duplicates++;
        } else {
            received.set(sequence);
            latencies.record(System.nanoTime() - RecordValues.timeNs(value));
        }
    }

    /** Records the latency of each later first delivery. */
    synchronized void measureInto(LatencyRecorder recorder) {
        latencies = recorder;
    }

    synchronized boolean hasAny() {
        return !received.isEmpty();
    }

    synchronized boolean hasAllBefore(long sequence) {
        firstMissing = received.nextClearBit(firstMissing);
        return firstMissing >= sequence;
    }

    synchronized long count() {
        return received.cardinality();
    }

    synchronized long duplicates() {
        return duplicates;
    }
}
