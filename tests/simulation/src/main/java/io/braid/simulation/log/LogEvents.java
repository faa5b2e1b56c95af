package io.braid.simulation.log;

import io.braid.log.config.LogListener;
import io.braid.simulation.Violation;
import java.nio.file.Path;

/** Counts the events of one replica's log, and remembers the problems that it reports. */
final class LogEvents implements LogListener {
    private final LogRun run;

    /** The first report of corruption, or null. */
    String corruption;

    /** The reason for the last failure of the directory, or null. */
    Throwable failure;

    /** Whether recovery has discarded a tail. After a power loss, it cannot distinguish a corrupt tail from a torn one. */
    boolean discardedTail;

    LogEvents(LogRun run) {
        this.run = run;
    }

    @Override
    public void onCorruption(int shard, long fromLsn, long toLsn, Path file, long position, String reason) {
        String report = file + " at " + position + ": " + reason;
        run.log("reported " + report);
        corruption = corruption == null ? report : corruption;
    }

    @Override
    public void onFailed(Path directory, Throwable cause) {
        failure = cause;
    }

    @Override
    public void onRecovered(int shard, long nextLsn, long entries, long bytes, long nanos) {
        run.log("recovered up to LSN " + nextLsn);
        run.tally().count("recoveries");
    }

    @Override
    public void onUnsyncedTailLost(int shard, long endLsn, long bytes, String reason) {
        discardedTail = true;
        run.tally().count("torn tails");
    }

    @Override
    public void onSegmentDeleted(int shard, long firstLsn, long bytes) {
        run.tally().count("segments deleted");
    }

    @Override
    public void onRewritten(int shard, int segments, long bytesBefore, long bytesAfter) {
        run.tally().count("merges");
    }

    /** Returns whether the log has reported a cause of a violation. */
    boolean explains(Violation violation) {
        return corruption != null || (discardedTail && violation.invariant().equals(Promises.DURABLE));
    }

    void forgetReports() {
        corruption = null;
        discardedTail = false;
    }
}
