package io.braid.simulation;

import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryType;
import io.braid.log.entry.PackedLogStarts;
import io.braid.log.remote.ObjectName;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * One entry of a shard's log, on disk or in flight to another replica. Immutable.
 *
 * @param counts whether a batch occupies one LSN per record, rather than a single LSN
 * @param offset the base offset of a batch, or the new log start offset of a log-start entry
 * @param payload the record batch or the packed log start offsets; null for other entry types
 * @param isCopy whether a mirror link has copied the batch
 * @param note the {@link io.braid.log.table.CopyNote} of a copied batch or of a note entry; otherwise 0
 */
record LogEntry(
        long lsn,
        boolean counts,
        EntryType type,
        int leaderEpoch,
        long idMsb,
        long idLsb,
        int partition,
        long offset,
        ByteBuffer payload,
        boolean isCopy,
        long note) {

    /** Copies entry {@code i} of a batch that is being appended and already has its LSNs. */
    static LogEntry of(EntryBatch entries, int i, long idMsb, long idLsb, int partition) {
        ByteBuffer payload = null;
        if (entries.type(i) == EntryType.BATCH || entries.type(i) == EntryType.LOG_STARTS) {
            ByteBuffer source = entries.payload(i);
            payload = ByteBuffer.allocate(source.remaining());
            payload.put(0, source, source.position(), source.remaining());
        }
        boolean hasNote = entries.isCopiedBatch(i) || entries.type(i) == EntryType.COPY_NOTE;
        return new LogEntry(
                entries.lsn(i),
                entries.counts(),
                entries.type(i),
                entries.leaderEpoch(i),
                idMsb,
                idLsb,
                partition,
                entries.isCopiedBatch(i) ? BatchHeader.baseOffset(payload, 0) : entries.offset(i),
                payload,
                entries.isCopiedBatch(i),
                hasNote ? entries.offset(i) : 0);
    }

    static LogEntry truncation(long toLsn) {
        return new LogEntry(toLsn, false, EntryType.TRUNCATION, 0, 0, 0, 0, 0, null, false, 0);
    }

    LogEntry withPayload(ByteBuffer other) {
        return new LogEntry(lsn, counts, type, leaderEpoch, idMsb, idLsb, partition, offset, other, isCopy, note);
    }

    LogEntry withPartition(int other) {
        return other == partition
                ? this
                : new LogEntry(lsn, counts, type, leaderEpoch, idMsb, idLsb, other, offset, payload, isCopy, note);
    }

    boolean is(EntryType other) {
        return type == other;
    }

    boolean isBatch() {
        return type == EntryType.BATCH;
    }

    /** Returns the name in a catalog entry. */
    ObjectName catalog() {
        return new ObjectName(partition, idLsb);
    }

    boolean isBatchOf(Partition of) {
        return isBatch()
                && partition == of.index()
                && idMsb == of.topicId().getMostSignificantBits()
                && idLsb == of.topicId().getLeastSignificantBits();
    }

    Partition topicPartition() {
        return new Partition(new Uuid(idMsb, idLsb), partition);
    }

    /** Returns the log start offsets that this entry sets, as one log-start entry per partition. */
    List<LogEntry> logStarts() {
        if (type != EntryType.LOG_STARTS) {
            return type == EntryType.LOG_START ? List.of(this) : List.of();
        }
        List<LogEntry> starts = new ArrayList<>();
        PackedLogStarts.forEach(
                payload.duplicate(),
                (msb, lsb, index, start) -> starts.add(new LogEntry(
                        lsn, counts, EntryType.LOG_START, leaderEpoch, msb, lsb, index, start, null, false, 0)));
        return starts;
    }

    /** Returns the LSN of the next entry. */
    long nextLsn() {
        return counts && isBatch() ? lsn + lastOffset() - offset + 1 : lsn + 1;
    }

    long lastOffset() {
        return BatchHeader.lastOffset(payload, 0);
    }

    /** Whether both entries are identical in every byte. */
    @SuppressWarnings("ReferenceEquality") // A shortcut: the entries are usually the same object.
    boolean sameAs(LogEntry other) {
        return this == other
                || (lsn == other.lsn
                        && counts == other.counts
                        && type == other.type
                        && leaderEpoch == other.leaderEpoch
                        && idMsb == other.idMsb
                        && idLsb == other.idLsb
                        && partition == other.partition
                        && offset == other.offset
                        && isCopy == other.isCopy
                        && note == other.note
                        && Objects.equals(payload, other.payload));
    }

    @Override
    public String toString() {
        String description = isBatch()
                ? (isCopy ? " copy " : " ") + topicPartition() + " offsets " + offset + "-" + lastOffset()
                        + " producer " + BatchHeader.producerId(payload, 0) + " seq "
                        + BatchHeader.baseSequence(payload, 0)
                : " " + type.displayName();
        return lsn + "@" + leaderEpoch + description;
    }
}
