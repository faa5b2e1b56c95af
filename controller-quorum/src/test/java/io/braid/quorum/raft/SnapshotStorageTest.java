package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.MetadataState;
import io.braid.image.ClusterImage;
import io.braid.quorum.TestClusters;
import io.braid.quorum.store.SnapshotFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotStorageTest {
    @TempDir
    Path directory;

    @Test
    void snapshotFinishedAfterNewerOneWasInstalledIsNotReported() throws Exception {
        SnapshotStorage snapshots = new SnapshotStorage(1, TestClusters.store(directory));
        try (RaftStorage storage = storage()) {
            snapshots.init(storage);

            snapshots.request(MetadataState.EMPTY, TermIndex.valueOf(1, 5));
            assertThat(completed(snapshots)).isEqualTo(5);

            snapshots.request(MetadataState.EMPTY, TermIndex.valueOf(1, 7));
            Path installed = directory.resolve("installed");
            SnapshotFiles.write(MetadataState.EMPTY, installed, TestClusters.store(directory));
            snapshots.load(
                    new SingleFileSnapshotInfo(new FileInfo(installed, null), TermIndex.valueOf(2, 9)),
                    ClusterImage.EMPTY);
            TestQuorum.await("not finished", () -> !snapshots.isWriting());
            assertThat(snapshots.takeCompleted()).isEqualTo(-1);

            snapshots.request(MetadataState.EMPTY, TermIndex.valueOf(2, 11));
            assertThat(completed(snapshots)).isEqualTo(11);
        } finally {
            snapshots.close();
        }
    }

    @Test
    void raiseAndStopDuringASnapshotGetTheirOwn() throws Exception {
        SnapshotStorage snapshots = new SnapshotStorage(1_000, TestClusters.store(directory));
        try (RaftStorage storage = storage()) {
            snapshots.init(storage);
            snapshots.request(MetadataState.EMPTY, TermIndex.valueOf(1, 5));
            snapshots.onApplied(6, 10, true);
            assertThat(completed(snapshots)).isEqualTo(5);
            assertThat(snapshots.due(ClusterImage.EMPTY)).isTrue();
            assertThat(snapshots.awaitsSnapshotOfLevel()).isTrue();

            snapshots.request(MetadataState.EMPTY, TermIndex.valueOf(1, 6));
            snapshots.onApplied(7, 10, false);
            snapshots.requestLast(MetadataState.EMPTY, TermIndex.valueOf(1, 7));
            snapshots.close();

            assertThat(snapshots.getLatestSnapshot().getIndex()).isEqualTo(7);
            assertThat(snapshots.awaitsSnapshotOfLevel()).isFalse();
        }
    }

    private RaftStorage storage() throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.resolve("raft").toFile())
                .setOption(StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ONE_KB)
                .build();
        storage.initialize();
        return storage;
    }

    private static long completed(SnapshotStorage snapshots) {
        TestQuorum.await("not finished", () -> !snapshots.isWriting());
        return snapshots.takeCompleted();
    }
}
