package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.bool;
import static io.braid.broker.config.ConfigType.decimal;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.oneOf;
import static io.braid.broker.config.ConfigType.setOf;
import static io.braid.broker.config.ConfigType.whole;

import io.braid.log.entry.EntryBatch;
import java.util.List;

/** The keys of a node about topics: what may be made, and what holds where a topic says nothing itself ({@link TopicKeys}). */
public final class TopicDefaultKeys {
    static final String LARGEST_BATCH =
            "Largest batch that a producer may send, compressed. Whatever it says, a batch has at most "
                    + EntryBatch.MAX_BATCH_BYTES + " bytes, and fits into a request (`socket.request.max.bytes`).";

    private static final String FOREVER = "9223372036854775807";

    public static final ConfigKey<Integer> NUM_PARTITIONS = key(
            "num.partitions",
            integer(1, 1_000_000),
            "1",
            "partitions",
            "Partitions of a topic that is created without a number. Where brokers do not set it, that of the leading"
                    + " controller counts.");
    public static final ConfigKey<Integer> DEFAULT_REPLICATION_FACTOR = key(
            "default.replication.factor",
            integer(1, Short.MAX_VALUE),
            "3",
            "replicas",
            "Replicas of a topic that is created without a number. Unless it is set, here or on the leading controller,"
                    + " there are as many as brokers, up to 3: those of topics that were made earlier are added when brokers"
                    + " come.");
    public static final ConfigKey<Boolean> AUTO_CREATE_TOPICS = key(
            "auto.create.topics.enable",
            bool(),
            "true",
            "",
            "Whether asking for a topic that does not exist creates it, for clients that want this.");
    public static final ConfigKey<Boolean> DELETE_TOPIC_ENABLE =
            key("delete.topic.enable", bool(), "true", "", "Whether topics can be deleted.");
    public static final ConfigKey<Integer> MAX_TOPIC_PARTITIONS = key(
            "max.topic.partitions",
            integer(1, 10_000_000),
            "1000000",
            "partitions",
            "Most partitions of one topic; a request for more is refused.");
    public static final ConfigKey<Integer> MESSAGE_MAX_BYTES = key(
                    "message.max.bytes", integer(0, Integer.MAX_VALUE), "1048588", "bytes", LARGEST_BATCH)
            .atRunTime();
    public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = key(
                    "min.insync.replicas",
                    integer(1, Short.MAX_VALUE),
                    "1",
                    "replicas",
                    "In-sync replicas without which a write with acks=all is refused.")
            .atRunTime();
    public static final ConfigKey<List<String>> LOG_CLEANUP_POLICY = key(
                    "log.cleanup.policy",
                    setOf("a list of delete, compact", t -> {
                        ConfigType.require(t.equals("delete") || t.equals("compact"));
                        return t;
                    }),
                    "delete",
                    "",
                    "Default of cleanup.policy.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_RETENTION_MS = key(
                    "log.retention.ms",
                    whole(-1, Long.MAX_VALUE),
                    "604800000",
                    "ms",
                    "Default of retention.ms: age after which records go; -1 keeps them.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_RETENTION_BYTES = key(
                    "log.retention.bytes",
                    whole(Long.MIN_VALUE, Long.MAX_VALUE),
                    "-1",
                    "bytes",
                    "Default of retention.bytes: size of a partition above which its oldest records go; below 0 sets"
                            + " no limit.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_DELETE_RETENTION_MS = key(
                    "log.cleaner.delete.retention.ms",
                    whole(0, Long.MAX_VALUE),
                    "86400000",
                    "ms",
                    "Default of delete.retention.ms.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_MIN_COMPACTION_LAG_MS = key(
                    "log.cleaner.min.compaction.lag.ms",
                    whole(0, Long.MAX_VALUE),
                    "0",
                    "ms",
                    "Default of min.compaction.lag.ms.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_CLEANER_MAX_COMPACTION_LAG_MS = key(
                    "log.cleaner.max.compaction.lag.ms",
                    whole(1, Long.MAX_VALUE),
                    FOREVER,
                    "ms",
                    "Default of max.compaction.lag.ms.")
            .atRunTime();
    public static final ConfigKey<Double> LOG_CLEANER_MIN_CLEANABLE_RATIO = key(
                    "log.cleaner.min.cleanable.ratio",
                    decimal(0, 1),
                    "0.5",
                    "",
                    "Default of min.cleanable.dirty.ratio.")
            .atRunTime();
    public static final ConfigKey<String> LOG_TIMESTAMP_TYPE = key(
                    "log.message.timestamp.type",
                    oneOf("CreateTime", "LogAppendTime"),
                    "CreateTime",
                    "",
                    "Default of message.timestamp.type.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_TIMESTAMP_BEFORE_MAX_MS = key(
                    "log.message.timestamp.before.max.ms",
                    whole(0, Long.MAX_VALUE),
                    FOREVER,
                    "ms",
                    "Default of message.timestamp.before.max.ms.")
            .atRunTime();
    public static final ConfigKey<Long> LOG_TIMESTAMP_AFTER_MAX_MS = key(
                    "log.message.timestamp.after.max.ms",
                    whole(0, Long.MAX_VALUE),
                    "3600000",
                    "ms",
                    "Default of message.timestamp.after.max.ms. A timestamp far in the future would pin its segment.")
            .atRunTime();
    public static final ConfigKey<String> COMPRESSION_TYPE = key(
                    "compression.type",
                    oneOf("producer", "uncompressed", "gzip", "lz4", "snappy", "zstd"),
                    "producer",
                    "",
                    "Default of compression.type.")
            .atRunTime();

    // ---- taken without effect, as the keys of topics are whose defaults they give
    static final String PASSED_THROUGH =
            "Batches that are re-encoded for compression.type are so with the codec's default level.";
    static final String SHARED_LOG = "A topic has no files of its own: its records lie in its shards' logs.";
    static final String NODE_FLUSH = "When records are forced to disk is set for the node: see flush.";
    static final String NO_TIERS = "There is no remote storage.";
    static final String OF_THE_POOL =
            "Replicas that were not in sync may lead all shards of a pool or none: braid topics alter --unclean-election"
                    + " says which, braid shards elect --unclean does it once.";

    static final ConfigKey<Boolean> UNCLEAN_LEADER_ELECTION = unused(
            "unclean.leader.election.enable",
            bool(),
            "false",
            "",
            "Whether a replica that was not in sync may lead when no other can.",
            OF_THE_POOL);
    static final ConfigKey<Integer> COMPRESSION_GZIP_LEVEL = unused(
            "compression.gzip.level",
            ConfigType.of(ConfigType.Wire.INT, "a whole number from 1 to 9, or -1", text -> {
                int level = Integer.parseInt(text);
                ConfigType.require(level == -1 || (level >= 1 && level <= 9));
                return level;
            }),
            "-1",
            "",
            "Level of gzip.",
            PASSED_THROUGH);
    static final ConfigKey<Integer> COMPRESSION_LZ4_LEVEL =
            unused("compression.lz4.level", integer(1, 17), "9", "", "Level of lz4.", PASSED_THROUGH);
    static final ConfigKey<Integer> COMPRESSION_ZSTD_LEVEL =
            unused("compression.zstd.level", integer(-131072, 22), "3", "", "Level of zstd.", PASSED_THROUGH);
    static final ConfigKey<Integer> LOG_INDEX_SIZE_MAX_BYTES = unused(
            "log.index.size.max.bytes",
            integer(4, Integer.MAX_VALUE),
            "10485760",
            "bytes",
            "Size of an index.",
            SHARED_LOG);
    static final ConfigKey<Integer> LOG_INDEX_INTERVAL_BYTES = unused(
            "log.index.interval.bytes",
            integer(0, Integer.MAX_VALUE),
            "4096",
            "bytes",
            "Density of an index.",
            "Every batch has its row in the index.");
    static final ConfigKey<Long> LOG_SEGMENT_DELETE_DELAY_MS = unused(
            "log.segment.delete.delay.ms",
            whole(0, Long.MAX_VALUE),
            "60000",
            "ms",
            "Delay of a file's deletion.",
            SHARED_LOG);
    static final ConfigKey<Boolean> LOG_PREALLOCATE = unused(
            "log.preallocate",
            bool(),
            "false",
            "",
            "Whether files are preallocated.",
            "Segments are always preallocated.");
    static final ConfigKey<Long> LOG_FLUSH_INTERVAL_MESSAGES = unused(
            "log.flush.interval.messages",
            whole(1, Long.MAX_VALUE),
            FOREVER,
            "records",
            "Records per fsync.",
            NODE_FLUSH);
    static final ConfigKey<Long> LOG_LOCAL_RETENTION_MS = unused(
            "log.local.retention.ms",
            whole(-2, Long.MAX_VALUE),
            "-2",
            "ms",
            "Age before the local copy goes.",
            NO_TIERS);
    static final ConfigKey<Long> LOG_LOCAL_RETENTION_BYTES = unused(
            "log.local.retention.bytes", whole(-2, Long.MAX_VALUE), "-2", "bytes", "Size of the local copy.", NO_TIERS);

    private TopicDefaultKeys() {}

    private static <T> ConfigKey<T> unused(
            String name, ConfigType<T> type, String defaultText, String unit, String doc, String why) {
        return key(name, type, defaultText, unit, doc).atRunTime().ignored(why);
    }
}
