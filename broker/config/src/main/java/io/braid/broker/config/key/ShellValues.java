package io.braid.broker.config.key;

import io.braid.broker.config.value.ConfigType;
import java.io.File;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Interprets the quotes and the {@code ~} that a shell would have removed from a value. Properties files, Compose's list
 * syntax and Docker's {@code --env-file} all keep them. Stateless.
 */
public final class ShellValues {
    private static final Pattern PATH_KEY = Pattern.compile(".*\\.(location|file|dirs?)");
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

    private ShellValues() {}

    /** Returns the value that the user meant. A secret that is valid with its quotes keeps them. */
    public static String of(String key, String value) {
        if (PATH_KEY.matcher(key).matches()) {
            return key.equals(NodeKeys.LOG_DIRS.name()) || key.equals("log.dir") ? directories(value) : path(value);
        }
        String unquoted = unquote(value);
        boolean secret = NodeKeys.TABLE
                .find(key)
                .filter(known -> known.type().wire() == ConfigType.Wire.PASSWORD)
                .isPresent();
        return !unquoted.equals(value)
                        && (!secret || NodeKeys.TABLE.check(key, value).isPresent())
                        && NodeKeys.TABLE.check(key, unquoted).isEmpty()
                ? unquoted
                : value;
    }

    /** Returns the path without quotes and with the home directory for a leading {@code ~}. */
    public static String path(String text) {
        String path = unquote(text);
        if (path.equals("~") || path.startsWith("~/")) {
            String home = System.getenv("HOME");
            path = (home == null || home.isEmpty() ? System.getProperty("user.home") : home) + path.substring(1);
        }
        return path;
    }

    /** Returns a directory whose name includes the value's quotes or {@code ~}. Earlier releases stored data there. */
    public static Optional<String> literalDirectory(String key, String value) {
        if (!PATH_KEY.matcher(key).matches()) {
            return Optional.empty();
        }
        List<String> meant = ConfigType.split(of(key, value)).toList();
        return ConfigType.split(value)
                .filter(path -> !meant.contains(path) && new File(path).isDirectory())
                .findFirst();
    }

    private static String directories(String list) {
        return Stream.of(unquote(list).split(",", -1))
                .map(directory -> path(directory.strip()))
                .collect(Collectors.joining(","));
    }

    private static String unquote(String text) {
        return QUOTED.matcher(text).matches() ? text.substring(1, text.length() - 1) : text;
    }
}
