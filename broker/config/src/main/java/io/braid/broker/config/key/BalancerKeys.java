package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;
import static io.braid.controller.balance.BalancerSettings.DEFAULT;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
import io.braid.controller.BalancerUpgrade;
import io.braid.controller.balance.BalancerSettings;
import java.util.List;

/** The keys of the automatic balancer, which the active controller reads. */
public final class BalancerKeys {
    private static final long YEAR_MS = 365L * 24 * 3_600_000;
    public static final double PERCENT = 100;

    public static final ConfigKey<BalancerSettings.Mode> MODE = key(
            BalancerUpgrade.MODE_KEY,
            ConfigType.oneOf(BalancerSettings.Mode.class),
            "on",
            "Whether the balancer makes its moves, only shows them, or plans none. In a cluster that is older than the balancer, the dynamic default is advise.");
    public static final ConfigKey<Long> SETTLE_MS = key(
            "balancer.settle.ms",
            longInteger(1000, YEAR_MS).in("ms"),
            DEFAULT.settleMs(),
            "The time for which an imbalance must last, and no broker may start or stop, before the balancer acts.");
    public static final ConfigKey<Long> COOLDOWN_MS = key(
            "balancer.cooldown.ms",
            longInteger(0, YEAR_MS).in("ms"),
            DEFAULT.cooldownMs(),
            "The time for which balancing leaves a replica or partition where an automatic or manual move has put it.");
    public static final ConfigKey<Long> BROKER_LOST_MS = key(
            "balancer.broker.lost.ms",
            longInteger(-1, YEAR_MS).in("ms"),
            DEFAULT.brokerLostMs(),
            "The time for which a broker must be down before other brokers take over its replicas, or -1 for never.");
    public static final ConfigKey<Integer> TOLERANCE = key(
            "balancer.tolerance.percent",
            integer(1, 100).in("%"),
            Math.round(PERCENT * DEFAULT.tolerance()),
            "The allowed deviation of a broker's traffic or stored bytes from the mean.");
    public static final ConfigKey<Long> MIN_TRAFFIC = key(
            "balancer.min.bytes.per.second",
            longInteger(0, Long.MAX_VALUE).in("bytes/s"),
            DEFAULT.minTraffic(),
            "The traffic that the busiest broker must reach before traffic is balanced.");
    public static final ConfigKey<Long> MIN_BYTES = key(
            "balancer.min.bytes",
            longInteger(0, Long.MAX_VALUE).in("bytes"),
            DEFAULT.minBytes(),
            "The size that the fullest broker must reach before stored bytes are balanced.");
    public static final ConfigKey<Integer> DISK_LIMIT = key(
            "balancer.disk.max.percent",
            integer(20, 100).in("%"),
            Math.round(PERCENT * DEFAULT.diskLimit()),
            "The usage of a disk above which replicas move to other brokers. Balancing fills a disk to at most 10 points below this.");
    public static final ConfigKey<Integer> MAX_COPIES = key(
            "balancer.max.concurrent.copies",
            integer(1, 1000),
            DEFAULT.maxCopies(),
            "The number of moves for which a broker may send or receive data concurrently.");
    public static final ConfigKey<Long> COPY_RATE = key(
            "balancer.copy.bytes.per.second",
            longInteger(ReplicationKeys.MIN_BYTES_PER_SECOND, Long.MAX_VALUE).in("bytes/s"),
            DEFAULT.copyRate(),
            "The average rate at which a broker copies data for the balancer, which delays further moves to stay below it.");

    private BalancerKeys() {}

    private static <T> ConfigKey<T> key(String name, ConfigType<T> type, Object initial, String doc) {
        return ConfigKey.key(name, type, initial.toString(), doc).atRunTime();
    }

    public static List<ConfigKey<?>> all() {
        return ConfigKey.declaredIn(BalancerKeys.class);
    }
}
