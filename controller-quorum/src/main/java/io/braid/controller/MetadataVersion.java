package io.braid.controller;

import io.braid.image.FeatureRange;
import java.util.List;

/** Levels of the feature {@code metadata.version}: which formats of records and commands may be written. */
public final class MetadataVersion {
    /** Name of the feature. */
    public static final String FEATURE = "metadata.version";
    /** The first. */
    public static final short MIN = 1;
    /** From here on shards move: records name the replicas that are added and removed, and brokers are cordoned. */
    public static final short SHARD_MOVES = 2;
    /** From here on committed offsets and classic groups are written as Kafka lays them out. */
    public static final short KAFKA_GROUP_RECORDS = 3;
    /** From here on {@code max.message.bytes} may be above 15 MiB, and batches are. */
    public static final short ANY_LARGEST_BATCH = 3;
    /** From here on pools know how many replicas they are to have, and topics are laid evenly over the brokers. */
    public static final short EVEN_PLACEMENT = 4;
    /** From here on a broker changes the in-sync sets of many shards by one command. */
    public static final short IN_SYNC_ROUNDS = 5;
    /** From here on brokers tell each other of transactions. */
    public static final short TRANSACTIONS = 6;
    /** From here on there are ACLs, credentials and quotas. */
    public static final short ACCESS = 7;
    /** From here on there are rules and views by prefix, and places in a shard's log count records. */
    public static final short PREFIXES = 8;
    /** From here on brokers serve clients that are connected to other brokers. */
    public static final short GATEWAYS = 8;
    /** From here on brokers add up together what prefixes of topic names have stored. */
    public static final short STORED_LIMITS = 8;
    /** From this level on, a transaction can complete while one of its shards has no leader. */
    public static final short DEFERRED_MARKERS = 9;

    /** From this level on, compaction removes abort markers. */
    public static final short ABORT_MARKER_REMOVAL = 9;
    /** From this level on, a view covers only the default pool and the pools that hold its topics. */
    public static final short SELECTIVE_VIEWS = 9;
    /** From this level on, APPEND cannot make a config value longer than the protocol can describe. */
    public static final short BOUNDED_APPENDS = 9;
    /** From this level on, ETags, event ids and cursors in HTTP responses include the topic id. */
    public static final short HTTP_TOPIC_IDS = 9;
    /** From this level on, controllers still recognize duplicate commands of a broker after it has restarted. */
    public static final short RESULTS_OUTLIVE_RESTARTS = 9;

    /** The newest that this code can work with. */
    public static final short LATEST = DEFERRED_MARKERS;

    private MetadataVersion() {}

    /** The features of this release, as a broker registers them. */
    public static List<FeatureRange> supported() {
        return List.of(new FeatureRange(FEATURE, MIN, LATEST));
    }
}
