package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.MetadataState;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import io.braid.log.config.FlushMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/** Observes the global state of the cluster and fails the run when an invariant is violated. */
final class Oracle {
    private final SimCluster cluster;
    /** The metadata images by Raft index, starting at 1. */
    private final List<ClusterImage> images = new ArrayList<>();

    private final Map<Long, ClusterImage> imageOfVersion = new HashMap<>();
    /** By broker process and shard: the highest leader epoch that the broker reported to a client. */
    private final Map<Long, Integer> announced = new HashMap<>();

    private final Map<Integer, ShardOracle> shards = new TreeMap<>();
    /** Every topic that was ever created, by id. */
    private final Map<Uuid, TopicImage> topics = new HashMap<>();

    /** Shared by all shards, because partitions move. */
    private final Map<Partition, ShardOracle.PartitionOracle> partitions = new HashMap<>();

    private final TransactionOracle transactions;
    private final MoveOracle moves;

    Oracle(SimCluster cluster) {
        this.cluster = cluster;
        this.transactions = new TransactionOracle(cluster);
        this.moves = new MoveOracle(cluster);
        images.add(ClusterImage.EMPTY);
        imageOfVersion.put(ClusterImage.EMPTY.version(), ClusterImage.EMPTY);
    }

    /** Returns the latest image on any controller. */
    ClusterImage newestImage() {
        return images.get(images.size() - 1);
    }

    TransactionOracle transactions() {
        return transactions;
    }

    MoveOracle moves() {
        return moves;
    }

    ShardOracle shard(int shardId) {
        return shards.computeIfAbsent(shardId, id -> new ShardOracle(cluster, id, partitions));
    }

    @SuppressWarnings("AnnotateFormatMethod")
    static Violation violation(String invariant, String format, Object... arguments) {
        return new Violation(invariant, String.format(format, arguments));
    }

    /** Called when a controller has applied an entry. */
    void onApplied(SimController controller, int index, MetadataState.Applied applied) {
        ClusterImage image = applied.state().image();
        if (index == images.size()) {
            ClusterImage before = newestImage();
            for (MetadataRecord record : applied.records()) {
                if (record instanceof MetadataRecord.ShardChanged changed) {
                    checkShard(
                            changed.shard(),
                            before,
                            image,
                            cluster.quorum.entry(index).command());
                }
            }
            images.add(image);
            topics.replaceAll((id, known) -> image.topic(id).orElse(known));
            imageOfVersion.put(image.version(), image);
            for (MetadataRecord record : applied.records()) {
                if (record instanceof MetadataRecord.ShardChanged changed) {
                    shard(changed.shard().id()).checkInSync(image);
                } else if (record instanceof MetadataRecord.TopicCreated created) {
                    topics.put(created.topic().id(), created.topic());
                } else if (record instanceof MetadataRecord.RelocationsChanged moved) {
                    moved.changed()
                            .forEach(one ->
                                    moves.onChanged(new Partition(moved.topicId(), one.partition()), before, image));
                }
                Command command = cluster.quorum.entry(index).command();
                cluster.workloads().forEach(workload -> workload.onMetadata(command, record));
            }
            cluster.timeline.mix(image.version());
            if (cluster.trace.on()) {
                applied.records().forEach(record -> cluster.trace.log("metadata %d %s", image.version(), record));
            }
        } else if (!image.equals(images.get(index))) {
            throw violation(
                    "images converge", "controller %d has a different image at index %d", controller.id(), index);
        }
    }

    private void checkShard(ShardImage shard, ClusterImage before, ClusterImage after, Command cause) {
        if (!shard.replicas().containsAll(shard.isr())
                || new HashSet<>(shard.isr()).size() < shard.isr().size()) {
            throw violation("ISRs are valid", "the ISR has duplicates or members that are not replicas: %s", shard);
        }
        if (shard.leader() != ShardImage.NO_LEADER
                && (!shard.isr().contains(shard.leader()) || fenced(after, shard.leader()))) {
            throw violation("ISRs are valid", "the leader is fenced or not in sync: %s", shard);
        }
        checkMove(shard, before, after);
        before.shard(shard.id()).ifPresent(old -> {
            boolean epochGrows = shard.leaderEpoch() > old.leaderEpoch();
            if (shard.leaderEpoch() < old.leaderEpoch() || (shard.leader() != old.leader() && !epochGrows)) {
                throw violation("at most one leader per epoch", "%s after %s", shard, old);
            }
            if (shard.version() <= old.version()) {
                throw violation("ISRs are valid", "the version did not increase: %s after %s", shard, old);
            }
            boolean outside = shard.leader() != ShardImage.NO_LEADER
                    && shard.leader() != old.leader()
                    && !old.isr().contains(shard.leader())
                    && !tookOver(old, shard);
            boolean recovered = cause instanceof Command.RecoverShard;
            if (recovered) {
                shard(shard.id()).checkRecovery(shard);
            }
            if (outside && (recovered || shard(shard.id()).lossAccepted())) {
                shard(shard.id()).onUncleanLeader(shard.leader(), !old.isr().isEmpty());
                cluster.workloads().forEach(workload -> workload.onUncleanElection(shard));
            } else if (outside) {
                throw violation("elections are clean", "%s after %s", shard, old);
            }
        });
    }

    /** Whether a move completed by transferring leadership to a replica that the old leader just added to the ISR. */
    private static boolean tookOver(ShardImage old, ShardImage shard) {
        return old.leader() != ShardImage.NO_LEADER
                && old.removing().contains(old.leader())
                && !shard.replicas().contains(old.leader())
                && shard.isr().contains(shard.leader());
    }

    /**
     * Checks that a move removes an original replica only after all added replicas are in sync. A move may remove added
     * replicas at any time.
     */
    private void checkMove(ShardImage shard, ClusterImage before, ClusterImage after) {
        int factor = after.pool(shard.poolId()).orElseThrow().replicationFactor();
        boolean legal = shard.replicas().containsAll(shard.adding())
                && shard.replicas().containsAll(shard.removing())
                && Collections.disjoint(shard.adding(), shard.removing())
                && new HashSet<>(shard.target()).size() == factor;
        if (!legal) {
            throw violation("moves preserve the replication factor", "replication factor %d: %s", factor, shard);
        }
        Optional<ShardImage> known = before.shard(shard.id());
        if (known.isEmpty()) {
            return;
        }
        ShardImage old = known.get();
        boolean taken =
                old.settledReplicas().stream().anyMatch(id -> !shard.replicas().contains(id));
        boolean caughtUp = shard.replicas().stream()
                .allMatch(
                        id -> old.settledReplicas().contains(id) || shard.isr().contains(id));
        if (taken && !caughtUp) {
            throw violation("moves preserve the replication factor", "%s after %s", shard, old);
        }
        if (old.moving() && !shard.moving() && taken) {
            cluster.tally.count("shards moved");
        }
    }

    private static boolean fenced(ClusterImage image, int brokerId) {
        return image.broker(brokerId).map(BrokerImage::fenced).orElse(true);
    }

    /** Called when a broker has a new image. */
    void onImage(SimBroker broker, ClusterImage before, ClusterImage after) {
        if (after.version() < before.version()) {
            throw violation(
                    "metadata is never behind",
                    "broker %d went back from version %d to %d",
                    broker.id(),
                    before.version(),
                    after.version());
        }
        ClusterImage image = imageOfVersion.get(after.version());
        if (image == null || !image.equals(after)) {
            throw violation(
                    "images converge", "broker %d has a different image at version %d", broker.id(), after.version());
        }
    }

    /**
     * Whether a broker's disk must contain everything that its registered incarnation acknowledged. That holds if the
     * disk was not replaced, and either acknowledgments wait for fsync or the machine has not lost power.
     */
    boolean intact(int brokerId) {
        BrokerImage broker = newestImage().broker(brokerId).orElseThrow();
        SimMachine machine = cluster.machine(brokerId);
        return broker.directoryIds().contains(machine.directoryId())
                && (cluster.settings.flush() == FlushMode.GROUP
                        || broker.bootId().equals(machine.bootId()));
    }

    /** Called when a broker attaches a leader hint to an error response. */
    void onHint(SimBroker broker, ShardImage shard) {
        announced.merge(broker.instance() << 32 | shard.id(), shard.leaderEpoch(), Math::max);
    }

    /** Called when a broker responds to a metadata request. */
    void onMetadata(SimBroker broker, ShardImage shard) {
        int before = announced.getOrDefault(broker.instance() << 32 | shard.id(), -1);
        if (shard.leaderEpoch() < before) {
            throw violation(
                    "metadata is never behind",
                    "broker %d reported epoch %d of shard %d after epoch %d",
                    broker.id(),
                    shard.leaderEpoch(),
                    shard.id(),
                    before);
        }
        onHint(broker, shard);
    }

    void onAcknowledged(Partition partition, long producer, int sequence, long offset) {
        cluster.timeline.mix(offset);
        shardOf(partition).onAcknowledged(partition, producer, sequence, offset);
        cluster.workloads().forEach(workload -> workload.onAcknowledged(partition, offset));
    }

    void onRead(Partition partition, LogEntry batch) {
        shardOf(partition).onRead(partition, batch);
    }

    ShardOracle shardOf(Partition partition) {
        return shard(shardIdOf(partition));
    }

    int shardIdOf(Partition partition) {
        return topic(partition.topicId()).shardOf(partition.index());
    }

    /** Returns the latest state of a topic, even if it was deleted since. */
    TopicImage topic(Uuid id) {
        return topics.get(id);
    }

    boolean deleted(Uuid topicId) {
        return newestImage().topic(topicId).isEmpty();
    }
}
