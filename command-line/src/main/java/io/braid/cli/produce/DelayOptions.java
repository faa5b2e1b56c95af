package io.braid.cli.produce;

import io.braid.broker.config.value.Times;
import io.braid.cli.console.CliException;
import io.braid.cli.units.Units;
import io.braid.client.RecordHeader;
import io.braid.client.producer.ProducerRecord;
import io.braid.protocol.message.ShareExtensions;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that delay the delivery of records to share groups; a picocli mixin. */
final class DelayOptions {
    private static final Set<String> HEADERS = Set.of(ShareExtensions.DELIVER_AT, ShareExtensions.DELIVER_AFTER);

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description =
                    "Deliver each record this long after it is sent, such as 30s or 2h. Applies only to share groups, and must not exceed the topic's retention.")
    private Optional<String> delay = Optional.empty();

    @Option(
            names = "--deliver-at",
            paramLabel = "TIME",
            description =
                    "Like --delay, but until a time: 2027-01-31T10:00:00Z, a local time or date, or epoch seconds or milliseconds.")
    private Optional<String> time = Optional.empty();

    /**
     * Returns a format whose records have the requested delay instead of their own.
     *
     * @throws CliException if the options are invalid
     */
    LineFormat applyTo(LineFormat format, Clock clock) {
        if (delay.isPresent() && time.isPresent()) {
            throw CliException.usage("--delay cannot be combined with --deliver-at");
        }
        if (time.isPresent()) {
            long timeMs = parseTime(time.get(), clock);
            return line -> format.parse(line).map(record -> with(record, ShareExtensions.DELIVER_AT, timeMs));
        }
        if (delay.isEmpty()) {
            return format;
        }
        long delayMs = parseDelay(delay.get(), clock);
        // A relative delay starts at the record's timestamp, which may be old in JSON input.
        return line -> format.parse(line)
                .map(record -> record.timestampMs().isPresent()
                        ? with(record, ShareExtensions.DELIVER_AT, clock.millis() + delayMs)
                        : with(record, ShareExtensions.DELIVER_AFTER, delayMs));
    }

    private static long parseDelay(String text, Clock clock) {
        try {
            long delayMs = Units.milliseconds(text);
            if (delayMs > Long.MAX_VALUE - clock.millis()) {
                throw CliException.usage("--delay " + text + " is too long; stay within the topic's retention");
            }
            return delayMs;
        } catch (TypeConversionException e) {
            throw CliException.usage("--delay " + e.getMessage() + ", not " + text);
        }
    }

    private static long parseTime(String text, Clock clock) {
        try {
            return Math.max(0, Times.epochMs(text, Optional.of(clock.getZone())));
        } catch (IllegalArgumentException e) {
            throw CliException.usage(
                    "--deliver-at must be a time such as 2027-01-31T10:00:00Z, or epoch seconds or milliseconds, not "
                            + text + "; for a duration, use --delay");
        }
    }

    private static ProducerRecord<byte[], byte[]> with(ProducerRecord<byte[], byte[]> record, String name, long ms) {
        List<RecordHeader> headers = new ArrayList<>(record.headers());
        headers.removeIf(header -> HEADERS.contains(header.key()));
        headers.add(new RecordHeader(name, Long.toString(ms).getBytes(StandardCharsets.UTF_8)));
        return new ProducerRecord<>(
                record.topic(), record.partition(), record.timestampMs(), record.key(), record.value(), headers);
    }
}
