package io.braid.log;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file that marks a clean shutdown and lists the shards that had files. An empty or corrupt marker lists no shards,
 * but still marks the shutdown. Thread-safe.
 */
final class CleanMarker {
    private static final String VERSION = "1";

    private final Path file;
    private final boolean existed;
    private final AtomicReference<Set<Integer>> shards;

    /** Reads the marker of the previous process. */
    CleanMarker(Path directory) {
        this.file = directory.resolve("clean");
        this.existed = Files.exists(file);
        this.shards = new AtomicReference<>(existed ? read(file) : Set.of());
    }

    private static Set<Integer> read(Path file) {
        try {
            return CheckedProperties.read(file).filter(read -> VERSION.equals(read.getProperty("version"))).stream()
                    .flatMap(read -> Stream.of(read.getProperty("shards", "").split(",")))
                    .filter(id -> id.matches("\\d{1,9}"))
                    .map(Integer::valueOf)
                    .collect(Collectors.toSet());
        } catch (IOException e) {
            return Set.of();
        }
    }

    boolean existed() {
        return existed;
    }

    Set<Integer> takeShards() {
        return shards.getAndSet(Set.of());
    }

    void delete() throws IOException {
        Files.deleteIfExists(file);
    }

    /** Lists the given shards, and also the previous marker's shards unless they were taken. */
    void write(List<Integer> onDisk) throws IOException {
        String ids = Stream.concat(onDisk.stream(), shards.get().stream())
                .distinct()
                .sorted()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        try {
            CheckedProperties.write(file, Map.of("version", VERSION, "shards", ids));
        } catch (IOException e) {
            DurableFiles.writeAtomically(file, ""); // An empty marker needs no block on a full disk.
        }
    }
}
