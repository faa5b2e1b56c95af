package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.CommandResult;
import io.braid.image.ControllerImage;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumInfo;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.TestQuorum;
import io.braid.quorum.raft.Voter;
import io.braid.quorum.session.BrokerSession;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real controllers over gRPC and sockets. */
@Timeout(180)
@Tag("integration")
class SeveralVotersTest {
    @TempDir
    Path directory;

    private TestQuorum quorum;

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void fiveVotersFormOneClusterAndSurviveLossOfTwo() throws Exception {
        quorum = new TestQuorum(directory, 5).startAll();
        assertThat(quorum.all()).extracting(c -> c.node().image().clusterId()).containsOnly("test");
        TestQuorum.await(
                "not all joined",
                () -> quorum.leader().node().image().controllers().stream()
                                .filter(ControllerImage::joined)
                                .count()
                        == 5);
        quorum.stop(quorum.leaderId());
        quorum.stop(quorum.followerId());
        TestClusters.createWithOneBroker(quorum.leader().node());
        quorum.createTopics(0, 3);
    }

    @Test
    void theImageStaysReadableWithoutAMajorityAndCommandsFail() throws Exception {
        quorum = new TestQuorum(directory, 3).startAll();
        TestClusters.createWithOneBroker(quorum.leader().node());
        int leader = quorum.leaderId();
        int first = quorum.followerId();
        quorum.stop(first);
        quorum.stop(quorum.followerId());
        QuorumNode left = quorum.get(leader).node();
        TestQuorum.await("the controller is still the leader", () -> !left.leads());
        CommandResult rejected = left.submit(TestClusters.topic("refused", 1)).get(60, TimeUnit.SECONDS);
        assertThat(rejected.error()).isEqualTo(Errors.NOT_CONTROLLER);
        assertThat(left.image().broker(1)).isPresent();
        quorum.start(first);
        assertThat(quorum.submit(TestClusters.topic("accepted", 1)).ok()).isTrue();
    }

    @Test
    void followerFarBehindInstallsSnapshotAndContinues() throws Exception {
        quorum = new TestQuorum(directory, 3).snapshotEvery(50).startAll();
        TestClusters.createWithOneBroker(quorum.leader().node());
        int behind = quorum.followerId();
        quorum.stop(behind);
        AtomicInteger created = new AtomicInteger();
        quorum.purgeLogs(() -> {
            for (int i = 0; i < 60; i++) {
                quorum.createTopics(created.getAndIncrement(), 1);
            }
        });
        QuorumNode back = quorum.start(behind).node();
        // The controllers also make changes of their own, so the leader's image may advance meanwhile.
        TestQuorum.await(
                "the follower does not catch up",
                () -> back.image().equals(quorum.leader().node().image()));
        quorum.createTopics(created.get(), 1);
        int all = created.get() + 1;
        TestQuorum.await("the follower stopped replicating", () -> back.image().topicCount() == all);

        quorum.stop(behind);
        QuorumNode again = quorum.start(behind).node();
        TestQuorum.await("the follower did not restart", () -> again.image().topicCount() == all);
    }

    @Test
    void aControllerIsAddedAndAnotherRemoved() throws Exception {
        quorum = new TestQuorum(directory, 3).startAll();
        BrokerSession broker = quorum.session(1);
        broker.ready().get(60, TimeUnit.SECONDS);
        ControllerImage fourth = TestQuorum.address(4);
        List<ControllerImage> known = new ArrayList<>(quorum.configured());
        known.add(fourth);
        assertThatThrownBy(() -> quorum.start(4, known))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("has no controller 4")
                .hasMessageContaining("braid quorum add 4@");
        AlterQuorumResponse added = quorum.request(
                AlterQuorumRequest.add(4, fourth.host(), fourth.controllerPort(), fourth.raftPort()),
                AlterQuorumResponse.class);
        assertThat(added.error()).isEqualTo(Errors.NONE);
        assertThat(added.generation()).isPositive();
        QuorumNode node = quorum.start(4, known).node();
        TestQuorum.await(
                "the new controller is not a voter", () -> node.voters().size() == 4);
        TestQuorum.await(
                "the broker does not know the new controller",
                () -> broker.image().controller(4).isPresent());

        int removed = quorum.leaderId();
        assertThat(quorum.request(AlterQuorumRequest.remove(removed), AlterQuorumResponse.class)
                        .error())
                .isEqualTo(Errors.NONE);
        TestQuorum.await(
                "the removed controller is still a voter",
                () -> quorum.all().stream()
                        .filter(c -> c.node().self().nodeId() != removed)
                        .allMatch(c -> c.node().voters().size() == 3));
        quorum.stop(removed);
        assertThat(quorum.leader().node().voters())
                .extracting(Voter::nodeId)
                .hasSize(3)
                .contains(4)
                .doesNotContain(removed);
        assertThat(broker.submit(TestClusters.topic("t", 1))
                        .get(60, TimeUnit.SECONDS)
                        .error())
                .isEqualTo(Errors.NONE);
    }

    @Test
    void aReplacedControllerRefusesToStartWithItsOldLog() throws Exception {
        quorum = new TestQuorum(directory, 3).startAll();
        TestClusters.createWithOneBroker(quorum.leader().node());
        int intact = quorum.followerId();
        quorum.stop(intact);
        TestQuorum.await("the controller cannot be replaced", () -> replaces(intact));
        TestQuorum.await(
                "a controller does not know of the replacement",
                () -> quorum.all().stream()
                        .allMatch(other -> other.node()
                                .image()
                                .controller(intact)
                                .filter(c -> c.generation() > 0)
                                .isPresent()));

        assertThatThrownBy(() -> quorum.start(intact))
                .hasMessageContainingAll("was replaced", "node-" + intact, "move that directory");

        quorum.wipe(intact);
        Voter replacement = quorum.start(intact).node().self();
        TestQuorum.await(
                "the replacement is not a voter",
                () -> quorum.leader().node().voters().contains(replacement));
    }

    private boolean replaces(int id) {
        try {
            return quorum.request(AlterQuorumRequest.replace(id), AlterQuorumResponse.class)
                            .error()
                    == Errors.NONE;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aControllerThatLostItsDiskIsReplacedAndSurvivesARestart() throws Exception {
        quorum = new TestQuorum(directory, 3).startAll();
        TestClusters.createWithOneBroker(quorum.leader().node());
        int lost = quorum.followerId();
        TestQuorum.await(
                "not all joined",
                () -> quorum.leader().node().image().controllers().stream()
                                .filter(ControllerImage::joined)
                                .count()
                        == 3);
        assertThat(quorum.request(AlterQuorumRequest.replace(lost), AlterQuorumResponse.class)
                        .message())
                .contains("is running");
        quorum.wipe(lost);
        assertThatThrownBy(() -> quorum.start(lost))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("braid quorum replace " + lost + " --controller 127.0.0.1:");
        TestQuorum.await("the controller cannot be replaced", () -> replaces(lost));
        QuorumNode node = quorum.start(lost).node();
        TestQuorum.await(
                "the replacement is not a voter",
                () -> quorum.leader().node().voters().size() == 3
                        && quorum.leader().node().voters().contains(node.self()));
        TestQuorum.await(
                "the replacement does not know that it is a voter",
                () -> node.voters().contains(node.self()));
        TestQuorum.await(
                "the replacement has no image", () -> node.image().broker(1).isPresent());
        assertThat(node.self().generation()).isPositive();

        int other = quorum.all().stream()
                .map(c -> c.node().self().nodeId())
                .filter(id -> id != lost)
                .findFirst()
                .orElseThrow();
        quorum.stop(lost);
        quorum.start(lost);
        quorum.stop(other);
        // No broker runs here, so the topic may be rejected, but any decision requires a majority.
        TestQuorum.await(
                "the command is not decided",
                () -> quorum.leader()
                        .node()
                        .submit(TestClusters.topics(0, 1, 12))
                        .join()
                        .ok());
        assertThat(quorum.get(lost).node().self().generation()).isPositive();
    }

    @Test
    void lateControllerJoinsNewCluster() throws Exception {
        quorum = new TestQuorum(directory, 3);
        Thread first = new Thread(() -> {
            try {
                quorum.start(1);
            } catch (Exception e) {
                TestClusters.unexpected("start", e);
            }
        });
        first.start();
        quorum.start(2);
        first.join();
        TestQuorum.await(
                "no cluster",
                () -> !quorum.leader().node().image().controllers().isEmpty());
        assertThat(quorum.leader().node().image().controller(3).orElseThrow().joined())
                .isFalse();
        QuorumNode third = quorum.start(3).node();
        TestQuorum.await(
                "the late controller has not joined",
                () -> third.image().controllers().stream()
                                .filter(ControllerImage::joined)
                                .count()
                        == 3);
        TestQuorum.await("the leader gets no response from the late controller", () -> {
            List<QuorumInfo.VoterInfo> voters = status().voters();
            return voters.size() == 3 && voters.stream().allMatch(voter -> voter.logEndIndex() > 0);
        });
        assertThat(status().leaderId()).isEqualTo(quorum.leaderId());
    }

    private QuorumInfo status() {
        try {
            return quorum.request(new QuorumStatusRequest(), QuorumStatusResponse.class)
                    .info();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void singleControllerOfThreeDoesNotFormCluster() throws Exception {
        quorum = new TestQuorum(directory, 3).bootstrapTimeout(Duration.ofSeconds(1));
        assertThatThrownBy(() -> quorum.start(1))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("0 of the 2 other controllers responded");
    }

    @Test
    void oneNetworkedVoterGrowsToTwo() throws Exception {
        quorum = new TestQuorum(directory, 1).startAll();
        TestQuorum.await(
                "the controller is not recorded",
                () -> quorum.leader().node().image().controllers().size() == 1);
        ControllerImage second = TestQuorum.address(2);
        assertThat(quorum.request(
                                AlterQuorumRequest.add(2, second.host(), second.controllerPort(), second.raftPort()),
                                AlterQuorumResponse.class)
                        .error())
                .isEqualTo(Errors.NONE);
        List<ControllerImage> both = List.of(quorum.configured().get(0), second);
        QuorumNode node = quorum.start(2, both).node();
        TestQuorum.await(
                "the new controller is not a voter", () -> node.voters().size() == 2);
        TestClusters.createWithOneBroker(quorum.leader().node());
        TestQuorum.await(
                "the new controller has no image", () -> node.image().broker(1).isPresent());
    }
}
