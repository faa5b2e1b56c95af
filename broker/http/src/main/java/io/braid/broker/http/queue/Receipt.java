package io.braid.broker.http.queue;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;

/**
 * Identifies one delivery of a record. A receipt grants nothing, because leaders authorize every acknowledgement. Its
 * checksum covers the group, so that a receipt sent to the wrong group fails instead of having no effect.
 */
record Receipt(Holder holder, long offset) {
    private static final byte FORMAT = 1;

    /** A member's locks in one partition. */
    record Holder(Uuid member, Uuid topicId, int partition) {}

    String encode(String group) {
        ByteWriter out = new ByteWriter();
        out.writeByte(FORMAT);
        out.writeUuid(holder.member());
        out.writeUuid(holder.topicId());
        out.writeVarint(holder.partition());
        out.writeVarlong(offset);
        CRC32C checksum = new CRC32C();
        checksum.update(out.toByteArray());
        checksum.update(group.getBytes(StandardCharsets.UTF_8));
        out.writeInt32((int) checksum.getValue());
        return Base64.getUrlEncoder().withoutPadding().encodeToString(out.toByteArray());
    }

    /** Returns the receipt, or empty if the string is not a receipt of this group. */
    static Optional<Receipt> decode(String group, String encoded) {
        try {
            ByteReader in = new ByteReader(Base64.getUrlDecoder().decode(encoded));
            byte format = in.readByte();
            Receipt receipt = new Receipt(new Holder(in.readUuid(), in.readUuid(), in.readVarint()), in.readVarlong());
            return format == FORMAT && receipt.encode(group).equals(encoded) ? Optional.of(receipt) : Optional.empty();
        } catch (IllegalArgumentException | MalformedException e) {
            return Optional.empty();
        }
    }
}
