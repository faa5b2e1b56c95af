package io.braid.broker.archive.erasure;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.operator.Receipts;
import io.braid.broker.peer.CheckErasuresResponse.Finding;
import io.braid.controller.Command;
import io.braid.controller.state.LocalController;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReceiptRulesTest {
    private static final long ID = 7;

    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);
    private final long secondEpoch = controller.addBroker(2, "L", "h", 2);
    private PointIndex points = PointIndex.EMPTY;
    private Map<String, Long> copies = Map.of();
    private List<Integer> removedShards = List.of();
    private Optional<String> storeFailure = Optional.empty();
    private boolean settled = true;
    private long nowMs = 1000;
    private Erasure erasure = new Erasure(
            new Erasure.Request(ID, TopicScope.topic("t"), 0, "u", 0, 1 << 30),
            Erasure.Origin.LOCAL,
            Erasure.State.RUNNING,
            1,
            ErasedKeys.NONE,
            List.of(),
            List.of());

    /** Runs a round in which the first brokers report these obstacles, and returns the pending locations. */
    private List<String> round(String... obstacles) {
        Map<Integer, Map<Long, Finding>> findings = new HashMap<>();
        for (int i = 0; i < obstacles.length; i++) {
            findings.put(i + 1, Map.of(ID, new Finding(ID, obstacles[i], "", false)));
        }
        new ReceiptRules(
                        controller.image(),
                        findings,
                        settled,
                        Optional.of(new ReceiptRules.Store(points, copies, removedShards, storeFailure)),
                        ++nowMs)
                .update(erasure)
                .ifPresent(report -> erasure = erasure.withSteps(report.steps(), report.complete()));
        return erasure.steps().stream()
                .filter(ErasureStep::isPending)
                .map(step -> Receipts.location(step.location()))
                .toList();
    }

    @Test
    void replicasNeedTwoConsecutiveCleanRoundsInASettledCluster() {
        assertThat(round("", "busy")).contains("broker 2", "replicas");
        assertThat(round("copying", "")).contains("broker 1", "replicas");
        assertThat(round("")).contains("broker 2", "replicas");
        assertThat(round("", "")).contains("replicas");
        settled = false;
        assertThat(round("", "")).contains("replicas");
        settled = true;
        assertThat(round("", "")).containsExactly("archive", "restore points");
        assertThat(round("", "")).isEmpty();
        assertThat(Receipts.state(erasure, nowMs)).isEqualTo("complete");
    }

    @Test
    void attemptFromAFastClockBlocksEvenWhileTheStoreIsDownOrOnlyItsCopyRemains() {
        points = points.with(PointId.create(NodeRuntime.SYSTEM, "c", 5000).startedKey());
        copies = Map.of("s3://vault", 5000L);
        round("", "");
        round("", "");
        assertThat(round("", "")).containsExactly("restore points", "second store s3://vault");

        points = PointIndex.EMPTY;
        storeFailure = Optional.of("down");
        assertThat(round("", "")).contains("restore points");
        storeFailure = Optional.empty();
        assertThat(round("", "")).containsExactly("second store s3://vault");
        copies = Map.of("s3://vault", 5001L);
        assertThat(round("", "")).isEmpty();
    }

    @Test
    void waitsOnlyForShardsThatWereRemovedBeforeTheArchiveWasClean() {
        round("", "");
        round("", "");
        removedShards = List.of(1, 2);
        assertThat(round("", "")).containsExactly("removed shard 1", "removed shard 2");

        removedShards = List.of();
        storeFailure = Optional.of("down");
        assertThat(round("", "")).contains("removed shard 1", "removed shard 2");
        storeFailure = Optional.empty();
        removedShards = List.of(2, 3);
        assertThat(round("", "")).containsExactly("removed shard 2");
        removedShards = List.of(3);
        round("", "");
        assertThat(Receipts.state(erasure, nowMs)).isEqualTo("complete");
    }

    @Test
    void brokerThatIsRemovedBeforeItIsCleanLeavesTheReceiptIncomplete() {
        controller.apply(new Command.FenceBroker(2, secondEpoch));
        round("", "");
        assertThat(erasure.step(ErasureLocation.broker(2)).orElseThrow().obstacle())
                .contains("offline");

        controller.apply(new Command.UnregisterBroker(2));
        round("");
        round("");

        assertThat(Receipts.state(erasure, nowMs)).isEqualTo("incomplete");
    }
}
