package io.braid.protocol.memory;

/** The memory of a {@linkplain MemoryShare.Kind#LOAN share that the pool lends} while a feature is in use. Thread-safe. */
public interface HeapLoan {
    /**
     * Takes as much of the share as the pool can spare, and returns the bytes that the feature now holds. The result is at least a
     * tenth of the share, and does not shrink before {@link #release}.
     */
    long take();

    /** Returns the memory to the pool. */
    default void release() {}
}
