package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command.AlterPool;
import io.braid.controller.Command.ElectLeaders;
import io.braid.controller.Command.Election;
import io.braid.controller.balance.LeaderBalance;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In a cluster of three brokers, shard 0 has replicas 1, 2 and 3, and leader 1. */
class ElectionsTest {
    private final Brokers brokers = new Brokers(3);
    private final LocalController controller = brokers.controller();

    @BeforeEach
    void createShards() {
        brokers.topic("t", 1, 3);
        assertThat(brokers.shard(0).replicas()).containsExactly(1, 2, 3);
    }

    @Test
    void preferredLeaderIsElectedOnceBackInSync() {
        assertThat(elect(Election.PREFERRED).error()).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        brokers.fence(1);
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
        CommandResult.Item rejected = elect(Election.PREFERRED);
        assertThat(rejected.error()).isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE);
        assertThat(rejected.message()).endsWith("broker 1, is not running");
        brokers.join(1);
        assertThat(elect(Election.PREFERRED).message()).endsWith("broker 1, is not in sync");
        brokers.inSync(0, 1, 2, 3);
        int epoch = brokers.shard(0).leaderEpoch();
        assertThat(elect(Election.PREFERRED).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.shard(0).leader()).isEqualTo(1);
        assertThat(brokers.shard(0).leaderEpoch()).isEqualTo(epoch + 1);
    }

    @Test
    void uncleanElectionAppliesOnlyToLeaderlessShards() {
        assertThat(elect(Election.UNCLEAN).error()).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        brokers.inSync(0, 1);
        brokers.fence(1);
        assertThat(brokers.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);
        assertThat(elect(Election.UNCLEAN).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
        assertThat(brokers.shard(0).isr()).containsExactly(2);
    }

    @Test
    void onlyUncleanElectionsAreCountedUntilTheWinnerRestarts() {
        brokers.fence(1);
        assertThat(UncleanElections.count(controller.image(), 2)).isZero();
        brokers.inSync(0, 2);
        brokers.fence(2);
        elect(Election.UNCLEAN);
        assertThat(UncleanElections.count(controller.image(), 3)).isOne();
        assertThat(UncleanElections.lastShards(controller.image(), 3)).isEqualTo("0");
        brokers.register(3, "boot");
        assertThat(UncleanElections.count(controller.image(), 3)).isZero();
    }

    @Test
    void uncleanElectionPrefersLastKnownLeader() {
        brokers.inSync(0, 1);
        brokers.fence(1);
        long epoch = brokers.register(1, "another boot");
        brokers.unfence(1, epoch);
        assertThat(brokers.shard(0).isr()).isEmpty();
        assertThat(brokers.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);
        elect(Election.UNCLEAN);
        assertThat(brokers.shard(0).leader()).isEqualTo(1);
    }

    @Test
    void uncleanElectionAvoidsALastLeaderWithAnotherDisk() {
        brokers.inSync(0, 1);
        brokers.unfence(1, brokers.register(1, "boot", Optional.empty(), new Uuid(1, 78)));
        elect(Election.UNCLEAN);
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
    }

    @Test
    void recoveryRequiresAnEmptyIsrAndACurrentComparison() {
        brokers.inSync(0, 1);
        brokers.fence(1);
        Command early = recovery(3);
        assertThat(controller.apply(early).error()).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        brokers.register(1, "another boot");
        assertThat(controller.apply(early).error()).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(controller.apply(recovery(1)).error()).as("fenced").isEqualTo(Errors.INELIGIBLE_REPLICA);
        assertThat(controller.apply(recovery(4)).error()).isEqualTo(Errors.INELIGIBLE_REPLICA);
        Command beforeRestart = recovery(3);
        brokers.join(2);
        assertThat(controller.apply(beforeRestart).error()).isEqualTo(Errors.STALE_BROKER_EPOCH);

        int epoch = brokers.shard(0).leaderEpoch();
        assertThat(controller.apply(recovery(3)).error()).isEqualTo(Errors.NONE);
        assertThat(brokers.shard(0).leader()).isEqualTo(3);
        assertThat(brokers.shard(0).isr()).containsExactly(3);
        assertThat(brokers.shard(0).leaderEpoch()).isEqualTo(epoch + 1);
    }

    @Test
    void operatorElectsAnyRunningReplicaAtTheVersionThatWasShown() {
        brokers.inSync(0, 1);
        int shown = brokers.shard(0).version();
        brokers.fence(1);
        assertThat(controller.apply(new Command.ElectReplica(0, shown, 3)).error())
                .isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(force(1)).as("fenced").isEqualTo(Errors.INELIGIBLE_REPLICA);
        assertThat(force(4)).isEqualTo(Errors.INELIGIBLE_REPLICA);
        assertThat(force(3)).isEqualTo(Errors.NONE);
        assertThat(brokers.shard(0).leader()).isEqualTo(3);
        assertThat(brokers.shard(0).isr()).containsExactly(3);
    }

    @Test
    void onlyForcedAndUncleanElectionsAllowReplicasToDiscardCommittedEntries() {
        brokers.fence(1);
        brokers.inSync(0, 2);
        brokers.unfence(2, brokers.register(2, "another boot"));
        brokers.join(1);
        assertThat(controller.apply(recovery(3)).error()).isEqualTo(Errors.NONE);
        assertThat(forcedEpoch()).isEqualTo(-1);

        assertThat(force(3)).as("confirms the current leader").isEqualTo(Errors.NONE);
        assertThat(forcedEpoch()).isEqualTo(brokers.shard(0).leaderEpoch());
        brokers.fence(3);
        assertThat(forcedEpoch()).isLessThan(brokers.shard(0).leaderEpoch());
        elect(Election.UNCLEAN);
        assertThat(forcedEpoch()).isEqualTo(brokers.shard(0).leaderEpoch());
    }

    @Test
    void emptyIsrRemembersTheDirectoriesOfItsLastMember() {
        Uuid other = new Uuid(1, 78);
        brokers.inSync(0, 1);
        brokers.unfence(1, brokers.register(1, "another boot"));
        assertThat(ElectionHistory.awaitsOtherDirectory(controller.image(), brokers.shard(0), new Uuid(1, 77)))
                .isFalse();
        assertThat(ElectionHistory.awaitsOtherDirectory(controller.image(), brokers.shard(0), other))
                .isTrue();
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        assertThat(decoder.finish().image()).isEqualTo(controller.image());
        force(2);
        assertThat(ElectionHistory.awaitsOtherDirectory(controller.image(), brokers.shard(0), other))
                .isFalse();
    }

    private Errors force(int leader) {
        return controller
                .apply(new Command.ElectReplica(0, brokers.shard(0).version(), leader))
                .error();
    }

    private int forcedEpoch() {
        return ElectionHistory.forcedEpoch(controller.image(), brokers.shard(0));
    }

    private Command recovery(int leader) {
        ShardImage shard = brokers.shard(0);
        return new Command.RecoverShard(
                0,
                shard.version(),
                leader,
                shard.replicas().stream().map(brokers::epoch).toList());
    }

    @Test
    void electionFailsWithoutRunningReplica() {
        for (int id = 1; id <= 3; id++) {
            brokers.fence(id);
        }
        assertThat(elect(Election.UNCLEAN).error()).isEqualTo(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
    }

    @Test
    void electionForAllShardsReportsOnlyThoseThatNeedOne() {
        assertThat(electAll(Election.PREFERRED)).isEmpty();
        brokers.fence(1);
        List<CommandResult.Item> items = electAll(Election.PREFERRED);
        assertThat(items).hasSize(20).allMatch(i -> i.error() == Errors.PREFERRED_LEADER_NOT_AVAILABLE);
        assertThat(items.get(0).name()).isEqualTo("0");
    }

    @Test
    void unknownAndDuplicateShardsAreRejected() {
        assertThat(controller
                        .apply(new ElectLeaders(Election.PREFERRED, List.of(0, 99_999, 0)))
                        .items())
                .extracting(CommandResult.Item::error)
                .containsExactly(Errors.ELECTION_NOT_NEEDED, Errors.UNKNOWN_TOPIC_OR_PARTITION, Errors.INVALID_REQUEST);
    }

    @Test
    void balanceIsDueOnceAReturnedBrokerIsInSync() {
        assertThat(LeaderBalance.due(controller.image())).isEmpty();
        brokers.fence(1);
        brokers.join(1);
        assertThat(LeaderBalance.due(controller.image())).isEmpty();
        brokers.inSync(0, 1, 2, 3);
        ElectLeaders due = LeaderBalance.due(controller.image()).orElseThrow();
        assertThat(due).isEqualTo(new ElectLeaders(Election.PREFERRED, List.of(0)));
        controller.apply(due);
        assertThat(LeaderBalance.due(controller.image())).isEmpty();
    }

    @Test
    void consentOfAllTopicsAllowsAutomaticUncleanElections() {
        brokers.wideTopic("metrics");
        brokers.inSync(0, 1);
        brokers.fence(1);
        brokers.allowUncleanElections("t");
        brokers.allowUncleanElections("metrics");
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
        assertThat(forcedEpoch()).isEqualTo(brokers.shard(0).leaderEpoch());
        brokers.inSync(0, 2);
        brokers.fence(2);
        assertThat(brokers.shard(0).leader()).isEqualTo(3);
        assertThat(brokers.shard(0).isr()).containsExactly(3);
        assertThat(UncleanElections.count(controller.image(), 3)).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "__share_group_state"})
    void topicWithoutConsentProtectsItsShard(String other) {
        brokers.allowUncleanElections("t");
        brokers.wideTopic("metrics");
        brokers.allowUncleanElections("metrics");
        brokers.wideTopic(other);
        assertThat(controller.image().topic(other).orElseThrow().shardIds()).contains(0);
        brokers.inSync(0, 1);

        brokers.fence(1);
        brokers.join(2);
        assertThat(brokers.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);

        brokers.allowUncleanElections(other);
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
    }

    @Test
    void poolAllowsUncleanElectionsOnlyBelowLevel17() {
        Brokers old = new Brokers(3, (short) (MetadataVersion.UNCLEAN_TOPICS - 1));
        Command allow = new AlterPool(0, 0, Optional.of(true));
        old.topic("t", 1, 3);
        old.inSync(0, 1);
        old.fence(1);
        old.controller().apply(allow);
        assertThat(old.shard(0).leader()).isEqualTo(2);

        old.controller().apply(new Command.RaiseMetadataVersion(MetadataVersion.UNCLEAN_TOPICS));
        old.fence(2);

        assertThat(old.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);
        assertThat(old.controller().apply(allow).message()).contains("unclean.leader.election.enable=true");
    }

    @Test
    void topicConfigThatWasIgnoredReplaysWithoutAnElection() {
        Brokers old = new Brokers(3, (short) (MetadataVersion.UNCLEAN_TOPICS - 1));
        old.topic("t", 1, 3);
        old.wideTopic("metrics");
        old.inSync(0, 1);
        old.allowUncleanElections("t");
        old.allowUncleanElections("metrics");

        old.fence(1);

        assertThat(old.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);
    }

    @Test
    void restartedProcessThatKeptItsLogStaysInSync() {
        long epoch = brokers.register(2, "boot");
        assertThat(brokers.shard(0).isr()).containsExactly(1, 2, 3);
        assertThat(controller.image().broker(2).orElseThrow().fenced()).isTrue();
        assertThat(brokers.inSync(0, 1, 2).ok()).isTrue();
        brokers.unfence(2, epoch);
        assertThat(brokers.shard(0).isr()).containsExactly(1, 2);
    }

    @Test
    void rebootedMachineMustCatchUp() {
        brokers.register(2, "another boot");
        assertThat(brokers.shard(0).isr()).containsExactly(1, 3);
        assertThat(brokers.inSync(0, 1, 2, 3).error()).isEqualTo(Errors.INELIGIBLE_REPLICA);
    }

    @ParameterizedTest
    @CsvSource({
        // previous boot id, new boot id, clean shutdown, directories, stays in sync
        "a,        a,  none,  77,    true",
        "a,        a,  none,  77 78, true",
        "a,        b,  last,  77,    true",
        "a,        b,  last,  77 78, true",
        "restored, b,  none,  77,    true",
        "a,        b,  none,  77,    false",
        "a,        b,  older, 77,    false",
        "'',       '', none,  77,    false",
        "a,        a,  none,  78,    false",
        "a,        b,  last,  78,    false"
    })
    void lastIsrMemberStaysOnlyWithEvidence(String before, String now, String clean, String ids, boolean stays) {
        long older = brokers.epoch(1);
        brokers.fence(2);
        brokers.fence(3);
        register(before, older, "77");
        assertThat(brokers.shard(0).isr()).containsExactly(1);

        register(
                now,
                Map.of("none", -1L, "older", older, "last", brokers.epoch(1)).get(clean),
                ids);

        assertThat(brokers.shard(0).isr()).isEqualTo(stays ? List.of(1) : List.of());
    }

    private void register(String bootId, long cleanShutdownEpoch, String directoryIds) {
        controller.apply(new Command.RegisterBroker(
                1,
                new Uuid(9, brokers.epoch(1)),
                bootId,
                Stream.of(directoryIds.split(" "))
                        .map(id -> new Uuid(1, Long.parseLong(id)))
                        .toList(),
                List.of(),
                Optional.empty(),
                MetadataVersion.supported(),
                cleanShutdownEpoch));
    }

    @Test
    void restartedLeaderIsReplacedInNewEpoch() {
        int epoch = brokers.shard(0).leaderEpoch();
        brokers.register(1, "boot");
        assertThat(brokers.shard(0).leader()).isEqualTo(2);
        assertThat(brokers.shard(0).leaderEpoch()).isEqualTo(epoch + 1);
        assertThat(brokers.shard(0).isr()).containsExactly(1, 2, 3);
    }

    @Test
    void brokerThatDiesAgainBeforeServingLeavesEveryIsr() {
        brokers.register(2, "boot");
        assertThat(ShardDecisions.isAffectedByFencing(controller.image(), 2)).isTrue();
        brokers.fence(2);
        assertThat(controller.image().shards()).noneMatch(s -> s.isr().contains(2));
        assertThat(ShardDecisions.isAffectedByFencing(controller.image(), 2)).isFalse();
        long version = controller.image().version();
        brokers.fence(2);
        assertThat(controller.image().version()).isEqualTo(version);
    }

    @Test
    void firstBrokerBackIsElectedAfterFullRestart() {
        for (int id = 1; id <= 3; id++) {
            brokers.register(id, "boot");
        }
        assertThat(controller.image().shards()).allMatch(s -> s.leader() == ShardImage.NO_LEADER);
        brokers.unfence(3, brokers.epoch(3));
        assertThat(controller.image().shards())
                .allMatch(s -> s.leader() == 3 && s.isr().size() == 3);
    }

    @Test
    void lastIsrMemberIsRememberedEvenIfItNeverLed() {
        brokers.inSync(0, 1, 3);
        brokers.register(3, "boot");
        brokers.fence(1);
        assertThat(brokers.shard(0).isr()).containsExactly(3);
        assertThat(brokers.shard(0).leader()).isEqualTo(ShardImage.NO_LEADER);
        brokers.register(3, "another boot");
        assertThat(brokers.shard(0).isr()).isEmpty();
        assertThat(brokers.shard(0).lastKnownLeader()).isEqualTo(3);
    }

    private CommandResult.Item elect(Election election) {
        return controller.apply(new ElectLeaders(election, List.of(0))).items().get(0);
    }

    private List<CommandResult.Item> electAll(Election election) {
        return controller.apply(new ElectLeaders(election, List.of())).items();
    }
}
