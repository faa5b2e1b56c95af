package io.braid.log.state;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.RangeReader;
import java.io.IOException;
import java.io.OutputStream;

/** Creates and opens the files of runs. Thread-safe; blocks. */
public interface RunStore {
    /** Writes the contents of a new run. */
    @FunctionalInterface
    interface Contents {
        void write(long id, OutputStream out) throws IOException;
    }

    /** Creates a run with an unused id, makes it durable, and returns the id. A failure leaves no run behind. */
    long create(Contents contents) throws IOException;

    /** Opens a run. The reader remains usable after the run is deleted. */
    RangeReader open(long id) throws IOException;

    /** Like {@link #open}, for {@link StateRuns#nonBlockingLookups}. */
    default CachedPages openCached(long id) throws IOException {
        return CachedPages.NONE;
    }

    /** Reports that a run is corrupt, and returns the exception for the caller to throw. */
    CorruptStateException onCorrupt(long id, String reason);
}
