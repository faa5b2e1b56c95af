package io.braid.client.consumer;

import io.braid.client.routing.BrokerNode;
import org.apache.kafka.common.TopicIdPartition;

/** A record that this member has acquired. Guarded by the monitor of {@link RecordLocks}. */
final class RecordLock {
    record Id(TopicIdPartition partition, long offset) {}

    /** The broker that granted a lock, and the lock's duration. */
    record Grant(BrokerNode broker, long durationNs) {}

    /** An outcome or renewal to send to a broker. */
    record Acknowledgement(RecordLock lock, BrokerNode broker, ShareOutcome outcome) {}

    final Id id;
    final int deliveryCount;
    final AcquiredRecords records;
    Grant grant;
    long renewedNs;
    boolean started;
    long startedNs;
    volatile boolean lost;

    RecordLock(Id id, int deliveryCount, AcquiredRecords records, Grant grant, long nowNs) {
        this.id = id;
        this.deliveryCount = deliveryCount;
        this.records = records;
        this.grant = grant;
        this.renewedNs = nowNs;
    }
}
