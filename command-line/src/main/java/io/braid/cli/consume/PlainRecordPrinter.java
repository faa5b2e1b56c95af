package io.braid.cli.consume;

import io.braid.cli.console.Console;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.protocol.text.ControlCharacters;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * Prints values, or keys and values; null prints nothing. Pipes and files receive the exact bytes. On a terminal, control
 * characters other than newline and tab are escaped.
 */
final class PlainRecordPrinter implements RecordPrinter {

    private static final byte[] NEWLINE = {'\n'};

    private final Console console;
    private final byte[] keySeparator;
    private final boolean newlineBetween;
    private final boolean terminal;
    private boolean first = true;

    /**
     * Creates a printer.
     *
     * @param keySeparator printed after the key; empty to omit keys
     * @param newlineBetween whether newlines go between records instead of after each
     */
    PlainRecordPrinter(Console console, Optional<byte[]> keySeparator, boolean newlineBetween, boolean terminal) {
        this.terminal = terminal;
        this.console = console;
        this.keySeparator = keySeparator.orElse(null);
        this.newlineBetween = newlineBetween;
    }

    @Override
    public void print(ConsumerRecord<byte[], byte[]> record) {
        if (newlineBetween && !first) {
            console.write(NEWLINE);
        }
        first = false;
        if (keySeparator != null) {
            write(record.key());
            console.write(keySeparator);
        }
        write(record.value());
        if (!newlineBetween) {
            console.write(NEWLINE);
        }
    }

    private void write(byte[] bytes) {
        if (bytes != null) {
            console.write(terminal ? escaped(bytes) : bytes);
        }
    }

    static byte[] escaped(byte[] bytes) {
        return ControlCharacters.escapeExcept(new String(bytes, StandardCharsets.UTF_8), "\n\t")
                .getBytes(StandardCharsets.UTF_8);
    }
}
