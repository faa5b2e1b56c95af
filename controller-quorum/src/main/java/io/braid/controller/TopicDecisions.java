package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.TopicLimits;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Decides changes to existing topics. */
final class TopicDecisions {
    private TopicDecisions() {}

    static Decision delete(Command.DeleteTopics command, ClusterImage image) {
        return delete(command, image, topic -> RestoreDecisions.rejectIfNeeded(topic, image));
    }

    static Decision delete(
            Command.DeleteTopics command, ClusterImage image, Function<TopicImage, Optional<Item>> guard) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<Uuid> removed = new HashSet<>();
        for (Command.TopicRef ref : command.topics()) {
            boolean byName = !ref.name().isEmpty();
            Optional<TopicImage> topic = byName ? image.topic(ref.name()) : image.topic(ref.id());
            Optional<Item> rejection = topic.flatMap(guard);
            if (rejection.isPresent()) {
                items.add(rejection.get());
            } else if (topic.isEmpty()) {
                items.add(Item.failed(
                        ref.name(),
                        ref.id(),
                        byName ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.UNKNOWN_TOPIC_ID,
                        byName ? "topic " + ref.name() + " does not exist" : "no topic has the id " + ref.id()));
            } else if (!removed.add(topic.get().id())) {
                items.add(Item.failed(
                        ref.name(), ref.id(), Errors.INVALID_REQUEST, "the request names the topic more than once"));
            } else {
                records.add(new MetadataRecord.TopicDeleted(topic.get().id()));
                items.add(Item.done(topic.get().name(), topic.get().id()));
            }
        }
        records.addAll(MirrorDecisions.afterDeleting(removed, image));
        return new Decision(records, CommandResult.of(items));
    }

    static Decision delete(Command.DeleteEmptyTopics command, ClusterImage image) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<Uuid> removed = new HashSet<>();
        for (Command.EmptyTopic each : command.topics()) {
            Optional<TopicImage> topic = image.topic(each.id()).filter(found -> removed.add(each.id()));
            if (topic.isEmpty()) {
                items.add(Item.failed("", each.id(), Errors.UNKNOWN_TOPIC_ID, "no topic has the id " + each.id()));
            } else if (topic.get().isMirrored()) {
                items.add(MirrorDecisions.rejectIfMirrored(topic.get()).orElseThrow());
            } else if (topic.get().isView()
                    || topic.get().relocations().activeCount() > 0
                    || !hasSameLeaders(topic.get(), each.shards(), image)) {
                items.add(
                        Item.failed(
                                topic.get(),
                                Errors.NOT_LEADER_OR_FOLLOWER,
                                "the topic is a view or is moving, or the leader of one of its shards has changed since it was found empty"));
            } else {
                records.add(new MetadataRecord.TopicDeleted(each.id()));
                items.add(Item.done(topic.get().name(), each.id()));
            }
        }
        return new Decision(records, CommandResult.of(items));
    }

    private static boolean hasSameLeaders(TopicImage topic, List<Command.LedShard> leaders, ClusterImage image) {
        Map<Integer, Integer> epochs = new HashMap<>();
        leaders.forEach(shard -> epochs.put(shard.shardId(), shard.leaderEpoch()));
        return topic.shardIds().stream()
                .map(id -> image.shard(id).orElseThrow())
                .allMatch(shard -> shard.leader() != ShardImage.NO_LEADER
                        && Integer.valueOf(shard.leaderEpoch()).equals(epochs.get(shard.id())));
    }

    static Decision grow(Command.CreatePartitions command, ClusterImage image) {
        return grow(
                command,
                image,
                topic -> MirrorDecisions.rejectIfMirrored(topic).or(() -> PlacementEpochs.rejectGrowth(topic)));
    }

    /** Decides the command, except for the topics that {@code guard} rejects. */
    static Decision grow(
            Command.CreatePartitions command, ClusterImage image, Function<TopicImage, Optional<Item>> guard) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        PoolAllocator pools = new PoolAllocator(image, command.policy(), records);
        TopicLimits limits = image.topicLimits();

        for (Command.NewPartitions each : command.topics()) {
            Optional<TopicImage> topic = image.topic(each.topic());
            if (topic.isEmpty()) {
                items.add(Item.failed(
                        each.topic(), Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + each.topic() + " does not exist"));
                continue;
            }
            TopicImage old = topic.get();
            Optional<Item> rejected = seen.add(each.topic())
                    ? guard.apply(old).or(() -> checkCount(old, each.partitionCount()))
                    : Optional.of(
                            Item.failed(old, Errors.INVALID_REQUEST, "the request names the topic more than once"));
            int more = each.partitionCount() - old.partitionCount();
            if (rejected.isEmpty()) {
                rejected = limits.violation(old.name(), 0, more)
                        .map(problem -> Item.failed(old, Errors.POLICY_VIOLATION, problem));
            }
            if (rejected.isPresent()) {
                items.add(rejected.get());
                continue;
            }
            Item item = addPartitions(old, each, image, pools, records);
            limits = item.ok() ? limits.used(old.name(), 0, more) : limits;
            items.add(item);
        }
        return new Decision(records, CommandResult.of(items));
    }

    /** As in Kafka, new partitions get the replication factor of partition 0. */
    private static Item addPartitions(
            TopicImage old,
            Command.NewPartitions wanted,
            ClusterImage image,
            PoolAllocator pools,
            List<MetadataRecord> records) {
        PoolImage last = image.pool(old.placements().last().poolId()).orElseThrow();
        int factor = old.relocations().isEmpty() ? last.replicationFactor() : image.replicationFactor(old, 0);
        int count = wanted.partitionCount();
        boolean explicit = !wanted.assignment().isEmpty();
        Optional<ApiError> problem = explicit
                ? pools.pinned()
                        .checkNew(
                                wanted.assignment(),
                                count - old.partitionCount(),
                                old.relocations().size())
                : pools.check(last.poolClass(), factor);
        if (problem.isPresent()) {
            return Item.failed(old, problem.get().error(), problem.get().message());
        }
        if (explicit) {
            List<Relocation> placed = pools.pinned().place(old.partitionCount(), wanted.assignment());
            records.add(new MetadataRecord.PartitionsAdded(old.id(), count, old.placements()));
            records.add(new MetadataRecord.RelocationsChanged(
                    old.id(), placed, old.relocations().nextStoredAs()));
        } else {
            PoolImage pool =
                    factor == last.replicationFactor() ? pools.grown(last) : pools.obtain(last.poolClass(), factor);
            records.add(new MetadataRecord.PartitionsAdded(old.id(), count, grown(old, pool)));
        }
        return new Item(Errors.NONE, "", old.name(), old.id(), count, factor);
    }

    private static Optional<Item> checkCount(TopicImage topic, int count) {
        int has = topic.partitionCount();
        if (topic.isView()) {
            return Optional.of(Item.failed(
                    topic,
                    Errors.INVALID_PARTITIONS,
                    "The topic " + topic.name() + " is a view: it has one partition for each shard that it covers."));
        }
        String problem = count == has
                ? "Topic already has " + has + " partition(s)."
                : count < has
                        ? "The topic " + topic.name() + " currently has " + has + " partition(s); " + count
                                + " would not be an increase."
                        : count > Limits.MAX_PARTITIONS
                                ? "a topic can have at most " + Limits.MAX_PARTITIONS + " partitions"
                                : "";
        return problem.isEmpty()
                ? Optional.empty()
                : Optional.of(Item.failed(topic, Errors.INVALID_PARTITIONS, problem));
    }

    /**
     * Returns the placements for a topic that gains partitions. If the pool has changed since the topic's last placement,
     * appends a placement that spans the entire pool.
     */
    private static Placements grown(TopicImage topic, PoolImage pool) {
        Placement last = topic.placements().last();
        if (last.poolId() == pool.id() && last.modulus() == pool.shardCount()) {
            return topic.placements();
        }
        int first = TopicCreation.firstShard(topic.id(), topic.partitionCount(), pool.shardCount());
        return topic.placements().and(new Placement(topic.partitionCount(), pool.id(), first, 1, pool.shardCount()));
    }
}
