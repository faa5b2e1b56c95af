package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.image.ControllerImage;
import io.braid.protocol.network.ConnectOptions;
import io.braid.quorum.MetadataLoad;
import io.braid.quorum.QuorumClient;
import io.braid.quorum.QuorumController;
import io.braid.quorum.message.AlterQuorumRequest;
import io.braid.quorum.message.AlterQuorumResponse;
import io.braid.quorum.message.QuorumInfo;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replaces, adds and removes controllers under continuous metadata changes. The log is purged so that a new controller
 * needs a snapshot, and the leader is killed midway.
 */
@Timeout(240)
@Tag("integration")
class ControllersReplacedTest {
    private static final int SNAPSHOT_ENTRIES = 50;

    /** The progress of the new controller at which the leader is killed. */
    enum Moment {
        /** It has not started yet. */
        EXPECTED,
        /** It has claimed its generation from the leader. */
        CLAIMED,
        /** Its Raft member is running. */
        STARTED,
        /** It has a snapshot. */
        SNAPSHOT,
        /** It is a voter. */
        VOTES
    }

    @TempDir
    Path directory;

    private final EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private TestQuorum quorum;
    private MetadataLoad load;

    @BeforeEach
    void start() throws Exception {
        quorum = new TestQuorum(directory, 3).snapshotEvery(SNAPSHOT_ENTRIES).startAll();
        load = new MetadataLoad(quorum.session(1, Duration.ofMinutes(2)));
        quorum.purgeLogs(() -> load.awaitRounds(SNAPSHOT_ENTRIES / 2));
    }

    @AfterEach
    void stop() throws Exception {
        load.close();
        quorum.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("release")
    void controllerIsReplacedEvenIfLeaderIsKilled(Moment moment) throws Exception {
        int lost = quorum.followerId();
        quorum.wipe(lost);
        int generation = alter(AlterQuorumRequest.replace(lost)).generation();
        int leader = quorum.leaderId();
        CompletableFuture<Void> started = new CompletableFuture<>();
        if (moment != Moment.EXPECTED) {
            startAside(lost, quorum.configured(), started);
            awaitMoment(moment, lost, generation);
        }
        quorum.kill(leader);
        quorum.start(leader);
        if (moment == Moment.EXPECTED) {
            startAside(lost, quorum.configured(), started);
        }
        started.get(60, TimeUnit.SECONDS);
        awaitVoters(3);
        assertThat(quorum.get(lost).node().self().generation()).isEqualTo(generation);
        assertAllGoOn();
    }

    @Test
    void theLeaderIsKilledAndRemovedAfterAnotherWasAdded() throws Exception {
        ControllerImage fourth = TestQuorum.address(4);
        List<ControllerImage> known = new ArrayList<>(quorum.configured());
        known.add(fourth);
        alter(AlterQuorumRequest.add(4, fourth.host(), fourth.controllerPort(), fourth.raftPort()));
        quorum.start(4, known);
        awaitVoters(4);
        int leader = quorum.leaderId();
        quorum.kill(leader);
        alter(AlterQuorumRequest.remove(leader));
        awaitVoters(3);
        assertAllGoOn();
    }

    @Test
    void newControllerThatFailsBeforeVotingIsReplacedAgain() throws Exception {
        int lost = quorum.followerId();
        quorum.wipe(lost);
        int first = alter(AlterQuorumRequest.replace(lost)).generation();
        alter(AlterQuorumRequest.claim(lost, first)); // it started, and then lost its disk again
        TestQuorum.await(
                "the lost controller is still a voter",
                () -> quorum.leader().node().voters().size() == 2);
        load.awaitRounds(5);
        assertThatThrownBy(() -> quorum.start(lost)).hasMessageContaining("run: braid quorum replace " + lost);
        int second = alter(AlterQuorumRequest.replace(lost)).generation();
        quorum.start(lost);
        awaitVoters(3);
        assertThat(quorum.get(lost).node().self().generation()).isEqualTo(second);
        assertAllGoOn();
    }

    private void startAside(int id, List<ControllerImage> known, CompletableFuture<Void> started) {
        new Thread(() -> {
                    try {
                        quorum.start(id, known);
                        started.complete(null);
                    } catch (Exception e) {
                        started.completeExceptionally(e);
                    }
                })
                .start();
    }

    private void awaitMoment(Moment moment, int id, int generation) {
        Path raft = quorum.directory(id).resolve(RaftSetup.GROUP.getUuid().toString());
        TestQuorum.await("the controller does not reach " + moment, () -> switch (moment) {
            case EXPECTED -> true;
            case CLAIMED ->
                quorum.leader().node().image().controller(id).orElseThrow().joined();
            case STARTED -> Files.exists(raft.resolve("current").resolve("raft-meta"));
            case SNAPSHOT -> {
                String[] snapshots = raft.resolve("sm").toFile().list();
                yield snapshots != null && snapshots.length > 0;
            }
            case VOTES -> quorum.leader().node().voters().stream().anyMatch(v -> v.generation() == generation);
        });
    }

    private void awaitVoters(int count) {
        TestQuorum.await("there are not " + count + " voters", () -> {
            List<QuorumInfo.VoterInfo> voters = quorum.leader().node().info().voters();
            return voters.size() == count && voters.stream().allMatch(v -> v.logEndIndex() > 0 && v.silentMs() >= 0);
        });
    }

    private void assertAllGoOn() {
        load.awaitRounds(5);
        long version = quorum.leader().node().image().version();
        for (QuorumController each : quorum.all()) {
            TestQuorum.await(
                    "controller " + each.node().self().nodeId() + " is not advancing",
                    () -> each.node().image().version() >= version);
        }
        assertThat(quorum.failed()).isEmpty();
    }

    /** Changes the quorum as the command line does. */
    private AlterQuorumResponse alter(AlterQuorumRequest request) throws Exception {
        int port = quorum.all().get(0).address().getPort();
        try (QuorumClient client =
                new QuorumClient("127.0.0.1", port, group, Duration.ofSeconds(60), ConnectOptions.DEFAULT)) {
            return client.alter(request);
        }
    }
}
