package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.network.ConnectOptions;
import io.braid.quorum.message.QuorumStatusRequest;
import io.braid.quorum.message.QuorumStatusResponse;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.TestQuorum;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests hosts that lost power and came back, whose old connections stay open but carry nothing. */
@Timeout(240)
@Tag("release")
class SilentHostsTest extends ProxiedVoters {
    @Test
    void channelReconnectsToSilentController() throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        toClose.add(() -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly());
        TestQuorum quorum = opened(new TestQuorum(directory, 1)).startAll();
        QuietProxy proxy = opened(new QuietProxy(quorum.leader().address().getPort()));
        SocketControllerChannel channel =
                opened(new SocketControllerChannel("127.0.0.1", proxy.port(), group, ConnectOptions.DEFAULT));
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
        TestQuorum.await(
                "a voter does not catch up",
                () -> nodes.stream()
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

        TestQuorum.await(
                "the entry is not committed",
                () -> nodes.stream()
                        .allMatch(node -> node.image().topic("first").isPresent()));
    }

    private static long logEnd(QuorumNode node) {
        return node.info().voters().stream()
                .filter(voter -> voter.nodeId() == node.self().nodeId())
                .findFirst()
                .orElseThrow()
                .logEndIndex();
    }
}
