package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;
import static io.braid.broker.config.ConfigType.integer;
import static io.braid.broker.config.ConfigType.whole;

/** The keys of a node that its coordinator of transactions reads. They have Kafka's names, and its defaults unless they say otherwise. */
public final class TransactionKeys {
    public static final ConfigKey<Integer> MAX_TIMEOUT_MS = key(
            "transaction.max.timeout.ms",
            integer(1, Integer.MAX_VALUE),
            "900000",
            "ms",
            "Longest time-out that a producer may ask for; a transaction that is open for longer than its time-out is aborted.");
    public static final ConfigKey<Long> ID_EXPIRATION_MS = key(
            "transactional.id.expiration.ms",
            whole(1, Long.MAX_VALUE),
            "604800000",
            "ms",
            "How long a transactional id is remembered after its last transaction.");
    public static final ConfigKey<Long> EXPIRATION_INTERVAL_MS = key(
            "transaction.remove.expired.transaction.cleanup.interval.ms",
            whole(1, Long.MAX_VALUE),
            "3600000",
            "ms",
            "Time between two looks for transactional ids that have expired.");
    public static final ConfigKey<Integer> TOPIC_PARTITIONS = key(
            "transaction.state.log.num.partitions",
            integer(1, 10_000),
            "50",
            "partitions",
            "Partitions of __transaction_state when it is made; a transactional id belongs to one of them.");
    public static final ConfigKey<Integer> TOPIC_REPLICATION_FACTOR = key(
            "transaction.state.log.replication.factor",
            integer(-1, Short.MAX_VALUE),
            "-1",
            "replicas",
            "Replicas of __transaction_state when it is made. -1: one on each broker, up to 3.");

    private TransactionKeys() {}
}
