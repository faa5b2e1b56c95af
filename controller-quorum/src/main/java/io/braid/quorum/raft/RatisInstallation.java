package io.braid.quorum.raft;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.store.TopicDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the installation of a snapshot survive a power loss. Ratis receives the files in a directory under {@code tmp},
 * renames {@code sm} away, renames the directory to {@code sm}, and purges its log, all without an fsync. This class
 * makes the received directory durable before the first rename, and repeats the other steps at the next start. Blocks.
 *
 * @param group the directory of the Raft group
 */
record RatisInstallation(Path group) {
    /** Marks a received directory as durable, and holds the index of its snapshot. */
    private static final String MARKER = "installed";

    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_|\\d+-)(\\d+)");
    private static final Logger LOG = LoggerFactory.getLogger(RatisInstallation.class);

    /** Verifies, fsyncs and marks the received snapshot, and deletes the leftovers of aborted transfers. */
    void prepare() throws IOException {
        for (Path received : DurableFiles.list(transfers())) {
            long index = newestIndex(received);
            try {
                if (index >= 0) {
                    mark(received, index);
                }
            } finally {
                if (markedIndex(received) < 0) {
                    DurableFiles.deleteTree(received);
                }
            }
        }
    }

    private void mark(Path received, long index) throws IOException {
        TopicDirectory.verify(received);
        for (Path file : DurableFiles.list(received)) {
            DurableFiles.force(file);
        }
        for (Path directory : List.of(received, transfers(), log(), group)) {
            DurableFiles.force(directory);
        }
        CheckedProperties.write(received.resolve(MARKER), Map.of("version", "1", "index", Long.toString(index)));
    }

    /**
     * Deletes the transfers that a newer one has replaced, which Ratis would leave on the disk.
     *
     * @param known the previous result
     * @return the remaining transfers
     */
    List<Path> deleteAborted(List<Path> known) throws IOException {
        List<Path> newer = new ArrayList<>(DurableFiles.list(transfers()));
        newer.removeAll(known);
        if (newer.isEmpty()) {
            return known;
        }
        for (Path aborted : known) {
            DurableFiles.deleteTree(aborted);
        }
        return newer;
    }

    /** Completes a marked installation, and discards any other. Call it before Ratis opens the directory. */
    void recover() throws IOException {
        Path snapshots = group.resolve("sm");
        for (Path received : DurableFiles.list(transfers())) {
            if (markedIndex(received) > newestIndex(snapshots)) {
                LOG.info("completing the installation of a snapshot index={}", markedIndex(received));
                DurableFiles.deleteTree(snapshots);
                Files.move(received, snapshots, StandardCopyOption.ATOMIC_MOVE);
            }
        }
        DurableFiles.deleteTree(transfers());
        long index = markedIndex(snapshots);
        if (index < 0) {
            return;
        }
        DurableFiles.force(group);
        for (Path child : DurableFiles.list(group)) {
            if (child.getFileName().toString().startsWith("sm.tmp")) {
                DurableFiles.deleteTree(child);
            }
        }
        for (Path file : DurableFiles.list(log())) {
            if (isSegmentUpTo(file, index)) {
                Files.delete(file);
            }
        }
    }

    private static boolean isSegmentUpTo(Path file, long index) throws IOException {
        Matcher name = SEGMENT.matcher(file.getFileName().toString());
        if (!name.matches() || Long.parseLong(name.group(1)) > index) {
            return false;
        }
        // The name of an open segment has its first index instead of its last.
        return !name.group().contains("inprogress") || Long.parseLong(name.group(1)) + countEntries(file) - 1 <= index;
    }

    private static int countEntries(Path segment) throws IOException {
        return LogSegment.readSegmentFile(
                segment.toFile(),
                LogSegmentPath.matchLogSegment(segment).getStartEnd(),
                RaftSetup.ENTRY_LIMIT,
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                null,
                entry -> {});
    }

    /** Returns the index of the newest complete snapshot, or -1. The last step of a transfer writes its MD5 file. */
    private static long newestIndex(Path directory) throws IOException {
        return DurableFiles.list(directory).stream()
                .map(file -> SimpleStateMachineStorage.SNAPSHOT_REGEX.matcher(
                        file.getFileName().toString()))
                .filter(name -> name.matches() && Files.exists(directory.resolve(name.group() + ".md5")))
                .mapToLong(name -> Long.parseLong(name.group(2)))
                .max()
                .orElse(-1);
    }

    private static long markedIndex(Path directory) throws IOException {
        Path marker = directory.resolve(MARKER);
        return Files.exists(marker)
                ? CheckedProperties.read(marker)
                        .map(fields -> Long.parseLong(fields.getProperty("index")))
                        .orElse(-1L)
                : -1;
    }

    private Path transfers() {
        return group.resolve("tmp");
    }

    private Path log() {
        return group.resolve("current");
    }
}
