package io.braid.log.read;

/** The partitions of the upcoming batches, in log order. Reused by the reader and confined to its thread. */
public final class ExpectedBatches {
    /** The maximum number of batches announced at a time. */
    public static final int CAPACITY = 64;

    private final long[] idMsbs = new long[CAPACITY];
    private final long[] idLsbs = new long[CAPACITY];
    private final int[] partitions = new int[CAPACITY];
    private int count;

    void clear() {
        count = 0;
    }

    boolean isFull() {
        return count == CAPACITY;
    }

    /** Adds the next batch's partition. This object must not be full. */
    public void add(long idMsb, long idLsb, int partition) {
        idMsbs[count] = idMsb;
        idLsbs[count] = idLsb;
        partitions[count] = partition;
        count++;
    }

    public int count() {
        return count;
    }

    public long topicIdMsb(int i) {
        return idMsbs[i];
    }

    public long topicIdLsb(int i) {
        return idLsbs[i];
    }

    public int partition(int i) {
        return partitions[i];
    }
}
