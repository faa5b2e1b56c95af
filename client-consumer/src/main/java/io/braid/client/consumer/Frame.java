package io.braid.client.consumer;

/**
 * The memory of one fetch response, retained until all its chunks have been read. Guarded by the {@link Fetcher}'s
 * lock.
 */
final class Frame {
    private final Runnable release;
    private final int bytes;
    private int holders;

    /** @param release frees the memory; called once */
    Frame(int bytes, Runnable release) {
        this.bytes = bytes;
        this.release = release;
    }

    int bytes() {
        return bytes;
    }

    void retain() {
        holders++;
    }

    /** Releases one reference. If it was the last, frees the memory and returns true. */
    boolean release() {
        if (--holders == 0) {
            release.run();
            return true;
        }
        return false;
    }
}
