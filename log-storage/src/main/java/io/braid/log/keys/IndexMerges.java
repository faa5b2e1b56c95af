package io.braid.log.keys;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Decides when to merge runs. Under load it merges many runs at once, so that an entry is rewritten only a few times. When
 * no run has been added for a while, it leaves few runs, for fast lookups. It also rewrites runs whose samples show many
 * obsolete entries. Guarded by the maintenance lock of {@link KeyIndex}.
 */
final class IndexMerges {
    private static final int BUSY_FAN_IN = 8;
    private static final int MAX_FAN_IN = 64;
    private static final int MANY_RUNS = 16;
    private static final long SMALL_ENTRIES = 16_384;
    private static final long IDLE_MS = 5_000;
    private static final long SAMPLE_INTERVAL_MS = 5_000;
    private static final double MAX_OBSOLETE_SHARE = 0.25;

    /** Everything that can make entries obsolete. */
    private record Inputs(long nextLsn, long policyVersion, Object compacted, List<KeyRun> runs) {}

    private final OpenIndex index;
    private List<KeyRun> seen = List.of();
    private long changedMs;
    private Inputs sampled;
    private long sampledMs;

    IndexMerges(OpenIndex index) {
        this.index = index;
    }

    /** Returns whether {@link #step} has work. */
    boolean prepare(KeySnapshot log, long nowMs) throws IOException {
        List<KeyRun> runs = index.runs();
        if (!runs.equals(seen)) {
            for (KeyRun run : seen.isEmpty() ? runs : List.<KeyRun>of()) {
                run.file.cacheIndexes(); // Recovery has opened them without waiting for that.
            }
            seen = runs;
            changedMs = nowMs;
        }
        return !bySize(runs, nowMs).isEmpty() || isSamplingDue(log, nowMs);
    }

    private Inputs inputs(KeySnapshot log) {
        return new Inputs(log.entries().nextLsn(), log.policy().version(), log.compacted(), index.runs());
    }

    private boolean isSamplingDue(KeySnapshot log, long nowMs) {
        return !index.runs().isEmpty()
                && (sampled == null
                        || (nowMs - sampledMs >= SAMPLE_INTERVAL_MS
                                && !inputs(log).equals(sampled)));
    }

    /** Returns the smallest runs, if the largest of them is small enough compared with the others. */
    private List<KeyRun> bySize(List<KeyRun> runs, long nowMs) {
        List<KeyRun> sorted = new ArrayList<>(runs);
        sorted.sort(Comparator.comparingLong(run -> run.entries));
        boolean idle = nowMs - changedMs >= IDLE_MS;
        double maxRatio = idle ? 4 : runs.size() > MANY_RUNS ? 1 : 0.25;
        int count = 0;
        long smaller = 0;
        for (int i = 0; i < Math.min(sorted.size(), MAX_FAN_IN); i++) {
            long entries = sorted.get(i).entries;
            boolean enough = idle || i + 1 >= BUSY_FAN_IN;
            if (i > 0 && (entries <= SMALL_ENTRIES || (enough && entries <= maxRatio * smaller))) {
                count = i + 1;
            }
            smaller += entries;
        }
        return sorted.subList(0, count);
    }

    /** Performs at most one merge, given a snapshot whose contents are committed. Returns whether it did. */
    boolean step(KeySnapshot log, long nowMs) throws IOException {
        LogContents contents = log.contents().orElseThrow();
        List<KeyRun> runs = index.runs().stream()
                .filter(run -> run.endLsn <= contents.endLsn())
                .toList();
        try (LiveEntries live = new LiveEntries(index, contents, log.policy())) {
            List<KeyRun> chosen = bySize(runs, nowMs);
            if (!chosen.isEmpty()) {
                merge(chosen, live, contents);
                return true;
            }
            if (!isSamplingDue(log, nowMs)) {
                return false;
            }
            sampled = new Inputs(contents.endLsn(), log.policy().version(), log.compacted(), runs);
            sampledMs = nowMs;
            return purge(runs, live, log);
        } catch (IOException | RuntimeException e) {
            sampled = new Inputs(-1, 0, log.compacted(), List.of());
            throw e;
        }
    }

    private boolean purge(List<KeyRun> runs, LiveEntries live, KeySnapshot log) throws IOException {
        List<KeyRun> deleted = new ArrayList<>();
        List<KeyRun> compacted = new ArrayList<>();
        double compactedEntries = 0;
        for (KeyRun run : runs.subList(0, Math.min(runs.size(), MAX_FAN_IN))) {
            if (run.compactedAsOf != log.compacted()) {
                run.compactedShare = live.compactedShare(run);
                run.compactedAsOf = log.compacted();
            }
            compactedEntries += run.compactedShare * (double) run.entries;
            if (run.compactedShare > 0) {
                compacted.add(run);
            }
            if (live.deletedShare(run) >= MAX_OBSOLETE_SHARE) {
                deleted.add(run);
            }
        }
        if (!compacted.isEmpty() && compactedEntries >= MAX_OBSOLETE_SHARE * (double) entries(runs)) {
            live.followCompaction(entries(runs));
            merge(compacted, live, log.contents().orElseThrow()).compactedAsOf = log.compacted();
        } else if (!deleted.isEmpty()) {
            merge(deleted, live, log.contents().orElseThrow());
        } else {
            return false;
        }
        return true;
    }

    private KeyRun merge(List<KeyRun> runs, LiveEntries live, LogContents contents) throws IOException {
        long endLsn = runs.stream().mapToLong(run -> run.endLsn).max().orElseThrow();
        try (RunMerge merge = new RunMerge(runs, live, index::isStopped)) {
            KeyRun merged = index.write(entries(runs), endLsn, merge::writeTo);
            index.replace(runs, merged, contents.endLsn());
            return merged;
        }
    }

    private static long entries(List<KeyRun> runs) {
        return runs.stream().mapToLong(run -> run.entries).sum();
    }
}
