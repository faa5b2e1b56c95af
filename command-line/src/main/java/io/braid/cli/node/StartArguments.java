package io.braid.cli.node;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * What {@code start} is told on the command line.
 *
 * @param file of the configuration, or null
 * @param settings keys that win over the file
 * @param data directory of the data, or null
 */
public record StartArguments(Path file, Map<String, String> settings, String data) {

    /**
     * Reads the arguments of a node that is started as usual. Picocli takes a quarter of the time that a node needs to start, so it is
     * loaded for everything else only: help, wrong usage, and other ways to write the same.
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
