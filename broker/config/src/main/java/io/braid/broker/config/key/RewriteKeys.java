package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.decimal;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.log.config.RewriteConfig;

/** The node keys that control when segments are rewritten. */
public final class RewriteKeys {
    public static final ConfigKey<Integer> THREADS = key(
                    "log.cleaner.threads",
                    integer(0, 256).in("logs"),
                    "1",
                    "The number of shard logs per directory that are rewritten concurrently. An erasure may rewrite"
                            + " one more. The value 0 disables rewriting, so space is freed only by deleting entire segments.")
            .atRunTime();
    public static final ConfigKey<Long> BYTES_PER_SECOND = key(
                    "log.rewrite.bytes.per.second",
                    longInteger(1 << 20, Long.MAX_VALUE).in("bytes"),
                    "50331648",
                    "The maximum number of bytes per second that rewriting reads from one log directory. Reads by"
                            + " compaction use up to half of this budget. The limit does not apply while the disk is full.")
            .atRunTime();
    public static final ConfigKey<Double> MIN_DEAD_RATIO = key(
            "log.rewrite.min.dead.ratio",
            decimal(0.01, 1),
            "0.5",
            "The minimum fraction of a segment that a rewrite must free. A lower value uses less disk"
                    + " space but causes more writes.");
    public static final ConfigKey<Long> ERASE_DEADLINE_MS = key(
            "log.erase.deadline.ms",
            RemoteStorageKeys.ERASE_DEADLINE_MS.type(),
            "604800000",
            "The time within which deleted records leave all replicas and the object store. It is also the default deadline"
                    + " of an erasure.");
    public static final ConfigKey<Long> MAX_DEAD_AGE_MS = key(
            "log.rewrite.max.dead.age.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "362880000",
            "The age of deleted data at which a segment is rewritten, regardless of how little space the"
                    + " rewrite frees. The default is 60% of log.erase.deadline.ms.");
    public static final ConfigKey<Long> SORT_AFTER_MS = key(
            "log.rewrite.sort.after.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "86400000",
            "The age at which a segment with interleaved partitions is sorted by partition, so that it"
                    + " can be read sequentially.");
    public static final ConfigKey<Integer> MERGE_SEGMENTS = key(
            "log.rewrite.merge.segments",
            integer(2, 1000).in("segments"),
            "8",
            "The number of adjacent small segments that are merged into one.");
    public static final ConfigKey<Long> INTERVAL_MS = key(
            "log.rewrite.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "15000",
            "The minimum interval at which each log is checked for segments to rewrite.");

    public static final ConfigKey<Long> SCRUB_BYTES_PER_SECOND = key(
            "log.scrub.bytes.per.second",
            longInteger(0, Long.MAX_VALUE).in("bytes/s"),
            "8388608",
            "The rate at which a broker reads its logs in the background to find corruption. The default covers about"
                    + " 700 GB per day. 0 disables the scrub.");
    public static final ConfigKey<Long> SCRUB_INTERVAL_MS = key(
            "log.scrub.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "86400000",
            "The interval at which the scrub verifies each log again, if its rate allows. A small log is verified more"
                    + " often: every 10 minutes for each MiB of its size.");

    private RewriteKeys() {}

    public static RewriteConfig settings(ConfigValues values) {
        return new RewriteConfig(
                values.get(THREADS),
                values.get(BYTES_PER_SECOND),
                values.get(MIN_DEAD_RATIO),
                maxDeadAgeMs(values),
                values.get(SORT_AFTER_MS),
                values.get(MERGE_SEGMENTS),
                values.get(INTERVAL_MS));
    }

    /** The rest of the deadline is left for sealing, finding and rewriting the segments. */
    static long maxDeadAgeMs(ConfigValues values) {
        return values.isSet(MAX_DEAD_AGE_MS.name())
                ? values.get(MAX_DEAD_AGE_MS)
                : Math.max(1, values.get(ERASE_DEADLINE_MS) * 3 / 5);
    }

    /** Returns the key that sets the deadline of the object store. */
    public static ConfigKey<Long> storeDeadline(ConfigValues values) {
        return values.isSet(ERASE_DEADLINE_MS.name()) && !values.isSet(RemoteStorageKeys.ERASE_DEADLINE_MS.name())
                ? ERASE_DEADLINE_MS
                : RemoteStorageKeys.ERASE_DEADLINE_MS;
    }
}
