package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.ControllerImage;
import io.braid.image.DelegationToken;
import io.braid.image.Endpoint;
import io.braid.image.Erasure;
import io.braid.image.FeatureRange;
import io.braid.image.MetadataRecord;
import io.braid.image.Restore;
import io.braid.image.Standby;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;

/**
 * A request to the controller, stored as one Raft entry. Applying a command is deterministic, so the proposer chooses
 * any random values, such as ids.
 */
public sealed interface Command {
    /** Returns whether the command only computes its result. Such a command never becomes a Raft entry. */
    default boolean validateOnly() {
        return false;
    }

    /** Returns the lowest {@code metadata.version} at which every controller can read this command. */
    default short sinceMetadataVersion() {
        return MetadataVersion.MIN;
    }

    /** The first command of a cluster. If the cluster already exists, it succeeds without effect. */
    record CreateCluster(String clusterId, short metadataVersion) implements Command {
        public CreateCluster {
            Objects.requireNonNull(clusterId);
        }
    }

    /** Enables newer formats. Rejected if it is a downgrade, or if a registered broker does not support the level. */
    record RaiseMetadataVersion(short metadataVersion, boolean validateOnly) implements Command {
        public RaiseMetadataVersion(short metadataVersion) {
            this(metadataVersion, false);
        }
    }

    /**
     * Registers a new incarnation of a broker. {@link CommandResult#value} is its broker epoch. The broker stays fenced
     * until {@link UnfenceBroker}. Registering the same incarnation again has no effect.
     *
     * @param bootId an id that a broker repeats only if it will detect every entry that its logs have lost since it
     *     registered that id, or "". Releases up to 0.4.0 send the machine's boot id
     * @param cleanShutdownEpoch the broker epoch from the clean shutdown marker, or -1
     */
    record RegisterBroker(
            int brokerId,
            Uuid incarnation,
            String bootId,
            List<Uuid> directoryIds,
            List<Endpoint> endpoints,
            Optional<String> rack,
            List<FeatureRange> features,
            long cleanShutdownEpoch)
            implements Command {
        public RegisterBroker {
            Objects.requireNonNull(incarnation);
            Objects.requireNonNull(bootId);
            Objects.requireNonNull(rack);
            directoryIds = List.copyOf(directoryIds);
            endpoints = List.copyOf(endpoints);
            features = List.copyOf(features);
        }
    }

    /** Unfences a broker that has recovered its logs and may become a leader. */
    record UnfenceBroker(int brokerId, long brokerEpoch) implements Command {}

    /** Fences a broker that has failed or is shutting down. It leaves every ISR and loses all leadership. */
    record FenceBroker(int brokerId, long brokerEpoch) implements Command {}

    /** Removes a broker permanently. Rejected while the broker is unfenced or still has a replica. */
    record UnregisterBroker(int brokerId) implements Command {}

    /** Creates topics. The result has one item per topic, in order. A rejected topic does not affect the others. */
    record CreateTopics(List<NewTopic> topics, PoolPolicy policy, boolean validateOnly) implements Command {
        public CreateTopics {
            topics = List.copyOf(topics);
            Objects.requireNonNull(policy);
        }

        @Override
        public short sinceMetadataVersion() {
            short since = MetadataVersion.MIN;
            for (NewTopic topic : topics) {
                if (!topic.assignment().isEmpty()) {
                    since = (short) Math.max(since, MetadataVersion.PARTITION_MOVES);
                }
                for (Map.Entry<String, String> setting : topic.configs().entrySet()) {
                    since = (short) Math.max(since, SettingLevels.since(setting.getKey(), setting.getValue()));
                }
            }
            return since;
        }
    }

    /** Deletes topics. The result has one item per topic, in order, with the deleted name and id. */
    record DeleteTopics(List<TopicRef> topics) implements Command {
        public DeleteTopics {
            topics = List.copyOf(topics);
        }
    }

    /**
     * Deletes topics that are empty and cannot receive records. The result has one item per topic, in order. The leader
     * of each shard with partitions of the topic has verified that they are empty and blocks writes to them. If a
     * leader has changed since, the topic is rejected with NOT_LEADER_OR_FOLLOWER, and so is every retry.
     */
    record DeleteEmptyTopics(List<EmptyTopic> topics) implements Command {
        public DeleteEmptyTopics {
            topics = List.copyOf(topics);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.PREFIXES;
        }
    }

    /** A topic that is empty in all its shards, with the leader epochs in which the leaders verified that. */
    record EmptyTopic(Uuid id, List<LedShard> shards) {
        public EmptyTopic {
            shards = List.copyOf(shards);
        }
    }

    /** A shard at a specific leader epoch. */
    record LedShard(int shardId, int leaderEpoch) {}

    /** Adds partitions. The result has one item per topic, in order. */
    record CreatePartitions(List<NewPartitions> topics, PoolPolicy policy, boolean validateOnly) implements Command {
        public CreatePartitions {
            topics = List.copyOf(topics);
        }

        public CreatePartitions(List<NewPartitions> topics, boolean validateOnly) {
            this(topics, PoolPolicy.DEFAULT, validateOnly);
        }

        @Override
        public short sinceMetadataVersion() {
            return policy.equals(PoolPolicy.DEFAULT)
                            && topics.stream()
                                    .allMatch(topic -> topic.assignment().isEmpty())
                    ? MetadataVersion.MIN
                    : MetadataVersion.PARTITION_MOVES;
        }
    }

    /** Alters configs. The result has one item per resource, in order. The changes to a resource are atomic. */
    record AlterConfigs(List<ConfigChange> changes, boolean validateOnly) implements Command {
        public AlterConfigs {
            changes = List.copyOf(changes);
        }

        @Override
        public short sinceMetadataVersion() {
            short since = MetadataVersion.MIN;
            for (ConfigChange change : changes) {
                if (change.resourceType() == ClusterImage.PREFIX_RULE_RESOURCE) {
                    since = (short) Math.max(since, MetadataVersion.PREFIXES);
                } else if (change.resourceType() >= ConfigChange.CLIENT_QUOTAS) {
                    since = (short) Math.max(since, MetadataVersion.ACCESS);
                }
                for (ConfigChange.Operation operation : change.operations()) {
                    since = (short) Math.max(since, SettingLevels.since(operation.key(), operation.value()));
                }
            }
            return since;
        }
    }

    /**
     * Creates or deletes ACLs. The result has one item per ACL, in order, with DUPLICATE_RESOURCE or RESOURCE_NOT_FOUND
     * if there was nothing to do.
     */
    record AlterAcls(boolean present, List<AclBinding> acls) implements Command {
        public AlterAcls {
            acls = List.copyOf(acls);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.ACCESS;
        }
    }

    /** Creates a delegation token. Rejected with POLICY_VIOLATION if its owner has too many unexpired tokens. */
    record CreateDelegationToken(DelegationToken token, int maxPerOwner) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.DELEGATION_TOKENS;
        }
    }

    /**
     * Changes the expiry time of a delegation token, unless the token has expired at {@code nowMs}. The token's maximum
     * lifetime caps the new time, which is returned in {@link CommandResult#value}.
     */
    record SetDelegationTokenExpiry(String id, long nowMs, long expiryMs) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.DELEGATION_TOKENS;
        }
    }

    /**
     * Deletes delegation tokens. {@link CommandResult#value} is the number of deleted tokens.
     *
     * @param maxExpiryMs spares tokens that expire later, such as a token that was renewed in the meantime
     */
    record DeleteDelegationTokens(List<String> ids, long maxExpiryMs) implements Command {
        public DeleteDelegationTokens {
            ids = List.copyOf(ids);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.DELEGATION_TOKENS;
        }
    }

    /** Allocates a broker {@link Limits#PRODUCER_ID_BLOCK} producer ids, starting at {@link CommandResult#value}. */
    record AllocateProducerIds(int brokerId, long brokerEpoch) implements Command {}

    /**
     * Changes the ISR of a shard. Normally the leader sends it. A replica whose log is unreliable also sends it, to
     * remove itself from the ISR; if that replica was the leader, another is elected.
     *
     * @param version the shard version that the broker saw
     * @param inSync the new ISR, with the broker epoch of each member
     */
    record AlterShard(
            int brokerId, long brokerEpoch, int shardId, int leaderEpoch, int version, List<InSyncReplica> inSync)
            implements Command {
        public AlterShard {
            inSync = List.copyOf(inSync);
        }
    }

    /**
     * Like {@link AlterShard}, for several shards of one broker. The result has one item per shard, in order, named by
     * its decimal id. A rejected change does not affect the others.
     */
    record AlterShards(int brokerId, long brokerEpoch, List<InSyncChange> changes) implements Command {
        public AlterShards {
            changes = List.copyOf(changes);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.IN_SYNC_ROUNDS;
        }

        /** Returns one of the changes as a separate command. */
        AlterShard single(InSyncChange change) {
            return new AlterShard(
                    brokerId, brokerEpoch, change.shardId(), change.leaderEpoch(), change.version(), change.inSync());
        }
    }

    /** The proposed ISR of a shard. See {@link AlterShard} for the fields. */
    record InSyncChange(int shardId, int leaderEpoch, int version, List<InSyncReplica> inSync) {
        public InSyncChange {
            inSync = List.copyOf(inSync);
        }
    }

    /**
     * Elects leaders, like Kafka's ElectLeaders. The result has one item per shard, named by its decimal id: NONE if a
     * leader was elected, ELECTION_NOT_NEEDED, PREFERRED_LEADER_NOT_AVAILABLE, ELIGIBLE_LEADERS_NOT_AVAILABLE, or
     * UNKNOWN_TOPIC_OR_PARTITION if the shard does not exist.
     *
     * @param shardIds empty for all shards, in which case the result has items only for shards that need an
     *     election
     */
    record ElectLeaders(Election election, List<Integer> shardIds) implements Command {
        public ElectLeaders {
            Objects.requireNonNull(election);
            shardIds = List.copyOf(shardIds);
        }
    }

    /**
     * Elects the leader of a shard with an empty ISR, after a comparison of all its replicas' logs. The command is
     * rejected if the shard has changed or a replica has restarted since the comparison.
     *
     * @param version the version of the shard at which the logs were compared
     * @param brokerEpochs the incarnations that described the logs, in the order of the shard's replicas
     */
    record RecoverShard(int shardId, int version, int leader, List<Long> brokerEpochs) implements Command {
        public RecoverShard {
            brokerEpochs = List.copyOf(brokerEpochs);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.LOG_COMPARISON;
        }
    }

    /** The election type. The ids match Kafka's protocol and are persisted. */
    enum Election {
        /** Elects the first replica if it is in sync. */
        PREFERRED((byte) 0),
        /** For a leaderless shard, elects a running in-sync replica, or else any running replica, risking data loss. */
        UNCLEAN((byte) 1);

        private final byte id;

        Election(byte id) {
            this.id = id;
        }

        public byte id() {
            return id;
        }

        /**
         * Returns the election type with the given id.
         *
         * @throws IllegalArgumentException if the id is unknown
         */
        public static Election of(byte id) {
            for (Election each : values()) {
                if (each.id == id) {
                    return each;
                }
            }
            throw new IllegalArgumentException("election " + id);
        }
    }

    /**
     * Changes a pool of shards.
     *
     * @param replicationFactor the new replication factor of all its shards, at least the current one; 0 for no
     *     change
     * @param uncleanElection empty for no change
     */
    record AlterPool(int poolId, int replicationFactor, Optional<Boolean> uncleanElection) implements Command {
        public AlterPool {
            Objects.requireNonNull(uncleanElection);
        }
    }

    /**
     * Moves shards to other brokers, or reorders their replicas. The result has one item per shard, named by its
     * decimal id. A rejected shard does not affect the others. A new move replaces one in progress.
     */
    record MoveShards(List<ShardMove> moves) implements Command {
        public MoveShards {
            moves = List.copyOf(moves);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.SHARD_MOVES;
        }
    }

    /** A shard's target replicas, preferred leader first. Their count must equal the pool's replication factor. */
    record ShardMove(int shardId, List<Integer> replicas) {
        public ShardMove {
            replicas = List.copyOf(replicas);
        }
    }

    /** Cordons or uncordons a broker. A cordoned broker gets no new replicas. */
    record CordonBroker(int brokerId, boolean cordoned) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.SHARD_MOVES;
        }
    }

    /** Demotes a broker with a slow disk and moves its leaderships where possible, or reinstates it. */
    record DemoteBroker(int brokerId, long brokerEpoch, boolean demoted) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.DEMOTIONS;
        }
    }

    /** Sets the desired controllers. Rejected with INVALID_UPDATE_VERSION unless {@code before} matches the image. */
    record AlterControllers(List<ControllerImage> before, List<ControllerImage> after) implements Command {
        public AlterControllers {
            before = List.copyOf(before);
            after = List.copyOf(after);
        }
    }

    /** Changes the locations of partitions. Each step succeeds or fails separately. */
    record MovePartitions(List<MoveStep> steps, PoolPolicy policy) implements Command {
        public MovePartitions {
            steps = List.copyOf(steps);
        }

        public MovePartitions(List<MoveStep> steps) {
            this(steps, PoolPolicy.DEFAULT);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.PARTITION_MOVES;
        }
    }

    /** Removes pinned shards, except those that are in use. {@link CommandResult#value} is the number removed. */
    record RemoveShards(List<Integer> shardIds) implements Command {
        public RemoveShards {
            shardIds = List.copyOf(shardIds);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.PARTITION_MOVES;
        }
    }

    /** Changes a mirror link or its topics. */
    record Mirror(Uuid linkId, MirrorChange change) implements Command {
        public Mirror {
            Objects.requireNonNull(linkId);
            Objects.requireNonNull(change);
        }

        @Override
        public short sinceMetadataVersion() {
            if (change instanceof MirrorChange.SetAllStates) {
                return MetadataVersion.PROMOTION_BY_CHANGE;
            }
            return change instanceof MirrorChange.DeleteOrphans
                    ? MetadataVersion.UNATTENDED_STANDBY
                    : MetadataVersion.MIRRORING;
        }
    }

    /**
     * Adds an erasure, or changes its state. Starting an erasure of topics deletes a batch of them, and takes effect only
     * with the last batch, so the sender repeats the command. The value is the number of deleted topics.
     *
     * @param previous the state that the sender saw, or empty for a new erasure
     */
    record AlterErasure(Erasure erasure, Optional<Erasure.State> previous) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.ERASURES;
        }
    }

    /** Updates receipts. Ignores erasures that are no longer in the given state. */
    record ReportErasures(Erasure.State state, List<MetadataRecord.ErasureProgressed> reports) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.ERASURES;
        }
    }

    /** Registers a standby, or removes one that has no scopes. */
    record AlterStandby(Standby standby) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.ERASURES;
        }
    }

    /**
     * Starts or changes a restore.
     *
     * @param previousDriver the driver that the sender saw, or {@link #NEW}
     */
    record AlterRestore(Restore restore, int previousDriver) implements Command {
        public static final int NEW = -1;

        @Override
        public short sinceMetadataVersion() {
            return restore.isReplacing() ? MetadataVersion.STAGED_RESTORES : MetadataVersion.ONLINE_RESTORES;
        }
    }

    /**
     * Deletes topics and creates a restore's topics, all or none, so that no client can take a name in between.
     *
     * @param replaced the topics that the new ones replace, or staged topics that are no longer needed
     */
    record CreateRestoredTopics(long restoreId, List<Uuid> replaced, CreateTopics create) implements Command {
        public CreateRestoredTopics {
            replaced = List.copyOf(replaced);
        }

        @Override
        public short sinceMetadataVersion() {
            return MetadataVersion.ONLINE_RESTORES;
        }
    }

    /** Changes the schema registry. */
    record AlterSchemas(SchemaChange change, SchemaQuota quota) implements Command {
        @Override
        public short sinceMetadataVersion() {
            return change instanceof SchemaChange.ForceDelete
                    ? MetadataVersion.FORCED_SCHEMA_DELETION
                    : MetadataVersion.SCHEMAS;
        }
    }

    /** An ISR member with its broker epoch, which identifies the broker's incarnation (KIP-903). */
    record InSyncReplica(int brokerId, long brokerEpoch) {}

    /** Identifies a topic by name, or by id if the name is "". */
    record TopicRef(String name, Uuid id) implements Comparable<TopicRef> {
        private static final Comparator<TopicRef> ORDER =
                Comparator.comparing(TopicRef::name).thenComparing(TopicRef::id);

        /** Lets hash maps search colliding keys in logarithmic time. */
        @Override
        public int compareTo(TopicRef other) {
            return ORDER.compare(this, other);
        }

        public static TopicRef named(String name) {
            return new TopicRef(name, Uuid.ZERO_UUID);
        }

        public static TopicRef of(Uuid id) {
            return new TopicRef("", id);
        }
    }

    /** The new total partition count of a topic, and optionally the replicas of each new partition. */
    record NewPartitions(String topic, int partitionCount, List<List<Integer>> assignment) {
        public NewPartitions {
            assignment = List.copyOf(assignment);
        }

        public NewPartitions(String topic, int partitionCount) {
            this(topic, partitionCount, List.of());
        }
    }
}
