package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;

import io.braid.controller.MetadataBudget;
import io.braid.controller.PoolPolicy;
import java.util.List;

/** The keys that limit the memory of client requests, responses, and the state that clients create. */
public final class MemoryKeys {
    public static final ConfigKey<Integer> REQUEST_HEAP_PERCENT = key(
            "request.heap.percent",
            integer(1, 100),
            "10",
            "% of the heap",
            "Decoded requests whose responses are not sent yet. Further requests wait. A request that needs more on its own closes"
                    + " its connection.");
    public static final ConfigKey<Integer> RESPONSE_HEAP_PERCENT = key(
            "response.heap.percent",
            integer(1, 100),
            "10",
            "% of the heap",
            "Responses that list or describe resources, until they are encoded. A response that needs more on its own is replaced by"
                    + " POLICY_VIOLATION.");
    public static final ConfigKey<Integer> RESPONSE_BUFFER_PERCENT = key(
            "response.buffer.percent",
            integer(1, 100),
            "20",
            "% of direct memory",
            "Encoded responses that clients have not read yet. Further responses wait. A response that needs more on its own is"
                    + " replaced by POLICY_VIOLATION.");
    public static final ConfigKey<Integer> FETCH_SESSION_HEAP_PERCENT = key(
            "fetch.session.heap.percent",
            integer(1, 100),
            "35",
            "% of the heap",
            "Partitions of incremental fetch sessions, at 256 bytes each. Further clients fetch without a session.");
    public static final ConfigKey<Integer> METADATA_HEAP_PERCENT = key(
            MetadataBudget.SETTING,
            integer(1, 100),
            "40",
            "% of the heap",
            "Topics (about 200 bytes each), configs, users, quotas and ACLs. The leading controller rejects further ones. Every node"
                    + " holds all of them, so choose a value that fits the smallest heap.");
    public static final ConfigKey<Integer> PARTITION_HEAP_PERCENT = key(
            "partition.state.max.heap.percent",
            integer(1, 100),
            "50",
            "% of the heap",
            "Partitions with data on this broker, at 100 bytes each. Beyond it, the first write to a further partition is rejected.");
    public static final ConfigKey<Integer> PRODUCER_HEAP_PERCENT = key(
            "producer.state.max.heap.percent",
            integer(1, 100),
            "20",
            "% of the heap",
            "Sequence numbers of producers in one pool of shards, at 42 bytes per producer and partition. Each shard gets an equal"
                    + " part, at least 1 MiB. If producer.state.max.bytes is set, it applies instead.");
    public static final ConfigKey<Integer> STATE_HEAP_PERCENT = key(
            "state.max.heap.percent",
            integer(1, 100),
            "70",
            "% of the heap",
            "Metadata, partitions, producers, coordinator state and fetch sessions together. The limit of each shrinks to what the"
                    + " others leave, but not below a tenth of its own setting.");

    private MemoryKeys() {}

    /** Converts a percentage of this JVM's heap to bytes. */
    private static long heapShare(ConfigValues values, ConfigKey<Integer> percent) {
        return Runtime.getRuntime().maxMemory() / 100 * values.get(percent);
    }

    /** Returns the memory of one shard for the sequence numbers of producers. */
    static long producerBytesPerShard(ConfigValues values) {
        long most = values.get(NodeKeys.PRODUCER_STATE_MAX_BYTES);
        if (values.isGiven(NodeKeys.PRODUCER_STATE_MAX_BYTES.name())) {
            return most;
        }
        int configured = values.get(QuorumKeys.SHARDS_PER_POOL);
        int shards = configured > 0
                ? configured
                : values.get(QuorumKeys.VOTERS).isEmpty()
                        ? PoolPolicy.SHARDS_ON_ONE_BROKER
                        : PoolPolicy.SHARDS_ON_SEVERAL;
        return Math.max(1 << 20, Math.min(most, heapShare(values, PRODUCER_HEAP_PERCENT) / shards));
    }

    static List<ConfigKey<?>> all() {
        return List.of(
                REQUEST_HEAP_PERCENT,
                RESPONSE_HEAP_PERCENT,
                RESPONSE_BUFFER_PERCENT,
                FETCH_SESSION_HEAP_PERCENT,
                METADATA_HEAP_PERCENT,
                PARTITION_HEAP_PERCENT,
                PRODUCER_HEAP_PERCENT,
                STATE_HEAP_PERCENT);
    }
}
