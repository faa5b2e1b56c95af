package io.braid.broker.http.record.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.braid.broker.http.api.Query;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Converts keys and values that need no registry to readable text. A client cannot do this itself, because filters and truncation apply first. Immutable.
 *
 * @param payloads whether to extract the payload from the envelope of Kafka Connect's JsonConverter
 */
public record RecordDisplay(KeyFormat keys, boolean payloads) {
    public static final String KEY_AS = "keyAs";
    public static final String PAYLOAD = "payload";

    private static final Pattern ENVELOPE_START = Pattern.compile("\\s*\\{\\s*\"schema\"\\s*:\\s*[{n]");
    private static final int ENVELOPE_START_BYTES = 32;

    /** Numbers are big-endian, as Kafka's serializers write them. */
    public enum KeyFormat {
        TEXT,
        INTEGER,
        FLOAT
    }

    public static RecordDisplay of(Query query) {
        return new RecordDisplay(query.enumValue(KEY_AS, KeyFormat.TEXT), query.flag(PAYLOAD));
    }

    /** Returns a key as a number or payload in UTF-8, or empty if it is neither. */
    Optional<ByteBuffer> key(ByteBuffer key) {
        return key == null || keys == KeyFormat.TEXT
                ? payload(key)
                : number(key.slice()).map(UTF_8::encode).or(() -> payload(key));
    }

    private Optional<String> number(ByteBuffer key) {
        boolean integer = keys == KeyFormat.INTEGER;
        return switch (key.remaining()) {
            case Short.BYTES -> integer ? Optional.of(Short.toString(key.getShort())) : Optional.empty();
            case Integer.BYTES ->
                Optional.of(integer ? Integer.toString(key.getInt()) : Float.toString(key.getFloat()));
            case Long.BYTES -> Optional.of(integer ? Long.toString(key.getLong()) : Double.toString(key.getDouble()));
            default -> Optional.empty();
        };
    }

    /** Returns the payload's JSON as it was written, or empty unless the bytes are an object of only {@code schema} and {@code payload}. */
    Optional<ByteBuffer> payload(ByteBuffer bytes) {
        if (!payloads || bytes == null || !startsLikeEnvelope(bytes)) {
            return Optional.empty();
        }
        String text = UTF_8.decode(bytes.duplicate()).toString();
        try (JsonParser parser = ValueFormat.PARSERS.createParser(text)) {
            parser.nextToken();
            parser.nextValue();
            if (!"payload".equals(parser.skipChildren().nextFieldName())) {
                return Optional.empty();
            }
            parser.nextToken();
            int start = (int) parser.currentTokenLocation().getCharOffset();
            boolean complete = parser.skipChildren().nextToken() == JsonToken.END_OBJECT && parser.nextToken() == null;
            return complete
                    ? Optional.of(UTF_8.encode(
                            text.substring(start, text.lastIndexOf('}')).strip()))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    private static boolean startsLikeEnvelope(ByteBuffer bytes) {
        ByteBuffer start = bytes.slice(bytes.position(), Math.min(bytes.remaining(), ENVELOPE_START_BYTES));
        return ENVELOPE_START.matcher(UTF_8.decode(start)).lookingAt();
    }

    /** Returns whether a filter compares a key as it is stored. */
    public boolean showsStoredKeys() {
        return keys() == KeyFormat.TEXT && !payloads();
    }
}
