package io.braid.log.retention;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;

/**
 * The {@link ExpiryMarks} of one selection. With mixed retention, records also expire below the highest mark, so there
 * are several in descending order. An expiry replaces the highest mark that is not above it, because it overtakes all
 * readers that this mark has overtaken. Every stored value therefore only grows, as a log start offset must.
 *
 * <p>Each mark has a <em>stamp</em>, which is at least the mark and exceeds all earlier stamps. Not thread-safe.
 */
public final class ExpiryHistory {
    static final int MAX_MARKS = 8;

    /** Reads the stored values. Row 2n is mark n, and row 2n + 1 is its stamp if that is higher. A missing row is 0. */
    public interface Rows {
        long get(int row) throws IOException;
    }

    private final long[] rows = new long[2 * MAX_MARKS];

    ExpiryHistory(Rows stored) throws IOException {
        for (int row = 0; row < rows.length; row += 2) {
            rows[row] = stored.get(row);
            if (rows[row] == 0) {
                break;
            }
            rows[row + 1] = stored.get(row + 1);
        }
    }

    /** Returns the stamp of the latest expiry of a record from an offset on, which exceeds that offset, or 0 if there is none. */
    public static long stampFrom(Rows stored, long offset) throws IOException {
        long stamp = 0;
        for (int row = 0; row < 2 * MAX_MARKS; row += 2) {
            long mark = stored.get(row);
            if (mark <= offset) {
                break;
            }
            stamp = Math.max(stamp, Math.max(mark, stored.get(row + 1)));
        }
        return stamp;
    }

    /** Records an expiry. If all marks are above it, the lowest one gets its stamp, so that no loss is missed. */
    void add(long endOffset) {
        long stamp = Arrays.stream(rows).max().orElseThrow() + 1;
        int row = 0;
        while (rows[row] > endOffset && row + 2 < rows.length) {
            row += 2;
        }
        rows[row] = Math.max(rows[row], endOffset);
        if (stamp > endOffset) {
            rows[row + 1] = stamp;
        }
    }

    /** Adds all rows. The shard drops the unchanged ones. */
    void addTo(List<LogStartAdvance> advances, int key) {
        for (int row = 0; row < rows.length; row++) {
            if (rows[row] > 0) {
                advances.add(new LogStartAdvance(ExpiryMarks.TOPIC.getMostSignificantBits(), row, key, rows[row]));
            }
        }
    }
}
