package io.braid.log.read;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.index.BatchCursor;
import io.braid.log.index.BatchLocation;
import io.braid.log.segment.FileMapping;
import io.braid.log.segment.MappedRun;
import io.braid.log.segment.SegmentFile;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The batches of one partition in one segment that a fetch returns.
 *
 * <p>Batches in the page cache come from the file's mapping. Large batches and long sequences of contiguous batches (in
 * rewritten segments) are sent as file ranges, medium batches are sent as slices of the mapping, and small batches are
 * copied into one buffer (decision 0002). Batches that may not be in the page cache are read, with one read for
 * nearby batches.
 *
 * <p>Every read verifies every batch, except for one that was just written and is sent without a copy (decision 0012). Owned by one
 * thread.
 */
public final class BatchRun {
    /** Batches of at least this size are sent with sendfile (decision 0002). */
    private static final int SEND_FROM_BYTES = 64 << 10;

    /** Batches below this size are copied into a shared buffer; each larger one is a separate response part. */
    private static final int COPY_BELOW_BYTES = 4 << 10;

    /** The maximum range covered by one page cache residency check. */
    private static final int RESIDENCY_CHECK_BYTES = 4 << 20;

    /** Reading a gap of this size is cheaper than another system call. */
    private static final int GAP_BYTES = 8 << 10;

    private static final int FIRST_BATCHES = 4;
    private static final int MAX_BATCHES = 4096;

    /** Limits the disk seeks of one read, because each segment may be cold. */
    private static final int MAX_SEGMENTS = 32;

    /** A single batch above this size is not copied to the heap. */
    private static final int HEAP_BYTES = 1 << 20;

    private final int segment;
    private int count;

    /** Whether the batches that are sent without a copy are verified too. */
    private boolean verifyAll;
    /** The batch that has failed its check, or -1. */
    private int failed;
    /** Whether the last read ended before a corrupt batch. */
    private boolean cutShort;

    private long[] positions = new long[FIRST_BATCHES];
    private int[] sizes = new int[FIRST_BATCHES];
    private long[] baseOffsets = new long[FIRST_BATCHES];
    private int[] lastOffsetDeltas = new int[FIRST_BATCHES];
    private int[] leaderEpochs = new int[FIRST_BATCHES];

    private BatchRun(int segment) {
        this.segment = segment;
    }

    /**
     * Collects batches within the limits, as one run per segment.
     *
     * @param denseFrom the offset from which a gap ends the result, so that the next read examines it
     * @throws IOException if not even the first batch can be located; a later failure only ends the result
     */
    static List<BatchRun> collect(BatchCursor cursor, int maxBytes, boolean atLeastOne, long endOffset, long denseFrom)
            throws IOException {
        List<BatchRun> runs = new ArrayList<>(1);
        BatchRun run = null;
        long bytes = 0;
        long nextOffset = 0;
        for (int batches = 0; batches < MAX_BATCHES && next(cursor, batches == 0); batches++) {
            bytes += cursor.sizeBytes();
            if (cursor.lastOffset() >= endOffset || (bytes > maxBytes && !(batches == 0 && atLeastOne))) {
                break;
            }
            boolean continues = run != null && cursor.segment() == run.segment;
            if (run != null && cursor.baseOffset() != nextOffset && (!continues || nextOffset >= denseFrom)) {
                break; // a segment was just deleted or a batch is lost, which the next read detects
            }
            if (!continues) {

                run = new BatchRun(cursor.segment());
                runs.add(run);
            }
            run.add(
                    cursor.position(),
                    cursor.sizeBytes(),
                    cursor.baseOffset(),
                    cursor.lastOffset(),
                    cursor.leaderEpoch());
            nextOffset = cursor.lastOffset() + 1;
            // Looking for a batch that cannot be returned may cost a search through other segments.
            if (nextOffset >= endOffset || bytes + BatchHeader.SIZE > maxBytes || runs.size() == MAX_SEGMENTS) {
                break;
            }
        }
        return runs;
    }

    private static boolean next(BatchCursor cursor, boolean first) throws IOException {
        try {
            return cursor.next();
        } catch (IOException e) {
            if (first) {
                throw e;
            }
            return false; // the next read starts here and reports the failure
        }
    }

    private void add(long position, int size, long baseOffset, long lastOffset, int leaderEpoch) {
        if (count == sizes.length) {
            positions = Arrays.copyOf(positions, 4 * count);
            sizes = Arrays.copyOf(sizes, 4 * count);
            baseOffsets = Arrays.copyOf(baseOffsets, 4 * count);
            lastOffsetDeltas = Arrays.copyOf(lastOffsetDeltas, 4 * count);
            leaderEpochs = Arrays.copyOf(leaderEpochs, 4 * count);
        }
        positions[count] = position;
        sizes[count] = size;
        baseOffsets[count] = baseOffset;
        lastOffsetDeltas[count] = (int) (lastOffset - baseOffset);
        leaderEpochs[count] = leaderEpoch;
        count++;
    }

    int segment() {
        return segment;
    }

    /** Returns the base offset of the first batch. */
    long baseOffset() {
        return baseOffsets[0];
    }

    /** Returns the position of the first batch. */
    long position() {
        return positions[0];
    }

    boolean isCutShort() {
        return cutShort;
    }

    /**
     * Returns the records for the response, up to the first corrupt batch. The caller holds a reference to the file.
     *
     * @param mayBeCold false if the batches were just written
     * @param verifyAll whether to verify even the batches that were just written
     * @throws CorruptBatchException if the first batch is corrupt
     */
    FetchedRecords read(SegmentFile file, boolean mayBeCold, boolean verifyAll, ByteBufAllocator alloc)
            throws IOException {
        this.verifyAll = mayBeCold || verifyAll;
        while (true) {
            try {
                failed = -1;
                return readOrFail(file, mayBeCold, alloc);
            } catch (CorruptBatchException e) {
                if (failed == 0 || count == 1) {
                    throw e.lastOffset() < 0 ? corrupt(file, 0) : e;
                }
                count = failed > 0 ? failed : count / 2;
                cutShort = true;
            }
        }
    }

    private FetchedRecords readOrFail(SegmentFile file, boolean mayBeCold, ByteBufAllocator alloc) throws IOException {
        List<FetchedRecords.Part> parts = new ArrayList<>(count);
        boolean done = false;
        try {
            long start = start();
            int length = span(start);
            // One read call costs no more than the check of the page cache.
            boolean resident = !mayBeCold || (length >= COPY_BELOW_BYTES && isResident(file));

            if (resident && file.mapping().covers(start, length)) {
                take(file, start, length, alloc, parts);
            } else {
                readAll(file, mayBeCold, alloc, parts);
            }
            done = true;
            return FetchedRecords.of(parts);
        } finally {
            if (!done) {
                parts.forEach(FetchedRecords.Part::release);
            }
        }
    }

    /** Passes the batch of a run of one to a reader. The caller holds a reference to the file. */
    <T> T withOnlyBatch(SegmentFile file, boolean mayBeCold, PartitionView.BatchUse<T> use) throws IOException {
        FetchedRecords records = read(file, mayBeCold, true, PooledByteBufAllocator.DEFAULT);
        try {
            if (records.parts().get(0) instanceof FetchedRecords.Bytes bytes) {
                return use.onBatch(bytes.buffer().nioBuffer());
            }
            if (file.mapping().covers(positions[0], sizes[0])) {
                return use.onBatch(file.mapping().range(positions[0], sizes[0]));
            }
            ByteBuffer copy = ByteBuffer.allocate(sizes[0]);
            file.readFully(copy, positions[0]);
            return use.onBatch(copy.flip());
        } catch (InternalError e) {
            // The JVM throws this when a mapped page cannot be read.
            throw corrupt(file, 0);
        } finally {
            records.release();
        }
    }

    /** Returns the end position of the first batch. */
    long firstEnd() {
        return positions[0] + sizes[0];
    }

    /** Returns the end position of the last batch. */
    long end() {
        return positions[count - 1] + sizes[count - 1];
    }

    /** Drops the batches that end after a position, except for the first batch. */
    void truncate(long position) {
        while (count > 1 && end() > position) {
            count--;
        }
    }

    private long start() {
        long start = positions[0];
        for (int i = 1; i < count; i++) {
            start = Math.min(start, positions[i]);
        }
        return start;
    }

    /** Returns the distance from {@code start} to the end of the last batch. */
    private int span(long start) {
        long end = start;
        for (int i = 0; i < count; i++) {
            end = Math.max(end, positions[i] + sizes[i]);
        }
        return Math.toIntExact(end - start);
    }

    /** Checks the page cache a few MiB at a time, and batch by batch only where a range is not fully cached. */
    private boolean isResident(SegmentFile file) throws IOException {
        for (int i = 0; i < count; ) {
            long start = positions[i];
            long end = start;
            int next = i;
            while (next < count
                    && positions[next] >= start
                    && positions[next] + sizes[next] - start <= Math.max(sizes[i], RESIDENCY_CHECK_BYTES)) {
                end = Math.max(end, positions[next] + sizes[next]);
                next++;
            }
            if (!file.resident(start, (int) (end - start)) && !isEachResident(file, i, next)) {
                return false;
            }
            i = next;
        }
        return true;
    }

    private boolean isEachResident(SegmentFile file, int from, int to) throws IOException {
        boolean resident = true;
        for (int i = from; resident && i < to; i++) {
            resident = file.resident(positions[i], sizes[i]);
        }
        return resident;
    }

    /** Serves all batches from the mapping. They are within {@code length} bytes of {@code start}. */
    private void take(SegmentFile file, long start, int length, ByteBufAllocator alloc, List<FetchedRecords.Part> parts)
            throws IOException {
        ByteBuffer bytes = file.mapping().range(start, length);
        ByteBuf mapped = null;
        try {
            for (int i = 0; i < count; ) {
                int at = (int) (positions[i] - start);
                int end = endWithoutGap(i);
                if (end > i + 1 && positions[end - 1] + sizes[end - 1] - positions[i] >= SEND_FROM_BYTES) {
                    parts.add(range(file, bytes, start, i, end));
                    i = end;
                    continue;
                }
                if (sizes[i] < COPY_BELOW_BYTES) {
                    i = copy(file, bytes, start, i, alloc, parts);
                    continue;
                }
                checkBatch(file, bytes, at, i, verifyAll);
                if (sizes[i] >= SEND_FROM_BYTES) {
                    parts.add(range(file, i));
                } else {
                    mapped = mapped == null ? new MappedRun(alloc, file, bytes.duplicate()) : mapped;
                    parts.add(slice(mapped, at, at + sizes[i]));
                }
                i++;
            }
        } catch (InternalError e) {
            // The JVM throws this when a mapped page cannot be read.
            throw file.corrupt("cannot read segment " + segment + " at position " + start + ": " + e);
        } finally {
            if (mapped != null) {
                mapped.release();
            }
        }
    }

    /** Returns the first batch after {@code i} that is not contiguous with its predecessor. */
    private int endWithoutGap(int i) {
        int end = i + 1;
        while (end < count && positions[end] == positions[end - 1] + sizes[end - 1]) {
            end++;
        }
        return end;
    }

    /** Returns the contiguous batches {@code [from, to)} as one file range. */
    private FetchedRecords.FileRange range(SegmentFile file, ByteBuffer mapped, long start, int from, int to)
            throws CorruptBatchException {
        for (int k = from; k < to; k++) {
            checkBatch(file, mapped, (int) (positions[k] - start), k, verifyAll);
        }
        file.retain();
        int length = Math.toIntExact(positions[to - 1] + sizes[to - 1] - positions[from]);
        return new FetchedRecords.FileRange(file, positions[from], length);
    }

    /** Copies the small batches from {@code i} on into one part, and returns the index of the next batch. */
    private int copy(
            SegmentFile file,
            ByteBuffer mapped,
            long start,
            int i,
            ByteBufAllocator alloc,
            List<FetchedRecords.Part> parts)
            throws CorruptBatchException {
        int end = i;
        int length = 0;
        while (end < count && sizes[end] < COPY_BELOW_BYTES) {
            length += sizes[end++];
        }
        ByteBuf buffer = alloc.directBuffer(length, length);
        boolean done = false;
        try {
            ByteBuffer target = buffer.internalNioBuffer(0, length);
            int to = target.position();
            for (int k = i; k < end; k++) {
                target.put(to, mapped, (int) (positions[k] - start), sizes[k]);
                checkBatch(file, target, to, k, true);

                to += sizes[k];
            }
            buffer.writerIndex(length);
            parts.add(new FetchedRecords.Bytes(buffer));
            done = true;
            return end;
        } finally {
            if (!done) {
                buffer.release();
            }
        }
    }

    /** Reads all batches without relying on the mapping. */
    private void readAll(SegmentFile file, boolean mayBeCold, ByteBufAllocator alloc, List<FetchedRecords.Part> parts)
            throws IOException {
        if (mayBeCold) {
            readAhead(file);
        }
        for (int i = 0; i < count; ) {
            if (sizes[i] >= SEND_FROM_BYTES && file.isLocal()) {
                if (verifyAll) {
                    checkOnDisk(file, i);
                }
                parts.add(range(file, i++));
            } else {
                i = gather(file, i, alloc, parts);
            }
        }
    }

    /** Prefetches all ranges together, so that the disk reads them in parallel instead of one at a time. */
    private void readAhead(SegmentFile file) throws IOException {
        FileMapping mapping = file.mapping();
        for (int i = 0; i < count; ) {
            int end = endOfNearby(i);
            long length = positions[end - 1] + sizes[end - 1] - positions[i];
            if ((i > 0 || end < count) && mapping.covers(positions[i], length)) {
                mapping.willNeed(positions[i], length);
            }
            i = end;
        }
    }

    private FetchedRecords.FileRange range(SegmentFile file, int i) {

        file.retain();
        return new FetchedRecords.FileRange(file, positions[i], sizes[i]);
    }

    /** Returns the first batch after {@code i} that is too large or too far from its predecessor to be read with it. */
    private int endOfNearby(int i) {
        int end = i + 1;
        while (end < count
                && sizes[end] < SEND_FROM_BYTES
                && positions[end] - (positions[end - 1] + sizes[end - 1]) <= GAP_BYTES
                && positions[end] > positions[end - 1]) {
            end++;
        }
        return end;
    }

    /** Reads batch {@code i} and the nearby small batches after it, and returns the index of the next batch. */
    private int gather(SegmentFile file, int i, ByteBufAllocator alloc, List<FetchedRecords.Part> parts)
            throws IOException {
        int end = endOfNearby(i);
        long from = positions[i];
        int length = Math.toIntExact(positions[end - 1] + sizes[end - 1] - from);

        ByteBuf buffer = alloc.directBuffer(length, length);
        try {
            ByteBuffer bytes = buffer.internalNioBuffer(0, length);
            int start = bytes.position();
            file.readFully(bytes, from);
            bytes.position(start);
            ByteBuffer batches = bytes.slice();
            for (int k = i; k < end; k++) {
                checkBatch(file, batches, (int) (positions[k] - from), k, true);
            }
            cut(buffer, batches, i, end, parts);
        } finally {
            buffer.release();
        }
        return end;
    }

    /**
     * Creates parts for the batches {@code [from, end)}, which were read into the buffer along with the gaps between
     * them.
     */
    private void cut(ByteBuf buffer, ByteBuffer bytes, int from, int end, List<FetchedRecords.Part> parts) {
        int partStart = 0;
        int partEnd = 0;
        for (int k = from; k < end; k++) {
            int at = (int) (positions[k] - positions[from]);
            if (at == partEnd) {
                partEnd = at + sizes[k];
            } else if (sizes[k] < COPY_BELOW_BYTES) {
                bytes.put(partEnd, bytes, at, sizes[k]);
                partEnd += sizes[k];
            } else {
                parts.add(slice(buffer, partStart, partEnd));
                partStart = at;
                partEnd = at + sizes[k];
            }
        }
        parts.add(slice(buffer, partStart, partEnd));
    }

    private static FetchedRecords.Bytes slice(ByteBuf buffer, int start, int end) {
        return new FetchedRecords.Bytes(buffer.retainedSlice(start, end - start));
    }

    /** Reads a batch in chunks to verify it and load it into the page cache. */
    private void checkOnDisk(SegmentFile file, int i) throws IOException {
        ByteBuffer some = file.readPiece(positions[i], sizes[i]);
        boolean good = isBatch(some, 0, i);
        CRC32C crc = new CRC32C();
        crc.update(some.position(BatchHeader.CRC_COVERED_FROM));
        int stored = BatchHeader.crc(some, 0);
        for (int done = some.limit(); good && done < sizes[i]; done += some.limit()) {
            some = file.readPiece(positions[i] + done, sizes[i] - done);
            crc.update(some);
        }
        if (!good || (int) crc.getValue() != stored) {
            throw corrupt(file, i);
        }
    }

    private void checkBatch(SegmentFile file, ByteBuffer bytes, int at, int i, boolean verifyCrc)
            throws CorruptBatchException {
        if (!isBatch(bytes, at, i) || (verifyCrc && !BatchHeader.verifyCrc(bytes, at, sizes[i]))) {
            throw corrupt(file, i);
        }
    }

    /** Checks the fields that the batch's CRC does not cover. */
    private boolean isBatch(ByteBuffer bytes, int at, int i) {
        return BatchHeader.baseOffset(bytes, at) == baseOffsets[i]
                && BatchHeader.sizeInBytes(bytes, at) == sizes[i]
                && BatchHeader.leaderEpoch(bytes, at) == leaderEpochs[i]
                && BatchHeader.magic(bytes, at) == BatchHeader.MAGIC;
    }

    private CorruptBatchException corrupt(SegmentFile file, int i) {
        failed = i;
        return file.corrupt(positions[i], baseOffsets[i], baseOffsets[i] + lastOffsetDeltas[i]);
    }

    /** Reads a batch's header. Verifies the batch, unless that might download all of it. */
    static ByteBuffer header(SegmentFile file, BatchLocation at) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.SIZE);
        if (file.isLocal()) {
            of(at).checkOnDisk(file, 0);
        }
        file.readFully(bytes, at.position());
        return bytes.flip();
    }

    private static BatchRun of(BatchLocation at) {
        BatchRun run = new BatchRun(at.segment());
        run.add(at.position(), at.sizeBytes(), at.baseOffset(), at.lastOffset(), at.leaderEpoch());
        return run;
    }

    /**
     * Reads and verifies an entire batch. A large batch is not copied, so the result is valid only while the caller
     * holds a reference to the file.
     */
    public static ByteBuffer readBatch(SegmentFile file, BatchLocation at) throws IOException {
        if (at.sizeBytes() > HEAP_BYTES && file.mapping().covers(at.position(), at.sizeBytes())) {
            of(at).checkOnDisk(file, 0);
            return file.mapping().range(at.position(), at.sizeBytes());
        }
        return copyOf(file, at);
    }

    /** Reads a batch into a new buffer on the heap, and verifies it. */
    static ByteBuffer copyOf(SegmentFile file, BatchLocation at) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(at.sizeBytes());
        file.readFully(bytes, at.position());
        of(at).checkBatch(file, bytes.flip(), 0, 0, true);
        return bytes;
    }
}
