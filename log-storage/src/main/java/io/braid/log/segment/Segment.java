package io.braid.log.segment;

import io.braid.log.disk.SegmentGoneException;
import io.braid.log.files.LogFiles;
import io.braid.log.index.ActiveIndex;
import io.braid.log.index.ActiveIndexView;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentInfo;
import io.braid.log.sorted.IndexFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.table.PartitionTableSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * One file of the log. A segment is <em>active</em> while entries are appended, <em>rolled</em> when it is complete but its
 * index is in memory only, and <em>sealed</em> once its index file is there.
 *
 * <p>The shard thread owns the mutable parts of an active segment; rolling freezes them; sealing, on a background thread,
 * only sets the index and renames the file.
 */
public final class Segment {
    private static final long NO_CRC = -1;

    /** The first one, of a merged segment. */
    private final int ordinal;
    /** Inclusive; more than {@link #ordinal} in a merged segment. */
    private final int lastOrdinal;

    private final long firstLsn;
    private final SegmentFile file;

    /** Exclusive. */
    private long endLsn;
    /** Where the last entry ends in the file. */
    private long endPosition;
    /** Wall-clock time of the first append to it, ms. */
    private long firstAppendMs;

    /** Index rows of an active segment. */
    private ActiveIndex rows;

    /** A partition that was live when last looked at. */
    private DirectoryEntry liveWitness;

    /** It is being merged: nobody else may delete it. Set by the shard thread. */
    private volatile boolean merging;

    /** An entry in it is damaged: it stays as it is. Set by the shard thread. */
    private volatile boolean damaged;

    /** CRC32C of a sealed segment's file, {@link #NO_CRC} as long as nobody has asked for it. */
    private volatile long fileCrc = NO_CRC;

    private volatile InMemory inMemory;
    private volatile SegmentInfo info;
    private volatile SegmentIndex index;
    private volatile IndexHealth indexHealth = IndexHealth.GOOD;
    /** Damaged index files that lookups may still be under way in. */
    private final List<SegmentIndex> oldIndexes = new ArrayList<>();

    private volatile boolean replaced;
    private volatile boolean deleted;
    private volatile boolean dropped;

    /** What is known of the index file of a sealed segment. */
    public enum IndexHealth {
        GOOD,
        /** A lookup came upon damage; it is to be rebuilt. */
        DAMAGED,
        /** It cannot be rebuilt: the segment is passed over. */
        LOST
    }

    /** What a rolled segment keeps until its index file is written. */
    public record InMemory(ActiveIndexView rows, PartitionTableSnapshot partitions) {}

    private Segment(int ordinal, int lastOrdinal, long firstLsn, SegmentFile file) {
        this.ordinal = ordinal;
        this.lastOrdinal = lastOrdinal;
        this.firstLsn = firstLsn;
        this.file = file;
        this.endLsn = firstLsn;
    }

    /** A segment whose entries are, or will be, indexed in memory. */
    public static Segment unindexed(int ordinal, long firstLsn, SegmentFile file) {
        Segment segment = new Segment(ordinal, ordinal, firstLsn, file);
        segment.rows = new ActiveIndex(ordinal);
        return segment;
    }

    public static Segment sealed(SegmentInfo info, SegmentFile file) {
        Segment segment = new Segment(info.firstSegment(), info.lastSegment(), info.firstLsn(), file);
        segment.endLsn = info.endLsn();
        segment.endPosition = info.endPosition();
        segment.info = info;
        return segment;
    }

    /** Its place in the log; the first one, of a merged segment. */
    public int ordinal() {
        return ordinal;
    }

    /** Inclusive; more than {@link #ordinal} in a merged segment. */
    public int lastOrdinal() {
        return lastOrdinal;
    }

    public long firstLsn() {
        return firstLsn;
    }

    /** Exclusive. */
    public long endLsn() {
        return endLsn;
    }

    /** Where the last entry ends in the file. */
    public long endPosition() {
        return endPosition;
    }

    /** The last entry is the one before {@code lsn}, and ends at {@code position}. Shard thread. */
    public void endsAt(long lsn, long position) {
        endLsn = lsn;
        endPosition = position;
    }

    public SegmentFile file() {
        return file;
    }

    /** Index rows of a segment that is not sealed. */
    public ActiveIndex rows() {
        return rows;
    }

    /** Wall-clock time of the first append to it, ms. */
    public long firstAppendMs() {
        return firstAppendMs;
    }

    public void firstAppendMs(long nowMs) {
        firstAppendMs = nowMs;
    }

    /** Whether it is being merged: nobody else may delete it. */
    public boolean isMerging() {
        return merging;
    }

    /** Shard thread. */
    public void merging(boolean isMerged) {
        merging = isMerged;
    }

    /** Whether an entry in it is damaged: it stays as it is. */
    public boolean isDamaged() {
        return damaged;
    }

    /** Shard thread. */
    public void onDamaged() {
        damaged = true;
    }

    /** Whether what a segment holds of a partition can still be read. */
    public interface LiveTest {
        boolean isLive(DirectoryEntry entry) throws IOException;
    }

    /**
     * Whether anything in a sealed segment is live. Looks first at what was live the last time. Blocks; used by one background thread at
     * a time.
     */
    public boolean holdsLive(LiveTest test) throws IOException {
        if (liveWitness != null && test.isLive(liveWitness)) {
            return true;
        }
        liveWitness = null;
        index().forEach(entry -> {
            liveWitness = test.isLive(entry) ? entry : null;
            return liveWitness == null;
        });
        return liveWitness != null;
    }

    /** Freezes the segment; {@code partitions} is of the moment before the next one gets its first batch. */
    public void roll(PartitionTableSnapshot partitions) {
        inMemory = new InMemory(rows.view(), partitions);
    }

    /** Marks the index file as written; readers that hold a view of the rows keep it. */
    public void seal(SegmentInfo written) {
        info = written;
        inMemory = null;
        rows = null;
    }

    public boolean isSealed() {
        return info != null;
    }

    /** What the index of a sealed segment says; null when it is not sealed. */
    public SegmentInfo info() {
        return info;
    }

    /** Whether it holds no entries any more but their batches, sorted. */
    public boolean isSorted() {
        return info != null && info.rewrite() > 0;
    }

    /** Whether compaction has made it: it stands for partitions, not for a part of the log. */
    public boolean isCompacted() {
        return ordinal >= SegmentManifest.FIRST_COMPACTED;
    }

    /** Rows of a rolled segment; null when it is active or sealed. */
    public InMemory inMemory() {
        return inMemory;
    }

    /** Whether what lies from a position on may have to come from the disk. Any thread. */
    public boolean mayBeCold(long position) {
        return isSealed() || !file.recent().covers(position, System.nanoTime());
    }

    /** The index file of a sealed segment, opened at first use. Any thread; blocks. */
    public SegmentIndex index() throws IOException {
        SegmentIndex open = index;
        return open != null ? open : openIndex();
    }

    private synchronized SegmentIndex openIndex() throws IOException {
        if (dropped) {
            throw gone();
        }
        if (index == null) {
            Path path = file.path();
            try {
                index = IndexFile.open(path, this::onIndexDamaged);
            } catch (NoSuchFileException e) {
                onIndexDamaged();
                throw new CorruptIndexException("the index of " + path + " is missing");
            }
        }
        return index;
    }

    private void onIndexDamaged() {
        if (indexHealth == IndexHealth.GOOD) {
            indexHealth = IndexHealth.DAMAGED;
        }
    }

    public IndexHealth indexHealth() {
        return indexHealth;
    }

    /** The index file was written anew: later lookups go there. */
    public synchronized void onIndexRebuilt() {
        if (index != null) {
            oldIndexes.add(index);
            index = null;
        }
        indexHealth = IndexHealth.GOOD;
    }

    /** The index file cannot be written anew. */
    public void onIndexLost() {
        indexHealth = IndexHealth.LOST;
    }

    public SegmentGoneException gone() {
        return new SegmentGoneException(
                "segment " + ordinal + (replaced ? " was merged" : deleted ? " was deleted" : " was closed"));
    }

    public boolean hasFileCrc() {
        return fileCrc != NO_CRC;
    }

    public int fileCrc() {
        return (int) fileCrc;
    }

    public void fileCrc(int crc32c) {
        fileCrc = Integer.toUnsignedLong(crc32c);
    }

    /** Lets go of the files; readers that have retained them go on. */
    public synchronized void close() throws IOException {
        if (!dropped) {
            dropped = true;
            file.release();
            if (index != null) {
                SegmentIndex closed = index;
                index = null; // who asks from now on hears that the segment is gone
                closed.close();
            }
            for (SegmentIndex old : oldIndexes) {
                old.close();
            }
        }
    }

    /** As {@link #close}: another segment has taken its place, and readers without a file have to look again. */
    public void closeReplaced() throws IOException {
        replaced = true;
        close();
    }

    /** Whether the file is gone, and nothing in it was live. The list of segments hears of it a little later. */
    boolean isDeleted() {
        return deleted;
    }

    public boolean isDropped() {
        return dropped;
    }

    /**
     * Unlinks both files: the index first, as a segment without index is indexed anew and deleted again, while an index without
     * segment says that the segment was lost.
     */
    public void delete() throws IOException {
        deleted = true;
        close();
        Files.deleteIfExists(LogFiles.index(file.path()));
        Files.deleteIfExists(file.path());
    }
}
