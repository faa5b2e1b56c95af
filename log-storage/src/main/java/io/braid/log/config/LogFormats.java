package io.braid.log.config;

/**
 * Determines whether a node's logs may write the formats that release 0.2.0 cannot read. The broker allows them once
 * the cluster's {@code metadata.version} rules out a rollback. Thread-safe.
 */
public final class LogFormats {
    private volatile boolean newest;
    private volatile boolean deletedRanges;

    private LogFormats(boolean newest) {
        this.newest = newest;
        this.deletedRanges = newest;
    }

    public static LogFormats newest() {
        return new LogFormats(true);
    }

    /** Returns an instance that keeps to the older formats until {@link #allowNewest} is called. */
    public static LogFormats compatible() {
        return new LogFormats(false);
    }

    public void allowNewest() {
        newest = true;
    }

    public boolean allowsNewest() {
        return newest;
    }

    /** Lets logs record their deleted segments. Release 0.4.0 would leave that record outdated after a rollback. */
    public void allowDeletedRanges() {
        deletedRanges = true;
    }

    public boolean allowsDeletedRanges() {
        return deletedRanges;
    }
}
