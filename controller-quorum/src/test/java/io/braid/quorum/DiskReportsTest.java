package io.braid.quorum;

import static io.braid.quorum.message.BrokerHeartbeatRequest.DiskState.HEALTHY;
import static io.braid.quorum.message.BrokerHeartbeatRequest.DiskState.SLOW;
import static io.braid.quorum.message.BrokerHeartbeatRequest.DiskState.UNSTEADY;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.balance.LeaderBalance;
import io.braid.controller.state.LocalController;
import io.braid.image.BrokerImage;
import io.braid.image.placement.ShardImage;
import io.braid.quorum.message.BrokerHeartbeatRequest;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class DiskReportsTest {
    private final LocalController controller = new LocalController();
    private DiskReports reports = new DiskReports();

    @BeforeEach
    void start() {
        controller.apply(new Command.CreateCluster("c", MetadataVersion.LATEST));
        IntStream.rangeClosed(1, 3).forEach(this::join);
    }

    private void join(int id) {
        controller.apply(new Command.UnfenceBroker(
                id, controller.apply(TestClusters.registration(id)).value()));
    }

    private void createTopic(int replicas) {
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(Uuid.randomUuid(), "t", 6, replicas, Map.of())), PoolPolicy.DEFAULT, false));
    }

    /** Reports the disks of the first brokers, applies the resulting command, and returns the demoted brokers. */
    private List<Integer> report(DiskState... disks) {
        for (int id = 1; id <= disks.length; id++) {
            long epoch = controller.image().broker(id).orElseThrow().epoch();
            reports.onHeartbeat(
                    new BrokerHeartbeatRequest(id, epoch, 0, BrokerHeartbeatRequest.DesiredState.SERVE)
                            .withDisk(disks[id - 1]),
                    controller.image());
        }
        reports.due(controller.image()).ifPresent(controller::apply);
        assertThat(reports.due(controller.image())).isEmpty();
        return controller.image().brokers().stream()
                .filter(BrokerImage::demoted)
                .map(BrokerImage::id)
                .toList();
    }

    private List<Integer> leaders() {
        return controller.image().shards().stream().map(ShardImage::leader).toList();
    }

    @Test
    void leadershipReturnsOnlyAfterTheDiskHasRecovered() {
        createTopic(3);
        List<Integer> before = leaders();
        assertThat(report(UNSTEADY, HEALTHY, HEALTHY)).isEmpty();
        assertThat(report(SLOW, HEALTHY, HEALTHY)).containsExactly(1);
        assertThat(leaders()).containsOnly(2, 3);
        assertThat(report(UNSTEADY)).containsExactly(1);
        assertThat(LeaderBalance.due(controller.image())).isEmpty();
        assertThat(report(HEALTHY)).isEmpty();
        controller.apply(LeaderBalance.due(controller.image()).orElseThrow());
        assertThat(leaders()).isEqualTo(before);
    }

    @Test
    void noBrokerIsDemotedWhileMostDisksAreSlow() {
        assertThat(report(SLOW, UNSTEADY, HEALTHY)).isEmpty();
        assertThat(report(SLOW, HEALTHY, HEALTHY)).containsExactly(1);
        assertThat(report(SLOW, UNSTEADY, UNSTEADY)).containsExactly(1);
        assertThat(report(SLOW, SLOW, SLOW)).isEmpty();
    }

    @Test
    void onlyReplicaKeepsLeading() {
        createTopic(1);
        List<Integer> before = leaders();
        assertThat(report(SLOW, HEALTHY, HEALTHY)).containsExactly(1);
        assertThat(leaders()).isEqualTo(before).contains(1);
    }

    @Test
    void demotionCoversNewShardsAndSurvivesAnElectionButNotARestart() {
        report(SLOW, HEALTHY, HEALTHY);
        createTopic(3);
        reports = new DiskReports();
        assertThat(report()).containsExactly(1);
        assertThat(leaders()).containsOnly(2, 3);
        join(1);
        assertThat(report()).isEmpty();
    }
}
