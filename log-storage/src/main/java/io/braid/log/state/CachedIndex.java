package io.braid.log.state;

/** A part of a run that {@link GroupIndexCache} can keep. Thread-safe. */
public abstract class CachedIndex {
    /** Whether a lookup used this index since the cache last considered evicting it. Races are harmless. */
    boolean used;

    public final void onUsed() {
        if (!used) {
            used = true;
        }
    }

    public abstract long heapBytes();
}
