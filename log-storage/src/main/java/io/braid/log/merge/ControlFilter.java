package io.braid.log.merge;

import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.PackedLogStarts;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.table.CopyNote;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Selects the non-batch entries that a merged segment keeps. If all checkpoints are lost, a replay of the segments
 * needs them to restore epochs and offsets and to avoid resurrecting deleted data. Owned by one thread.
 */
final class ControlFilter {
    /** The maximum number of packed log start offsets to keep from one segment, because each takes a full entry. */
    private static final int MAX_UNPACKED = 16_384;

    /**
     * The number of log start offsets to examine in one input of a merge that includes the log's oldest segment. The
     * others are forgotten, as they are when that segment is deleted. The offsets of all partitions would otherwise
     * accumulate there, and every merge would look them up again.
     */
    private static final int MAX_AT_LOG_START = 256;

    private final TableReader partitions;
    private final boolean oldest;
    private final CRC32C crc = new CRC32C();
    private int unpacked;
    private long lookupsLeft;

    /**
     * @param oldest whether the input is the log's oldest segment, in which case its topic deletion entries have no
     *     earlier data left to delete
     * @param atLogStart whether the merge includes the log's oldest segment
     */
    ControlFilter(TableReader partitions, boolean oldest, boolean atLogStart) {
        this.partitions = partitions;
        this.oldest = oldest;
        this.lookupsLeft = atLogStart ? MAX_AT_LOG_START : Long.MAX_VALUE;
    }

    boolean keeps(ByteBuffer buffer, int header) throws IOException {
        if (!EntryHeader.verifyCrc(buffer, header, crc)) {
            return false;
        }
        byte type = EntryHeader.type(buffer, header);
        if (type == EntryType.LOG_START) {
            return isCurrent(
                    EntryHeader.topicIdMsb(buffer, header),
                    EntryHeader.topicIdLsb(buffer, header),
                    EntryHeader.partition(buffer, header),
                    EntryHeader.baseOffset(buffer, header));
        }
        if (type == EntryType.COPY_NOTE) {
            return CopyNote.fault(EntryHeader.copyNote(buffer, header)) != 0 && exists(buffer, header);
        }
        return type == EntryType.EPOCH_START || (type == EntryType.TOPIC_DELETED && !oldest);
    }

    /** Converts the offsets of a verified {@link EntryType#LOG_STARTS} entry that still apply into separate entries. */
    void unpack(ByteBuffer buffer, int header, List<ByteBuffer> controls) throws IOException {
        List<LogStartAdvance> advances = new ArrayList<>();
        PackedLogStarts.forEach(
                PackedLogStarts.payloadAt(buffer, header),
                (idMsb, idLsb, partition, offset) ->
                        advances.add(new LogStartAdvance(idMsb, idLsb, partition, offset)));
        for (LogStartAdvance one : advances) {
            if (unpacked < MAX_UNPACKED
                    && isCurrent(one.topicIdMsb(), one.topicIdLsb(), one.partition(), one.newLogStart())) {
                ByteBuffer entry = ByteBuffer.allocate(EntryHeader.SIZE);
                EntryHeader.write(
                        entry,
                        0,
                        EntryType.LOG_START,
                        EntryHeader.version(EntryHeader.counts(buffer, header), false),
                        EntryHeader.lsn(buffer, header),
                        EntryHeader.leaderEpoch(buffer, header),
                        one.topicIdMsb(),
                        one.topicIdLsb(),
                        one.partition(),
                        EntryHeader.logTag(buffer, header),
                        one.newLogStart(),
                        EntryHeader.forced(buffer, header),
                        entry.slice(0, 0),
                        crc);
                controls.add(entry);
                unpacked++;
            }
        }
    }

    private boolean exists(ByteBuffer buffer, int header) throws IOException {
        long idMsb = EntryHeader.topicIdMsb(buffer, header);
        long idLsb = EntryHeader.topicIdLsb(buffer, header);
        return partitions.find(idMsb, idLsb, EntryHeader.partition(buffer, header)) != null;
    }

    private boolean isCurrent(long idMsb, long idLsb, int partition, long logStartOffset) throws IOException {
        if (lookupsLeft == 0) {
            return false;
        }
        lookupsLeft--;
        PartitionState state = partitions.find(idMsb, idLsb, partition);
        return state != null && state.logStartOffset() == logStartOffset;
    }
}
