package io.braid.log.index;

import io.braid.log.rows.PackedTable;
import io.braid.log.table.PartitionKey;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The layout of a page in a packed index. A page starts with the numbers of its first batch row and first directory
 * entry (int32 each), followed by the descriptors of three {@link PackedTable}s: consecutive batch rows, the entries of
 * the partitions whose <em>last</em> batch is among these rows, and the topics of these entries. An entry stores only
 * what its last batch does not imply, so a partition with one batch needs little more than that batch's row. Stateless.
 *
 * <p>A packed index holds the values of {@code IndexFormat} in 11 to 13 bytes per small batch, or 26 if each batch has
 * a different topic. It has the same attributes and marks, the attributes 19 and 20 (the lowest and highest of the
 * batches' maximum timestamps), 16 (partitions), 17 (batches) and 18 (1 if LSNs are stored), and two required
 * sections:
 *
 * <pre>
 * Section   Row size  Rows
 * 9 fences  28        One per page: topic id (16) and partition (4) of its first batch, first batch row (4), first
 *                       directory row (4)
 * 8 pages   4092      First batch row (4), first directory row (4), the descriptors of three tables, and their bits
 * </pre>
 *
 * <pre>
 * Table    Rows                        Columns
 * Batches  Consecutive batches         Base offset, last offset - base offset, position, size, leader epoch, maximum
 *                                        timestamp, running maximum - maximum timestamp, LSN or -1
 * Entries  The partitions whose last   Row in topics, partition, row of the last batch, number of earlier batches,
 *            batch is in this page       last base offset - first offset, size of the earlier batches, maximum
 *                                        timestamp including earlier segments - maximum timestamp, distance to the
 *                                        previous segment and to the jump target (0 for none), jump rank
 * Topics   The topics of these         Both halves of the topic id
 *            entries
 * </pre>
 */
final class PackedPage {
    static final PackedTable BATCHES = new PackedTable(2 * Integer.BYTES, 8);
    static final PackedTable ENTRIES = new PackedTable(BATCHES.end(), 10);
    static final PackedTable TOPICS = new PackedTable(ENTRIES.end(), 2);
    static final int FIRST_BIT = TOPICS.end() * Byte.SIZE;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    // The columns of BATCHES.
    private static final int BASE_OFFSET = 0;
    private static final int LAST_OFFSET_DELTA = 1;
    private static final int POSITION = 2;
    private static final int SIZE = 3;
    private static final int LEADER_EPOCH = 4;
    private static final int MAX_TIMESTAMP = 5;
    private static final int TO_RUNNING_MAX = 6;
    private static final int LSN = 7;

    // The columns of ENTRIES.
    private static final int TOPIC = 0;
    private static final int PARTITION = 1;
    private static final int LAST_BATCH = 2;
    private static final int EARLIER_BATCHES = 3;
    private static final int EARLIER_OFFSETS = 4;
    private static final int EARLIER_BYTES = 5;
    private static final int TO_CHAIN_MAX = 6;
    private static final int PREVIOUS_DISTANCE = 7;
    private static final int JUMP_DISTANCE = 8;
    private static final int JUMP_RANK = 9;

    // The columns of TOPICS.
    private static final int ID_MSB = 0;
    private static final int ID_LSB = 1;

    private PackedPage() {}

    static byte[] create(int firstRow, int firstEntry) {
        return ByteBuffer.allocate(PackedTable.PAGE_BYTES)
                .putInt(firstRow)
                .putInt(firstEntry)
                .array();
    }

    static int firstRow(byte[] page) {
        return (int) INT.get(page, 0);
    }

    static int firstEntry(byte[] page) {
        return (int) INT.get(page, Integer.BYTES);
    }

    static void addBatch(PackedTable.Builder batches, BatchRow batch) {
        batches.add(
                batch.baseOffset(),
                batch.lastOffsetDelta(),
                batch.position(),
                batch.sizeBytes(),
                batch.leaderEpoch(),
                batch.maxTimestamp(),
                batch.runningMaxTimestamp() - batch.maxTimestamp(),
                batch.lsn());
    }

    /** Returns batch {@code i} of the page. */
    static BatchRow batch(byte[] page, int i) {
        long maxTimestamp = BATCHES.get(page, i, MAX_TIMESTAMP);
        return new BatchRow(
                BATCHES.get(page, i, BASE_OFFSET),
                (int) BATCHES.get(page, i, LAST_OFFSET_DELTA),
                BATCHES.get(page, i, POSITION),
                (int) BATCHES.get(page, i, SIZE),
                (int) BATCHES.get(page, i, LEADER_EPOCH),
                maxTimestamp,
                maxTimestamp + BATCHES.get(page, i, TO_RUNNING_MAX),
                BATCHES.get(page, i, LSN));
    }

    /**
     * Adds a directory entry.
     *
     * @param topic the index of its topic in the page
     * @param lastBatch the index of {@code last} in the page
     * @param segment the first ordinal of the indexed segment
     */
    static void addEntry(
            PackedTable.Builder entries, DirectoryEntry entry, int topic, int lastBatch, BatchRow last, int segment) {
        entries.add(
                topic,
                entry.partition(),
                lastBatch,
                entry.batches() - 1,
                last.baseOffset() - entry.firstOffset(),
                entry.bytes() - last.sizeBytes(),
                entry.runningMaxTimestamp() - entry.maxTimestamp(),
                entry.previousSegment() < 0 ? 0 : segment - entry.previousSegment(),
                entry.jumpSegment() < 0 ? 0 : segment - entry.jumpSegment(),
                entry.jumpRank());
    }

    /** Returns entry {@code i} of the page. */
    static DirectoryEntry entry(byte[] page, int i, int segment) {
        int topic = (int) ENTRIES.get(page, i, TOPIC);
        int last = lastBatch(page, i);
        int earlier = (int) ENTRIES.get(page, i, EARLIER_BATCHES);
        long baseOffset = BATCHES.get(page, last, BASE_OFFSET);
        long maxTimestamp = BATCHES.get(page, last, MAX_TIMESTAMP) + BATCHES.get(page, last, TO_RUNNING_MAX);
        return new DirectoryEntry(
                TOPICS.get(page, topic, ID_MSB),
                TOPICS.get(page, topic, ID_LSB),
                (int) ENTRIES.get(page, i, PARTITION),
                baseOffset - ENTRIES.get(page, i, EARLIER_OFFSETS),
                baseOffset + BATCHES.get(page, last, LAST_OFFSET_DELTA),
                firstRow(page) + last - earlier,
                earlier + 1,
                BATCHES.get(page, last, SIZE) + ENTRIES.get(page, i, EARLIER_BYTES),
                maxTimestamp,
                maxTimestamp + ENTRIES.get(page, i, TO_CHAIN_MAX),
                (int) BATCHES.get(page, last, LEADER_EPOCH),
                link(segment, ENTRIES.get(page, i, PREVIOUS_DISTANCE)),
                link(segment, ENTRIES.get(page, i, JUMP_DISTANCE)),
                (int) ENTRIES.get(page, i, JUMP_RANK));
    }

    private static int link(int segment, long distance) {
        return distance == 0 ? -1 : (int) (segment - distance);
    }

    /** Returns the index in the page of the last batch of entry {@code i}. */
    static int lastBatch(byte[] page, int i) {
        return (int) ENTRIES.get(page, i, LAST_BATCH);
    }

    static PartitionKey key(byte[] page, int i) {
        int topic = (int) ENTRIES.get(page, i, TOPIC);
        return new PartitionKey(TOPICS.get(page, topic, ID_MSB), TOPICS.get(page, topic, ID_LSB), (int)
                ENTRIES.get(page, i, PARTITION));
    }

    /** Returns the index of the page's entry with a key, or -1. */
    static int find(byte[] page, PartitionKey key) {
        int topic = findTopic(page, key);
        int low = 0;
        int high = topic < 0 ? -1 : ENTRIES.rows(page) - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long order = ENTRIES.get(page, middle, TOPIC) - topic;
            order = order != 0 ? order : ENTRIES.get(page, middle, PARTITION) - key.partition();
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return -1;
    }

    private static int findTopic(byte[] page, PartitionKey key) {
        int low = 0;
        int high = TOPICS.rows(page) - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(TOPICS.get(page, middle, ID_MSB), key.idMsb());
            order = order != 0 ? order : Long.compareUnsigned(TOPICS.get(page, middle, ID_LSB), key.idLsb());
            if (order == 0) {
                return middle;
            }
            low = order < 0 ? middle + 1 : low;
            high = order < 0 ? high : middle - 1;
        }
        return -1;
    }
}
