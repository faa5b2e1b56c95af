package io.braid.simulation;

import io.braid.log.read.LogOffsets;
import io.braid.log.table.LogTables;
import java.util.ArrayList;
import java.util.List;

/** Searches lists of consecutive log entries, in which an entry occupies one LSN or one LSN per record. Stateless. */
final class Lsns {
    private Lsns() {}

    /** Returns the index of the first entry at or above an LSN, or the list size if there is none. */
    static int index(List<LogEntry> entries, long lsn) {
        int low = 0;
        int high = entries.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (entries.get(middle).lsn() < lsn) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the LSN after the last entry. */
    static long end(List<LogEntry> entries) {
        return entries.isEmpty() ? 0 : entries.get(entries.size() - 1).nextLsn();
    }

    /** Returns the mapping between a log's LSNs and the offsets at which a view presents its records. */
    static LogOffsets offsets(List<LogEntry> log) {
        return new LogOffsets(log.stream()
                .filter(LogEntry::counts)
                .mapToLong(LogEntry::lsn)
                .findFirst()
                .orElse(LogTables.NEVER));
    }

    /** Returns the batches that have a record at a view offset from {@code from} to {@code to}, exclusive. */
    static List<LogEntry> batches(List<LogEntry> log, LogOffsets offsets, long from, long to) {
        List<LogEntry> batches = new ArrayList<>();
        for (int i = Math.max(0, index(log, offsets.lsn(from)) - 1);
                i < log.size() && offsets.of(log.get(i).lsn()) < to;
                i++) {
            LogEntry entry = log.get(i);
            if (entry.isBatch() && offsets.of(entry.lsn()) + entry.lastOffset() - entry.offset() >= from) {
                batches.add(entry);
            }
        }
        return batches;
    }
}
