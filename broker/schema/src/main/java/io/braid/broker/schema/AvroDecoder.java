package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.protocol.json.Json;
import java.io.EOFException;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryDecoder;
import org.apache.avro.io.DecoderFactory;

/**
 * Decodes Avro to plain JSON: only ambiguous unions are wrapped, bytes are base64, and logical types are readable.
 *
 * <p>It streams from Avro's decoder, because Avro's generic reader allocates by the lengths that a record declares.
 * Every value adds to the output, so the output limit also bounds the work.
 */
final class AvroDecoder {
    static final int MAX_DECIMAL_BYTES = 128;
    private static final int UUID_BYTES = 16;
    /** The characters of JSON per byte that the budget for comparing union branches assumes. */
    private static final long ASSUMED_EXPANSION = 4;

    private AvroDecoder() {}

    static String decode(Schema root, Encoded data) throws IOException {
        byte[] payload = data.payloadBytes();
        BinaryDecoder in = DecoderFactory.get().binaryDecoder(payload, null);
        BoundedText text = new BoundedText(data);
        try (JsonGenerator json = JsonCodec.FACTORY.createGenerator(text)) {
            Walk walk =
                    new Walk(in, json, text, payload.length, WorkBudget.forBytes(ASSUMED_EXPANSION * payload.length));
            if (root.getType() == Schema.Type.BYTES) { // serializers write such a payload without its length
                writeBytes(root, walk.bytes(payload.length), json);
            } else {
                walk.value(root);
            }
        } catch (EOFException e) {
            throw new SchemaException("the payload ends too early for the schema", e);
        }
        if (!in.isEnd()) {
            throw new SchemaException("the payload is longer than the schema describes");
        }
        return text.toString();
    }

    /** The traversal of one payload. */
    private record Walk(BinaryDecoder in, JsonGenerator out, BoundedText text, int payloadBytes, WorkBudget budget) {
        void value(Schema schema) throws IOException {
            if (out.getOutputContext().getNestingDepth() > SchemaLimits.MAX_DEPTH) {
                throw SchemaException.tooDeep();
            }
            switch (schema.getType()) {
                case RECORD -> {
                    out.writeStartObject();
                    for (Schema.Field field : schema.getFields()) {
                        out.writeFieldName(field.name());
                        value(field.schema());
                    }
                    out.writeEndObject();
                }
                case ARRAY -> array(schema.getElementType());
                case MAP -> map(schema.getValueType());
                case UNION -> union(schema, choose(schema.getTypes()));
                case ENUM -> out.writeString(choose(schema.getEnumSymbols()));
                case STRING -> out.writeString(string());
                case BYTES -> writeBytes(schema, bytes(in.readLong()), out);
                case FIXED -> writeBytes(schema, bytes(schema.getFixedSize()), out);
                case INT -> writeInteger(schema, in.readInt(), out);
                case LONG -> writeInteger(schema, in.readLong(), out);
                case FLOAT -> out.writeNumber(in.readFloat());
                case DOUBLE -> out.writeNumber(in.readDouble());
                case BOOLEAN -> out.writeBoolean(in.readBoolean());
                case NULL -> out.writeNull();
            }
        }

        private void union(Schema union, Schema branch) throws IOException {
            if (!AvroUnions.hasChoice(union)) {
                value(branch);
                return;
            }
            out.flush();
            // The generator writes a colon or comma together with the value that follows it.
            int start = text.length()
                    + (out.getOutputContext().inObject()
                                    || out.getOutputContext().getEntryCount() > 0
                            ? 1
                            : 0);
            value(branch);
            out.flush();
            Optional<String> wrapper = AvroUnions.wrapper(union, branch, () -> text.from(start), budget);
            if (wrapper.isPresent()) {
                text.wrap(start, "{" + Json.of(wrapper.get()) + ":", "}");
            }
        }

        private void array(Schema elements) throws IOException {
            out.writeStartArray();
            for (long left = in.readArrayStart(); left > 0; left = left > 1 ? left - 1 : in.arrayNext()) {
                value(elements);
            }
            out.writeEndArray();
        }

        private void map(Schema values) throws IOException {
            out.writeStartObject();
            for (long left = in.readMapStart(); left > 0; left = left > 1 ? left - 1 : in.mapNext()) {
                out.writeFieldName(string());
                value(values);
            }
            out.writeEndObject();
        }

        private <T> T choose(List<T> choices) throws IOException {
            int index = in.readInt();
            if (index < 0 || index >= choices.size()) {
                throw new SchemaException("the payload selects a union branch or enum symbol that the schema lacks");
            }
            return choices.get(index);
        }

        private String string() throws IOException {
            return StrictUtf8.decode(bytes(in.readLong()), "a string in the payload");
        }

        private byte[] bytes(long length) throws IOException {
            if (length < 0 || length > payloadBytes) {
                throw new EOFException();
            }
            byte[] bytes = new byte[(int) length];
            in.readFixed(bytes);
            return bytes;
        }
    }

    private static void writeBytes(Schema schema, byte[] bytes, JsonGenerator out) throws IOException {
        if (schema.getLogicalType() instanceof LogicalTypes.Decimal decimal
                && bytes.length > 0
                && bytes.length <= MAX_DECIMAL_BYTES) {
            out.writeNumber(new BigDecimal(new BigInteger(bytes), decimal.getScale()));
        } else if (logicalName(schema).equals("uuid") && bytes.length == UUID_BYTES) {
            ByteBuffer halves = ByteBuffer.wrap(bytes);
            out.writeString(new UUID(halves.getLong(), halves.getLong()).toString());
        } else {
            out.writeBinary(bytes);
        }
    }

    private static void writeInteger(Schema schema, long value, JsonGenerator out) throws IOException {
        String type = logicalName(schema);
        ChronoUnit unit = unit(type);
        if (type.equals("date")) {
            out.writeString(LocalDate.ofEpochDay(value).toString());
        } else if (type.startsWith("time-")
                && value >= 0
                && value < Duration.ofDays(1).dividedBy(unit.getDuration())) {
            out.writeString(DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(value, unit)));
        } else if (type.startsWith("timestamp-")) {
            out.writeString(Instant.EPOCH.plus(value, unit).toString());
        } else if (type.startsWith("local-timestamp-")) {
            out.writeString(DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                    LocalDateTime.ofInstant(Instant.EPOCH.plus(value, unit), ZoneOffset.UTC)));
        } else {
            out.writeNumber(value);
        }
    }

    static ChronoUnit unit(String logicalName) {
        return logicalName.endsWith("-millis")
                ? ChronoUnit.MILLIS
                : logicalName.endsWith("-micros") ? ChronoUnit.MICROS : ChronoUnit.NANOS;
    }

    static String logicalName(Schema schema) {
        return schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    }
}
