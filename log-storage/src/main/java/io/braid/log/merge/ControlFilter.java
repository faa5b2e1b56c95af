package io.braid.log.merge;

import io.braid.log.entry.ControlEntry;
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
    private int lastEpoch = Integer.MIN_VALUE;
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

    /** Returns the headers that replace a verified entry in the merged segment, which cannot store payloads. */
    List<ByteBuffer> survivors(ByteBuffer buffer, int header) throws IOException {
        ControlEntry entry = ControlEntry.at(buffer, header);
        return switch (entry.type()) {
            case EPOCH_START -> keepIf(isNewEpoch(EntryHeader.leaderEpoch(buffer, header)), buffer, header);
            case LOG_START ->
                keepIf(isCurrent(entry.idMsb(), entry.idLsb(), entry.partition(), entry.offset()), buffer, header);
            case LOG_STARTS -> unpack(buffer, header);
            case TOPIC_DELETED -> keepIf(!oldest, buffer, header);
            case COPY_NOTE -> keepIf(CopyNote.fault(entry.offset()) != 0 && exists(entry), buffer, header);
            // Truncations and cuts concern only the input files, and the archive's state file names the catalog.
            case TRUNCATION, ARCHIVE_CUT, ARCHIVE_CATALOG -> List.of();
            case BATCH -> throw new IllegalArgumentException("a batch is merged with its partition");
        };
    }

    private static List<ByteBuffer> keepIf(boolean needed, ByteBuffer buffer, int header) {
        return needed && EntryHeader.payload(buffer, header) == header + EntryHeader.SIZE
                ? List.of(ByteBuffer.allocate(EntryHeader.SIZE).put(0, buffer, header, EntryHeader.SIZE))
                : List.of();
    }

    /** Converts the offsets of a verified {@link EntryType#LOG_STARTS} entry that still apply into separate entries. */
    private List<ByteBuffer> unpack(ByteBuffer buffer, int header) throws IOException {
        List<ByteBuffer> controls = new ArrayList<>();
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
        return controls;
    }

    private boolean isNewEpoch(int leaderEpoch) {
        boolean isNew = leaderEpoch != lastEpoch;
        lastEpoch = leaderEpoch;
        return isNew;
    }

    private boolean exists(ControlEntry entry) throws IOException {
        return partitions.find(entry.idMsb(), entry.idLsb(), entry.partition()) != null;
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
