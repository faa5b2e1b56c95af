package io.braid.cli.node;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The arguments of {@code braid start}.
 *
 * @param file the configuration file, or null
 * @param settings keys that override the file
 * @param data the data directory, or null
 */
public record StartArguments(Path file, Map<String, String> settings, String data) {

    /**
     * Parses the common form of {@code braid start} without picocli, which would take a quarter of the node's startup
     * time. Returns empty for everything else: help, usage errors and alternative spellings.
     */
    public static Optional<StartArguments> plain(String... arguments) {
        if (arguments.length % 2 == 0 || !arguments[0].equals("start")) {
            return Optional.empty();
        }
        String file = null;
        String data = null;
        Map<String, String> settings = new LinkedHashMap<>();
        for (int i = 1; i < arguments.length; i += 2) {
            String value = arguments[i + 1];
            int equals = value.indexOf('=');
            if (value.isEmpty() || value.startsWith("-") || value.startsWith("@")) {
                return Optional.empty();
            }
            if (arguments[i].equals("--config") && file == null) {
                file = value;
            } else if (arguments[i].equals("--data") && data == null) {
                data = value;
            } else if (arguments[i].equals("--set") && equals > 0) {
                settings.put(value.substring(0, equals), value.substring(equals + 1));
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(new StartArguments(file == null ? null : Path.of(file), settings, data));
    }
}
