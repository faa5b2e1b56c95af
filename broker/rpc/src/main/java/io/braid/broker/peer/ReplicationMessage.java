package io.braid.broker.peer;

import io.braid.protocol.message.MalformedException;
import io.braid.protocol.message.VendorMessage;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;

/** A message with zero-copy payloads. The format is the length of the fields, the fields, and then the payloads. */
public abstract class ReplicationMessage extends VendorMessage {

    ReplicationMessage(short apiKey) {
        super(apiKey);
    }

    /** Returns the payloads in order. The size of each must be encoded in a field. */
    List<FetchedRecords> payloads() {
        return List.of();
    }

    /** Wraps the bytes of a payload without copying them. */
    static FetchedRecords wrap(ByteBuffer bytes) {
        return bytes.hasRemaining()
                ? FetchedRecords.of(List.of(new FetchedRecords.Bytes(Unpooled.wrappedBuffer(bytes))))
                : FetchedRecords.EMPTY;
    }

    @Override
    public final void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(Integer.BYTES);
        super.addSize(size, cache, version);
        for (FetchedRecords payload : payloads()) {
            size.addZeroCopyBytes(payload.sizeInBytes());
        }
    }

    @Override
    public final void write(Writable out, ObjectSerializationCache cache, short version) {
        out.writeInt(fields(cache).length);
        super.write(out, cache, version);
        for (FetchedRecords payload : payloads()) {
            out.writeRecords(payload);
        }
    }

    @Override
    public final void read(Readable in, short version) {
        readSizedFields(in);
        if (in.remaining() != 0) {
            throw new MalformedException(in.remaining() + " unexpected bytes at the end of the message");
        }
    }
}
