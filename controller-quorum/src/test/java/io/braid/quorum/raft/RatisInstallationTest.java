package io.braid.quorum.raft;

import static io.braid.quorum.raft.TestQuorum.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.TestClusters;
import io.braid.quorum.TestReplica;
import io.braid.quorum.session.BrokerSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(180)
@Tag("integration")
class RatisInstallationTest {
    /** The last step of an installation that reached the disk. */
    enum Step {
        RECEIVING,
        RECEIVED,
        MARKED,
        OLD_MOVED_AWAY,
        RENAMED,
        OLD_DELETED,
        SEGMENT_CLOSED,
        PURGED
    }

    @TempDir
    Path directory;

    @Test
    void laggingControllerReceivesTheTopicFilesAndRestartsFromThem() throws Exception {
        try (TestQuorum quorum = new TestQuorum(directory, 3)
                .snapshotEvery(5)
                .flushEvery(2)
                .sessionTimeout(Duration.ofMinutes(5))
                .startAll()) {
            BrokerSession broker = quorum.session(7);
            broker.ready().get();
            broker.unfence().get();
            int lagging = quorum.followerId();
            quorum.kill(lagging);
            quorum.createTopics(1_000_000, 10_000); // a file of several chunks
            AtomicInteger next = new AtomicInteger();
            Runnable changes = () -> IntStream.range(0, 8).forEach(i -> quorum.createTopics(next.getAndAdd(3), 3));
            changes.run();
            quorum.purgeLogs(changes);
            List<TopicImage> expected = quorum.leader().node().image().topicsWithPrefix("");

            for (int run = 0; run < 2; run++) {
                QuorumNode node = quorum.start(lagging).node();
                await("it lags", () -> node.image().topicsWithPrefix("").equals(expected));
                assertThat(node.image().heapTopics()).isEmpty();
                quorum.kill(lagging);
            }

            assertThat(RaftDirectory.snapshots(quorum.directory(lagging)).resolve("installed"))
                    .exists();
            assertThat(quorum.failed()).isEmpty();
        }
    }

    @Test
    void snapshotFollowsABurstOfTopicsWithoutFurtherEntries() throws Exception {
        try (TestQuorum quorum = new TestQuorum(directory, 1)
                .flushEvery(2)
                .sessionTimeout(Duration.ofMinutes(5))
                .startAll()) {
            BrokerSession broker = quorum.session(7);
            broker.ready().get();
            broker.unfence().get();
            int id = quorum.leaderId();
            Path snapshots = RaftDirectory.snapshots(quorum.directory(id));
            quorum.createTopics(0, 3);
            await("the first file causes no snapshot", () -> hasSnapshot(snapshots, 0));
            quorum.createTopics(1_000_000, 10_000);
            ClusterImage expected = quorum.leader().node().image();

            await("the burst causes no snapshot", () -> hasSnapshot(snapshots, expected.version()));

            quorum.createTopics(3, 1);
            quorum.kill(id);
            QuorumNode node = quorum.start(id).node();
            await("topics are missing", () -> node.image().topicCount() == expected.topicCount() + 1);
            assertThat(quorum.failed()).isEmpty();
        }
    }

    @Test
    void snapshotFollowsManySmallChangesWithoutTopicFiles() throws Exception {
        try (TestQuorum quorum = new TestQuorum(directory, 1)
                .sessionTimeout(Duration.ofMinutes(5))
                .startAll()) {
            BrokerSession broker = quorum.session(7);
            broker.ready().get();
            broker.unfence().get();
            QuorumNode node = quorum.leader().node();
            for (int from = 0; from < 520; from += 40) {
                IntStream.range(from, from + 40)
                        .mapToObj(i -> node.submit(TestClusters.topics(i, 1, 1)))
                        .toList()
                        .forEach(CompletableFuture::join);
            }
            assertThat(node.image().hasTopicFiles()).isFalse();

            Path snapshots = RaftDirectory.snapshots(quorum.directory(quorum.leaderId()));
            await("the changes cause no snapshot", () -> hasSnapshot(snapshots, 0));
        }
    }

    private static boolean hasSnapshot(Path snapshots, long minIndex) {
        return Stream.of(snapshots.toFile().list())
                .filter(name -> name.matches("snapshot[.][0-9]+_[0-9]+"))
                .anyMatch(name -> Long.parseLong(name.substring(name.indexOf('_') + 1)) >= minIndex);
    }

    @ParameterizedTest
    @EnumSource
    void controllerRestartsAfterAPowerLoss(Step last) throws Exception {
        run(node -> TestClusters.createWithOneBroker(node));
        Path group = RaftDirectory.group(directory);
        Path received = receive();
        Path old = group.resolve("sm.tmp20261229_100000_000");
        Path open = group.resolve("current/log_inprogress_0");
        for (Step step : EnumSet.range(Step.RECEIVING, last)) {
            switch (step) {
                case MARKED -> new RatisInstallation(group).prepare();
                case OLD_MOVED_AWAY -> Files.move(group.resolve("sm"), old);
                case RENAMED -> Files.move(received, group.resolve("sm"));
                case OLD_DELETED -> DurableFiles.deleteTree(old);
                case SEGMENT_CLOSED -> Files.move(open, open.resolveSibling("log_0-6"));
                case PURGED -> Files.delete(open.resolveSibling("log_0-6"));
                default -> {}
            }
        }
        if (last == Step.RECEIVING) {
            DurableFiles.truncate(TestReplica.topicFiles(received).get(0), 0);
        }
        int topics = last.compareTo(Step.MARKED) >= 0 ? 30 : 0;

        run(node -> TestClusters.createTopics(node, 100, 1));

        run(node -> assertThat(node.image().topicNames("", "")).hasSize(topics + 1));
        assertThat(old).doesNotExist();
        assertThat(received).doesNotExist();
    }

    @Test
    void corruptTopicFileIsNotInstalled() throws Exception {
        Path received = receive();
        TestReplica.flipBit(TestReplica.topicFiles(received).get(0), 30);
        assertThatThrownBy(new RatisInstallation(RaftDirectory.group(directory))::prepare)
                .hasMessageContaining("cannot read the topic file");
        assertThat(received).doesNotExist();
    }

    @Test
    void transferIsDeletedOnlyWhenAnotherStarts() throws Exception {
        RatisInstallation installation = new RatisInstallation(RaftDirectory.group(directory));
        Path first = receive();
        List<Path> known = installation.deleteAborted(installation.deleteAborted(List.of()));
        assertThat(first).exists();

        Path second = Files.createDirectory(first.resolveSibling("snapshot-2"));
        installation.deleteAborted(known);

        assertThat(DurableFiles.list(first.getParent())).containsExactly(second);
    }

    /** Creates the directory of a complete transfer, whose snapshot is ahead of the log. */
    private Path receive() throws IOException {
        Path source = directory.resolve("leader");
        try (TestReplica leader = new TestReplica(source, MetadataVersion.LATEST)) {
            leader.create(0, 50);
            IntStream.range(0, 20).forEach(i -> leader.deleteFirst());
            InitialSnapshot.write(leader.replica.state(), source, leader.topics);
        }
        Path transfers = Files.createDirectories(RaftDirectory.group(directory).resolve("tmp"));
        return Files.move(RaftDirectory.snapshots(source), transfers.resolve("snapshot-1"));
    }

    private void run(ThrowingConsumer<QuorumNode> action) throws Exception {
        try (QuorumNode node =
                TestClusters.node(QuorumConfig.single(1, "127.0.0.1", 0, directory), TestClusters::unexpected)) {
            node.ready().get();
            action.accept(node);
        }
    }
}
