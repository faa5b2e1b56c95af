package io.braid.log.damage;

import io.braid.log.disk.RangeReader;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryType;
import io.braid.log.table.EpochTable;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Provides the entries for a hole: from other replicas, from its own remains, or as fillers. Stateless; blocks. */
final class HoleEntries {
    /** The partition of a filler that only uses up LSNs. No topic has this id, so no reader selects it. */
    private static final PartitionKey NO_PARTITION = new PartitionKey(-1, -1, 0);

    private static final int CORRECTED_BYTES = EntryHeader.SIZE + BatchHeader.CRC_COVERED_FROM;

    private HoleEntries() {}

    /** Combines sequences of padded entries, each of which may omit some. Returns empty if they do not cover the hole. */
    static Optional<HolePatch> combine(Hole hole, List<ByteBuffer> copies) throws IOException {
        Map<Long, ByteBuffer> byLsn = new TreeMap<>();
        for (ByteBuffer copy : copies) {
            ByteBuffer bytes = copy.slice();
            for (int at = 0; isIntact(bytes, at); at += EntryHeader.paddedLength(bytes, at)) {
                byLsn.putIfAbsent(EntryHeader.lsn(bytes, at), bytes.slice(at, EntryHeader.paddedLength(bytes, at)));
            }
        }
        List<ByteBuffer> entries = new ArrayList<>();
        long lsn = hole.fromLsn();
        for (ByteBuffer entry; lsn < hole.toLsn() && (entry = byLsn.remove(lsn)) != null; ) {
            entries.add(entry);
            lsn = EntryHeader.nextLsn(entry, 0);
        }
        return lsn == hole.toLsn() ? HolePatch.of(hole, entries) : Optional.empty();
    }

    static boolean isIntact(ByteBuffer bytes, int at) {
        return hasIntactHeader(bytes, at)
                && (!EntryHeader.isBatch(bytes, at)
                        || BatchHeader.verifyCrc(
                                bytes, EntryHeader.payload(bytes, at), EntryHeader.payloadLength(bytes, at)));
    }

    /** Also requires the buffer to have room for the entire entry. */
    static boolean hasIntactHeader(ByteBuffer bytes, int at) {
        return at + EntryHeader.SIZE <= bytes.limit()
                && EntryHeader.plausible(bytes, at)
                && EntryHeader.payloadLength(bytes, at) <= bytes.limit()
                && at + EntryHeader.paddedLength(bytes, at) <= bytes.limit()
                && EntryHeader.verifyCrc(bytes, at, new CRC32C());
    }

    /** Returns the bytes of a hole, with zeros for those beyond the end of the file. */
    static ByteBuffer remains(Hole hole) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate((int) (hole.to() - hole.from()));
        try (RangeReader reader =
                hole.segment().file().store().open(hole.segment().file().path())) {
            reader.read(bytes, hole.from());
        }
        return bytes.clear();
    }

    /** Restores one entry whose header has a single flipped bit, which its CRC identifies. */
    static Optional<HolePatch> correct(Hole hole, int logTag) throws IOException {
        ByteBuffer bytes = remains(hole);
        for (int at = 0; at + EntryHeader.SIZE <= bytes.limit(); at += EntryHeader.ALIGNMENT) {
            boolean mayBeHeader = Integer.bitCount(EntryHeader.logTag(bytes, at) ^ logTag) <= 1;
            int bits = mayBeHeader ? Byte.SIZE * Math.min(CORRECTED_BYTES, bytes.limit() - at) : 0;
            for (int bit = 0; bit < bits; bit++) {
                flip(bytes, at, bit);
                if (isIntact(bytes, at)
                        && EntryHeader.lsn(bytes, at) >= hole.fromLsn()
                        && EntryHeader.nextLsn(bytes, at) <= hole.toLsn()) {
                    ByteBuffer entry = bytes.slice(at, EntryHeader.paddedLength(bytes, at));
                    long from = hole.from() + at;
                    long lsn = EntryHeader.lsn(entry, 0);
                    return HolePatch.of(
                            new Hole(hole.segment(), from, from + entry.limit(), lsn, EntryHeader.nextLsn(entry, 0)),
                            List.of(entry));
                }
                flip(bytes, at, bit);
            }
        }
        return Optional.empty();
    }

    private static void flip(ByteBuffer bytes, int header, int bit) {
        int at = header + bit / Byte.SIZE;
        bytes.put(at, (byte) (bytes.get(at) ^ (1 << (bit % Byte.SIZE))));
    }

    /**
     * Gives up a hole's entries. Each indexed batch gets a new header, and is kept if it is intact. Entries without an effect use the
     * other LSNs.
     *
     * @param counts whether the hole's batches use one LSN per offset
     */
    static Optional<HolePatch> fillers(Hole hole, EpochTable epochs, boolean counts) throws IOException {
        List<DamagedBatch> batches = SegmentCheck.batchesIn(hole);
        ByteBuffer remains = remains(hole);
        Fillers fillers = new Fillers(hole.fromLsn(), epochs, counts);
        long spare = hole.toLsn()
                - hole.fromLsn()
                - batches.stream()
                        .mapToLong(batch -> counts ? batch.lastOffset() - batch.baseOffset() + 1 : 1)
                        .sum();
        long end = hole.from();
        for (DamagedBatch batch : batches) {
            long header = batch.at().position() - EntryHeader.SIZE;
            spare -= fillers.use(spare, header - end);
            ByteBuffer own = remains.slice(
                    (int) (batch.at().position() - hole.from()), batch.at().sizeBytes());
            boolean intact = batch.at().isIntact(own, 0);
            if (!intact && !batch.hasReadableFiller()) {
                return Optional.empty();
            }
            fillers.add(EntryType.BATCH, batch.partition(), intact ? own : batch.filler());
            end = header + EntryHeader.entryBytes(own.limit());
        }
        fillers.use(spare, hole.to() - end);
        return fillers.lsn == hole.toLsn() ? HolePatch.of(hole, fillers.entries) : Optional.empty();
    }

    private static final class Fillers {
        private final List<ByteBuffer> entries = new ArrayList<>();
        private final EpochTable epochs;
        private final boolean counts;
        private long lsn;

        Fillers(long lsn, EpochTable epochs, boolean counts) {
            this.lsn = lsn;
            this.epochs = epochs;
            this.counts = counts;
        }

        /** Uses as many LSNs as a number of bytes has room for, and returns their number. */
        long use(long lsns, long bytes) {
            long first = lsn;
            long headers = bytes / EntryHeader.SIZE;
            if (counts && lsns > headers && headers > 1) {
                ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
                BatchHeader.write(batch, 0, BatchHeader.SIZE, lsn, epoch(), lsn + lsns - 1, -1, -1, 0);
                add(EntryType.BATCH, NO_PARTITION, batch);
            } else {
                while (lsn - first < Math.min(lsns, headers)) {
                    add(EntryType.EPOCH_START, new PartitionKey(0, 0, 0), ByteBuffer.allocate(0));
                }
            }
            return lsn - first;
        }

        private int epoch() {
            return Math.max(0, epochs.epochAt(lsn));
        }

        void add(EntryType type, PartitionKey key, ByteBuffer payload) {
            ByteBuffer entry = ByteBuffer.allocate(EntryHeader.entryBytes(payload.limit()));
            entry.put(EntryHeader.SIZE, payload, 0, payload.limit());
            EntryHeader.write(
                    entry,
                    0,
                    type,
                    EntryHeader.version(counts, false),
                    lsn,
                    epoch(),
                    key.idMsb(),
                    key.idLsb(),
                    key.partition(),
                    0,
                    type == EntryType.BATCH ? BatchHeader.baseOffset(payload, 0) : 0,
                    0,
                    payload,
                    new CRC32C());
            entries.add(entry);
            lsn = EntryHeader.nextLsn(entry, 0);
        }
    }
}
