package io.braid.broker.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.sync.LinkSync;
import io.braid.broker.mirror.sync.LinkedCluster;
import io.braid.broker.peer.UnsettledCopiesResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Covers the failures of the driver's own cluster, in which broker 1 leads all copies. */
@Timeout(60)
class DriverFailuresTest {
    private static final CopyEnd END = new CopyEnd(10, 0, 10, -1, "");
    private static final PeerCalls UNREACHABLE =
            (broker, key, request, timeout) -> CompletableFuture.failedFuture(new IOException("no route"));

    private final LinkedCluster cluster = new LinkedCluster();

    DriverFailuresTest() {
        cluster.put("orders", 1);
        cluster.syncTopics();
    }

    @Test
    void transactionsAreAbortedOnlyAfterTheCopyHasStopped() {
        assertThatThrownBy(() -> readEnds(1, cluster.image(), true)).hasMessageContaining("a topic has changed");

        cluster.stop("orders");
        assertThat(readEnds(1, cluster.image(), true)).containsExactly(END);
    }

    @Test
    void leaderRejectsATopicThatWasDeletedAfterTheDriversImage() {
        ClusterImage stale = cluster.image();
        cluster.deleteLocal("orders");

        assertThatThrownBy(() -> readEnds(1, stale, false)).hasMessageContaining("a topic has changed");
    }

    @Test
    void leaderThatHasNotSeenTheStopReportsNoEnds() {
        LinkedCluster ahead = new LinkedCluster();
        ahead.put("orders", 1);
        ahead.syncTopics();
        ahead.stop("orders");

        assertThatThrownBy(() -> readEnds(1, ahead.image(), false)).hasMessageContaining("metadata is behind");
    }

    @Test
    void unreachableOrMissingLeaderIsNamed() {
        assertThatThrownBy(() -> readEnds(2, cluster.image(), false))
                .hasMessageContaining("broker 1 could not report its copies: no route");

        fence();
        assertThatThrownBy(() -> readEnds(2, cluster.image(), false)).hasMessageContaining("orders-0 has no leader");
    }

    @Test
    void unsettledCopiesAreUnknownUnlessEveryLeaderKnowsThem() {
        PeerCalls unsure =
                (broker, key, request, timeout) -> CompletableFuture.completedFuture(new UnsettledCopiesResponse());
        assertThat(unsettled(unsure)).isEmpty();

        fence();
        assertThat(unsettled(UNREACHABLE)).isEmpty();
    }

    @Test
    void unreachableBrokerMakesTheLagIncomplete() {
        cluster.controller.addBroker(2, "PLAINTEXT", "broker-2", 9092);
        Activities activities = new Activities(
                1, cluster, UNREACHABLE, (link, max) -> CompletableFuture.completedFuture(MirrorActivity.IDLE));

        MirrorActivity activity = activities.gather(cluster.link(), 10).join();

        assertThat(activity.totals().complete()).isFalse();
        assertThat(activity.errors()).containsExactly("broker 2 did not report its partitions: no route");
    }

    @Test
    void driverThatFailsToStartIsRetriedWithoutANewImage() {
        AtomicInteger starts = new AtomicInteger();
        Function<MirrorLink, LinkSync> failing = link -> {
            throw new IllegalStateException("scripted failure " + starts.incrementAndGet());
        };
        try (Drivers drivers =
                new Drivers(new Drivers.Node(1, cluster, failing, PermittedLogins.NONE, null, null, 0, null))) {
            drivers.onImage(cluster.image());

            await().until(() -> starts.get() > 1);
        }
    }

    private void fence() {
        cluster.controller.apply(new Command.FenceBroker(
                1, cluster.image().broker(1).orElseThrow().epoch()));
    }

    private Optional<List<TopicPartition>> unsettled(PeerCalls peers) {
        return new UnsettledCopies(2, cluster, null, null, peers)
                .gather(cluster.link(), cluster.image(), TopicScope.ALL, true)
                .join();
    }

    private List<CopyEnd> readEnds(int driver, ClusterImage image, boolean abort) {
        CopyEnds.Leader leader = (shard, partitions, aborts) -> CompletableFuture.completedFuture(List.of(END));
        return new CopyEnds(driver, cluster, leader, UNREACHABLE)
                .read(
                        cluster.link().id(),
                        image,
                        List.of(new Partition(image.topic("orders").orElseThrow(), 0)),
                        abort)
                .join();
    }
}
