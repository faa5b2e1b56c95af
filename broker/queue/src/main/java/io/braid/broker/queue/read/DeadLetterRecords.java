package io.braid.broker.queue.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.queue.core.CircularLettersException;
import io.braid.broker.queue.core.DeadLetterBatch;
import io.braid.broker.queue.core.DeadLetterBatch.Content;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.share.DelayHeader;
import io.braid.broker.share.DelaySyntax;
import io.braid.image.Erasure;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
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

    private static final String PREFIX = Erasure.LETTER_HEADERS;

    /** The header with the first topic of a record that is copied from one dead-letter topic to another. Erasures need it. */
    private static final String ORIGIN = PREFIX + "origin";

    /** The header that lists the dead-letter topics which a record has entered, separated by commas. */
    private static final String PATH = PREFIX + "path";

    private static final Set<String> SOURCE_HEADERS =
            Set.of(ORIGIN, PREFIX + "topic", PREFIX + "partition", PREFIX + "offset");
    private static final int MAX_PATH_BYTES = 4096;

    /** The copies that each reader thread may hold. Only one thread at a time may hold more, up to the entire share. */
    private static final long UNCOUNTED_BYTES = 256 << 10;

    private static final Semaphore LARGE_COPIES = new Semaphore(1, true);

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

        /** The dead-letter headers of the copied record. */
        final Map<String, String> earlier = new HashMap<>();

        String path;
        byte[] key;
        byte[] value;
    }

    private final QueueLog log;
    private final DeadLetterBatch batch;
    private final String destination;
    private final ErasureIndex erasures;
    private final Set<Long> circular = new HashSet<>();
    private final Map<Long, Letter> letters = new LinkedHashMap<>();

    /** Negative once the copies exceed their memory. */
    private long bytesLeft;

    public DeadLetterRecords(QueueLog log, DeadLetterBatch batch, String destination, ErasureIndex erasures) {
        this.log = log;
        this.batch = batch;
        this.destination = destination;
        this.erasures = erasures;
    }

    /**
     * Returns the batch, or nothing if its copies need too much memory.
     *
     * @throws CircularLettersException if some records must not get another dead letter
     */
    public Optional<ByteBuffer> build(String group, long nowMs, boolean compressed) throws IOException {
        Optional<ByteBuffer> small = build(group, nowMs, compressed, UNCOUNTED_BYTES);
        if (small.isPresent()) {
            return small;
        }
        // Waits between the attempts, because a thread that holds memory for decompression must not wait.
        letters.clear();
        LARGE_COPIES.acquireUninterruptibly();
        try {
            return build(group, nowMs, compressed, MemoryShare.DEAD_LETTERS.bytes());
        } finally {
            LARGE_COPIES.release();
        }
    }

    private Optional<ByteBuffer> build(String group, long nowMs, boolean compressed, long maxBytes) throws IOException {
        bytesLeft = maxBytes;
        batch.letters().forEach(this::prepare);
        log.forEachRecord(select(any -> true), this::read);
        if (!circular.isEmpty()) {
            throw new CircularLettersException(circular);
        }
        if (bytesLeft < 0) {
            return Optional.empty();
        }
        log.forEachRecord(
                select(some -> some.cause() == DeadLetterBatch.Cause.INVALID_DELAY), (offset, source, record) -> {
                    record.skipField();
                    DelayHeader header = DelayHeader.read(record, DelaySyntax.EXTENDED);
                    if (header != null) {
                        letters.get(offset).message = header.problem(record.timestamp());
                    }
                });
        SimpleRecord[] records = letters.values().stream()
                .map(letter -> toRecord(letter, group, nowMs))
                .toArray(SimpleRecord[]::new);
        Compression compression = compressed ? Compression.gzip().build() : Compression.NONE;
        return Optional.of(MemoryRecords.withIdempotentRecords(
                        compression,
                        batch.destination().producerId(),
                        (short) 0,
                        batch.destination().sequence(),
                        records)
                .buffer());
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
            letter.path = destination;
            letter.note = batch.content() != Content.NONE ? " It was deleted before it could be copied." : "";
            letters.put(offset, letter);
        }
    }

    private void read(long offset, QueueBatch source, RecordInput record) throws IOException {
        Letter letter = letters.get(offset);
        letter.topic = source.topic();
        letter.partition = source.partition();
        letter.offset = record.offset();
        letter.note = batch.content() == Content.TOO_LARGE ? " It is too large to copy." : "";
        String path = batch.content() == Content.COPIED ? copy(record, letter) : readPath(record);
        if (batch.content() == Content.COPIED
                && erasures.erasesLetter(letter.key, record.timestamp(), letter.earlier)) {
            letter.key = null;
            letter.value = null;
            letter.headers.clear();
            letter.note = " It was erased.";
        } else if (letter.earlier.containsKey(PREFIX + "topic")) {
            letter.headers.add(
                    header("origin", letter.earlier.getOrDefault(ORIGIN, letter.earlier.get(PREFIX + "topic"))));
        }
        List<String> entered = List.of(path.split(",", -1));
        // A letter that a user has copied to another topic starts a new path.
        if (entered.get(entered.size() - 1).equals(source.topic())) {
            letter.path = path + "," + destination;
            // Groups that share such a view would otherwise write one letter for each order of the groups.
            boolean staysInView = log.covers(destination);
            if (staysInView || entered.contains(destination) || letter.path.length() > MAX_PATH_BYTES) {
                circular.add(offset);
            }
        }
    }

    /** Returns a record's path, or "". */
    private static String readPath(RecordInput record) throws IOException {
        record.skipField();
        record.skipField();
        String path = "";
        for (int left = record.readVarint(); left > 0; left--) {
            if (new String(DelayHeader.readStart(record, PATH.length() + 1), UTF_8).equals(PATH)) {
                path = readPathValue(record);
            } else {
                record.skipField();
            }
        }
        return path;
    }

    private static String readPathValue(RecordInput record) throws IOException {
        return new String(DelayHeader.readStart(record, MAX_PATH_BYTES), UTF_8);
    }

    /** Copies a record while memory remains. Returns its path, or "". */
    private String copy(RecordInput record, Letter letter) throws IOException {
        bytesLeft -= record.sizeInBytes();
        if (bytesLeft < 0) {
            return "";
        }
        letter.key = readField(record);
        letter.value = readField(record);
        int headers = record.readVarint();
        bytesLeft -= (long) HEADER_BYTES * headers;
        String path = "";
        for (int i = 0; i < headers && bytesLeft >= 0; i++) {
            String name = new String(readField(record), UTF_8);
            if (name.equals(PATH)) {
                path = readPathValue(record);
            } else if (SOURCE_HEADERS.contains(name)) {
                letter.earlier.put(name, readPathValue(record));
            } else if (name.startsWith(PREFIX)) {
                record.skipField();
            } else {
                letter.headers.add(new RecordHeader(name, readField(record)));
            }
        }
        return path;
    }

    private static byte[] readField(RecordInput record) throws IOException {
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
                header("message", letter.message + letter.note),
                header("path", letter.path));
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
