package io.braid.client.consumer.group;

/** The protocol that a consumer group uses to assign partitions. */
public enum GroupProtocol {
    /** Uses the consumer protocol if the coordinator supports it, and otherwise the classic protocol. */
    AUTO,
    /** The coordinator assigns partitions (KIP-848). Supported by Braid and by Apache Kafka 4.0 and later. */
    CONSUMER,
    /** The group leader assigns partitions (JoinGroup and SyncGroup). Supported by all brokers. */
    CLASSIC
}
