package io.braid.log.damage;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.LogPosition;
import io.braid.log.entry.RunWalk;
import io.braid.log.index.LsnMarks;
import io.braid.log.segment.Segment;
import io.braid.log.table.FillerBatch;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * The entries of a hole, with their positions. All replicas have the same entries, but frame them differently. An entry therefore gets
 * the position that the segment's index has for it, and any free position otherwise.
 *
 * @param addsBatches whether the index lacks some of the batches
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record HolePatch(Hole hole, List<ByteBuffer> entries, long[] positions, boolean addsBatches) {
    private static final long FREE = -1;

    /**
     * Places intact, padded entries that have all LSNs of a hole. Blocks.
     *
     * @return empty if they do not fit, or contradict the index
     */
    static Optional<HolePatch> of(Hole hole, List<ByteBuffer> entries) throws IOException {
        Deque<DamagedBatch> indexed = new ArrayDeque<>(SegmentCheck.batchesIn(hole));
        LsnMarks marks = hole.segment().index().marks();
        long[] positions = new long[entries.size()];
        long[] earliest = new long[entries.size()];
        long end = hole.from();
        boolean addsBatches = false;
        for (int i = 0; i < positions.length; i++) {
            ByteBuffer entry = entries.get(i);
            int mark = marks.floorLsn(EntryHeader.lsn(entry, 0));
            if (!indexed.isEmpty() && isBatch(entry, indexed.peek())) {
                positions[i] = indexed.remove().at().position() - EntryHeader.payload(entry, 0);
            } else {
                addsBatches |= EntryHeader.isBatch(entry, 0);
                boolean marked = mark >= 0
                        && marks.lsn(mark) == EntryHeader.lsn(entry, 0)
                        && marks.position(mark) + RunWalk.FRAME_BYTES >= end;
                positions[i] = marked ? marks.position(mark) + RunWalk.FRAME_BYTES : FREE;
            }
            earliest[i] = end;
            end = Math.max(end, positions[i]) + entry.limit();
        }
        return indexed.isEmpty() && place(hole, entries, positions, earliest)
                ? Optional.of(new HolePatch(hole, entries, positions, addsBatches))
                : Optional.empty();
    }

    private static boolean isBatch(ByteBuffer entry, DamagedBatch batch) {
        return EntryHeader.isBatch(entry, 0)
                && EntryHeader.key(entry, 0).equals(batch.partition())
                && batch.at().matches(entry, EntryHeader.payload(entry, 0));
    }

    /** Places the free entries from last to first. Each is followed by a frame while space is left, because a mark may point there. */
    private static boolean place(Hole hole, List<ByteBuffer> entries, long[] positions, long[] earliest) {
        long next = hole.to();
        for (int i = positions.length - 1; i >= 0; i--) {
            long latest = next - entries.get(i).limit();
            if (positions[i] == FREE) {
                boolean endsFile =
                        i == positions.length - 1 && hole.to() >= hole.segment().endPosition();
                positions[i] = endsFile || latest <= earliest[i] ? latest : latest - RunWalk.FRAME_BYTES;
            }
            if (!Frames.canSpan(latest - positions[i])) {
                return false;
            }
            next = positions[i];
        }
        return positions.length == 0 || (next > 0 && Frames.canSpan(next - hole.from()));
    }

    /** Returns each partition's last offset that gets a filler, or that starts a batch whose header the patch removes. Blocks. */
    Map<PartitionKey, Long> givenUp() throws IOException {
        Map<PartitionKey, Long> last = new TreeMap<>();
        Set<PartitionKey> kept = new HashSet<>();
        for (ByteBuffer entry : entries) {
            int batch = EntryHeader.payload(entry, 0);
            if (EntryHeader.isBatch(entry, 0)) {
                kept.add(EntryHeader.key(entry, 0));
                if (FillerBatch.isMarker(entry, batch)) {
                    last.put(EntryHeader.key(entry, 0), BatchHeader.lastOffset(entry, batch));
                }
            }
        }
        for (LostOffsets lost : entries.isEmpty() ? List.<LostOffsets>of() : LostOffsets.in(hole)) {
            if (!kept.contains(lost.partition())) {
                last.merge(lost.partition(), lost.first(), Math::max); // No checksum covers the batch's last offset.
            }
        }
        return last;
    }

    /** Durably writes the entries. After a file's last hole, also restores its frames. Blocks. */
    void write(int logTag) throws IOException {
        Segment segment = hole.segment();
        Path path = segment.file().path();
        Map<Long, ByteBuffer> ranges = new TreeMap<>();
        for (int i = 0; i < positions.length; i++) {
            ByteBuffer entry = entries.get(i).duplicate();
            long forced = EntryHeader.forced(entry, 0);
            boolean plausible = forced <= LogPosition.of(segment.ordinal(), positions[i]);
            EntryHeader.restamp(entry, 0, logTag, plausible ? forced : 0, new CRC32C());
            ranges.put(positions[i], entry);
        }
        if (!entries.isEmpty()) {
            clearRemains(ranges);
        }
        DurableFiles.overwrite(path, ranges);
        try (RangeReader reader = segment.file().store().open(path)) {
            if (!Hole.find(segment, reader, logTag).isEmpty()) {
                return;
            }
        }
        Frames.restore(segment.file().store(), path, logTag);
    }

    /** Adds zeros between the entries. No erasure would find the records that a frame skips. */
    private void clearRemains(Map<Long, ByteBuffer> ranges) {
        long from = hole.from();
        for (int i = 0; i <= positions.length; i++) {
            long to = i < positions.length ? positions[i] : hole.to();
            if (from < to) {
                ranges.put(from, ByteBuffer.allocate((int) (to - from)));
            }
            from = i < positions.length ? to + entries.get(i).limit() : to;
        }
    }
}
