package io.braid.broker.http.record.format;

import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Query;
import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.filter.FieldFilter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Selects records by key, by a substring of the value, by a header and by an expression. A key or value matches by its bytes or by its decoded JSON. Used by one thread at a time. */
public record RecordFilter(
        Optional<byte[]> key,
        boolean keyIsPrefix,
        Optional<ByteSearch> value,
        Optional<String> headerName,
        Optional<ByteSearch> headerValue,
        Optional<FieldFilter> where) {
    public static final String WHERE = "where";

    /** The flag that makes a trailing asterisk part of the key. */
    public static final String EXACT_KEY = "exactKey";

    /** Reads the query parameters {@code key}, {@code exactKey}, {@code value}, {@code header} and {@code where}. */
    public static RecordFilter of(Query query) {
        Optional<String> key = query.text("key");
        boolean begins =
                !query.flag(EXACT_KEY) && key.filter(text -> text.endsWith("*")).isPresent();
        Optional<String> header = query.text("header").filter(text -> !text.isEmpty());
        int colon = header.map(text -> text.indexOf(':')).orElse(-1);
        if (colon == 0) {
            throw HttpError.invalid("header=" + header.get() + " has no header name; use name or name:text");
        }
        return new RecordFilter(
                key.map(text -> bytes(begins ? text.substring(0, text.length() - 1) : text)),
                begins,
                query.text("value").filter(text -> !text.isEmpty()).map(text -> new ByteSearch(bytes(text))),
                header.map(text -> colon < 0 ? text : text.substring(0, colon)),
                header.filter(text -> colon > 0).map(text -> new ByteSearch(bytes(text.substring(colon + 1)))),
                expression(query).map(RecordFilter::compile));
    }

    public static Optional<String> expression(Query query) {
        return query.text(WHERE).filter(text -> !text.isBlank());
    }

    private static FieldFilter compile(String expression) {
        try {
            return new FieldFilter(expression);
        } catch (IllegalArgumentException e) {
            throw HttpError.invalid("invalid where=" + expression + ": " + e.getMessage());
        }
    }

    /** Returns the records for which the expression had no result since the previous call. */
    public Optional<FieldFilter.Unevaluated> drainUnevaluated() {
        return where.flatMap(FieldFilter::drainUnevaluated);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the key, unless the filter has none or only a prefix. */
    public Optional<byte[]> exactKey() {
        return keyIsPrefix ? Optional.empty() : key;
    }

    /** Returns whether the filter has no condition other than the key. */
    public boolean isOnlyKey() {
        return value.isEmpty() && headerName.isEmpty() && where.isEmpty();
    }

    public boolean matches(int partition, Record record, RecordDecoder decoder) {
        return matchesContent(record, decoder)
                && (where.isEmpty() || where.get().matches(input(partition, record, decoder)));
    }

    private boolean matchesContent(Record record, RecordDecoder decoder) {
        return (headerName.isEmpty() || matchesHeader(record))
                && (key.isEmpty()
                        || matchesKey(record.key())
                        || decoder.display()
                                .key(record.key())
                                .filter(this::matchesKey)
                                .isPresent()
                        || (decoder.mayDecodeTo(key.get()) && matchesKey(text(json(decoder.key(record))))))
                && (value.isEmpty()
                        || matchesPayload(record, decoder.display())
                        || matchesValue(json(decoder.value(record))));
    }

    private static FieldFilter.Input input(int partition, Record record, RecordDecoder decoder) {
        assert !decoder.isOnLoop() : "an expression must not run on an event loop";
        return new FieldFilter.Input(
                partition,
                record.offset(),
                record.timestamp(),
                () -> decoder.display()
                        .key(record.key())
                        .map(shown -> new FieldFilter.Part(shown, Optional.empty()))
                        .orElseGet(() -> new FieldFilter.Part(record.key(), decoder.key(record))),
                () -> new FieldFilter.Part(
                        decoder.display().payload(record.value()).orElse(record.value()), decoder.value(record)),
                () -> List.of(record.headers()));
    }

    private static ByteBuffer json(Optional<Decoded> decoded) {
        return decoded.flatMap(Decoded::json)
                .map(json -> ByteBuffer.wrap(bytes(json)))
                .orElse(null);
    }

    /** Returns the content of a JSON string, and any other JSON or null unchanged. */
    private static ByteBuffer text(ByteBuffer json) {
        if (json == null || json.get(0) != '"') {
            return json;
        }
        ByteBuffer quoted = JsonText.unescape(json);
        return quoted.slice(1, quoted.limit() - 2);
    }

    private boolean matchesKey(ByteBuffer bytes) {
        byte[] wanted = key.get();
        return bytes != null
                && (keyIsPrefix ? bytes.remaining() >= wanted.length : bytes.remaining() == wanted.length)
                && isAt(bytes, bytes.position(), wanted);
    }

    private boolean matchesValue(ByteBuffer bytes) {
        return bytes != null && occurs(value.get(), bytes);
    }

    /** Many producers escape all characters beyond ASCII in JSON. */
    @SuppressWarnings("ReferenceEquality") // the same buffer has no escapes
    private static boolean occurs(ByteSearch wanted, ByteBuffer bytes) {
        if (wanted.occursIn(bytes)) {
            return true;
        }
        ByteBuffer unescaped = JsonText.unescape(bytes);
        return unescaped != bytes && wanted.occursIn(unescaped);
    }

    /** Ignores the schema in an envelope, which would match in every record. */
    private boolean matchesPayload(Record record, RecordDisplay display) {
        return matchesValue(record.value())
                && display.payload(record.value()).map(this::matchesValue).orElse(true);
    }

    private boolean matchesHeader(Record record) {
        for (Header header : record.headers()) {
            if (header.key().equals(headerName.get())
                    && (headerValue.isEmpty()
                            || (header.value() != null
                                    && occurs(headerValue.get(), ByteBuffer.wrap(header.value()))))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAt(ByteBuffer in, int at, byte[] wanted) {
        for (int i = 0; i < wanted.length; i++) {
            if (in.get(at + i) != wanted[i]) {
                return false;
            }
        }
        return true;
    }
}
