package io.braid.cli.consume;

import io.braid.broker.schema.Decoded;
import io.braid.cli.console.Console;
import io.braid.client.consumer.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Replaces keys and values with their JSON before another printer prints them. Data that cannot be decoded keeps its
 * bytes, and each distinct reason is reported once on standard error.
 */
final class DecodingPrinter implements RecordPrinter {
    private static final int MAX_WARNINGS = 100;

    private final RecordPrinter printer;
    private final RecordDecoder decoder;
    private final Console console;
    private final Set<String> reported = new HashSet<>();

    DecodingPrinter(RecordPrinter printer, RecordDecoder decoder, Console console) {
        this.printer = printer;
        this.decoder = decoder;
        this.console = console;
    }

    @Override
    public void print(ConsumerRecord<byte[], byte[]> record) {
        printer.print(new ConsumerRecord<>(
                record.topicPartition(),
                record.offset(),
                record.leaderEpoch(),
                record.timestampMs(),
                record.timestampType(),
                decoder.key(record).flatMap(key -> json(key, "key", record)).orElse(record.key()),
                decoder.value(record)
                        .flatMap(value -> json(value, "value", record))
                        .orElse(record.value()),
                record.headers()));
    }

    private Optional<byte[]> json(Decoded decoded, String part, ConsumerRecord<?, ?> record) {
        if (decoded.error().isPresent()
                && reported.size() < MAX_WARNINGS
                && reported.add(decoded.error().get())) {
            console.error("cannot decode the " + part + " at offset " + record.offset() + " of "
                    + record.topicPartition() + " with schema " + decoded.schema() + ", so its raw bytes are printed: "
                    + decoded.error().get());
        }
        return decoded.json().map(text -> text.getBytes(StandardCharsets.UTF_8));
    }
}
