package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.placement.Location;
import io.braid.image.placement.Placement;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocation.Move;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Decides one MovePartitions command. Each step sees the effects of the earlier ones. */
final class PartitionMoves {
    private final ClusterImage image;
    private final PoolAllocator pools;
    private final List<ViewImage> views;
    private final List<MetadataRecord> records = new ArrayList<>();
    private final Map<Uuid, TopicImage> changed = new LinkedHashMap<>();

    private PartitionMoves(ClusterImage image, PoolPolicy policy) {
        this.pools = new PoolAllocator(image, policy, records);
        this.image = image;
        this.views = image.views();
    }

    static Decision decide(Command.MovePartitions command, ClusterImage image) {
        List<MetadataRecord> reused = ViewReplicas.reuse(command, image);
        PartitionMoves moves =
                new PartitionMoves(reused.isEmpty() ? image : image.apply(image.version(), reused), command.policy());
        moves.records.addAll(reused);
        List<Item> items = new ArrayList<>();
        command.steps().forEach(step -> items.add(moves.apply(step)));
        moves.changed.values().forEach(moves::addRecord);
        return new Decision(moves.records, CommandResult.of(items));
    }

    private void addRecord(TopicImage topic) {
        List<Relocation> differing = new ArrayList<>();
        topic.relocations()
                .difference(image.topic(topic.id()).orElseThrow().relocations(), (old, now) -> differing.add(now));
        records.add(new MetadataRecord.RelocationsChanged(
                topic.id(), differing, topic.relocations().nextStoredAs()));
    }

    private Item apply(MoveStep step) {
        Uuid id = step.topicId();
        TopicImage topic =
                changed.containsKey(id) ? changed.get(id) : image.topic(id).orElse(null);
        if (topic == null) {
            return Item.failed("", id, Errors.UNKNOWN_TOPIC_ID, "no topic has the id " + id);
        }
        try {
            if (step.partition() < 0 || step.partition() >= topic.partitionCount()) {
                throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                        "topic " + topic.name() + " has no partition " + step.partition());
            }
            apply(topic, topic.relocation(step.partition()), step.action());
            return Item.done("", id);
        } catch (ApiException rejection) {
            return Item.failed("", id, Errors.forException(rejection), rejection.getMessage());
        }
    }

    private void apply(TopicImage topic, Relocation now, MoveStep.Action action) {
        if (action instanceof MoveStep.Begin begin) {
            begin(topic, now, begin);
        } else if (action instanceof MoveStep.Switch finish) {
            finish(topic, now, finish);
        } else if (action instanceof MoveStep.Release release) {
            put(topic, now.without(release.leftover()));
        } else if (action instanceof MoveStep.ForgetViews) {
            requireNoView(topic);
            put(topic, now.withoutViews());
        } else if (action instanceof MoveStep.Cancel) {
            requireMove(now);
            put(topic, now.cancelled());
        } else {
            request(topic, now, action);
        }
    }

    private void request(TopicImage topic, Relocation now, MoveStep.Action action) {
        requireMovable(topic);
        if (image.restores().blocks(topic, now.partition())) {
            throw Errors.POLICY_VIOLATION.exception(
                    "topic " + topic.name() + " is being restored; wait for the restore to finish");
        }
        requireCapacity(topic, now);
        boolean automatic = action instanceof MoveStep.ToShard to && to.automatic();
        if (automatic) {
            requireNoView(topic);
            if (now.move().filter(move -> !move.automatic()).isPresent()
                    || image.isPinned(now.home().shardId())) {
                throw Errors.POLICY_VIOLATION.exception("an operator has assigned the partition");
            }
        }
        int target = target(topic, now, action);
        if (target == now.home().shardId()) {
            put(topic, now.cancelled());
        } else if (now.move()
                .filter(move -> move.target().shardId() == target && move.automatic() == automatic)
                .isEmpty()) {
            put(topic, now.movingTo(target, automatic));
        }
    }

    private int target(TopicImage topic, Relocation now, MoveStep.Action action) {
        ShardImage home = image.shard(now.home().shardId()).orElseThrow();
        if ((action instanceof MoveStep.ToReplicas list && list.replicas().equals(home.target()))
                || (action instanceof MoveStep.ToReplicationFactor count
                        && count.factor() == home.target().size())) {
            return home.id();
        }
        if (!(action instanceof MoveStep.ToShard named && named.shardId() == home.id())) {
            requireReordering(topic);
        }
        if (action instanceof MoveStep.ToReplicas to) {
            pools.pinned().check(List.of(to.replicas()), home.replicas());
            return pools.pinned().shardFor(to.replicas());
        }
        if (action instanceof MoveStep.ToReplicationFactor to) {
            return sharedShard(topic, now.partition(), to.factor());
        }
        return namedShard(topic, (MoveStep.ToShard) action);
    }

    private int sharedShard(TopicImage topic, int partition, int factor) {
        if (factor < 1) {
            throw Errors.INVALID_REPLICATION_FACTOR.exception(
                    "the replication factor must be at least 1, not " + factor);
        }
        Optional<ApiError> problem = pools.check(poolClassOf(topic), factor);
        if (problem.isPresent()) {
            throw problem.get().exception();
        }
        PoolImage pool = pools.obtain(poolClassOf(topic), factor);
        int first = TopicCreation.firstShard(topic.id(), 0, pool.shardCount());
        return new Placement(0, pool.id(), first, 1, pool.shardCount()).shardOf(partition);
    }

    private PoolClass poolClassOf(TopicImage topic) {
        return image.pool(topic.placements().last().poolId()).orElseThrow().poolClass();
    }

    private int namedShard(TopicImage topic, MoveStep.ToShard to) {
        ShardImage shard = image.shard(to.shardId())
                .orElseThrow(
                        () -> Errors.INVALID_REPLICA_ASSIGNMENT.exception("shard " + to.shardId() + " does not exist"));
        PoolClass offered = image.pool(shard.poolId()).orElseThrow().poolClass();
        PoolClass needed = poolClassOf(topic);
        if (offered != needed && (offered != PoolClass.PINNED || to.automatic())) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception("shard " + shard.id() + " is in a pool of class "
                    + offered + ", but topic " + topic.name() + " needs " + needed);
        }
        return shard.id();
    }

    private void begin(TopicImage topic, Relocation now, MoveStep.Begin begin) {
        requireAttempt(
                requireMove(now).target().equals(begin.replaced()) && now.home().equals(begin.source()));
        requireLeader(now.home(), begin.sourceEpoch());
        requireNewReplicasInSync(now);
        int storedAs = topic.relocations().nextStoredAs();
        if (now.leftovers().size() >= 2 * Limits.MAX_LEFTOVERS
                || topic.relocations().leftoverCount() >= 2 * Limits.MAX_RELOCATIONS
                || storedAs == Integer.MAX_VALUE) {
            put(topic, now.cancelled());
            throw Errors.POLICY_VIOLATION.exception("the move was cancelled after too many attempts");
        }
        put(topic, now.begun(storedAs, begin.sourceEpoch()), storedAs + 1);
    }

    /** The source holds its appends until the image shows the outcome, so every rejection must be visible there. */
    private void finish(TopicImage topic, Relocation now, MoveStep.Switch finish) {
        Move move = requireMove(now);
        requireAttempt(move.hasBegun() && move.target().equals(finish.target()));
        requireLeader(now.home(), move.sourceEpoch());
        requireLeader(move.target(), finish.targetEpoch());
        boolean viewed = viewOf(topic).isPresent();
        if (viewed && move.automatic()) {
            put(topic, now.cancelled());
            throw Errors.POLICY_VIOLATION.exception("the automatic move was cancelled because a view covers the topic");
        }
        if (orderedViewOf(topic).isPresent()) {
            put(topic, now.cancelled());
            requireReordering(topic);
        }
        Relocation switched = now.switched(finish.targetEpoch(), finish.endOffset());
        put(topic, viewed ? switched : switched.withoutViews());
    }

    /** As in Kafka, a reassignment waits for the brokers that it adds. */
    private void requireNewReplicasInSync(Relocation now) {
        ShardImage home = image.shard(now.home().shardId()).orElseThrow();
        Optional<ShardImage> target = image.shard(now.destination()).filter(shard -> shard.poolId() != home.poolId());
        boolean mayBeReused =
                ReplayRule.VIEWS_FOLLOW_MOVES.appliesAt(image.metadataVersion()) && image.isPinned(now.destination());
        for (int broker : target.map(shard -> mayBeReused ? shard.target() : shard.settledReplicas())
                .orElse(List.of())) {
            if (!home.replicas().contains(broker) && !target.get().isr().contains(broker)) {
                throw Errors.NOT_ENOUGH_REPLICAS.exception(
                        "broker " + broker + " is not in the ISR of shard " + now.destination());
            }
        }
    }

    private static void requireMovable(TopicImage topic) {
        String kind = topic.internal() ? "internal" : topic.isView() ? "a view" : topic.isMirrored() ? "mirrored" : "";
        if (!kind.isEmpty()) {
            throw Errors.INVALID_REPLICA_ASSIGNMENT.exception("topic " + topic.name() + " is " + kind
                    + ", so its partitions move only with their shards; use braid shards move");
        }
    }

    private static void requireCapacity(TopicImage topic, Relocation now) {
        Relocations all = topic.relocations();
        if (all.size() >= Limits.MAX_RELOCATIONS && all.get(now.partition()) == null) {
            throw Errors.POLICY_VIOLATION.exception("topic " + topic.name() + " has reached the limit of "
                    + Limits.MAX_RELOCATIONS + " individually placed partitions; move shards instead");
        }
        if (now.leftovers().size() >= Limits.MAX_LEFTOVERS || all.leftoverCount() >= Limits.MAX_RELOCATIONS) {
            throw Errors.POLICY_VIOLATION.exception(
                    "earlier moves have left " + now.leftovers().size() + " copies of this partition and "
                            + all.leftoverCount() + " in topic " + topic.name() + "; retry after they are deleted");
        }
    }

    private static Move requireMove(Relocation now) {
        return now.move()
                .orElseThrow(() -> Errors.NO_REASSIGNMENT_IN_PROGRESS.exception("the partition is not moving"));
    }

    private static void requireAttempt(boolean current) {
        if (!current) {
            throw Errors.INVALID_UPDATE_VERSION.exception("the move has changed");
        }
    }

    private void requireLeader(Location location, int epoch) {
        if (image.shard(location.shardId())
                .filter(shard -> shard.leader() != ShardImage.NO_LEADER && shard.leaderEpoch() == epoch)
                .isEmpty()) {
            throw Errors.FENCED_LEADER_EPOCH.exception(
                    "shard " + location.shardId() + " has no leader in epoch " + epoch);
        }
    }

    private void requireNoView(TopicImage topic) {
        Optional<ViewImage> view = viewOf(topic);
        if (view.isPresent()) {
            throw Errors.POLICY_VIOLATION.exception("view " + view.get().name() + " covers topic " + topic.name());
        }
    }

    /** A view shows the records before and after a move in different partitions, which consumers read independently. */
    private void requireReordering(TopicImage topic) {
        Optional<ViewImage> view = orderedViewOf(topic);
        if (view.isPresent()) {
            throw Errors.POLICY_VIOLATION.exception(
                    "view " + view.get().name() + " could return a moved partition of topic "
                            + topic.name() + " out of order; move the entire shard with braid shards move, or set "
                            + ViewImage.REORDERING + "=true for the view");
        }
    }

    private Optional<ViewImage> orderedViewOf(TopicImage topic) {
        return views.stream()
                .filter(view -> image.metadataVersion() >= MetadataVersion.ORDERED_VIEWS)
                .filter(view -> view.covers(topic.name()) && !view.allowsReordering())
                .findFirst();
    }

    private Optional<ViewImage> viewOf(TopicImage topic) {
        return views.stream().filter(view -> view.covers(topic.name())).findFirst();
    }

    private void put(TopicImage topic, Relocation next) {
        if (!next.equals(topic.relocation(next.partition()))) {
            put(topic, next, topic.relocations().nextStoredAs());
        }
    }

    private void put(TopicImage topic, Relocation next, int nextStoredAs) {
        changed.put(topic.id(), topic.withRelocations(topic.relocations().with(List.of(next), nextStoredAs)));
    }
}
