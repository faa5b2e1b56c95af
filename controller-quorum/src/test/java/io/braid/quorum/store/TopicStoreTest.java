package io.braid.quorum.store;

import static io.braid.quorum.raft.TestQuorum.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.TestReplica;
import io.braid.quorum.message.RecordBatch;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TopicStoreTest {
    @TempDir
    Path directory;

    @Test
    void topicsMoveToFilesWhenTheLevelIsRaised() {
        try (TestReplica node = new TestReplica(directory, 14)) {
            node.create(0, 100);
            ClusterImage before = node.image();
            assertThat(directory).isEmptyDirectory();

            node.apply(new Command.RaiseMetadataVersion((short) 15));

            assertThat(node.image().heapTopics()).isEmpty();
            assertThat(node.image().topicsWithPrefix("")).isEqualTo(before.topicsWithPrefix(""));
        }
    }

    @Test
    void idleNodeAdoptsAMergeAndOlderImagesCanStillBeSaved() throws Exception {
        try (TestReplica node = new TestReplica(directory, MetadataVersion.LATEST)) {
            node.create(0, 10);
            MetadataState old = node.replica.state();
            IntStream.of(10, 20, 30).forEach(from -> node.create(from, 10));

            await("not merged", () -> node.image().storedTopics().size() == 1);

            assertThat(TestReplica.topicFiles(directory.resolve("working-topics/1")))
                    .hasSize(1);
            SnapshotFiles.write(old, directory.resolve("old"), node.topics);
            assertThat(SnapshotFiles.read(directory.resolve("old"), ClusterImage.EMPTY, node.topics))
                    .isEqualTo(old);
        }
    }

    @Test
    void failedFlushKeepsTheTopicsAndIsRetried() throws Exception {
        try (TestReplica node = new TestReplica(directory, MetadataVersion.LATEST)) {
            Path obstacle = Files.createFile(directory.resolve("working-topics"));
            node.create(0, 10);
            assertThat(node.image().heapTopics()).hasSize(10);
            assertThat(node.replica.flushFailure()).isPresent();
            assertThat(node.topics.failures()).isPositive();

            Files.delete(obstacle);

            await("not flushed", () -> node.image().hasTopicFiles());
            assertThat(node.replica.flushFailure()).isEmpty();
        }
    }

    @Test
    void snapshotLinksItsFilesAndOutlivesTheWorkingDirectory() throws Exception {
        try (TestReplica node = new TestReplica(directory, MetadataVersion.LATEST)) {
            node.create(0, 5_000);
            node.deleteFirst();
            Path snapshot = directory.resolve("snapshot");
            assertThat(SnapshotFiles.write(node.replica.state(), snapshot, node.topics))
                    .isLessThan(5_000);
            Path file = TestReplica.topicFiles(directory).get(0);
            assertThat(Files.isSameFile(
                            file, directory.resolve("working-topics/1").resolve(file.getFileName())))
                    .isTrue();

            List<Exception> reported = new ArrayList<>();
            TopicStore restarted =
                    new TopicStore(NodeRuntime.SYSTEM, directory, TopicStore.Settings.DEFAULT, reported::add);
            assertThat(directory.resolve("working-topics")).doesNotExist();
            assertThat(SnapshotFiles.read(snapshot, ClusterImage.EMPTY, restarted))
                    .isEqualTo(node.replica.state());

            TestReplica.flipBit(file, 20_000);
            ClusterImage corrupt =
                    SnapshotFiles.read(snapshot, ClusterImage.EMPTY, restarted).image();
            assertThatThrownBy(() -> corrupt.forEachTopic(topic -> {})).isIn(reported);

            Files.delete(file);
            assertThatThrownBy(() -> SnapshotFiles.read(snapshot, ClusterImage.EMPTY, restarted))
                    .hasMessageContaining(file + " is missing");
        }
    }

    @Test
    void fileNameCannotLeaveTheDirectory() {
        try (TestReplica node = new TestReplica(directory, MetadataVersion.LATEST)) {
            node.create(0, 2);
            String head = new String(new SnapshotCodec.Chunks(node.image()).get(0), StandardCharsets.ISO_8859_1);
            byte[] changed = head.replace("topics-", "../../x").getBytes(StandardCharsets.ISO_8859_1);
            assertThatThrownBy(() -> new SnapshotCodec.Decoder().accept(changed))
                    .hasMessageContaining("invalid name");
        }
    }

    /** Never regenerate the fixture. It has a file of five topics, the first of which is deleted, and one heap topic. */
    @Test
    void readsSnapshotOfLevel15() throws Exception {
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        try (InputStream golden = TopicStoreTest.class.getResourceAsStream("snapshot-level-15.bin")) {
            decoder.accept(golden.readAllBytes());
        }
        ClusterImage image = decoder.finish().image();
        assertThat(image.topicNames("", ""))
                .hasSize(5)
                .startsWith("t00000000001")
                .endsWith("t00000000005");
        assertThat(image.heapTopics()).hasSize(1);
    }

    @Test
    void batchCarriesItsOriginAsATaggedField() {
        RecordBatch batch = new RecordBatch(1, 2, List.of(), 7);
        assertThat(batch.encode()).asHexString().isEqualTo("0102000100080000000000000007");
        assertThat(RecordBatch.decode(batch.encode())).isEqualTo(batch);
    }
}
