package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.concat;
import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigTable.section;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.broker.config.value.ConfigType.oneOf;
import static io.braid.broker.config.value.ConfigType.setOf;
import static io.braid.broker.config.value.ConfigType.text;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigTable;
import io.braid.broker.config.value.ConfigType;
import io.braid.broker.config.value.ViewRecords;
import io.braid.controller.UncleanElections;
import io.braid.image.RetentionPause;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.log.config.FlushMode;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The topic keys. They match Kafka's, so that topic settings from any client are accepted. */
public final class TopicKeys {

    /** The format of an entry in a list of throttled replicas: a partition and a broker id. */
    public static final Pattern THROTTLED_REPLICA = Pattern.compile("[0-9]{1,10}:[0-9]{1,10}");

    private static final ConfigType<List<String>> THROTTLED_REPLICAS = setOf(
            "a list of partition:broker, or *",
            checked(replica ->
                    replica.equals("*") || THROTTLED_REPLICA.matcher(replica).matches()));

    public static final ConfigKey<List<String>> CLEANUP = TopicDefaultKeys.LOG_CLEANUP_POLICY.overriddenBy(
            "cleanup.policy",
            "The retention policy of the topic. With `delete`, old records are deleted by age and size."
                    + " With `compact`, the latest record for each key is retained. An empty list retains all"
                    + " records.");
    public static final ConfigKey<Long> RETENTION_MS = TopicDefaultKeys.LOG_RETENTION_MS.overriddenBy(
            "retention.ms",
            "The minimum age at which records are deleted. The value -1 means no time limit, which is the default for"
                    + " streams and with `key.history`. Unless a topic, rule or broker sets a limit, the unfinished records of share groups remain. See also segment.ms.");
    public static final ConfigKey<Long> RETENTION_BYTES = TopicDefaultKeys.LOG_RETENTION_BYTES.overriddenBy(
            "retention.bytes",
            "The partition size above which the oldest records are deleted. A negative value means no"
                    + " size limit. See also segment.bytes.");
    public static final ConfigKey<Boolean> RETENTION_PAUSED = key(
            RetentionPause.TOPIC_KEY,
            bool(),
            "false",
            "Whether retention and compaction are [paused](../guides/backup.md#retention-after-a-restore). Listed only where it is set.");
    public static final ConfigKey<Long> DELETE_RETENTION_MS =
            TopicDefaultKeys.LOG_CLEANER_DELETE_RETENTION_MS.overriddenBy(
                    "delete.retention.ms", "The time for which tombstones are retained in a compacted topic.");
    public static final ConfigKey<Long> MIN_COMPACTION_LAG_MS =
            TopicDefaultKeys.LOG_CLEANER_MIN_COMPACTION_LAG_MS.overriddenBy(
                    "min.compaction.lag.ms", "The minimum time for which a record remains uncompacted.");
    public static final ConfigKey<Long> MAX_COMPACTION_LAG_MS =
            TopicDefaultKeys.LOG_CLEANER_MAX_COMPACTION_LAG_MS.overriddenBy(
                    "max.compaction.lag.ms", "The maximum time for which a record remains ineligible for compaction.");
    public static final ConfigKey<Double> MIN_CLEANABLE_DIRTY_RATIO =
            TopicDefaultKeys.LOG_CLEANER_MIN_CLEANABLE_RATIO.overriddenBy(
                    "min.cleanable.dirty.ratio",
                    "The fraction of a partition that must be uncompacted before the partition is compacted again."
                            + " A small partition may be compacted earlier, together with others, to free their segments.");

    public static final ConfigKey<Integer> MAX_MESSAGE_BYTES =
            TopicDefaultKeys.MESSAGE_MAX_BYTES.overriddenBy("max.message.bytes", TopicDefaultKeys.LARGEST_BATCH);
    public static final ConfigKey<Integer> MAX_DECOMPRESSED_MESSAGE_BYTES = key(
            "max.decompressed.message.bytes",
            integer(0, Integer.MAX_VALUE).in("bytes"),
            "2147483647",
            "The maximum size of a record in a compressed batch, after decompression. A producer that"
                    + " exceeds it receives INVALID_RECORD.");
    public static final ConfigKey<Integer> MIN_INSYNC_REPLICAS = key(
                    "min.insync.replicas", integer(1, Short.MAX_VALUE), TopicDefaultKeys.MIN_INSYNC_REPLICAS.doc())
            .defaultFrom(TopicDefaultKeys.MIN_INSYNC_REPLICAS);
    public static final ConfigKey<FlushMode> FLUSH = TopicDefaultKeys.FLUSH.overriddenBy(
            "flush", TopicDefaultKeys.FLUSH.doc() + " It is listed only where it is set.");
    public static final ConfigKey<Long> FLUSH_MESSAGES = TopicDefaultKeys.LOG_FLUSH_INTERVAL_MESSAGES.overriddenBy(
            "flush.messages", TopicDefaultKeys.LOG_FLUSH_INTERVAL_MESSAGES.doc());
    public static final ConfigKey<Long> FLUSH_MS = key(
            "flush.ms",
            longInteger(0, Long.MAX_VALUE).in("ms"),
            "9223372036854775807",
            "The maximum time that a record waits for an fsync. A value below the broker's log.flush.interval.ms"
                    + " has the effect of flush.messages=1.");
    public static final ConfigKey<String> COMPRESSION = TopicDefaultKeys.COMPRESSION_TYPE.overriddenBy(
            "compression.type",
            "The compression codec of stored batches. With `producer`, each batch is stored as it was"
                    + " sent. With any other value, batches that use a different codec are recompressed.");
    public static final ConfigKey<String> TIMESTAMP_TYPE = TopicDefaultKeys.LOG_TIMESTAMP_TYPE.overriddenBy(
            "message.timestamp.type",
            "The source of record timestamps. CreateTime keeps the producer's timestamps, and"
                    + " LogAppendTime uses the broker's clock.");
    public static final ConfigKey<Long> TIMESTAMP_BEFORE_MAX_MS =
            TopicDefaultKeys.LOG_TIMESTAMP_BEFORE_MAX_MS.overriddenBy(
                    "message.timestamp.before.max.ms",
                    "The maximum amount by which a producer's timestamp can be earlier than the broker's clock.");
    public static final ConfigKey<Long> TIMESTAMP_AFTER_MAX_MS =
            TopicDefaultKeys.LOG_TIMESTAMP_AFTER_MAX_MS.overriddenBy(
                    "message.timestamp.after.max.ms",
                    "The maximum amount by which a producer's timestamp can be later than the broker's clock.");

    public static final ConfigKey<Long> SEGMENT_MS = NodeKeys.LOG_ROLL_MS.overriddenBy(
            "segment.ms",
            "Retention keeps expired records that are up to this much older than the first retained"
                    + " record, as a Kafka segment would. For a compacted topic, this is also the age at which the"
                    + " shard's segment is sealed.");
    public static final ConfigKey<Integer> SEGMENT_BYTES = key(
                    "segment.bytes",
                    integer(1 << 20, Integer.MAX_VALUE).in("bytes"),
                    "Retention keeps up to this many bytes of expired records before the first retained record of a"
                            + " partition, as a Kafka segment would.")
            .defaultFrom(NodeKeys.LOG_SEGMENT_BYTES);

    static final ConfigKey<Boolean> UNCLEAN_LEADER_ELECTION = key(
            UncleanElections.TOPIC_KEY,
            bool(),
            "false",
            "Whether a replica that is not in the ISR can become leader as a last resort, which loses records. A shard has such an"
                    + " [election](../guides/operations.md#unclean-elections) only if all its topics allow it. It cannot be enabled in a rule.");

    public static final ConfigKey<List<String>> FOLLOWER_THROTTLED_REPLICAS = key(
            "follower.replication.throttled.replicas",
            THROTTLED_REPLICAS,
            "The replicas to which follower.replication.throttled.rate applies while they are not in the ISR. An"
                    + " entry throttles the partition's entire shard on that broker.");

    public static final ConfigKey<Boolean> REMOTE_STORAGE_ENABLE =
            RemoteStorageKeys.LOG_REMOTE_STORAGE_ENABLE.overriddenBy(
                    "remote.storage.enable",
                    "Whether the local copy of archived records is deleted according to local.retention.ms and"
                            + " local.retention.bytes. Records are archived regardless of this key, which requires"
                            + " remote.storage.url on the brokers.");
    public static final ConfigKey<Long> LOCAL_RETENTION_MS = RemoteStorageKeys.LOG_LOCAL_RETENTION_MS.overriddenBy(
            "local.retention.ms",
            "With remote.storage.enable, the age at which the local copy of archived records is deleted."
                    + " The value -2 means retention.ms, and -1 means no time limit.");
    public static final ConfigKey<Long> LOCAL_RETENTION_BYTES =
            RemoteStorageKeys.LOG_LOCAL_RETENTION_BYTES.overriddenBy(
                    "local.retention.bytes",
                    "With remote.storage.enable, the local size of a partition above which the local copy of"
                            + " archived records is deleted. The value -2 means retention.bytes, and -1 means no size limit.");

    public static final ConfigKey<String> VIEW_OF = key(
            TopicImage.VIEW_OF,
            text("a topic name prefix", text -> text.matches("[a-zA-Z0-9._-]{0,249}")),
            "Makes the topic a view of all topics whose names start with this prefix. An empty value"
                    + " matches all topics. This key can be set only when the topic is created.");
    static final ConfigKey<String> VIEW_RECORDS = key(
            ViewRecords.KEY,
            oneOf(ViewRecords.WITH_SOURCE.value(), ViewRecords.AS_STORED.value()),
            ViewRecords.WITH_SOURCE.value(),
            "The record format of a view. With `with-source`, each record has headers that identify its"
                    + " source. With `as-stored`, batches are returned as they were sent.");
    static final ConfigKey<Boolean> VIEW_REORDERING = key(
            ViewImage.REORDERING,
            bool(),
            "false",
            "Whether single partitions of the view's topics may move to other shards. A lagging consumer of the view can"
                    + " then receive a moved partition's records out of order.");

    public static final ConfigKey<Boolean> DEAD_LETTER_GROUP_ENABLE = key(
            "errors.deadletterqueue.group.enable",
            bool(),
            "false",
            "Whether share groups may write undeliverable records to the topic.");

    public static final ConfigKey<Boolean> KEY_INDEX = key(
            "key.index",
            bool(),
            "false",
            "Whether each replica keeps an index from record keys to offsets, so that clients can read by key."
                    + " Existing records are indexed in the background. Views and internal topics have no index.");

    private static final int MAX_INDEXED_HEADERS = 8;

    public static final ConfigKey<List<String>> KEY_INDEX_HEADERS = key(
            TopicImage.KEY_INDEX_HEADERS,
            setOf(
                    "a list of up to " + MAX_INDEXED_HEADERS
                            + " header names, each with 1 to 64 characters and no control character",
                    checked(name -> name.matches("\\P{Cntrl}+") && name.length() <= 64),
                    MAX_INDEXED_HEADERS),
            "",
            "The headers by whose values clients can read records. Names are case-sensitive. It needs `key.index`."
                    + " Existing records are indexed in the background.");

    public static final ConfigKey<Boolean> KEY_HISTORY = key(
            TopicImage.KEY_HISTORY,
            bool(),
            "false",
            "Whether records have no time limit unless the topic, a rule or the broker sets one. The broker sets this key"
                    + " on a topic that has `key.index` when it is created.");

    public static final ConfigKey<KeyPartitioner> KEY_PARTITIONER = key(
            KeyPartitioner.CONFIG,
            oneOf(KeyPartitioner.class),
            KeyPartitioner.NONE.value(),
            "The function that assigns each key to one partition. The broker rejects a record in any other partition."
                    + " The Java client and franz-go use `murmur2`, librdkafka `crc32`, and Sarama `fnv1a`."
                    + " While it names a function, you cannot add partitions. Set it to `none` to read a key that is in"
                    + " several partitions in the order of its timestamps. It cannot be set in a rule.");

    static final ConfigKey<String> STREAM_CONTENT_TYPE = key(
            StreamSettings.CONTENT_TYPE,
            text("1 to 255 printable ASCII characters", text -> text.matches("[ -~]{1,255}")),
            StreamSettings.DEFAULT_CONTENT_TYPE,
            "The content type of the stream. Setting it allows the topic's writers to close it.");

    static final ConfigKey<Long> STREAM_TTL_SECONDS = key(
            StreamSettings.TTL_SECONDS,
            longInteger(-1, Long.MAX_VALUE),
            "-1",
            "The number of seconds without an append or a read under `/v1/stream` after which the topic is deleted."
                    + " The value -1 means no limit.");

    static final ConfigKey<Boolean> STREAM_HAS_EXPIRY_TIME = key(
            StreamSettings.HAS_EXPIRY_TIME,
            bool(),
            "false",
            "Whether the stream was created with `Stream-Expires-At`. The time is stored in its log.");

    static final ConfigKey<Boolean> STREAM_HAS_INITIAL_APPEND = key(
            StreamSettings.HAS_INITIAL_APPEND,
            bool(),
            "false",
            "Whether the stream's creation includes an append, which a repeated creation completes.");

    public static final String PARTITIONER_PER_TOPIC =
            "cannot be set in a rule or for a broker, because each topic tracks"
                    + " whether it has older records; set it for each topic";

    private static final List<ConfigKey<?>> SCHEMA_KEYS = List.of(
            RecordPart.KEY.subjectKey(),
            RecordPart.KEY.validationKey(),
            RecordPart.VALUE.subjectKey(),
            RecordPart.VALUE.validationKey(),
            RecordPart.KEY.strategyKey(),
            RecordPart.VALUE.strategyKey());

    private static final List<ConfigKey<?>> READ_BY_KEY_KEYS =
            List.of(KEY_INDEX, KEY_INDEX_HEADERS, KEY_HISTORY, KEY_PARTITIONER);

    private static final List<ConfigKey<?>> STREAM_KEYS =
            List.of(STREAM_CONTENT_TYPE, STREAM_TTL_SECONDS, STREAM_HAS_EXPIRY_TIME, STREAM_HAS_INITIAL_APPEND);

    /** The keys that apply only to views. DescribeConfigs omits them for other topics. */
    public static final List<ConfigKey<?>> VIEW_KEYS = List.of(VIEW_OF, VIEW_RECORDS, VIEW_REORDERING);

    /** The keys that DescribeConfigs omits unless they are set, because tools copy the listed keys to Kafka. */
    public static final List<ConfigKey<?>> LISTED_IF_SET =
            concat(STREAM_KEYS, READ_BY_KEY_KEYS, SCHEMA_KEYS, List.of(RETENTION_PAUSED, FLUSH));

    /** The keys that Kafka 4.3 rejects: Braid's own, and those of later Kafka releases. */
    public static final Set<String> UNKNOWN_TO_KAFKA = Stream.concat(
                    concat(VIEW_KEYS, STREAM_KEYS, READ_BY_KEY_KEYS, SCHEMA_KEYS).stream()
                            .map(ConfigKey::name),
                    Stream.of(
                            FLUSH.name(),
                            MAX_DECOMPRESSED_MESSAGE_BYTES.name(),
                            "remote.copy.lag.ms",
                            "remote.copy.lag.bytes",
                            DEAD_LETTER_GROUP_ENABLE.name()))
            .collect(Collectors.toUnmodifiableSet());

    public static final ConfigTable TABLE = ConfigTable.of(
            "topic",
            section(
                    "Retention and compaction",
                    "",
                    CLEANUP,
                    RETENTION_MS,
                    RETENTION_BYTES,
                    RETENTION_PAUSED,
                    DELETE_RETENTION_MS,
                    MIN_COMPACTION_LAG_MS,
                    MAX_COMPACTION_LAG_MS,
                    MIN_CLEANABLE_DIRTY_RATIO),
            section(
                    "Produce requests",
                    "",
                    MAX_MESSAGE_BYTES,
                    MAX_DECOMPRESSED_MESSAGE_BYTES,
                    MIN_INSYNC_REPLICAS,
                    FLUSH,
                    FLUSH_MESSAGES,
                    FLUSH_MS,
                    COMPRESSION,
                    TIMESTAMP_TYPE,
                    TIMESTAMP_BEFORE_MAX_MS,
                    TIMESTAMP_AFTER_MAX_MS),
            section(
                    "Schemas",
                    "See [schema validation](../guides/validation.md). These keys are listed only where they are set.",
                    SCHEMA_KEYS),
            section("Reads by key", "These keys are listed only where they are set.", READ_BY_KEY_KEYS),
            section(
                    "Streams",
                    "These keys need a topic with one partition, and cannot change after its creation."
                            + " They are listed only where they are set.",
                    STREAM_KEYS),
            section("Segments", "", SEGMENT_MS, SEGMENT_BYTES),
            section("Replication", "", UNCLEAN_LEADER_ELECTION, FOLLOWER_THROTTLED_REPLICAS),
            section("Views", "A [view](../concepts/views.md) presents several topics as one.", VIEW_KEYS),
            section("Dead letters", "", DEAD_LETTER_GROUP_ENABLE),
            section("Tiered storage", "", REMOTE_STORAGE_ENABLE, LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES),
            section(
                    "Keys that have no effect",
                    "",
                    like("compression.gzip.level", TopicDefaultKeys.COMPRESSION_GZIP_LEVEL),
                    like("compression.lz4.level", TopicDefaultKeys.COMPRESSION_LZ4_LEVEL),
                    like("compression.zstd.level", TopicDefaultKeys.COMPRESSION_ZSTD_LEVEL),
                    key(
                                    "segment.jitter.ms",
                                    longInteger(0, Long.MAX_VALUE).in("ms"),
                                    "0",
                                    "The random jitter that is applied to segment.ms.")
                            .ignored(TopicDefaultKeys.SHARED_LOG),
                    like("segment.index.bytes", TopicDefaultKeys.LOG_INDEX_SIZE_MAX_BYTES),
                    like("index.interval.bytes", TopicDefaultKeys.LOG_INDEX_INTERVAL_BYTES),
                    like("file.delete.delay.ms", TopicDefaultKeys.LOG_SEGMENT_DELETE_DELAY_MS),
                    like("preallocate", TopicDefaultKeys.LOG_PREALLOCATE),
                    key("remote.log.copy.disable", bool(), "false", "Whether copying to remote storage is disabled.")
                            .ignored(
                                    "With an object store, the records of all topics are archived, so true is rejected."),
                    key(
                                    "remote.log.delete.on.disable",
                                    bool(),
                                    "false",
                                    "Whether remote data is deleted when remote storage is disabled.")
                            .ignored(
                                    "Archived records remain until retention deletes them. The value true is rejected."),
                    key(
                                    "remote.copy.lag.ms",
                                    longInteger(-1, Long.MAX_VALUE).in("ms"),
                                    "0",
                                    "The age at which a segment is copied to remote storage.")
                            .ignored("Shards are uploaded as a whole. See remote.storage.upload.interval.ms."),
                    key(
                                    "remote.copy.lag.bytes",
                                    longInteger(-1, Long.MAX_VALUE).in("bytes"),
                                    "0",
                                    "The amount of data after which a segment is copied to remote storage.")
                            .ignored("Shards are uploaded as a whole. See remote.storage.object.bytes."),
                    key(
                                    "leader.replication.throttled.replicas",
                                    THROTTLED_REPLICAS,
                                    "The replicas that are throttled on the leader.")
                            .ignored("Replication is throttled on the follower. See"
                                    + " follower.replication.throttled.replicas.")));

    private TopicKeys() {}

    /** Creates a topic key that has no effect, like the broker key from which it inherits its default. */
    private static <T> ConfigKey<T> like(String name, ConfigKey<T> broker) {
        return broker.overriddenBy(name, broker.doc()).ignored(broker.ignored().orElseThrow());
    }
}
