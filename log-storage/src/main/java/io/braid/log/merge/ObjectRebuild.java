package io.braid.log.merge;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.entry.EntryHeader;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.remote.ObjectControls;
import io.braid.log.remote.SegmentData;
import io.braid.log.retention.BatchSelector;
import io.braid.log.retention.RetentionSelector;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.SortedWriter;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes the segment of a damaged object again in the scratch directory, guided by the object's local index. Used once, by
 * one thread; blocks.
 */
public final class ObjectRebuild implements AutoCloseable {
    private final CompactionView view;
    private final OpenArchive archive;
    private final CatalogEntry entry;
    private final ObjectWriter objects;
    private final ArchivedSegments archived;
    private final SegmentIndex index;
    private final TableReader partitions;
    private final RetentionSelector live;
    private boolean erases;
    private long copiedLiveBytes;
    private long copiedLiveBatches;
    private SortedWriter writer;
    private SortedWriter.Written written;

    /** The row of {@link #foundKey} in the object, or null if the object lacks that partition. */
    private DirectoryEntry found;

    private PartitionKey foundKey;

    /** @param entry must not be compacted */
    public ObjectRebuild(CompactionView view, OpenArchive archive, CatalogEntry entry, ObjectWriter objects)
            throws IOException {
        this.view = view;
        this.archive = archive;
        this.entry = entry;
        this.objects = objects;
        this.archived = archive.belowEnd(view.segments().all());
        this.index = archive.segment(entry).index();
        this.partitions = view.tables().reader();
        this.live = new RetentionSelector(partitions, CompactedSet.of(archive.compacted()));
    }

    /**
     * Copies the object's batches from adjacent segments, and returns false if those lack a live one. A replica may have dropped
     * dead batches that the uploading leader still had.
     *
     * @param liveBytes the size of the object's live batches
     */
    public boolean copyAll(List<Segment> inputs, long liveBytes) throws IOException {
        return copy(inputs) && copiedLiveBytes == liveBytes;
    }

    /**
     * Like {@link #copyAll}, but omits the erased records, as the upload may have done. A later erasure can make the copy smaller than the
     * object. It keeps the header of every batch.
     */
    public boolean copyErasing(List<Segment> inputs, long liveBytes, long liveBatches) throws IOException {
        erases = true;
        return copy(inputs) && copiedLiveBatches == liveBatches && copiedLiveBytes <= liveBytes;
    }

    private boolean copy(List<Segment> inputs) throws IOException {
        try (MergeSources sources = new MergeSources()) {
            for (Segment segment : inputs) {
                int logTag = segment.isArchived() ? CatalogEntry.SHARED : view.logTag();
                sources.add(segment, logTag, new ControlFilter(partitions, false, false), true)
                        .prepare(Long.MAX_VALUE);
            }
            List<ByteBuffer> controls = sources.controls();
            controls.removeIf(one -> EntryHeader.lsn(one, 0) < entry.info().firstLsn()
                    || EntryHeader.lsn(one, 0) >= entry.info().endLsn());
            return write(sources.all(), controls, this::isInObject);
        }
    }

    private boolean isInObject(BatchSelector.Candidate batch) throws IOException {
        DirectoryEntry row = rowOf(batch.key());
        return row != null
                && batch.at().baseOffset() >= row.firstOffset()
                && batch.at().lastOffset() <= row.lastOffset();
    }

    /** Copies the live batches from the object itself, and returns false if it has none. Only a leader may publish the result. */
    public boolean copyLive() throws IOException {
        return write(List.of(new DamagedSource(archive.segment(entry))), List.of(), live);
    }

    private boolean write(List<MergeSource> sources, List<ByteBuffer> derivedControls, BatchSelector selector)
            throws IOException {
        ObjectControls original = archive.controls(entry, objects.objects());
        original.download();
        writer = objects.create(entry.info().firstSegment(), original.read().orElse(derivedControls));
        writer.linkTo(archived);
        new SegmentMerge(sources, selector, this::add).advance(Long.MAX_VALUE);
        if (writer.batches() == 0) {
            return false;
        }
        written = writer.complete(entry.info(), 0, archived);
        return true;
    }

    /** Returns the partition's entry in the object's index, or null. */
    private DirectoryEntry rowOf(PartitionKey key) throws IOException {
        if (!key.equals(foundKey)) {
            found = index.find(key).orElse(null);
            foundKey = key;
        }
        return found;
    }

    private void add(SourceBatch batch, boolean first) throws IOException {
        boolean isLive = live.keeps(batch);
        ByteBuffer bytes = erases ? batch.filtered() : batch.bytes();
        if (isLive) {
            copiedLiveBytes += bytes.remaining();
            copiedLiveBatches++;
        }
        if (first) {
            PartitionState state = live.state();
            writer.begin(
                    batch.key(), rowOf(batch.key()).previousSegment(), state == null ? CopyState.NONE : state.copy());
        }
        writer.add(batch.lsn(), bytes);
    }

    /** Returns the file of a successful copy. */
    public Path file() {
        return written.file();
    }

    /** Uploads a successful copy under a new name. */
    public CatalogEntry uploadReplacement() throws IOException {

        return new CatalogEntry(
                objects.upload(written, SegmentData.FILE),
                written.info(),
                0,
                copiedLiveBytes == writer.batchBytes() ? CatalogEntry.NEVER : entry.deadSinceMs(),
                writer.batches() == index.batches() ? entry.replaceByMs() : 0);
    }

    @Override
    public void close() throws IOException {
        try (partitions) {
            if (writer != null) {
                writer.close();
            }
        }
    }
}
