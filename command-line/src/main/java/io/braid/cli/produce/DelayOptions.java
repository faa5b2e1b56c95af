package io.braid.cli.produce;

import io.braid.cli.console.CliException;
import io.braid.cli.units.TimeArgument;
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
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that delay the delivery of records to share groups; a picocli mixin. */
final class DelayOptions {
    private static final Set<String> HEADERS = Set.of(ShareExtensions.DELIVER_AT, ShareExtensions.DELIVER_AFTER);
    /** Milliseconds since 1970, or the start of a date. Excludes ages and seconds, which would mean the past. */
    private static final Pattern ABSOLUTE_TIME = Pattern.compile("[0-9]{13}|[0-9]{4}-.*");

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description =
                    "Deliver each record this long after it is sent, such as 30s or 2h. Applies only to share groups with share.delay.enable=true, and must not exceed the topic's retention.")
    private Optional<String> delay = Optional.empty();

    @Option(
            names = "--deliver-at",
            paramLabel = "TIME",
            description =
                    "Like --delay, but until a time: 2027-01-31T10:00:00Z, a local time or date, or milliseconds since 1970.")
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
        CliException invalid = CliException.usage(
                "--deliver-at must be a time such as 2027-01-31T10:00:00Z or milliseconds since 1970, not " + text
                        + "; for a duration, use --delay");
        if (!ABSOLUTE_TIME.matcher(text).matches()) {
            throw invalid;
        }
        try {
            return TimeArgument.parse(text, clock);
        } catch (TypeConversionException e) {
            throw invalid;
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
