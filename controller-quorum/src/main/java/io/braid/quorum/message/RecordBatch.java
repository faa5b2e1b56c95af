package io.braid.quorum.message;

import io.braid.controller.RecordCodec;
import io.braid.image.MetadataRecord;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.List;

/** The metadata records of one command, which advance the image from version {@code before} to {@code version}. */
public record RecordBatch(long before, long version, List<MetadataRecord> records) {
    public RecordBatch {
        records = List.copyOf(records);
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter();
        out.writeVarlong(before);
        out.writeVarlong(version);
        RecordCodec.writeAll(out, records);
        out.writeNoTaggedFields();
        return out.toByteArray();
    }

    public static RecordBatch decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        RecordBatch batch = new RecordBatch(in.readVarlong(), in.readVarlong(), RecordCodec.readAll(in));
        in.skipTaggedFields();
        in.expectEnd();
        return batch;
    }
}
