package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MetadataRecord;
import io.braid.image.MirrorLink;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.TopicLimits;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Decides one CreateTopics command: validates names and counts, and chooses each topic's pool, creating it if
 * necessary.
 */
final class TopicCreation {
    private final Command.CreateTopics command;
    private final ClusterImage image;
    /** Whether {@code metadata.version} enables even placement. Below that level, the old algorithm still applies. */
    private final boolean even;

    private final PoolAllocator allocator;

    private final List<MetadataRecord> records = new ArrayList<>();

    /** The names of the topics that this command created, keyed by the name with '.' replaced by '_'. */
    private final Map<String, String> namesTaken = new HashMap<>();

    /** All views, including those that this command created. */
    private final List<ViewImage> views;

    private TopicLimits limits;
    private final Set<Uuid> idsTaken = new HashSet<>();
    /** The placements that new topics share, keyed by the id of a topic's first shard. */
    private final Map<Integer, Placements> placements = new HashMap<>();
    /** Keyed by pool id. */
    private final Map<Integer, TopicSpread> spreads = new HashMap<>();

    /** The mirror state of the new topics, or null for ordinary topics. */
    private TopicMirror mirror;

    /** The stamp of new topics whose ids cannot hold one, or empty. */
    private Configs stamp = Configs.EMPTY;

    TopicCreation(Command.CreateTopics command, ClusterImage image) {
        this.command = command;
        this.image = image;
        this.views = new ArrayList<>(image.views());
        this.limits = image.topicLimits();
        this.even = ReplayRule.EVEN_PLACEMENT.appliesAt(image.metadataVersion());
        this.allocator = new PoolAllocator(image, command.policy(), records);
    }

    Decision decide() {
        boolean stamps = ReplayRule.GROUP_STARTS.appliesAt(image.metadataVersion());
        return decide(topic -> create(stamps ? topic.withId(CreationStamps.stamped(topic.id(), image)) : topic));
    }

    /** Creates the topics of a restore. */
    Decision decideRestored() {
        stampWith(image.version() + 1);
        return decide(this::create);
    }

    /** Creates the topics as copies that a link maintains. */
    Decision decideFor(MirrorLink link, boolean sourceIds) {
        mirror = link.newTopic(sourceIds);
        stampWith(CreationStamps.ofMirrored(command.topics().size(), image));
        return decide(topic -> MirrorDecisions.mayCreate(link, topic)
                ? create(topic.withId(mirror.translate(topic.id())))
                : failed(topic, Errors.POLICY_VIOLATION, MirrorDecisions.notCopied(link, topic.name())));
    }

    private void stampWith(long version) {
        if (ReplayRule.GROUP_STARTS.appliesAt(image.metadataVersion())) {
            stamp = CreationStamps.asConfig(version);
        }
    }

    private Decision decide(Function<NewTopic, Item> create) {
        Set<String> twice = duplicateNames();
        List<Item> items = new ArrayList<>(command.topics().size());
        for (NewTopic topic : command.topics()) {
            items.add(
                    twice.contains(topic.name())
                            ? failed(topic, Errors.INVALID_REQUEST, "the request names the topic more than once")
                            : create.apply(topic));
        }
        return new Decision(records, CommandResult.of(items));
    }

    private Set<String> duplicateNames() {
        Set<String> seen = new HashSet<>();
        Set<String> twice = new HashSet<>();
        for (NewTopic topic : command.topics()) {
            if (!seen.add(topic.name())) {
                twice.add(topic.name());
            }
        }
        return twice;
    }

    private Item create(NewTopic requested) {
        if (!requested.assignment().isEmpty()
                && (QueueStateShards.isStateTopic(requested.name(), image)
                        || requested.configs().containsKey(TopicImage.VIEW_OF))) {
            return failed(
                    requested,
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "this topic has one partition for each shard that it covers; omit the assignment");
        }
        if (QueueStateShards.isStateTopic(requested.name(), image)) {
            return createQueueState(requested);
        }
        if (requested.configs().containsKey(TopicImage.VIEW_OF)) {
            return createView(requested);
        }
        NewTopic topic =
                even && requested.partitionCount() == NewTopic.DEFAULT_COUNT ? requested.withPartitions(1) : requested;
        Optional<Item> rejected = checkName(topic).or(() -> checkCounts(topic)).or(() -> checkLimits(topic));
        if (rejected.isPresent()) {
            return rejected.get();
        }
        boolean compacted = topic.internal() || topic.compacted();
        rejected = compacted ? checkViews(topic) : Optional.empty();
        if (rejected.isPresent()) {
            return rejected.get();
        }
        PoolClass poolClass = compacted ? PoolClass.INTERNAL_AND_COMPACTED : PoolClass.ORDINARY;
        int factor = placementFactor(topic, poolClass);
        Optional<ApiError> problem = checkAssignment(topic).or(() -> allocator.check(poolClass, factor));
        if (problem.isPresent()) {
            return failed(topic, problem.get().error(), problem.get().message());
        }
        PoolImage pool = allocator.obtain(poolClass, factor);
        return created(topic, place(topic, pool), pool);
    }

    /** An explicit assignment overrides the entire placement, so any existing pool of the class will do. */
    private int placementFactor(NewTopic topic, PoolClass poolClass) {
        return topic.assignment().isEmpty()
                ? topic.replicationFactor()
                : allocator.all().stream()
                        .filter(pool -> pool.poolClass() == poolClass)
                        .mapToInt(PoolImage::replicationFactor)
                        .max()
                        .orElse(topic.replicationFactor());
    }

    private Optional<ApiError> checkAssignment(NewTopic topic) {
        return topic.assignment().isEmpty()
                ? Optional.empty()
                : allocator.pinned().checkNew(topic.assignment(), topic.partitionCount(), 0);
    }

    private Optional<Item> checkReplication(NewTopic topic) {
        return allocator
                .checkReplication(topic.replicationFactor())
                .map(problem -> failed(topic, problem.error(), problem.message()));
    }

    private Item created(NewTopic topic, Placements at, PoolImage pool) {
        limits = limits.used(topic.name(), 1, topic.partitionCount());
        namesTaken.put(normal(topic.name()), topic.name());
        idsTaken.add(topic.id());
        Configs configs = CreationStamps.withoutAdditions(
                mirror == null ? topic.configs() : PlacementEpochs.ofCopy(topic.configs()));
        if (!stamp.isEmpty() && !topic.internal()) {
            configs = stamp.over(configs);
        }
        TopicImage created = new TopicImage(
                        topic.id(), topic.name(), topic.partitionCount(), topic.internal(), at, configs)
                .withMirror(mirror);
        int factor = pool.replicationFactor();
        if (!topic.assignment().isEmpty()) {
            factor = topic.assignment().get(0).size();
            created = created.withRelocations(Relocations.NONE.with(
                    allocator.pinned().place(0, topic.assignment()), Relocations.NONE.nextStoredAs()));
        }
        created.asView().ifPresent(views::add);
        records.add(new MetadataRecord.TopicCreated(created));
        return new Item(Errors.NONE, "", topic.name(), topic.id(), topic.partitionCount(), factor);
    }

    /** Creates the queue state topic in all shards, whatever counts are requested. Its first partitions are in pool 0, if that exists. */
    private Item createQueueState(NewTopic requested) {
        Optional<Item> rejected = checkName(requested);
        if (rejected.isPresent()) {
            return rejected.get();
        }
        if (requested.configs().containsKey(TopicImage.VIEW_OF)) {
            return failed(requested, Errors.INVALID_CONFIG, "an internal topic cannot be a view");
        }
        if (allocator.all().isEmpty()) {
            rejected = checkCounts(requested.withPartitions(1)).or(() -> checkReplication(requested));
            if (rejected.isPresent()) {
                return rejected.get();
            }
            allocator.obtain(PoolClass.ORDINARY, requested.replicationFactor());
        }
        List<PoolImage> pools = allocator.all();
        ViewShards.Cover cover = ViewShards.Cover.NONE.with(pools);
        return created(
                requested.withPartitions(cover.partitionCount()), Placements.of(cover.placements()), pools.get(0));
    }

    /** Creates a view. A view has no dedicated pool; it covers existing ones. */
    private Item createView(NewTopic requested) {
        NewTopic one = requested.withPartitions(1);
        Optional<Item> rejected = checkName(one).or(() -> checkCounts(one)).or(() -> checkCoveredTopics(one));
        if (rejected.isPresent()) {
            return rejected.get();
        }
        boolean selective = ViewShards.areSelective(image);
        List<PoolImage> pools = selective ? poolsFor(one) : ordinaryPools();
        if (pools.isEmpty()) {
            rejected = checkReplication(one);
            if (rejected.isPresent()) {
                return rejected.get();
            }
            PoolImage pool = allocator.create(PoolClass.ORDINARY, one.replicationFactor());
            pools = List.of(selective ? allocator.withWantedReplicas(pool, one.replicationFactor()) : pool);
        }
        ViewShards.Cover cover = ViewShards.Cover.NONE.with(pools);
        NewTopic view = requested.withPartitions(cover.partitionCount());
        rejected = checkLimits(view);
        return rejected.isPresent() ? rejected.get() : created(view, Placements.of(cover.placements()), pools.get(0));
    }

    /**
     * Returns the pools that a new view covers: the pools of its topics, and the pool in which topics are created by default. If none of these exists,
     * returns the pool with the view's own replication factor, if there is one.
     */
    private List<PoolImage> poolsFor(NewTopic view) {
        String prefix = view.configs().get(TopicImage.VIEW_OF);

        int defaultPool = allocator
                .find(PoolClass.ORDINARY, NewTopic.DEFAULT_COUNT)
                .map(PoolImage::id)
                .orElse(-1);
        Set<Integer> used = new HashSet<>(Set.of(defaultPool));
        Set<TopicImage> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (TopicImage shape : image.topicShapes(prefix)) {
            if (seen.add(shape) && shape.storesUserRecords()) {
                used.addAll(shape.poolIds());
            }
        }
        List<PoolImage> pools = ordinaryPools().stream()
                .filter(pool -> used.contains(pool.id()))
                .toList();
        return pools.isEmpty()
                ? allocator.find(PoolClass.ORDINARY, view.replicationFactor()).stream()
                        .toList()
                : pools;
    }

    /** Rejects a view that would cover a compacted topic.  */
    private Optional<Item> checkCoveredTopics(NewTopic view) {
        String prefix = view.configs().get(TopicImage.VIEW_OF);
        return image.firstTopicWithShape(prefix, topic -> !topic.internal() && isCompacted(topic))
                .map(topic -> failed(
                        view,
                        Errors.POLICY_VIOLATION,
                        "a view cannot include compacted topics, and " + topic.name() + " is compacted"));
    }

    private boolean isCompacted(TopicImage topic) {
        return (ConfigDecisions.compacts(topic.configs()) && !MirrorDecisions.mayInheritCompaction(topic, image))
                || !image.pool(topic.placements().last().poolId())
                        .map(ViewShards::mayHold)
                        .orElse(true);
    }

    private List<PoolImage> ordinaryPools() {
        return allocator.all().stream().filter(ViewShards::mayHold).toList();
    }

    /** Rejects a compacted topic under a view's prefix, because the view would silently omit it. */
    private Optional<Item> checkViews(NewTopic topic) {
        return topic.internal()
                ? Optional.empty()
                : views.stream()
                        .filter(view -> view.covers(topic.name()))
                        .findFirst()
                        .map(view -> failed(topic, Errors.POLICY_VIOLATION, ConfigDecisions.compactionConflict(view)));
    }

    private Optional<Item> checkName(NewTopic topic) {
        try {
            Topic.validate(topic.name());
        } catch (InvalidTopicException e) {
            return Optional.of(failed(topic, Errors.INVALID_TOPIC_EXCEPTION, e.getMessage()));
        }
        if (image.topic(topic.name()).isPresent()) {
            return Optional.of(
                    failed(topic, Errors.TOPIC_ALREADY_EXISTS, "Topic '" + topic.name() + "' already exists."));
        }
        Optional<String> collision = image.topicCollidingWith(topic.name())
                .map(TopicImage::name)
                .or(() -> Optional.ofNullable(namesTaken.get(normal(topic.name()))));
        if (collision.isPresent()) {
            return Optional.of(failed(
                    topic,
                    Errors.INVALID_TOPIC_EXCEPTION,
                    "Topic '" + topic.name() + "' collides with existing topic: " + collision.get()));
        }
        if (topic.id().equals(Uuid.ZERO_UUID) || image.topic(topic.id()).isPresent() || idsTaken.contains(topic.id())) {
            return Optional.of(failed(topic, Errors.INVALID_REQUEST, "the topic id is already in use"));
        }
        return Optional.empty();
    }

    private Optional<Item> checkCounts(NewTopic topic) {
        if (topic.partitionCount() < 1 || topic.partitionCount() > Limits.MAX_PARTITIONS) {
            return Optional.of(failed(
                    topic,
                    Errors.INVALID_PARTITIONS,
                    "Number of partitions was set to an invalid value: " + topic.partitionCount()
                            + " is not between 1 and " + Limits.MAX_PARTITIONS));
        }
        if (topic.partitionCount() > 1 && StreamSettings.KEYS.stream().anyMatch(topic.configs()::containsKey)) {
            return Optional.of(failed(
                    topic,
                    Errors.INVALID_PARTITIONS,
                    "a topic with stream.* configs needs 1 partition, not " + topic.partitionCount()));
        }
        if (topic.replicationFactor() == 0 || topic.replicationFactor() < -1) {
            return Optional.of(
                    failed(topic, Errors.INVALID_REPLICATION_FACTOR, "Replication factor must be larger than 0."));
        }
        return Optional.empty();
    }

    private Optional<Item> checkLimits(NewTopic topic) {
        if (!topic.internal() && image.topicCount() + idsTaken.size() >= Limits.MAX_TOPICS) {
            return Optional.of(failed(
                    topic, Errors.POLICY_VIOLATION, "a cluster can have at most " + Limits.MAX_TOPICS + " topics"));
        }
        return limits.violation(topic.name(), 1, topic.partitionCount())
                .map(problem -> failed(topic, Errors.POLICY_VIOLATION, problem));
    }

    private Placements place(NewTopic topic, PoolImage pool) {
        int modulus = pool.shardCount();
        int any = firstShard(topic.id(), 0, modulus);
        int first = even ? spread(pool).first(any, topic.partitionCount()) : any;
        return placements.computeIfAbsent(
                ShardImage.id(pool.id(), first),
                unused -> Placements.of(new Placement(0, pool.id(), first, 1, modulus)));
    }

    private TopicSpread spread(PoolImage pool) {
        return spreads.computeIfAbsent(pool.id(), id -> {
            Map<Integer, List<Integer>> replicas = new TreeMap<>();
            for (int index = 0; index < pool.shardCount(); index++) {
                image.shard(ShardImage.id(id, index)).ifPresent(shard -> replicas.put(shard.id(), shard.target()));
            }
            for (MetadataRecord record : records) {
                if (record instanceof MetadataRecord.ShardChanged changed
                        && changed.shard().poolId() == id) {
                    replicas.put(changed.shard().id(), changed.shard().target());
                }
            }
            return new TopicSpread(List.copyOf(replicas.values()), image.metadataVersion());
        });
    }

    /** Picks the first shard by hashing the topic id and partition, so that single-partition topics spread evenly. */
    static int firstShard(Uuid id, int fromPartition, int modulus) {
        long hash =
                (id.getMostSignificantBits() * 0x9E3779B97F4A7C15L + id.getLeastSignificantBits()) * 0xD6E8FEB86659FD93L
                        + fromPartition;
        return (int) Long.remainderUnsigned(((hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L) >>> 1, modulus);
    }

    private static String normal(String name) {
        return name.replace('.', '_');
    }

    private static Item failed(NewTopic topic, Errors error, String message) {
        return Item.failed(topic.name(), error, message);
    }
}
