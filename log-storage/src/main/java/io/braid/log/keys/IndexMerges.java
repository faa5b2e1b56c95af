package io.braid.log.keys;

import io.braid.log.disk.IoSupplier;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.remote.NotCachedException;
import io.braid.protocol.limit.RetryDelay;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Decides when to merge runs. Under load it merges many runs at once, so that an entry is rewritten only a few times. When
 * no run has been added for a while, it leaves few runs, for fast lookups. It also rewrites runs whose samples show many
 * obsolete entries, and all runs when they may have kept a deleted record for too long. Guarded by the maintenance lock of {@link KeyIndex}.
 */
final class IndexMerges {
    private static final int BUSY_FAN_IN = 8;
    private static final int MAX_FAN_IN = 64;
    private static final int MANY_RUNS = 16;
    private static final long SMALL_BYTES = 256 << 10;
    private static final long IDLE_MS = 5_000;
    private static final long SAMPLE_INTERVAL_MS = 5_000;
    private static final double MAX_OBSOLETE_SHARE = 0.25;
    private static final long RETRY_MS = 5_000;
    private static final long MAX_RETRY_MS = 600_000;

    /** Everything that can make entries obsolete. */
    private record Inputs(
            long nextLsn, long policyVersion, Object compacted, List<KeyRun> runs, boolean resolvesDoubts) {}

    /** One reason to merge. Each backs off separately, so that its failures delay neither the others nor the builds. */
    private final class Kind {
        private final RetryDelay delay = new RetryDelay(RETRY_MS, MAX_RETRY_MS);
        private long retryAtMs = Long.MIN_VALUE;
        private volatile String failure;

        /** Starts the pause at the first call after a failure, because the failed merge may have run for longer. */
        boolean mayRun(long nowMs) {
            retryAtMs = Math.min(retryAtMs, nowMs + delay.last());
            return nowMs >= retryAtMs;
        }

        boolean isRetryDue(long nowMs) {
            return delay.last() > 0 && mayRun(nowMs);
        }

        /** Returns whether runs were merged. */
        boolean attempt(long nowMs, IoSupplier<Boolean> merge) throws IOException {
            if (!mayRun(nowMs)) {
                return false;
            }
            retryAtMs = Long.MAX_VALUE;
            delay.next();
            try {
                boolean merged = merge.get();
                retryAtMs = Long.MIN_VALUE;
                delay.reset();
                failure = null;
                return merged;
            } catch (IOException e) {
                if (index.isStopped() || index.corruption() != null) {
                    throw e;
                }
                if (!(e instanceof SegmentDeletedException
                        || e instanceof ClosedChannelException
                        || e instanceof NotCachedException)) {
                    failure = "the key index cannot merge its runs: " + e.getMessage();
                }
                return false;
            }
        }
    }

    private final OpenIndex index;
    private final Kind forSize = new Kind();
    private final Kind forCompaction = new Kind();
    private final Kind forDeletion = new Kind();
    private final List<Kind> kinds = List.of(forSize, forCompaction, forDeletion);
    private List<KeyRun> seen = List.of();
    private boolean cachedHashRuns;
    private long changedMs;
    private Inputs sampled;
    private long sampledMs;

    /**
     * False while a build or a lagging index adds doubts, because each of its steps would cause a merge of all runs, and
     * while the log lacks records, so that it cannot show which ones compaction has removed.
     */
    private boolean resolvesDoubts;

    IndexMerges(OpenIndex index) {
        this.index = index;
    }

    /** Returns the reason why a merge has failed. Any thread. */
    Optional<String> failure() {
        return kinds.stream().map(kind -> kind.failure).filter(Objects::nonNull).findFirst();
    }

    /** Returns whether {@link #step} has work. */
    boolean prepare(KeySnapshot log, boolean building, long nowMs) throws IOException {
        resolvesDoubts = !building && index.lsn() >= log.compacted().endLsn() && !log.lacksRecords();
        for (HashRun run : cachedHashRuns ? List.<HashRun>of() : index.hashRuns()) {
            run.file.cacheIndexes();
        }
        cachedHashRuns = true;
        List<KeyRun> runs = index.runs();
        if (!runs.equals(seen)) {
            for (KeyRun run : seen.isEmpty() ? runs : List.<KeyRun>of()) {
                run.cacheGroups(); // Recovery has opened them without waiting for that.
            }
            seen = runs;
            changedMs = nowMs;
        }
        return forSize.isRetryDue(nowMs)
                || (forSize.mayRun(nowMs) && !bySize(runs, nowMs).isEmpty())
                || isSamplingDue(log, nowMs);
    }

    private Inputs inputs(KeySnapshot log) {
        return new Inputs(
                log.entries().nextLsn(), log.policy().version(), log.compacted(), index.runs(), resolvesDoubts);
    }

    private boolean isSamplingDue(KeySnapshot log, long nowMs) {
        if (forCompaction.isRetryDue(nowMs) || forDeletion.isRetryDue(nowMs)) {
            return true;
        }
        return !index.runs().isEmpty()
                && (sampled == null
                        || (nowMs - sampledMs >= SAMPLE_INTERVAL_MS
                                && (!inputs(log).equals(sampled)
                                        || index.runs().stream().anyMatch(index::isOverdue))));
    }

    /** Returns the smallest runs, if the largest of them is small enough compared with the others, or else one to compress. The disk has space for them. */
    private List<KeyRun> bySize(List<KeyRun> runs, long nowMs) throws IOException {
        List<KeyRun> sorted = new ArrayList<>(runs);
        sorted.sort(Comparator.comparingLong(run -> run.plainBytes));
        boolean idle = nowMs - changedMs >= IDLE_MS;
        double maxRatio = idle ? 4 : runs.size() > MANY_RUNS ? 1 : 0.25;
        int count = 0;
        long smaller = 0;
        for (int i = 0; i < Math.min(sorted.size(), MAX_FAN_IN); i++) {
            long bytes = sorted.get(i).plainBytes;
            boolean enough = idle || i + 1 >= BUSY_FAN_IN;
            if (i > 0
                    && (bytes <= SMALL_BYTES || (enough && bytes <= maxRatio * smaller))
                    && index.fits(sorted.subList(0, i + 1))) {
                count = i + 1;
            }
            smaller += bytes;
        }
        if (count > 0 || !idle) {
            return sorted.subList(0, count);
        }
        List<KeyRun> plain = sorted.stream()
                .filter(run -> !run.compressed && run.plainBytes > SMALL_BYTES)
                .limit(1)
                .toList();
        return plain.isEmpty() || index.fits(plain) ? plain : List.of();
    }

    /** Performs at most one merge, given a snapshot whose contents are committed. Returns whether it did. */
    boolean step(KeySnapshot log, long nowMs) throws IOException {
        LogContents contents = log.contents().orElseThrow();
        List<KeyRun> runs = index.runs().stream()
                .filter(run -> run.endLsn <= contents.endLsn())
                .toList();
        if (forSize.attempt(nowMs, () -> merge(bySize(runs, nowMs), log, false))) {
            return true;
        }
        if (!isSamplingDue(log, nowMs)) {
            return false;
        }
        sampledMs = nowMs;
        sampled = new Inputs(-1, 0, log.compacted(), List.of(), false); // An exception repeats the sampling.
        boolean merged = forCompaction.attempt(nowMs, () -> followCompaction(runs, log))
                || forDeletion.attempt(nowMs, () -> merge(withDeletedEntries(runs, log), log, true));
        sampled = new Inputs(contents.endLsn(), log.policy().version(), log.compacted(), runs, resolvesDoubts);
        return merged;
    }

    private LiveEntries liveEntries(KeySnapshot log) throws IOException {
        return new LiveEntries(index, log.contents().orElseThrow(), log.policy());
    }

    private List<KeyRun> withDeletedEntries(List<KeyRun> runs, KeySnapshot log) throws IOException {
        List<KeyRun> deleted = new ArrayList<>();
        try (LiveEntries live = liveEntries(log)) {
            for (KeyRun run : runs) {
                if (deleted.size() < MAX_FAN_IN && live.deletedShare(run) >= MAX_OBSOLETE_SHARE) {
                    deleted.add(run);
                }
            }
        }
        // Merging one run at a time needs less space, so fewer runs lose their copies.
        return deleted.isEmpty() || index.fits(deleted)
                ? deleted
                : List.of(Collections.min(deleted, Comparator.comparingLong(run -> run.fileBytes)));
    }

    /**
     * Checks all entries against the log if that is due. That drops expired tombstones, so it needs all runs: another one could
     * keep a record that such a tombstone has deleted.
     */
    private boolean followCompaction(List<KeyRun> runs, KeySnapshot log) throws IOException {
        if (runs.size() > MAX_FAN_IN) {
            return false; // Merges by size go first.
        }
        boolean intact = !log.lacksRecords();
        try (LiveEntries live = liveEntries(log)) {
            double removed = 0;
            boolean doubtful = false;
            for (KeyRun run : intact ? runs : List.<KeyRun>of()) {
                if (run.compactedAsOf != log.compacted()) {
                    run.compacted = live.compactedShares(run);
                    run.compactedAsOf = log.compacted();
                }
                removed += run.compacted.removed() * (double) run.entries;
                doubtful |= resolvesDoubts && run.compacted.passed() > 0 && run.vintage.doubts() != index.doubts();
            }
            boolean deletes = runs.stream().anyMatch(index::isOverdue)
                    || removed > MAX_OBSOLETE_SHARE * (double) KeyRun.sum(runs, run -> run.entries);
            if (!deletes && !doubtful) {
                return false;
            }
            if (!runs.equals(index.runs())) {
                index.addDoubt();
            }
            KeyRun.Vintage vintage = intact
                    ? index.vintage()
                    : new KeyRun.Vintage(oldest(runs).doubts(), index.vintage().wallMs());
            log.compacted().verify();
            live.followCompaction(intact);
            KeyRun merged = index.merge(
                    runs, live, vintage, log.contents().orElseThrow().endLsn(), deletes);
            merged.compactedAsOf = intact ? log.compacted() : null;
            return true;
        }
    }

    private static KeyRun.Vintage oldest(List<KeyRun> runs) {
        return runs.stream()
                .map(run -> run.vintage)
                .reduce(KeyRun.Vintage::oldest)
                .orElseThrow();
    }

    private boolean merge(List<KeyRun> runs, KeySnapshot log, boolean mustDelete) throws IOException {
        if (runs.isEmpty()) {
            return false;
        }
        try (LiveEntries live = liveEntries(log)) {
            index.merge(runs, live, oldest(runs), log.contents().orElseThrow().endLsn(), mustDelete);
            return true;
        }
    }
}
