package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.CommandResult.Item;
import io.braid.controller.state.MetadataBudget;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.controller.state.RequestTable;
import io.braid.controller.state.RestoredMetadata;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.log.table.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every command here also passes through its codec, and every image through a snapshot. */
class PartitionMovesTest {
    private static final PoolPolicy POLICY = new PoolPolicy(4, 1, 3);
    private static final String STATE = Topic.SHARE_GROUP_STATE_TOPIC_NAME;

    private final Brokers brokers = new Brokers(3);

    @BeforeEach
    void createTopic() {
        create(newTopic("t", 2, Map.of()));
    }

    @Test
    void moveEndsWithNewHomeAndHigherEpoch() {
        Location old = relocation().home();
        ClusterImage before = image();
        move(new MoveStep.ToShard(otherShard(), false));
        assertThat(image().changesSince(before).topicsChanged()).containsExactly(topic("t"));
        MoveStep.Begin begin = begin();
        assertThat(move(begin, begin)).containsExactly(Errors.NONE, Errors.INVALID_UPDATE_VERSION);
        assertThat(move(finish(), finish(), new MoveStep.Release(old)))
                .containsExactly(Errors.NONE, Errors.NO_REASSIGNMENT_IN_PROGRESS, Errors.NONE);

        assertThat(relocation().home()).isEqualTo(new Location(otherShard(), PartitionKey.FIRST_MOVED));
        assertThat(relocation().epochOffset()).isEqualTo(1);
        assertThat(relocation().isActive()).isFalse();
        assertThat(image().relocatedTopics()).containsExactly(topic("t"));
        delete("t");
        assertThat(image().relocatedTopics()).isEmpty();
        assertThat(image().footprint()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void electionFencesSwitch(boolean atSource) {
        move(new MoveStep.ToShard(otherShard(), false));
        move(begin());
        MoveStep.Switch stale = finish();
        brokers.fence(brokers.shard(atSource ? relocation().home().shardId() : otherShard())
                .leader());
        assertThat(move(stale)).containsExactly(Errors.FENCED_LEADER_EPOCH);
    }

    @Test
    void cancelledMovesDoNotCountAsPlacedPartitions() {
        MoveStep.ToShard away = new MoveStep.ToShard(topic("t").shardOf(0), false);
        apply(new Command.MovePartitions(List.of(new MoveStep(topic("t").id(), 1, away)), POLICY));
        move(new MoveStep.ToShard(otherShard(), false));
        move(begin());
        Location abandoned = relocation().incoming().orElseThrow();

        move(new MoveStep.Cancel());
        assertThat(topic("t").relocations().size())
                .as("while the copy awaits its deletion")
                .isEqualTo(2);
        move(new MoveStep.Release(abandoned));
        assertThat(topic("t").relocations().sorted())
                .extracting(Relocation::partition)
                .containsExactly(1);

        apply(new Command.MovePartitions(List.of(new MoveStep(topic("t").id(), 1, new MoveStep.Cancel())), POLICY));
        move(new MoveStep.ToShard(otherShard(), false));
        move(begin());
        assertThat(relocation().incoming().orElseThrow().storedAs()).isGreaterThan(abandoned.storedAs());
    }

    @Test
    void viewCancelsAutomaticMove() {
        move(new MoveStep.ToShard(otherShard(), true));
        move(begin());
        createView();
        assertThat(move(finish(), new MoveStep.ToShard(otherShard(), true))).containsOnly(Errors.POLICY_VIOLATION);
        assertThat(relocation().move()).isEmpty();
        assertThat(relocation().home().storedAs()).isZero();
    }

    @Test
    void viewThatKeepsTheOrderRejectsMovesAndCancelsARunningOne() {
        move(new MoveStep.ToShard(otherShard(), false));
        move(begin());
        create(newTopic("view", 1, Map.of(TopicImage.VIEW_OF, "t")));
        int partitions = topic("view").partitionCount();

        assertThat(move(
                        finish(),
                        new MoveStep.ToShard(otherShard(), false),
                        new MoveStep.ToReplicas(List.of(3)),
                        new MoveStep.ToReplicationFactor(3)))
                .containsOnly(Errors.POLICY_VIOLATION);
        assertThat(relocation().move()).isEmpty();
        assertThat(relocation().home().storedAs()).isZero();
        assertThat(topic("view").partitionCount()).isEqualTo(partitions);
    }

    @Test
    void viewCoversTargetAndKeepsItsShard() {
        createView();
        move(new MoveStep.ToReplicas(List.of(3)));
        int pinned = relocation().destination();
        assertThat(topic("view").shardIds()).contains(pinned);
        move(begin());
        assertThat(move(finish(), new MoveStep.ForgetViews())).containsExactly(Errors.NONE, Errors.POLICY_VIOLATION);
        assertThat(relocation().leftovers()).singleElement().matches(Relocation.Leftover::isViewed);
        delete("view");
        createView();
        delete("t");
        assertThat(remove(pinned)).isFalse();
        delete("view");
        assertThat(remove(pinned)).isTrue();
    }

    @Test
    void viewedPinnedShardFollowsItsPartitionAndIsReused() {
        delete("t");
        assigned("t", List.of(List.of(2)));
        createView();
        for (int broker : List.of(1, 2, 3, 1, 2)) {
            complete(new MoveStep.ToReplicas(List.of(broker)));
            assertThat(PinnedShards.in(image()))
                    .extracting(ShardImage::replicas)
                    .containsExactly(List.of(broker), List.of(broker));
        }
        complete(new MoveStep.ToReplicas(List.of(3, 1)));
        assertThat(PinnedShards.in(image())).extracting(ShardImage::replicas).containsOnly(List.of(3, 1));
    }

    @Test
    void viewedPoolGainsReplicasOnceNoOtherTopicUsesIt() {
        delete("t");
        create(newTopic("t", 1, Map.of()));
        create(newTopic("other", 1, Map.of()));
        createView();
        complete(new MoveStep.ToReplicationFactor(3));
        assertThat(image().shardOf(topic("other"), 0).target()).hasSize(2);
        delete("other");
        assertThat(topic("view").shardIds())
                .allMatch(id -> brokers.shard(id).target().size() == 3);
    }

    private void complete(MoveStep.Action request) {
        move(request);
        catchUp();
        move(begin());
        assertThat(move(finish())).containsExactly(Errors.NONE);
        catchUp();
    }

    private void catchUp() {
        image().shards().stream()
                .filter(ShardImage::moving)
                .forEach(shard -> brokers.inSync(shard.id(), shard.replicas().toArray(Integer[]::new)));
    }

    @Test
    void equalListsShareShardUpToTheLimit() {
        assigned("a", List.of(List.of(2, 1), List.of(3, 1), List.of(2, 1)));
        assertThat(topic("a").shardOf(2)).isEqualTo(topic("a").shardOf(0));
        assertThat(image().shardOf(topic("a"), 1).replicas()).containsExactly(3, 1);
        assertThat(topic("a").poolIds()).containsExactly(2, 3);

        ClusterImage before = image();
        assertThat(assigned("b", List.of(List.of(1), List.of(2))).message()).contains("max.pinned.shards=3");
        assertThat(image()).isSameAs(before);
        apply(new Command.CreatePartitions(
                List.of(new Command.NewPartitions("t", 3, List.of(List.of(3, 1)))), POLICY, false));
        assertThat(topic("t").shardOf(2)).isEqualTo(topic("a").shardOf(1));
    }

    @Test
    void exhaustedIdsRejectOnlyNewReplicaLists() {
        assigned("a", List.of(List.of(3)));
        ClusterImage old = image().apply(
                        image().version() + 1, List.of(new MetadataRecord.PoolRemoved(ShardImage.MAX_POOLS - 1025)));
        Command moves = command(
                new MoveStep.ToReplicas(List.of(1)),
                new MoveStep.ToReplicas(List.of(3)),
                new MoveStep.ToReplicationFactor(3));

        List<Item> items = PartitionMoves.decide((Command.MovePartitions) moves, old)
                .result()
                .items();

        assertThat(items).extracting(Item::error).containsExactly(Errors.POLICY_VIOLATION, Errors.NONE, Errors.NONE);
        assertThat(items.get(0).message()).contains("all ids for pinned shards");
    }

    @Test
    void rejectsInvalidTargets() {
        brokers.fence(3);
        apply(new Command.CordonBroker(2, true));
        assertThat(move(
                        new MoveStep.ToShard(99, false),
                        new MoveStep.ToShard(-1, false),
                        new MoveStep.ToReplicas(List.of()),
                        new MoveStep.ToReplicas(List.of(1, 1)),
                        new MoveStep.ToReplicas(List.of(-9)),
                        new MoveStep.ToReplicas(List.of(3))))
                .containsOnly(Errors.INVALID_REPLICA_ASSIGNMENT);
        assertThat(move(new MoveStep.ToReplicationFactor(-1), new MoveStep.ToReplicationFactor(4)))
                .containsOnly(Errors.INVALID_REPLICATION_FACTOR);
        assertThat(assigned("a", List.of(List.of(2))).message()).contains("cordoned");
        assertThat(image().relocatedTopics()).isEmpty();
    }

    @Test
    void moveWaitsForAddedBroker() {
        brokers.join(4);
        brokers.fence(4);
        move(new MoveStep.ToReplicas(List.of(4, 1)));
        assertThat(move(begin())).containsExactly(Errors.NOT_ENOUGH_REPLICAS);
        brokers.join(4);
        brokers.inSync(relocation().destination(), 1, 4);
        assertThat(move(begin())).containsExactly(Errors.NONE);
    }

    @Test
    void addedPartitionsFollowChangedReplicationFactor() {
        move(new MoveStep.ToReplicationFactor(3));
        apply(new Command.CreatePartitions(List.of(new Command.NewPartitions("t", 3)), false));
        assertThat(Stream.of(0, 1, 2).map(partition -> image().replicationFactor(topic("t"), partition)))
                .containsExactly(3, 2, 3);
    }

    @Test
    void removedShardLeavesItsQueueStatePartitionButNotItsId() {
        create(new NewTopic(Uuid.randomUuid(), STATE, -1, -1, true, true, Configs.EMPTY));
        move(new MoveStep.ToReplicas(List.of(1)));
        int first = relocation().destination();
        assertThat(remove(first)).isFalse();
        move(new MoveStep.Cancel());
        UnusedShards unused = new UnusedShards(0);
        assertThat(unused.due(image(), 0)).isEmpty();
        ClusterImage before = image();
        apply(unused.due(image(), UnusedShards.GRACE_NS).orElseThrow());
        assertThat(image().changesSince(before).shardsRemoved()).isTrue();
        assertThat(topic(STATE).shardIds()).containsExactly(0, 1, 2, 3);

        move(new MoveStep.ToReplicas(List.of(1)));
        assertThat(relocation().destination())
                .isGreaterThan(first)
                .isEqualTo(topic(STATE).shardOf(4));
        assertThat(before.wasRemoved(relocation().destination())).isFalse();
        assertThat(topic(STATE).partitionCount()).isEqualTo(5);
    }

    @Test
    void changingReplicaListsCannotUseUpTheIds() {
        ClusterImage now = image().apply(
                        image().version() + 1,
                        List.of(new MetadataRecord.PoolRemoved(PinnedShards.REUSE_FROM_POOL_ID)));
        int firstId = now.nextPoolId();
        for (List<List<Integer>> lists : List.of(
                List.of(List.of(1, 2), List.of(2, 3)),
                List.of(List.of(3, 1), List.of(1, 2)),
                List.of(List.of(3), List.of(2)),
                List.of(List.of(3, 2, 1), List.of(1, 2, 3)))) {
            now = after(
                    now,
                    new Command.CreateTopics(List.of(newTopic("a", 2, Map.of()).withAssignment(lists)), POLICY, false));
            for (int partition = 0; partition < 2; partition++) {
                ShardImage shard = now.shardOf(now.topic("a").orElseThrow(), partition);
                assertThat(shard.target()).isEqualTo(lists.get(partition));
                assertThat(shard.isr()).contains(shard.leader());
                assertThat(now.pool(shard.poolId()).orElseThrow().wantedReplicationFactor())
                        .isEqualTo(shard.target().size());
            }
            now = after(now, new Command.DeleteTopics(List.of(Command.TopicRef.named("a"))));
            UnusedShards unused = new UnusedShards(0);
            assertThat(unused.due(now, 0)).isEmpty();
            assertThat(unused.due(now, UnusedShards.GRACE_NS)).isEmpty();
        }
        assertThat(now.nextPoolId()).isEqualTo(firstId + 2);
    }

    private static ClusterImage after(ClusterImage image, Command command) {
        return image.apply(
                image.version() + 1,
                Decisions.decide(command, image, image.version() + 1).records());
    }

    @Test
    void emptyPoolDoesNotBlockRemovalOfALostBroker() {
        brokers.join(4);
        create(NewTopic.of(Uuid.randomUuid(), "scratch", 4, 1, Map.of()));
        brokers.fence(4);
        assertThat(apply(new Command.UnregisterBroker(4)).ok()).isFalse();
        delete("scratch");
        assertThat(apply(new Command.UnregisterBroker(4)).ok()).isTrue();
        assertThat(image().shards())
                .allMatch(shard -> shard.isr().contains(shard.leader())
                        && !shard.replicas().contains(4));
    }

    @Test
    void onlyUsedShardBlocksBrokerRemoval() {
        brokers.join(4);
        move(new MoveStep.ToReplicas(List.of(4)));
        brokers.fence(4);
        assertThat(apply(new Command.UnregisterBroker(4)).ok()).isFalse();
        delete("t");
        assertThat(apply(new Command.UnregisterBroker(4)).ok()).isTrue();
        assertThat(image().shards()).hasSize(4);
    }

    @Test
    void restoreKeepsListsWhoseBrokersExist() {
        assigned("a", List.of(List.of(2, 1), List.of(3, 1)));
        ClusterImage restored = RestoredMetadata.of(image(), "r", new TreeMap<>(Map.of(1, "", 2, "")))
                .image();
        assertThat(restored.shardOf(topic("a"), 0).replicas()).containsExactly(2, 1);
        assertThat(restored.shardOf(topic("a"), 1).replicas()).containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void fullBudgetRejectsOnlyRequests() {
        MoveStep.Action request = new MoveStep.ToShard(otherShard(), false);
        assertThat(isAdmittedWhenFull(request)).isFalse();
        move(request);
        move(begin());
        assertThat(List.of(begin(), finish(), new MoveStep.Cancel())).allMatch(this::isAdmittedWhenFull);
    }

    @Test
    void endlessAttemptsCancelTheMove() {
        move(new MoveStep.ToShard(otherShard(), false));
        for (int i = 0; i < 3 * Limits.MAX_LEFTOVERS && relocation().move().isPresent(); i++) {
            brokers.controller().apply(command(begin()));
        }
        assertThat(relocation().move()).isEmpty();
        assertThat(move(new MoveStep.ToShard(otherShard(), false))).containsExactly(Errors.POLICY_VIOLATION);
    }

    private boolean isAdmittedWhenFull(MoveStep.Action action) {
        return new MetadataBudget(() -> 0)
                .admit(
                        proposal(command(action)),
                        new MetadataState(image(), RequestTable.EMPTY),
                        () -> CompletableFuture.completedFuture(CommandResult.done(0)))
                .join()
                .ok();
    }

    private ClusterImage image() {
        return brokers.controller().image();
    }

    private TopicImage topic(String name) {
        return image().topic(name).orElseThrow();
    }

    private Relocation relocation() {
        return topic("t").relocation(0);
    }

    private int otherShard() {
        return topic("t").shardOf(1);
    }

    private MoveStep.Begin begin() {
        Location home = relocation().home();
        return new MoveStep.Begin(
                home,
                brokers.shard(home.shardId()).leaderEpoch(),
                relocation().move().orElseThrow().target());
    }

    private MoveStep.Switch finish() {
        Location target = relocation().incoming().orElseThrow();
        return new MoveStep.Switch(target, brokers.shard(target.shardId()).leaderEpoch(), 10);
    }

    private Command command(MoveStep.Action... actions) {
        return new Command.MovePartitions(
                Stream.of(actions)
                        .map(action -> new MoveStep(topic("t").id(), 0, action))
                        .toList(),
                POLICY);
    }

    private List<Errors> move(MoveStep.Action... actions) {
        return apply(command(actions)).items().stream().map(Item::error).toList();
    }

    private static NewTopic newTopic(String name, int partitions, Map<String, String> configs) {
        return NewTopic.of(new Uuid(7, name.hashCode()), name, partitions, 2, configs);
    }

    private Item assigned(String name, List<List<Integer>> lists) {
        return create(newTopic(name, lists.size(), Map.of()).withAssignment(lists));
    }

    private void createView() {
        create(newTopic("view", 1, Map.of(TopicImage.VIEW_OF, "t", ViewImage.REORDERING, "true")));
    }

    private Item create(NewTopic topic) {
        return apply(new Command.CreateTopics(List.of(topic), POLICY, false))
                .items()
                .get(0);
    }

    private void delete(String name) {
        apply(new Command.DeleteTopics(List.of(Command.TopicRef.named(name))));
    }

    private boolean remove(int shardId) {
        apply(new Command.RemoveShards(List.of(shardId)));
        return image().wasRemoved(shardId);
    }

    private static Proposal proposal(Command command) {
        return new Proposal(new RequestId(Uuid.ONE_UUID, 0, 0), command);
    }

    private CommandResult apply(Command command) {
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder(image());
        CommandResult result = brokers.controller()
                .apply(ProposalCodec.decode(ProposalCodec.encode(proposal(command)))
                        .command());
        SnapshotCodec.encode(image(), decoder::accept);
        ClusterImage decoded = decoder.finish().image();
        assertThat(decoded).isEqualTo(image());
        assertThat(decoded.relocatedTopics()).isEqualTo(image().relocatedTopics());
        return result;
    }
}
