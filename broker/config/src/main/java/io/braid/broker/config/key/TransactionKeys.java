package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;
import static io.braid.broker.config.value.ConfigType.integer;
import static io.braid.broker.config.value.ConfigType.longInteger;

import io.braid.broker.config.value.ConfigKey;

/** The node keys for the transaction coordinator. They have Kafka's names and, unless noted, Kafka's defaults. */
public final class TransactionKeys {
    public static final ConfigKey<Integer> MAX_TIMEOUT_MS = key(
            "transaction.max.timeout.ms",
            integer(1, Integer.MAX_VALUE).in("ms"),
            "900000",
            "The maximum transaction timeout that a producer may request. A transaction that stays open"
                    + " longer than its timeout is aborted.");
    public static final ConfigKey<Long> ID_EXPIRATION_MS = key(
            "transactional.id.expiration.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "604800000",
            "The time for which a transactional id is retained after its last transaction.");
    public static final ConfigKey<Long> EXPIRATION_INTERVAL_MS = key(
            "transaction.remove.expired.transaction.cleanup.interval.ms",
            longInteger(1, Long.MAX_VALUE).in("ms"),
            "3600000",
            "The interval at which the coordinator checks for expired transactional ids.");
    public static final ConfigKey<Integer> TOPIC_PARTITIONS = key(
            "transaction.state.log.num.partitions",
            integer(1, 10_000).in("partitions"),
            "50",
            "The number of partitions with which __transaction_state is created. Each transactional id is"
                    + " assigned to one partition.");
    public static final ConfigKey<Integer> TOPIC_REPLICATION_FACTOR = key(
            "transaction.state.log.replication.factor",
            integer(-1, Short.MAX_VALUE).in("replicas"),
            "-1",
            "The replication factor with which __transaction_state is created. The value -1 means one"
                    + " replica per broker, up to 3.");

    private TransactionKeys() {}
}
