package io.braid.simulation;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.entry.EntryType;
import java.util.ArrayList;
import java.util.List;

/**
 * The files of one shard's log on one machine: entries in write order, including truncation entries, and checkpoints.
 * Entries that are not fsynced are in the page cache, where they survive a process kill but may be lost in a power
 * failure.
 */
final class ShardDisk {
    private static final int CHECKPOINTS = 2;

    /**
     * @param lsn the LSN below which all entries are reflected in the tables
     * @param written the number of entries in the file at the checkpoint; recovery replays the later ones
     */
    record Checkpoint(long lsn, int written, SimTables tables) {}

    private final List<LogEntry> written = new ArrayList<>();
    /** The entries that were not truncated, in LSN order. */
    private final List<LogEntry> live = new ArrayList<>();

    private final List<Checkpoint> checkpoints = new ArrayList<>();
    /** The number of fsynced entries in {@code written}. */
    private int forced;
    /** The log was rewritten below this LSN, so followers cannot fetch entries there. */
    private long startLsn;

    private boolean corrupted;
    private CompactedBatches compacted = new CompactedBatches();
    private ArchiveState archive = ArchiveState.NONE;

    /** Returns the catalog that the replica has applied. */
    ArchiveState archive() {
        return archive;
    }

    /** Fsyncs the log, then stores the applied catalog. */
    void archive(ArchiveState applied) {
        force(size());
        archive = applied;
    }

    CompactedBatches compacted() {
        return compacted;
    }

    List<LogEntry> written() {
        return written;
    }

    /** Returns the entries in LSN order, including those in the page cache. Do not modify the list. */
    List<LogEntry> live() {
        return live;
    }

    void write(LogEntry entry) {
        written.add(entry);
        toLive(entry);
    }

    private void toLive(LogEntry entry) {
        if (entry.is(EntryType.TRUNCATION)) {
            live.subList(Lsns.index(live, entry.lsn()), live.size()).clear();
        } else {
            live.add(entry);
        }
    }

    int size() {
        return written.size();
    }

    /** Fsyncs the first {@code upTo} written entries. */
    void force(int upTo) {
        forced = Math.max(forced, Math.min(upTo, written.size()));
    }

    boolean isForced(int upTo) {
        return forced >= upTo;
    }

    long startLsn() {
        return startLsn;
    }

    void rewriteBelow(long lsn) {
        startLsn = Math.max(startLsn, lsn);
    }

    /** Stores a checkpoint of fsynced entries. */
    void checkpoint(Checkpoint checkpoint) {
        checkpoints.add(checkpoint);
        if (checkpoints.size() > CHECKPOINTS) {
            checkpoints.remove(0);
        }
    }

    void dropCheckpointsAbove(long lsn) {
        checkpoints.removeIf(checkpoint -> checkpoint.lsn() > lsn);
    }

    /** Returns the latest checkpoint, or null if there is none. */
    Checkpoint newestCheckpoint() {
        return checkpoints.isEmpty() ? null : checkpoints.get(checkpoints.size() - 1);
    }

    /**
     * Simulates a power failure: only a prefix of the unsynced entries survives.
     *
     * @param chance chooses the prefix; null drops all unsynced entries
     */
    void losePower(SeededRandom chance) {
        int kept = chance == null ? forced : (int) chance.between(forced, written.size());
        if (kept < written.size()) {
            written.subList(kept, written.size()).clear();
            live.clear();
            written.forEach(this::toLive);
        }
        forced = written.size();
    }

    /** Drops the newest entries even if they were fsynced. Recovery detects the loss. */
    void corrupt(int entries) {
        int kept = Math.max(0, written.size() - entries);
        written.subList(kept, written.size()).clear();
        checkpoints.removeIf(checkpoint -> checkpoint.written() > kept);
        live.clear();
        written.forEach(this::toLive);
        forced = written.size();
        corrupted = true;
    }

    /** Whether the disk lost entries that the cluster still assumes this replica to have. */
    boolean corrupted() {
        return corrupted;
    }

    /** Clears the corruption flag, because a replica outside the ISR must catch up anyway. */
    void onLeftInSync() {
        corrupted = false;
    }

    /** Atomically replaces the contents with another disk's, as a completed snapshot copy does. */
    void replaceBy(ShardDisk other) {
        written.clear();
        written.addAll(other.written);
        live.clear();
        live.addAll(other.live);
        checkpoints.clear();
        checkpoints.addAll(other.checkpoints);
        forced = written.size();
        startLsn = other.startLsn;
        compacted = other.compacted;
        archive = other.archive;
        corrupted = false;
    }
}
