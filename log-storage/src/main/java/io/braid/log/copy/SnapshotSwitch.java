package io.braid.log.copy;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces a shard's directory with a sibling copy. The copy takes effect when its marker is fsynced; the remaining
 * renames and deletions can be repeated after a crash. Immutable.
 *
 * <pre>
 * shards/ID            the log; contains the marker file {@code installed} until the old log is deleted
 * shards/ID.install    the copy in progress; contains the marker once it is complete
 * shards/ID.replaced   the old log, to be deleted
 * </pre>
 *
 * @param shards the parent directory of the shards
 * @param shard the shard id
 */
public record SnapshotSwitch(Path shards, int shard) {
    private static final String COPY_SUFFIX = ".install";
    private static final String OLD_SUFFIX = ".replaced";
    private static final String MARKER = "installed";

    /** Returns the directory of the copy in progress. */
    Path copy() {
        return shards.resolve(shard + COPY_SUFFIX);
    }

    private Path log() {
        return shards.resolve(Integer.toString(shard));
    }

    private Path old() {
        return shards.resolve(shard + OLD_SUFFIX);
    }

    /** Replaces the log with the completed copy. */
    void commit(FileStep step) throws IOException {
        DurableFiles.force(copy());
        DurableFiles.force(shards);
        DurableFiles.writeAtomically(copy().resolve(MARKER), "");
        step.done();
        complete(step);
    }

    private void complete(FileStep step) throws IOException {
        if (Files.exists(copy().resolve(MARKER))) {
            if (Files.exists(log())) {
                delete(old(), step);
                Files.move(log(), old(), StandardCopyOption.ATOMIC_MOVE);
                step.done();
            }
            Files.move(copy(), log(), StandardCopyOption.ATOMIC_MOVE);
            step.done();
            DurableFiles.force(shards);
        }
        delete(old(), step);
        if (Files.deleteIfExists(log().resolve(MARKER))) {
            step.done();
        }
    }

    /**
     * Deletes the log and any copy in progress. A crash leaves the log intact, or else the deletion is completed when
     * the directory is next opened.
     */
    public void drop(FileStep step) throws IOException {
        delete(copy(), step);
        delete(old(), step);
        if (Files.exists(log())) {
            Files.move(log(), old(), StandardCopyOption.ATOMIC_MOVE);
            step.done();
            DurableFiles.force(shards);
            delete(old(), step);
        }
    }

    /** Returns the shards that have a log or a copy. */
    public static Set<Integer> withFiles(Path shards) throws IOException {
        return DurableFiles.list(shards).stream()
                .map(path -> path.getFileName().toString())
                .filter(name -> name.matches("\\d{1,9}(\\" + COPY_SUFFIX + "|\\" + OLD_SUFFIX + ")?"))
                .map(name -> Integer.valueOf(name.split("\\.", -1)[0]))
                .collect(Collectors.toSet());
    }

    /** Deletes a copy that has not taken effect. No install may be running. */
    public void discardCopy() throws IOException {
        if (!Files.exists(copy().resolve(MARKER))) {
            delete(copy(), FileStep.NONE);
        }
    }

    /** Returns whether a directory other than the log exists. */
    public boolean hasSiblings() {
        return Files.exists(copy()) || Files.exists(old());
    }

    /** Completes the switches and deletions that a crash interrupted. */
    public static void recover(Path shards) throws IOException {
        for (Path path : DurableFiles.list(shards)) {
            String name = path.getFileName().toString();
            int end = name.indexOf('.');
            String id = end < 0 ? name : name.substring(0, end);
            boolean unfinished = (name.endsWith(COPY_SUFFIX) || end < 0) && Files.exists(path.resolve(MARKER));
            if (id.matches("\\d{1,9}") && (unfinished || name.endsWith(OLD_SUFFIX))) {
                new SnapshotSwitch(shards, Integer.parseInt(id)).complete(FileStep.NONE);
            }
        }
    }

    /** Deletes a directory recursively if it exists. */
    static void delete(Path directory, FileStep step) throws IOException {
        if (!Files.isDirectory(directory)) {
            return;
        }
        for (Path path : DurableFiles.list(directory)) {
            if (Files.isDirectory(path)) {
                delete(path, step);
            } else {
                Files.delete(path);
                step.done();
            }
        }
        Files.delete(directory);
        step.done();
    }
}
