package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests hosts that lost power and came back, whose old connections stay open but carry nothing, and a host behind a
 * slow link.
 */
@Timeout(240)
@Tag("integration")
class SilentHostsTest {
    private static final int VOTERS = 3;
    private static final int SNAPSHOT_ENTRIES = 20;
    private static final long SLOW_BYTES_PER_SECOND = 100_000;

    @TempDir
    Path directory;

    private final List<AutoCloseable> toClose = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private final List<QuietProxy> proxies = new ArrayList<>();
    private final List<QuorumNode> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        for (int i = toClose.size() - 1; i >= 0; i--) {
            toClose.get(i).close();
        }
    }

    private <T extends AutoCloseable> T opened(T part) {
        toClose.add(part);
        return part;
    }

    @Test
    void channelReconnectsToSilentController() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        toClose.add(() -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly());
        TestQuorum quorum = opened(new TestQuorum(directory, 1)).startAll();
        QuietProxy proxy = opened(new QuietProxy(quorum.leader().address().getPort()));
        SocketControllerChannel channel = opened(new SocketControllerChannel("127.0.0.1", proxy.port(), group));
        assertThat(status(channel, 60_000)).isInstanceOf(QuorumStatusResponse.class);
        proxy.silence();
        assertThatThrownBy(() -> status(channel, 100)).hasMessageContaining("got no response within");
        assertThat(status(channel, 60_000)).isInstanceOf(QuorumStatusResponse.class);
        TestQuorum.await("the silent connection is still open", () -> proxy.open() == 1);
    }

    private static ApiMessage status(ControllerChannel channel, long timeoutMs) throws Exception {
        return channel.send(new QuorumStatusRequest(), Duration.ofMillis(timeoutMs))
                .get(60, TimeUnit.SECONDS);
    }

    @Test
    void silentVotersAreReconnected() throws Exception {
        startAll();
        QuorumNode leader = leader(nodes);

        int follower = leader == nodes.get(0) ? 1 : 0;
        proxies.get(follower).silence();
        createTopic(nodes, "first");
        TestQuorum.await(
                "the follower does not catch up",
                () -> nodes.get(follower).image().topic("first").isPresent());

        proxies.forEach(QuietProxy::silence);
        createTopic(nodes, "second");
        TestQuorum.await("a voter does not catch up", () -> nodes.stream()
                .allMatch(node -> node.image().topic("second").isPresent()));
    }

    @Test
    void silentEntryConnectionIsReplacedWhileHeartbeatsSucceed() throws Exception {
        startAll();
        int follower = leader(nodes) == nodes.get(0) ? 1 : 0;
        create(nodes, TestClusters.topics(0, 1_000, 240));
        long version = leader(nodes).image().version();
        TestQuorum.await("the follower lags", () -> nodes.get(follower).image().version() >= version);
        proxies.get(follower).silenceBusiest();
        createTopic(nodes, "first");
        TestQuorum.await(
                "the follower does not catch up",
                () -> nodes.get(follower).image().topic("first").isPresent());
    }

    /** No later entry is written that could reveal what the followers have. */
    @Test
    void entryWhoseResponsesWereLostIsCommitted() throws Exception {
        startAll();
        QuorumNode leader = leader(nodes);
        List<QuorumNode> followers =
                nodes.stream().filter(node -> node != leader).toList();
        long end = leader.info().commitIndex() + 1;
        TestQuorum.await("followers lag", () -> followers.stream().allMatch(node -> logEnd(node) >= end));

        proxies.forEach(QuietProxy::silenceResponses);
        var created = leader.submit(TestClusters.topic("first", 1));
        TestQuorum.await("the entry does not arrive", () -> followers.stream().allMatch(node -> logEnd(node) > end));
        assertThat(created).isNotDone();
        proxies.forEach(QuietProxy::cut);

        TestQuorum.await("the entry is not committed", () -> nodes.stream()
                .allMatch(node -> node.image().topic("first").isPresent()));
    }

    private static long logEnd(QuorumNode node) {
        return node.info().voters().stream()
                .filter(voter -> voter.nodeId() == node.self().nodeId())
                .findFirst()
                .orElseThrow()
                .logEndIndex();
    }

    /**
     * A snapshot chunk times out after 24 s. If the snapshot were a single chunk, this transfer would restart forever.
     */
    @Test
    void snapshotTransfersOverSlowLink() throws Exception {
        startAll();
        int behind = leader(nodes) == nodes.get(0) ? 1 : 0;
        nodes.get(behind).close();
        List<QuorumNode> others = new ArrayList<>(nodes);
        others.remove(behind);
        int topics = 0;
        // Only entire segments are purged.
        for (QuorumNode each : List.of(others.get(0), others.get(1), others.get(0))) {
            TestQuorum.await(
                    "the node is not the leader",
                    () -> each.leads() || leader(others).handOver(each.self()).join());
            for (int i = 0; i < 2 * SNAPSHOT_ENTRIES; i++) {
                topics += 100;
                create(others, TestClusters.topics(topics, 100, 240));
            }
        }
        long version = leader(others).image().version();
        QuietProxy link = proxies.get(behind);
        link.slowDown(SLOW_BYTES_PER_SECOND);
        long before = link.toServer();
        QuorumNode back = opened(start(behind + 1));
        nodes.set(behind, back);
        TestQuorum.await(
                "the follower does not catch up",
                Duration.ofSeconds(150),
                () -> back.image().version() >= version);
        long snapshot = Files.size(snapshots(behind + 1).get(0));
        assertThat(snapshot).isGreaterThan(25 * SLOW_BYTES_PER_SECOND);
        assertThat(link.toServer() - before).isBetween(snapshot, snapshot * 3 / 2);
    }

    private List<Path> snapshots(int id) throws IOException {
        Path raft = directory
                .resolve("node-" + id)
                .resolve(RaftSetup.GROUP.getUuid().toString());
        try (Stream<Path> files = Files.list(raft.resolve("sm"))) {
            return files.filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                    .toList();
        }
    }

    private void startAll() throws Exception {
        for (int id = 1; id <= VOTERS; id++) {
            ports.add(TestQuorum.freePort());
            proxies.add(opened(new QuietProxy(ports.get(id - 1))));
        }
        for (int id = 1; id <= VOTERS; id++) {
            nodes.add(opened(start(id)));
        }
        TestClusters.createWithOneBroker(leader(nodes));
    }

    private QuorumNode start(int self) throws Exception {
        List<Voter> voters = new ArrayList<>();
        for (int id = 1; id <= VOTERS; id++) {
            int port = id == self ? ports.get(id - 1) : proxies.get(id - 1).port();
            voters.add(new Voter(id, 0, "127.0.0.1", port));
        }
        return QuorumNode.start(
                NodeRuntime.SYSTEM,
                new QuorumConfig(
                        voters.get(self - 1),
                        voters,
                        "127.0.0.1",
                        directory.resolve("node-" + self),
                        Duration.ofMillis(700),
                        Duration.ofMillis(1_400),
                        SNAPSHOT_ENTRIES),
                TestClusters::unexpected);
    }

    private static QuorumNode leader(List<QuorumNode> nodes) {
        TestQuorum.await("no leader", () -> nodes.stream().anyMatch(QuorumNode::leads));
        return nodes.stream().filter(QuorumNode::leads).findFirst().orElseGet(() -> leader(nodes));
    }

    private static void createTopic(List<QuorumNode> nodes, String name) {
        create(nodes, TestClusters.topic(name, 1));
    }

    private static void create(List<QuorumNode> nodes, Command.CreateTopics topics) {
        TestQuorum.await("topic creation still fails", () -> {
            CommandResult result = leader(nodes).submit(topics).join();
            return result.ok()
                    && result.items().stream()
                            .allMatch(item -> item.ok() || item.error() == Errors.TOPIC_ALREADY_EXISTS);
        });
    }
}
