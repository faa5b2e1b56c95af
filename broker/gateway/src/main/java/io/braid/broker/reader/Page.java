package io.braid.broker.reader;

import io.braid.protocol.cursor.Position;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** The committed records in a range of one partition's offsets. Readers share pages, so nobody may change the records. Thread-safe. */
public final class Page {
    /** The estimated heap size of a record or header, apart from its bytes. */
    private static final int OBJECT_BYTES = 160;

    private static final int MAX_ENCODINGS = 4;

    /** A batch that is too large to decode. */
    public record Oversized(long offset, long timestampMs, int sizeBytes) {}

    /** The properties that the parts of a page inherit. Each part retains the entire fetched buffer. */
    private record Origin(
            int partition,
            long logStart,
            long end,
            long closedAt,
            long removedBelow,
            long lostBelow,
            int heapBytes,
            Position fetchedAt,
            int epoch) {}

    private final Origin origin;
    private final long requested;
    private final long from;
    private final long next;
    private final List<Record> records;
    private final List<Oversized> oversized;
    private final AtomicBoolean delivered = new AtomicBoolean();
    private final Map<Object, byte[]> encodings = new ConcurrentHashMap<>(2);

    private Page(Origin origin, long requested, long from, long next, List<Record> records, List<Oversized> oversized) {
        this.origin = origin;
        this.requested = requested;
        this.from = from;
        this.next = next;
        this.records = records;
        this.oversized = oversized;
    }

    /** Returns an empty page at the available offset that is nearest to the requested one. */
    static Page nearest(int partition, long requested, long logStart, long end, int epoch) {
        return empty(
                partition, requested, new Position(Math.max(logStart, Math.min(requested, end)), epoch), logStart, end);
    }

    /** Returns an empty page that moves its reader to another position. */
    static Page empty(int partition, long requested, Position to, long logStart, long end) {
        long from = to.offset();
        return new Page(
                new Origin(partition, logStart, end, -1, 0, 0, OBJECT_BYTES, to, to.epoch()),
                requested == SharedReader.LATEST ? from : requested,
                from,
                from,
                List.of(),
                List.of());
    }

    /** Decodes records until they need {@code maxBytes} of heap. The record that crosses the limit is the last one. */
    static Page decode(Fetched fetched, Position start, int maxBytes) {
        long from = start.offset();
        List<Record> records = new ArrayList<>();
        List<Oversized> oversized = new ArrayList<>(0);
        int[] bytes = {0};
        long[] limit = {Long.MAX_VALUE};
        long scanned = FetchedRecordScan.forEach(
                fetched,
                from,
                record -> {
                    if (!oversized.isEmpty()) {
                        limit[0] = record.offset();
                        return false;
                    }
                    for (Header header : record.headers()) { // decoded lazily, which must precede the sharing
                        var unusedKey = header.key();
                        var unusedValue = header.value();
                    }
                    records.add(record);
                    bytes[0] += record.sizeInBytes() + OBJECT_BYTES * (1 + record.headers().length);
                    return bytes[0] < maxBytes;
                },
                (offset, timestampMs, size) -> oversized.add(new Oversized(offset, timestampMs, size)));
        long next = Math.min(scanned, limit[0]);
        int epoch = next > from ? fetched.epochBelow(next) : start.epoch();
        int heapBytes = OBJECT_BYTES + bytes[0] + fetched.batches().capacity();
        return new Page(
                new Origin(
                        fetched.partition(),
                        fetched.logStart(),
                        fetched.end(),
                        findClosure(fetched.batches(), next),
                        findRemoval(fetched.batches(), from, next),
                        fetched.lossIn(from, next).map(Fetched.Loss::end).orElse(0L),
                        heapBytes,
                        start,
                        epoch < 0 ? Position.NO_EPOCH : Math.max(epoch, start.epoch())),
                from,
                from,
                next,
                records,
                oversized);
    }

    private static long findClosure(ByteBuffer batches, long next) {
        for (int at = batches.position();
                at + BatchHeader.SIZE <= batches.limit() && BatchHeader.lastOffset(batches, at) < next;
                at += BatchHeader.sizeInBytes(batches, at)) {
            long closedAt = StreamChange.closedAt(batches, at);
            if (closedAt >= 0) {
                return closedAt;
            }
        }
        return -1;
    }

    /** Returns the end of the last batch or gap in a range that has offsets without records, or 0. */
    private static long findRemoval(ByteBuffer batches, long from, long next) {
        long removedBelow = 0;
        long expected = from;
        for (int at = batches.position();
                at + BatchHeader.SIZE <= batches.limit() && expected < next;
                at += BatchHeader.sizeInBytes(batches, at)) {
            long base = BatchHeader.baseOffset(batches, at);
            long end = BatchHeader.lastOffset(batches, at) + 1;
            boolean lacksRecords = BatchHeader.isControl(batches, at)
                    ? StreamChange.replacesRecords(batches, at)
                    : BatchHeader.count(batches, at) < end - base;
            if (lacksRecords) {
                removedBelow = end;
            } else if (base > expected) {
                removedBelow = base;
            }
            expected = end;
        }
        return removedBelow;
    }

    public int partition() {
        return origin.partition();
    }

    /** Returns the records in offset order. Markers, aborted records and compaction can leave a page without any. */
    public List<Record> records() {
        return records;
    }

    /** Returns the batches that were not decoded, which follow the {@link #records}. */
    public List<Oversized> oversized() {
        return oversized;
    }

    /** Returns the reader's position before this page. */
    public long requested() {
        return requested;
    }

    /** Returns the start of the range, which is the requested offset if that is available. */
    public long from() {
        return from;
    }

    /** Returns the offset at which to continue. */
    public long next() {
        return next;
    }

    /** Returns the position at an offset from {@link #from} to {@link #next}. */
    public Position positionAt(long offset) {
        return new Position(offset, origin.epoch());
    }

    public Position nextPosition() {
        return positionAt(next);
    }

    /** Returns whether only the leader can determine if a position belongs to the same log as this page. */
    boolean mayDivergeFrom(Position position) {
        return position.hasEpoch() && position.epoch() != origin.epoch() && !position.equals(origin.fetchedAt());
    }

    /** Returns the last stable offset at the time of the fetch. */
    public long end() {
        return origin.end();
    }

    /** Returns the final offset of a stream that this page closes, or else -1. */
    public long closedAt() {
        return origin.closedAt();
    }

    /** Returns whether an erasure or compaction may have removed records from the range. Meaningless for a view. */
    public boolean lacksRecords() {
        return from < Math.min(next, origin.removedBelow());
    }

    /** Returns whether the range may have had records that a forced election has given up. */
    public boolean passesLoss() {
        return from < Math.min(next, origin.lostBelow());
    }

    public boolean atEnd() {
        return next >= end();
    }

    /** Returns whether records at or after the requested offset were deleted. A view reports that as its log start offset. */
    public boolean overtaken() {
        return requested < from || (requested > 0 && requested < origin.logStart());
    }

    /** Returns whether a reader at offset 0 passes deleted records. In a view, that is a loss only if the reader resumes. */
    public boolean overtakenAtStart() {
        return requested == 0 && origin.logStart() > 0;
    }

    /** Returns whether the requested offset is beyond the end of the log, or follows records that the log has lost. */
    public boolean truncated() {
        return requested > from;
    }

    /** Returns the decompressed size of the records. */
    public int sizeInBytes() {
        int bytes = 0;
        for (Record record : records) {
            bytes += record.sizeInBytes();
        }
        return bytes;
    }

    /** Returns an upper bound of the heap that this page retains. */
    public int heapBytes() {
        return origin.heapBytes();
    }

    /** Encodes this page once for all readers that pass an equal {@code format}. Nobody may change the result. */
    public byte[] encoded(Object format, Function<Page, byte[]> encoder) {
        byte[] known = encodings.get(format);
        if (known != null) {
            return known;
        }
        return encodings.size() < MAX_ENCODINGS
                ? encodings.computeIfAbsent(format, any -> encoder.apply(this))
                : encoder.apply(this);
    }

    /** Returns the rest of this page for a reader at an offset below {@link #next}. */
    public Page startingAt(long offset) {
        return offset == requested ? this : select(offset, records);
    }

    /** Returns some records for a reader at {@code offset}, who needs no other record from there to the page's end. */
    Page select(long offset, List<Record> selected) {
        return new Page(
                origin,
                offset,
                offset,
                next,
                selected.stream().filter(record -> record.offset() >= offset).toList(),
                oversized.stream().filter(batch -> batch.offset() >= offset).toList());
    }

    Page requestedAt(long offset) {
        return new Page(origin, offset, from, next, records, oversized);
    }

    /** Returns the bytes that a delivery adds to the fetch's quota usage, which covers the first delivery. */
    long onDelivery() {
        return delivered.getAndSet(true) ? sizeInBytes() : 0;
    }
}
