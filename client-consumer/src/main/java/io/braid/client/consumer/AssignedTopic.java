package io.braid.client.consumer;

import org.agrona.collections.Int2ObjectHashMap;
import org.apache.kafka.common.Uuid;

/** A topic with assigned partitions. Guarded by the {@link Fetcher}'s lock. */
final class AssignedTopic {
    final String name;
    final Int2ObjectHashMap<AssignedPartition> partitions = new Int2ObjectHashMap<>();
    Uuid id = Uuid.ZERO_UUID; // zero until the routing table has it, and on brokers without topic ids

    /** Null unless some partitions are scanned. These are in {@link #partitions} only while they need a row. */
    ScannedTopic scanned;

    AssignedTopic(String name) {
        this.name = name;
    }
}
