package io.braid.cli.produce;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.RecordMetadata;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Sends lines as records and stops at the first failure. Confined to one thread, except that acknowledgments arrive on
 * the client's thread.
 */
final class LineProducer {

    private record SendFailure(long line, Exception error) {}

    private record Range(long first, long last) {}

    private final RecordSender sender;
    private final Runnable flush;
    private final String topic;
    private final OptionalInt partition;
    private final byte[] separator;
    private final AtomicReference<SendFailure> firstFailure = new AtomicReference<>();
    private final Map<Integer, Range> acknowledged = new TreeMap<>(); // owned by the client's thread until the flush
    private long records;
    private long bytes;

    /**
     * Creates a producer of lines.
     *
     * @param flush waits until all earlier sends have completed
     * @param separator the separator between key and value, or empty for lines without a key
     */
    LineProducer(RecordSender sender, Runnable flush, String topic, Optional<Integer> partition, byte[] separator) {
        this.sender = sender;
        this.flush = flush;
        this.topic = topic;
        this.partition = partition.map(OptionalInt::of).orElseGet(OptionalInt::empty);
        this.separator = separator.clone();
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

    private void send(byte[] line) {
        long number = ++records;
        bytes += line.length;
        KeyedLine record;
        try {
            record = KeyedLine.split(line, separator);
        } catch (IllegalArgumentException e) {
            throw CliException.failed("line " + number + " " + e.getMessage(), e);
        }
        try {
            sender.send(
                    new ProducerRecord<>(
                            topic, partition, OptionalLong.empty(), record.key(), record.value(), List.of()),
                    (metadata, error) -> onCompletion(number, metadata, error));
        } catch (RuntimeException e) {
            throw CliException.failed("line " + number + ": " + Failure.oneLine(e), e);
        }
    }

    private void onCompletion(long number, RecordMetadata metadata, Exception error) {
        if (error != null) {
            firstFailure.compareAndSet(null, new SendFailure(number, error));
        } else if (metadata.offset() != RecordMetadata.UNKNOWN_OFFSET) {
            long offset = metadata.offset();
            acknowledged.merge(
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

    long records() {
        return records;
    }

    /** Returns the total size of the lines, excluding newlines. */
    long bytes() {
        return bytes;
    }

    /** Returns the totals and the offset range written to each partition. Call it after {@link #sendAll}. */
    Map<String, Object> summary() {
        Map<String, Object> partitions = new LinkedHashMap<>();
        acknowledged.forEach((id, range) -> {
            Map<String, Object> offsets = new LinkedHashMap<>();
            offsets.put("first", range.first());
            offsets.put("last", range.last());
            partitions.put(Integer.toString(id), offsets);
        });
        Map<String, Object> summary = new LinkedHashMap<>();
        summary.put("topic", topic);
        summary.put("records", records);
        summary.put("bytes", bytes);
        summary.put("partitions", partitions);
        return summary;
    }
}
