package io.braid.cli.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.braid.client.RecordHeader;
import io.braid.client.producer.ProducerRecord;
import io.braid.protocol.text.Utf8;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** Parses one line in the format of {@code braid consume --json} or {@code kcat -J}. Single use, on one thread. */
final class JsonLine {
    private static final JsonFactory PARSERS = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE) // the line reader limits the size
                    .build())
            .build();
    private static final String BASE64 = "Base64";
    private static final long NO_TIMESTAMP = -1;

    private static final Map<String, String> KCAT_NAMES = Map.of("payload", "value", "ts", "timestamp");
    private static final String NOT_UTF_8 =
            "is not UTF-8; convert the input, for example with iconv -f WINDOWS-1252 -t UTF-8, or use valueBase64 for binary data";
    private static final String INVALID_HEADERS =
            "has invalid headers; use a list such as [{\"name\":\"n\",\"value\":\"v\"}]";

    private final JsonParser in;
    private final String line;

    /** ISO 8859-1 if the line is not UTF-8. That preserves the binary data that kcat writes into strings. */
    private final Charset charset;

    private JsonLine(JsonParser in, String line, Charset charset) {
        this.in = in;
        this.line = line;
        this.charset = charset;
    }

    /**
     * Parses a record, whose topic is empty if the line names none. Returns empty for a blank line.
     *
     * @throws IllegalArgumentException with a message that continues "line N"
     */
    static Optional<ProducerRecord<byte[], byte[]>> parse(byte[] line) {
        Optional<String> decoded = Utf8.decode(ByteBuffer.wrap(line));
        boolean utf8 = decoded.isPresent();
        Charset charset = utf8 ? StandardCharsets.UTF_8 : StandardCharsets.ISO_8859_1;
        String text = decoded.map(Utf8::withoutMark).orElseGet(() -> new String(line, charset));
        try (JsonParser in = PARSERS.createParser(text)) {
            return in.nextToken() == null ? Optional.empty() : Optional.of(new JsonLine(in, text, charset).record());
        } catch (IOException e) {
            require(utf8, NOT_UTF_8);
            require(
                    !e.getMessage().contains(" surrogate"),
                    "has a name with an unpaired surrogate; remove it, or complete the pair");
            throw new IllegalArgumentException(
                    "is not valid JSON; write one complete object per line, as braid consume --json does", e);
        }
    }

    private ProducerRecord<byte[], byte[]> record() throws IOException {
        require(in.hasToken(JsonToken.START_OBJECT), "is not a JSON object such as {\"key\":\"k\",\"value\":\"v\"}");
        String topic = "";
        OptionalInt partition = OptionalInt.empty();
        OptionalLong timestampMs = OptionalLong.empty();
        byte[] key = null;
        byte[] value = null;
        List<RecordHeader> headers = List.of();
        Set<String> seen = new HashSet<>();
        for (String field = nextField(seen); field != null; field = nextField(seen)) {
            switch (field) {
                case "topic" -> topic = isNull() ? "" : text(field);
                case "partition" ->
                    partition = isNull() ? partition : OptionalInt.of((int) number(field, 0, Integer.MAX_VALUE));
                case "timestamp", "ts" -> timestampMs = timestamp();
                case "key", "keyBase64" -> key = bytes(field);
                case "value", "valueBase64", "payload" -> value = bytes(field);
                case "headers" -> headers = headers();
                case "offset", "tstype", "broker", "decodedKey", "decodedValue" -> in.skipChildren();
                default ->
                    throw unknown(field, "topic, partition, timestamp, key, keyBase64, value, valueBase64 and headers");
            }
        }
        require(
                charset.equals(StandardCharsets.UTF_8) || seen.contains("broker") || seen.contains("tstype"),
                NOT_UTF_8);
        require(in.nextToken() == null, "has more than one JSON value; write one object per line");
        require(seen.contains("value"), "has no value; add value or valueBase64, or \"value\":null for a tombstone");
        return new ProducerRecord<>(topic, partition, timestampMs, key, value, headers);
    }

    private List<RecordHeader> headers() throws IOException {
        List<RecordHeader> headers = new ArrayList<>();
        if (isNull()) {
            return headers;
        }
        if (in.hasToken(JsonToken.START_OBJECT)) {
            while (in.nextToken() != JsonToken.END_OBJECT) {
                addPair(headers);
            }
            return headers;
        }
        require(in.hasToken(JsonToken.START_ARRAY), INVALID_HEADERS);
        while (in.nextToken() != JsonToken.END_ARRAY) {
            if (in.hasToken(JsonToken.VALUE_STRING)) {
                addPair(headers);
            } else {
                headers.add(header());
            }
        }
        return headers;
    }

    /** Reads a header name that is followed by its value, or by a list of values. */
    private void addPair(List<RecordHeader> headers) throws IOException {
        String name = new String(headerName(in.getText()).getBytes(charset), StandardCharsets.UTF_8);
        require(in.nextToken() != JsonToken.END_ARRAY, INVALID_HEADERS);
        if (!in.hasToken(JsonToken.START_ARRAY)) {
            headers.add(new RecordHeader(name, bytes("value")));
            return;
        }
        while (in.nextToken() != JsonToken.END_ARRAY) {
            headers.add(new RecordHeader(name, bytes("value")));
        }
    }

    private RecordHeader header() throws IOException {
        require(in.hasToken(JsonToken.START_OBJECT), INVALID_HEADERS);
        String name = null;
        byte[] value = null;
        Set<String> seen = new HashSet<>();
        for (String field = nextField(seen); field != null; field = nextField(seen)) {
            switch (field) {
                case "name" -> name = headerName(text(field));
                case "value", "valueBase64" -> value = bytes(field);
                default -> throw unknown(field, "name, value and valueBase64 in a header");
            }
        }
        require(name != null, INVALID_HEADERS);
        return new RecordHeader(name, value);
    }

    private static String headerName(String name) {
        require(
                Utf8.findUnpairedSurrogate(name, 0) < 0,
                "has a header name with an unpaired surrogate; remove it, or complete the pair");
        return name;
    }

    /** Moves to the value of the next field and returns its name, or null at the end of the object. */
    private String nextField(Set<String> seen) throws IOException {
        String field = in.nextFieldName();
        if (field != null) {
            String plain = field.endsWith(BASE64)
                    ? field.substring(0, field.length() - BASE64.length())
                    : KCAT_NAMES.getOrDefault(field, field);
            if (!seen.add(plain)) {
                throw new IllegalArgumentException("has more than one " + plain + "; remove " + field);
            }
            in.nextToken();
        }
        return field;
    }

    private OptionalLong timestamp() throws IOException {
        long ms = isNull() ? NO_TIMESTAMP : number("timestamp", NO_TIMESTAMP, Long.MAX_VALUE);
        return ms == NO_TIMESTAMP ? OptionalLong.empty() : OptionalLong.of(ms);
    }

    private long number(String field, long min, long max) throws IOException {
        if (!in.hasToken(JsonToken.VALUE_NUMBER_INT)
                || in.getNumberType() == JsonParser.NumberType.BIG_INTEGER
                || in.getLongValue() < min
                || in.getLongValue() > max) {
            throw new IllegalArgumentException("has an invalid " + field + "; use an integer from 0 to " + max);
        }
        return in.getLongValue();
    }

    private String text(String field) throws IOException {
        if (!in.hasToken(JsonToken.VALUE_STRING)) {
            throw new IllegalArgumentException("has a " + field + " that is not a string; put it in quotes");
        }
        return in.getText();
    }

    private byte[] bytes(String field) throws IOException {
        if (isNull()) {
            return null;
        }
        String text = field.endsWith(BASE64) ? text(field) : content();
        if (field.endsWith(BASE64)) {
            try {
                return Base64.getDecoder().decode(text);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("has a " + field + " that is not base64", e);
            }
        }
        boolean encodable = charset.equals(StandardCharsets.UTF_8)
                ? Utf8.findUnpairedSurrogate(text, 0) < 0
                : charset.newEncoder().canEncode(text);
        if (!encodable) {
            throw new IllegalArgumentException(
                    "has a " + field + " with an unpaired surrogate; use " + field + BASE64 + " for binary data");
        }
        return text.getBytes(charset);
    }

    /** Returns the content of a string, or any other JSON value exactly as it is written. */
    private String content() throws IOException {
        if (!in.currentToken().isStructStart()) {
            return in.getText();
        }
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren();
        return line.substring(start, (int) in.currentLocation().getCharOffset());
    }

    private boolean isNull() {
        return in.hasToken(JsonToken.VALUE_NULL);
    }

    private static IllegalArgumentException unknown(String field, String known) {
        return new IllegalArgumentException("has the unknown field " + field + "; use " + known);
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
