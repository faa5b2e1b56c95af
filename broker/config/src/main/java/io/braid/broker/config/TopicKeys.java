package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.decimal;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.require;
import static io.braid.broker.config.ConfigType.setOf;
import static io.braid.broker.config.ConfigType.whole;

import io.braid.image.TopicImage;
import java.util.List;
import java.util.Set;

/** The keys of a topic: Kafka's, so that any client's topic settings are understood. */
public final class TopicKeys {

    private static final String EVERY_REPLICA =
            "A broker throttles all that it catches up with: see follower.replication.throttled.rate.";

    private static final ConfigType<List<String>> THROTTLED_REPLICAS =
            setOf("a list of partition:broker, or *", replica -> {
                require(replica.equals("*") || replica.matches("[0-9]{1,10}:[0-9]{1,10}"));
                return replica;
            });

    // ---- what is kept
    public static final ConfigKey<List<String>> CLEANUP = key(
                    "cleanup.policy",
                    TopicDefaultKeys.LOG_CLEANUP_POLICY.type(),
                    "",
                    "",
                    "delete: old records go by age and size. compact: of every key the last record stays. An empty list"
                            + " keeps everything.")
            .defaultFrom(TopicDefaultKeys.LOG_CLEANUP_POLICY);
    public static final ConfigKey<Long> RETENTION_MS = key(
                    "retention.ms",
                    whole(-1, Long.MAX_VALUE),
                    "",
                    "ms",
                    "Minimum age at which records are deleted; -1 keeps them. See also segment.ms.")
            .defaultFrom(TopicDefaultKeys.LOG_RETENTION_MS);
    public static final ConfigKey<Long> RETENTION_BYTES = key(
                    "retention.bytes",
                    whole(Long.MIN_VALUE, Long.MAX_VALUE),
                    "",
                    "bytes",
                    "Size of a partition above which its oldest records are deleted; below 0 sets no limit. See also"
                            + " segment.bytes.")
            .defaultFrom(TopicDefaultKeys.LOG_RETENTION_BYTES);
    public static final ConfigKey<Long> DELETE_RETENTION_MS = key(
                    "delete.retention.ms",
                    whole(0, Long.MAX_VALUE),
                    "",
                    "ms",
                    "How long a tombstone of a compacted topic stays.")
            .defaultFrom(TopicDefaultKeys.LOG_CLEANER_DELETE_RETENTION_MS);
    public static final ConfigKey<Long> MIN_COMPACTION_LAG_MS = key(
                    "min.compaction.lag.ms",
                    whole(0, Long.MAX_VALUE),
                    "",
                    "ms",
                    "Least time that a record of a compacted topic stays.")
            .defaultFrom(TopicDefaultKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS);
    public static final ConfigKey<Long> MAX_COMPACTION_LAG_MS = key(
                    "max.compaction.lag.ms",
                    whole(1, Long.MAX_VALUE),
                    "",
                    "ms",
                    "Longest time that a record of a compacted topic stays out of compaction.")
            .defaultFrom(TopicDefaultKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS);
    public static final ConfigKey<Double> MIN_CLEANABLE_DIRTY_RATIO = key(
                    "min.cleanable.dirty.ratio",
                    decimal(0, 1),
                    "",
                    "",
                    "Share of a compacted partition that must be uncompacted before it is compacted again.")
            .defaultFrom(TopicDefaultKeys.LOG_CLEANER_MIN_CLEANABLE_RATIO);

    // ---- what is accepted from producers
    public static final ConfigKey<Integer> MAX_MESSAGE_BYTES = key(
                    "max.message.bytes", integer(0, Integer.MAX_VALUE), "", "bytes", TopicDefaultKeys.LARGEST_BATCH)
            .defaultFrom(TopicDefaultKeys.MESSAGE_MAX_BYTES);
    public static final ConfigKey<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES = key(
            "max.decompressed.message.bytes",
            integer(0, Integer.MAX_VALUE),
            "2147483647",
            "bytes",
            "Largest record of a compressed batch, after decompression. A producer that exceeds it gets INVALID_RECORD.");
    public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = key(
                    "min.insync.replicas",
                    integer(1, Short.MAX_VALUE),
                    "",
                    "",
                    "In-sync replicas without which a write with acks=all is refused.")
            .defaultFrom(TopicDefaultKeys.MIN_INSYNC_REPLICAS);
    public static final ConfigKey<String> COMPRESSION = key(
                    "compression.type",
                    oneOf("producer", "uncompressed", "gzip", "lz4", "snappy", "zstd"),
                    "",
                    "",
                    "Codec of stored batches; producer keeps each batch as it was sent, any other is re-encoded if it"
                            + " differs.")
            .defaultFrom(TopicDefaultKeys.COMPRESSION_TYPE);
    public static final ConfigKey<String> TIMESTAMP_TYPE = key(
                    "message.timestamp.type",
                    oneOf("CreateTime", "LogAppendTime"),
                    "",
                    "",
                    "CreateTime keeps the producer's timestamps; LogAppendTime sets the broker's.")
            .defaultFrom(TopicDefaultKeys.LOG_TIMESTAMP_TYPE);
    public static final ConfigKey<Long> TIMESTAMP_BEFORE_MAX_MS = key(
                    "message.timestamp.before.max.ms",
                    whole(0, Long.MAX_VALUE),
                    "",
                    "ms",
                    "How far a producer's timestamp may lie in the past.")
            .defaultFrom(TopicDefaultKeys.LOG_TIMESTAMP_BEFORE_MAX_MS);
    public static final ConfigKey<Long> TIMESTAMP_AFTER_MAX_MS = key(
                    "message.timestamp.after.max.ms",
                    whole(0, Long.MAX_VALUE),
                    "",
                    "ms",
                    "How far a producer's timestamp may lie in the future.")
            .defaultFrom(TopicDefaultKeys.LOG_TIMESTAMP_AFTER_MAX_MS);

    // ---- segments
    public static final ConfigKey<Long> SEGMENT_MS = key(
                    "segment.ms",
                    whole(1, Long.MAX_VALUE),
                    "",
                    "ms",
                    "Retention keeps expired records up to this much older than the first retained record, as a Kafka"
                            + " segment would. For a compacted topic, also the age at which the shard's segment is sealed.")
            .defaultFrom(NodeKeys.LOG_ROLL_MS);
    public static final ConfigKey<Integer> SEGMENT_BYTES = key(
                    "segment.bytes",
                    integer(1 << 20, Integer.MAX_VALUE),
                    "",
                    "bytes",
                    "Retention keeps up to this many bytes of expired records before the first retained record of a"
                            + " partition, as a Kafka segment would.")
            .defaultFrom(NodeKeys.LOG_SEGMENT_BYTES);

    public static final ConfigKey<Boolean> REMOTE_STORAGE_ENABLE = key(
            "remote.storage.enable",
            ConfigType.of(ConfigType.Wire.BOOLEAN, "false: there is no remote storage", text -> {
                require(!bool().parse(text));
                return false;
            }),
            "false",
            "",
            "Only false is accepted: there is no remote storage.");

    // ---- views
    static final ConfigKey<String> VIEW_OF = key(
            TopicImage.VIEW_OF,
            ConfigType.of(ConfigType.Wire.STRING, "the beginning of topic names", text -> {
                require(text.matches("[a-zA-Z0-9._-]{0,249}"));
                return text;
            }),
            "",
            "",
            "Makes the topic a view, which shows all topics whose names begin so; with an empty value all that there are."
                    + " Only when the topic is created.");
    static final ConfigKey<String> VIEW_RECORDS = key(
            ViewRecords.KEY,
            oneOf(ViewRecords.WITH_SOURCE.value(), ViewRecords.AS_STORED.value()),
            ViewRecords.WITH_SOURCE.value(),
            "",
            "with-source: a view's records have headers that say where they come from. as-stored: batches stay as they were"
                    + " sent.");

    /** They mean something for views only, and are shown of no other topic. */
    static final Set<ConfigKey<?>> OF_VIEWS = Set.of(VIEW_OF, VIEW_RECORDS);

    public static final ConfigTable TABLE = ConfigTable.builder("topic")
            .section(
                    "What is kept",
                    "",
                    CLEANUP,
                    RETENTION_MS,
                    RETENTION_BYTES,
                    DELETE_RETENTION_MS,
                    MIN_COMPACTION_LAG_MS,
                    MAX_COMPACTION_LAG_MS,
                    MIN_CLEANABLE_DIRTY_RATIO)
            .section(
                    "What producers may send",
                    "",
                    MAX_MESSAGE_BYTES,
                    MAX_DECOMPRESSED_MESSAGE_BYTES,
                    MIN_INSYNC_REPLICAS,
                    COMPRESSION,
                    TIMESTAMP_TYPE,
                    TIMESTAMP_BEFORE_MAX_MS,
                    TIMESTAMP_AFTER_MAX_MS)
            .section("Segments", "", SEGMENT_MS, SEGMENT_BYTES)
            .section("Views", "Other topics, read as one: [views](../concepts/views.md).", VIEW_OF, VIEW_RECORDS)
            .section("Only one value allowed", "", REMOTE_STORAGE_ENABLE)
            .section(
                    "Accepted without effect",
                    "",
                    like("unclean.leader.election.enable", TopicDefaultKeys.UNCLEAN_LEADER_ELECTION),
                    like("compression.gzip.level", TopicDefaultKeys.COMPRESSION_GZIP_LEVEL),
                    like("compression.lz4.level", TopicDefaultKeys.COMPRESSION_LZ4_LEVEL),
                    like("compression.zstd.level", TopicDefaultKeys.COMPRESSION_ZSTD_LEVEL),
                    key("segment.jitter.ms", whole(0, Long.MAX_VALUE), "0", "ms", "Random part of segment.ms.")
                            .ignored(TopicDefaultKeys.SHARED_LOG),
                    like("segment.index.bytes", TopicDefaultKeys.LOG_INDEX_SIZE_MAX_BYTES),
                    like("index.interval.bytes", TopicDefaultKeys.LOG_INDEX_INTERVAL_BYTES),
                    like("file.delete.delay.ms", TopicDefaultKeys.LOG_SEGMENT_DELETE_DELAY_MS),
                    like("preallocate", TopicDefaultKeys.LOG_PREALLOCATE),
                    like("flush.messages", TopicDefaultKeys.LOG_FLUSH_INTERVAL_MESSAGES),
                    key("flush.ms", whole(0, Long.MAX_VALUE), "9223372036854775807", "ms", "Time between fsyncs.")
                            .ignored(TopicDefaultKeys.NODE_FLUSH),
                    like("local.retention.ms", TopicDefaultKeys.LOG_LOCAL_RETENTION_MS),
                    like("local.retention.bytes", TopicDefaultKeys.LOG_LOCAL_RETENTION_BYTES),
                    key("remote.log.copy.disable", bool(), "false", "", "Stops copying.")
                            .ignored(TopicDefaultKeys.NO_TIERS),
                    key("remote.log.delete.on.disable", bool(), "false", "", "Deletes the copy.")
                            .ignored(TopicDefaultKeys.NO_TIERS),
                    key("remote.copy.lag.ms", whole(-1, Long.MAX_VALUE), "0", "ms", "Age before a copy is made.")
                            .ignored(TopicDefaultKeys.NO_TIERS),
                    key("remote.copy.lag.bytes", whole(-1, Long.MAX_VALUE), "0", "bytes", "Size before a copy is made.")
                            .ignored(TopicDefaultKeys.NO_TIERS),
                    key(
                                    "errors.deadletterqueue.group.enable",
                                    bool(),
                                    "false",
                                    "",
                                    "Whether share groups may write undeliverable records to the topic.")
                            .ignored("There are no share groups."),
                    key("leader.replication.throttled.replicas", THROTTLED_REPLICAS, "", "", "Throttled replicas.")
                            .ignored(EVERY_REPLICA),
                    key("follower.replication.throttled.replicas", THROTTLED_REPLICAS, "", "", "Throttled replicas.")
                            .ignored(EVERY_REPLICA))
            .build();

    private TopicKeys() {}

    /** A topic's key that has no more effect than the broker's key that gives its default. */
    private static <T> ConfigKey<T> like(String name, ConfigKey<T> broker) {
        return key(name, broker.type(), "", broker.unit(), broker.doc())
                .defaultFrom(broker)
                .ignored(broker.ignored().orElseThrow());
    }
}
