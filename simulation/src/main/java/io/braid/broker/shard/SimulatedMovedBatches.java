package io.braid.broker.shard;

import io.braid.log.read.ReadableRecords;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Gives the simulation access to the package-private {@link MovedBatches}. Has no logic itself. */
public final class SimulatedMovedBatches {
    private SimulatedMovedBatches() {}

    public static byte[] read(ReadableRecords records, long compactedEnd, long from, long end, int maxBytes) {
        try {
            return MovedBatches.readNow(records, compactedEnd, from, end, maxBytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
