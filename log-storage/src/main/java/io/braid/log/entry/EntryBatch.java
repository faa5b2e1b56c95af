package io.braid.log.entry;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Entries to be appended together, in order. Reusable; owned by the shard thread. */
public final class EntryBatch {
    /**
     * The maximum size of a record batch in bytes. It leaves room for the other fields in a response of 128 MiB, the
     * largest that brokers and Braid's clients accept.
     */
    public static final int MAX_BATCH_BYTES = 120 << 20;

    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);
    private static final int INITIAL = 16;

    private int size;
    private int batches;
    private long bytes;
    private byte[] types = new byte[INITIAL];
    private boolean[] copied = new boolean[INITIAL];
    private int[] rows = new int[INITIAL];
    private int[] partitions = new int[INITIAL];
    private int[] leaderEpochs = new int[INITIAL];
    private long[] idMsbs = new long[INITIAL];
    private long[] idLsbs = new long[INITIAL];
    private long[] offsets = new long[INITIAL];
    private ByteBuffer[] payloads = new ByteBuffer[INITIAL];
    private long[] lsns = new long[INITIAL];
    private long nextLsn;
    private boolean counts;
    private boolean hasCopies;

    /** Removes all entries and drops the references to their buffers. */
    public void clear() {
        Arrays.fill(payloads, 0, size, null);
        size = 0;
        batches = 0;
        hasCopies = false;
        bytes = 0;
    }

    public int size() {
        return size;
    }

    /** Returns the size of the entries in the log, including headers. */
    public long bytes() {
        return bytes;
    }

    /**
     * Adds a record batch. The append derives the next offset, producer state and timestamps from its header.
     *
     * @param partitionRow the partition's row in the log's partition table
     * @param leaderEpoch the shard's leader epoch
     * @param v2Batch exactly one v2 batch between position and limit, in a big-endian direct or heap buffer, with
     *     base offset and leader epoch already set; it is not copied and must remain valid and unchanged until the
     *     append returns
     * @throws IllegalArgumentException if the buffer does not hold exactly one batch, or the batch exceeds
     *     {@link #MAX_BATCH_BYTES}
     */
    public void addBatch(int partitionRow, int leaderEpoch, ByteBuffer v2Batch) {
        int at = v2Batch.position();
        if (v2Batch.remaining() < BatchHeader.SIZE
                || BatchHeader.magic(v2Batch, at) != BatchHeader.MAGIC
                || BatchHeader.sizeInBytes(v2Batch, at) != v2Batch.remaining()) {
            throw new IllegalArgumentException(
                    "the buffer of " + v2Batch.remaining() + " bytes does not hold exactly one v2 record batch");
        }
        if (v2Batch.remaining() > MAX_BATCH_BYTES) {
            throw new IllegalArgumentException("a batch of " + v2Batch.remaining() + " bytes is too large for a log");
        }
        int i = add(EntryType.BATCH, leaderEpoch, v2Batch);
        rows[i] = partitionRow;
        offsets[i] = BatchHeader.baseOffset(v2Batch, at);
        batches++;
    }

    /**
     * Like {@link #addBatch}, for a batch from another cluster. It may start beyond the partition's end, and its producer
     * id is not one of this cluster's.
     *
     * @param note see {@link io.braid.log.table.CopyNote#ofBatch}
     */
    public void addCopiedBatch(int partitionRow, int leaderEpoch, ByteBuffer v2Batch, long note) {
        addBatch(partitionRow, leaderEpoch, v2Batch);
        copied[size - 1] = true;
        offsets[size - 1] = note;
        hasCopies = true;
    }

    /** Adds an entry that updates the state of a copied partition; see {@link io.braid.log.table.CopyNote}. */
    public void addCopyNote(long idMsb, long idLsb, int partition, int leaderEpoch, long note) {
        int i = add(EntryType.COPY_NOTE, leaderEpoch, NO_PAYLOAD);
        key(i, idMsb, idLsb, partition);
        offsets[i] = note;
    }

    /** Adds an entry that advances a partition's log start offset, unless that offset is already higher. */
    public void addLogStart(long idMsb, long idLsb, int partition, int leaderEpoch, long newLogStart) {
        int i = add(EntryType.LOG_START, leaderEpoch, NO_PAYLOAD);
        key(i, idMsb, idLsb, partition);
        offsets[i] = newLogStart;
    }

    /** Adds one entry that has the effect of {@link #addLogStart} for each of one or more partitions. */
    public void addLogStarts(int leaderEpoch, PackedLogStarts starts) {
        add(EntryType.LOG_STARTS, leaderEpoch, starts.payload());
    }

    /** Adds a topic deletion, which removes the topic from the tables and makes its batches dead. */
    public void addTopicDeleted(long idMsb, long idLsb, int leaderEpoch) {
        key(add(EntryType.TOPIC_DELETED, leaderEpoch, NO_PAYLOAD), idMsb, idLsb, 0);
    }

    /** Adds a cut, which must be the first entry. */
    public void addArchiveCut(int leaderEpoch) {
        add(EntryType.ARCHIVE_CUT, leaderEpoch, NO_PAYLOAD);
    }

    /** Adds an entry that names the archive's catalog. */
    public void addArchiveCatalog(int catalogEpoch, long catalogId, int leaderEpoch) {
        key(add(EntryType.ARCHIVE_CATALOG, leaderEpoch, NO_PAYLOAD), 0, catalogId, catalogEpoch);
    }

    /** Adds the start of a leader epoch. */
    public void addEpochStart(int leaderEpoch) {
        add(EntryType.EPOCH_START, leaderEpoch, NO_PAYLOAD);
    }

    /** Adds a truncation entry, which invalidates the existing entries from its own LSN on. */
    public void addTruncation(int leaderEpoch) {
        add(EntryType.TRUNCATION, leaderEpoch, NO_PAYLOAD);
    }

    public int batches() {
        return batches;
    }

    /** Returns the {@link EntryType} of entry {@code i}. */
    public EntryType type(int i) {
        return EntryType.of(types[i]);
    }

    public boolean isCopiedBatch(int i) {
        return copied[i];
    }

    /** Returns the partition row of a batch, or -1 for other entries. */
    public int row(int i) {
        return rows[i];
    }

    public int partition(int i) {
        return partitions[i];
    }

    public int leaderEpoch(int i) {
        return leaderEpochs[i];
    }

    public long idMsb(int i) {
        return idMsbs[i];
    }

    public long idLsb(int i) {
        return idLsbs[i];
    }

    /** Returns the base offset of a batch, the new offset of a log start entry, a copy's note, or otherwise 0. */
    public long offset(int i) {
        return offsets[i];
    }

    public ByteBuffer payload(int i) {
        return payloads[i];
    }

    public int entryBytes(int i) {
        return EntryHeader.entryBytes(payloads[i].remaining());
    }

    /**
     * Assigns the LSNs. The log calls this before writing.
     *
     * @param countsRecords whether a batch uses one LSN for each of its offsets
     */
    public void number(long firstLsn, boolean countsRecords) {
        counts = countsRecords || hasCopies;
        nextLsn = firstLsn;
        for (int i = 0; i < size; i++) {
            lsns[i] = nextLsn;
            nextLsn += type(i) == EntryType.BATCH
                    ? EntryHeader.lsns(counts, payloads[i], payloads[i].position())
                    : EntryHeader.lsns(type(i));
        }
    }

    /** Returns the LSN assigned to entry {@code i}. Valid until the next append, even after {@link #clear}. */
    public long lsn(int i) {
        return lsns[i];
    }

    /** Returns the LSN that follows entry {@code i}. */
    public long nextLsn(int i) {
        return i + 1 < size ? lsns[i + 1] : nextLsn;
    }

    /** Returns whether the entries were numbered with one LSN per offset. */
    public boolean counts() {
        return counts;
    }

    /** Sets the topic id and partition of a batch. The log calls this before writing. */
    public void key(int i, long idMsb, long idLsb, int partition) {
        idMsbs[i] = idMsb;
        idLsbs[i] = idLsb;
        partitions[i] = partition;
    }

    private int add(EntryType type, int leaderEpoch, ByteBuffer payload) {
        if (size == types.length) {
            grow(size * 2);
        }
        int i = size++;
        types[i] = type.code();
        copied[i] = false;
        rows[i] = -1;
        partitions[i] = 0;
        leaderEpochs[i] = leaderEpoch;
        idMsbs[i] = 0;
        idLsbs[i] = 0;
        offsets[i] = 0;
        payloads[i] = payload;
        bytes += EntryHeader.entryBytes(payload.remaining());
        return i;
    }

    private void grow(int capacity) {
        types = Arrays.copyOf(types, capacity);
        copied = Arrays.copyOf(copied, capacity);
        rows = Arrays.copyOf(rows, capacity);
        partitions = Arrays.copyOf(partitions, capacity);
        leaderEpochs = Arrays.copyOf(leaderEpochs, capacity);
        idMsbs = Arrays.copyOf(idMsbs, capacity);
        idLsbs = Arrays.copyOf(idLsbs, capacity);
        offsets = Arrays.copyOf(offsets, capacity);
        payloads = Arrays.copyOf(payloads, capacity);
        lsns = Arrays.copyOf(lsns, capacity);
    }
}
