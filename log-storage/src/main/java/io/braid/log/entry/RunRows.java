package io.braid.log.entry;

import io.braid.log.table.RowPrefetch;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;

/** Finds the partitions and producers that the entries of an {@link EntryRun} change. Stateless. */
public final class RunRows {
    private RunRows() {}

    /** Requests the rows that appending the run, between position and limit, will use. Verifies no checksums. */
    public static void addTo(RowPrefetch rows, ByteBuffer run) {
        ByteBuffer bytes = run.slice();
        RunWalk walk = new RunWalk();
        walk.start(bytes);
        try {
            while (walk.next()) {
                int header = walk.header();
                switch (EntryHeader.type(bytes, header)) {
                    case BATCH, LOG_START, COPY_NOTE -> addPartition(rows, bytes, header);
                    case LOG_STARTS -> addLogStarts(rows, PackedLogStarts.payloadAt(bytes, header));
                    case EPOCH_START, TOPIC_DELETED, TRUNCATION, ARCHIVE_CUT, ARCHIVE_CATALOG -> {}
                }
            }
        } catch (CorruptRunException e) {
            // The append rejects the run.
        }
    }

    /** Returns the number of batches, or -1 if the run has other entries, is malformed or is not in one buffer. */
    public static int countIfOnlyBatches(EntryRun run) {
        if (run.isEmpty()) {
            return 0;
        }
        if (!run.isContiguous()) {
            return -1;
        }
        ByteBuffer bytes = run.buffer().slice();
        RunWalk walk = new RunWalk();
        walk.start(bytes);
        try {
            int batches = 0;
            for (; walk.next(); batches++) {
                if (!EntryHeader.isBatch(bytes, walk.header())) {
                    return -1;
                }
            }
            return batches;
        } catch (CorruptRunException e) {
            return -1;
        }
    }

    private static void addPartition(RowPrefetch rows, ByteBuffer bytes, int header) {
        rows.add(
                EntryHeader.topicIdMsb(bytes, header),
                EntryHeader.topicIdLsb(bytes, header),
                EntryHeader.partition(bytes, header),
                EntryHeader.isBatch(bytes, header) && !EntryHeader.isCopiedBatch(bytes, header)
                        ? BatchHeader.producerId(bytes, EntryHeader.payload(bytes, header))
                        : RowPrefetch.NO_PRODUCER);
    }

    private static void addLogStarts(RowPrefetch rows, ByteBuffer payload) {
        if (PackedLogStarts.isValid(payload)) {
            PackedLogStarts.forEach(
                    payload,
                    (idMsb, idLsb, partition, offset) -> rows.add(idMsb, idLsb, partition, RowPrefetch.NO_PRODUCER));
        }
    }
}
