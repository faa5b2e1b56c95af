package io.braid.broker.fuzz;

import io.braid.protocol.FrameReadable;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.scan.RangeSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/** Writes one message that has the structure of a Kafka schema, with a mix of plausible and odd values. */
final class SchemaWriter {
    /** Long arrays end at this size of the message. */
    private static final int MAX_BYTES = 3 << 20;

    /** Braid's own tagged fields: the append condition and the view query. */
    private static final List<Integer> VENDOR_TAGS = List.of(10_010, 10_011);

    private final Choices choices;
    private final FieldValues values;
    private ByteWriter out = new ByteWriter();
    private int outerBytes;

    SchemaWriter(Choices choices, FieldValues values) {
        this.choices = choices;
        this.values = values;
    }

    byte[] write(Schema schema) {
        return separately(schema, "", "");
    }

    private byte[] separately(Type type, String parent, String name) {
        ByteWriter outer = out;
        outerBytes += outer.size();
        out = new ByteWriter();
        value(type, parent, name);
        byte[] bytes = out.toByteArray();
        out = outer;
        outerBytes -= outer.size();
        return bytes;
    }

    private void value(Type type, String parent, String name) {
        boolean absent =
                (choices.odd() && choices.oneIn(3)) ? choices.oneIn(2) : values.isAbsent(name, type.isNullable());
        boolean isNull = absent && type.isNullable();
        if (type instanceof Schema schema) {
            struct(schema, name, isNull);
        } else if (type instanceof TaggedFields tagged) {
            taggedFields(tagged, parent);
        } else if (type.isArray() && absent) {
            length(type instanceof CompactArrayOf, isNull ? -1 : 0);
        } else if (type.isArray() && values.isEmpty(name)) {
            length(type instanceof CompactArrayOf, 0);
        } else if (type.isArray()) {
            array(type, parent, name);
        } else {
            scalar(type.toString(), parent, name, isNull);
        }
    }

    private void struct(Schema schema, String name, boolean isNull) {
        if (schema.isNullable()) {
            out.writeByte(isNull ? -1 : 1);
        }
        if (!isNull) {
            for (BoundField field : schema.fields()) {
                value(field.def.type, name, field.def.name);
            }
        }
    }

    private void array(Type type, String parent, String name) {
        Type element = type.arrayElementType().orElseThrow();
        boolean odd = choices.odd();
        boolean duplicates = odd && choices.oneIn(2);
        int wanted = odd ? choices.size(duplicates ? 200_000 : 1000) : choices.pick(1, 1, 1, 2);
        List<byte[]> elements = new ArrayList<>();
        int start = outerBytes;
        do {
            byte[] next = duplicates && !elements.isEmpty() ? elements.get(0) : separately(element, parent, name);
            elements.add(next);
            outerBytes += next.length;
        } while (elements.size() < wanted && outerBytes + out.size() < MAX_BYTES);
        outerBytes = start;
        length(type instanceof CompactArrayOf, elements.size());
        elements.forEach(out::writeRaw);
    }

    private void taggedFields(TaggedFields tagged, String parent) {
        Map<Integer, byte[]> fields = new TreeMap<>();
        new TreeMap<>(tagged.fields()).forEach((tag, field) -> {
            if (choices.oneIn(4)) {
                fields.put(tag, separately(field.type, parent, field.name));
            }
        });
        if (choices.oneIn(parent.isEmpty() ? 8 : 200)) {
            ByteWriter ranges = new ByteWriter();
            ranges.writeVarint((int) choices.number(1, Integer.SIZE));
            ranges.writeUuid(values.topicId());
            RangeSet.range(0, (int) choices.number(1, Integer.SIZE)).write(ranges);
            fields.put(FrameReadable.RANGES_TAG, ranges.toByteArray());
        }
        if (choices.oneIn(parent.startsWith("partition") ? 8 : 60)) {
            int tag = choices.pick(VENDOR_TAGS);
            ByteWriter field = new ByteWriter();
            if (tag == VENDOR_TAGS.get(1)) {
                field.writeByte((int) choices.number(choices.below(2), Byte.SIZE));
                field.writeLong(choices.boundary(Long.SIZE));
            }
            field.writeLong(choices.boundary(Long.SIZE));
            fields.put(tag, choices.odd() ? Mutations.mutate(choices, field.toByteArray()) : field.toByteArray());
        }
        if (choices.oneIn(parent.startsWith("partition") ? 8 : 200)) {
            ByteWriter version = new ByteWriter();
            version.writeUuid(values.topicId());
            version.writeLong(choices.number(1, Long.SIZE));
            version.writeLong(choices.number(-1, Long.SIZE));
            version.writeLong(choices.number(-1, Long.SIZE));
            fields.put(KeyCondition.TAG, version.toByteArray());
        }
        out.writeVarint(fields.size());
        fields.forEach((tag, bytes) -> {
            out.writeVarint(tag);
            out.writeBytes(bytes);
        });
    }

    private void scalar(String type, String parent, String name, boolean isNull) {
        boolean compact = type.startsWith("COMPACT_");
        switch (type.replace("COMPACT_", "").replace("NULLABLE_", "")) {
            case "BOOLEAN" -> out.writeBoolean(values.bool(name));
            case "INT8" -> out.writeByte((int) choices.number(values.number(name), Byte.SIZE));
            case "INT16", "UINT16" -> out.writeInt16((short) choices.number(values.number(name), Short.SIZE));
            case "INT32", "UINT32" -> out.writeInt32((int) choices.number(values.number(name), Integer.SIZE));
            case "INT64" -> out.writeLong(choices.number(values.number(name), Long.SIZE));
            case "FLOAT64" ->
                out.writeLong(Double.doubleToLongBits(
                        choices.odd()
                                ? choices.pick(
                                        Double.NaN,
                                        Double.POSITIVE_INFINITY,
                                        Double.MAX_VALUE,
                                        Double.MIN_VALUE,
                                        -1.0,
                                        0.0,
                                        0.5)
                                : values.number(name)));
            case "UUID" ->
                out.writeUuid(
                        choices.odd()
                                ? new Uuid(choices.pick(0L, -1L), choices.boundary(Long.SIZE))
                                : values.topicId());
            case "STRING" ->
                string(compact, isNull ? null : OddStrings.encode(choices.string(values.string(parent, name))));
            case "BYTES" -> bytes(compact, isNull ? null : opaque(name));
            case "RECORDS" -> bytes(compact, isNull ? null : new Batches(choices, values).next());
            default -> throw new IllegalArgumentException("the fuzzer has no generator for the type " + type);
        }
    }

    private byte[] opaque(String name) {
        if (!choices.odd()) {
            return values.bytes(name);
        }
        return choices.oneIn(2)
                ? Mutations.mutate(choices, values.bytes(name))
                : choices.bytes(choices.size(1 << 20) - 1);
    }

    private void string(boolean compact, byte[] bytes) {
        if (compact) {
            bytes(true, bytes);
        } else if (bytes == null) {
            out.writeInt16((short) -1);
        } else {
            int length = Math.min(bytes.length, Short.MAX_VALUE);
            out.writeInt16((short) length);
            out.writeRaw(Arrays.copyOf(bytes, length));
        }
    }

    private void bytes(boolean compact, byte[] bytes) {
        length(compact, bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.writeRaw(bytes);
        }
    }

    private void length(boolean compact, int length) {
        if (compact) {
            out.writeVarint(length + 1);
        } else {
            out.writeInt32(length);
        }
    }
}
