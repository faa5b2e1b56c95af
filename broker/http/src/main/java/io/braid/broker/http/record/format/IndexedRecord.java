package io.braid.broker.http.record.format;

import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.protocol.keys.KeyRecord;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Presents a record from a read by key as a fetched one, for filters and decoders. Used by one thread at a time. */
public final class IndexedRecord implements Record {
    private final byte[] key;
    private final KeyRecord found;
    private final int headerCount;
    private Header[] headers; // decoded on first use

    /** @param key null for a record without a key */
    public IndexedRecord(byte[] key, KeyRecord found) {
        this.key = key;
        this.found = found;
        this.headerCount = ByteUtils.readVarint(ByteBuffer.wrap(found.encodedHeaders()));
    }

    public int partition() {
        return found.partition();
    }

    /** Returns whether a response can have only a placeholder for the record. */
    public boolean isTooLarge() {
        return found.sizeInBytes() > Fetched.MAX_BYTES || headerCount > FetchedRecordScan.MAX_HEADERS;
    }

    /** Decodes the record, and truncates its parts to {@code maxValue} bytes. */
    public StoredRecord stored(int maxValue, RecordDecoder decoder) {
        if (isTooLarge()) {
            return StoredRecord.large(partition(), offset(), timestamp(), sizeInBytes());
        }
        StoredRecord stored = StoredRecord.of(partition(), this, maxValue, decoder);
        // With headers, the JSON may be as large as that of the largest record without any.
        return headerCount == 0 ? stored : stored.orPlaceholder(2L * Fetched.MAX_BYTES);
    }

    @Override
    public Header[] headers() {
        if (headers == null) {
            headers = headerCount == 0 || isTooLarge()
                    ? EMPTY_HEADERS
                    : found.headers().toArray(EMPTY_HEADERS);
        }
        return headers;
    }

    @Override
    public long offset() {
        return found.offset();
    }

    @Override
    public int sequence() {
        return RecordBatch.NO_SEQUENCE;
    }

    @Override
    public int sizeInBytes() {
        return found.sizeInBytes();
    }

    @Override
    public long timestamp() {
        return found.timestampMs();
    }

    @Override
    public void ensureValid() {}

    @Override
    public int keySize() {
        return hasKey() ? key.length : -1;
    }

    @Override
    public boolean hasKey() {
        return key != null;
    }

    @Override
    public ByteBuffer key() {
        return hasKey() ? ByteBuffer.wrap(key) : null;
    }

    @Override
    public int valueSize() {
        return hasValue() ? found.value().length : -1;
    }

    @Override
    public boolean hasValue() {
        return found.value() != null;
    }

    @Override
    public ByteBuffer value() {
        return hasValue() ? ByteBuffer.wrap(found.value()) : null;
    }

    @Override
    public boolean hasMagic(byte magic) {
        return magic == RecordBatch.CURRENT_MAGIC_VALUE;
    }

    @Override
    public boolean isCompressed() {
        return false;
    }

    @Override
    public boolean hasTimestampType(TimestampType type) {
        return type == (found.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME);
    }
}
