package io.braid.broker.http.record.write;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonParser.NumberType;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.braid.broker.config.key.RecordPart;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.JsonInput;
import io.braid.broker.http.api.Query;
import io.braid.broker.http.record.format.JsonText;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.IntFunction;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Parses the records of a request body. It copies keys and values from the body and builds no tree, so their structure costs no memory. Used by one thread. */
public final class RecordParser {
    public static final int MAX_RECORDS = 10_000;

    /** The limit for headers across all records of a request. */
    public static final int MAX_HEADERS = 100_000;

    private static final byte[] BINARY_START = "{\"base64\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_TIME_CHARS = 64;
    private static final int MAX_NAME_CHARS = 255;

    private final JsonParser parser;
    private final JsonText sent;
    private final long nowMs;
    private Encoder encoder;
    private int headerCount;
    private int lineCount;
    private int recordCount;
    private boolean sawBinary; // whether the current field has base64 data

    /** Converts the keys and values that the body gives as strings or JSON. */
    public interface Encoder {
        byte[] encode(RecordPart part, byte[] json, List<Header> headers, String path);

        /** Receives each record as the client has sent it. */
        default void onRecord(
                byte[] key, byte[] value, List<Header> headers, OptionalInt partition, OptionalLong timestampMs) {}
    }

    private interface Step<T> {
        T read(RecordParser reader) throws IOException;
    }

    private RecordParser(JsonParser parser, JsonText sent, long nowMs, Encoder encoder) {
        this.sent = sent;
        this.parser = parser;
        this.nowMs = nowMs;
        this.encoder = encoder;
    }

    /** Parses a single record or an object with a {@code records} array. Otherwise throws an {@link HttpError}. */
    public static List<NewRecord> parse(InputStream body, long nowMs, Encoder encoder) {
        return read(body, nowMs, encoder, RecordParser::body);
    }

    /** Parses newline-delimited JSON with one record per line. Otherwise throws an {@link HttpError}. */
    public static List<NewRecord> parseLines(InputStream body, long nowMs, Encoder encoder) {
        byte[] bytes = readAll(body);
        RecordParser[] reader = {null};
        List<NewRecord> records = JsonInput.lines(bytes, parser -> {
            if (reader[0] == null) {
                reader[0] = new RecordParser(parser, new JsonText(bytes), nowMs, encoder);
            }
            return reader[0].line();
        });
        if (records.isEmpty()) {
            throw HttpError.invalid("the body has no records; send one JSON object per line");
        }
        return records;
    }

    private NewRecord line() throws IOException {
        if (++lineCount > MAX_RECORDS) {
            throw HttpError.invalid(
                    "the body has more than " + MAX_RECORDS + " records; divide it into several requests");
        }
        parser.nextToken();
        return record("");
    }

    /** Parses a body whose only field is {@code key}. */
    public static byte[] parseKey(InputStream body, Encoder encoder) {
        return read(body, 0, encoder, reader -> reader.onlyField("key", ignored -> reader.key("key")));
    }

    /** Parses a body whose only field is the array {@code keys}. */
    public static List<byte[]> parseKeys(InputStream body, int max, Encoder encoder) {
        return read(body, 0, encoder, reader -> reader.onlyField("keys", ignored -> reader.keys(max)));
    }

    private static <T> T read(InputStream body, long nowMs, Encoder encoder, Step<T> step) {
        byte[] bytes = readAll(body);
        return JsonInput.stream(
                new ByteArrayInputStream(bytes),
                parser -> step.read(new RecordParser(parser, new JsonText(bytes), nowMs, encoder)));
    }

    private static byte[] readAll(InputStream body) {
        try {
            return body.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the body is in memory
        }
    }

    private <T> T onlyField(String name, JsonInput.ObjectReader<T> reader) throws IOException {
        T value = null;
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            if (!field.equals(name)) {
                throw HttpError.invalid("unknown field " + field + "; the body has only " + name);
            }
            if (value != null) {
                throw HttpError.invalid(name + " is specified more than once");
            }
            parser.nextToken();
            value = reader.read(parser);
        }
        if (value == null) {
            throw HttpError.invalid(name + " is missing");
        }
        return value;
    }

    private List<byte[]> keys(int max) throws IOException {
        List<byte[]> keys = new ArrayList<>();
        boolean isList = parser.isExpectedStartArrayToken();
        while (isList && parser.nextToken() != JsonToken.END_ARRAY && keys.size() <= max) {
            keys.add(key("keys[" + keys.size() + "]"));
        }
        if (keys.isEmpty() || keys.size() > max) {
            throw HttpError.invalid("keys must be an array of 1 to " + max + " keys");
        }
        return keys;
    }

    private byte[] key(String fieldPath) throws IOException {
        sawBinary = false;
        byte[] key = bytes(fieldPath);
        if (key == null) {
            throw HttpError.invalid(fieldPath + " is null, but records without a key are not indexed");
        }
        String path = fieldPath.equals("key") ? "" : fieldPath + ": the ";
        return sawBinary ? key : encoder.encode(RecordPart.KEY, key, List.of(), path);
    }

    private List<NewRecord> body() throws IOException {
        if (!"records".equals(parser.nextFieldName())) {
            return List.of(record(""));
        }
        parser.nextToken();
        List<NewRecord> records = records("records");
        if (records.isEmpty()) {
            throw invalidRecords("records");
        }
        if (parser.nextToken() != JsonToken.END_OBJECT) {
            throw HttpError.invalid("a body with records cannot also have " + parser.currentName());
        }
        return records;
    }

    private List<NewRecord> records(String fieldPath) throws IOException {
        if (!parser.isExpectedStartArrayToken()) {
            throw invalidRecords(fieldPath);
        }
        List<NewRecord> records = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            String where = fieldPath + "[" + records.size() + "]";
            if (!parser.isExpectedStartObjectToken()) {
                throw HttpError.invalid(where + " must be an object with a value");
            }
            parser.nextToken();
            records.add(record(where + "."));
            if (++recordCount > MAX_RECORDS) {
                throw invalidRecords(fieldPath);
            }
        }
        return records;
    }

    private static HttpError invalidRecords(String fieldPath) {
        return HttpError.invalid(fieldPath + " must be an array of 1 to " + MAX_RECORDS + " records"
                + (fieldPath.equals("records") ? "" : ", which is also the limit of the request"));
    }

    /**
     * Parses a body whose only field is the array {@code appends}.
     *
     * @param encoders returns the encoder of an element, given its index
     */
    public static List<AppendItem> parseAppends(InputStream body, long nowMs, IntFunction<Encoder> encoders) {
        return read(body, nowMs, null, reader -> reader.onlyField("appends", ignored -> reader.appends(encoders)));
    }

    private List<AppendItem> appends(IntFunction<Encoder> encoders) throws IOException {
        List<AppendItem> items = new ArrayList<>();
        boolean isList = parser.isExpectedStartArrayToken();
        while (isList && parser.nextToken() != JsonToken.END_ARRAY && items.size() <= KeyRequirement.MAX_KEYS) {
            encoder = encoders.apply(items.size());
            items.add(append("appends[" + items.size() + "]"));
        }
        if (items.isEmpty() || items.size() > KeyRequirement.MAX_KEYS) {
            throw HttpError.invalid("appends must be an array of 1 to " + KeyRequirement.MAX_KEYS + " objects");
        }
        return items;
    }

    private AppendItem append(String where) throws IOException {
        if (!parser.isExpectedStartObjectToken()) {
            throw HttpError.invalid(where + " must be an object with a topic and a key");
        }
        String topic = null;
        byte[] key = null;
        Optional<KeyVersion> ifVersion = Optional.empty();
        Optional<Boolean> ifExists = Optional.empty();
        OptionalLong lastErasure = OptionalLong.empty();
        List<NewRecord> records = List.of();
        Set<String> seen = new HashSet<>();
        String path = where + ".";
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = enterField(seen, path);
            boolean absent = parser.hasToken(JsonToken.VALUE_NULL);
            switch (name) {
                case "topic" -> topic = string(path + name);
                case "key" -> key = key(path + name);
                case "records" -> records = absent ? records : records(path + name);
                // A load can lack a version, and its null must not turn into an unconditional append.
                case "ifVersion" -> ifVersion = Optional.of(AppendItem.version(string(path + name), path + name));
                case "ifExists" -> ifExists = Optional.of(flag(path + name));
                case "ifLastErasure" -> lastErasure = OptionalLong.of(erasure(path + name));
                default ->
                    throw HttpError.invalid("unknown field " + path + name
                            + "; an append has ifExists, ifLastErasure, ifVersion, key, records and topic");
            }
        }
        return new AppendItem(topic, key, ifVersion, ifExists, lastErasure, records).checked(where);
    }

    private long erasure(String fieldPath) throws IOException {
        if (!parser.hasToken(JsonToken.VALUE_NUMBER_INT) || !parser.getText().matches("[0-9]{1,18}")) {
            throw HttpError.invalid(fieldPath + " must be the lastErasure of a history, or 0 if that has none");
        }
        return parser.getLongValue();
    }

    private String string(String fieldPath) throws IOException {
        if (!parser.hasToken(JsonToken.VALUE_STRING) || parser.getTextLength() > MAX_NAME_CHARS) {
            throw HttpError.invalid(fieldPath + " must be a string of at most " + MAX_NAME_CHARS + " characters");
        }
        return parser.getText();
    }

    private boolean flag(String fieldPath) throws IOException {
        if (!parser.currentToken().isBoolean()) {
            throw HttpError.invalid(fieldPath + " must be true or false");
        }
        return parser.getBooleanValue();
    }

    /** Parses one record. The parser must be at the first token after the opening brace. */
    private NewRecord record(String path) throws IOException {
        Set<String> binary = new HashSet<>();
        byte[] key = null;
        byte[] value = null;
        List<Header> headers = List.of();
        OptionalInt partition = OptionalInt.empty();
        OptionalLong timestampMs = OptionalLong.empty();
        Set<String> seen = new HashSet<>();
        for (; parser.hasToken(JsonToken.FIELD_NAME); parser.nextToken()) {
            String name = enterField(seen, path);
            sawBinary = false;
            switch (name) {
                case "key" -> key = bytes(path + name);
                case "value" -> value = bytes(path + name);
                case "headers" -> headers = headers(path + name);
                case "partition" -> partition = partition(path + name);
                case "timestamp" -> timestampMs = timestamp(path + name);
                default ->
                    throw HttpError.invalid("unknown field " + path + name
                            + "; a record has headers, key, partition, timestamp and value");
            }
            if (sawBinary) {
                binary.add(name);
            }
        }
        if (!seen.contains("value")) {
            throw HttpError.invalid(path + "value is missing; use null to write a tombstone");
        }
        encoder.onRecord(key, value, headers, partition, timestampMs);
        key = binary.contains("key") ? key : encoder.encode(RecordPart.KEY, key, headers, path);
        value = binary.contains("value") ? value : encoder.encode(RecordPart.VALUE, value, headers, path);
        return new NewRecord(
                partition, new SimpleRecord(timestampMs.orElse(nowMs), key, value, headers.toArray(Header[]::new)));
    }

    /** Moves from the name of a field to its value, and returns the name. */
    private String enterField(Set<String> seen, String path) throws IOException {
        String name = parser.currentName();
        if (!seen.add(name)) {
            throw HttpError.invalid(path + name + " is specified more than once");
        }
        parser.nextToken();
        return name;
    }

    private OptionalInt partition(String fieldPath) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return OptionalInt.empty();
        }
        if (!parser.isExpectedNumberIntToken()
                || parser.getNumberType() != NumberType.INT
                || parser.getIntValue() < 0) {
            throw HttpError.invalid(fieldPath + " must be an integer from 0 to " + Integer.MAX_VALUE);
        }
        return OptionalInt.of(parser.getIntValue());
    }

    private OptionalLong timestamp(String fieldPath) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return OptionalLong.empty();
        }
        boolean plausible = (parser.hasToken(JsonToken.VALUE_STRING) || parser.isExpectedNumberIntToken())
                && parser.getTextLength() <= MAX_TIME_CHARS;
        long timestampMs = plausible ? Query.time(parser.getText()) : -1;
        if (timestampMs < 0) {
            throw HttpError.invalid(fieldPath + " must be epoch milliseconds or a timestamp that is not before 1970");
        }
        return OptionalLong.of(timestampMs);
    }

    /** Accepts a list of objects with a name and a value, or an object of names and values. */
    private List<Header> headers(String fieldPath) throws IOException {
        List<Header> headers = new ArrayList<>();
        if (parser.isExpectedStartObjectToken()) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                headers.add(header(name, bytes(fieldPath)));
            }
        } else if (parser.isExpectedStartArrayToken()) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                headers.add(listedHeader(fieldPath));
            }
        } else if (!parser.hasToken(JsonToken.VALUE_NULL)) {
            throw HttpError.invalid(fieldPath + " must be an array or an object");
        }
        return headers;
    }

    private Header listedHeader(String fieldPath) throws IOException {
        String name = null;
        byte[] value = null;
        Set<String> seen = new HashSet<>();
        boolean valid = parser.isExpectedStartObjectToken();
        while (valid && parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = enterField(seen, fieldPath + ".");
            if (field.equals("value")) {
                value = bytes(fieldPath);
            } else if (field.equals("name") && parser.hasToken(JsonToken.VALUE_STRING)) {
                name = parser.getText();
            } else {
                valid = false;
            }
        }
        if (!valid || name == null) {
            throw HttpError.invalid(fieldPath + " must be objects with a name and a value");
        }
        return header(name, value);
    }

    private Header header(String name, byte[] value) {
        if (++headerCount > MAX_HEADERS) {
            throw HttpError.invalid(
                    "the records have more than " + MAX_HEADERS + " headers; send fewer in one request");
        }
        return new RecordHeader(name, value);
    }

    /**
     * Converts the current value: null stays null, a string becomes UTF-8, {@code {"base64": "..."}} is decoded, and
     * any other value keeps its text, without whitespace between tokens.
     */
    private byte[] bytes(String fieldPath) throws IOException {
        if (parser.hasToken(JsonToken.VALUE_NULL)) {
            return null;
        }
        if (!parser.currentToken().isStructStart()) {
            return text();
        }
        long start = parser.currentTokenLocation().getCharOffset();
        byte[] json =
                sent.compact(start, parser.skipChildren().currentLocation().getCharOffset());
        if (Arrays.mismatch(json, BINARY_START) != BINARY_START.length) {
            return json;
        }
        try (JsonParser object = ValueFormat.PARSERS.createParser(json)) {
            object.nextToken();
            object.nextValue();
            String base64 = object.getText();
            if (object.nextToken() != JsonToken.END_OBJECT) {
                return json;
            }
            sawBinary = true;
            return decode(base64, fieldPath);
        }
    }

    /** Encodes a long string in chunks, which avoids two temporary copies. */
    private byte[] text() throws IOException {
        if (parser.getTextLength() < 1 << 16) {
            return parser.getText().getBytes(StandardCharsets.UTF_8);
        }
        ByteArrayBuilder bytes = new ByteArrayBuilder();
        try (Writer out = new OutputStreamWriter(bytes, StandardCharsets.UTF_8)) {
            parser.getText(out);
        }
        return bytes.toByteArray();
    }

    private static byte[] decode(String base64, String fieldPath) {
        try {
            return Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid(
                    fieldPath + " is not valid base64; use A-Z, a-z, 0-9, + and /, with = only as padding");
        }
    }
}
