package io.braid.quorum.raft;

import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** The layout of Ratis's files in a metadata directory, for code that runs without Ratis. Stateless; methods block. */
public final class RaftDirectory {
    /** The id of the cluster's only Raft group. It is fixed, because it is needed before the cluster has an id. */
    static final UUID GROUP_ID = UUID.nameUUIDFromBytes("braid-metadata".getBytes(StandardCharsets.UTF_8));

    private RaftDirectory() {}

    public static Path group(Path directory) {
        return directory.resolve(GROUP_ID.toString());
    }

    /** Returns the subdirectory with the log, the term and the voters. */
    static Path current(Path directory) {
        return group(directory).resolve("current");
    }

    /** Returns the subdirectory with the snapshots and their checksums. */
    public static Path snapshots(Path directory) {
        return group(directory).resolve("sm");
    }

    /** Durably creates an empty log, for a member that has not voted in the term. Keeps an existing log. */
    public static void format(Path directory, long term) throws IOException {
        for (Path level : List.of(directory, group(directory), current(directory))) {
            DurableFiles.createDirectories(level);
        }
        Path vote = current(directory).resolve("raft-meta");
        if (!Files.exists(vote)) {
            DurableFiles.writeAtomically(vote, "term=" + term + "\nvotedFor=\n");
        }
        DurableFiles.force(vote.getParent());
    }

    /**
     * Returns whether the directory contains a Raft log, even an empty one. An interrupted first start leaves only
     * empty directories or an unfinished file.
     */
    public static boolean formatted(Path directory) {
        Path group = group(directory);
        if (!Files.isDirectory(group)) {
            return false;
        }
        try (Stream<Path> files = Files.walk(group)) {
            return files.filter(Files::isRegularFile)
                    .map(file -> file.getFileName().toString())
                    .anyMatch(name -> !name.equals("in_use.lock") && !name.endsWith(".tmp"));
        } catch (IOException | UncheckedIOException e) {
            return true; // the directory is being written, or is unreadable, which Ratis reports on opening it
        }
    }
}
