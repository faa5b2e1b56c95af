package io.braid.controller;

import io.braid.image.FeatureRange;
import java.util.List;

/**
 * The levels of the {@code metadata.version} feature, which determine the formats that may be written. Features of the minimum
 * level and below are always enabled, so they have no name here.
 */
public final class MetadataVersion {
    public static final String FEATURE = "metadata.version";

    /** The lowest level at which this release serves. {@code MinimumLevel} raises a lower one. */
    public static final short MINIMUM = 16;

    /** From this level on, a partition's ETag has a leader epoch, and leaders check the epoch that an append requires. */
    public static final short ETAG_EPOCHS = 17;

    /** From this level on, the HTTP cursors and event ids of many partitions are packed. */
    public static final short PACKED_POSITIONS = 17;

    /** From this level on, shards record their forced elections, and an operator can choose the replica. */
    public static final short FORCED_ELECTIONS = 17;

    /** From this level on, the metadata records the brokers' disks, so that a copy of a stopped cluster is fenced. */
    public static final short KNOWN_DISKS = 17;

    /** From this level on, a partition moves only if all its views allow reordering. */
    public static final short ORDERED_VIEWS = 17;

    /** From this level on, a topic or a rule can set {@code flush}. */
    public static final short TOPIC_FLUSH = 17;

    /** From this level on, a topic or a rule can set {@code key.index.headers}. */
    public static final short INDEXED_HEADERS = 17;

    /** From this level on, an automatic unclean election needs the consent of all topics in its shard, instead of its pool. */
    public static final short UNCLEAN_TOPICS = 17;

    /** From this level on, a receipt counts its records and waits for restored copies, and more such restores are kept. */
    public static final short ERASURE_EXTENTS = 17;

    /** Brokers that support this level repair damaged logs from each other, even before the cluster has reached it. */
    public static final short REPAIR = 17;

    /** A queue marks the failed records whose content no dead letter has. */
    public static final short UNCOPIED_RECORDS = 17;

    /** From this level on, a conditional append can require any record of its key. */
    public static final short ANY_KEY_RECORD = 17;

    /** From this level on, a batch can depend on several keys, and can have a command id. */
    public static final short ATOMIC_APPENDS = 17;

    /** From this level on, a topic whose partitioner was removed has a placement epoch above 0. */
    public static final short REMOVED_PARTITIONERS = 17;

    /** From this level on, heartbeat responses have the metadata version that all unfenced brokers have applied. */
    public static final short APPLIED_VERSIONS = 17;

    /** From this level on, a broker acknowledges small writes from its journal, which older releases would not replay. */
    public static final short JOURNAL = 17;

    /** From this level on, heartbeats carry link reports, with which a leader that has lost its followers finds a successor. */
    public static final short LINK_REPORTS = 17;

    /** From this level on, brokers serve MQTT, and store its sessions. */
    public static final short MQTT = 17;

    /** The latest level that this release supports. */
    public static final short LATEST = FORCED_ELECTIONS;

    private MetadataVersion() {}

    /**
     * Returns the features of this release, as a broker registers them. The range starts below {@link #MINIMUM}, because a
     * broker must register at the stored level before it can raise it.
     */
    public static List<FeatureRange> supported() {
        return List.of(new FeatureRange(FEATURE, (short) 1, LATEST));
    }
}
