package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.declaredIn;
import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.setOf;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.log.config.FlushMode;
import io.braid.log.entry.EntryBatch;
import java.util.List;
import java.util.Set;

/** The node keys for topic limits and for the defaults of {@link TopicKeys}. */
public final class TopicDefaultKeys {
    static final String LARGEST_BATCH =
            "The maximum size of a record batch that a producer can send, after compression. Regardless"
                    + " of this value, a batch cannot exceed " + EntryBatch.MAX_BATCH_BYTES
                    + " bytes and must fit in a request (`socket.request.max.bytes`).";

    private static final String FOREVER = "9223372036854775807";

    public static final ConfigKey<Integer> NUM_PARTITIONS = key(
            "num.partitions",
            integer(1, 1_000_000).in("partitions"),
            "1",
            "The number of partitions for a topic that is created without a partition count. If a broker"
                    + " does not set this key, the value on the active controller applies.");
    public static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR = key(
            "default.replication.factor",
            integer(1, Short.MAX_VALUE).in("replicas"),
            "3",
            "The replication factor for a topic that is created without one. If this key is set neither"
                    + " on this node nor on the active controller, topics get one replica per broker, up to 3, and"
                    + " existing topics gain replicas as brokers join.");
    public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS = key(
            "auto.create.topics.enable",
            bool(),
            "true",
            "Whether a request for a topic that does not exist creates it, if the client allows automatic"
                    + " creation.");
    public static final ConfigKey<Boolean> DELETE_TOPIC_ENABLE =
            key("delete.topic.enable", bool(), "true", "Whether topics can be deleted.");
    public static final ConfigKey<Integer> MAX_TOPIC_PARTITIONS = key(
            "max.topic.partitions",
            integer(1, 10_000_000).in("partitions"),
            "1000000",
            "The maximum number of partitions in one topic. A request for more is rejected.");
    public static final ConfigKey<Integer> MESSAGE_MAX_BYTES = key(
                    "message.max.bytes", integer(0, Integer.MAX_VALUE).in("bytes"), "1048588", LARGEST_BATCH)
            .atRunTime();
    public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = key(
                    "min.insync.replicas",
                    integer(1, Short.MAX_VALUE).in("replicas"),
                    "1",
                    "The minimum number of in-sync replicas required to accept a write with acks=all."
                            + " Unless you set it, it is 2 for partitions with three or more replicas.")
            .atRunTime();
    public static final ConfigKey<FlushMode> FLUSH = key(
            "flush",
            oneOf(FlushMode.class),
            "group",
            "Determines when a write with acks=all is acknowledged. With `group`, the in-sync replicas first"
                    + " fsync it together with concurrent writes, so it survives a power failure. With `replicated`,"
                    + " they only need it in their page caches, so it survives a power failure only if one of them"
                    + " keeps power.");
    static final ConfigKey<Long> LOG_FLUSH_INTERVAL_MESSAGES = key(
                    "log.flush.interval.messages",
                    longInteger(1, Long.MAX_VALUE).in("records"),
                    FOREVER,
                    "The maximum number of records between two fsyncs. The write that reaches it waits for the fsync,"
                            + " even with acks=1 or flush=replicated.")
            .atRunTime();
    public static final ConfigKey<List<String>> LOG_CLEANUP_POLICY = key(
                    "log.cleanup.policy",
                    setOf("a list of delete, compact", checked(Set.of("delete", "compact")::contains)),
                    "delete",
                    "The default cleanup.policy for topics.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_RETENTION_MS = key(
                    "log.retention.ms",
                    longInteger(-1, Long.MAX_VALUE).in("ms"),
                    "604800000",
                    "The default retention.ms for topics: the age after which records are deleted. The value -1"
                            + " means no time limit.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_RETENTION_BYTES = key(
                    "log.retention.bytes",
                    longInteger(Long.MIN_VALUE, Long.MAX_VALUE).in("bytes"),
                    "-1",
                    "The default retention.bytes for topics: the partition size above which the oldest records"
                            + " are deleted. A negative value means no size limit.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_DELETE_RETENTION_MS = key(
                    "log.cleaner.delete.retention.ms",
                    longInteger(0, Long.MAX_VALUE).in("ms"),
                    "86400000",
                    "The default delete.retention.ms for topics.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_MIN_COMPACTION_LAG_MS = key(
                    "log.cleaner.min.compaction.lag.ms",
                    longInteger(0, Long.MAX_VALUE).in("ms"),
                    "0",
                    "The default min.compaction.lag.ms for topics.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_MAX_COMPACTION_LAG_MS = key(
                    "log.cleaner.max.compaction.lag.ms",
                    longInteger(1, Long.MAX_VALUE).in("ms"),
                    FOREVER,
                    "The default max.compaction.lag.ms for topics.")
            .atRunTime();
    public static final ConfigKey<Double> LOG_CLEANER_MIN_CLEANABLE_RATIO = key(
                    "log.cleaner.min.cleanable.ratio",
                    decimal(0, 1),
                    "0.5",
                    "The default min.cleanable.dirty.ratio for topics.")
            .atRunTime();
    public static final ConfigKey<String> LOG_TIMESTAMP_TYPE = key(
                    "log.message.timestamp.type",
                    oneOf("CreateTime", "LogAppendTime"),
                    "CreateTime",
                    "The default message.timestamp.type for topics.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_TIMESTAMP_BEFORE_MAX_MS = key(
                    "log.message.timestamp.before.max.ms",
                    longInteger(0, Long.MAX_VALUE).in("ms"),
                    FOREVER,
                    "The default message.timestamp.before.max.ms for topics.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_TIMESTAMP_AFTER_MAX_MS = key(
                    "log.message.timestamp.after.max.ms",
                    longInteger(0, Long.MAX_VALUE).in("ms"),
                    "3600000",
                    "The default message.timestamp.after.max.ms for topics. A timestamp far in the future would"
                            + " prevent its segment from being deleted.")
            .atRunTime();
    public static final ConfigKey<String> COMPRESSION_TYPE = key(
                    "compression.type",
                    oneOf("producer", "uncompressed", "gzip", "lz4", "snappy", "zstd"),
                    "producer",
                    "The default compression.type for topics.")
            .atRunTime();

    // The following keys are accepted but have no effect, like the topic keys that inherit from them.
    static final String PASSED_THROUGH =
            "Batches that are recompressed because of compression.type use the codec's default level.";
    static final String SHARED_LOG =
            "Topics have no dedicated files. Their records are stored in the logs of their shards.";

    static final ConfigKey<Boolean> UNCLEAN_LEADER_ELECTION = ignored(
            "unclean.leader.election.enable",
            bool(),
            "false",
            "Whether a replica that is not in the ISR can become leader as a last resort.",
            "Set it for each topic instead.");
    static final ConfigKey<Integer> COMPRESSION_GZIP_LEVEL = ignored(
            "compression.gzip.level",
            ConfigType.of(
                    ConfigType.Wire.INT,
                    "an integer from 1 to 9, or -1",
                    checked(Integer::parseInt, level -> level == -1 || (level >= 1 && level <= 9))),
            "-1",
            "The compression level for gzip.",
            PASSED_THROUGH);
    static final ConfigKey<Integer> COMPRESSION_LZ4_LEVEL =
            ignored("compression.lz4.level", integer(1, 17), "9", "The compression level for lz4.", PASSED_THROUGH);
    static final ConfigKey<Integer> COMPRESSION_ZSTD_LEVEL = ignored(
            "compression.zstd.level", integer(-131072, 22), "3", "The compression level for zstd.", PASSED_THROUGH);
    static final ConfigKey<Integer> LOG_INDEX_SIZE_MAX_BYTES = ignored(
            "log.index.size.max.bytes",
            integer(4, Integer.MAX_VALUE).in("bytes"),
            "10485760",
            "The maximum size of an offset index.",
            SHARED_LOG);
    static final ConfigKey<Integer> LOG_INDEX_INTERVAL_BYTES = ignored(
            "log.index.interval.bytes",
            integer(0, Integer.MAX_VALUE).in("bytes"),
            "4096",
            "The interval between entries in the offset index.",
            "Every batch has an entry in the index.");
    static final ConfigKey<Long> LOG_SEGMENT_DELETE_DELAY_MS = ignored(
            "log.segment.delete.delay.ms",
            longInteger(0, Long.MAX_VALUE).in("ms"),
            "60000",
            "The time to wait before a file is deleted.",
            SHARED_LOG + " A value above the default is rejected.");
    static final ConfigKey<Boolean> LOG_PREALLOCATE = ignored(
            "log.preallocate",
            bool(),
            "false",
            "Whether segment files are preallocated.",
            "Segments are always preallocated.");

    private TopicDefaultKeys() {}

    private static <T> ConfigKey<T> ignored(
            String name, ConfigType<T> type, String defaultText, String doc, String reason) {
        return key(name, type, defaultText, doc).atRunTime().ignored(reason);
    }

    /** Returns the keys that have an effect, or the others. */
    static List<ConfigKey<?>> withEffect(boolean effective) {
        return declaredIn(TopicDefaultKeys.class).stream()
                .filter(key -> key.ignored().isEmpty() == effective)
                .toList();
    }
}
