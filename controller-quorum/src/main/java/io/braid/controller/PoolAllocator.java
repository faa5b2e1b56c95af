package io.braid.controller;

import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.PoolImage;
import io.braid.image.placement.ShardImage;
import io.braid.image.replay.ReplayRule;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Finds, creates and grows the pools that one command needs. A replication factor may be {@link NewTopic#DEFAULT_COUNT}. */
final class PoolAllocator {
    private final ClusterImage image;
    private final PoolPolicy policy;
    private final List<MetadataRecord> records;
    /** Whether {@code metadata.version} enables even placement. */
    private final boolean even;

    private final List<BrokerImage> running;
    /** The brokers that may receive replicas, including fenced ones. */
    private final List<BrokerImage> registered;

    private final List<PoolImage> existing;
    /** The pools that this command created or grew. */
    private final Map<Integer, PoolImage> changedPools = new TreeMap<>();

    private int nextId;
    /** Null until the command has a replica list. */
    private PinnedShards pinned;

    /** @param records receives the changes */
    PoolAllocator(ClusterImage image, PoolPolicy policy, List<MetadataRecord> records) {
        this.image = image;
        this.policy = policy;
        this.records = records;
        this.even = ReplayRule.EVEN_PLACEMENT.appliesAt(image.metadataVersion());
        this.running =
                image.brokers().stream().filter(BrokerImage::acceptsReplicas).toList();
        this.registered = even
                ? image.brokers().stream().filter(broker -> !broker.cordoned()).toList()
                : running;
        this.existing = image.pools();
        this.nextId = image.nextPoolId();
    }

    PinnedShards pinned() {
        if (pinned == null) {
            pinned = new PinnedShards(image, this, policy.maxPinnedShards());
        }
        return pinned;
    }

    int nextId() {
        return nextId;
    }

    /** Creates a pool with one shard, and returns the id of the shard. */
    int createPinned(List<Integer> replicas) {
        int id = nextId++;
        List<Integer> inSync = replicas.stream()
                .filter(broker -> !image.broker(broker).orElseThrow().fenced())
                .toList();
        records.add(new MetadataRecord.PoolCreated(id, PoolClass.PINNED, replicas.size(), false));
        records.add(new MetadataRecord.ShardChanged(PoolGrowth.newShard(id, 0, replicas, inSync)));
        changedPools.put(id, new PoolImage(id, PoolClass.PINNED, replicas.size(), false, 1));
        return ShardImage.id(id, 0);
    }

    /** Moves an unused pinned shard, whose leader is a settled replica, to another list of any length. */
    void movePinned(ShardImage shard, List<Integer> replicas) {
        PoolImage pool = new PoolImage(shard.poolId(), PoolClass.PINNED, replicas.size(), false, 1);
        changedPools.put(pool.id(), pool);
        records.add(MetadataRecord.PoolChanged.of(pool));
        records.add(new MetadataRecord.ShardChanged(MoveDecisions.keepingLeader(shard, replicas, image)));
    }

    /** Returns why there can be no pool of this class and replication factor, or empty if {@link #obtain} succeeds. */
    Optional<ApiError> check(PoolClass poolClass, int factor) {
        return find(poolClass, factor).isPresent() ? Optional.empty() : checkReplication(factor);
    }

    PoolImage obtain(PoolClass poolClass, int factor) {
        return withWantedReplicas(
                find(poolClass, factor).map(this::grown).orElseGet(() -> create(poolClass, factor)), factor);
    }

    /** Lets the pool of a topic with the default replication factor gain replicas when brokers join. */
    PoolImage withWantedReplicas(PoolImage pool, int factor) {
        if (!even || !isDefault(factor) || pool.wantedReplicationFactor() >= NewTopicDefaults.MAX_DEFAULT_REPLICAS) {
            return pool;
        }
        PoolImage changed =
                pool.with(pool.replicationFactor(), NewTopicDefaults.MAX_DEFAULT_REPLICAS, pool.uncleanElection());
        changedPools.put(pool.id(), changed);
        records.add(MetadataRecord.PoolChanged.of(changed));
        return changed;
    }

    List<PoolImage> all() {
        Map<Integer, PoolImage> all = new TreeMap<>();
        existing.forEach(pool -> all.put(pool.id(), pool));
        all.putAll(changedPools);
        return List.copyOf(all.values());
    }

    Optional<ApiError> checkReplication(int factor) {
        int wanted = wantedReplication(factor);
        if (even && running.isEmpty() && wanted <= registered.size()) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REPLICATION_FACTOR, "All brokers that may take replicas are currently fenced."));
        }
        if (running.isEmpty() || wanted > registered.size()) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Unable to replicate the partition " + wanted + " time(s): The target replication factor of "
                            + wanted + " cannot be reached because only " + registered.size()
                            + " broker(s) are registered."));
        }
        if (wanted > 1 && running.size() < policy.minBrokers()) {
            return Optional.of(new ApiError(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "a replicated pool requires " + policy.minBrokers() + " brokers (min.brokers.for.pool), but only "
                            + running.size() + " are running"));
        }
        return Optional.empty();
    }

    private static boolean isDefault(int factor) {
        return factor == NewTopic.DEFAULT_COUNT;
    }

    private int wantedReplication(int factor) {
        return isDefault(factor)
                ? Math.max(1, Math.min(NewTopicDefaults.MAX_DEFAULT_REPLICAS, registered.size()))
                : factor;
    }

    Optional<PoolImage> find(PoolClass poolClass, int factor) {
        for (PoolImage pool : existing) {
            PoolImage now = changedPools.getOrDefault(pool.id(), pool);
            if (fits(now, poolClass, factor)) {
                return Optional.of(now);
            }
        }
        return changedPools.values().stream()
                .filter(pool -> fits(pool, poolClass, factor))
                .findFirst();
    }

    /** Returns whether a pool suits a topic. For the default replication factor, a high enough target suffices. */
    private boolean fits(PoolImage pool, PoolClass poolClass, int factor) {
        return pool.poolClass() == poolClass
                && (isDefault(factor)
                        ? !even || pool.wantedReplicationFactor() >= wantedReplication(factor)
                        : pool.replicationFactor() == factor);
    }

    /**
     * Creates a pool. The first ordinary pool has id 0, and the first pool for internal and compacted topics has id 1.
     * Further pools get the next free id.
     */
    PoolImage create(PoolClass poolClass, int factor) {
        int replicationFactor = wantedReplication(factor);
        int id = poolClass == PoolClass.ORDINARY ? 0 : 1;
        if (image.pool(id).isPresent() || changedPools.containsKey(id)) {
            id = nextId++;
        }
        List<BrokerImage> brokers = brokersFor(replicationFactor);
        int shards = policy.shards(brokers.size());
        records.add(new MetadataRecord.PoolCreated(id, poolClass, replicationFactor, true));
        if (even) {
            Set<Integer> up = running.stream().map(BrokerImage::id).collect(Collectors.toSet());
            int index = 0;
            for (List<Integer> replicas : ReplicaPlacement.evenly(brokers, replicationFactor, shards)) {
                List<Integer> inSync = replicas.stream().filter(up::contains).toList();
                records.add(new MetadataRecord.ShardChanged(PoolGrowth.newShard(id, index++, replicas, inSync)));
            }
        } else {
            for (int index = 0; index < shards; index++) {
                List<Integer> replicas = ReplicaPlacement.replicas(brokers, replicationFactor, index);
                records.add(new MetadataRecord.ShardChanged(PoolGrowth.newShard(id, index, replicas)));
            }
        }
        PoolImage pool = new PoolImage(id, poolClass, replicationFactor, true, shards);
        changedPools.put(id, pool);
        return pool;
    }

    /**
     * Returns the running brokers. If they are too few, adds just enough of the most recently registered fenced
     * brokers, so that every shard still has a running replica.
     */
    private List<BrokerImage> brokersFor(int replicationFactor) {
        if (replicationFactor <= running.size()) {
            return running;
        }
        return Stream.concat(
                        running.stream(),
                        registered.stream()
                                .filter(BrokerImage::fenced)
                                .sorted(Comparator.comparingLong(BrokerImage::epoch)
                                        .reversed()))
                .limit(replicationFactor)
                .sorted(Comparator.comparingInt(BrokerImage::id))
                .toList();
    }

    /** Extends the pool with shards for brokers that have none. */
    PoolImage grown(PoolImage pool) {
        return changedPools.computeIfAbsent(pool.id(), id -> PoolGrowth.grow(pool, image, running, records));
    }
}
