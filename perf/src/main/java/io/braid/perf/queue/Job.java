package io.braid.perf.queue;

import io.braid.perf.measure.load.Deliveries;
import java.nio.ByteBuffer;

/**
 * The content of a benchmark record. Immutable.
 *
 * @param number unique within a {@link JobLedger}
 * @param stream the key or topic within which order is checked
 * @param sequence the position within the stream
 * @param due the time from which latency is measured, on the benchmark's clock, or {@link #UNTIMED}
 */
record Job(int number, int stream, int sequence, long due) {
    static final int BYTES = 100;
    static final long UNTIMED = Deliveries.UNTIMED;

    static Job of(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new Job(in.getInt(), in.getInt(), in.getInt(), in.getLong());
    }

    byte[] value() {
        return ByteBuffer.allocate(BYTES)
                .putInt(number)
                .putInt(stream)
                .putInt(sequence)
                .putLong(due)
                .array();
    }
}
