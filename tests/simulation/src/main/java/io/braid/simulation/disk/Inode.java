package io.braid.simulation.disk;

/** A file or directory on a {@link SimDisk}. */
sealed interface Inode permits SimFile, SimDirectory {
    /** Returns the allocated space, including that of a directory's contents. */
    long usedBytes();

    /** Makes the contents durable, but not the name in the parent directory. */
    void force();
}
