package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.integer;

import io.braid.broker.config.value.ConfigKey;
import io.braid.protocol.memory.MemoryShare;

/** The keys that limit the metrics that clients push (KIP-714). */
public final class TelemetryKeys {
    public static final ConfigKey<Integer> MAX_BYTES = key(
            "telemetry.max.bytes",
            integer(1, Integer.MAX_VALUE).in("bytes"),
            "1048576",
            "The maximum size of the metrics in one push, both compressed and decompressed.");
    public static final ConfigKey<Integer> MAX_SERIES_PER_CLIENT = key(
            "telemetry.max.series.per.client",
            integer(1, 1_000_000).in("series"),
            "5000",
            "The maximum number of series that the broker keeps from one push. It drops further series.");
    public static final ConfigKey<Integer> MAX_CLIENTS = key(
            "telemetry.max.clients",
            integer(0, 1_000_000).in("clients"),
            "10000",
            "The maximum number of clients whose metrics the broker keeps. It rejects the pushes of further clients.");
    public static final ConfigKey<Integer> MAX_SERIES = key(
            "telemetry.max.series",
            integer(0, 10_000_000).in("series"),
            "100000",
            "The maximum number of series of all clients. The broker rejects a push that would exceed it.");
    public static final ConfigKey<Integer> HEAP_PERCENT = key(
            "telemetry.heap.percent",
            integer(1, 10).in("% of the heap"),
            MemoryShare.CLIENT_METRICS.defaultPercent(),
            "The memory limit for the series of all clients, which use about 350 bytes each. The broker rejects a"
                    + " push that would exceed it. A scrape briefly needs several times as much.");

    private TelemetryKeys() {}
}
