package io.braid.log.inspect;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.disk.RangeReader;
import io.braid.log.files.LogFiles;
import io.braid.log.index.BatchLocation;
import io.braid.log.index.SegmentIndex;
import io.braid.log.remote.KeptBlocks;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.remote.StoredObject;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Lists a log's archive and verifies its local indexes and blocks, without the object store. Used by one thread; blocks. */
final class ArchiveInspection {
    private static final String CORRUPT = "corrupt; delete it, and the node will download it";

    private final LogFiles files;
    private final LogVisitor visitor;
    private final ArchiveState state;

    ArchiveInspection(LogFiles files, LogVisitor visitor) throws IOException {
        this.files = files;
        this.visitor = visitor;
        Optional<ArchiveState> read = ArchiveState.read(files);
        if (read.isEmpty()) {
            visitor.onProblem(new LogProblem(files.archive(), 0, "corrupt; replace this replica"));
        }
        this.state = read.orElse(ArchiveState.NONE);
    }

    /** Returns whether objects have replaced one of the replica's segments, whose files may then be partly deleted. */
    boolean replaces(int ordinal) {
        return !state.replaced().isEmpty()
                && ordinal <= state.replaced().get(state.replaced().size() - 1).lastOrdinal();
    }

    /** Reports the objects, and adds the end offsets of the compacted ones, which supersede local batches. */
    void inspect(InspectedCompactedEnds ends) throws IOException {
        if (state.exists()) {
            visitor.onArchive(
                    state.catalog().name() + ".catalog", state.catalog().endLsn(), state.frontierLsn());
        }
        for (CatalogEntry entry : state.catalog().entries()) {
            StoredObject object = entry.object();
            Path path = files.directory().resolve("object-" + entry.name() + ".idx");
            try {
                verifyIndex(entry, path, ends);
            } catch (NoSuchFileException e) {
                visitor.onProblem(new LogProblem(path, 0, "missing; the node will download it"));
            }
            visitor.onObject(new InspectedObject(
                    entry.name() + ".segment",
                    entry.isCompacted(),
                    state.reads(entry),
                    entry.info().firstLsn(),
                    entry.info().endLsn(),
                    object.sizeBytes(),
                    object.dataBytes(),
                    object.tailBytes()));
        }
    }

    private void verifyIndex(CatalogEntry entry, Path path, InspectedCompactedEnds ends) throws IOException {
        CRC32C crc = new CRC32C();
        try (var in = new CheckedInputStream(Files.newInputStream(path), crc)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        if ((int) crc.getValue() != entry.object().tailCrc()) {
            visitor.onProblem(new LogProblem(path, 0, CORRUPT));
        } else {
            try (SegmentIndex index =
                    SegmentIndex.open(path, files.open(path), 0, entry.object().indexBytes(), () -> {})) {
                if (entry.isCompacted()) {
                    ends.add(entry.run(), index);
                }
                verifyBlocks(entry, index);
            }
        }
    }

    private void verifyBlocks(CatalogEntry entry, SegmentIndex index) throws IOException {
        Path path = files.directory().resolve("object-" + entry.name() + ".blocks");
        try (RangeReader file = files.open(path)) {
            Optional<BitSet> kept = KeptBlocks.bitmap(file, entry.object());
            long position = kept.isEmpty() ? entry.object().dataBytes() : firstCorruptBatch(file, kept.get(), index);
            if (position >= 0) {
                visitor.onProblem(new LogProblem(path, position, CORRUPT));
            }
        } catch (NoSuchFileException e) {
            // The replica keeps no block of this object.
        }
    }

    /** Returns a position, or -1. Checks batches, because an object has checksums only for its compressed blocks. */
    private static long firstCorruptBatch(RangeReader file, BitSet kept, SegmentIndex index) throws IOException {
        for (int row = 0; row < index.batches(); row++) {
            BatchLocation batch = index.batch(row);
            int lastBlock = ObjectFormat.blockOf(batch.position() + batch.sizeBytes() - 1);
            if (kept.nextClearBit(ObjectFormat.blockOf(batch.position())) > lastBlock && !isIntact(file, batch)) {
                return batch.position();
            }
        }
        return -1;
    }

    private static boolean isIntact(RangeReader file, BatchLocation batch) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(batch.sizeBytes());
        return file.read(bytes, batch.position())
                && BatchHeader.baseOffset(bytes, 0) == batch.baseOffset()
                && BatchHeader.sizeInBytes(bytes, 0) == batch.sizeBytes()
                && BatchHeader.magic(bytes, 0) == BatchHeader.MAGIC
                && BatchHeader.leaderEpoch(bytes, 0) == batch.leaderEpoch()
                && BatchHeader.verifyCrc(bytes, 0, batch.sizeBytes());
    }
}
