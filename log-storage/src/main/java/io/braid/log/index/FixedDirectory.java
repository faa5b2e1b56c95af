package io.braid.log.index;

import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads an index file with fixed-size rows, the format below {@code metadata.version} 10. Its directory is searched like a B-tree whose
 * inner keys are called <em>fences</em>. Each fence level holds the first key of every page of the level below, and the
 * top level has a single page. A lookup reads one page per level. Immutable and thread-safe; blocks.
 */
final class FixedDirectory implements Directory {
    private static final int NONE = -1;

    private final RowFile file;
    private final Section entries;
    private final int firstSegment;
    private final Section batches;
    /** The fence levels, from the lowest up to the single top page. */
    private final List<Section> fences = new ArrayList<>();

    FixedDirectory(RowFile file, int firstSegment) throws IOException {
        this.file = file;
        this.firstSegment = firstSegment;
        batches = file.requiredSection(IndexFormat.BATCHES, IndexFormat.BATCH_BYTES);
        entries = file.requiredSection(IndexFormat.DIRECTORY, IndexFormat.DIRECTORY_BYTES);
        Section below = entries;
        for (int level = 0; below.rows() > below.rowsPerPage(); level++) {
            below = file.requiredSection(IndexFormat.FENCES + level, IndexFormat.FENCE_BYTES);
            fences.add(below);
        }
        checkFences();
    }

    private void checkFences() throws IOException {
        Section below = entries;
        for (Section level : fences) {
            if (level.rows() != below.pages()) {
                throw file.corrupt("has " + level.rows() + " fences for " + below.pages() + " pages");
            }
            below = level;
        }
    }

    @Override
    public int batches() {
        return (int) batches.rows();
    }

    @Override
    public boolean hasLsns() {
        return batches.rowBytes() >= IndexFormat.BATCH_WITH_LSN_BYTES;
    }

    @Override
    public int size() {
        return (int) entries.rows();
    }

    @Override
    public Optional<DirectoryEntry> find(RowCursor cursor, PartitionKey key) throws IOException {
        int page = page(RowCursor.ofThread(), key);
        return page == NONE ? Optional.empty() : findInPage(cursor, page, key);
    }

    /** Returns the directory page that would hold the key, or -1 if the key precedes all entries. */
    private int page(RowCursor cursor, PartitionKey key) throws IOException {
        int page = entries.rows() == 0 ? NONE : 0;
        for (int level = fences.size() - 1; level >= 0 && page != NONE; level--) {
            page = floorInPage(cursor, fences.get(level), page, key);
        }
        return page;
    }

    private Optional<DirectoryEntry> findInPage(RowCursor cursor, int page, PartitionKey key) throws IOException {
        int row = floorInPage(cursor, entries, page, key);
        if (row == NONE || compare(cursor, entries, row, key) != 0) {
            return Optional.empty();
        }
        return Optional.of(entry(cursor, row));
    }

    /** Returns the last row of a page whose key is at or below {@code key}, or -1. */
    private int floorInPage(RowCursor cursor, Section section, int page, PartitionKey key) throws IOException {
        int first = page * section.rowsPerPage();
        int end = (int) Math.min(section.rows(), (long) first + section.rowsPerPage());
        int above = BinarySearch.first(first, end, row -> compare(cursor, section, row, key) > 0);
        return above == first ? NONE : above - 1;
    }

    private int compare(RowCursor cursor, Section section, int row, PartitionKey key) throws IOException {
        ByteBuffer in = cursor.row(file, section, row);
        return PartitionKey.compare(in.getLong(), in.getLong(), in.getInt(), key.idMsb(), key.idLsb(), key.partition());
    }

    @Override
    public DirectoryEntry entry(RowCursor cursor, int row) throws IOException {
        ByteBuffer in = cursor.row(file, entries, row);
        PartitionKey key = PartitionKey.read(in);
        int firstRow = in.getInt();
        int count = in.getInt();
        int lastLeaderEpoch = in.getInt();
        DirectoryEntry entry = new DirectoryEntry(
                key.idMsb(),
                key.idLsb(),
                key.partition(),
                in.getLong(),
                in.getLong(),
                firstRow,
                count,
                in.getLong(),
                in.getLong(),
                in.getLong(),
                lastLeaderEpoch,
                in.getInt(),
                in.getInt(),
                in.get());
        if (!Directory.isValid(entry, firstSegment, batches())) {
            throw file.corrupt("has an invalid directory entry in row " + row);
        }
        return entry;
    }

    static void write(ByteBuffer out, DirectoryEntry entry) {
        entry.key().write(out).putInt(entry.firstRow()).putInt(entry.batches()).putInt(entry.lastLeaderEpoch());
        out.putLong(entry.firstOffset()).putLong(entry.lastOffset()).putLong(entry.bytes());
        out.putLong(entry.maxTimestamp()).putLong(entry.runningMaxTimestamp());
        out.putInt(entry.previousSegment()).putInt(entry.jumpSegment()).put((byte) entry.jumpRank());
    }

    @Override
    public BatchRow batch(RowCursor cursor, int row) throws IOException {
        ByteBuffer in = cursor.row(file, batches, row);
        return new BatchRow(
                in.getLong(),
                in.getInt(),
                Integer.toUnsignedLong(in.getInt()),
                in.getInt(),
                in.getInt(),
                in.getLong(),
                in.getLong(),
                hasLsns() ? in.getLong() : -1);
    }

    static void write(ByteBuffer out, BatchRow batch, boolean hasLsns) {
        out.putLong(batch.baseOffset()).putInt(batch.lastOffsetDelta());
        out.putInt((int) batch.position()).putInt(batch.sizeBytes()).putInt(batch.leaderEpoch());
        out.putLong(batch.maxTimestamp()).putLong(batch.runningMaxTimestamp());
        if (hasLsns) {
            out.putLong(batch.lsn());
        }
    }
}
