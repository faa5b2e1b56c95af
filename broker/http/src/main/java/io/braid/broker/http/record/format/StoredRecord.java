package io.braid.broker.http.record.format;

import io.braid.broker.reader.Fetched;
import io.braid.broker.schema.Decoded;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;

/**
 * A record as it appears in a response. Immutable.
 *
 * @param key empty for a null key; may be truncated
 * @param value empty for a null value; may be truncated
 * @param sizeBytes the size of the complete record
 * @param decodedKey empty unless the key was decoded with a schema, or could not be; likewise {@code decodedValue}
 * @param displayKey empty unless {@link RecordDisplay} converted the key; likewise {@code displayValue}
 */
public record StoredRecord(
        int partition,
        long offset,
        long timestampMs,
        Optional<Bytes> key,
        Optional<Bytes> value,
        List<Header> headers,
        int sizeBytes,
        Optional<Decoded> decodedKey,
        Optional<Decoded> decodedValue,
        Optional<Bytes> displayKey,
        Optional<Bytes> displayValue) {

    /** Copies and decodes a record, and then truncates its key, value and header values to {@code maxValue} bytes. */
    public static StoredRecord of(int partition, Record record, int maxValue, RecordDecoder decoder) {
        List<Header> headers = record.headers().length == 0 ? List.of() : new ArrayList<>();
        for (var header : record.headers()) {
            ByteBuffer bytes = header.value() == null ? null : ByteBuffer.wrap(header.value());
            headers.add(new Header(header.key(), Bytes.of(bytes, maxValue)));
        }
        ByteBuffer key = record.key();
        ByteBuffer value = record.value();
        return new StoredRecord(
                partition,
                record.offset(),
                record.timestamp(),
                Bytes.of(key, maxValue),
                Bytes.of(value, maxValue),
                headers,
                record.sizeInBytes(),
                decoder.key(record).map(decoded -> decoded.truncate(maxValue)),
                decoder.value(record).map(decoded -> decoded.truncate(maxValue)),
                decoder.display().key(key).flatMap(text -> Bytes.of(text, maxValue)),
                decoder.display().payload(value).flatMap(text -> Bytes.of(text, maxValue)));
    }

    /** Creates a placeholder for records that are too large to return. */
    public static StoredRecord large(int partition, long offset, long timestampMs, int sizeBytes) {
        Optional<Bytes> nothing = Optional.of(new Bytes(new byte[0], true));
        return new StoredRecord(
                partition,
                offset,
                timestampMs,
                Optional.empty(),
                nothing,
                List.of(),
                sizeBytes,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    record Header(String name, Optional<Bytes> value) {}

    /** A byte string that nobody may change, and whether it was truncated. */
    @SuppressWarnings("ArrayRecordComponent") // a buffer would be larger than most keys
    public record Bytes(byte[] array, boolean truncated) {
        /** Copies up to {@code max} bytes, so that the enclosing buffer can be released. Keeps an array that has nothing else. */
        public static Optional<Bytes> of(ByteBuffer bytes, int max) {
            if (bytes == null) {
                return Optional.empty();
            }
            int length = Math.min(bytes.remaining(), max);
            if (bytes.hasArray() && bytes.arrayOffset() == 0 && bytes.array().length == length) {
                return Optional.of(new Bytes(bytes.array(), false));
            }
            byte[] copy = new byte[length];
            bytes.get(bytes.position(), copy);
            return Optional.of(new Bytes(copy, copy.length < bytes.remaining()));
        }

        int size() {
            return array.length;
        }
    }

    public StoredRecord {
        headers = List.copyOf(headers);
    }

    /**
     * Returns this record, or a placeholder if its headers could make its JSON too large for a page or an event. Escaping at most doubles a value, but a
     * control character in a header name becomes six bytes.
     */
    public StoredRecord orPlaceholder() {
        return orPlaceholder(Fetched.MAX_BYTES);
    }

    StoredRecord orPlaceholder(long maxJsonBytes) {
        long nameChars = 0;
        for (Header header : headers) {
            nameChars += header.name().length();
        }
        return 2L * heldBytes() + 4 * nameChars > maxJsonBytes
                ? large(partition, offset, timestampMs, sizeBytes)
                : this;
    }

    /** Returns whether the key, the value or a header value is truncated. */
    boolean isTruncated() {
        for (Header header : headers) {
            if (isTruncated(header.value())) {
                return true;
            }
        }
        return isTruncated(key) || isTruncated(value);
    }

    private static boolean isTruncated(Optional<Bytes> bytes) {
        return bytes.isPresent() && bytes.get().truncated();
    }

    /** Estimates the heap size of the record. */
    public int heldBytes() {
        int bytes = 200 + size(key) + size(value) + size(displayKey) + size(displayValue);
        bytes += 2 * (chars(decodedKey) + chars(decodedValue));
        for (Header header : headers) {
            bytes += 200 + header.name().length() + size(header.value());
        }
        return bytes;
    }

    private static int size(Optional<Bytes> bytes) {
        return bytes.isPresent() ? bytes.get().size() : 0;
    }

    private static int chars(Optional<Decoded> decoded) {
        return decoded.isPresent() ? decoded.get().chars() : 0;
    }
}
