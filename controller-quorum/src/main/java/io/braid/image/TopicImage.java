package io.braid.image;

import io.braid.image.config.Configs;
import io.braid.image.link.MirrorState;
import io.braid.image.link.TopicMirror;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * A topic. Immutable. An image stores its topics packed and usually creates this object on each lookup, so compare topics
 * with {@link #equals}. A retained object uses 56 bytes plus its name string.
 */
public final class TopicImage {
    /** The config that makes a topic a view, set at creation. Its value is the name prefix of the covered topics. */
    public static final String VIEW_OF = "view.of";

    /** The config in which the controller stores {@link KeyPlacement#epoch}. Clients can neither see nor set it. */
    public static final String PLACEMENT_EPOCH = "key.placement.epoch";

    /** The config that marks a topic as created for keys, which removes its default time limit. */
    public static final String KEY_HISTORY = "key.history";

    /** The config that names the indexed headers. */
    public static final String KEY_INDEX_HEADERS = "key.index.headers";

    private final long idMsb;
    private final long idLsb;
    private final String name;
    private final int partitionCount;
    private final boolean internal;
    private final Placements placements;
    private final Configs configs;
    /** Null unless a link created the topic. */
    private final TopicMirror mirror;

    private final Relocations relocations;

    public TopicImage(
            Uuid id, String name, int partitionCount, boolean internal, Placements placements, Configs configs) {
        this(
                id.getMostSignificantBits(),
                id.getLeastSignificantBits(),
                name,
                partitionCount,
                internal,
                placements,
                configs,
                null,
                Relocations.NONE);
    }

    private TopicImage(
            long idMsb,
            long idLsb,
            String name,
            int partitionCount,
            boolean internal,
            Placements placements,
            Configs configs,
            TopicMirror mirror,
            Relocations relocations) {
        if (partitionCount < 1) {
            throw new IllegalArgumentException("partitions=" + partitionCount);
        }
        this.idMsb = idMsb;
        this.idLsb = idLsb;
        this.name = Objects.requireNonNull(name);
        this.partitionCount = partitionCount;
        this.internal = internal;
        this.placements = Objects.requireNonNull(placements);
        this.configs = Objects.requireNonNull(configs);
        this.mirror = mirror;
        this.relocations = relocations;
    }

    /** Returns the id, allocating a new object on each call. On hot paths, use {@link #idMsb} and {@link #idLsb}. */
    public Uuid id() {
        return new Uuid(idMsb, idLsb);
    }

    public long idMsb() {
        return idMsb;
    }

    public long idLsb() {
        return idLsb;
    }

    public String name() {
        return name;
    }

    public int partitionCount() {
        return partitionCount;
    }

    /** Returns whether this is an internal topic, such as {@code __consumer_offsets}. */
    public boolean internal() {
        return internal;
    }

    public Placements placements() {
        return placements;
    }

    /** Returns the topic-level configs, without defaults. */
    public Configs configs() {
        return configs;
    }

    /** Returns the rule that assigns keys to partitions. Cheap enough for every request. */
    public KeyPlacement keyPlacement() {
        String epoch = configs.get(PLACEMENT_EPOCH);
        return new KeyPlacement(
                KeyPartitioner.named(configs.get(KeyPartitioner.CONFIG)),
                partitionCount,
                epoch == null ? 0 : Integer.parseInt(epoch));
    }

    /** Returns the origin of a topic that a link created. A promoted topic keeps it. */
    public Optional<TopicMirror> mirror() {
        return Optional.ofNullable(mirror);
    }

    /** Returns whether a link created the topic and it is not promoted, so clients must not write to it. */
    public boolean isMirrored() {
        return mirror != null && mirror.state() != MirrorState.PROMOTED;
    }

    /** Returns whether shards accept copied batches for the topic. */
    public boolean acceptsCopies() {
        return mirror != null && mirror.state().acceptsCopies();
    }

    /** Returns whether the topic is a copy whose source topic was deleted or replaced. Shards append nothing to it. */
    public boolean isOrphanedCopy() {
        return mirror != null && mirror.isOrphaned();
    }

    /** Returns the topic's id at its source, or zero if it has no source or the source has no topic ids. */
    public Uuid sourceId() {
        return mirror == null || mirror.idMask().equals(Uuid.ZERO_UUID) ? Uuid.ZERO_UUID : mirror.translate(id());
    }

    public TopicImage withMirror(TopicMirror newMirror) {
        return new TopicImage(
                idMsb, idLsb, name, partitionCount, internal, placements, configs, newMirror, relocations);
    }

    /** Returns whether this is a view, which stores nothing but exposes the topics with a prefix. */
    public boolean isView() {
        return configs.containsKey(VIEW_OF);
    }

    /** Returns whether this is {@code __share_group_state}, which has one partition in every shard. */
    public boolean isQueueState() {
        return internal && name.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
    }

    /** Returns whether this internal topic holds the records that a restore will copy into a replaced topic. */
    public boolean isStaged() {
        return internal && name.startsWith(Restore.STAGED);
    }

    /** Returns this topic as a view, or empty if it stores records. */
    public Optional<ViewImage> asView() {
        return isView() ? Optional.of(new ViewImage(this)) : Optional.empty();
    }

    /** Returns whether the topic stores the records of applications: it is neither internal nor a view. */
    public boolean storesUserRecords() {
        return !internal && !isView();
    }

    /** Returns whether clients may write to the topic. */
    public boolean isWritable() {
        return storesUserRecords() && !isMirrored();
    }

    /**
     * Returns the id of the shard that holds a partition.
     *
     * @throws IndexOutOfBoundsException if the topic has no such partition
     */
    public int shardOf(int partition) {
        Relocation exception = relocations.get(Objects.checkIndex(partition, partitionCount));
        return exception == null
                ? placements.shardOf(partition)
                : exception.home().shardId();
    }

    /** Returns the number under which its shard stores a partition. See {@code Location}. */
    public int storedAs(int partition) {
        Relocation exception = relocations.get(partition);
        return exception == null ? partition : exception.home().storedAs();
    }

    /** Returns the partition whose home has a stored number, or -1 if clients do not use that copy. */
    public int partitionAt(int storedAs) {
        int partition = relocations.partitionOf(storedAs);
        return partition >= 0 && storedAs(partition) == storedAs ? partition : -1;
    }

    /** Like the other overload, for a copy of this topic. */
    public int partitionAt(CopyKey copy) {
        return partitionAt(copy.storedAs());
    }

    /** Returns the copy of a partition that clients use. */
    public CopyKey homeOf(int partition) {
        return new CopyKey(id(), storedAs(partition));
    }

    /** Returns whether a partition has left the copy with which it was created. */
    public boolean hasMoved(int partition) {
        return storedAs(partition) != partition;
    }

    /** Returns a partition's leader epoch as clients see it, given the leader epoch of its shard. */
    public int leaderEpoch(int partition, int shardEpoch) {
        Relocation exception = relocations.get(partition);
        return exception == null ? shardEpoch : exception.leaderEpoch(shardEpoch);
    }

    public Relocations relocations() {
        return relocations;
    }

    /** Returns a partition's exception, or the equivalent of its placement if it has none. */
    public Relocation relocation(int partition) {
        Relocation exception = relocations.get(partition);
        return exception == null ? Relocation.at(partition, shardOf(partition)) : exception;
    }

    public TopicImage withRelocations(Relocations newRelocations) {
        return new TopicImage(
                idMsb, idLsb, name, partitionCount, internal, placements, configs, mirror, newRelocations);
    }

    /** Returns the sorted ids of the shards that may hold its records, in time independent of the partition count. */
    public List<Integer> shardIds() {
        if (partitionCount == 1 && relocations.isEmpty()) {
            return List.of(placements.shardOf(0));
        }
        Set<Integer> ids = new TreeSet<>();
        relocations.forEachShard(ids::add);
        for (int i = 0; i < placements.size(); i++) {
            Placement placement = placements.get(i);
            int end = i + 1 < placements.size() ? placements.get(i + 1).fromPartition() : partitionCount;
            int from = placement.fromPartition();
            for (int partition = from; partition < end && partition - from < placement.modulus(); partition++) {
                ids.add(placement.shardOf(partition));
            }
        }
        return List.copyOf(ids);
    }

    /** Returns the sorted ids of the pools that may hold its records. Ignores placements that exceptions override. */
    public Set<Integer> poolIds() {
        Set<Integer> ids = placedPoolIds();
        relocations.forEachShard(shard -> ids.add(ShardImage.poolId(shard)));
        return ids;
    }

    /** Like {@link #poolIds}, but without the pools that hold only leftovers. */
    public Set<Integer> homePoolIds() {
        Set<Integer> ids = placedPoolIds();
        relocations.forEach(each -> {
            ids.add(ShardImage.poolId(each.home().shardId()));
            ids.add(ShardImage.poolId(each.destination()));
        });
        return ids;
    }

    private Set<Integer> placedPoolIds() {
        Set<Integer> ids = new TreeSet<>();
        for (int i = 0; i < placements.size(); i++) {
            int end = i + 1 < placements.size() ? placements.get(i + 1).fromPartition() : partitionCount;
            int partition = placements.get(i).fromPartition();
            while (partition < end && relocations.get(partition) != null) {
                partition++;
            }
            if (partition < end) {
                ids.add(placements.get(i).poolId());
            }
        }
        return ids;
    }

    TopicImage withIdentity(long newIdMsb, long newIdLsb, String newName) {
        return new TopicImage(
                newIdMsb, newIdLsb, newName, partitionCount, internal, placements, configs, mirror, relocations);
    }

    TopicImage withConfigs(Configs newConfigs) {
        return new TopicImage(
                idMsb, idLsb, name, partitionCount, internal, placements, newConfigs, mirror, relocations);
    }

    TopicImage withPartitions(int newCount, Placements newPlacements) {
        return new TopicImage(idMsb, idLsb, name, newCount, internal, newPlacements, configs, mirror, relocations);
    }

    /** Returns whether the topics are equal apart from their ids and names. */
    boolean hasShapeOf(TopicImage other) {
        return partitionCount == other.partitionCount
                && internal == other.internal
                && placements.equals(other.placements)
                && configs.equals(other.configs)
                && Objects.equals(mirror, other.mirror)
                && relocations.equals(other.relocations);
    }

    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof TopicImage that
                        && idMsb == that.idMsb
                        && idLsb == that.idLsb
                        && name.equals(that.name)
                        && hasShapeOf(that));
    }

    @Override
    public int hashCode() {
        return Long.hashCode(idMsb ^ idLsb);
    }

    @Override
    public String toString() {
        return "TopicImage(name=" + name + " id=" + id() + " partitions=" + partitionCount + ")";
    }
}
