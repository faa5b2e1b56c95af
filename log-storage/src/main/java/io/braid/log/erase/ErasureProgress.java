package io.braid.log.erase;

/**
 * The state of some erasures in one replica or archive.
 *
 * @param completedMs the wall-clock time of completion, or -1
 * @param obstacle the reason why the erasures are not complete, or an empty string
 * @param bytesLeft an estimate of the bytes that remain to be charged to the rewrite rate
 */
public record ErasureProgress(long completedMs, String obstacle, long bytesLeft) {
    public static ErasureProgress complete(long timeMs) {
        return new ErasureProgress(timeMs, "", 0);
    }

    public static ErasureProgress waiting(String obstacle) {
        return new ErasureProgress(-1, obstacle, 0);
    }

    public boolean isComplete() {
        return completedMs >= 0;
    }
}
