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

/** A Braid message in Kafka's framing. Its fields are followed by tagged fields, which older receivers skip. */
public abstract class VendorMessage implements ApiMessage {
    private final short apiKey;

    protected VendorMessage(short apiKey) {
        this.apiKey = apiKey;
    }

    /** Writes all fields. */
    protected abstract void encode(ByteWriter out);

    /** Reads the output of {@link #encode} into this newly created message. */
    protected abstract void decode(ByteReader in);

    /** Writes optional fields, which are sent as tagged field 0 so that older releases skip them. Writing nothing omits the tag. */
    protected void encodeExtension(ByteWriter out) {}

    /** Reads the fields of {@link #encodeExtension}. Called after {@link #decode}, and only if the tag is present. */
    protected void decodeExtension(ByteReader in) {}

    /** Describes a request for the audit log, without its secrets. */
    public String summary() {
        return getClass().getSimpleName();
    }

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

    /** Returns the encoded fields, including tagged fields. */
    protected final byte[] fields(ObjectSerializationCache cache) {
        byte[] fields = cache.getSerializedValue(this);
        if (fields == null) {
            ByteWriter out = new ByteWriter();
            encode(out);
            ByteWriter extension = new ByteWriter(Long.BYTES);
            encodeExtension(extension);
            out.writeExtension(extension);
            fields = out.toByteArray();
            cache.cacheSerializedValue(this, fields);
        }
        return fields;
    }

    /** Decodes an int32 length and the output of {@link #fields}. The fields can consume payloads from the remaining input. */
    protected final void readSizedFields(Readable in) {
        int length = in.readInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedException(
                    "invalid field length " + length + " with " + in.remaining() + " bytes remaining");
        }
        readFields(new ByteReader(in.readArray(length)).followedBy(in));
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

    /** Throws unless overridden. Requests that are sent to several brokers concurrently override it. */
    @Override
    public Message duplicate() {
        throw new UnsupportedOperationException("messages of API " + apiKey + " cannot be duplicated");
    }
}
