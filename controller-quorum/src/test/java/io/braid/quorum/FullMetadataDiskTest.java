package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.TopicImage;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.TestQuorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a controller whose file system is filled by other data. Skipped if a tmpfs cannot be mounted. */
@Timeout(180)
@Tag("integration")
class FullMetadataDiskTest {
    @TempDir
    Path directory;

    private final AtomicReference<String> fatal = new AtomicReference<>();
    private Path disk;

    @BeforeEach
    void mount() throws Exception {
        disk = Files.createDirectory(directory.resolve("disk"));
        assumeTrue(run("mount", "-t", "tmpfs", "-o", "size=16m", "tmpfs", disk.toString()) == 0);
    }

    @AfterEach
    void unmount() throws Exception {
        run("umount", "-l", disk.toString());
    }

    @Test
    void topicsCanBeDeletedButNotCreatedUntilSpaceIsFreed() throws Exception {
        Path filler = disk.resolve("filler");
        try (QuorumNode node = start()) {
            TestClusters.createWithOneBroker(node);
            TestClusters.createTopics(node, 0, 2);
            fill(filler);
            assertNothingIsCreated(node);
            TopicImage topic = node.image().topic("t00000000000").orElseThrow();
            assertThat(node.submit(new Command.DeleteTopics(List.of(new Command.TopicRef(topic.name(), topic.id()))))
                            .get()
                            .ok())
                    .isTrue();
            assertThat(node.image().topicCount()).isEqualTo(1);
        }
        try (QuorumNode node = start()) {
            assertThat(node.image().topicCount()).isEqualTo(1);
            fill(filler);
            assertNothingIsCreated(node);
            Files.delete(filler);
            TestQuorum.await(
                    "topic creation still fails",
                    () -> node.submit(TestClusters.topic("new", 1)).join().ok());
        }
        assertThat(fatal).hasValue(null);
    }

    @Test
    void leadershipMovesWhenLeaderDiskIsFull() throws Exception {
        Path all = Files.createDirectory(directory.resolve("all"));
        Files.createSymbolicLink(all.resolve("node-1"), disk);
        try (TestQuorum quorum = new TestQuorum(all, 3).startAll()) {
            while (quorum.leaderId() != 1) {
                quorum.handOver();
            }
            TestClusters.createWithOneBroker(quorum.leader().node());
            fill(disk.resolve("filler"));
            TestQuorum.await("the controller is still the leader", () -> quorum.leaderId() != 1);
            quorum.createTopics(0, 3);
            QuorumNode full = quorum.get(1).node();
            TestQuorum.await(
                    "the controller does not replicate", () -> full.image().topicCount() == 3);
            assertThat(quorum.failed()).isEmpty();
        }
    }

    private static void assertNothingIsCreated(QuorumNode node) throws Exception {
        CommandResult rejected = node.submit(TestClusters.topic("new", 1)).get();
        assertThat(rejected.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(rejected.message()).contains("no space for the metadata log", "metadata");
    }

    /** Fills the currently free space. Space that the node releases later stays free. */
    private void fill(Path filler) throws IOException {
        int free = Math.toIntExact(Files.getFileStore(disk).getUsableSpace());
        try {
            Files.write(filler, new byte[free], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("No space left"); // the node used some of it
        }
    }

    private QuorumNode start() throws Exception {
        QuorumNode node = TestClusters.node(
                QuorumConfig.single(1, "127.0.0.1", 0, disk.resolve("metadata")),
                (reason, cause) -> fatal.compareAndSet(null, reason));
        node.ready().get(60, TimeUnit.SECONDS);
        return node;
    }

    private static int run(String... command) throws Exception {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }
}
