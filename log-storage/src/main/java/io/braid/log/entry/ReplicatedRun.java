package io.braid.log.entry;

import io.braid.log.table.PartitionTable;
import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Validated entries from another replica that are about to be appended verbatim. A <em>piece</em> is a contiguous range
 * of entries from one Chronicle document of the source log. The pieces are written as one document, or as several if
 * they are large, because Chronicle does not support documents larger than the chunk that it maps at a time. Reusable;
 * owned by the shard thread.
 */
public final class ReplicatedRun {
    /** The size beyond which no further entry is added to a document. */
    private static final int MAX_DOCUMENT_BYTES = 2 << 20;

    private final RunWalk walk = new RunWalk();
    private final CRC32C crc = new CRC32C();

    private ByteBuffer bytes = ByteBuffer.allocate(0);
    private int[] headers = new int[16];
    private int size;
    private int[] pieceStarts = new int[4];
    private int[] pieceEnds = new int[4];
    private int pieces;
    /** The first entry, first piece and size of each document. */
    private int[] documentEntries = new int[4];

    private int[] documentPieces = new int[4];
    private int[] documentBytes = new int[4];
    private int documents;
    private int batches;
    private int entryBytes;

    /**
     * Loads and validates a run: header and batch CRCs must match, LSNs must continue from {@code nextLsn}, epochs must
     * not fall below {@code lastEpoch}, and offsets must not decrease.
     *
     * @throws CorruptRunException if the run must not be appended
     */
    public void load(ByteBuffer run, long nextLsn, int lastEpoch, PartitionTable partitions)
            throws CorruptRunException {
        clear();
        bytes = run.slice();
        walk.start(bytes);
        int epoch = lastEpoch;
        long lsn = nextLsn;
        int checkedTo = 0;
        while (walk.next()) {
            int header = walk.header();
            check(header, lsn, epoch, partitions);
            lsn = EntryHeader.nextLsn(bytes, header);
            epoch = EntryHeader.leaderEpoch(bytes, header);
            add(header, walk.position());
            checkedTo = walk.position();
        }
        if (walk.position() != bytes.limit()) {
            throw new CorruptRunException(
                    "the run is truncated after " + checkedTo + " of " + bytes.limit() + " bytes");
        }
    }

    private void check(int header, long lsn, int lastEpoch, PartitionTable partitions) throws CorruptRunException {
        if (EntryHeader.lsn(bytes, header) != lsn) {
            throw new CorruptRunException("found LSN " + EntryHeader.lsn(bytes, header) + " but expected " + lsn);
        }
        if (!EntryHeader.verifyCrc(bytes, header, crc)) {
            throw new CorruptRunException("entry " + lsn + " has a CRC mismatch");
        }
        if (EntryHeader.leaderEpoch(bytes, header) < lastEpoch) {
            throw new CorruptRunException("entry " + lsn + " has epoch " + EntryHeader.leaderEpoch(bytes, header)
                    + " after epoch " + lastEpoch);
        }
        switch (EntryHeader.type(bytes, header)) {
            case BATCH -> checkBatch(header, lsn, partitions);
            case LOG_STARTS -> {
                if (!PackedLogStarts.isValid(PackedLogStarts.payloadAt(bytes, header))) {
                    throw new CorruptRunException("entry " + lsn + " has a malformed list of log start offsets");
                }
            }
            case TRUNCATION -> throw new CorruptRunException("entry " + lsn + " is a truncation");
            case EPOCH_START, LOG_START, TOPIC_DELETED, COPY_NOTE, ARCHIVE_CUT, ARCHIVE_CATALOG -> {}
        }
    }

    private void checkBatch(int header, long lsn, PartitionTable partitions) throws CorruptRunException {
        int batch = EntryHeader.payload(bytes, header);
        int length = EntryHeader.payloadLength(bytes, header);
        long baseOffset = EntryHeader.baseOffset(bytes, header);
        boolean good = BatchHeader.magic(bytes, batch) == BatchHeader.MAGIC
                && BatchHeader.sizeInBytes(bytes, batch) == length
                && BatchHeader.baseOffset(bytes, batch) == baseOffset
                && BatchHeader.lastOffsetDelta(bytes, batch) >= 0
                && BatchHeader.verifyCrc(bytes, batch, length);
        if (!good) {
            throw new CorruptRunException("entry " + lsn + " has a corrupt batch");
        }
        int row = partitions.find(
                EntryHeader.topicIdMsb(bytes, header),
                EntryHeader.topicIdLsb(bytes, header),
                EntryHeader.partition(bytes, header));
        if (row >= 0 && baseOffset < partitions.nextOffset(row)) {
            throw new CorruptRunException("entry " + lsn + " starts at offset " + baseOffset
                    + ", below the log end offset " + partitions.nextOffset(row));
        }
        batches++;
    }

    private void add(int header, int end) {
        if (size == headers.length) {
            headers = Arrays.copyOf(headers, size * 2);
        }
        boolean newDocument = documents == 0 || documentBytes[documents - 1] + (end - header) > MAX_DOCUMENT_BYTES;
        if (newDocument) {
            addDocument();
        }
        headers[size++] = header;
        if (!newDocument && pieceEnds[pieces - 1] == header) {
            pieceEnds[pieces - 1] = end;
        } else {
            if (pieces == pieceStarts.length) {
                pieceStarts = Arrays.copyOf(pieceStarts, pieces * 2);
                pieceEnds = Arrays.copyOf(pieceEnds, pieces * 2);
            }
            pieceStarts[pieces] = header;
            pieceEnds[pieces] = end;
            pieces++;
        }
        documentBytes[documents - 1] += end - header;
        entryBytes += end - header;
    }

    private void addDocument() {
        if (documents == documentEntries.length) {
            documentEntries = Arrays.copyOf(documentEntries, documents * 2);
            documentPieces = Arrays.copyOf(documentPieces, documents * 2);
            documentBytes = Arrays.copyOf(documentBytes, documents * 2);
        }
        documentEntries[documents] = size;
        documentPieces[documents] = pieces;
        documentBytes[documents] = 0;
        documents++;
    }

    /** Overwrites the log tag and flushed position in every header. */
    public void restamp(int logTag, long forced) {
        for (int i = 0; i < size; i++) {
            EntryHeader.restamp(bytes, headers[i], logTag, forced, crc);
        }
    }

    /** Resets the run and drops the reference to its buffer. */
    public void clear() {
        bytes = ByteBuffer.allocate(0);
        size = 0;
        pieces = 0;
        documents = 0;
        batches = 0;
        entryBytes = 0;
    }

    /** Returns the number of entries. */
    public int size() {
        return size;
    }

    public int batches() {
        return batches;
    }

    /** Returns the space that the entries need in the log. */
    public int bytesInLog() {
        return entryBytes + documents * EntryHeader.SIZE;
    }

    /** Returns the number of documents to write. */
    public int documents() {
        return documents;
    }

    public int firstEntry(int document) {
        return documentEntries[document];
    }

    /** Returns the exclusive end of a document's entries. */
    public int endEntry(int document) {
        return document + 1 < documents ? documentEntries[document + 1] : size;
    }

    public int firstPiece(int document) {
        return documentPieces[document];
    }

    /** Returns the exclusive end of a document's pieces. */
    public int endPiece(int document) {
        return document + 1 < documents ? documentPieces[document + 1] : pieces;
    }

    /** Returns the total size of a document's entries. */
    public int documentBytes(int document) {
        return documentBytes[document];
    }

    /** Returns the buffer that header and piece positions refer to. */
    public ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the position of the header of entry {@code i}. */
    public int header(int i) {
        return headers[i];
    }

    /** Returns the size of entry {@code i}, including padding. */
    public int entryBytes(int i) {
        int header = headers[i];
        return EntryHeader.align(
                EntryHeader.payload(bytes, header) - header + EntryHeader.payloadLength(bytes, header));
    }

    public int pieceStart(int piece) {
        return pieceStarts[piece];
    }

    public int pieceBytes(int piece) {
        return pieceEnds[piece] - pieceStarts[piece];
    }
}
