package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.TestClusters;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(180)
class QuorumNodeTest {
    @TempDir
    Path directory;

    @Test
    void crashLeavesCommandsToReplayButACleanStopDoesNot() throws Exception {
        QuorumNode crashed = start(5_000);
        TestClusters.createWithOneBroker(crashed);
        TestClusters.createTopics(crashed, 0, 100);
        ClusterImage before = crashed.image();
        TestQuorum.crash(crashed, directory);
        assertThat(snapshots()).isEmpty();

        for (int start = 0; start < 2; start++) {
            try (QuorumNode node = start(5_000)) {
                assertThat(node.image()).isEqualTo(before);
                assertThat(node.image().topicCount()).isEqualTo(100);
            }
            assertThat(snapshots())
                    .as("a stop without new commands writes none")
                    .containsExactly(before);
        }
    }

    @Test
    void raiseOfTheLevelIsFollowedByASnapshot() throws Exception {
        try (QuorumNode node = start(5_000)) {
            node.submit(new Command.CreateCluster("test", (short) (MetadataVersion.LATEST - 1)))
                    .get();
            node.submit(new Command.RaiseMetadataVersion(MetadataVersion.LATEST))
                    .get();

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> !snapshots().isEmpty());

            assertThat(snapshots()).extracting(ClusterImage::metadataVersion).containsExactly(MetadataVersion.LATEST);
        }
    }

    private List<ClusterImage> snapshots() throws IOException {
        List<ClusterImage> images = new ArrayList<>();
        try (TopicStore topics = TestClusters.store(directory.resolve("reader"))) {
            for (Path file : DurableFiles.list(RaftDirectory.snapshots(directory))) {
                if (file.getFileName().toString().matches("snapshot\\.\\d+_\\d+")) {
                    images.add(
                            SnapshotFiles.read(file, ClusterImage.EMPTY, topics).image());
                }
            }
        }
        return images;
    }

    @Test
    void filesEmptiedByRatisOnFullDiskAreRestored() throws Exception {
        ClusterImage before;
        int term;
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            TestQuorum.await(
                    "the backup file does not exist", () -> Files.exists(directory.resolve(RaftStateBackup.FILE)));
            before = node.image();
            term = node.info().leaderEpoch();
        }
        Path current = directory.resolve(RaftSetup.GROUP.getUuid().toString()).resolve("current");
        for (String name : List.of("raft-meta", "raft-meta.conf")) {
            Files.write(current.resolve(name), new byte[0]);
        }
        try (QuorumNode node = start(5_000)) {
            assertThat(node.image()).isEqualTo(before);
            assertThat(node.info().leaderEpoch())
                    .as("a term in which it cannot have voted")
                    .isGreaterThan(term + 100);
            assertThat(node.voters()).extracting(Voter::nodeId).containsExactly(1);
        }
    }

    @ParameterizedTest
    @CsvSource({"term=.*, term=0", "votedFor=.*, votedFor=3"})
    void corruptTermOrVoteIsReplaced(String line, String corrupt) throws Exception {
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            TestQuorum.await(
                    "the backup file does not exist", () -> Files.exists(directory.resolve(RaftStateBackup.FILE)));
        }
        Path vote = RaftDirectory.current(directory).resolve("raft-meta");
        Files.writeString(vote, Files.readString(vote).replaceAll(line, corrupt));

        try (QuorumNode node = start(5_000)) {
            assertThat(node.info().leaderEpoch())
                    .as("a term in which it cannot have voted")
                    .isGreaterThan(100);
        }
    }

    @Test
    void lostEntriesAreDetectedWithoutACleanShutdown() throws Exception {
        Path end = directory.resolve(MetadataFiles.END_FILE);
        QuorumNode node = start(5_000);
        TestClusters.createWithOneBroker(node);
        TestQuorum.await("the end of the log is not recorded", () -> Files.exists(end));
        byte[] whileRunning = Files.readAllBytes(end);
        TestQuorum.crash(node, directory);
        Files.write(end, whileRunning);
        Files.delete(RaftDirectory.current(directory).resolve("log_inprogress_0"));

        assertThatThrownBy(() -> start(5_000)).hasMessageContaining("has lost entries");
    }

    @Test
    void interruptedFirstStartIsRetried() throws Exception {
        Path group = directory.resolve(RaftSetup.GROUP.getUuid().toString());
        Files.createDirectories(group.resolve("sm"));
        Files.createDirectories(group.resolve("current"));
        Files.writeString(group.resolve("current").resolve("raft-meta.tmp"), "te");
        Files.writeString(group.resolve("in_use.lock"), "1@host");
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
        }
    }

    @Test
    void snapshotsReplaceTheLog() throws Exception {
        ClusterImage before;
        try (QuorumNode node = start(50)) {
            TestClusters.createWithOneBroker(node);
            for (int i = 0; i < 400; i++) {
                TestClusters.createTopics(node, i, 1);
            }
            before = node.image();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.map(f -> f.getFileName().toString()).filter(f -> f.matches("snapshot\\.\\d+_\\d+")))
                    .isNotEmpty()
                    .hasSizeLessThanOrEqualTo(2);
        }
        try (QuorumNode node = start(50)) {
            assertThat(node.image()).isEqualTo(before);
            TestClusters.createTopics(node, 400, 1);
            assertThat(node.image().topicCount()).isEqualTo(401);
        }
    }

    @Test
    void duplicateCommandIsAppliedOnceEvenAfterRestart() throws Exception {
        Uuid client = Uuid.randomUuid();
        Command.AllocateProducerIds command;
        CommandResult first;
        try (QuorumNode node = start(3)) {
            long epoch = TestClusters.createWithOneBroker(node);
            command = new Command.AllocateProducerIds(1, epoch);
            first = node.submit(new Proposal(new RequestId(client, 0, 0), command))
                    .get();
            assertThat(node.submit(new Proposal(new RequestId(client, 0, 0), command))
                            .get())
                    .isEqualTo(first);
            TestClusters.createTopics(node, 0, 1);
        }
        try (QuorumNode node = start(3)) {
            CommandResult again = node.submit(new Proposal(new RequestId(client, 0, 0), command))
                    .get();
            assertThat(again).isEqualTo(first);
            assertThat(node.image().nextProducerId()).isEqualTo(1000);
        }
    }

    @Test
    void aMillionPartitionsAreOneSmallEntry() throws Exception {
        Command command = TestClusters.topic("million", 1_000_000);
        assertThat(ProposalCodec.encode(new Proposal(new RequestId(Uuid.randomUuid(), 0, 0), command)))
                .hasSizeLessThan(1_000);
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            CommandResult result = node.submit(command).get(60, TimeUnit.SECONDS);
            assertThat(result.items().get(0).error()).isEqualTo(Errors.NONE);
            assertThat(node.image().partitionCount()).isEqualTo(1_000_000);
        }
    }

    @Test
    void commandsInFlightAreAppliedInOrder() throws Exception {
        try (QuorumNode node = start(5_000)) {
            long epoch = TestClusters.createWithOneBroker(node);
            List<CompletableFuture<CommandResult>> results = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                results.add(node.submit(new Command.AllocateProducerIds(1, epoch)));
            }
            for (int i = 0; i < 200; i++) {
                assertThat(results.get(i).get().value()).isEqualTo(i * 1000L);
            }
        }
    }

    @Test
    void oversizedCommandIsRejectedWithoutLeaderChange() throws Exception {
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            CommandResult result =
                    node.submit(TestClusters.topics(0, 120_000, 80)).get();
            assertThat(result.error()).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(node.submit(TestClusters.topic("next", 1)).get().ok()).isTrue();
        }
    }

    @Test
    void validatingChangesNothing() throws Exception {
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            Command.CreateTopics create = TestClusters.topic("checked", 3);
            CommandResult result = node.submit(new Command.CreateTopics(create.topics(), create.policy(), true))
                    .get();
            assertThat(result.items().get(0).partitionCount()).isEqualTo(3);
            assertThat(node.image().topicCount()).isZero();
        }
    }

    @Test
    void describesTheQuorum() throws Exception {
        try (QuorumNode node = start(5_000)) {
            TestClusters.createWithOneBroker(node);
            QuorumInfo info = node.info();
            assertThat(info.leaderId()).isEqualTo(1);
            assertThat(info.leaderEpoch()).isPositive();
            assertThat(info.commitIndex()).isGreaterThanOrEqualTo(node.image().version());
            assertThat(info.voters()).extracting(QuorumInfo.VoterInfo::nodeId).containsExactly(1);
            assertThat(info.voters().get(0).logEndIndex()).isGreaterThan(info.commitIndex());
            assertThat(node.image().metadataVersion()).isEqualTo(MetadataVersion.LATEST);
        }
    }

    private QuorumNode start(int snapshotEntries) throws Exception {
        Voter self = new Voter(1, 0, "127.0.0.1", 0);
        QuorumConfig defaults = QuorumConfig.of(self, List.of(self), directory);
        QuorumNode node = TestClusters.node(
                new QuorumConfig(
                        self,
                        defaults.voters(),
                        defaults.bindHost(),
                        directory,
                        defaults.electionTimeoutMin(),
                        defaults.electionTimeoutMax(),
                        snapshotEntries),
                TestClusters::unexpected);
        node.ready().get(60, TimeUnit.SECONDS);
        return node;
    }
}
