package io.braid.client.producer;

import java.util.zip.CRC32C;

/**
 * Computes the CRC32C of a batch's records while the batch is being written, when the data is still in the CPU cache.
 * Guarded by the producer's lock until the batch is closed, then owned by the thread that sends it.
 */
final class RunningCrc {
    /** The number of bytes written between two checksum updates. */
    static final int STEP_BYTES = 16 << 10;

    private final CRC32C crc = new CRC32C();
    private Run run;
    private int from; // the first position in the run's chunk that is not yet covered
    private int bytes; // bytes covered

    RunningCrc(Run first) {
        run = first;
        from = first.from + BatchWriter.HEADER_BYTES;
    }

    /** Extends the checksum over all bytes written so far. */
    void catchUp() {
        while (true) {
            int size = run.end - from;
            if (size > 0) {
                crc.update(run.chunk.view(from, size));
                bytes += size;
            }
            if (run.next == null) {
                from = run.end;
                return;
            }
            run = run.next;
            from = run.from;
        }
    }

    /** Returns the number of bytes covered. */
    int bytes() {
        return bytes;
    }

    int value() {
        return (int) crc.getValue();
    }
}
