package io.braid.quorum.message;

import io.braid.controller.state.RequestId;
import io.braid.image.MetadataCodecs;
import io.braid.image.MetadataRecord;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Optional;

/**
 * The metadata records of one command, which advance the image from version {@code before} to {@code version}.
 *
 * <p>The format is: previous version varlong, new version varlong, list of records, tagged fields. Tag 0
 * is the origin, a long: the XOR of the halves of the command's client uuid, plus its sequence.
 *
 * @param origin a hash of the command's request id, or 0 if unknown. It distinguishes two histories with equal versions
 */
public record RecordBatch(long before, long version, List<MetadataRecord> records, long origin) {
    public RecordBatch {
        records = List.copyOf(records);
    }

    public RecordBatch(long before, long version, List<MetadataRecord> records) {
        this(before, version, records, 0);
    }

    public static long originOf(RequestId id) {
        return (id.client().getMostSignificantBits() ^ id.client().getLeastSignificantBits()) + id.sequence();
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter();
        out.writeVarlong(before);
        out.writeVarlong(version);
        out.writeList(records, MetadataCodecs::writeMetadataRecord);
        out.writeExtension(Optional.of(origin).filter(known -> known != 0), ByteWriter::writeLong);
        return out.toByteArray();
    }

    public static RecordBatch decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        long before = in.readVarlong();
        long version = in.readVarlong();
        List<MetadataRecord> records = in.readList(MetadataCodecs::readMetadataRecord);
        long origin = in.readExtension(ByteReader::readLong).orElse(0L);
        in.expectEnd();
        return new RecordBatch(before, version, records, origin);
    }
}
