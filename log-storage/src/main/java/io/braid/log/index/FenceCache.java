package io.braid.log.index;

import io.braid.protocol.memory.MemoryShare;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Limits the heap that the {@link Fences} of all open indexes use, by evicting those that were loaded first. A hit takes
 * no lock. Thread-safe.
 */
final class FenceCache {
    /** The cache of this process. With a 1 GiB heap it covers about 2 GiB of index files. */
    static final FenceCache SHARED = ofProcess();

    /** Holds the fences of one index while they are cached. */
    static final class Slot {
        private volatile Fences fences;

        /** Returns the fences, or null if they must be loaded. */
        Fences get() {
            return fences;
        }
    }

    private final long maxBytes;
    private final Set<Slot> filled = new LinkedHashSet<>();
    private long bytes;

    FenceCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized void put(Slot slot, Fences fences) {
        remove(slot);
        while (!filled.isEmpty() && bytes + fences.heapBytes() > maxBytes) {
            remove(filled.iterator().next());
        }
        filled.add(slot);
        bytes += fences.heapBytes();
        slot.fences = fences;
    }

    synchronized void remove(Slot slot) {
        if (filled.remove(slot)) {
            bytes -= slot.fences.heapBytes();
            slot.fences = null;
        }
    }

    private static FenceCache ofProcess() {
        return new FenceCache(MemoryShare.INDEX_FENCES.bytes());
    }
}
