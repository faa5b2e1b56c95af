package io.braid.quorum;

import io.braid.controller.MetadataState;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.util.MD5FileUtil;

/** Prepares an empty metadata directory so that its controller starts from a given state. Stateless; blocks. */
public final class InitialSnapshot {
    private static final long TERM = 1;

    private InitialSnapshot() {}

    /** Writes a snapshot without a log. All controllers must get the same state; their configuration lists the voters. */
    public static void write(MetadataState state, Path directory) throws IOException {
        Path group = directory.resolve(RaftSetup.GROUP.getUuid().toString());
        Path snapshots = Files.createDirectories(group.resolve("sm"));
        Path file = snapshots.resolve(SimpleStateMachineStorage.getSnapshotFileName(
                TERM, state.image().version()));
        SnapshotFiles.write(state, file);
        MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        Path current = Files.createDirectories(group.resolve("current"));
        DurableFiles.writeAtomically(current.resolve("raft-meta"), "term=" + TERM + "\nvotedFor=\n");
        for (Path changed : List.of(snapshots, group, directory)) {
            DurableFiles.force(changed);
        }
    }
}
