package io.braid.image;

import io.braid.protocol.trie.HashTrie;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * The cluster metadata at one version. Immutable, with structural sharing: a derived image shares everything that did
 * not change, and a single-partition topic costs about 220 bytes in total. Safe to read from any thread.
 */
public final class ClusterImage {
    private static final int MAX_TOPIC_NAME_LENGTH = 249;

    /** The initial image of a broker or controller. */
    public static final ClusterImage EMPTY = new ClusterImage(
            0,
            "",
            (short) 0,
            HashTrie.empty(new NameKeys()),
            HashTrie.empty(new IdKeys()),
            HashTrie.empty(new ConfigKeys()),
            Acls.EMPTY,
            TopicLimits.NONE,
            PrefixRules.NONE,
            List.of(),
            0,
            0,
            0,
            new PoolImage[0],
            new ShardList[0],
            new BrokerImage[0],
            List.of(),
            Interned.empty(),
            Interned.empty());

    /** Kafka's id for topics in {@code ConfigResource.Type}. */
    public static final byte TOPIC_RESOURCE = 2;
    /** Kafka's id for brokers in {@code ConfigResource.Type}. The name "" denotes the cluster-wide default. */
    public static final byte BROKER_RESOURCE = 4;
    /** The Braid-specific resource type for limits on topics that share a prefix. The name is the prefix. */
    public static final byte TOPIC_PREFIX_RESOURCE = 101;
    /** The Braid-specific resource type for prefix rules. The name is the prefix. */
    public static final byte PREFIX_RULE_RESOURCE = 102;

    final HashTrie<String, TopicImage> byName;
    final HashTrie<Uuid, TopicImage> byId;
    final HashTrie<ConfigKey, ResourceConfig> configs;
    /** Indexed by pool id; null for unused ids. */
    final PoolImage[] pools;
    /** Indexed by pool id, then by the shard's index in the pool. */
    final ShardList[] shards;
    /** Sorted by id. */
    final BrokerImage[] brokers;

    final Interned<Placements> knownPlacements;
    final Interned<Configs> knownConfigs;
    private final Acls acls;
    /** Derived from configs and topics. */
    private final TopicLimits topicLimits;
    /** Derived from configs. */
    private final PrefixRules prefixRules;
    /** The sorted names of the topics that are views. */
    final List<String> views;

    private final List<ControllerImage> controllers;
    private final long version;
    private final String clusterId;
    private final short metadataVersion;
    private final long partitionCount;
    private final long footprint;
    private final long nextProducerId;

    ClusterImage(
            long version,
            String clusterId,
            short metadataVersion,
            HashTrie<String, TopicImage> byName,
            HashTrie<Uuid, TopicImage> byId,
            HashTrie<ConfigKey, ResourceConfig> configs,
            Acls acls,
            TopicLimits topicLimits,
            PrefixRules prefixRules,
            List<String> views,
            long partitionCount,
            long footprint,
            long nextProducerId,
            PoolImage[] pools,
            ShardList[] shards,
            BrokerImage[] brokers,
            List<ControllerImage> controllers,
            Interned<Placements> knownPlacements,
            Interned<Configs> knownConfigs) {
        this.version = version;
        this.clusterId = clusterId;
        this.metadataVersion = metadataVersion;
        this.byName = byName;
        this.byId = byId;
        this.configs = configs;
        this.acls = acls;
        this.topicLimits = topicLimits;
        this.prefixRules = prefixRules;
        this.views = views;
        this.partitionCount = partitionCount;
        this.footprint = footprint;
        this.nextProducerId = nextProducerId;
        this.pools = pools;
        this.shards = shards;
        this.brokers = brokers;
        this.controllers = controllers;
        this.knownPlacements = knownPlacements;
        this.knownConfigs = knownConfigs;
    }

    /** Applies the records and returns the image at {@code toVersion}. */
    public ClusterImage apply(long toVersion, List<MetadataRecord> records) {
        return new ImageBuilder(this).apply(records).build(toVersion);
    }

    /** Returns a builder for applying many batches of records in one step, such as those of a snapshot. */
    public ImageBuilder edit() {
        return new ImageBuilder(this);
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
        return name.length() > MAX_TOPIC_NAME_LENGTH ? Optional.empty() : Optional.ofNullable(byName.get(name));
    }

    public Optional<TopicImage> topic(Uuid id) {
        return Optional.ofNullable(byId.get(id));
    }

    /**
     * Looks up many topics in one interleaved pass, which is faster per topic than {@link #topic(Uuid)} in a very large
     * image.
     *
     * @param found receives each topic, or null if it does not exist
     */
    public void topics(Uuid[] ids, int count, TopicImage[] found) {
        Object[] elements = new Object[count];
        byId.getAll(ids, count, elements);
        for (int i = 0; i < count; i++) {
            found[i] = (TopicImage) elements[i];
        }
    }

    /**
     * Returns a topic whose name is equal to the given one when '.' and '_' are treated as the same character. Kafka
     * rejects such names because they collide in metric names.
     */
    public Optional<TopicImage> topicCollidingWith(String name) {
        return Optional.ofNullable(byName.find(NameKeys.hashName(name), t -> NameKeys.collide(t.name(), name)));
    }

    public int topicCount() {
        return byId.size();
    }

    /** Returns the total partition count of all topics. */
    public long partitionCount() {
        return partitionCount;
    }

    /** Returns the estimated heap usage of all topics, configs and ACLs, in bytes. */
    public long footprint() {
        return footprint;
    }

    /** Visits every topic. The order is unspecified, but the same for equal images. */
    public void forEachTopic(Consumer<TopicImage> action) {
        byName.forEach(action);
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

    /** Returns the controllers in node id order. Empty until the first leader of a multi-node quorum records them. */
    public List<ControllerImage> controllers() {
        return controllers;
    }

    public Optional<ControllerImage> controller(int nodeId) {
        return controllers.stream().filter(c -> c.nodeId() == nodeId).findFirst();
    }

    /**
     * Returns the configs set on a resource, or an empty map if there are none or the resource does not exist.
     *
     * @param resourceType as in Kafka's {@code ConfigResource.Type}
     */
    public Map<String, String> config(byte resourceType, String name) {
        if (resourceType == TOPIC_RESOURCE) {
            TopicImage topic = byName.get(name);
            return topic == null ? Configs.EMPTY : topic.configs();
        }
        ResourceConfig config = configs.get(new ConfigKey(resourceType, name));
        return config == null ? Configs.EMPTY : config.configs();
    }

    /** Visits every resource that has configs, except topics. */
    public void forEachConfig(Consumer<ResourceConfig> action) {
        configs.forEach(action);
    }

    public Acls acls() {
        return acls;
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

    /** Returns the views in name order. */
    public List<TopicImage> views() {
        return views.stream().map(byName::get).toList();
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

    /** Compares all contents, including the version, which requires a full traversal. */
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof ClusterImage that
                        && version == that.version
                        && clusterId.equals(that.clusterId)
                        && metadataVersion == that.metadataVersion
                        && partitionCount == that.partitionCount
                        && footprint == that.footprint
                        && nextProducerId == that.nextProducerId
                        && Arrays.equals(pools, that.pools)
                        && Arrays.equals(shards, that.shards)
                        && Arrays.equals(brokers, that.brokers)
                        && controllers.equals(that.controllers)
                        && acls.equals(that.acls)
                        && byName.sameAs(that.byName)
                        && byId.sameAs(that.byId)
                        && configs.sameAs(that.configs));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(version);
    }

    @Override
    public String toString() {
        return "ClusterImage(version=" + version + " cluster=" + clusterId + " topics=" + byId.size() + " partitions="
                + partitionCount + " brokers=" + brokers.length + ")";
    }

    /** The concatenated shards of all pools. */
    private static final class AllShards extends AbstractList<ShardImage> implements RandomAccess {
        private final ShardList[] pools;
        private final int size;

        AllShards(ShardList[] pools) {
            this.pools = pools;
            int count = 0;
            for (ShardList pool : pools) {
                count += pool == null ? 0 : pool.size();
            }
            this.size = count;
        }

        @Override
        public ShardImage get(int index) {
            int left = index;
            for (ShardList pool : pools) {
                if (pool != null && left < pool.size()) {
                    return pool.get(left);
                }
                left -= pool == null ? 0 : pool.size();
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
            return NameKeys.hashName(key.name) + key.type;
        }

        @Override
        public int hashOf(ResourceConfig element) {
            return NameKeys.hashName(element.name()) + element.type();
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

    private static final class IdKeys implements HashTrie.Keys<Uuid, TopicImage> {
        @Override
        public int hash(Uuid key) {
            return hash(key.getMostSignificantBits(), key.getLeastSignificantBits());
        }

        @Override
        public int hashOf(TopicImage element) {
            return hash(element.idMsb(), element.idLsb());
        }

        @Override
        public boolean matches(TopicImage element, Uuid key) {
            return element.idMsb() == key.getMostSignificantBits() && element.idLsb() == key.getLeastSignificantBits();
        }

        @Override
        public boolean sameKey(TopicImage a, TopicImage b) {
            return a.idMsb() == b.idMsb() && a.idLsb() == b.idLsb();
        }

        private static int hash(long msb, long lsb) {
            return NameKeys.fold(msb * 0x9E3779B97F4A7C15L ^ lsb);
        }
    }

    /** Hashes '.' and '_' alike, so that names that collide in Kafka's sense share a slot. */
    private static final class NameKeys implements HashTrie.Keys<String, TopicImage> {
        private static final int MAX_HASHED_LENGTH = 249;

        @Override
        public int hash(String key) {
            return hashName(key);
        }

        @Override
        public int hashOf(TopicImage element) {
            return hashName(element.name());
        }

        @Override
        public boolean matches(TopicImage element, String key) {
            return element.name().equals(key);
        }

        @Override
        public boolean sameKey(TopicImage a, TopicImage b) {
            return a.name().equals(b.name());
        }

        static int hashName(String name) {
            long hash = 0;
            // No topic has a longer name, but a request can repeat the lookup of a 32 KB name for each of its
            // partitions.
            for (int i = 0; i < Math.min(name.length(), MAX_HASHED_LENGTH); i++) {
                hash = (hash ^ normal(name.charAt(i))) * 0x100000001B3L + 0x9E3779B97F4A7C15L;
            }
            return fold(hash);
        }

        static int fold(long hash) {
            long mixed = (hash ^ (hash >>> 32)) * 0xD6E8FEB86659FD93L;
            return (int) (mixed >>> 32);
        }

        static boolean collide(String a, String b) {
            if (a.length() != b.length()) {
                return false;
            }
            for (int i = 0; i < a.length(); i++) {
                if (normal(a.charAt(i)) != normal(b.charAt(i))) {
                    return false;
                }
            }
            return true;
        }

        private static char normal(char c) {
            return c == '.' ? '_' : c;
        }
    }
}
