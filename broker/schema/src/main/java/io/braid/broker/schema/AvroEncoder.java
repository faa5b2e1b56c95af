package io.braid.broker.schema;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.avro.AvroTypeException;
import org.apache.avro.Conversions;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.internal.Accessor;

/** Converts one plain JSON value to Avro, as the inverse of {@link AvroDecoder}. Confined to one thread. */
final class AvroEncoder {
    private static final Set<String> NON_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private final ByteArrayBuilder bytes = new ByteArrayBuilder(256); // takes no lock for each byte
    private final BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
    private final WorkBudget budget;
    private final boolean inDefault; // schemas write default bytes as ISO 8859-1, and ignore logical types

    private AvroEncoder(WorkBudget budget, boolean inDefault) {
        this.budget = budget;
        this.inDefault = inDefault;
    }

    static byte[] encode(Schema schema, JsonNode json, WorkBudget budget) throws IOException {
        return new AvroEncoder(budget, false).toBytes(schema, json, 0);
    }

    /** Returns whether a value can be encoded. Throws if the budget is exhausted. */
    static boolean accepts(Schema schema, JsonNode json, WorkBudget budget) throws IOException {
        try {
            encode(schema, json, budget);
            return true;
        } catch (SchemaException e) {
            budget.spend(10);
            return false;
        }
    }

    static byte[] encodeDefault(Schema.Field field, WorkBudget budget, int depth) throws IOException {
        if (!field.hasDefaultValue()) {
            throw new SchemaException("the field is missing and has no default");
        }
        try {
            return new AvroEncoder(budget, true).toBytes(field.schema(), Accessor.defaultValue(field), depth);
        } catch (SchemaException e) {
            throw new SchemaException("the field is missing and its default is invalid: " + e.getMessage(), e);
        }
    }

    private byte[] toBytes(Schema schema, JsonNode json, int depth) throws IOException {
        value(schema, json, depth);
        budget.spend(bytes.size() / 32);
        return bytes.toByteArray();
    }

    private void value(Schema schema, JsonNode json, int depth) throws IOException {
        if (depth > SchemaLimits.MAX_DEPTH) {
            throw SchemaException.tooDeep();
        }
        budget.spend(json.isContainerNode() ? 1 + json.size() : JsonTrees.weight(json));
        if (!fits(schema, json)) {
            throw new SchemaException(mismatch(schema, json));
        }
        try {
            switch (schema.getType()) {
                case RECORD -> fields(schema, json, depth + 1);
                case ARRAY, MAP -> block(schema, json, depth + 1);
                case UNION -> union(schema, json, depth);
                case ENUM -> out.writeEnum(schema.getEnumOrdinal(json.textValue()));
                case STRING -> out.writeString(json.textValue());
                case BYTES -> out.writeBytes(binary(schema, json));
                case FIXED -> out.writeFixed(binary(schema, json));
                case INT -> out.writeInt(Math.toIntExact(integer(schema, json)));
                case LONG -> out.writeLong(integer(schema, json));
                case FLOAT -> out.writeFloat(Float.parseFloat(json.asText()));
                case DOUBLE ->
                    out.writeDouble(json.isNumber() ? json.doubleValue() : Double.parseDouble(json.asText()));
                case BOOLEAN -> out.writeBoolean(json.booleanValue());
                case NULL -> {}
            }
        } catch (ArithmeticException | DateTimeException | IllegalArgumentException | AvroTypeException e) {
            budget.spend(100); // for the stack trace
            throw new SchemaException(mismatch(schema, json) + " (" + e.getMessage() + ")", e);
        }
        SchemaLimits.checkEncodedSize(bytes.size());
    }

    private boolean fits(Schema schema, JsonNode json) {
        String logical = inDefault ? "" : AvroDecoder.logicalName(schema);
        return switch (schema.getType()) {
            case RECORD, MAP -> json.isObject();
            case ARRAY -> json.isArray();
            case UNION -> true;
            case ENUM -> json.isTextual() && schema.hasEnumSymbol(json.textValue());
            case STRING -> json.isTextual();
            case BYTES, FIXED -> logical.equals("decimal") ? json.isNumber() : json.isTextual();
            case INT, LONG -> json.isNumber() || (json.isTextual() && !logical.isEmpty());
            case FLOAT -> json.isNumber() ? Float.isFinite(json.floatValue()) : NON_FINITE.contains(json.asText());
            case DOUBLE -> json.isNumber() ? Double.isFinite(json.doubleValue()) : NON_FINITE.contains(json.asText());
            case BOOLEAN -> json.isBoolean();
            case NULL -> json.isNull();
        };
    }

    private static String mismatch(Schema schema, JsonNode json) {
        return "expected " + describe(schema) + ", but found " + JsonTrees.describe(json);
    }

    static String describe(Schema schema) {
        return switch (schema.getType()) {
            case UNION ->
                schema.getTypes().stream().limit(10).map(AvroEncoder::describe).collect(Collectors.joining(" or "));
            case RECORD, ENUM, FIXED -> schema.getType().getName() + " " + schema.getFullName();
            default -> schema.getLogicalType() == null ? schema.getName() : AvroDecoder.logicalName(schema);
        };
    }

    private void fields(Schema record, JsonNode json, int depth) throws IOException {
        List<Schema.Field> fields = record.getFields();
        JsonNode[] values = new JsonNode[fields.size()];
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            Schema.Field field = record.getField(property.getKey());
            if (field != null) {
                values[field.pos()] = property.getValue();
            } else if (!inDefault) {
                throw new SchemaException(describe(record) + " has no such field").inField(property.getKey());
            }
        }
        budget.spend(values.length / 32);
        for (int i = 0; i < values.length; i++) {
            Schema.Field field = fields.get(i);
            try {
                if (values[i] != null) {
                    value(field.schema(), values[i], depth);
                } else {
                    out.writeFixed(encodeDefault(field, budget, depth));
                    SchemaLimits.checkEncodedSize(bytes.size());
                }
            } catch (SchemaException e) {
                throw e.inField(field.name());
            }
        }
    }

    private void block(Schema schema, JsonNode json, int depth) throws IOException {
        out.setItemCount(json.size());
        for (Map.Entry<String, JsonNode> entry : json.properties()) {
            try {
                budget.spend(entry.getKey().length() / 32);
                out.writeString(entry.getKey());
                value(schema.getValueType(), entry.getValue(), depth);
            } catch (SchemaException e) {
                throw e.inField(entry.getKey());
            }
        }
        for (int i = 0; json.has(i); i++) {
            try {
                value(schema.getElementType(), json.get(i), depth);
            } catch (SchemaException e) {
                throw e.inElement(i);
            }
        }
        out.writeLong(0);
    }

    /** Selects a branch by the rules of {@link AvroUnions}. */
    private void union(Schema union, JsonNode json, int depth) throws IOException {
        budget.spend(union.getTypes().size());
        Optional<Integer> marked = inDefault ? Optional.empty() : AvroUnions.marked(union, json);
        List<Schema> branches = new ArrayList<>();
        for (Schema branch : union.getTypes()) {
            if (marked.isEmpty() && fits(branch, json)) {
                branches.add(branch);
            }
        }
        if (branches.size() == 1 && !json.isObject()) { // the usual case, in which no other attempt can follow
            out.writeIndex(union.getIndexNamed(branches.get(0).getFullName()));
            value(branches.get(0), json, depth);
            return;
        }
        branches.sort(AvroUnions.order(union, json));
        SchemaException failure = null;
        for (Schema branch : branches) {
            try {
                byte[] encoded = new AvroEncoder(budget, inDefault).toBytes(branch, json, depth);
                out.writeIndex(union.getIndexNamed(branch.getFullName()));
                out.writeFixed(encoded);
                return;
            } catch (SchemaException e) {
                budget.spend(10);
                failure = e;
            }
        }
        Integer named = inDefault
                ? null
                : marked.or(() -> AvroUnions.onlyKey(json).map(union::getIndexNamed))
                        .orElse(null);
        if (named == null) {
            throw branches.size() == 1 ? failure : new SchemaException(mismatch(union, json));
        }
        out.writeIndex(named);
        value(union.getTypes().get(named), json.elements().next(), depth);
    }

    private byte[] binary(Schema schema, JsonNode json) throws SchemaException {
        boolean fixed = schema.getType() == Schema.Type.FIXED;
        if (!inDefault && schema.getLogicalType() instanceof LogicalTypes.Decimal decimal) {
            if (Math.max(decimal.getScale(), fixed ? schema.getFixedSize() : 0) > AvroDecoder.MAX_DECIMAL_BYTES) {
                throw new SchemaException("the decimal's scale or size exceeds " + AvroDecoder.MAX_DECIMAL_BYTES);
            }
            Conversions.DecimalConversion conversion = new Conversions.DecimalConversion();
            return fixed
                    ? conversion.toFixed(json.decimalValue(), schema, decimal).bytes()
                    : conversion.toBytes(json.decimalValue(), schema, decimal).array();
        }
        byte[] value;
        if (inDefault) {
            value = json.textValue().getBytes(StandardCharsets.ISO_8859_1);
        } else if (AvroDecoder.logicalName(schema).equals("uuid")) {
            value = HexFormat.of().parseHex(json.textValue().replace("-", ""));
        } else {
            value = Base64.getDecoder().decode(json.textValue());
        }
        if (fixed && value.length != schema.getFixedSize()) {
            throw new SchemaException("expected " + schema.getFixedSize() + " bytes, but found " + value.length);
        }
        return value;
    }

    /** Converts a number, date or time without rounding. */
    private static long integer(Schema schema, JsonNode json) {
        String type = AvroDecoder.logicalName(schema);
        if (json.isInt() || json.isLong()) {
            return json.longValue();
        } else if (json.isNumber()) {
            return json.decimalValue().longValueExact();
        } else if (type.equals("date")) {
            return LocalDate.parse(json.textValue()).toEpochDay();
        }
        Instant time;
        if (type.startsWith("time-")) {
            time = Instant.EPOCH.plusNanos(LocalTime.parse(json.textValue()).toNanoOfDay());
        } else if (type.startsWith("local-")) {
            time = LocalDateTime.parse(json.textValue()).toInstant(ZoneOffset.UTC);
        } else {
            time = Instant.parse(json.textValue());
        }
        long unitsPerSecond =
                Duration.ofSeconds(1).dividedBy(AvroDecoder.unit(type).getDuration());
        return BigDecimal.valueOf(time.getEpochSecond())
                .add(BigDecimal.valueOf(time.getNano(), 9))
                .multiply(BigDecimal.valueOf(unitsPerSecond))
                .longValueExact();
    }
}
