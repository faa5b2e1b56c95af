package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.bool;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;

/** The node keys for the log cleaner. They have Kafka's names and defaults. */
public final class CleanerKeys {
    public static final ConfigKey<Boolean> ENABLE = key(
            "log.cleaner.enable",
            bool(),
            "true",
            "Whether the log cleaner compacts the partitions of compacted topics.");
    public static final ConfigKey<Long> BACKOFF_MS = key(
                    "log.cleaner.backoff.ms",
                    longInteger(1, Long.MAX_VALUE).in("ms"),
                    "15000",
                    "The interval at which the log cleaner checks for partitions to compact.")
            .atRunTime();

    public static final ConfigKey<Long> DEDUPE_BUFFER_BYTES = key(
                    "log.cleaner.dedupe.buffer.size",
                    longInteger(1 << 20, 32L << 30).in("bytes"),
                    "134217728",
                    "The maximum memory for the key map of a compaction pass. The map grows on demand and uses 24"
                            + " bytes for each key in the uncompacted part of a partition. Keys that do not fit require"
                            + " another pass.")
            .atRunTime();
    public static final ConfigKey<Double> DEDUPE_LOAD_FACTOR = key(
                    "log.cleaner.io.buffer.load.factor",
                    decimal(0.1, 0.99),
                    "0.9",
                    "The maximum load factor of the cleaner's key map. A higher value makes lookups slower.")
            .atRunTime();
    public static final ConfigKey<Double> MAX_BYTES_PER_SECOND = key(
                    "log.cleaner.io.max.bytes.per.second",
                    decimal(1, Double.MAX_VALUE).in("bytes/s"),
                    "1.7976931348623157E308",
                    "The maximum rate of the log cleaner's reads and writes combined.")
            .atRunTime();
    public static final ConfigKey<Integer> IO_BUFFER_BYTES = key(
                    "log.cleaner.io.buffer.size",
                    integer(1 << 10, Integer.MAX_VALUE).in("bytes"),
                    "524288",
                    "The size of the log cleaner's I/O buffers.")
            .atRunTime()
            .ignored("The buffers are as large as the largest batch, and at least 1 MiB.");

    private CleanerKeys() {}
}
