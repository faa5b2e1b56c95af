package io.braid.broker.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A JSON Schema. Its payloads are already JSON, so decoding only compacts them, and works even if the schema does not
 * compile. Immutable.
 */
final class JsonCodec implements Codec {
    /** Has no shared table of field names, which would retain the names found in records. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private final String text;
    private final CompiledJsonSchema compiled; // null after a failure
    private final String failure;

    JsonCodec(String text, Map<String, String> references) {
        CompiledJsonSchema schema = null;
        String reason = "";
        try {
            schema = SchemaFormat.JSON.guard(() -> new CompiledJsonSchema(text, references));
        } catch (SchemaException e) {
            reason = e.getMessage();
        }
        this.text = text;
        this.compiled = schema;
        this.failure = reason;
    }

    private CompiledJsonSchema compiled() throws SchemaException {
        if (compiled == null) {
            throw new SchemaException(failure);
        }
        return compiled;
    }

    @Override
    public void verify() throws IOException {
        compiled().verify();
    }

    @Override
    public int expandedBytes() {
        return compiled == null ? 0 : compiled.expandedBytes();
    }

    @Override
    public String text(boolean normalize) throws IOException {
        JsonNode tree = JsonTrees.schema(text);
        return (normalize ? JsonTrees.sorted(tree, Comparator.naturalOrder()) : tree).toString();
    }

    @Override
    public List<String> incompatibilities(Codec writer, WorkBudget budget) throws IOException {
        return JsonCompatibility.check(compiled(), ((JsonCodec) writer).compiled(), budget);
    }

    @Override
    public void validate(ByteBuffer payload, Optional<ByteBuffer> headerRest, WorkBudget budget) throws IOException {
        SchemaLimits.checkEncodedSize(payload.remaining());
        byte[] bytes = new byte[payload.remaining()];
        payload.get(payload.position(), bytes);
        String json = StrictUtf8.decode(bytes, "the payload");
        budget.spend(bytes.length / 16);
        compiled().validate(JsonTrees.payload(json), budget);
    }

    @Override
    public byte[] encode(String json, Optional<String> messageType) throws IOException {
        compiled().validate(JsonTrees.payload(json), WorkBudget.forBytes(json.length()));
        String compact = isCompact(json) ? json : compact(json, new StringWriter());
        byte[] payload = (JsonTrees.isLatin1(compact) ? compact : Json.escapeUnpairedSurrogates(compact))
                .getBytes(StandardCharsets.UTF_8);
        SchemaLimits.checkEncodedSize(payload.length);
        return payload;
    }

    @Override
    public String decode(Encoded data) throws IOException {
        return compact(StrictUtf8.decode(data.payloadBytes(), "the payload"), new BoundedText(data));
    }

    /** Returns true only if valid JSON is its own compact form, as most payloads are. */
    private static boolean isCompact(String json) {
        for (int at = 0; at < json.length(); at++) {
            char next = json.charAt(at);
            at = next == '"' ? json.indexOf('"', at + 1) : at;
            if (next <= ' ' || at < 0) {
                return false;
            }
        }
        return json.indexOf('\\') < 0;
    }

    /** Copies one JSON value to a writer that collects it, and returns the copy. Keeps every digit of the numbers. */
    static String compact(String json, Writer text) throws IOException {
        boolean unchanged = isCompact(json);
        try (JsonParser in = FACTORY.createParser(json);
                JsonGenerator out = unchanged ? null : FACTORY.createGenerator(text)) {
            do {
                JsonToken token = in.nextToken();
                if (token == null) {
                    throw new SchemaException("the payload is empty");
                } else if (in.getParsingContext().getNestingDepth() > SchemaLimits.MAX_DEPTH) {
                    throw SchemaException.tooDeep();
                } else if (!unchanged && token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else if (!unchanged) {
                    out.copyCurrentEvent(in);
                }
            } while (!in.getParsingContext().inRoot());
            if (in.nextToken() != null) {
                throw new SchemaException("the payload has more than one JSON value");
            }
        } catch (JsonProcessingException e) {
            throw JsonTrees.invalid("the payload", e);
        }
        return (unchanged ? text.append(json) : text).toString();
    }
}
