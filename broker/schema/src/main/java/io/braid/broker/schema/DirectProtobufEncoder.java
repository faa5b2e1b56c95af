package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.Timestamps;
import io.braid.broker.schema.ProtobufLayout.Field;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts ordinary JSON straight to the bytes that the library would write, without building messages. The library
 * decides all other input, and words all errors: each method returns false or null to leave the input to it. Writes one
 * length-delimited value. Confined to one thread.
 */
final class DirectProtobufEncoder {
    private static final int BUFFER_BYTES = 256;
    /** The tag that {@link #value} omits, for the elements of a packed field. */
    private static final int NO_TAG = 0;

    private record Member(Field field, JsonNode value) {}

    private static final Comparator<Member> WIRE_ORDER =
            Comparator.comparingInt(member -> member.field().number());

    private final ProtobufJson mapping;
    private final int depth;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
    private final CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);

    private DirectProtobufEncoder(ProtobufJson mapping, int depth) {
        this.mapping = mapping;
        this.depth = depth;
    }

    /** Encodes a tree from {@link JsonTrees#withSignedZeros}, or returns empty if it needs the library. */
    static Optional<byte[]> encode(ProtobufJson mapping, JsonNode json, Descriptor type) throws IOException {
        try {
            return Optional.ofNullable(new DirectProtobufEncoder(mapping, 0).message(json, type));
        } catch (IllegalArgumentException | ParseException e) { // a string is not base64, a number or a time
            return Optional.empty();
        }
    }

    private DirectProtobufEncoder nested() {
        return new DirectProtobufEncoder(mapping, depth + 1);
    }

    private byte[] finish() throws IOException {
        out.flush();
        return bytes.toByteArray();
    }

    private byte[] message(JsonNode json, Descriptor type) throws IOException, ParseException {
        if (type.equals(Timestamp.getDescriptor()) && json.isTextual()) {
            return Timestamps.parse(json.textValue()).toByteArray();
        }
        ProtobufLayout layout = mapping.layout(type);
        if (!json.isObject() || layout.wellKnown() || depth > ProtobufJson.MAX_DIRECT_DEPTH) {
            return null;
        }
        List<Member> members = new ArrayList<>(json.size());
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            Field field = layout.byKey().get(property.getKey());
            if (field == null || !layout.hasDistinctKeys()) {
                return null;
            }
            members.add(new Member(field, property.getValue()));
        }
        members.sort(WIRE_ORDER);
        BitSet oneofs = new BitSet(0);
        int missing = layout.required();
        int lastTag = NO_TAG;
        for (Member member : members) {
            Field field = member.field();
            if (field.tag() == lastTag || (field.oneof() >= 0 && oneofs.get(field.oneof()))) {
                return null;
            } else if (field.oneof() >= 0) {
                oneofs.set(field.oneof());
            }
            lastTag = field.tag();
            if (member.value().isNull() && !field.repeated() && isScalar(field)) {
                continue;
            } else if (!field(field, member.value())) {
                return null;
            }
            missing -= missing > 0 && field.descriptor().isRequired() ? 1 : 0;
        }
        return missing == 0 ? finish() : null;
    }

    /** Excludes the types for which null can be a value. */
    private static boolean isScalar(Field field) {
        return field.type() != FieldDescriptor.Type.MESSAGE && field.type() != FieldDescriptor.Type.ENUM;
    }

    private boolean field(Field field, JsonNode json) throws IOException, ParseException {
        if (field.map()) {
            return json.isObject() && entries(field, json);
        } else if (!field.repeated()) {
            return value(field, json, field.tag(), field.hasPresence());
        } else if (!json.isArray()) {
            return false;
        }
        DirectProtobufEncoder target = field.packed() ? nested() : this;
        for (JsonNode element : json) {
            if (!target.value(field, element, field.packed() ? NO_TAG : field.tag(), true)) {
                return false;
            }
        }
        return !field.packed() || delimited(target.finish(), field.packedTag(), false);
    }

    private boolean entries(Field map, JsonNode json) throws IOException, ParseException {
        List<Field> parts = mapping.layout(map.descriptor().getMessageType()).fields();
        Field key = parts.get(0);
        Field value = parts.get(1);
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            DirectProtobufEncoder entry = nested();
            if (key.type() != FieldDescriptor.Type.STRING
                    || !entry.delimited(property.getKey().getBytes(StandardCharsets.UTF_8), key.tag(), true)
                    || !entry.value(value, property.getValue(), value.tag(), true)) {
                return false;
            }
            delimited(entry.finish(), map.tag(), true);
        }
        return true;
    }

    /** @param always whether to write a default value too */
    private boolean value(Field field, JsonNode json, int tag, boolean always) throws IOException, ParseException {
        return switch (field.type()) {
            case STRING ->
                json.isTextual() && delimited(json.textValue().getBytes(StandardCharsets.UTF_8), tag, always);
            case BYTES -> json.isTextual() && delimited(Base64.getDecoder().decode(json.textValue()), tag, always);
            case MESSAGE -> delimited(nested().message(json, field.descriptor().getMessageType()), tag, true);
            case BOOL -> json.isBoolean() && number(field, json.booleanValue() ? 1 : 0, tag, always);
            case DOUBLE ->
                json.isNumber()
                        && Math.abs(json.doubleValue()) < Double.MAX_VALUE
                        && number(field, Double.doubleToRawLongBits(json.doubleValue()), tag, always);
            case FLOAT ->
                json.isNumber()
                        && Math.abs(json.doubleValue()) < Float.MAX_VALUE
                        && number(field, Float.floatToRawIntBits((float) json.doubleValue()), tag, always);
            case ENUM -> {
                EnumValueDescriptor symbol =
                        json.isTextual() ? field.descriptor().getEnumType().findValueByName(json.textValue()) : null;
                yield symbol != null && number(field, symbol.getNumber(), tag, always);
            }
            case GROUP -> false;
            default ->
                json.isTextual()
                        ? isDigits(json.textValue()) && integer(field, Long.parseLong(json.textValue()), tag, always)
                        : (json.isInt() || json.isLong()) && integer(field, json.longValue(), tag, always);
        };
    }

    /** Excludes the spellings that only Java accepts, such as a plus sign or the digits of other scripts. */
    private static boolean isDigits(String text) {
        for (int i = text.startsWith("-") ? 1 : 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return true;
    }

    private boolean integer(Field field, long value, int tag, boolean always) throws IOException {
        return switch (field.type()) {
            case INT32, SFIXED32 -> value == (int) value && number(field, value, tag, always);
            case SINT32 -> value == (int) value && number(field, CodedOutputStream.encodeZigZag64(value), tag, always);
            case UINT32, FIXED32 -> value >>> Integer.SIZE == 0 && number(field, value, tag, always);
            case UINT64, FIXED64 -> value >= 0 && number(field, value, tag, always);
            case SINT64 -> number(field, CodedOutputStream.encodeZigZag64(value), tag, always);
            default -> number(field, value, tag, always);
        };
    }

    private boolean number(Field field, long bits, int tag, boolean always) throws IOException {
        if (bits == 0 && !always) {
            return true;
        } else if (tag != NO_TAG) {
            out.writeUInt32NoTag(tag);
        }
        switch (WireFormat.getTagWireType(field.tag())) {
            case WireFormat.WIRETYPE_FIXED32 -> out.writeFixed32NoTag((int) bits);
            case WireFormat.WIRETYPE_FIXED64 -> out.writeFixed64NoTag(bits);
            default -> out.writeUInt64NoTag(bits);
        }
        return true;
    }

    private boolean delimited(byte[] content, int tag, boolean always) throws IOException {
        if (content != null && (always || content.length > 0)) {
            out.writeUInt32NoTag(tag);
            out.writeByteArrayNoTag(content);
        }
        return content != null;
    }
}
