package io.braid.broker.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.avro.io.DecoderFactory;

/** An Avro schema. Serializers write a payload of the type {@code bytes} without its length. Immutable. */
final class AvroCodec implements Codec {
    /** The attributes that Avro already prints in a fixed order. */
    private static final Set<String> ORDERED = Set.of(
            "type", "name", "namespace", "doc", "fields", "symbols", "items", "values", "size", "default", "order");

    private final Schema root;
    private final List<Schema> referenced;
    private final Names names = new Names();

    AvroCodec(String text, Map<String, String> references) throws IOException {
        ParsingCost cost = new ParsingCost();
        cost.add(JsonTrees.schema(text));
        Schema.Parser parser = new Schema.Parser(names).setValidateDefaults(false);
        for (String reference : references.values().stream().distinct().toList()) {
            cost.add(JsonTrees.schema(reference));
            parser.parseInternal(reference); // parse() would resolve all earlier references again
        }
        this.referenced = List.copyOf(parser.getTypes().values());
        try {
            this.root = parser.parse(text);
        } catch (NullPointerException e) { // Avro's result for an unknown top-level name, and for some non-strings
            throw new SchemaException("the schema names an undefined type, or an attribute is not a string", e);
        }
    }

    /** Records an invalid name instead of failing, because other registries have accepted such names. */
    private static final class Names implements NameValidator {
        private Result result = OK;

        @Override
        public Result validate(String name) {
            result = result.isOK() ? UTF_VALIDATOR.validate(name) : result;
            return OK;
        }
    }

    /** Avro's parser traverses the schema once for each record type, and copies the namespace into every name. */
    private static final class ParsingCost {
        private long values;
        private int records;
        private int longestName;

        void add(JsonNode node) throws SchemaException {
            values++;
            records += node.has("fields") ? 1 : 0;
            longestName = Math.max(
                    longestName,
                    node.path("name").asText().length()
                            + node.path("namespace").asText().length());
            if (values * (records + longestName) > SchemaLimits.MAX_AVRO_PARSING_STEPS) {
                throw new SchemaException("the schema is too complex; use fewer record types or shorter names");
            }
            for (JsonNode child : node) {
                add(child);
            }
        }
    }

    @Override
    public void verify() throws SchemaException {
        if (!names.result.isOK()) {
            throw new SchemaException("the schema has an invalid name: " + names.result.getErrors());
        }
    }

    @Override
    @SuppressWarnings("deprecation") // no other method prints referenced types by name
    public String text(boolean normalize) throws IOException {
        String text = root.toString(referenced, false);
        Comparator<String> order = Comparator.comparing(key -> ORDERED.contains(key) ? "" : key);
        return normalize ? JsonTrees.sorted(JsonTrees.schema(text), order).toString() : text;
    }

    @Override
    public List<String> incompatibilities(Codec writer, WorkBudget budget) throws IOException {
        return AvroCompatibility.check(root, ((AvroCodec) writer).root, budget);
    }

    @Override
    public void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget) throws IOException {
        if (root.getType() != Schema.Type.BYTES) {
            new AvroValidator(payload, budget).validate(root);
        }
    }

    @Override
    public byte[] encode(String json, Optional<String> messageType) throws IOException {
        byte[] payload =
                AvroEncoder.encode(root, JsonTrees.withSignedZeros(json, false), WorkBudget.forBytes(json.length()));
        return root.getType() == Schema.Type.BYTES
                ? DecoderFactory.get()
                        .binaryDecoder(payload, null)
                        .readBytes(null)
                        .array()
                : payload;
    }

    @Override
    public String decode(Encoded data) throws IOException {
        return AvroDecoder.decode(root, data);
    }
}
