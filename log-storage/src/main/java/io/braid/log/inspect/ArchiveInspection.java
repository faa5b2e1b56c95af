package io.braid.log.inspect;

import io.braid.log.catalog.ArchiveState;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.files.LogFiles;
import io.braid.log.index.SegmentIndex;
import io.braid.log.remote.StoredObject;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;

/** Lists a log's archive and verifies its local index files, without the object store. Used by one thread; blocks. */
final class ArchiveInspection {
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
    void inspect(CompactedEnds ends) throws IOException {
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

    private void verifyIndex(CatalogEntry entry, Path path, CompactedEnds ends) throws IOException {
        CRC32C crc = new CRC32C();
        try (var in = new CheckedInputStream(Files.newInputStream(path), crc)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        if ((int) crc.getValue() != entry.object().tailCrc()) {
            visitor.onProblem(new LogProblem(path, 0, "corrupt; delete it, and the node will download it"));
        } else if (entry.isCompacted()) {
            try (SegmentIndex index =
                    SegmentIndex.open(path, files.open(path), 0, entry.object().indexBytes(), () -> {})) {
                ends.add(entry.run(), index);
            }
        }
    }
}
