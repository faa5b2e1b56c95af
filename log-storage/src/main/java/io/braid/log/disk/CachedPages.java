package io.braid.log.disk;

/** Reads the parts of a file that are in the page cache, and never waits for the disk. Thread-safe. */
@FunctionalInterface
public interface CachedPages extends AutoCloseable {
    CachedPages NONE = (into, length, position) -> false;

    /** Fills the start of the array. Returns false if that needs a normal read, which also reports any error. */
    boolean tryRead(byte[] into, int length, long position);

    /** Must be called once, after the last read. */
    @Override
    default void close() {}
}
