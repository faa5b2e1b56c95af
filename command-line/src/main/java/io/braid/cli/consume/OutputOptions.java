package io.braid.cli.consume;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.Progress;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that select how records are printed; a picocli mixin. */
final class OutputOptions {

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description = "Print each record in this format, such as '%%p:%%o %%k=%%v\\n'. Placeholders: %%t topic, %%p"
                    + " partition, %%o offset, %%T timestamp in milliseconds, %%d timestamp in UTC, %%k key, %%v value,"
                    + " %%K and %%V their sizes (-1 for null), %%h headers.")
    private Optional<String> format = Optional.empty();

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description = "Print the key and this separator before the value.")
    private Optional<String> keySeparator = Optional.empty();

    @Option(names = "--no-final-newline", description = "Omit the newline after the last record.")
    private boolean noFinalNewline;

    /** Returns the options that print each key and a separator before the value, or JSON. */
    static OutputOptions withKeys(String separator, boolean json) {
        OutputOptions options = new OutputOptions();
        options.keySeparator = json ? Optional.empty() : Optional.of(separator);
        return options;
    }

    /**
     * Creates the printer.
     *
     * @throws CliException if the options contradict each other
     */
    RecordPrinter printer(Console console, boolean json, Optional<RecordDecoder> decoder) {
        boolean plain = keySeparator.isPresent() || noFinalNewline;
        if (json && plain) {
            throw CliException.usage("--json cannot be combined with --key-separator or --no-final-newline");
        }
        if (format.isPresent() && (json || plain)) {
            throw CliException.usage("--format cannot be combined with --json, --key-separator or --no-final-newline");
        }
        if (json) {
            return new JsonRecordPrinter(console, decoder);
        }
        boolean terminal = Progress.isTerminal(1);
        Optional<byte[]> separator = keySeparator.map(text -> text.getBytes(StandardCharsets.UTF_8));
        RecordPrinter printer = format.isPresent()
                ? new FormatRecordPrinter(console, format.get(), terminal)
                : new PlainRecordPrinter(console, separator, noFinalNewline, terminal);
        return decoder.isPresent() ? new DecodingPrinter(printer, decoder.get(), console) : printer;
    }
}
