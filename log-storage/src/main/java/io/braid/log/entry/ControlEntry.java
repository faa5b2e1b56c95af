package io.braid.log.entry;

import java.nio.ByteBuffer;

/**
 * The fields of an entry that is not a batch.
 *
 * @param offset the new log start offset, or a copy's note
 * @param payload a view of the source buffer
 */
public record ControlEntry(EntryType type, long idMsb, long idLsb, int partition, long offset, ByteBuffer payload) {
    /** Decodes the verified entry whose header starts at {@code header}. */
    public static ControlEntry at(ByteBuffer buffer, int header) {
        return new ControlEntry(
                EntryHeader.type(buffer, header),
                EntryHeader.topicIdMsb(buffer, header),
                EntryHeader.topicIdLsb(buffer, header),
                EntryHeader.partition(buffer, header),
                EntryHeader.baseOffset(buffer, header),
                PackedLogStarts.payloadAt(buffer, header));
    }

    /** Visits the offsets of a {@link EntryType#LOG_START} or {@link EntryType#LOG_STARTS} entry. */
    public void forEachLogStart(PackedLogStarts.Visitor visitor) {
        if (type == EntryType.LOG_STARTS) {
            PackedLogStarts.forEach(payload, visitor);
        } else {
            visitor.visit(idMsb, idLsb, partition, offset);
        }
    }
}
