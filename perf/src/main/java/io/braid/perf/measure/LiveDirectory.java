package io.braid.perf.measure;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.utils.Utils;

/**
 * Lists and deletes the directory of a broker, in which files may be created and deleted concurrently. Stateless; blocks.
 */
public final class LiveDirectory {
    private LiveDirectory() {}

    /** Returns the sizes of all files under a directory, including preallocated space. */
    public static SortedMap<Path, Long> files(Path directory) throws IOException {
        SortedMap<Path, Long> lengths = new TreeMap<>();
        Files.walkFileTree(directory, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile()) {
                    lengths.put(file, attributes.size());
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException e) throws IOException {
                if (e instanceof NoSuchFileException && !file.equals(directory)) {
                    return FileVisitResult.CONTINUE; // The file was deleted after it was listed.
                }
                throw e;
            }
        });
        return lengths;
    }

    /** Returns the total size of all files under a directory. */
    public static long bytes(Path directory) throws IOException {
        return files(directory).values().stream().mapToLong(Long::longValue).sum();
    }

    /** Deletes a file or a directory tree, if it exists. */
    public static void remove(Path path) throws IOException {
        Utils.delete(path.toFile());
    }
}
