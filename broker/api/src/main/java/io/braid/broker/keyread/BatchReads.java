package io.braid.broker.keyread;

import io.braid.broker.keyread.BatchWindow.Match;
import io.braid.broker.keyread.PartitionRead.Outcome;
import io.braid.broker.produce.codec.BatchDecompressor;
import io.braid.log.read.PartitionView;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.RecordInput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads the batches of one request. One pass over a batch extracts the records of all the request's keys, so a batch is
 * read again only if the extracted records exceed the cache. Used by one thread at a time.
 */
final class BatchReads {
    /** Admits a record that is larger than a window, or throws. */
    @FunctionalInterface
    interface LargeRecords {
        void admit(PartitionRead partition, long offset, byte[] key, int bytes);
    }

    private static final int MIN_WINDOW_BYTES = 64 << 10;

    /** Skipping records, or decompressing them with a fast codec, takes about this fraction of the time to parse them. */
    private static final int SKIP_SPEEDUP = 4;

    private final RequestKeys keys;
    private final ReadWork work;

    /** Null if values and headers are skipped. */
    private final LargeRecords large;

    private final int windowBytes;
    private final Map<PartitionRead, TreeMap<Long, BatchWindow>> cache = new HashMap<>();
    private long cachedBytes;

    /** @param maxBytes the limit of the response. The cache holds at most twice as much */
    BatchReads(RequestKeys keys, ReadWork work, int maxBytes, LargeRecords large) {
        this.keys = keys;
        this.work = work;
        this.large = large;
        this.windowBytes = Math.max(MIN_WINDOW_BYTES, maxBytes);
    }

    /** Creates a reader whose records have empty values, unless they are tombstones, and no headers. */
    static BatchReads withoutValues(RequestKeys keys, ReadWork work) {
        return new BatchReads(keys, work, 0, null);
    }

    ReadWork work() {
        return work;
    }

    /**
     * Returns a window that contains an offset, with the records of the batch only if it has the given outcome.
     *
     * @param following the key's next candidate in the direction of the read, or a negative number
     * @param backward the side on which the next offsets will be, in case the batch does not fit into one window
     */
    BatchWindow read(PartitionRead partition, long offset, long following, boolean backward, Outcome wanted)
            throws IOException {
        boolean cached = wanted == Outcome.COMMITTED;
        TreeMap<Long, BatchWindow> windows = cached ? cache.get(partition) : null;
        Map.Entry<Long, BatchWindow> known = windows == null ? null : windows.floorEntry(offset);
        if (known != null && known.getValue().contains(offset)) {
            return known.getValue();
        }
        work.checkSlice();
        Extraction extraction = new Extraction(partition, offset, following, backward, wanted);
        BatchWindow window = partition
                .view()
                .withBatch(
                        offset,
                        partition.snapshot().lastStableOffset(),
                        work.mayBlock() ? PartitionView.MAY_BLOCK : ReadWork.INLINE_BATCH_BYTES,
                        work.sliceStartNs(),
                        extraction);
        work.spend(ReadWork.LOOKUP_BYTES + extraction.scannedBytes);
        if (cached && !window.matches().isEmpty()) {
            if (cachedBytes > windowBytes) {
                cache.clear();
                cachedBytes = 0;
            }
            cache.computeIfAbsent(partition, of -> new TreeMap<>()).put(window.from(), window);
            cachedBytes += extraction.heldBytes;
        }
        return window;
    }

    /** Returns the time that a codec needs for a byte, relative to the fastest. */
    private static int slowness(CompressionType codec) {
        return switch (codec) {
            case GZIP -> 16;
            case ZSTD -> 4;
            default -> 1;
        };
    }

    private static byte[] field(RecordInput records) throws IOException {
        int length = records.readVarint();
        return length < 0 ? null : records.readBytes(length);
    }

    private static int storedSize(RecordInput records) {
        return Math.addExact(records.sizeInBytes(), ByteUtils.sizeOfVarint(records.sizeInBytes()));
    }

    /** Extracts the window around one offset. */
    private final class Extraction implements PartitionView.BatchUse<BatchWindow> {
        private final PartitionRead partition;
        private final long offset;
        private final long following;
        private final boolean backward;
        private final Outcome wanted;
        private long scannedBytes;
        private long heldBytes;

        Extraction(PartitionRead partition, long offset, long following, boolean backward, Outcome wanted) {
            this.partition = partition;
            this.offset = offset;
            this.following = following;
            this.backward = backward;
            this.wanted = wanted;
        }

        @Override
        public BatchWindow onGap(long nextOffset) {
            return BatchWindow.empty(offset, nextOffset);
        }

        @Override
        public BatchWindow onBatch(ByteBuffer stored) throws IOException {
            ByteBuffer batch = partition.withoutErasedLetters(stored, work);
            if (partition.outcomeOf(batch) != wanted) {
                return BatchWindow.empty(BatchHeader.baseOffset(batch, 0), BatchHeader.lastOffset(batch, 0) + 1);
            }
            CompressionType codec = CompressionType.forId(BatchHeader.compression(batch, 0));
            if (codec != CompressionType.NONE && BatchHeader.count(batch, 0) > 0) {
                Optional<BatchWindow> window = BatchDecompressor.read(
                        codec,
                        batch.slice(BatchHeader.SIZE, batch.limit() - BatchHeader.SIZE),
                        work.mayBlock() ? BatchDecompressor.MAX_BYTES : ReadWork.INLINE_BATCH_BYTES / slowness(codec),
                        plain -> extractDecompressed(batch, plain, slowness(codec)));
                if (window.isPresent()) {
                    return window.get();
                }
                work.requireReader(); // The stream also reports any failure again.
                scannedBytes += BatchDecompressor.MAX_BYTES;
            }
            scannedBytes += batch.limit() / SKIP_SPEEDUP;
            try (RecordInput records = RecordInput.ofStored(batch, 0, BufferSupplier.NO_CACHING)) {
                return extract(batch, records);
            }
        }

        private BatchWindow extractDecompressed(ByteBuffer batch, ByteBuffer plain, int slowness) {
            scannedBytes += (long) plain.remaining() * slowness / SKIP_SPEEDUP;
            try (RecordInput records = RecordInput.ofDecompressed(batch, 0, plain)) {
                return extract(batch, records);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private BatchWindow extract(ByteBuffer batch, RecordInput records) throws IOException {
            long from = BatchHeader.baseOffset(batch, 0);
            long to = BatchHeader.lastOffset(batch, 0) + 1;
            // A single key needs only the candidate, and the rest of the batch if that has another candidate.
            if (keys.isSingle()) {
                boolean several = following >= from && following < to;
                from = several && backward ? from : offset;
                to = several && !backward ? to : offset + 1;
                records.skipRecordsBefore(from);
            }
            ArrayDeque<Match> matches = new ArrayDeque<>(2);
            heldBytes = 0;
            for (long at = -1; at < to - 1 && records.next() && records.offset() < to; ) {
                scannedBytes += records.sizeInBytes();
                at = records.offset();
                byte[] key = at < from ? null : partition.isByHeader() ? keys.get(0) : keys.match(records);
                if (key == null) {
                    continue;
                }
                long bytes = (long) storedSize(records) + KeyRecord.OVERHEAD_BYTES;
                while (heldBytes + bytes > windowBytes
                        && (at <= offset || !backward)
                        && !matches.isEmpty()
                        && matches.getFirst().record().offset() < offset) {
                    KeyRecord dropped = matches.removeFirst().record();
                    heldBytes -= dropped.chargedBytes();
                    from = dropped.offset() + 1;
                }
                if (at == offset || heldBytes + bytes <= windowBytes) {
                    KeyRecord record = copy(batch, records, key);
                    if (!partition.isByHeader()
                            || partition.selects(key, at, record.key(), ByteBuffer.wrap(record.encodedHeaders()))) {
                        matches.add(new Match(key, record));
                        heldBytes += bytes;
                    }
                } else if (at < offset) {
                    from = at + 1;
                } else {
                    to = at;
                }
            }
            return new BatchWindow(from, to, List.copyOf(matches));
        }

        private KeyRecord copy(ByteBuffer batch, RecordInput records, byte[] key) throws IOException {
            int size = storedSize(records);
            if (large != null && size > windowBytes) {
                large.admit(partition, records.offset(), key, size);
            }
            byte[] ownKey = partition.isByHeader() ? field(records) : null;
            byte[] value = large != null ? field(records) : records.readVarint() < 0 ? null : new byte[0];
            return new KeyRecord(
                    partition.partition(),
                    records.offset(),
                    BatchHeader.leaderEpoch(batch, 0),
                    records.timestamp(),
                    BatchHeader.isLogAppendTime(batch, 0),
                    size,
                    value,
                    large == null ? new byte[1] : records.readBytes(records.remaining()),
                    ownKey);
        }
    }
}
