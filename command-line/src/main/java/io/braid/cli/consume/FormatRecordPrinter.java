package io.braid.cli.consume;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.client.RecordHeader;
import io.braid.client.consumer.ConsumerRecord;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Prints records by a format string, with the placeholders of kcat. On a terminal, record data is escaped. */
final class FormatRecordPrinter implements RecordPrinter {
    private static final Pattern TOKEN = Pattern.compile("(?s)%.?|\\\\x\\p{XDigit}{2}|\\\\.?|[^%\\\\]+");

    /** A literal or a placeholder. */
    private interface Part extends Function<ConsumerRecord<byte[], byte[]>, byte[]> {}

    private final Console console;
    private final boolean terminal;
    private final List<Part> parts;

    /**
     * Creates a printer.
     *
     * @throws CliException if the format has an unknown placeholder or escape
     */
    FormatRecordPrinter(Console console, String format, boolean terminal) {
        this.console = console;
        this.terminal = terminal;
        this.parts = TOKEN.matcher(format)
                .results()
                .map(token -> part(token.group()))
                .toList();
    }

    private Part part(String token) {
        return switch (token) {
            case "%t" -> record -> text(record.topic());
            case "%p" -> record -> text(record.partition());
            case "%o" -> record -> text(record.offset());
            case "%T" -> record -> text(record.timestampMs());
            case "%d" -> record -> text(record.timestampMs() < 0 ? "" : Instant.ofEpochMilli(record.timestampMs()));
            case "%k" -> record -> data(record.key());
            case "%v", "%s" -> record -> data(record.value());
            case "%K" -> record -> size(record.key());
            case "%V", "%S" -> record -> size(record.value());
            case "%h" -> record -> data(headers(record.headers()));
            default -> {
                byte[] literal = literal(token);
                yield record -> literal;
            }
        };
    }

    private static byte[] literal(String token) {
        return switch (token) {
            case "%%" -> text("%");
            case "\\\\" -> text("\\");
            case "\\n" -> text("\n");
            case "\\r" -> text("\r");
            case "\\t" -> text("\t");
            default -> {
                if (token.startsWith("\\x") && token.length() == 4) {
                    yield HexFormat.of().parseHex(token.substring(2));
                }
                if (token.startsWith("%") || token.startsWith("\\")) {
                    throw CliException.usage("--format does not support " + token
                            + "; use %t %p %o %T %d %k %v %K %V %h %% \\n \\r \\t \\\\ or \\xNN");
                }
                yield text(token);
            }
        };
    }

    private static byte[] headers(List<RecordHeader> headers) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        String separator = "";
        for (RecordHeader header : headers) {
            all.writeBytes(text(separator + header.key()));
            if (header.value() != null) {
                all.write('=');
                all.writeBytes(header.value());
            }
            separator = ",";
        }
        return all.toByteArray();
    }

    private byte[] data(byte[] bytes) {
        if (bytes == null) {
            return new byte[0];
        }
        return terminal ? PlainRecordPrinter.escaped(bytes) : bytes;
    }

    private static byte[] size(byte[] bytes) {
        return text(bytes == null ? -1 : bytes.length);
    }

    private static byte[] text(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void print(ConsumerRecord<byte[], byte[]> record) {
        for (Part part : parts) {
            console.write(part.apply(record));
        }
    }
}
