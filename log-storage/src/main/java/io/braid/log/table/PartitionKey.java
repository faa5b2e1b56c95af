package io.braid.log.table;

import java.nio.ByteBuffer;
import org.apache.kafka.common.Uuid;

/** A topic id and partition, ordered by the id as an unsigned number and then by partition. */
public record PartitionKey(long idMsb, long idLsb, int partition) implements Comparable<PartitionKey> {
    /** The lowest number of a partition that was moved here from another shard. It exceeds every partition count. */
    public static final int FIRST_MOVED = 1 << 24;

    public static PartitionKey of(Uuid topicId, int partition) {
        return new PartitionKey(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), partition);
    }

    public static PartitionKey of(PartitionState state) {
        return new PartitionKey(state.idMsb(), state.idLsb(), state.partition());
    }

    public static PartitionKey of(PartitionTableSnapshot table, int row) {
        return new PartitionKey(table.topicIdMsb(row), table.topicIdLsb(row), table.partition(row));
    }

    /** Reads the key with which the rows of an index file start. */
    public static PartitionKey read(ByteBuffer in) {
        return new PartitionKey(in.getLong(), in.getLong(), in.getInt());
    }

    public ByteBuffer write(ByteBuffer out) {
        return out.putLong(idMsb).putLong(idLsb).putInt(partition);
    }

    public Uuid topicId() {
        return new Uuid(idMsb, idLsb);
    }

    public static int compare(long idMsb, long idLsb, int partition, long otherMsb, long otherLsb, int otherPartition) {
        int order = Long.compareUnsigned(idMsb, otherMsb);
        if (order == 0) {
            order = Long.compareUnsigned(idLsb, otherLsb);
        }
        return order != 0 ? order : Integer.compare(partition, otherPartition);
    }

    @Override
    public int compareTo(PartitionKey other) {
        return compare(idMsb, idLsb, partition, other.idMsb, other.idLsb, other.partition);
    }
}
