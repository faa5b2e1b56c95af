package io.braid.log.recovery;

import io.braid.log.entry.ControlEntry;
import io.braid.log.entry.EntryHeader;
import io.braid.log.remote.ObjectName;
import io.braid.log.table.LogTables;
import io.braid.log.table.TransactionTable;
import java.nio.ByteBuffer;

/** Replays the entries that are not batches, for recovery and inspection. Stateless. */
public final class ControlReplay {
    private ControlReplay() {}

    /** Applies a verified entry that will never be undone. The caller records its leader epoch and format. */
    public static void apply(LogTables tables, ByteBuffer buffer, int header) {
        ControlEntry entry = ControlEntry.at(buffer, header);
        long lsn = EntryHeader.lsn(buffer, header);
        switch (entry.type()) {
            case LOG_START, LOG_STARTS -> entry.forEachLogStart(tables::onLogStart);
            case TOPIC_DELETED -> tables.onTopicDeleted(entry.idMsb(), entry.idLsb());
            case COPY_NOTE -> {
                int row = tables.partitions.findOrAdd(entry.idMsb(), entry.idLsb(), entry.partition());
                tables.onCopyNote(row, entry.offset(), TransactionTable.SETTLED);
            }
            case ARCHIVE_CUT -> tables.archive.onCut(lsn);
            case ARCHIVE_CATALOG ->
                tables.archive.onCatalog(lsn, new ObjectName(entry.partition(), entry.idLsb()), Long.MAX_VALUE);
            case EPOCH_START, TRUNCATION -> {}
            case BATCH -> throw new IllegalArgumentException("entry " + lsn + " is a batch");
        }
    }
}
