package io.braid.protocol.network;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/** A vendor message for tests. It holds raw bytes and is encoded by hand, as other modules' messages may be. */
final class EchoMessage implements ApiMessage {
    static final short KEY = 10_777;
    /** The key for the same message with out-of-order responses. */
    static final short UNORDERED_KEY = 10_778;

    static final ApiCatalog CATALOG = ApiCatalog.builder()
            .add(new Api(KEY, "ECHO", (short) 0, (short) 2, null, EchoMessage::new, EchoMessage::new, false))
            .add(new Api(
                    UNORDERED_KEY, "LOOSE_ECHO", (short) 0, (short) 2, null, EchoMessage::new, EchoMessage::new, true))
            .build();

    ByteBuffer payload = ByteBuffer.allocate(0);

    static EchoMessage of(byte[] payload) {
        EchoMessage message = new EchoMessage();
        message.payload = ByteBuffer.wrap(payload);
        return message;
    }

    @Override
    public short apiKey() {
        return KEY;
    }

    @Override
    public short lowestSupportedVersion() {
        return 0;
    }

    @Override
    public short highestSupportedVersion() {
        return 2;
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(Integer.BYTES);
        size.addZeroCopyBytes(payload.remaining());
    }

    @Override
    public void write(Writable writable, ObjectSerializationCache cache, short version) {
        if (version > 1) {
            throw new IllegalStateException("version " + version + " has no form");
        }
        writable.writeInt(payload.remaining());
        writable.writeByteBuffer(payload);
    }

    @Override
    public void read(Readable readable, short version) {
        payload = readable.readByteBuffer(readable.readInt());
    }

    @Override
    public List<RawTaggedField> unknownTaggedFields() {
        return List.of();
    }

    @Override
    public Message duplicate() {
        throw new UnsupportedOperationException("the echo is never duplicated");
    }
}
