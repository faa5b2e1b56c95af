package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.core.DeadLetterBatch;
import io.braid.protocol.records.RecordStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Builds a batch of dead letters with the headers of KIP-1191. It always has one letter per record, even if the record has
 * been deleted, because a resend must use the same sequence numbers. Used by one thread.
 */
public final class DeadLetterRecords {
    /** The forms of a batch, from the first choice to the smallest. */
    public enum Form {
        PLAIN,
        COMPRESSED,
        WITHOUT_COPIES
    }

    private static final String PREFIX = "__dlq.errors.";
    private static final long MAX_COPIED_BYTES =
            Math.min(32 << 20, Runtime.getRuntime().maxMemory() / 128);
    /** The heap size of a header without its key and value. */
    private static final int HEADER_BYTES = 128;

    /** A dead letter under construction. */
    private static final class Letter {
        final List<Header> headers = new ArrayList<>();
        String topic;
        int partition;
        long offset;
        int deliveryCount;
        String message;
        String note;
        byte[] key;
        byte[] value;
    }

    private final QueueLog log;
    private final DeadLetterBatch batch;
    private final Form form;
    private final Map<Long, Letter> letters = new LinkedHashMap<>();
    private long bytesLeft;

    public DeadLetterRecords(QueueLog log, DeadLetterBatch batch, Form form) {
        this.log = log;
        this.batch = batch;
        this.form = form;
        bytesLeft = form == Form.WITHOUT_COPIES ? 0 : MAX_COPIED_BYTES;
    }

    public ByteBuffer build(String group, long nowMs) throws IOException {
        batch.letters().forEach(this::prepare);
        if (batch.copiesRecords() || log.topic.isView()) {
            log.forEachRecord(select(any -> true), this::copy);
        }
        log.forEachRecord(
                select(some -> some.cause() == DeadLetterBatch.Cause.INVALID_DELAY), (offset, source, record) -> {
                    record.skipField();
                    DelayHeader header = DelayHeader.read(record);
                    if (header != null) {
                        letters.get(offset).message = header.problem(record.timestamp());
                    }
                });
        SimpleRecord[] records = letters.values().stream()
                .map(letter -> toRecord(letter, group, nowMs))
                .toArray(SimpleRecord[]::new);
        Compression compression =
                form == Form.PLAIN ? Compression.NONE : Compression.gzip().build();
        return MemoryRecords.withIdempotentRecords(
                        compression,
                        batch.destination().producerId(),
                        (short) 0,
                        batch.destination().sequence(),
                        records)
                .buffer();
    }

    private Selection select(Predicate<DeadLetterBatch.Letters> filter) {
        return new Selection(batch.letters().stream()
                .filter(filter)
                .map(DeadLetterBatch.Letters::range)
                .toList());
    }

    private void prepare(DeadLetterBatch.Letters some) {
        for (long offset = some.range().firstOffset(); offset <= some.range().lastOffset(); offset++) {
            Letter letter = new Letter();
            letter.topic = log.topic.name();
            letter.partition = log.partition;
            letter.offset = offset;
            letter.deliveryCount = some.range().deliveryCount();
            letter.message = switch (some.cause()) {
                case OUT_OF_ATTEMPTS -> "The record reached share.delivery.count.limit.";
                case INVALID_DELAY -> "The record has an invalid delay header.";
                case REJECTED, NONE -> "A consumer rejected the record.";
            };
            letter.note = batch.copiesRecords() ? " It was deleted before it could be copied." : "";
            letters.put(offset, letter);
        }
    }

    private void copy(long offset, SourceBatch source, RecordStream record) throws IOException {
        Letter letter = letters.get(offset);
        letter.topic = source.topic();
        letter.partition = source.partition();
        letter.offset = record.offset();
        letter.note = !batch.copiesRecords() || tryCopy(record, letter) ? "" : " It is too large to copy.";
    }

    private boolean tryCopy(RecordStream record, Letter letter) throws IOException {
        if (record.sizeInBytes() > bytesLeft) {
            return false;
        }
        byte[] key = readField(record);
        byte[] value = readField(record);
        int headers = record.readVarint();
        long bytes = record.sizeInBytes() + (long) HEADER_BYTES * headers;
        if (bytes > bytesLeft) {
            return false;
        }
        bytesLeft -= bytes;
        letter.key = key;
        letter.value = value;
        for (int i = 0; i < headers; i++) {
            Header header = new RecordHeader(new String(readField(record), UTF_8), readField(record));
            if (!header.key().startsWith(PREFIX)) {
                letter.headers.add(header);
            }
        }
        return true;
    }

    private static byte[] readField(RecordStream record) throws IOException {
        int length = record.readVarint();
        if (length < 0) {
            return null;
        }
        byte[] field = new byte[Math.min(length, record.remaining())];
        record.read(field, length);
        return field;
    }

    private static SimpleRecord toRecord(Letter letter, String group, long nowMs) {
        Stream<Header> context = Stream.of(
                header("topic", letter.topic),
                header("partition", letter.partition),
                header("offset", letter.offset),
                header("group", group),
                header("delivery.count", letter.deliveryCount),
                header("message", letter.message + letter.note));
        return new SimpleRecord(
                nowMs,
                letter.key,
                letter.value,
                Stream.concat(letter.headers.stream(), context).toArray(Header[]::new));
    }

    private static Header header(String name, Object value) {
        return new RecordHeader(PREFIX + name, value.toString().getBytes(UTF_8));
    }
}
