package io.braid.protocol;

import io.braid.protocol.records.FetchedRecords;
import java.io.DataOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.DataOutputStreamWritable;
import org.apache.kafka.common.record.internal.BaseRecords;

/** Writes nothing and releases the records that a message holds. Stateless. */
final class DiscardingWritable extends DataOutputStreamWritable {
    DiscardingWritable() {
        super(new DataOutputStream(OutputStream.nullOutputStream()));
    }

    @Override
    public void writeRecords(BaseRecords records) {
        if (records instanceof FetchedRecords fetched) {
            fetched.release();
        }
    }

    /** Avoids the copy that the stream would make of a direct buffer. */
    @Override
    public void writeByteBuffer(ByteBuffer value) {}
}
