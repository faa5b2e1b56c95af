package io.braid.broker.fetch;

import io.braid.log.entry.EntryRun;
import io.braid.log.table.AbortedRanges;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Hides the records of rejected atomic appends from read_uncommitted consumers, which do not skip aborted transactions. Stateless. */
final class AbortedCommands {
    private AbortedCommands() {}

    /** Empties their batches, as compaction would. Takes ownership of the records, which lie between the offsets. May block. */
    static FetchedRecords hideIn(FetchedRecords records, AbortedRanges aborted, long fromOffset, long endOffset)
            throws IOException {
        boolean[] any = {false};
        aborted.forEachIn(
                fromOffset, endOffset, (producerId, firstOffset) -> any[0] |= CommandId.isCommand(producerId));
        if (!any[0]) {
            return records;
        }
        ByteBuffer batches = EntryRun.takeBytes(records);
        int end = 0;
        for (int at = 0; at < batches.limit(); ) {
            int size = BatchHeader.sizeInBytes(batches, at);
            long producerId = BatchHeader.producerId(batches, at);
            boolean hidden = CommandId.isCommand(producerId)
                    && BatchHeader.isTransactional(batches, at)
                    && !BatchHeader.isControl(batches, at)
                    && aborted.contains(producerId, BatchHeader.baseOffset(batches, at));
            int kept = hidden ? BatchHeader.SIZE : size;
            batches.put(end, batches, at, kept);
            if (hidden) {
                BatchHeader.setUncompressed(batches, end, 0, kept);
            }
            at += size;
            end += kept;
        }
        // The copy is as large as the bytes that the budget counts.
        return FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.copiedBuffer(batches.limit(end)))));
    }
}
