package io.braid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.log.config.FlushMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Scripted failure scenarios. Each checks that every acknowledged record is finally replicated and consumed. */
class ScenarioTest {
    private static final int SHARD = 0;

    @Test
    void leaderThatLosesItsUnsyncedTailAndRestartsWithinItsSessionLosesItsEpoch() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        restartWithoutTail(scenario);
        scenario.converge();
    }

    @Test
    void leaderThatKeepsItsEpochAfterLosingItsTailIsDetected() {
        assertThatThrownBy(
                        () -> restartWithoutTail(Scenario.apart(FlushMode.REPLICATED, Bug.SAME_EPOCH_AFTER_POWER_LOSS)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("at most one leader per epoch");
    }

    private static void restartWithoutTail(Scenario scenario) {
        int leader = scenario.leader(SHARD);
        int epoch = scenario.shard(SHARD).leaderEpoch();
        int before = scenario.committed(SHARD);
        scenario.until("more entries are committed", () -> scenario.committed(SHARD) > before);
        scenario.cluster.losePower(leader, null);
        assertThat(scenario.written(leader, SHARD)).isLessThan(scenario.committed(SHARD));
        scenario.run(50);
        scenario.cluster.startBroker(leader);
        scenario.run(500);
        assertThat(scenario.shard(SHARD).leaderEpoch())
                .as("the epoch before the session expires")
                .isEqualTo(epoch);
        scenario.until("a new epoch starts", () -> scenario.shard(SHARD).leaderEpoch() > epoch);
    }

    @Test
    void isrShrinkWithALostResponseCommitsNothingUntilItIsConfirmed() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        int leader = scenario.leader(SHARD);
        int follower = scenario.follower(SHARD);
        long proposed = scenario.counted("ISR changes proposed");
        scenario.cluster.broker(follower).pause();
        scenario.until(
                "the leader proposes to shrink the ISR", () -> scenario.counted("ISR changes proposed") > proposed);
        // The proposal reaches the controllers, but no response or image comes back.
        for (int controller = 0; controller < 3; controller++) {
            scenario.cluster.network.cut(controller, leader);
        }
        scenario.until(
                "the controllers have decided",
                () -> !scenario.shard(SHARD).isr().contains(follower));
        int committed = scenario.committed(SHARD);
        assertThat(scenario.written(leader, SHARD))
                .as("the leader has uncommitted entries")
                .isGreaterThan(committed);
        scenario.run(1_000);
        assertThat(scenario.leader(SHARD)).isEqualTo(leader);
        assertThat(scenario.committed(SHARD)).isEqualTo(committed);
        int written = scenario.written(leader, SHARD);
        scenario.cluster.network.heal();
        scenario.until("the leader learns of the new ISR and commits", () -> scenario.committed(SHARD) >= written);
        scenario.cluster.broker(follower).resume();
        scenario.converge();
    }

    @Test
    void delayedFetchOfADeadIncarnationIsIgnored() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        fetchAsDeadIncarnation(scenario);
        assertThat(scenario.counted("fetches of dead incarnations")).isPositive();
        assertThat(scenario.shard(SHARD).isr()).hasSize(2);
        scenario.converge();
    }

    @Test
    void acceptingADelayedFetchOfADeadIncarnationIsDetected() {
        assertThatThrownBy(
                        () -> fetchAsDeadIncarnation(Scenario.apart(FlushMode.REPLICATED, Bug.DEAD_INCARNATION_FETCH)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("in-sync replicas have all committed entries");
    }

    private static void fetchAsDeadIncarnation(Scenario scenario) {
        int follower = scenario.follower(SHARD);
        scenario.cluster.quiet(true);
        scenario.run(500);
        scenario.cluster.network.lag(follower, 3_000);
        scenario.run(1_300);
        scenario.cluster.network.lag(follower, 0);
        scenario.cluster.wipe(follower);
        scenario.cluster.startBroker(follower);
        for (int other : scenario.cluster.brokerIds()) {
            scenario.cluster.network.cut(follower, other);
        }
        scenario.run(3_500);
    }

    @Test
    void wipedReplicaRecoversFromTheOtherReplicas() {
        Scenario scenario = Scenario.apart(FlushMode.GROUP, Bug.NONE);
        for (int wiped : List.of(scenario.follower(SHARD), scenario.leader(SHARD))) {
            scenario.cluster.wipe(wiped);
            assertThat(scenario.written(wiped, SHARD)).isZero();
            scenario.cluster.startBroker(wiped);
            scenario.until(
                    "the replica leaves the ISR",
                    () -> !scenario.shard(SHARD).isr().contains(wiped));
            scenario.until(
                    "the replica rejoins the ISR",
                    () -> scenario.shard(SHARD).isr().contains(wiped));
            assertThat(scenario.written(wiped, SHARD)).isPositive();
        }
        scenario.converge();
    }

    @Test
    void clusterRecoversByItselfAfterAllBrokersLosePower() {
        Scenario scenario = Scenario.apart(FlushMode.GROUP, Bug.NONE);
        for (int broker : scenario.cluster.brokerIds()) {
            scenario.cluster.losePower(broker, null);
        }
        scenario.converge();
        assertThat(scenario.counted("recovery elections")).isPositive();
        assertThat(scenario.cluster.oracle.shard(SHARD).lost()).isFalse();
    }

    @Test
    void recoveryWaitsForTheOnlyReplicaThatKeptItsLog() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        for (int broker : scenario.cluster.brokerIds()) {
            scenario.cluster.killBroker(broker);
        }
        scenario.until(
                "the shard is offline",
                () -> scenario.leader(SHARD) < 0 && scenario.shard(SHARD).isr().size() == 1);
        int survivor = scenario.shard(SHARD).replicas().stream()
                .filter(id -> !scenario.shard(SHARD).isr().contains(id))
                .findFirst()
                .orElseThrow();
        for (int broker : scenario.cluster.brokerIds()) {
            if (broker != survivor) {
                scenario.cluster.wipe(broker);
                scenario.cluster.startBroker(broker);
            }
        }
        scenario.run(10_000);
        assertThat(scenario.shard(SHARD).isr()).isEmpty();
        scenario.converge();
        assertThat(scenario.cluster.oracle.shard(SHARD).lost()).isFalse();
    }

    @Test
    void truncationBelowACheckpointMakesThatCheckpointUnusable() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        truncateBelowCheckpoint(scenario);
        scenario.converge();
    }

    private static void truncateBelowCheckpoint(Scenario scenario) {
        int leader = scenario.leader(SHARD);
        scenario.separate(leader, scenario.othersThan(leader));
        int before = scenario.written(leader, SHARD);
        scenario.until(
                "the leader appends entries that it cannot commit", () -> scenario.written(leader, SHARD) > before + 3);
        scenario.cluster.broker(leader).shard(SHARD).store().checkpoint();
        scenario.until(
                "another broker is the leader", () -> scenario.leader(SHARD) != leader && scenario.leader(SHARD) >= 0);
        int committed = scenario.committed(SHARD);
        scenario.until("the new leader commits", () -> scenario.committed(SHARD) > committed + 3);
        scenario.cluster.network.heal();
        scenario.until(
                "the old leader truncates its log", () -> scenario.counted("truncations below a checkpoint") > 0);
        scenario.cluster.killBroker(leader);
        scenario.cluster.startBroker(leader);
    }

    @Test
    void snapshotCopyResumesAfterAnInterruptionAtEveryFile() {
        Scenario scenario = Scenario.apart(FlushMode.GROUP, Bug.NONE);
        scenario.until("the log spans several files", () -> scenario.committed(SHARD) > 60);
        SimShard leading = scenario.cluster.broker(scenario.leader(SHARD)).shard(SHARD);
        leading.store().disk().rewriteBelow(leading.replica().commitLsn());
        scenario.cluster.quiet(true);
        int follower = scenario.follower(SHARD);
        scenario.cluster.wipe(follower);
        scenario.cluster.startBroker(follower);
        int files = 0;
        while (scenario.counted("snapshots installed") == 0) {
            int had = files;
            scenario.until("another file is copied", () -> copied(scenario, follower) > had || installed(scenario));
            files = copied(scenario, follower);
            if (!installed(scenario)) {
                assertThat(scenario.written(follower, SHARD))
                        .as("an incomplete snapshot is not used")
                        .isZero();
                assertThat(scenario.shard(SHARD).isr()).doesNotContain(follower);
                scenario.cluster.killBroker(follower);
                scenario.cluster.startBroker(follower);
            }
        }
        assertThat(scenario.counted("snapshot copies resumed")).isGreaterThanOrEqualTo(5);
        scenario.cluster.quiet(false);
        scenario.converge();
    }

    private static boolean installed(Scenario scenario) {
        return scenario.counted("snapshots installed") > 0;
    }

    private static int copied(Scenario scenario, int broker) {
        SimSnapshotCopy.Partial partial = scenario.cluster.machine(broker).partialCopy(SHARD);
        return partial == null ? 0 : partial.files();
    }

    @Test
    void replicaWhoseDiskLostEntriesLeavesTheIsrAndDeclinesLeadership() {
        Scenario scenario = Scenario.apart(FlushMode.GROUP, Bug.NONE);
        int corrupted = restartAloneWithACorruptLog(scenario);
        assertThat(scenario.shard(SHARD).isr()).isNotEmpty().doesNotContain(corrupted);
        assertThat(scenario.leader(SHARD)).isNotEqualTo(corrupted);
        for (int other : scenario.cluster.brokerIds()) {
            scenario.cluster.startBroker(other);
        }
        scenario.until(
                "another broker is the leader",
                () -> scenario.leader(SHARD) >= 0 && scenario.leader(SHARD) != corrupted);
        scenario.until(
                "the replica rejoins the ISR", () -> scenario.shard(SHARD).isr().contains(corrupted));
        scenario.cluster.quorum.leader().propose(new Command.ElectLeaders(Command.Election.PREFERRED, List.of(SHARD)));
        scenario.until("the replica is the leader again", () -> scenario.leader(SHARD) == corrupted);
        scenario.converge();
    }

    @Test
    void leaderWhoseDiskLostEntriesIsDetected() {
        assertThatThrownBy(() -> {
                    Scenario scenario = Scenario.apart(FlushMode.GROUP, Bug.LEAD_WITHOUT_LOST_ENTRIES);
                    restartAloneWithACorruptLog(scenario);
                    scenario.converge();
                })
                .isInstanceOf(Violation.class);
    }

    /**
     * Kills all brokers simultaneously, then restarts the shard's preferred leader first, without its newest entries.
     */
    private static int restartAloneWithACorruptLog(Scenario scenario) {
        int preferred = scenario.shard(SHARD).replicas().get(0);
        scenario.cluster.quiet(true);
        scenario.run(1_000);
        for (int controller = 0; controller < 3; controller++) {
            scenario.cluster.killController(controller);
        }
        for (int broker : scenario.cluster.brokerIds()) {
            scenario.cluster.killBroker(broker);
        }
        scenario.cluster.machine(preferred).disk(SHARD).corrupt(4);
        assertThat(scenario.written(preferred, SHARD)).isLessThan(scenario.committed(SHARD));
        for (int controller = 0; controller < 3; controller++) {
            scenario.cluster.startController(controller);
        }
        scenario.cluster.startBroker(preferred);
        scenario.until(
                "the new incarnation is unfenced and the other brokers are fenced",
                () -> scenario.image().brokers().stream()
                        .allMatch(broker -> broker.fenced() == (broker.id() != preferred)));
        scenario.run(500);
        scenario.cluster.quiet(false);
        return preferred;
    }

    @Test
    void leaderWithAStaleImageServesNoRequestsInTheOldEpoch() {
        Scenario scenario = Scenario.apart(FlushMode.REPLICATED, Bug.NONE);
        int old = scenario.leader(SHARD);
        int epoch = scenario.shard(SHARD).leaderEpoch();
        // The old leader's heartbeats reach the controllers, but it receives nothing from them. The test moves the
        // leadership.
        for (int controller = 0; controller < 3; controller++) {
            scenario.cluster.network.cut(controller, old);
        }
        long incarnation = scenario.image().broker(old).orElseThrow().epoch();
        scenario.cluster.quorum.leader().propose(new Command.FenceBroker(old, incarnation));
        scenario.until(
                "another broker is the leader", () -> scenario.leader(SHARD) != old && scenario.leader(SHARD) >= 0);
        long committed = scenario.committedLsn(SHARD);
        scenario.until("the new leader commits", () -> scenario.committedLsn(SHARD) > committed + 3);
        SimShard lagging = scenario.cluster.broker(old).shard(SHARD);
        assertThat(lagging.replica().leads()).isTrue();
        assertThat(lagging.replica().leaderEpoch()).isEqualTo(epoch);
        assertThat(lagging.replica().commitLsn()).isLessThanOrEqualTo(committed);
        scenario.converge();
    }

    @Test
    void newCoordinatorSendsTheMissingTransactionMarkers() {
        Scenario scenario = Scenario.withTransactions();
        TransactionOracle transactions = scenario.cluster.oracle.transactions();
        scenario.until(
                "a transaction has ended in one of two shards",
                () -> transactions.halfEnded().isPresent());
        int half = transactions.halfEnded().orElseThrow();
        int coordinator = scenario.coordinator(transactions.transactionalId(half));
        scenario.cluster.killBroker(coordinator);
        scenario.until(
                "another broker is the coordinator",
                () -> scenario.coordinator(transactions.transactionalId(half)) != coordinator);
        scenario.until(
                "the transaction has ended in both shards",
                () -> transactions.halfEnded().orElse(-1) != half);
        scenario.converge();
    }

    @Test
    void activeControllerAndShardLeaderThatDieTogetherAreReplaced() {
        Scenario scenario = Scenario.together();
        scenario.until("one machine is both active controller and shard leader", () -> {
            if (scenario.cluster.quorum.leader().machine() != scenario.leader(SHARD)) {
                scenario.cluster.quorum.depose();
            }
            return scenario.cluster.quorum.leader().machine() == scenario.leader(SHARD);
        });
        scenario.run(1_000);
        int machine = scenario.leader(SHARD);
        scenario.cluster.losePower(machine);
        int committed = scenario.committed(SHARD);
        long tookMs = scenario.until(
                "new leaders are elected and commit",
                () -> scenario.leader(SHARD) != machine && scenario.committed(SHARD) > committed + 2);
        assertThat(tookMs).isLessThan(5_000);
        scenario.converge();
    }
}
