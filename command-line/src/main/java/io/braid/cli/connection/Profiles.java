package io.braid.cli.connection;

import io.braid.broker.config.value.NearestName;
import io.braid.broker.config.value.TextFile;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The user's named client configurations: one file of Kafka client properties per profile, and a file that names the
 * current profile. Methods block.
 */
public record Profiles(Path directory) {

    /** The system property that overrides the directory. */
    public static final String DIRECTORY_PROPERTY = "braid.profiles";

    private static final String SUFFIX = ".properties";
    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,99}";

    public static Profiles ofUser() {
        String home = variable("HOME").orElseGet(() -> System.getProperty("user.home"));
        Path standard = Path.of(variable("XDG_CONFIG_HOME").orElse(home + "/.config"), "braid", "profiles");
        return new Profiles(Path.of(System.getProperty(DIRECTORY_PROPERTY, standard.toString())));
    }

    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /**
     * Returns the file of a profile, which need not exist.
     *
     * @throws CliException if the name is invalid
     */
    public Path file(String name) {
        if (!name.matches(NAME)) {
            throw CliException.usage("invalid profile name '" + name + "': use up to 100 letters, digits, '.', '_' and"
                    + " '-', starting with a letter or digit");
        }
        return directory.resolve(name + SUFFIX);
    }

    /**
     * Returns the file of an existing profile.
     *
     * @throws CliException if the profile does not exist
     */
    public Path existing(String name) {
        if (!Files.exists(file(name))) {
            throw CliException.usage("profile " + name + " does not exist; "
                    + NearestName.of(name, names())
                            .map(meant -> "did you mean " + meant + "?")
                            .orElse("create it with 'braid profiles set " + name + " --bootstrap HOST:PORT'"));
        }
        return file(name);
    }

    /** Returns the names of all profiles, sorted. */
    public List<String> names() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(SUFFIX))
                    .map(name -> name.substring(0, name.length() - SUFFIX.length()))
                    .filter(name -> name.matches(NAME))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw CliException.failed(Failure.oneLine(e), e);
        }
    }

    /** Returns the file that holds the name of the current profile. */
    public Path currentFile() {
        return directory.resolve("current");
    }

    /** Returns the name that {@code braid profiles use} has stored. */
    public Optional<String> current() {
        try {
            return Files.exists(currentFile())
                    ? Optional.of(TextFile.read(currentFile()).strip()).filter(name -> !name.isEmpty())
                    : Optional.empty();
        } catch (IOException e) {
            throw CliException.usage(e.getMessage());
        }
    }

    /**
     * Reads a file of client properties.
     *
     * @throws CliException if the file cannot be read
     */
    public static Map<String, String> read(Path file) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(TextFile.read(file)));
        } catch (IOException e) {
            throw CliException.usage(e.getMessage());
        } catch (IllegalArgumentException e) {
            throw CliException.usage(file + ": " + e.getMessage());
        }
        Map<String, String> read = new TreeMap<>();
        lines.stringPropertyNames()
                .forEach(key -> read.put(key, lines.getProperty(key).strip()));
        return read;
    }
}
