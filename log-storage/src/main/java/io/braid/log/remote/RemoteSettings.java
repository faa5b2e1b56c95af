package io.braid.log.remote;

/**
 * The settings of a node's archives.
 *
 * @param objectBytes the amount of log that the leader uploads as one object
 * @param uploadIntervalMs the longest time that the leader waits for that amount
 * @param deleteGraceMs the time for which an object outlives its last catalog
 * @param eraseAfterMs the time after which the leader rewrites an object, however few of its bytes are dead
 * @param checkIntervalMs the time after which a replica compares the store with its catalog again
 * @param checkBytesPerSecond the average rate at which the node downloads objects for routine verification
 */
public record RemoteSettings(
        boolean compress,
        long objectBytes,
        long uploadIntervalMs,
        long cacheBytes,
        long deleteGraceMs,
        long eraseAfterMs,
        long checkIntervalMs,
        long checkBytesPerSecond) {
    public static final RemoteSettings DEFAULTS =
            new RemoteSettings(true, 128 << 20, 300_000, 1 << 30, 600_000, 5 * 86_400_000L);

    /** Creates settings with daily checks. */
    public RemoteSettings(
            boolean compress,
            long objectBytes,
            long uploadIntervalMs,
            long cacheBytes,
            long deleteGraceMs,
            long eraseAfterMs) {
        this(compress, objectBytes, uploadIntervalMs, cacheBytes, deleteGraceMs, eraseAfterMs, 86_400_000, 2 << 20);
    }

    public RemoteSettings withCacheBytes(long bytes) {
        return new RemoteSettings(
                compress,
                objectBytes,
                uploadIntervalMs,
                bytes,
                deleteGraceMs,
                eraseAfterMs,
                checkIntervalMs,
                checkBytesPerSecond);
    }
}
