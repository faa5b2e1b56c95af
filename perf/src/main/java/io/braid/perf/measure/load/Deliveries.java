package io.braid.perf.measure.load;

import io.braid.perf.measure.LatencyRecorder;
import java.util.BitSet;

/** The ledger of one consumer group or queue: the numbered records that it has received, and their latencies. Thread-safe. */
public class Deliveries implements LoadConsumer.RecordVisitor {
    /** The due time of a record whose latency is not measured. */
    public static final long UNTIMED = Long.MIN_VALUE;

    private final BitSet received = new BitSet();
    private LatencyRecorder latencies = new LatencyRecorder();
    private int firstMissing;
    private long count;
    private long duplicates;

    /** Registers a value of {@link RecordValues}, and ignores readiness probe records. */
    @Override
    public void onRecord(String topic, int partition, long offset, byte[] value) {
        if (RecordValues.isWorkloadValue(value)) {
            add(Math.toIntExact(RecordValues.sequence(value)), RecordValues.timeNs(value));
        }
    }

    /** Registers a delivery, and returns whether it is the record's first. */
    public synchronized boolean add(int number, long dueNs) {
        if (received.get(number)) {
            duplicates++;
            return false;
        }
        received.set(number);
        count++;
        if (dueNs != UNTIMED) {
            latencies.record(System.nanoTime() - dueNs);
        }
        return true;
    }

    /** Records the latency of each later first delivery. */
    public synchronized void measureInto(LatencyRecorder recorder) {
        latencies = recorder;
    }

    public synchronized boolean hasAllBefore(long number) {
        firstMissing = received.nextClearBit(firstMissing);
        return firstMissing >= number;
    }

    /** Returns the number of distinct records. */
    public synchronized long count() {
        return count;
    }

    public synchronized long duplicates() {
        return duplicates;
    }
}
