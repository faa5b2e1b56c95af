package io.braid.broker.shard.retention;

import io.braid.broker.shard.component.ComponentHost;
import io.braid.broker.shard.component.ShardComponent;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.retention.ExpiryMarks;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.retention.RetentionScan;
import io.braid.log.table.RowPrefetch;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a shard's retention checks, one slice at a time: scans in the background, loads the rows that are not cached,
 * appends the log start offsets as one document, and waits for their commit. Producers' appends run between these steps,
 * and memory does not grow with the number of partitions that expire. Owned by the shard thread.
 */
final class ShardRetention extends ShardComponent<ComponentHost> {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRetention.class);

    /** The running check, or null. */
    private Check check;
    /** Whether the check waits for the log to flush the rows that it has changed. */
    private boolean paused;

    private static final class Check {
        final RetentionScan scan;
        final RetentionPolicy policy;
        final long startMs;
        final int leaderEpoch;
        boolean appended;

        Check(RetentionScan scan, RetentionPolicy policy, long startMs, int leaderEpoch) {
            this.scan = scan;
            this.policy = policy;
            this.startMs = startMs;
            this.leaderEpoch = leaderEpoch;
        }
    }

    /** Selects the rows that a move is filling or switching away from. */
    private final IntPredicate isInTransit;

    ShardRetention(ComponentHost host, IntPredicate isInTransit) {
        super(host);
        this.isInTransit = isInTransit;
    }

    /** Starts a check, unless one is running. A leader first waits until it knows its high watermarks. */
    void start(RetentionPolicy policy, long nowMs) {
        int leaderEpoch = host.leaderEpoch();
        if (check == null && !host.offline() && (leaderEpoch < 0 || replica.settled())) {
            check = new Check(log.retentionChecks().scan(leaderEpoch), policy, nowMs, leaderEpoch);
            scanNext();
        }
    }

    /** Continues a paused check. */
    void tick() {
        if (paused) {
            scanNext();
        }
    }

    private void scanNext() {
        paused = !isOutdated() && check.appended && log.isFlushBehind();
        if (isOutdated()) {
            finish(false);
        } else if (!paused) {
            Check running = check;
            context.background().execute(() -> scan(running));
        }
    }

    /** Returns whether the scanned batches may have been truncated and replaced. */
    private boolean isOutdated() {
        return host.offline() || host.leaderEpoch() != check.leaderEpoch;
    }

    /** Runs on a background thread. */
    private void scan(Check running) {
        try {
            RetentionScan.Slice slice = running.scan.next(running.policy, running.startMs);
            host.submit(nowMs -> load(slice, nowMs));
        } catch (ClosedChannelException | SegmentDeletedException e) {
            host.submit(nowMs -> onFilesReplaced());
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=retention_scan_failed shard={}", host.shardId(), e);
            host.submit(nowMs -> finish(false));
        }
    }

    /** Restarts a check that has deleted data, because that may have caused the merge that ended its scan. */
    private void onFilesReplaced() {
        Check ended = check;
        finish(false);
        if (ended.appended) {
            start(ended.policy, ended.startMs);
        }
    }

    private void load(RetentionScan.Slice slice, long nowMs) {
        if (isOutdated()) {
            finish(false);
            return;
        }
        RowPrefetch rows = prefetch(slice.advances());
        if (rows.isEmpty()) {
            append(slice, rows, nowMs);
            return;
        }
        context.background().execute(() -> {
            try {
                rows.read();
            } finally {
                host.submit(laterMs -> append(slice, rows, laterMs));
            }
        });
    }

    private void append(RetentionScan.Slice slice, RowPrefetch rows, long nowMs) {
        host.appendPending(nowMs);
        if (isOutdated()) {
            finish(false);
            return;
        }
        List<LogStartAdvance> advances = new ArrayList<>();
        Optional<Exception> failure = host.appendControl(() -> {
            rows.install();
            advances.addAll(limit(slice.advances()));
            if (!advances.isEmpty()) {
                slice.advances().stream().filter(ExpiryMarks::isMark).forEach(advances::add);
                replica.appendLogStarts(advances, true, nowMs);
            }
        });
        if (failure.isPresent()) {
            finish(false);
        } else if (advances.isEmpty()) {
            onApplied(slice, Errors.NONE);
        } else {
            check.appended = true;
            host.whenCommitted(log.nextLsn(), error -> onApplied(slice, error));
        }
    }

    /**
     * Caps the offsets at the last stable offset, so that the outcome of an open transaction can still be determined,
     * and drops those that change nothing.
     */
    private List<LogStartAdvance> limit(List<LogStartAdvance> wanted) {
        List<LogStartAdvance> allowed = new ArrayList<>(wanted.size());
        for (LogStartAdvance one : wanted) {
            int row = log.partitions().find(one.topicIdMsb(), one.topicIdLsb(), one.partition());
            if (row < 0 || ExpiryMarks.isMark(one)) {
                continue;
            }
            // The copies of a move must keep equal log start offsets.
            long limit = isInTransit.test(row) ? 0 : replica.lastStableOffset(row);
            long offset = Math.min(one.newLogStart(), limit);
            if (offset < one.newLogStart()) {
                log.retentionChecks().revisit(new Uuid(one.topicIdMsb(), one.topicIdLsb()), one.partition());
            }
            if (offset > log.partitions().logStartOffset(row)) {
                allowed.add(new LogStartAdvance(one.topicIdMsb(), one.topicIdLsb(), one.partition(), offset));
            }
        }
        return allowed;
    }

    private void onApplied(RetentionScan.Slice slice, Errors error) {
        if (error != Errors.NONE || slice.last()) {
            finish(error == Errors.NONE);
        } else {
            scanNext();
        }
    }

    private void finish(boolean applied) {
        check.scan.finish(applied);
        check = null;
    }
}
