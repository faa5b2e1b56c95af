package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Timestamps;
import io.braid.broker.schema.ProtobufLayout.Field;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Converts an ordinary payload straight to the JSON that the library would print, without building messages. Such a
 * payload has only declared fields, in the order of their numbers. The library decides all other payloads, and words all
 * errors: each method returns false to leave the payload to it. Single use, on one thread.
 */
final class DirectProtobufDecoder {
    /** Enough zeros to read the default value of any scalar field. */
    private static final byte[] ZEROS = new byte[Long.BYTES];

    private final ProtobufJson mapping;
    private final CodedInputStream in;
    private final JsonGenerator out;
    /** The tag that has been read but whose value has not, or 0 at the end of a message. */
    private int tag;

    private DirectProtobufDecoder(ProtobufJson mapping, CodedInputStream in, JsonGenerator out) {
        this.mapping = mapping;
        this.in = in;
        this.out = out;
    }

    /**
     * Returns the JSON of a message, or empty if it needs the library.
     *
     * @param keys receives the keys of the outermost object
     */
    static Optional<String> decode(
            ProtobufJson mapping, CodedInputStream in, Descriptor type, BoundedText text, List<String> keys)
            throws IOException {
        try (JsonGenerator out = JsonCodec.FACTORY.createGenerator(text)) {
            if (!new DirectProtobufDecoder(mapping, in, out).message(type, 0, keys)) {
                return Optional.empty();
            }
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
        return Optional.of(text.toString());
    }

    /** @param keys null for a nested message */
    private boolean message(Descriptor type, int depth, List<String> keys) throws IOException {
        ProtobufLayout layout = mapping.layout(type);
        if (layout.wellKnown() || depth > ProtobufJson.MAX_DIRECT_DEPTH) {
            return false;
        }
        BitSet oneofs = new BitSet(0);
        out.writeStartObject();
        tag = in.readTag();
        for (Field field : layout.fields()) {
            boolean present = tag == (field.packed() ? field.packedTag() : field.tag());
            if (!present && field.hasPresence()) {
                continue;
            } else if (field.oneof() >= 0 && oneofs.get(field.oneof())) {
                return false;
            } else if (field.oneof() >= 0) {
                oneofs.set(field.oneof());
            }
            if (keys != null) {
                keys.add(field.name());
            }
            out.writeFieldName(field.name());
            boolean written = field.map()
                    ? entries(field, depth)
                    : field.repeated()
                            ? elements(field, depth)
                            : present ? next(field, depth) : scalar(field, CodedInputStream.newInstance(ZEROS));
            if (!written) {
                return false;
            }
        }
        out.writeEndObject();
        return isComplete();
    }

    private boolean isComplete() {
        return tag == 0 && in.getBytesUntilLimit() == 0;
    }

    private boolean elements(Field field, int depth) throws IOException {
        out.writeStartArray();
        if (field.packed() && tag == field.packedTag()) {
            int outer = in.pushLimit(in.readRawVarint32());
            while (in.getBytesUntilLimit() > 0) {
                if (!scalar(field, in)) {
                    return false;
                }
            }
            in.popLimit(outer);
            tag = in.readTag();
        }
        while (tag == field.tag()) {
            if (!next(field, depth)) {
                return false;
            }
        }
        out.writeEndArray();
        return true;
    }

    private boolean entries(Field map, int depth) throws IOException {
        List<Field> parts = mapping.layout(map.descriptor().getMessageType()).fields();
        out.writeStartObject();
        while (tag == map.tag()) {
            int outer = in.pushLimit(in.readRawVarint32());
            if (parts.get(0).type() != FieldDescriptor.Type.STRING
                    || in.readTag() != parts.get(0).tag()) {
                return false;
            }
            out.writeFieldName(in.readStringRequireUtf8());
            if (in.readTag() != parts.get(1).tag() || !next(parts.get(1), depth) || !isComplete()) {
                return false;
            }
            in.popLimit(outer);
            tag = in.readTag();
        }
        out.writeEndObject();
        return true;
    }

    /** Converts one value, and reads the tag after it. */
    private boolean next(Field field, int depth) throws IOException {
        if (field.type() == FieldDescriptor.Type.MESSAGE) {
            Descriptor type = field.descriptor().getMessageType();
            int outer = in.pushLimit(in.readRawVarint32());
            if (!(type.equals(Timestamp.getDescriptor()) ? timestamp() : message(type, depth + 1, null))) {
                return false;
            }
            in.popLimit(outer);
        } else if (!scalar(field, in)) {
            return false;
        }
        tag = in.readTag();
        return true;
    }

    private boolean timestamp() throws IOException {
        Timestamp time = Timestamp.parseFrom(in.readRawBytes(in.getBytesUntilLimit()));
        if (!Timestamps.isValid(time) || !time.getUnknownFields().asMap().isEmpty()) {
            return false;
        }
        out.writeString(Timestamps.toString(time));
        return true;
    }

    private boolean scalar(Field field, CodedInputStream from) throws IOException {
        switch (field.type()) {
            case STRING -> out.writeString(from.readStringRequireUtf8());
            case BYTES -> out.writeBinary(from.readByteArray());
            case BOOL -> out.writeBoolean(from.readBool());
            case DOUBLE -> out.writeNumber(from.readDouble());
            case FLOAT -> out.writeNumber(from.readFloat());
            case INT32 -> out.writeNumber(from.readInt32());
            case SINT32 -> out.writeNumber(from.readSInt32());
            case SFIXED32 -> out.writeNumber(from.readSFixed32());
            case UINT32 -> out.writeNumber(Integer.toUnsignedLong(from.readUInt32()));
            case FIXED32 -> out.writeNumber(Integer.toUnsignedLong(from.readFixed32()));
            case INT64 -> out.writeString(Long.toString(from.readInt64()));
            case SINT64 -> out.writeString(Long.toString(from.readSInt64()));
            case SFIXED64 -> out.writeString(Long.toString(from.readSFixed64()));
            case UINT64 -> out.writeString(Long.toUnsignedString(from.readUInt64()));
            case FIXED64 -> out.writeString(Long.toUnsignedString(from.readFixed64()));
            case ENUM -> {
                EnumValueDescriptor symbol = field.descriptor().getEnumType().findValueByNumber(from.readEnum());
                if (symbol == null || symbol.getType().getFullName().equals("google.protobuf.NullValue")) {
                    return false;
                }
                out.writeString(symbol.getName());
            }
            case MESSAGE, GROUP -> {
                return false;
            }
        }
        return true;
    }
}
