package io.braid.log.sorted;

import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The table of a group section, which holds the batches of consecutive partitions. It has one row of about 8 bytes per
 * batch. A row names the batch's partition and LSN, and repeats the header fields that the batch's own CRC does not
 * cover. All numbers are zigzag varlongs, and are differences from the preceding row, or from zero in the first.
 *
 * <pre>
 * size * 8 + flags       1 new partition, 2 new topic, 4 new leader epoch
 * topic id               16 bytes, only with flag 2
 * partition, previous    only with flag 1; previous is the ordinal of the partition's previous segment, or -1
 * copied end, its epoch  only with flag 1 in a group with copies; see {@link CopyState}
 * leader epoch           only with flag 4
 * base offset, LSN       the LSN is -1 if unknown
 * </pre>
 *
 * <p>An instance holds the current row, and either writes or reads one table. Owned by one thread.
 */
final class GroupTable {
    private static final int NEW_PARTITION = 1;
    private static final int NEW_TOPIC = 2;
    private static final int NEW_EPOCH = 4;
    private static final int FLAG_BITS = 3;

    /** An upper bound on a row plus the padding of the table. */
    private static final int MAX_ROW_BYTES = 112;

    private final boolean hasCopies;
    private ByteBuffer bytes;
    private int rows;
    private PartitionKey key = new PartitionKey(0, 0, 0);
    private int previousSegment;
    private long copiedEnd;
    private int sourceEpoch;
    private int sizeBytes;
    private int leaderEpoch;
    private long baseOffset;
    private long lsn;

    /** Starts an empty table for writing. */
    GroupTable(boolean hasCopies) {
        this(ByteBuffer.allocate(4096), hasCopies);
    }

    /** Starts reading a table whose CRC has been verified. */
    GroupTable(ByteBuffer bytes, boolean hasCopies) {
        this.hasCopies = hasCopies;
        this.bytes = bytes;
    }

    /** Appends the row of the batch whose header is at the buffer's position. */
    void add(PartitionKey owner, int previous, CopyState copy, long batchLsn, ByteBuffer batch, int size) {
        if (bytes.remaining() < MAX_ROW_BYTES) {
            bytes = ByteBuffer.wrap(Arrays.copyOf(bytes.array(), 2 * bytes.capacity()))
                    .position(bytes.position());
        }
        int epoch = BatchHeader.leaderEpoch(batch, batch.position());
        long offset = BatchHeader.baseOffset(batch, batch.position());
        boolean newTopic = owner.idMsb() != key.idMsb() || owner.idLsb() != key.idLsb();
        boolean newPartition = rows == 0 || newTopic || owner.partition() != key.partition();
        int flags = (newPartition ? NEW_PARTITION : 0)
                | (newTopic ? NEW_TOPIC : 0)
                | (epoch != leaderEpoch ? NEW_EPOCH : 0);
        put((long) (size - sizeBytes) << FLAG_BITS | flags);
        if (newTopic) {
            bytes.putLong(owner.idMsb()).putLong(owner.idLsb());
        }
        if (newPartition) {
            put(owner.partition() - key.partition());
            put(previous - previousSegment);
            key = owner;
            previousSegment = previous;
        }
        if (newPartition && hasCopies) {
            put(copy.endOffset() - copiedEnd);
            put((long) copy.sourceEpoch() - sourceEpoch);
            copiedEnd = copy.endOffset();
            sourceEpoch = copy.sourceEpoch();
        }
        if (epoch != leaderEpoch) {
            put(epoch - leaderEpoch);
        }
        put(offset - baseOffset);
        put(batchLsn - lsn);
        sizeBytes = size;
        leaderEpoch = epoch;
        baseOffset = offset;
        lsn = batchLsn;
        rows++;
    }

    private void put(long difference) {
        ByteUtils.writeVarlong(difference, bytes);
    }

    int rows() {
        return rows;
    }

    /** Returns the written table, padded with zeros to the unit in which a section header counts it. */
    ByteBuffer finish() {
        int units = (bytes.position() + SortedFormat.ROW_BYTES - 1) / SortedFormat.ROW_BYTES;
        return bytes.position(0).limit(units * SortedFormat.ROW_BYTES);
    }

    /** Reads the next row, and returns whether it starts a partition. */
    boolean next() {
        long head = ByteUtils.readVarlong(bytes);
        sizeBytes += (int) (head >> FLAG_BITS);
        if ((head & NEW_TOPIC) != 0) {
            key = new PartitionKey(bytes.getLong(), bytes.getLong(), key.partition());
        }
        if ((head & NEW_PARTITION) != 0) {
            key = new PartitionKey(key.idMsb(), key.idLsb(), key.partition() + (int) ByteUtils.readVarlong(bytes));
            previousSegment += (int) ByteUtils.readVarlong(bytes);
        }
        if ((head & NEW_PARTITION) != 0 && hasCopies) {
            copiedEnd += ByteUtils.readVarlong(bytes);
            sourceEpoch += (int) ByteUtils.readVarlong(bytes);
        }
        if ((head & NEW_EPOCH) != 0) {
            leaderEpoch += (int) ByteUtils.readVarlong(bytes);
        }
        baseOffset += ByteUtils.readVarlong(bytes);
        lsn += ByteUtils.readVarlong(bytes);
        return (head & NEW_PARTITION) != 0;
    }

    PartitionKey key() {
        return key;
    }

    int previousSegment() {
        return previousSegment;
    }

    boolean hasCopies() {
        return hasCopies;
    }

    long copiedEnd() {
        return copiedEnd;
    }

    int sourceEpoch() {
        return sourceEpoch;
    }

    int sizeBytes() {
        return sizeBytes;
    }

    long lsn() {
        return lsn;
    }

    /** Returns whether the batch at index 0 starts as the current row says. */
    boolean matches(ByteBuffer batch) {
        return BatchHeader.baseOffset(batch, 0) == baseOffset
                && BatchHeader.sizeInBytes(batch, 0) == sizeBytes
                && BatchHeader.leaderEpoch(batch, 0) == leaderEpoch
                && BatchHeader.magic(batch, 0) == BatchHeader.MAGIC;
    }
}
