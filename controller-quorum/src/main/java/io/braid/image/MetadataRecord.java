package io.braid.image;

import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A change to the cluster metadata. Controller decisions produce records, brokers fetch them, and snapshots consist of
 * them. Applying records in order is the only way to change an image.
 */
public sealed interface MetadataRecord {
    void applyTo(ImageBuilder image);

    record ClusterCreated(String clusterId, short metadataVersion) implements MetadataRecord {
        public ClusterCreated {
            Objects.requireNonNull(clusterId);
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.clusterId(clusterId);
            image.metadataVersion(metadataVersion);
        }
    }

    /** Newer formats may be written from now on. */
    record MetadataVersionRaised(short metadataVersion) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.metadataVersion(metadataVersion);
        }
    }

    /** A new broker or a new incarnation registered. A cordoned broker stays cordoned. */
    record BrokerRegistered(BrokerImage broker) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.registerBroker(broker);
        }
    }

    /** A broker was cordoned or uncordoned. */
    record BrokerCordoned(int brokerId, boolean cordoned) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putBroker(image.requireBroker(brokerId).withCordoned(cordoned));
        }
    }

    /** A broker was demoted or reinstated. */
    record BrokerDemoted(int brokerId, boolean demoted) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putBroker(image.requireBroker(brokerId).withDemoted(demoted));
        }
    }

    /** A broker may now lead shards and join ISRs. */
    record BrokerUnfenced(int brokerId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putBroker(image.requireBroker(brokerId).withFenced(false));
        }
    }

    /** A broker is unavailable until it is unfenced. */
    record BrokerFenced(int brokerId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putBroker(image.requireBroker(brokerId).withFenced(true));
        }
    }

    /** A broker was removed permanently. */
    record BrokerUnregistered(int brokerId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.removeBroker(brokerId);
        }
    }

    /** A pool was created. Separate records add its shards. */
    record PoolCreated(int poolId, PoolClass poolClass, int replicationFactor, boolean rackAware)
            implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putPool(new PoolImage(poolId, poolClass, replicationFactor, rackAware, 0));
        }
    }

    /**
     * A pool's replication factor, target replication factor or election policy changed. Separate records change its
     * shards.
     *
     * @param wantedReplicationFactor applies only if it exceeds the pool's current target
     */
    record PoolChanged(int poolId, int replicationFactor, int wantedReplicationFactor, boolean uncleanElection)
            implements MetadataRecord {
        /** Creates a record whose target is the current replication factor. */
        public PoolChanged(int poolId, int replicationFactor, boolean uncleanElection) {
            this(poolId, replicationFactor, replicationFactor, uncleanElection);
        }

        /** Captures the current mutable properties of a pool. */
        public static PoolChanged of(PoolImage pool) {
            return new PoolChanged(
                    pool.id(), pool.replicationFactor(), pool.wantedReplicationFactor(), pool.uncleanElection());
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.changePool(poolId, replicationFactor, wantedReplicationFactor, uncleanElection);
        }
    }

    /** A pinned pool and its shard were removed. In a snapshot, the record preserves the highest id ever used. */
    record PoolRemoved(int poolId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.removePool(poolId);
        }
    }

    /** The desired controllers, sorted by node id. */
    record ControllersChanged(List<ControllerImage> controllers) implements MetadataRecord {
        public ControllersChanged {
            controllers = List.copyOf(controllers);
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.controllers(controllers);
        }
    }

    /** A shard was changed, or appended to its pool. */
    record ShardChanged(ShardImage shard) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putShard(shard);
        }
    }

    record TopicCreated(TopicImage topic) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.addTopic(topic);
        }
    }

    record TopicDeleted(Uuid topicId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.removeTopic(topicId);
        }
    }

    /** A topic gained partitions. Existing partitions do not move, except unused ones of the queue state. */
    record PartitionsAdded(Uuid topicId, int partitionCount, List<Placement> placements) implements MetadataRecord {
        public PartitionsAdded {
            placements = List.copyOf(placements);
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.growTopic(topicId, partitionCount, Placements.of(placements));
        }
    }

    /** Adds or replaces exceptions to a topic's placement. */
    record RelocationsChanged(Uuid topicId, List<Relocation> changed, int nextStoredAs) implements MetadataRecord {
        public RelocationsChanged {
            changed = List.copyOf(changed);
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.relocate(topicId, changed, nextStoredAs);
        }
    }

    /** Replaces all configs of a topic. */
    record TopicConfigsChanged(Uuid topicId, Configs configs) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.configureTopic(topicId, configs);
        }
    }

    /** Replaces all configs of a non-topic resource. */
    record ConfigsChanged(byte resourceType, String resourceName, Configs configs) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putConfig(new ResourceConfig(resourceType, resourceName, configs));
        }
    }

    /** Replaces all ACLs of a principal on a resource pattern. */
    record AclsChanged(AclGrant grant) implements MetadataRecord {
        public AclsChanged {
            Objects.requireNonNull(grant);
        }

        @Override
        public void applyTo(ImageBuilder image) {
            image.putAcls(grant);
        }
    }

    /** A delegation token was created, or its expiry time changed. */
    record DelegationTokenChanged(DelegationToken token) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putDelegationToken(token);
        }
    }

    record DelegationTokenDeleted(String id) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.removeDelegationToken(id);
        }
    }

    /** A mirror link was created or changed. */
    record MirrorLinkChanged(MirrorLink link) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putMirrorLink(link);
        }
    }

    record MirrorLinkDeleted(Uuid linkId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.removeMirrorLink(linkId);
        }
    }

    /** The state or the faults of a mirrored topic changed. */
    record TopicMirrorChanged(Uuid topicId, TopicMirror mirror) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.setTopicMirror(topicId, mirror);
        }
    }

    /** The state of all topics with a prefix that a link mirrors changed. Promoted topics are unaffected. */
    record MirrorStatesChanged(Uuid linkId, String prefix, MirrorState state) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.setMirrorStates(linkId, prefix, state);
        }
    }

    /** All producer ids below this one are allocated. */
    record ProducerIdsAllocated(long nextProducerId) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.nextProducerId(nextProducerId);
        }
    }

    /** A restore into the running cluster started or changed. */
    record RestoreChanged(Restore restore) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.putRestore(restore);
        }
    }

    /** An erasure was added, or changed its state or targets. */
    record ErasureChanged(Erasure erasure) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.changeErasures(all -> all.with(erasure.id(), erasure));
        }
    }

    /** Some lines of a receipt changed. */
    record ErasureProgressed(long id, List<ErasureStep> steps, boolean complete) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.changeErasures(all -> all.with(id, all.get(id).orElseThrow().withSteps(steps, complete)));
        }
    }

    /** An old receipt was discarded. */
    record ErasureRemoved(long id) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.changeErasures(all -> all.with(id, null));
        }
    }

    /** Replaces the list of standbys. */
    record StandbysChanged(List<Standby> standbys) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.changeErasures(all -> all.with(standbys));
        }
    }

    /** The schema registry changed. */
    record SchemasChanged(SchemaRecord change) implements MetadataRecord {
        @Override
        public void applyTo(ImageBuilder image) {
            image.changeSchemas(change);
        }
    }
}
