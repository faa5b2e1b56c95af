package io.braid.cli.produce;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.RecordHeader;
import io.braid.client.producer.ProducerRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that turn lines into keys, values and headers; a picocli mixin. Confined to one thread. */
final class LineOptions {
    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "The key of every record.")
    private Optional<String> key = Optional.empty();

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "The separator between key and value in each line, such as ':'. Empty lines are then skipped. Default: lines have no key.")
    private String keySeparator = "";

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Add a header to every record. Repeatable.")
    private List<String> headers = new ArrayList<>();

    @Option(
            names = "--crlf",
            description = "Remove the carriage return at the end of each line, as in text from Windows.")
    private boolean crlf;

    @Option(names = "--raw", description = "Keep byte order marks and carriage returns; only split at newline bytes.")
    private boolean raw;

    private boolean warned;

    LineReader reader(InputStream in, int maxLineBytes) throws IOException {
        if (raw) {
            return new LineReader(in, maxLineBytes);
        }
        InputStream text = MarkedText.of(in, maxLineBytes);
        // A control character as the separator, or a binary value, must not leave the mark in the first key.
        return new LineReader(keySeparator.isEmpty() ? text : MarkedText.withoutUtf8Mark(text), maxLineBytes);
    }

    /** Applies the options to JSON input. */
    LineFormat json(LineFormat format) {
        if (raw || !keySeparator.isEmpty() || key.isPresent()) {
            throw CliException.usage("--from-json cannot be combined with --key-separator or --raw, or with --key");
        }
        return withKeyAndHeaders(format);
    }

    LineFormat plain(Console console, String topic, OptionalInt partition) {
        if (key.isPresent() && !keySeparator.isEmpty()) {
            throw CliException.usage("--key and --key-separator both set the key; pass only one");
        }
        if (raw && crlf) {
            throw CliException.usage("--raw keeps carriage returns and --crlf removes them; pass only one");
        }
        LineFormat format = LineFormat.plain(topic, partition, bytes(keySeparator));
        return withKeyAndHeaders(line -> {
            boolean carriageReturn = !raw && line.length > 0 && line[line.length - 1] == '\r';
            if (!keySeparator.isEmpty() && line.length == (carriageReturn ? 1 : 0)) {
                return Optional.empty();
            }
            if (carriageReturn && !crlf && !warned) {
                warned = true;
                console.error(
                        "a line ends with a carriage return, which stays in its record; pass --crlf to remove it, or --raw for binary data");
            }
            return format.parse(carriageReturn && crlf ? Arrays.copyOf(line, line.length - 1) : line);
        });
    }

    private LineFormat withKeyAndHeaders(LineFormat format) {
        if (key.isEmpty() && headers.isEmpty()) {
            return format;
        }
        Optional<byte[]> fixedKey = key.map(LineOptions::bytes);
        List<RecordHeader> added = headers.stream().map(LineOptions::header).toList();
        return line -> format.parse(line)
                .map(record -> new ProducerRecord<>(
                        record.topic(),
                        record.partition(),
                        record.timestampMs(),
                        fixedKey.orElse(record.key()),
                        record.value(),
                        Stream.concat(record.headers().stream(), added.stream()).toList()));
    }

    /** Also accepts rpk's {@code NAME:VALUE}, unless an equals sign makes it ambiguous. */
    private static RecordHeader header(String text) {
        String[] parts = text.split(text.contains("=") ? "=" : ":", 2);
        if (parts.length < 2 || parts[0].isEmpty() || parts[0].contains(":")) {
            throw CliException.usage(
                    "--header must be NAME=VALUE, not " + text + "; for a name with a colon, use --from-json");
        }
        return new RecordHeader(parts[0], bytes(parts[1]));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
