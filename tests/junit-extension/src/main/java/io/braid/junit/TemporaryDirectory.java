package io.braid.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** A directory that is deleted when it is closed, or otherwise when the JVM exits. Thread-safe. */
final class TemporaryDirectory implements AutoCloseable {
    private static final Set<TemporaryDirectory> OPEN = ConcurrentHashMap.newKeySet();

    static {
        // The JVM deletes the marked files after all shutdown hooks have finished. A node therefore still serves the
        // clients that other hooks close, such as those of Spring's cached contexts.
        Runtime.getRuntime()
                .addShutdownHook(new Thread(() -> OPEN.forEach(TemporaryDirectory::markForDeletion), "braid-cleanup"));
    }

    private final Path path;

    TemporaryDirectory(String prefix) {
        try {
            path = Files.createTempDirectory(prefix);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot create a directory in " + System.getProperty("java.io.tmpdir")
                            + "; set java.io.tmpdir to a writable directory",
                    e);
        }
        OPEN.add(this);
    }

    Path path() {
        return path;
    }

    @Override
    public void close() {
        if (OPEN.remove(this)) {
            try {
                for (Path file : files(Comparator.reverseOrder())) {
                    Files.deleteIfExists(file);
                }
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + path, e);
            }
        }
    }

    private void markForDeletion() {
        try {
            // The JVM deletes files in the reverse order of marking. Ratis has marked its lock file earlier, so that
            // file would outlast the attempt to delete its directory.
            for (Path file : files(Comparator.naturalOrder())) {
                if (file.endsWith("in_use.lock")) {
                    Files.deleteIfExists(file);
                } else {
                    file.toFile().deleteOnExit();
                }
            }
        } catch (IOException | UncheckedIOException e) {
            System.err.println("braid: cannot delete " + path + ": " + e);
        }
    }

    private List<Path> files(Comparator<Path> order) throws IOException {
        try (Stream<Path> files = Files.walk(path)) {
            return files.sorted(order).toList();
        }
    }
}
