package io.braid.cli.produce;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.client.RecordHeader;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Sends lines as records and stops at the first failure. Confined to one thread, except that acknowledgments arrive on
 * the client's thread.
 */
final class LineProducer {

    private record SendFailure(long line, Exception error) {}

    private record Range(long first, long last) {}

    /** The totals of one topic. */
    private static final class Totals {
        final Map<Integer, Range> acknowledged = new TreeMap<>(); // owned by the client's thread until the flush
        long records;
        long bytes;
    }

    private final RecordSender sender;
    private final Runnable flush;
    private final LineFormat format;
    private final boolean countsLineBytes;
    private final AtomicReference<SendFailure> firstFailure = new AtomicReference<>();
    private final Map<String, Totals> topics = new TreeMap<>();
    private long lineNumber;

    /**
     * Creates a producer of lines.
     *
     * @param flush waits until all earlier sends have completed
     * @param topic the topic of all records, which the totals then include even if the input is empty
     * @param countsLineBytes whether the totals count the bytes of the lines, rather than of the records' data
     */
    LineProducer(
            RecordSender sender, Runnable flush, LineFormat format, Optional<String> topic, boolean countsLineBytes) {
        this.sender = sender;
        this.flush = flush;
        this.format = format;
        this.countsLineBytes = countsLineBytes;
        topic.ifPresent(name -> topics.put(name, new Totals()));
    }

    /**
     * Sends every line and waits for the acknowledgments.
     *
     * @throws CliException if a record was not acknowledged; some earlier and later records may have been written
     */
    void sendAll(LineReader lines) throws IOException {
        for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
            send(line.get());
            throwIfFailed();
        }
        flush.run();
        throwIfFailed();
    }

    /** Waits for the lines before the one that could not be sent, and adds to its failure where the user can resume. */
    CliException finishEarlierLines(CliException failure) {
        flush.run();
        throwIfFailed();
        return lineNumber == 1
                ? failure
                : CliException.failed(
                        failure.getMessage()
                                + "; all earlier lines were written, so resume the same input with tail -n +"
                                + lineNumber,
                        failure);
    }

    private void send(byte[] line) {
        long number = ++lineNumber;
        Optional<ProducerRecord<byte[], byte[]>> parsed;
        try {
            parsed = format.parse(line);
        } catch (IllegalArgumentException e) {
            throw CliException.failed("line " + number + " " + e.getMessage(), e);
        }
        if (parsed.isEmpty()) {
            return;
        }
        ProducerRecord<byte[], byte[]> record = parsed.get();
        Totals totals = topics.computeIfAbsent(record.topic(), name -> new Totals());
        totals.records++;
        totals.bytes += countsLineBytes ? line.length : dataBytes(record);
        try {
            sender.send(record, (metadata, error) -> onCompletion(number, totals, metadata, error));
        } catch (RuntimeException e) {
            throw CliException.failed("line " + number + ": " + Failure.oneLine(e), e);
        }
    }

    /** Returns the size of a record's key, value and headers. */
    static long dataBytes(ProducerRecord<byte[], byte[]> record) {
        long bytes = length(record.key()) + length(record.value());
        for (RecordHeader header : record.headers()) {
            bytes += header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    private void onCompletion(long number, Totals totals, RecordMetadata metadata, Exception error) {
        if (error != null) {
            firstFailure.compareAndSet(null, new SendFailure(number, error));
        } else if (metadata.offset() != RecordMetadata.UNKNOWN_OFFSET) {
            long offset = metadata.offset();
            totals.acknowledged.merge(
                    metadata.partition(),
                    new Range(offset, offset),
                    (range, one) -> new Range(range.first(), one.last()));
        }
    }

    private void throwIfFailed() {
        SendFailure rejected = firstFailure.get();
        if (rejected != null) {
            throw CliException.failed(
                    "line " + rejected.line() + ": " + Failure.oneLine(rejected.error()), rejected.error());
        }
    }

    /** Returns the totals as a sentence. Call it after {@link #sendAll}. */
    String totals() {
        long records = topics.values().stream().mapToLong(one -> one.records).sum();
        long bytes = topics.values().stream().mapToLong(one -> one.bytes).sum();
        String target = topics.size() == 1 ? topics.keySet().iterator().next() : topics.size() + " topics";
        return "produced " + records + " records, " + bytes + " bytes, to " + target;
    }

    /** Returns each topic's totals and the offset range written to its partitions. Call it after {@link #sendAll}. */
    Stream<Map<String, Object>> summaries() {
        return topics.entrySet().stream().map(topic -> summary(topic.getKey(), topic.getValue()));
    }

    private static Map<String, Object> summary(String topic, Totals totals) {
        Map<String, Object> partitions = new LinkedHashMap<>();
        totals.acknowledged.forEach((id, range) -> {
            Fields offsets = Fields.of("first", range.first()).with("last", range.last());
            partitions.put(Integer.toString(id), offsets);
        });
        return Fields.of("topic", topic)
                .with("records", totals.records)
                .with("bytes", totals.bytes)
                .with("partitions", partitions);
    }
}
