package io.braid.broker.start;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hides a directory that contains secrets from the other users of the machine. Stateless; blocks. */
public final class OwnerOnly {
    private static final Logger LOG = LoggerFactory.getLogger(OwnerOnly.class);

    private OwnerOnly() {}

    /**
     * Sets mode 700 on a directory, which also protects files that are created in it later, and mode 600 on its files.
     * Logs a warning if the file system does not allow that.
     */
    public static void restrict(Path directory) {
        try {
            restrictTree(directory.toRealPath());
        } catch (IOException | UnsupportedOperationException e) {
            LOG.warn("event=directory_not_private directory=\"{}\" reason=\"{}\"", directory, e.toString());
        }
    }

    private static void restrictTree(Path path) throws IOException {
        if (Files.isSymbolicLink(path)) {
            return;
        }
        try {
            boolean directory = Files.isDirectory(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(directory ? "rwx------" : "rw-------"));
            for (Path child : directory ? children(path) : List.<Path>of()) {
                restrictTree(child);
            }
        } catch (NoSuchFileException e) {
            // The file was renamed or deleted concurrently.
        }
    }

    private static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.toList();
        }
    }
}
