package io.braid.image;

import io.braid.image.acl.AclGrant;
import io.braid.image.acl.Acls;
import io.braid.image.acl.DelegationToken;
import io.braid.image.acl.DelegationTokens;
import io.braid.image.collection.TrieMap;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.ResourceConfig;
import io.braid.image.link.MirrorState;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.image.placement.ShardList;
import io.braid.image.replay.ReplayRule;
import io.braid.protocol.trie.HashTrie;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Derives an image from another by applying records. Owned by one thread; unusable after {@link #build}. Decisions are
 * validated beforehand, so a record that is inconsistent with the image is a broken invariant and causes an
 * {@link IllegalStateException}.
 */
public final class ImageBuilder {
    private final ClusterImage from;
    final TopicTableBuilder topics;

    /** The topics that this builder started with, but that remain only if a record creates them again. */
    private HeapTopics reused;

    /** The slots of {@link #reused} whose topics a record has created again. */
    private final BitSet confirmed = new BitSet();

    final HashTrie.Edit<ClusterImage.ConfigKey, ResourceConfig> configs;
    final HashTrie.Edit<Uuid, TopicImage> relocated;
    Acls acls;
    DelegationTokens delegationTokens;
    List<MirrorLink> mirrorLinks;
    Restores restores;
    Erasures erasures;
    ClusterDisks disks;
    TrieMap<Integer, ShardHistory> shardHistories;
    SchemaTable schemas;
    List<ResourceConfig> clientMetrics;
    TopicLimits topicLimits;
    PrefixRules prefixRules;
    List<String> views;

    String clusterId;
    short metadataVersion;
    long partitionCount;
    long otherBytes;
    long nextProducerId;
    PoolImage[] pools;
    ShardList[] shards;
    /** The pending edits, indexed by pool id; null for unchanged pools. */
    private ShardList.Edit[] changed = {};

    BrokerImage[] brokers;
    List<ControllerImage> controllers;

    ImageBuilder(ClusterImage from) {
        this(from, from.topics);
    }

    /** Starts from an image, with another table that holds the same topics. */
    ImageBuilder(ClusterImage from, TopicTable table) {
        this(from, from, HeapTopics.EMPTY, table);
    }

    /** See {@link ClusterImage#rebuild}. */
    static ImageBuilder reusingTopicsOf(ClusterImage image) {
        return image.hasTopicFiles()
                ? new ImageBuilder(ClusterImage.EMPTY)
                : new ImageBuilder(ClusterImage.EMPTY, image, image.topics.heap, image.topics);
    }

    private ImageBuilder(ClusterImage from, ClusterImage topicSource, HeapTopics reused, TopicTable table) {
        this.from = from;
        this.reused = reused;
        topics = new TopicTableBuilder(table);
        configs = from.configs.edit();
        acls = from.acls();
        delegationTokens = from.delegationTokens();
        mirrorLinks = from.mirrorLinks();
        restores = from.restores();
        erasures = from.erasures();
        disks = from.disks();
        shardHistories = from.shardHistories;
        schemas = from.schemas();
        clientMetrics = from.clientMetrics();
        topicLimits = from.topicLimits();
        prefixRules = from.prefixRules();
        views = topicSource.views;
        relocated = topicSource.relocated.edit();
        clusterId = from.clusterId();
        metadataVersion = from.metadataVersion();
        partitionCount = topicSource.partitionCount();
        otherBytes = from.otherBytes;
        nextProducerId = from.nextProducerId();
        pools = from.pools;
        shards = from.shards;
        brokers = from.brokers;
        controllers = from.controllers();
    }

    /** Applies records in order. */
    public ImageBuilder apply(List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            record.applyTo(this);
        }
        return this;
    }

    /** Adds the topics of a snapshot's file, after the records of its other topics. */
    public ImageBuilder addStored(StoredTopics stored) {
        removeUnconfirmed();
        reused = HeapTopics.EMPTY;
        topics.add(stored);
        partitionCount += stored.partitionsWith("");
        topicLimits = topicLimits.withTopicsOf(stored);
        return this;
    }

    /** Builds the image at {@code version}, which must not be below that of the original image. */
    public ClusterImage build(long version) {
        if (version < from.version()) {
            throw new IllegalStateException("version " + version + " is below the current version " + from.version());
        }
        finishShards();
        removeUnconfirmed();
        return new ClusterImage(this, version);
    }

    void clusterId(String id) {
        clusterId = id;
    }

    void metadataVersion(short version) {
        metadataVersion = version;
    }

    void nextProducerId(long next) {
        nextProducerId = next;
    }

    void controllers(List<ControllerImage> now) {
        controllers = now;
    }

    BrokerImage requireBroker(int id) {
        int at = find(id);
        require(at >= 0, "broker", id);
        return brokers[at];
    }

    void registerBroker(BrokerImage broker) {
        int at = find(broker.id());
        putBroker(broker.withCordoned(at >= 0 && brokers[at].cordoned()));
    }

    @SuppressWarnings("ReferenceEquality")
    void putBroker(BrokerImage broker) {
        int at = find(broker.id());
        if (at >= 0) {
            brokers = brokers == from.brokers ? brokers.clone() : brokers;
            brokers[at] = broker;
        } else {
            brokers = Arrays.copyOf(brokers, brokers.length + 1);
            brokers[brokers.length - 1] = broker;
            Arrays.sort(brokers, Comparator.comparingInt(BrokerImage::id));
        }
    }

    void removeBroker(int id) {
        brokers = Arrays.stream(brokers).filter(b -> b.id() != id).toArray(BrokerImage[]::new);
    }

    private int find(int brokerId) {
        return ClusterImage.find(brokers, brokerId);
    }

    void putPool(PoolImage pool) {
        require(pool.id() >= 0 && pool.id() < ShardImage.MAX_POOLS, "free slot for pool", pool.id());
        pools = Arrays.copyOf(pools, Math.max(pools.length, pool.id() + 1));
        require(pools[pool.id()] == null, "free slot for pool", pool.id());
        pools[pool.id()] = pool;
        shards = Arrays.copyOf(shards, pools.length);
        shards[pool.id()] = ShardList.EMPTY;
    }

    void removePool(int id) {
        require(id >= PoolImage.FIRST_SEQUENTIAL_ID && id < ShardImage.MAX_POOLS, "removable pool", id);
        pools = Arrays.copyOf(pools, Math.max(pools.length, id + 1));
        shards = Arrays.copyOf(shards, pools.length);
        pools[id] = null;
        shards[id] = null;
        if (id < changed.length) {
            changed[id] = null;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void changePool(int id, int replicationFactor, int wantedReplicationFactor, boolean uncleanElection) {
        require(id >= 0 && id < pools.length && pools[id] != null, "pool", id);
        if (pools == from.pools) {
            pools = pools.clone();
        }
        pools[id] = pools[id].with(replicationFactor, wantedReplicationFactor, uncleanElection);
    }

    void putShard(ShardImage shard) {
        int pool = shard.poolId();
        int index = ShardImage.index(shard.id());
        require(pool < pools.length && pools[pool] != null, "pool", pool);
        ShardList.Edit edit = edit(pool);
        require(index <= edit.size(), "shard before", shard.id());
        edit.put(index, shard);
    }

    private ShardList.Edit edit(int pool) {
        if (pool >= changed.length) {
            changed = Arrays.copyOf(changed, pools.length);
        }
        if (changed[pool] == null) {
            changed[pool] = shards[pool].edit();
        }
        return changed[pool];
    }

    @SuppressWarnings("ReferenceEquality")
    private void finishShards() {
        for (int pool = 0; pool < changed.length; pool++) {
            if (changed[pool] != null) {
                shards = shards == from.shards ? shards.clone() : shards;
                shards[pool] = changed[pool].done();
                if (shards[pool].size() != pools[pool].shardCount()) {
                    pools = pools == from.pools ? pools.clone() : pools;
                    pools[pool] = pools[pool].withShards(shards[pool].size());
                }
            }
        }
    }

    void addTopic(TopicImage topic) {
        if (reused.rows() > 0 && reuse(topic)) {
            return;
        }
        topics.add(topic);
        index(topic);
        partitionCount += topic.partitionCount();
        topicLimits = topicLimits.used(topic.name(), 1, topic.partitionCount());
        if (topic.isView()) {
            views = Stream.concat(views.stream(), Stream.of(topic.name()))
                    .sorted()
                    .toList();
        }
    }

    /** Returns true if an equal topic is already present. Otherwise removes the outdated topics with its id or name. */
    private boolean reuse(TopicImage topic) {
        int slot = reused.slotOf(topic.idMsb(), topic.idLsb());
        if (topic.equals(reused.topic(slot))) {
            confirmed.set(slot);
            return true;
        }
        Optional.ofNullable(topics.current().get(topic.id())).ifPresent(this::remove);
        Optional.ofNullable(topics.current().get(topic.name())).ifPresent(this::remove);
        return false;
    }

    private void removeUnconfirmed() {
        reused.forEachSlotNotIn(HeapTopics.EMPTY, slot -> {
            TopicImage old = confirmed.get(slot) ? null : reused.topic(slot);
            if (old != null && old.equals(topics.current().get(old.id()))) {
                remove(old);
            }
        });
    }

    void removeTopic(Uuid id) {
        remove(requireTopic(id));
    }

    private void remove(TopicImage topic) {
        topics.remove(topic);
        if (!topic.relocations().isEmpty()) {
            relocated.remove(topic);
        }
        partitionCount -= topic.partitionCount();
        topicLimits = topicLimits.used(topic.name(), -1, -topic.partitionCount());
        if (topic.isView()) {
            views = views.stream().filter(name -> !name.equals(topic.name())).toList();
        }
    }

    void growTopic(Uuid id, int newCount, Placements placements) {
        TopicImage topic = requireTopic(id);
        require(
                newCount > topic.partitionCount() || (newCount == topic.partitionCount() && topic.isQueueState()),
                "partition increase for topic",
                topic.name());
        replace(topic, topic.withPartitions(newCount, placements));
        partitionCount += newCount - topic.partitionCount();
        topicLimits = topicLimits.used(topic.name(), 0, newCount - topic.partitionCount());
    }

    void relocate(Uuid id, List<Relocation> changes, int nextStoredAs) {
        TopicImage topic = requireTopic(id);
        Relocations now = topic.relocations().with(changes, nextStoredAs);
        if (ReplayRule.PRUNED_RELOCATIONS.appliesAt(metadataVersion)) {
            now = now.withoutRedundant(changes, topic.placements());
        }
        replace(topic, topic.withRelocations(now));
    }

    private void replace(TopicImage old, TopicImage now) {
        topics.replace(old, now);
        index(now);
    }

    private void index(TopicImage topic) {
        if (!topic.relocations().isEmpty()) {
            relocated.put(topic);
        }
    }

    void configureTopic(Uuid id, Configs now) {
        TopicImage topic = requireTopic(id);
        replace(topic, topic.withConfigs(now));
    }

    void putConfig(ResourceConfig config) {
        if (config.is(ConfigResourceType.PREFIX_QUOTAS)) {
            topicLimits = topicLimits.with(
                    config.name(), config.configs(), topics.current().parts());
        } else if (config.is(ConfigResourceType.PREFIX_RULE)) {
            prefixRules = prefixRules.with(config.name(), config.configs());
        } else if (config.is(ConfigResourceType.CLIENT_METRICS)) {
            clientMetrics = Stream.concat(
                            clientMetrics.stream().filter(other -> !other.name().equals(config.name())),
                            config.configs().isEmpty() ? Stream.empty() : Stream.of(config))
                    .sorted(Comparator.comparing(ResourceConfig::name))
                    .toList();
        }
        ResourceConfig before = configs.get(new ClusterImage.ConfigKey(config.type(), config.name()));
        otherBytes += Footprint.ofResource(config.name(), config.configs())
                - (before == null ? 0 : Footprint.ofResource(before.name(), before.configs()));
        if (config.configs().isEmpty()) {
            configs.remove(config);
        } else {
            configs.put(config);
        }
    }

    void putAcls(AclGrant grant) {
        otherBytes += Footprint.of(grant) - Footprint.of(acls.grant(grant.principal(), grant.pattern()));
        acls = acls.with(grant);
    }

    void putDelegationToken(DelegationToken token) {
        delegationTokens.get(token.id()).ifPresent(old -> removeDelegationToken(old.id()));
        otherBytes += Footprint.of(token);
        delegationTokens = delegationTokens.with(token);
    }

    void removeDelegationToken(String id) {
        Optional<DelegationToken> token = delegationTokens.get(id);
        require(token.isPresent(), "delegation token", id);
        otherBytes -= Footprint.of(token.get());
        delegationTokens = delegationTokens.without(token.get());
    }

    void putMirrorLink(MirrorLink link) {
        removeMirrorLink(link.id());
        otherBytes += Footprint.of(link);
        mirrorLinks = Stream.concat(mirrorLinks.stream(), Stream.of(link))
                .sorted(Comparator.comparing(MirrorLink::name))
                .toList();
    }

    void removeMirrorLink(Uuid id) {
        otherBytes -= mirrorLinks.stream()
                .filter(link -> link.id().equals(id))
                .mapToLong(Footprint::of)
                .sum();
        mirrorLinks = mirrorLinks.stream().filter(link -> !link.id().equals(id)).toList();
    }

    void putRestore(Restore restore) {
        restores = restores.with(restore, metadataVersion, topics.current());
    }

    void changeErasures(UnaryOperator<Erasures> change) {
        erasures = change.apply(erasures);
    }

    void disks(ClusterDisks now) {
        disks = now;
    }

    void putShardHistory(ShardHistory history) {
        int id = history.shardId();
        shardHistories = shardHistories.with(id, history.equals(ShardHistory.none(id)) ? null : history);
    }

    void changeSchemas(SchemaRecord change) {
        schemas = schemas.apply(change);
    }

    void setTopicMirror(Uuid id, TopicMirror now) {
        TopicImage topic = requireTopic(id);
        replace(topic, topic.withMirror(now));
    }

    /** Leaves the index of relocated topics alone, because the partitions of mirrored topics never move. */
    void setMirrorStates(Uuid linkId, String prefix, MirrorState state) {
        topics.replaceMirrors(
                prefix,
                shape -> shape.mirror()
                        .filter(mirror ->
                                shape.isMirrored() && mirror.linkId().equals(linkId) && mirror.state() != state)
                        .map(mirror -> mirror.withState(state)));
    }

    private TopicImage requireTopic(Uuid id) {
        TopicImage topic = topics.current().read(id);
        require(topic != null, "topic", id);
        return topic;
    }

    static void require(boolean holds, String description, Object which) {
        if (!holds) {
            throw new IllegalStateException(
                    "metadata record is inconsistent with the image: no " + description + " " + which);
        }
    }
}
