package io.braid.log.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes {@link CheckedProperties} that cannot be rebuilt, with a copy in {@code NAME.copy}. An intact file takes
 * precedence, so an operator can restore it alone. Callers decide what a deleted file means. Every file has a {@code version}.
 * Stateless; methods block.
 */
public final class CopiedProperties {
    private static final int MAX_CORRECTED_BYTES = 2048;
    private static final Logger LOG = LoggerFactory.getLogger(CopiedProperties.class);

    private CopiedProperties() {}

    /** Returns the properties in a file or its copy, or empty if both are unusable. Changes no file. */
    public static Optional<Properties> read(Path file) throws IOException {
        String text = text(file);
        String copyText = text(copyOf(file));
        Optional<Properties> copy = verified(copyText);
        // A truncated file has no checksum, like a file of an early release.
        if (copy.isPresent() && copyText.startsWith(text)) {
            return copy;
        }
        Optional<Properties> read = CheckedProperties.parse(text)
                .filter(properties -> !properties.getProperty("version", "").isEmpty())
                .or(() -> copy);
        read = read.isPresent() ? read : withoutFlippedBit(text);
        return read.isPresent() ? read : withoutFlippedBit(copyText);
    }

    /** Returns empty unless the text has a matching checksum. */
    private static Optional<Properties> verified(String text) throws IOException {
        return CheckedProperties.parse(text)
                .filter(properties -> CheckedProperties.format(properties).equals(text));
    }

    /** Corrects a single flipped bit, which the checksum identifies in a short text. */
    private static Optional<Properties> withoutFlippedBit(String text) throws IOException {
        char[] chars = text.toCharArray();
        for (int bit = 0; chars.length <= MAX_CORRECTED_BYTES && bit < chars.length * Byte.SIZE; bit++) {
            int at = bit / Byte.SIZE;
            chars[at] = (char) (text.charAt(at) ^ (1 << (bit % Byte.SIZE)));
            Optional<Properties> corrected = verified(new String(chars));
            if (corrected.isPresent()) {
                return corrected;
            }
            chars[at] = text.charAt(at);
        }
        return Optional.empty();
    }

    /** Writes the copy and then the file, each atomically. */
    public static void write(Path file, Map<String, String> values) throws IOException {
        CheckedProperties.write(copyOf(file), values);
        CheckedProperties.write(file, values);
    }

    /** Rewrites the file and its copy unless both hold the result of {@link #read}. Only logs a failure, such as a full disk. */
    public static void repair(Path file, Properties read) {
        String expected = CheckedProperties.format(read);
        try {
            if (!text(file).equals(expected) || !text(copyOf(file)).equals(expected)) {
                Map<String, String> values = new HashMap<>();
                read.stringPropertyNames().forEach(key -> values.put(key, read.getProperty(key)));
                write(file, values);
                LOG.info("event=properties_rewritten file={}", file);
            }
        } catch (IOException e) {
            LOG.warn("event=properties_not_rewritten file={} reason=\"{}\"", file, e.toString());
        }
    }

    private static Path copyOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".copy");
    }

    private static String text(Path file) throws IOException {
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }
}
