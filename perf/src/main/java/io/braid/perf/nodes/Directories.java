package io.braid.perf.nodes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** Operations on directory trees. */
public final class Directories {

    private Directories() {}

    public static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    /** Deletes a file or a directory tree, if it exists. */
    public static void remove(Path path) throws IOException {
        Utils.delete(path.toFile());
    }
}
