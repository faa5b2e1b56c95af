package io.braid.protocol.message;

import io.braid.protocol.HeapMeter;
import java.util.List;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * A message of Braid's own, on Kafka's framing. It is written as its fields, and then tagged fields, which a receiver of an older
 * version skips.
 */
public abstract class VendorMessage implements ApiMessage {
    private final short apiKey;

    protected VendorMessage(short apiKey) {
        this.apiKey = apiKey;
    }

    /** Writes all fields. */
    protected abstract void encode(ByteWriter out);

    /** Reads what {@link #encode} wrote into this message, which is new. */
    protected abstract void decode(ByteReader in);

    /** Writes optional fields, which are sent as tagged field 0 so that older releases skip them. Writing nothing omits the tag. */
    protected void encodeExtension(ByteWriter out) {}

    /** Reads the fields of {@link #encodeExtension}. Called after {@link #decode}, and only if the tag is present. */
    protected void decodeExtension(ByteReader in) {}

    @Override
    public final short apiKey() {
        return apiKey;
    }

    @Override
    public final short lowestSupportedVersion() {
        return 0;
    }

    @Override
    public final short highestSupportedVersion() {
        return 0;
    }

    @Override
    public void addSize(MessageSizeAccumulator size, ObjectSerializationCache cache, short version) {
        size.addBytes(fields(cache).length);
    }

    @Override
    public void write(Writable out, ObjectSerializationCache cache, short version) {
        out.writeByteArray(fields(cache));
    }

    @Override
    public void read(Readable in, short version) {
        HeapMeter meter = in instanceof HeapMeter metered ? metered : HeapMeter.NONE;
        readFields(new ByteReader(in.readArray(in.remaining())).meteredBy(meter));
    }

    /** The fields as they are written, tagged ones included. */
    protected final byte[] fields(ObjectSerializationCache cache) {
        byte[] fields = cache.getSerializedValue(this);
        if (fields == null) {
            ByteWriter out = new ByteWriter();
            encode(out);
            ByteWriter extension = new ByteWriter(Long.BYTES);
            encodeExtension(extension);
            if (extension.size() == 0) {
                out.writeNoTaggedFields();
            } else {
                out.writeVarint(1);
                out.writeVarint(0);
                out.writeVarint(extension.size());
                out.writeRaw(extension.toByteArray());
            }
            fields = out.toByteArray();
            cache.cacheSerializedValue(this, fields);
        }
        return fields;
    }

    /** Reads what {@link #fields} gave. */
    protected final void readFields(byte[] fields) {
        readFields(new ByteReader(fields));
    }

    private void readFields(ByteReader in) {
        decode(in);
        in.readTaggedFields(this::decodeExtension);
        in.expectEnd();
    }

    @Override
    public final List<RawTaggedField> unknownTaggedFields() {
        return List.of();
    }

    /** Offered by requests that several brokers are asked at once. */
    @Override
    public Message duplicate() {
        throw new UnsupportedOperationException("a message of API " + apiKey + " is not copied");
    }
}
