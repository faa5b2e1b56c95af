package io.braid.image;

import io.braid.image.acl.Acls;
import io.braid.image.acl.DelegationTokens;
import io.braid.image.collection.TopicHashes;
import io.braid.image.collection.TrieMap;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.ResourceConfig;
import io.braid.image.config.TopicScope;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import io.braid.image.placement.ShardList;
import io.braid.protocol.trie.HashTrie;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The cluster metadata at one version. Immutable, with structural sharing: a derived image shares everything that did
 * not change. Safe to read from any thread, but topics may be {@linkplain #hasTopicFiles in files}.
 */
public final class ClusterImage {

    /** The initial image of a broker or controller. */
    public static final ClusterImage EMPTY = new ClusterImage();

    final TopicTable topics;
    final HashTrie<ConfigKey, ResourceConfig> configs;
    /** Indexed by pool id; null for unused ids. */
    final PoolImage[] pools;
    /** Indexed by pool id, then by the shard's index in the pool. */
    final ShardList[] shards;
    /** Sorted by id. */
    final BrokerImage[] brokers;

    private final Acls acls;
    private final DelegationTokens delegationTokens;
    private final List<MirrorLink> mirrorLinks;
    private final Restores restores;
    private final Erasures erasures;
    private final ClusterDisks disks;
    /** By shard id; omits the shards without a history. */
    final TrieMap<Integer, ShardHistory> shardHistories;

    private final SchemaTable schemas;
    /** Derived from configs. */
    private final List<ResourceConfig> clientMetrics;
    /** Derived from configs and topics. */
    private final TopicLimits topicLimits;
    /** Derived from configs. */
    private final PrefixRules prefixRules;
    /** The sorted names of the topics that are views. */
    final List<String> views;
    /** The topics that have exceptions to their placement. */
    final HashTrie<Uuid, TopicImage> relocated;

    private final List<ControllerImage> controllers;
    private final long version;
    private final String clusterId;
    private final short metadataVersion;
    private final long partitionCount;

    /** The footprint of everything except topics, schemas and erasures. */
    final long otherBytes;

    private final long nextProducerId;

    private ClusterImage() {
        version = 0;
        clusterId = "";
        metadataVersion = (short) 0;
        topics = TopicTable.EMPTY;
        configs = HashTrie.empty(new ConfigKeys());
        acls = Acls.EMPTY;
        delegationTokens = DelegationTokens.NONE;
        mirrorLinks = List.of();
        restores = Restores.NONE;
        erasures = Erasures.NONE;
        disks = ClusterDisks.NONE;
        shardHistories = TrieMap.empty();
        schemas = SchemaTable.EMPTY;
        clientMetrics = List.of();
        topicLimits = TopicLimits.NONE;
        prefixRules = PrefixRules.NONE;
        views = List.of();
        relocated = HashTrie.empty(new TopicIdKeys());
        partitionCount = 0;
        otherBytes = 0;
        nextProducerId = 0;
        pools = new PoolImage[0];
        shards = new ShardList[0];
        brokers = new BrokerImage[0];
        controllers = List.of();
    }

    /** Takes over the state of a builder, which must not be used afterward. */
    ClusterImage(ImageBuilder built, long version) {
        this.version = version;
        clusterId = built.clusterId;
        metadataVersion = built.metadataVersion;
        topics = built.topics.build();
        configs = built.configs.done();
        acls = built.acls;
        delegationTokens = built.delegationTokens;
        mirrorLinks = built.mirrorLinks;
        restores = built.restores;
        erasures = built.erasures;
        disks = built.disks;
        shardHistories = built.shardHistories;
        schemas = built.schemas;
        clientMetrics = built.clientMetrics;
        topicLimits = built.topicLimits;
        prefixRules = built.prefixRules;
        views = built.views;
        relocated = built.relocated.done();
        partitionCount = built.partitionCount;
        otherBytes = built.otherBytes;
        nextProducerId = built.nextProducerId;
        pools = built.pools;
        shards = built.shards;
        brokers = built.brokers;
        controllers = built.controllers;
    }

    /** Applies the records and returns the image at {@code toVersion}. */
    public ClusterImage apply(long toVersion, List<MetadataRecord> records) {
        return new ImageBuilder(this).apply(records).build(toVersion);
    }

    /** Returns a builder for applying many batches of records in one step. */
    public ImageBuilder edit() {
        return new ImageBuilder(this);
    }

    /**
     * Returns a builder for the records of a snapshot. The result equals that of a builder from {@link #EMPTY}, but shares
     * its unchanged topics with this image, so a node that catches up does not hold all topics twice.
     */
    public ImageBuilder rebuild() {
        return ImageBuilder.reusingTopicsOf(this);
    }

    /** Returns the Raft index of the last command that changed anything, or 0 for {@link #EMPTY}. */
    public long version() {
        return version;
    }

    /** Returns the cluster id, or "" until the cluster is created. */
    public String clusterId() {
        return clusterId;
    }

    /** Returns the finalized {@code metadata.version}, or 0 until the cluster is created. */
    public short metadataVersion() {
        return metadataVersion;
    }

    public Optional<TopicImage> topic(String name) {
        // Handlers look up a name once per partition, so hashing a very long one would stall their thread.
        return name.length() > TopicHashes.MAX_NAME_LENGTH ? Optional.empty() : Optional.ofNullable(topics.get(name));
    }

    public Optional<TopicImage> topic(Uuid id) {
        return Optional.ofNullable(topics.get(id));
    }

    /**
     * Looks up many topics in one interleaved pass, which is faster per topic than {@link #topic(Uuid)} in a very large
     * image.
     *
     * @param found receives each topic, or null if it does not exist
     */
    public void topics(Uuid[] ids, int count, TopicImage[] found) {
        topics.getAll(ids, count, found);
    }

    /**
     * Returns a topic whose name is equal to the given one when '.' and '_' are treated as the same character. Kafka
     * rejects such names because they collide in metric names.
     */
    public Optional<TopicImage> topicCollidingWith(String name) {
        return Optional.ofNullable(topics.collidingWith(name));
    }

    /** Returns whether a topic exists. Unlike {@link #topic(Uuid)}, a pass over many topics displaces nothing from the cache. */
    public boolean hasTopic(Uuid id) {
        return topics.read(id) != null;
    }

    /** Looks up a topic without caching it, so that a background scan does not evict the topics in use. */
    public Optional<TopicImage> peekTopic(Uuid id) {
        return isTopicInMemory(id) ? topic(id) : Optional.ofNullable(topics.read(id));
    }

    /** Returns whether some topics are in files, so that lookups and listings may wait for the disk. */
    public boolean hasTopicFiles() {
        return topics.files.size > 0;
    }

    /** Returns whether {@link #topic(String)} would read no file. A lookup makes this true for a while, even for an unknown name. */
    public boolean isTopicInMemory(String name) {
        return topics.isInMemory(name);
    }

    public boolean isTopicInMemory(Uuid id) {
        return topics.isInMemory(id);
    }

    /** Returns the topics that are in files. Unlike the rest of the image, this differs between nodes. */
    public List<StoredTopics> storedTopics() {
        return topics.files.parts;
    }

    /** Returns the topics that are not in files, in name order. The list creates each element on access. */
    public List<TopicImage> heapTopics() {
        return TopicRange.of(List.of(topics.heap), "", "", TopicCursor::topic);
    }

    /** Returns the names of {@link #heapTopics}, which include all mirrored topics and views. */
    public List<String> heapTopicNames() {
        return TopicRange.of(List.of(topics.heap), "", "", TopicCursor::name);
    }

    ClusterImage withTopics(TopicTable equal) {
        return new ImageBuilder(this, equal).build(version);
    }

    public int topicCount() {
        return topics.size();
    }

    /** Returns the total partition count of all topics. */
    public long partitionCount() {
        return partitionCount;
    }

    /** Returns the estimated heap usage of all topics, configs, ACLs, delegation tokens, schemas and erasures, in bytes. */
    public long footprint() {
        return Footprint.of(topics.shapes) + otherBytes + schemas.bytes() + erasures.bytes();
    }

    /** Visits every topic in name order. */
    public void forEachTopic(Consumer<TopicImage> action) {
        topicsWithPrefix("").forEach(action);
    }

    /**
     * Returns the topics with a prefix in name order, at the cost of a binary search. The list creates each element on
     * access; a copy of it needs over 100 bytes per topic.
     */
    public List<TopicImage> topicsWithPrefix(String prefix) {
        return topics.range(prefix, "", TopicCursor::topic);
    }

    /**
     * Like {@link #topicsWithPrefix}, but returns only the names.
     *
     * @param first the lowest name to include, or "" for all
     */
    public List<String> topicNames(String prefix, String first) {
        return topics.range(prefix, first, TopicCursor::name);
    }

    /**
     * Returns the shape of each topic with the prefix: an object that equals the topic except for its id and name. Reading
     * the list allocates nothing.
     */
    public List<TopicImage> topicShapes(String prefix) {
        return topics.range(prefix, "", cursor -> cursor.shape);
    }

    /** Like {@link #topicsWithPrefix}, but returns the topics of a scope whose names sort after {@code after}. */
    public List<TopicImage> topicsAfter(TopicScope scope, String after) {
        return scope.prefixed()
                ? topics.range(scope.name(), after + Character.MIN_VALUE, TopicCursor::topic)
                : topic(scope.name()).filter(topic -> topic.name().compareTo(after) > 0).stream()
                        .toList();
    }

    /**
     * Returns the first topic with the prefix, in name order, that passes the test. The test must ignore a topic's id and
     * name, because it runs only once for all topics that are otherwise equal.
     */
    public Optional<TopicImage> firstTopicWithShape(String prefix, Predicate<TopicImage> test) {
        return Optional.ofNullable(topics.firstWithShape(prefix, test));
    }

    /** Visits one topic for all that are equal apart from their ids and names, which the action must ignore. */
    public void forEachTopicShape(Consumer<TopicImage> action) {
        topics.shapes.uses().forEach(use -> action.accept(use.shape()));
    }

    /** Sums a value over all topics. The function runs once per shape, so it must ignore a topic's id and name. */
    public long sumOverTopics(ToLongFunction<TopicImage> value) {
        long[] sum = {0};
        topics.shapes.uses().forEach(use -> sum[0] += use.topics() * value.applyAsLong(use.shape()));
        return sum[0];
    }

    /** Like {@link #forEachTopicShape}, with the number of topics that have each shape. */
    public void countTopicShapes(ObjIntConsumer<TopicImage> action) {
        topics.shapes.uses().forEach(use -> action.accept(use.shape(), use.topics()));
    }

    /** Returns all topics that pass a test like that of {@link #firstTopicWithShape}, in name order. */
    public Stream<TopicImage> topicsWithShape(Predicate<TopicImage> test) {
        return topics.withShape(test);
    }

    /** Like {@link #firstTopicWithShape}, but returns whether a scope has such a topic. */
    public boolean hasTopicWithShape(TopicScope scope, Predicate<TopicImage> test) {
        return (scope.prefixed()
                        ? firstTopicWithShape(scope.name(), test)
                        : topic(scope.name()).filter(test))
                .isPresent();
    }

    public Optional<ShardImage> shard(int id) {
        int pool = ShardImage.poolId(id);
        int index = ShardImage.index(id);
        return pool < shards.length && shards[pool] != null && index < shards[pool].size()
                ? Optional.of(shards[pool].get(index))
                : Optional.empty();
    }

    /** Returns the shard of a partition. A topic's shards exist as long as the topic does. */
    public ShardImage shardOf(TopicImage topic, int partition) {
        int id = topic.shardOf(partition);
        return shards[ShardImage.poolId(id)].get(ShardImage.index(id));
    }

    /** Returns all shards in id order, without copying them. */
    public List<ShardImage> shards() {
        return new AllShards(shards);
    }

    public Optional<PoolImage> pool(int id) {
        return id >= 0 && id < pools.length ? Optional.ofNullable(pools[id]) : Optional.empty();
    }

    /** Returns the id for another pool. Ids are never reused, so the files of a removed shard match no later shard. */
    public int nextPoolId() {
        return Math.max(PoolImage.FIRST_SEQUENTIAL_ID, pools.length);
    }

    /** Returns whether a shard has been removed. Any other shard that is missing may be newer than this image. */
    public boolean wasRemoved(int shardId) {
        int pool = ShardImage.poolId(shardId);
        return pool >= PoolImage.FIRST_SEQUENTIAL_ID && pool < pools.length && pools[pool] == null;
    }

    /** Returns the replication factor of a partition once any move has completed. */
    public int replicationFactor(TopicImage topic, int partition) {
        return pools[ShardImage.poolId(topic.relocation(partition).destination())].replicationFactor();
    }

    /** Returns all pools in id order. */
    public List<PoolImage> pools() {
        return Arrays.stream(pools).filter(Objects::nonNull).toList();
    }

    public Optional<BrokerImage> broker(int id) {
        int at = find(brokers, id);
        return at >= 0 ? Optional.of(brokers[at]) : Optional.empty();
    }

    /** Returns the index of a broker in an array sorted by id, or a negative value if it is absent. */
    static int find(BrokerImage[] brokers, int id) {
        int low = 0;
        int high = brokers.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int there = brokers[middle].id();
            if (there == id) {
                return middle;
            }
            if (there < id) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -1;
    }

    /** Returns all registered brokers in id order, including fenced ones. */
    public Collection<BrokerImage> brokers() {
        return Collections.unmodifiableList(Arrays.asList(brokers));
    }

    /** Returns the ids of the brokers that are not fenced, in ascending order. */
    public List<Integer> runningBrokerIds() {
        return Arrays.stream(brokers)
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .toList();
    }

    /** Returns the controllers in node id order. Empty until the first leader of a multi-node quorum records them. */
    public List<ControllerImage> controllers() {
        return controllers;
    }

    public Optional<ControllerImage> controller(int nodeId) {
        return controllers.stream().filter(c -> c.nodeId() == nodeId).findFirst();
    }

    /** Returns the configs set on a resource, or an empty map if there are none or the resource does not exist. */
    public Map<String, String> config(ConfigResourceType type, String name) {
        return config(type.id(), name);
    }

    /** Returns the configs of a resource whose type is a number from a request or a command. */
    public Map<String, String> config(byte resourceType, String name) {
        if (resourceType == ConfigResourceType.TOPIC.id()) {
            TopicImage topic = topics.get(name);
            return topic == null ? Configs.EMPTY : topic.configs();
        }
        ResourceConfig config = configs.get(new ConfigKey(resourceType, name));
        return config == null ? Configs.EMPTY : config.configs();
    }

    /** Visits every resource that has configs, except topics. */
    public void forEachConfig(Consumer<ResourceConfig> action) {
        configs.forEach(action);
    }

    public ClusterDisks disks() {
        return disks;
    }

    public ShardHistory shardHistory(int shardId) {
        ShardHistory history = shardHistories.get(shardId);
        return history == null ? ShardHistory.none(shardId) : history;
    }

    /** Returns the histories that are not empty, in the order of their shard ids. */
    public List<ShardHistory> shardHistories() {
        return shardHistories.sorted(Comparator.comparingInt(ShardHistory::shardId));
    }

    public Acls acls() {
        return acls;
    }

    public DelegationTokens delegationTokens() {
        return delegationTokens;
    }

    /** Returns the mirror links in name order. Images share the list until a link changes. */
    public List<MirrorLink> mirrorLinks() {
        return mirrorLinks;
    }

    public Optional<MirrorLink> mirrorLink(String name) {
        return mirrorLinks.stream().filter(link -> link.name().equals(name)).findFirst();
    }

    public Optional<MirrorLink> mirrorLink(Uuid id) {
        return mirrorLinks.stream().filter(link -> link.id().equals(id)).findFirst();
    }

    public Restores restores() {
        return restores;
    }

    /** Returns the erasures. Images share the object until one changes. */
    public Erasures erasures() {
        return erasures;
    }

    public SchemaTable schemas() {
        return schemas;
    }

    /** Returns the client metrics subscriptions in name order. Images share the list until a subscription changes. */
    public List<ResourceConfig> clientMetrics() {
        return clientMetrics;
    }

    /** Returns the limits and current usage of topic prefixes. */
    public TopicLimits topicLimits() {
        return topicLimits;
    }

    public PrefixRules prefixRules() {
        return prefixRules;
    }

    /** Returns the topic's own configs merged over those from prefix rules. Excludes defaults. */
    public Configs settings(TopicImage topic) {
        return prefixRules.settings(topic);
    }

    public boolean hasViews() {
        return !views.isEmpty();
    }

    /** Returns the views in name order. */
    public List<ViewImage> views() {
        return views.stream().map(topics::get).map(ViewImage::new).toList();
    }

    /** Returns the first view in name order that covers a topic. */
    public Optional<ViewImage> viewCovering(String topicName) {
        return views().stream().filter(view -> view.covers(topicName)).findFirst();
    }

    /** Returns the topics that have exceptions to their placement, at a cost independent of the other topics. */
    public List<TopicImage> relocatedTopics() {
        List<TopicImage> all = new ArrayList<>(relocated.size());
        relocated.forEach(all::add);
        return all;
    }

    /** Returns whether an operator has chosen a shard's replicas, so balancing must leave it and its partitions alone. */
    public boolean isPinned(int shardId) {
        return pool(ShardImage.poolId(shardId))
                .filter(pool -> pool.poolClass() == PoolClass.PINNED)
                .isPresent();
    }

    /** Returns the first unallocated producer id. */
    public long nextProducerId() {
        return nextProducerId;
    }

    /**
     * Returns the changes since an earlier image of the same cluster. If this image derives from that one, the cost is
     * proportional to the changes.
     */
    public ImageChanges changesSince(ClusterImage before) {
        return ImageChanges.between(before, this);
    }

    /** Like {@link #changesSince}, but returns empty if the result requires reading all topic files. */
    public Optional<ImageChanges> recentChangesSince(ClusterImage before) {
        boolean onHeap = !hasTopicFiles() && !before.hasTopicFiles();
        return onHeap || topics.journal.stepsSince(before.topics.journal).isPresent()
                ? Optional.of(changesSince(before))
                : Optional.empty();
    }

    /** Compares all contents, including the version, which requires a full traversal. */
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof ClusterImage that
                        && version == that.version
                        && clusterId.equals(that.clusterId)
                        && metadataVersion == that.metadataVersion
                        && partitionCount == that.partitionCount
                        && footprint() == that.footprint()
                        && nextProducerId == that.nextProducerId
                        && Arrays.equals(pools, that.pools)
                        && Arrays.equals(shards, that.shards)
                        && Arrays.equals(brokers, that.brokers)
                        && controllers.equals(that.controllers)
                        && acls.equals(that.acls)
                        && delegationTokens.equals(that.delegationTokens)
                        && mirrorLinks.equals(that.mirrorLinks)
                        && restores.all().equals(that.restores.all())
                        && schemas.equals(that.schemas)
                        && erasures.sameAs(that.erasures)
                        && disks.equals(that.disks)
                        && shardHistories.sameAs(that.shardHistories)
                        && topics.sameAs(that.topics)
                        && configs.sameAs(that.configs));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    @Override
    public String toString() {
        return "ClusterImage(version=" + version + " cluster=" + clusterId + " topics=" + topics.size() + " partitions="
                + partitionCount + " brokers=" + brokers.length + ")";
    }

    /** The concatenated shards of all pools. */
    private static final class AllShards extends AbstractList<ShardImage> implements RandomAccess {
        private final ShardList[] pools;
        private final int size;

        AllShards(ShardList[] byId) {
            this.pools = Arrays.stream(byId).filter(Objects::nonNull).toArray(ShardList[]::new);
            int count = 0;
            for (ShardList pool : pools) {
                count += pool.size();
            }
            this.size = count;
        }

        @Override
        public ShardImage get(int index) {
            int left = index;
            for (ShardList pool : pools) {
                if (left < pool.size()) {
                    return pool.get(left);
                }
                left -= pool.size();
            }
            throw new IndexOutOfBoundsException(index);
        }

        @Override
        public int size() {
            return size;
        }
    }

    record ConfigKey(byte type, String name) {}

    private static final class ConfigKeys implements HashTrie.Keys<ConfigKey, ResourceConfig> {
        @Override
        public int hash(ConfigKey key) {
            return TopicHashes.ofName(key.name) + key.type;
        }

        @Override
        public int hashOf(ResourceConfig element) {
            return TopicHashes.ofName(element.name()) + element.type();
        }

        @Override
        public boolean matches(ResourceConfig element, ConfigKey key) {
            return element.type() == key.type && element.name().equals(key.name);
        }

        @Override
        public boolean sameKey(ResourceConfig a, ResourceConfig b) {
            return a.type() == b.type() && a.name().equals(b.name());
        }
    }
}
