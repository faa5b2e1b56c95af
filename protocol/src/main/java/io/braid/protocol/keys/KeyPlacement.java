package io.braid.protocol.keys;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/**
 * The rule that assigns the keys of a topic to partitions. Brokers get it from {@code TopicImage.keyPlacement()}, and
 * clients from {@code TopicRoute.keyPlacement()}.
 *
 * @param epoch the number of times that the partitioner was set on a topic that could already have records. The
 *     removal of the topic's original partitioner also counts
 */
public record KeyPlacement(KeyPartitioner partitioner, int partitionCount, int epoch) {
    /** Returns the placement of a topic without {@code key.partitioner}. */
    public static KeyPlacement unrestricted(int partitionCount) {
        return new KeyPlacement(KeyPartitioner.NONE, partitionCount, 0);
    }

    /** Returns whether only one partition accepts each key, which is then its home. Only such keys have a {@link KeyVersion}. */
    public boolean hasHomes() {
        return partitionCount == 1 || partitioner != KeyPartitioner.NONE;
    }

    /** Returns the only partition that accepts the key. Requires {@link #hasHomes}. */
    public int home(byte[] key) {
        return home(ByteBuffer.wrap(key), 0, key.length);
    }

    /** Like the other overload, for a key within a buffer. */
    public int home(ByteBuffer in, int at, int length) {
        return partitionCount == 1 ? 0 : partitioner.partition(in, at, length, partitionCount);
    }

    /** Returns the key's home, or else the partition that Kafka's producer would choose. */
    public int partitionOf(byte[] key) {
        return hasHomes() ? home(key) : Utils.toPositive(Utils.murmur2(key)) % partitionCount;
    }

    /** Returns the partitions that the partitioners of stock clients choose for a key. */
    public List<Integer> likelyPartitions(byte[] key) {
        return Stream.of(KeyPartitioner.values())
                .filter(each -> each != KeyPartitioner.NONE)
                .map(each -> new KeyPlacement(each, partitionCount, 0).home(key))
                .toList();
    }

    /** Returns the error message for a conditional append to a topic without {@link #hasHomes homes}. */
    public String noHomesMessage(String topic) {
        return "a conditional append needs one partition that decides for the key, but the topic " + topic + " has "
                + partitionCount + "; set " + KeyPartitioner.CONFIG + " on the topic";
    }

    /** Returns whether every record that was ever written is in the home of its key, so that a read needs no other partition. */
    public boolean isHomeComplete() {
        return partitionCount == 1 || (partitioner != KeyPartitioner.NONE && epoch == 0);
    }

    /**
     * Returns a positive number that identifies the placement within its topic. Once a topic has left a placement with
     * homes, that placement's number never returns. Placements with one partition are equivalent, and share a number.
     */
    public long fingerprint() {
        return partitionCount == 1 ? 1 : ((long) epoch << 35) | ((long) partitioner.id() << 31) | partitionCount;
    }
}
