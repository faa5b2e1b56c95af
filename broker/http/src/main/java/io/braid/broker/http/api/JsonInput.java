package io.braid.broker.http.api;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.schema.SchemaLimits;
import io.braid.protocol.text.Utf8;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackReader;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Parses request bodies with bounded memory: records as a stream of tokens, and all other bodies as small trees. Stateless. */
public final class JsonInput {
    /** The limit for nested arrays and objects in any body. */
    public static final int MAX_DEPTH = 1000;

    /** The limit for names, values and brackets in a body that is parsed as a tree. */
    public static final int MAX_TREE_TOKENS = 2000;

    /** The limit for a string in a tree. It equals the limit of the Kafka protocol. */
    public static final int MAX_TREE_STRING_BYTES = Short.MAX_VALUE;

    /** A smaller body gets a smaller buffer, which would otherwise be a sixth of an append's garbage. */
    private static final int MAX_BUFFER_BYTES = 8 << 10;

    private static final JsonFactory STREAMS = factory(StreamReadConstraints.builder());

    private static final JsonFactory SCHEMAS = factory(StreamReadConstraints.builder()
            .maxTokenCount(MAX_TREE_TOKENS)
            .maxStringLength(2 * SchemaLimits.MAX_SCHEMA_BYTES)); // the registry explains a smaller excess

    private static final JsonMapper TREES = JsonMapper.builder(factory(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_TREE_TOKENS)
                    .maxStringLength(MAX_TREE_STRING_BYTES)))
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    /** Reads the object at the parser's current position, up to its closing brace. */
    @FunctionalInterface
    public interface ObjectReader<T> {
        T read(JsonParser parser) throws IOException;
    }

    private JsonInput() {}

    /** Creates a factory without a shared table of field names, which would retain the names that clients send. */
    private static JsonFactory factory(StreamReadConstraints.Builder limits) {
        return JsonFactory.builder()
                .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
                .streamReadConstraints(limits.maxNestingDepth(MAX_DEPTH).build())
                .build();
    }

    /** Parses a small JSON object, or throws an {@link HttpError}. */
    static ObjectNode tree(InputStream body) {
        ObjectNode tree = parse(TREES.getFactory(), body, parser -> TREES.<ObjectNode>readTree(parser));
        checkStrings(tree);
        return tree;
    }

    /** Like {@link #tree}, but allows strings that are as long as a schema. */
    public static ObjectNode schemaTree(InputStream body) {
        return parse(SCHEMAS, body, parser -> TREES.<ObjectNode>readTree(parser));
    }

    /** Passes a JSON object of any size to a reader, or throws an {@link HttpError}. */
    public static <T> T stream(InputStream body, ObjectReader<T> reader) {
        return parse(STREAMS, body, reader);
    }

    /** Passes each object of newline-delimited JSON to a reader, or throws an {@link HttpError} that names its line. */
    public static <T> List<T> lines(byte[] body, ObjectReader<T> reader) {
        List<T> results = new ArrayList<>();
        try (JsonParser parser = new WellFormedStrings(STREAMS.createParser(decoded(new ByteArrayInputStream(body))))) {
            int line = 0; // of the current object, or 0 between objects
            try {
                for (; parser.nextToken() != null; line = 0) {
                    line = parser.currentTokenLocation().getLineNr();
                    if (!parser.isExpectedStartObjectToken()) {
                        throw HttpError.invalid("each line must be a JSON object");
                    }
                    results.add(reader.read(parser));
                }
                return results;
            } catch (JacksonException e) {
                throw inLine(
                        line > 0 ? line : parser.currentLocation().getLineNr(),
                        JsonErrors.of(e, parser.getParsingContext()));
            } catch (HttpError e) {
                throw e.isRetriable() ? e : inLine(line, e);
            }
        } catch (IOException e) {
            ByteBuffer valid = ByteBuffer.wrap(body);
            var unused = Utf8.decode(valid);
            long breaks = IntStream.range(0, valid.position())
                    .filter(at -> body[at] == '\n')
                    .count();
            throw inLine(1 + breaks, JsonErrors.notUtf8());
        }
    }

    private static HttpError inLine(long line, HttpError error) {
        return new HttpError(error.status(), error.code(), "line " + line + ": " + error.getMessage());
    }

    private static <T> T parse(JsonFactory factory, InputStream body, ObjectReader<T> reader) {
        try (JsonParser parser = new WellFormedStrings(factory.createParser(decoded(body)))) {
            try {
                return read(parser, reader);
            } catch (JacksonException e) {
                throw JsonErrors.of(e, parser.getParsingContext());
            }
        } catch (NumberFormatException e) {
            throw HttpError.invalid("the body has a number whose exponent is out of range");
        } catch (IOException e) {
            throw JsonErrors.notUtf8();
        }
    }

    /** Decodes strictly, because Jackson would replace invalid bytes. A byte order mark becomes a space, which keeps the offsets. */
    private static Reader decoded(InputStream body) throws IOException {
        int bufferBytes = Math.min(body.available(), MAX_BUFFER_BYTES);
        PushbackReader text = new PushbackReader(
                Channels.newReader(Channels.newChannel(body), StandardCharsets.UTF_8.newDecoder(), bufferBytes));
        int first = text.read();
        text.unread(first < 0 || first == '\uFEFF' ? ' ' : first);
        return text;
    }

    private static <T> T read(JsonParser parser, ObjectReader<T> reader) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw HttpError.invalid("the body must be a JSON object");
        }
        T result = reader.read(parser);
        if (parser.nextToken() != null) {
            throw HttpError.invalid(
                    "the body has trailing content after the JSON object; for one record per line, set Content-Type: application/x-ndjson");
        }
        return result;
    }

    /** Checks the length of all strings in bytes, as Kafka's protocol does. The parser counts only characters. */
    private static void checkStrings(JsonNode node) {
        if (node.isTextual()) {
            checkString(node.textValue());
        }
        node.fieldNames().forEachRemaining(JsonInput::checkString);
        for (JsonNode child : node) {
            checkStrings(child);
        }
    }

    private static void checkString(String text) {
        if (text.getBytes(StandardCharsets.UTF_8).length > MAX_TREE_STRING_BYTES) {
            throw HttpError.invalid("the body has a string of more than " + MAX_TREE_STRING_BYTES + " bytes");
        }
    }
}
