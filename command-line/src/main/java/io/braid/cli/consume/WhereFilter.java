package io.braid.cli.consume;

import io.braid.broker.schema.Decoded;
import io.braid.broker.schema.filter.FieldFilter;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.consumer.ConsumerRecord;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;

/** Applies {@code --where}, and reports the records that it cannot evaluate on standard error. Confined to one thread. */
final class WhereFilter {
    private final FieldFilter filter;
    private final RecordDecoder decoder;
    private final Console console;
    private long skipped;
    /** Grows tenfold, so that a command without an end also reports its count. */
    private long nextReport = 1;

    WhereFilter(String expression, RecordDecoder decoder, Console console) {
        try {
            this.filter = new FieldFilter(expression);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("invalid --where " + expression + ": " + e.getMessage());
        }
        this.decoder = decoder;
        this.console = console;
    }

    boolean matches(ConsumerRecord<byte[], byte[]> record) {
        boolean matches = filter.matches(new FieldFilter.Input(
                record.topicPartition().partition(),
                record.offset(),
                record.timestampMs(),
                () -> part(record.key(), decoder.key(record)),
                () -> part(record.value(), decoder.value(record)),
                () -> record.headers().stream()
                        .<Header>map(header -> new RecordHeader(header.key(), header.value()))
                        .toList()));
        filter.drainUnevaluated().ifPresent(failure -> {
            if (++skipped == nextReport) {
                nextReport *= 10;
                console.error("--where skips offset " + record.offset() + " of " + record.topicPartition() + " ("
                        + skipped + " so far): " + failure.reason());
            }
        });
        return matches;
    }

    private static FieldFilter.Part part(byte[] bytes, Optional<Decoded> decoded) {
        return new FieldFilter.Part(bytes == null ? null : ByteBuffer.wrap(bytes), decoded);
    }

    void reportTotal() {
        if (skipped > 0) {
            console.error("--where could not evaluate " + skipped + (skipped == 1 ? " record" : " records"));
        }
    }
}
