package io.braid.client.producer;

/**
 * Chooses the partition for records that do not specify one. It is called on the threads that send, so implementations
 * must be thread-safe and fast.
 */
@FunctionalInterface
public interface Partitioner {
    /**
     * Lets the producer choose: it uses one partition until a batch is full, then switches to another at random
     * (KIP-480).
     */
    int STICKY = -1;

    /**
     * Returns a partition from 0 to {@code partitionCount - 1}, or {@link #STICKY}.
     *
     * @param key the serialized key, or null if the record has none; must not be modified
     */
    int partition(String topic, byte[] key, int partitionCount);

    /**
     * Returns Kafka's default partitioner. It uses the murmur2 hash of the key, so a key maps to the same partition as
     * with Kafka's producer. Records without a key use sticky partitioning. If a Braid topic has {@code key.partitioner},
     * the producer uses that function instead.
     */
    static Partitioner byKey() {
        return RecordEncoder.BY_KEY;
    }

    /** Returns a partitioner that cycles through the partitions of each topic, ignoring the key. */
    static Partitioner roundRobin() {
        return new RoundRobin();
    }
}
