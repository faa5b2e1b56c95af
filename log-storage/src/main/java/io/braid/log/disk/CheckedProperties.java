package io.braid.log.disk;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;

/**
 * Reads and writes small checksummed property files. The value of {@code crc} is the CRC32C, as 8 hex digits, of the
 * other properties formatted as {@code key=value\n} lines in key order. A file without it, written by an older version,
 * is considered intact. Stateless.
 */
public final class CheckedProperties {
    public static final String CRC = "crc";

    /** The end of a file with a checksum, where # is a hex digit. */
    private static final String CRC_LINE = "\n" + CRC + "=########\n";

    private CheckedProperties() {}

    /** Returns the properties in a file, or empty if the file is corrupt. */
    public static Optional<Properties> read(Path file) throws IOException {
        return parse(Files.readString(file, StandardCharsets.ISO_8859_1));
    }

    static Optional<Properties> parse(String text) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            return Optional.empty(); // a malformed escape
        }
        Object crc = properties.remove(CRC);
        boolean intact = crc == null ? !endsWithCorruptCrc(text) : crc.equals(Checksums.hexOf(lines(properties)));
        return intact ? Optional.of(properties) : Optional.empty();
    }

    /** Returns the properties in a file, or none if the file is missing or corrupt. */
    public static Map<String, String> readOrEmpty(Path file) throws IOException {
        Map<String, String> values = new HashMap<>();
        if (Files.exists(file)) {
            read(file).ifPresent(read -> read.forEach((key, value) -> values.put((String) key, (String) value)));
        }
        return values;
    }

    /** Writes a file atomically. */
    public static void write(Path file, Map<String, String> values) throws IOException {
        Properties properties = new Properties();
        properties.putAll(values);
        DurableFiles.writeAtomically(file, format(properties));
    }

    static String format(Properties properties) {
        return Checksums.withCrcLine(lines(properties));
    }

    /** Detects a checksum line with up to two corrupt bytes, which would otherwise look like a file of an older version. */
    private static boolean endsWithCorruptCrc(String text) {
        int start = text.length() - CRC_LINE.length();
        if (start < 0) {
            return false;
        }
        int differences = 0;
        for (int i = 0; i < CRC_LINE.length(); i++) {
            char found = text.charAt(start + i);
            boolean matches = CRC_LINE.charAt(i) == '#' ? HexFormat.isHexDigit(found) : CRC_LINE.charAt(i) == found;
            differences += matches ? 0 : 1;
        }
        return differences <= 2;
    }

    private static String lines(Properties properties) {
        StringBuilder lines = new StringBuilder();
        new TreeMap<>(properties)
                .forEach((key, value) ->
                        lines.append(key).append('=').append(value).append('\n'));
        return lines.toString();
    }
}
