package io.braid.broker.config;

import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.TelemetryKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.controller.SchemaQuota;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.memory.MemoryShare.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Applies a node's settings to the {@linkplain MemoryShare table of shares}, and adds the shares up. Immutable. */
public record MemoryPlan(ConfigValues values, long heapBytes, long directBytes) {
    /** Each kind of state and each loan keeps a tenth of its share, so that the others cannot starve it. */
    private static final int GUARANTEED_DIVISOR = 10;

    /** A setting may raise the share of client requests to this fraction of the direct memory, at the cost of the margin. */
    private static final int MAX_REQUESTS_DIVISOR = 4;

    private static final Map<MemoryShare, ConfigKey<Integer>> PERCENT_KEYS = Map.ofEntries(
            Map.entry(MemoryShare.CLIENT_METRICS, TelemetryKeys.HEAP_PERCENT),
            Map.entry(MemoryShare.DECODED_REQUESTS, MemoryKeys.REQUEST_HEAP_PERCENT),
            Map.entry(MemoryShare.LISTING_RESPONSES, MemoryKeys.RESPONSE_HEAP_PERCENT),
            Map.entry(MemoryShare.HTTP_BODIES, NodeKeys.HTTP_MEMORY_PERCENT),
            Map.entry(MemoryShare.METADATA, MemoryKeys.METADATA_HEAP_PERCENT),
            Map.entry(MemoryShare.FETCH_SESSIONS, MemoryKeys.FETCH_SESSION_HEAP_PERCENT),
            Map.entry(MemoryShare.STATE_CACHE, MemoryKeys.STATE_CACHE_HEAP_PERCENT),
            Map.entry(MemoryShare.COORDINATORS, CoordinatorKeys.STATE_MAX_HEAP_PERCENT),
            Map.entry(MemoryShare.STORED_COORDINATORS, CoordinatorKeys.LOAD_MAX_HEAP_PERCENT),
            Map.entry(MemoryShare.UNSENT_RESPONSES, MemoryKeys.RESPONSE_BUFFER_PERCENT),
            Map.entry(MemoryShare.LIVE_STREAMS, ApplicationListenerKeys.MEMORY_PERCENT),
            Map.entry(MemoryShare.MQTT_CLIENTS, MqttKeys.MEMORY_PERCENT));

    private static final Map<MemoryShare, ConfigKey<Long>> BYTE_KEYS = Map.of(
            MemoryShare.TOPIC_CACHE, MemoryKeys.TOPIC_CACHE_BYTES,
            MemoryShare.SCHEMAS, MemoryKeys.SCHEMA_BYTES,
            MemoryShare.STATE_CACHE, MemoryKeys.STATE_CACHE_BYTES,
            MemoryShare.CLIENT_REQUESTS, NodeKeys.QUEUED_MAX_REQUEST_BYTES,
            MemoryShare.FETCHED_RECORDS, NodeKeys.FETCH_INFLIGHT_MAX_BYTES);

    /** Returns the plan for this JVM. */
    public static MemoryPlan of(ConfigValues values) {
        return new MemoryPlan(values, MemoryShare.heapBytes(), MemoryShare.directBytes());
    }

    /** Returns the settings of a share. The one in bytes comes first, because it takes precedence. */
    public static List<ConfigKey<?>> settings(MemoryShare share) {
        return Stream.<ConfigKey<?>>concat(
                        Stream.ofNullable(BYTE_KEYS.get(share)), Stream.ofNullable(PERCENT_KEYS.get(share)))
                .toList();
    }

    /** Returns the budget of a share. */
    public long bytes(MemoryShare share) {
        long requested = requestedBytes(share);
        return switch (share) {
            case CLIENT_REQUESTS ->
                Math.min(
                        requested,
                        values.isSet(NodeKeys.QUEUED_MAX_REQUEST_BYTES.name())
                                ? directBytes / MAX_REQUESTS_DIVISOR
                                : share.size().of(directBytes));
            case FETCHED_RECORDS -> Math.min(requested, share.size().of(directBytes));
            case TOPIC_CACHE -> Math.min(requested, bytes(MemoryShare.METADATA) / 2);
            default -> requested;
        };
    }

    /** Returns the size that the settings specify, which can exceed the budget. */
    public long requestedBytes(MemoryShare share) {
        long bytes = BYTE_KEYS.containsKey(share) ? values.get(BYTE_KEYS.get(share)) : 0;
        if (bytes != 0) {
            return bytes < 0 ? Long.MAX_VALUE : bytes;
        }
        ConfigKey<Integer> percent = PERCENT_KEYS.get(share);
        return (percent == null ? share.size() : share.size().withPercent(values.get(percent)))
                .of(share.kind() == Kind.DIRECT ? directBytes : heapBytes);
    }

    /** Returns the most memory that a share can hold, including large messages. */
    public long peakBytes(MemoryShare share) {
        long bytes = bytes(share);
        return bytes + Math.floorDiv(bytes * share.size().extraPercent() + 99, 100);
    }

    /** Returns the part of a share that the other consumers of the pool must leave free. */
    public long guaranteedBytes(MemoryShare share) {
        return bytes(share) / GUARANTEED_DIVISOR;
    }

    /** Returns the heap for state, messages and loans. An explicit limit on state enlarges it, even beyond the heap. */
    public long poolBytes() {
        long fitting = heapBytes - sum(Kind.RESERVED, this::bytes);
        return values.isSet(MemoryKeys.STATE_HEAP_PERCENT.name())
                ? Math.max(fitting, configuredStateBytes() + bytes(MemoryShare.MESSAGES) + sum(Kind.LOAN, this::bytes))
                : fitting;
    }

    /** Returns the most heap that all kinds of state may use together. */
    public long stateBytes() {
        return Math.min(
                configuredStateBytes(),
                poolBytes() - bytes(MemoryShare.MESSAGES) - sum(Kind.LOAN, this::guaranteedBytes));
    }

    private long configuredStateBytes() {
        return heapBytes / 100 * values.get(MemoryKeys.STATE_HEAP_PERCENT);
    }

    /** Returns the heap that messages may use even while state fills the pool, so that the largest permitted message fits. */
    public long messageBytes() {
        return Math.max(
                bytes(MemoryShare.MESSAGES),
                Math.max(bytes(MemoryShare.DECODED_REQUESTS), bytes(MemoryShare.LISTING_RESPONSES)));
    }

    /** Returns the heap that remains for the collector when all budgets are full. Negative if they exceed the heap. */
    public long heapMarginBytes() {
        long largerMessages = messageBytes() - bytes(MemoryShare.MESSAGES);
        long budgets = sum(Kind.RESERVED, this::bytes) - bytes(MemoryShare.COLLECTOR_MARGIN);
        return heapBytes - budgets - poolBytes() - largerMessages;
    }

    /** Returns the direct memory that remains when all budgets are full. Negative if they exceed it. */
    public long directMarginBytes() {
        return directBytes - sum(Kind.DIRECT, this::peakBytes) + bytes(MemoryShare.BUFFER_MARGIN);
    }

    private static long sum(Kind kind, ToLongFunction<MemoryShare> bytes) {
        return Arrays.stream(MemoryShare.values())
                .filter(share -> share.kind() == kind)
                .mapToLong(bytes)
                .sum();
    }

    /** Returns the limit for an owner's changes to the schema registry. The owner "" may use the entire limit. */
    public static SchemaQuota schemaQuota(ConfigValues values, String owner) {
        return new SchemaQuota(owner, of(values).bytes(MemoryShare.SCHEMAS));
    }
}
