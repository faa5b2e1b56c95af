package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.atMost;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;

/** The node keys that control how followers replicate shards and when they are considered out of sync. */
public final class ReplicationKeys {
    /** The lowest throttle rate. At a lower rate, a follower would rarely catch up. */
    public static final int MIN_BYTES_PER_SECOND = 64 << 10;

    public static final ConfigKey<Integer> FETCH_MAX_BYTES = key(
            "replica.fetch.max.bytes",
            atMost(64 << 20, 64 << 10).in("bytes"),
            "4194304",
            "The maximum size of the entries in one response to a follower, across all shards. A leader"
                    + " sends up to 30 responses without waiting for the follower.");
    public static final ConfigKey<Integer> FETCH_WAIT_MAX_MS = key(
            "replica.fetch.wait.max.ms",
            integer(10, 60_000).in("ms"),
            "1000",
            "The maximum time that a leader holds a follower's fetch request while there is no new data."
                    + " The follower reconnects if the connection is silent for two seconds longer than this."
                    + " The leader considers the link dead if the follower is silent for one second longer than this.");
    public static final ConfigKey<Long> LAG_TIME_MAX_MS = key(
            "replica.lag.time.max.ms",
            longInteger(100, Long.MAX_VALUE).in("ms"),
            "10000",
            "The time for which a follower may lag before it is removed from the ISR. A follower whose"
                    + " process has stopped is removed after broker.session.timeout.ms. A follower with a dead link is removed at once if"
                    + " another follower remains, and min.insync.replicas is still met.");
    public static final ConfigKey<Integer> SLOW_DISK_THRESHOLD_MS = key(
            "slow.disk.threshold.ms",
            integer(0, 600_000).in("ms"),
            "1000",
            "The interval and the time limit of a small fsync that probes each directory. A node whose disk is late in five of ten"
                    + " intervals gives up its leaderships until the disk recovers. The value 0 disables the probes.");
    public static final ConfigKey<Long> CATCH_UP_BYTES_PER_SECOND = key(
                    "replica.catch.up.bytes.per.second",
                    longInteger(MIN_BYTES_PER_SECOND, Long.MAX_VALUE).in("bytes/s"),
                    Long.toString(Long.MAX_VALUE),
                    "The maximum rate at which this node replicates shards for which it is not in the ISR, across"
                            + " all leaders.")
            .atRunTime();
    public static final ConfigKey<Long> FOLLOWER_THROTTLED_RATE = key(
                    "follower.replication.throttled.rate",
                    longInteger(0, Long.MAX_VALUE).in("bytes/s"),
                    Long.toString(Long.MAX_VALUE),
                    "The maximum rate at which this node catches up on the shards for which"
                            + " follower.replication.throttled.replicas names it. Values below 65536 count as 65536.")
            .atRunTime();

    public static final ConfigKey<Integer> MOVE_MAX_CONCURRENT = key(
                    "replica.move.max.concurrent",
                    integer(1, 1_000_000),
                    "4",
                    "The maximum number of shards that this node copies concurrently when shards are moved to it."
                            + " Further moves are queued.")
            .atRunTime();

    public static final ConfigKey<Integer> PROMOTION_QUIET_MS = key(
            "mirror.promotion.quiet.ms",
            integer(0, 3_600_000).in("ms"),
            "5000",
            "The time for which no producer may write to a promotion's topics at the source before they become writable here.");

    public static final ConfigKey<Long> ERASE_DELAY_MS = key(
            "mirror.erase.delay.ms",
            ConfigType.longInteger(0, 31_536_000_000L).in("ms"),
            "86400000",
            "The time for which a standby waits before it repeats an erasure of its source, so that you can cancel a mistake.");

    private ReplicationKeys() {}
}
