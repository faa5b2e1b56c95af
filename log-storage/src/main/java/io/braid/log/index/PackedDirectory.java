package io.braid.log.index;

import io.braid.log.rows.Attributes;
import io.braid.log.rows.PackedTable;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.Section;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;

/**
 * Reads an index file of {@link PackedPage}s. With the {@link Fences} cached, a lookup reads one page, which also holds
 * the partition's newest batches. Thread-safe; blocks.
 */
final class PackedDirectory implements Directory {
    private final RowFile file;
    private final Section pages;
    private final Section fenceRows;
    private final FenceCache.Slot cached = new FenceCache.Slot();
    private final int firstSegment;
    private final int partitions;
    private final int batches;
    private final boolean hasLsns;

    /** The page of the last access by row, which saves a search during a scan. Any value that a thread sees is valid. */
    private int likelyPage;

    PackedDirectory(RowFile file, Attributes tags, int firstSegment) throws IOException {
        this.file = file;
        this.firstSegment = firstSegment;
        pages = file.requiredSection(IndexFormat.PACKED_PAGES, PackedTable.PAGE_BYTES);
        fenceRows = file.requiredSection(IndexFormat.PACKED_FENCES, Fences.ROW_BYTES);
        partitions = (int) tags.get(IndexFormat.TAG_PARTITIONS, -1);
        batches = (int) tags.get(IndexFormat.TAG_BATCHES, -1);
        hasLsns = tags.get(IndexFormat.TAG_HAS_LSNS, 0) != 0;
        if (fenceRows.rows() != pages.rows()
                || partitions < 0
                || batches < partitions
                || (batches == 0) != (pages.rows() == 0)) {
            throw file.corrupt("has inconsistent numbers of pages, partitions and batches");
        }
    }

    Fences fences() throws IOException {
        Fences fences = cached.get();
        if (fences == null) {
            fences = new Fences(file, fenceRows);
            FenceCache.SHARED.put(cached, fences);
        }
        return fences;
    }

    @Override
    public int size() {
        return partitions;
    }

    @Override
    public int batches() {
        return batches;
    }

    @Override
    public boolean hasLsns() {
        return hasLsns;
    }

    @Override
    public Optional<DirectoryEntry> find(RowCursor cursor, PartitionKey key) throws IOException {
        int number = fences().pageOf(key);
        if (number < 0) {
            return Optional.empty();
        }
        byte[] page = cursor.page(file, pages, number);
        int i = PackedPage.find(page, key);
        return i < 0 ? Optional.empty() : Optional.of(entry(page, i));
    }

    @Override
    public DirectoryEntry entry(RowCursor cursor, int row) throws IOException {
        check(row, partitions);
        byte[] page = page(cursor, fences().pageOfEntry(row, likelyPage));
        return entry(page, check(row - PackedPage.firstEntry(page), PackedPage.ENTRIES.rows(page)));
    }

    private DirectoryEntry entry(byte[] page, int i) throws IOException {
        DirectoryEntry entry = PackedPage.entry(page, i, firstSegment);
        if (!Directory.isValid(entry, firstSegment, batches)) {
            throw file.corrupt("has an invalid directory entry in row " + (PackedPage.firstEntry(page) + i));
        }
        return entry;
    }

    @Override
    public BatchRow batch(RowCursor cursor, int row) throws IOException {
        check(row, batches);
        byte[] page = page(cursor, fences().pageOfBatch(row, likelyPage));
        return PackedPage.batch(page, check(row - PackedPage.firstRow(page), PackedPage.BATCHES.rows(page)));
    }

    private byte[] page(RowCursor cursor, int number) throws IOException {
        if (likelyPage != number) {
            likelyPage = check(number, (int) pages.rows());
        }
        return cursor.page(file, pages, number);
    }

    private int check(int row, int rows) throws IOException {
        if (row < 0 || row >= rows) {
            throw file.corrupt("has no row " + row + " among " + rows);
        }
        return row;
    }

    @Override
    public void release() {
        FenceCache.SHARED.remove(cached);
    }
}
