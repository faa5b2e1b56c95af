package io.braid.quorum.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.quorum.QuorumController;
import io.braid.quorum.TestClusters;
import io.braid.quorum.raft.TestQuorum;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three controllers, and brokers with sessions to all of them over sockets. */
@Timeout(180)
@Tag("integration")
class BrokersAndControllersTest {
    @TempDir
    Path directory;

    private TestQuorum quorum;

    @BeforeEach
    void prepare() throws Exception {
        quorum = new TestQuorum(directory, 3);
    }

    @AfterEach
    void stop() {
        quorum.close();
    }

    @Test
    void disconnectedBrokerIsFencedWithinGracePeriod() throws Exception {
        quorum.sessionTimeout(Duration.ofHours(1)).startAll(); // only the grace period can expire
        BrokerSession staying = serving(1);
        BrokerSession going = serving(2);
        replicated(staying);
        going.close();
        TestQuorum.await(
                "the broker is not fenced",
                () -> staying.image().broker(2).orElseThrow().fenced());
        assertThat(staying.image().shards())
                .allMatch(s -> s.leader() == 1 && s.isr().equals(List.of(1)));
    }

    @Test
    void brokersStayRegisteredAcrossControllerFailover() throws Exception {
        quorum.startAll();
        BrokerSession first = serving(1);
        BrokerSession second = serving(2);
        replicated(first);
        ClusterImage before = first.image();
        quorum.stop(quorum.leaderId());
        CommandResult created = second.submit(TestClusters.topic("after", 1)).get(60, TimeUnit.SECONDS);
        assertThat(created.items().get(0).error()).isEqualTo(Errors.NONE);
        TestQuorum.await(
                "the broker does not see the topic",
                () -> first.image().topic("after").isPresent());
        assertThat(first.image().brokers()).isEqualTo(before.brokers());
        assertThat(first.image().shards().subList(0, before.shards().size())).isEqualTo(before.shards());
    }

    @Test
    void imageStaysAvailableWithoutMajorityAndSessionResumes() throws Exception {
        quorum.startAll();
        BrokerSession session = serving(quorum.session(1, Duration.ofSeconds(10)));
        ClusterImage before = session.image();
        Duration aWhile = Duration.ofSeconds(1);
        TestQuorum.await("heartbeats are not acknowledged", () -> session.isAcknowledgedWithin(aWhile));
        int stopped = quorum.followerId();
        quorum.stop(stopped);
        quorum.stop(quorum.followerId());
        TestQuorum.await("one controller of three counts as a majority", () -> !session.isAcknowledgedWithin(aWhile));
        CompletableFuture<CommandResult> waiting = session.submit(TestClusters.topic("later", 1));
        assertThat(waiting.get(60, TimeUnit.SECONDS).error()).isEqualTo(Errors.REQUEST_TIMED_OUT);
        // The leader's own last commits may have arrived meanwhile.
        assertThat(session.image().brokers()).isEqualTo(before.brokers());
        assertThat(session.image().topic("later")).isEmpty();
        quorum.start(stopped);
        assertThat(quorum.leader().node().leads()).isTrue();
        assertThat(session.submit(TestClusters.topic("after", 1))
                        .get(60, TimeUnit.SECONDS)
                        .ok())
                .isTrue();
        TestQuorum.await(
                "still fenced", () -> !session.image().broker(1).orElseThrow().fenced());
        assertThat(session.image().broker(1).orElseThrow().epoch()).isEqualTo(session.brokerEpoch());
        TestQuorum.await("heartbeats are still not acknowledged", () -> session.isAcknowledgedWithin(aWhile));
    }

    @Test
    void newerMetadataOnAPeerOutdatesTheControllersResponses() throws Exception {
        quorum.startAll();
        BrokerSession session = serving(1);
        long future = session.image().version() + 1_000;
        TestQuorum.await("no majority has responded", () -> session.wasCurrentWithin(future, 600_000));

        session.catchUp(future + 1);

        assertThat(session.wasCurrentWithin(future, 600_000)).isFalse();
        assertThat(session.wasCurrentWithin(future + 1, 600_000)).isTrue();
    }

    @Test
    void nothingWaitsForTheCommonPool() throws Exception {
        quorum.startAll();
        BrokerSession session = serving(1);
        CountDownLatch done = new CountDownLatch(1);
        ForkJoinPool pool = ForkJoinPool.commonPool();
        for (int i = 0; i < Math.max(1, pool.getParallelism()); i++) {
            pool.execute(() -> awaitQuietly(done));
        }
        try {
            CommandResult created =
                    session.submit(TestClusters.topic("meanwhile", 1)).get(60, TimeUnit.SECONDS);
            assertThat(created.ok()).isTrue();
            for (QuorumController controller : quorum.all()) {
                TestQuorum.await(
                        "a controller has not applied the topic",
                        () -> controller.node().image().topic("meanwhile").isPresent());
            }
        } finally {
            done.countDown();
        }
    }

    @Test
    void heartbeatsGoOnWhileAnImageIsApplied() throws Exception {
        quorum.startAll();
        BrokerSession watching = serving(1);
        BrokerSession slow = serving(2);
        CountDownLatch done = new CountDownLatch(1);
        CountDownLatch blocked = new CountDownLatch(1);
        slow.onImage((before, after) -> {
            blocked.countDown();
            awaitQuietly(done);
        });
        watching.submit(TestClusters.topic("news", 1)).get(60, TimeUnit.SECONDS);
        blocked.await();
        long until = System.nanoTime() + 2 * TestQuorum.QUICK.sessionTimeout().toNanos();
        TestQuorum.await("the time has not elapsed", () -> System.nanoTime() - until > 0);
        assertThat(watching.image().broker(2).orElseThrow().fenced()).isFalse();
        done.countDown();
    }

    @Test
    void leadershipReturnsToRestartedBrokerOnceInSync() throws Exception {
        quorum.startAll();
        BrokerSession first = serving(1);
        BrokerSession second = serving(2);
        replicated(first);
        second.leave().get(60, TimeUnit.SECONDS);
        second.close();
        TestQuorum.await(
                "leadership has not moved",
                () -> first.image().shards().stream().allMatch(s -> s.leader() == 1));
        BrokerSession back = serving(2);
        ShardImage shard = first.image().shards().stream()
                .filter(s -> s.replicas().get(0) == 2)
                .findFirst()
                .orElseThrow();
        CommandResult joined = first.submit(new Command.AlterShard(
                        1,
                        first.brokerEpoch(),
                        shard.id(),
                        shard.leaderEpoch(),
                        shard.version(),
                        List.of(
                                new Command.InSyncReplica(1, first.brokerEpoch()),
                                new Command.InSyncReplica(2, back.brokerEpoch()))))
                .get(60, TimeUnit.SECONDS);
        assertThat(joined.error()).isEqualTo(Errors.NONE);
        TestQuorum.await(
                "leadership has not returned",
                () -> first.image().shard(shard.id()).orElseThrow().leader() == 2);
    }

    @Test
    void topicDefaultsComeFromControllersAndBrokerCount() throws Exception {
        quorum.startAll();
        BrokerSession first = serving(1);
        CommandResult.Item created = create(first, NewTopic.DEFAULT_COUNT, NewTopic.DEFAULT_COUNT);
        assertThat(created.partitionCount()).isEqualTo(5);
        assertThat(created.replicationFactor()).isEqualTo(1);
        serving(2);
        TestQuorum.await(
                "no second replica",
                () -> first.image().shards().stream().allMatch(s -> s.replicas().size() == 2));
    }

    @Test
    void sessionSwitchesFromStalledController() {
        StaleFeed feed = new StaleFeed(java.time.Duration.ofNanos(100));
        assertThat(feed.isStale(5, 5, 0)).isFalse();
        assertThat(feed.isStale(6, 5, 10)).isFalse();
        assertThat(feed.isStale(7, 6, 200)).isFalse();
        assertThat(feed.isStale(7, 6, 250)).isFalse();
        assertThat(feed.isStale(8, 6, 300)).isTrue();
        assertThat(feed.isStale(8, 6, 310)).isFalse();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void replicated(BrokerSession session) throws Exception {
        create(session, 8, 2);
    }

    private static CommandResult.Item create(BrokerSession session, int partitions, int replicas) throws Exception {
        NewTopic topic = NewTopic.of(Uuid.randomUuid(), "t", partitions, replicas, Map.of());
        CommandResult result = session.submit(new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, false))
                .get(60, TimeUnit.SECONDS);
        assertThat(result.items().get(0).error()).isEqualTo(Errors.NONE);
        return result.items().get(0);
    }

    private BrokerSession serving(int id) throws Exception {
        return serving(quorum.session(id));
    }

    private static BrokerSession serving(BrokerSession session) throws Exception {
        session.ready().get(60, TimeUnit.SECONDS);
        session.unfence().get(60, TimeUnit.SECONDS);
        return session;
    }
}
