package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.node.ValueNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;

/** Reads untrusted JSON into trees of bounded size, with exact numbers. */
final class JsonTrees {
    private static final ObjectReader SCHEMAS =
            reader(SchemaLimits.MAX_SCHEMA_DEPTH).with(JsonReadFeature.ALLOW_JAVA_COMMENTS);
    /** Rejects duplicate keys, because a consumer could read the value that was not validated. */
    private static final ObjectReader PAYLOADS =
            reader(SchemaLimits.MAX_DEPTH).with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

    private static final ObjectReader WITH_DUPLICATE_KEYS = reader(SchemaLimits.MAX_DEPTH);

    private JsonTrees() {}

    private static ObjectReader reader(int maxDepth) {
        JsonFactory factory = JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(maxDepth)
                        .maxTokenCount(SchemaLimits.MAX_JSON_TOKENS)
                        .build())
                .build();
        return JsonMapper.builder(factory)
                .nodeFactory(new BoundedNumbers())
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                .build()
                .readerFor(JsonNode.class);
    }

    /** Rejects numbers such as 1e999999999, which arithmetic would expand to all their digits. */
    private static final class BoundedNumbers extends JsonNodeFactory {
        private static final long serialVersionUID = 1L;
        private static final int MAX_SCALE = 400;

        @Override
        public ValueNode numberNode(BigDecimal number) {
            if (Math.abs((long) number.scale()) > MAX_SCALE) {
                throw new IllegalArgumentException("the exponent of " + number + " exceeds " + MAX_SCALE);
            }
            return super.numberNode(number);
        }
    }

    static JsonNode schema(String text) throws IOException {
        return read(SCHEMAS, "the schema", SCHEMAS.createParser(text));
    }

    static JsonNode payload(String text) throws IOException {
        return read(PAYLOADS, "the payload", PAYLOADS.createParser(text));
    }

    /** Reads a payload for a binary format. Each -0.0 becomes a double, because a BigDecimal would lose the sign. */
    static JsonNode withSignedZeros(String text, boolean allowDuplicateKeys) throws IOException {
        ObjectReader reader = allowDuplicateKeys ? WITH_DUPLICATE_KEYS : PAYLOADS;
        JsonParser in = reader.createParser(text);
        JsonNode tree = read(reader, "the payload", text.contains("-0") ? new SignedZeros(in) : in);
        if (text.contains("\\u") || !isLatin1(text)) {
            Surrogates.reject(tree);
        }
        return tree;
    }

    private static final class SignedZeros extends JsonParserDelegate {
        SignedZeros(JsonParser in) {
            super(in);
        }

        @Override
        public boolean isNaN() throws IOException { // Jackson's test for numbers that a BigDecimal cannot hold
            return getText().startsWith("-0") && new BigDecimal(getText()).signum() == 0;
        }
    }

    /** Uses only intrinsics, which are many times as fast as a loop until C2 has compiled it. */
    static boolean isLatin1(String text) {
        return new String(text.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.ISO_8859_1).equals(text);
    }

    /** Compares two schemas, ignoring the order of keys and the spelling of numbers. */
    static boolean equivalent(String one, String other) throws IOException {
        Comparator<JsonNode> values = (a, b) ->
                a.isNumber() && b.isNumber() ? a.decimalValue().compareTo(b.decimalValue()) : a.equals(b) ? 0 : 1;
        return schema(one).equals(values, schema(other));
    }

    private static JsonNode read(ObjectReader reader, String source, JsonParser in) throws IOException {
        try (in) {
            if (in.nextToken() == null) {
                throw new SchemaException(source + " is empty");
            }
            JsonNode tree = reader.readValue(in);
            if (in.nextToken() != null) {
                throw new SchemaException(source + " has more than one JSON value");
            }
            return tree;
        } catch (JsonProcessingException e) {
            throw invalid(source, e);
        }
    }

    static SchemaException invalid(String source, JsonProcessingException cause) {
        if (cause instanceof StreamConstraintsException) {
            return new SchemaException(
                    source + " is too large: " + cause.getOriginalMessage().replaceAll(", from `.*`", ""), cause);
        }
        JsonLocation at = cause.getLocation() == null ? JsonLocation.NA : cause.getLocation();
        // Cuts the parts of the message that name Jackson's settings.
        String reason = cause.getOriginalMessage().split(" for `|: enable `| \\((start marker|for |not recog)", 2)[0];
        return new SchemaException(
                String.format(
                        Locale.ROOT,
                        "%s is not valid JSON at line %d, column %d: %s",
                        source,
                        at.getLineNr(),
                        at.getColumnNr(),
                        reason),
                cause);
    }

    /** Returns a copy in which the keys of all objects are sorted. Keys that compare as equal keep their order. */
    static JsonNode sorted(JsonNode node, Comparator<String> order) {
        if (node instanceof ObjectNode object) {
            ObjectNode copy = object.objectNode();
            node.propertyStream()
                    .sorted(Map.Entry.comparingByKey(order))
                    .toList()
                    .forEach(entry -> copy.set(entry.getKey(), sorted(entry.getValue(), order)));
            return copy;
        } else if (node instanceof ArrayNode array) {
            ArrayNode copy = array.arrayNode();
            node.forEach(element -> copy.add(sorted(element, order)));
            return copy;
        }
        return node;
    }

    /** Returns the steps needed to compare or hash a tree. */
    static long weight(JsonNode node) {
        if (node instanceof TextNode) {
            return 1L + node.textValue().length() / 32;
        } else if (node instanceof DecimalNode || node instanceof BigIntegerNode) {
            BigDecimal number = node.decimalValue();
            return 1L + (number.precision() + Math.abs(number.scale())) / 4;
        } else if (node instanceof ValueNode) {
            return 1;
        }
        long weight = 1;
        for (Map.Entry<String, JsonNode> property : node.properties()) {
            weight += property.getKey().length() / 32;
        }
        for (JsonNode child : node) {
            weight += weight(child);
        }
        return weight;
    }

    /** Describes a value briefly for an error message. */
    static String describe(JsonNode value) {
        if (value.isContainerNode()) {
            return value.isArray() ? "an array" : "an object";
        }
        String text = SchemaException.shorten(value.asText(), 60);
        return value.isTextual() ? '"' + text + '"' : text;
    }
}
