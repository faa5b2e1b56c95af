package io.braid.cli;

import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/** The versions that {@code braid version} prints. Loads neither picocli nor the base class of commands. */
final class Versions {
    /** Conventional aliases of the command. */
    static final List<String> OPTIONS = List.of("-V", "--version");

    private Versions() {}

    /** Returns whether a command line requests the versions without further options. */
    static boolean areRequested(String... arguments) {
        return arguments.length == 1 && (arguments[0].equals("version") || OPTIONS.contains(arguments[0]));
    }

    static Fields fields() {
        Properties build = new Properties();
        try (InputStream in = Versions.class.getResourceAsStream("build.properties")) {
            build.load(in);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Fields.of("braid", build.getProperty("version"))
                .with("kafka-clients", build.getProperty("kafka-clients"))
                .with("java", Runtime.version());
    }

    static String text() {
        Fields versions = fields();
        return "braid " + versions.remove("braid") + " " + Fields.text(versions);
    }
}
