package io.braid.log.index;

import io.braid.log.rows.BinarySearch;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.RowFile;
import io.braid.log.rows.RowFileWriter;
import io.braid.log.rows.Section;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Locates the pages of a packed index. Each page has a <em>fence</em>: the key of the partition that owns its first
 * batch, and the numbers of its first batch row and first directory entry. Immutable and thread-safe.
 */
final class Fences {
    static final int ROW_BYTES = 28;

    private final long[] idMsbs;
    private final long[] idLsbs;
    private final int[] partitions;
    private final int[] firstRows;
    private final int[] firstEntries;

    /** Reads all fences of a file. Blocks. */
    Fences(RowFile file, Section section) throws IOException {
        int pages = (int) section.rows();
        idMsbs = new long[pages];
        idLsbs = new long[pages];
        partitions = new int[pages];
        firstRows = new int[pages];
        firstEntries = new int[pages];
        RowCursor cursor = new RowCursor();
        for (int page = 0; page < pages; page++) {
            ByteBuffer row = cursor.row(file, section, page);
            idMsbs[page] = row.getLong();
            idLsbs[page] = row.getLong();
            partitions[page] = row.getInt();
            firstRows[page] = row.getInt();
            firstEntries[page] = row.getInt();
        }
    }

    /** Writes one row for each page. */
    static void write(List<byte[]> pages, RowFileWriter writer) throws IOException {
        int owner = 0;
        for (int page = 0; page < pages.size(); page++) {
            // A page without entries lies within one partition, whose entry is the first of a later page.
            while (owner < page || PackedPage.ENTRIES.rows(pages.get(owner)) == 0) {
                owner++;
            }
            PackedPage.key(pages.get(owner), 0)
                    .write(writer.row())
                    .putInt(PackedPage.firstRow(pages.get(page)))
                    .putInt(PackedPage.firstEntry(pages.get(page)));
        }
    }

    /** Returns the only page that can hold the entry of a key, or -1 if the key precedes all entries. */
    int pageOf(PartitionKey key) {
        int low = 0;
        int high = partitions.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = PartitionKey.compare(
                    idMsbs[middle], idLsbs[middle], partitions[middle], key.idMsb(), key.idLsb(), key.partition());
            low = order <= 0 ? middle + 1 : low;
            high = order <= 0 ? high : middle - 1;
        }
        return high;
    }

    /** @param likely a page to try first */
    int pageOfBatch(int row, int likely) {
        return floor(firstRows, row, likely);
    }

    /** @param likely a page to try first */
    int pageOfEntry(int row, int likely) {
        return floor(firstEntries, row, likely);
    }

    /** Returns the last index whose value is at most {@code wanted}. */
    private static int floor(int[] ascending, int wanted, int likely) {
        if (ascending[likely] <= wanted && (likely + 1 == ascending.length || ascending[likely + 1] > wanted)) {
            return likely;
        }
        return BinarySearch.first(0, ascending.length, page -> ascending[page] > wanted) - 1;
    }

    /** Returns the approximate heap size. */
    long heapBytes() {
        return 200 + (long) ROW_BYTES * partitions.length;
    }
}
