package io.braid.cli;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Makes the jars of login plugins available to Kafka's classes, which use the thread's context class loader. Stateless. */
final class Plugins {
    static final String VARIABLE = "BRAID_PLUGINS";

    private Plugins() {}

    /** Returns a loader for the jars in a directory. Braid's own libraries take precedence. */
    static URLClassLoader load(String directory) throws IOException {
        List<URL> jars = new ArrayList<>();
        if (Files.isDirectory(Path.of(directory))) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(directory), "*.jar")) {
                for (Path file : files) {
                    jars.add(file.toUri().toURL());
                }
            }
        }
        if (jars.isEmpty()) {
            throw new IOException(VARIABLE + "=" + directory + ": must be a directory with jar files");
        }
        jars.sort(Comparator.comparing(URL::getPath));
        return new URLClassLoader("plugins", jars.toArray(URL[]::new), Plugins.class.getClassLoader());
    }
}
