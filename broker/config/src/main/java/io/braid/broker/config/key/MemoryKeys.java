package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.checked;
import static io.braid.broker.config.value.ConfigType.integer;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.controller.SchemaQuota;
import io.braid.controller.state.MetadataBudget;
import io.braid.protocol.memory.MemoryShare;

/** The keys that limit the memory of client requests, responses, and the state that clients create. */
public final class MemoryKeys {
    static final String PRODUCERS_ON_DISK =
            "The state of producers is on disk; state.cache.heap.percent sets the size of its cache.";
    private static final long MIN_CACHE_BYTES = 16 << 10;
    private static final ConfigType<Long> CACHE_SIZE = ConfigType.of(
            ConfigType.Wire.LONG,
            "0 or an integer of at least " + MIN_CACHE_BYTES,
            checked(Long::parseLong, bytes -> bytes == 0 || bytes >= MIN_CACHE_BYTES));

    public static final ConfigKey<Integer> REQUEST_HEAP_PERCENT = key(
            "request.heap.percent",
            integer(1, 100).in("% of the heap"),
            MemoryShare.DECODED_REQUESTS.defaultPercent(),
            "The memory limit for decoded requests whose responses have not been sent. Further requests"
                    + " wait. If a single request exceeds the limit, its connection is closed.");
    public static final ConfigKey<Integer> RESPONSE_HEAP_PERCENT = key(
            "response.heap.percent",
            integer(1, 100).in("% of the heap"),
            MemoryShare.LISTING_RESPONSES.defaultPercent(),
            "The memory limit for list and describe responses that are not yet encoded. A response that"
                    + " exceeds the limit by itself is replaced with a POLICY_VIOLATION error.");
    public static final ConfigKey<Integer> RESPONSE_BUFFER_PERCENT = key(
            "response.buffer.percent",
            integer(1, 100).in("% of direct memory"),
            MemoryShare.UNSENT_RESPONSES.defaultPercent(),
            "The memory limit for encoded responses that clients have not read yet. Further responses"
                    + " wait. A response that exceeds the limit by itself is replaced with a POLICY_VIOLATION"
                    + " error.");
    public static final ConfigKey<Integer> FETCH_SESSION_HEAP_PERCENT = key(
            "fetch.session.heap.percent",
            integer(1, 100).in("% of the heap"),
            MemoryShare.FETCH_SESSIONS.defaultPercent(),
            "The memory limit for incremental fetch sessions, which use 48 to 256 bytes per idle partition."
                    + " Above the limit, clients fetch without a session.");
    public static final ConfigKey<Integer> METADATA_HEAP_PERCENT = key(
            MetadataBudget.SETTING,
            integer(1, 100).in("% of the heap"),
            MemoryShare.METADATA.defaultPercent(),
            "The memory limit for topics (50 bytes each plus the name, or 1/64 of that on disk), configs, users, quotas and ACLs. Above"
                    + " the limit, the active controller rejects new ones. Every node holds all metadata, so choose"
                    + " a value that fits the smallest heap.");
    public static final ConfigKey<Long> SCHEMA_BYTES = key(
            SchemaQuota.SETTING,
            CACHE_SIZE.in("bytes"),
            "0",
            "The memory limit for the schema registry, in which a schema uses its text plus about 1.4 KB. 0 selects "
                    + MemoryShare.SCHEMAS_PERCENT + "% of the heap. Schemas also count toward " + MetadataBudget.SETTING
                    + ".");
    public static final ConfigKey<Integer> TOPIC_FLUSH_COUNT = key(
            "metadata.topics.flush.count",
            integer(1, 10_000_000).in("topics"),
            "100000",
            "The number of new or changed topics that a node collects on the heap before it writes them to a file.");
    public static final ConfigKey<Long> TOPIC_CACHE_BYTES = key(
            "metadata.topics.cache.bytes",
            CACHE_SIZE.in("bytes"),
            "0",
            "The memory for recently used topics that are stored in files. 0 selects 10% of the heap. The cache"
                    + " uses at most half of " + MetadataBudget.SETTING + ".");
    public static final ConfigKey<Integer> STATE_CACHE_HEAP_PERCENT = key(
            "state.cache.heap.percent",
            integer(1, 100).in("% of the heap"),
            MemoryShare.STATE_CACHE.defaultPercent(),
            "The memory for the state of partitions and producers, which is stored on disk. It holds cached rows and"
                    + " unflushed changes, and does not limit the number of partitions or producers. Partitions with"
                    + " open transactions may use half of it.");
    public static final ConfigKey<Long> STATE_CACHE_BYTES = key(
            "state.cache.bytes",
            CACHE_SIZE.in("bytes"),
            "0",
            "Unless 0, replaces state.cache.heap.percent. Values below a few megabytes are useful only for tests.");
    public static final ConfigKey<Integer> PARTITION_HEAP_PERCENT = ConfigKey.unused(
            "partition.state.max.heap.percent",
            integer(1, 100).in("% of the heap"),
            "50",
            "The state of partitions is on disk; state.cache.heap.percent sets the size of its cache.");
    public static final ConfigKey<Integer> PRODUCER_HEAP_PERCENT = ConfigKey.unused(
            "producer.state.max.heap.percent", integer(1, 100).in("% of the heap"), "20", PRODUCERS_ON_DISK);
    public static final ConfigKey<Integer> STATE_HEAP_PERCENT = key(
            "state.max.heap.percent",
            integer(1, 100).in("% of the heap"),
            "70",
            "The combined memory limit for metadata, coordinator state, fetch sessions and the state cache. Each"
                    + " individual limit shrinks to the memory that the others leave free, but not below a tenth of"
                    + " its configured value. The cache shrinks first. Unless you set this key, the limit is 56% of the heap minus 24 MiB, which leaves a margin for garbage collection.");

    private MemoryKeys() {}
}
