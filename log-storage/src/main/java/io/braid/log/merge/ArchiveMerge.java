package io.braid.log.merge;

import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryHeader;
import io.braid.log.index.SegmentInfo;
import io.braid.log.retention.BatchSelector;
import io.braid.log.retention.RetentionSelector;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.segment.Segment;
import io.braid.log.sorted.SortedWriter;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.TableReader;
import io.braid.protocol.runtime.NodeClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Merges adjacent segments into one archived segment. The inputs are either the leader's own segments that follow the
 * archive, or archived segments. Used once, by one thread; blocks.
 */
public final class ArchiveMerge {
    private static final long STEP_BYTES = 4 << 20;

    private final CompactionView view;
    private final Catalog catalog;
    private final List<Segment> inputs;
    private final ObjectWriter objects;
    /** The entire archive, as if it had replaced the leader's own segments. */
    private final ArchivedSegments archived;

    private final boolean rewrites;
    private final SegmentInfo info;
    private final MergeSources sources = new MergeSources();
    private final DeferredBatches deferred = new DeferredBatches();
    private TableReader partitions;
    private RetentionSelector live;
    private SortedWriter writer;
    private long droppedBytes;

    /** @param inputs in log order. The first may start below the archive's end, if another leader chose that end */
    public ArchiveMerge(CompactionView view, OpenArchive archive, List<Segment> inputs, ObjectWriter objects) {
        this.view = view;
        this.catalog = archive.catalog();
        this.inputs = inputs;
        this.objects = objects;
        this.archived = archive.belowEnd(view.segments().all());
        Segment first = inputs.get(0);
        Segment last = inputs.get(inputs.size() - 1);
        this.rewrites = first.isArchived();
        this.info = new SegmentInfo(
                rewrites ? first.ordinal() : catalog.nextOrdinal(),
                rewrites ? last.lastOrdinal() : catalog.nextOrdinal(),
                rewrites ? first.firstLsn() : Math.max(first.firstLsn(), catalog.endLsn()),
                last.endLsn(),
                0,
                MergeSources.sealedMs(inputs),
                CatalogEntry.SHARED);
    }

    /** Uploads the live batches. Returns empty if there are none. */
    public Optional<CatalogEntry> run(long nowMs, NodeClock clock, BooleanSupplier canceled) throws IOException {
        try (TableReader reader = view.tables().reader();
                sources) {
            partitions = reader;
            for (Segment segment : inputs) {
                prepare(segment);
            }
            live = new RetentionSelector(reader, view.segments().compacted());
            SegmentMerge merge = new SegmentMerge(sources.all(), this::keeps, this::add);
            // Ordinary uploads must keep up with the producers, so only erasures yield.
            boolean erases = inputs.stream().anyMatch(Segment::awaitsErasure);
            while (!(erases ? MergeSlices.advance(merge, STEP_BYTES, clock) : merge.advance(STEP_BYTES))) {
                if (canceled.getAsBoolean()) {
                    throw new SegmentDeletedException("the upload was canceled");
                }
            }
            return writer == null
                    ? Optional.empty()
                    : Optional.of(objects.upload(writer, deferred, info, 0, archived, replaceByMs(nowMs)));
        } finally {
            if (writer != null) {
                writer.close();
            }
        }
    }

    private void prepare(Segment segment) throws IOException {
        boolean atLogStart =
                archived.segments().isEmpty() || archived.segments().get(0) == inputs.get(0);
        ControlFilter filter = new ControlFilter(partitions, false, atLogStart);
        int logTag = rewrites ? CatalogEntry.SHARED : view.logTag();
        sources.add(segment, logTag, filter, true).prepare(Long.MAX_VALUE);
        droppedBytes += segment.index().omittedBytes().orElse(0);
    }

    private boolean overlapsArchive() {
        return inputs.get(0).firstLsn() < info.firstLsn();
    }

    private boolean keeps(BatchSelector.Candidate batch) throws IOException {
        if (!live.keeps(batch)) {
            droppedBytes += batch.at().sizeBytes();
            return false;
        }
        return !overlapsArchive() || batch.lsn() >= info.firstLsn();
    }

    private long replaceByMs(long nowMs) {
        if (rewrites || droppedBytes >= writer.batchBytes()) {
            return 0;
        }
        return droppedBytes == 0
                ? CatalogEntry.NEVER
                : nowMs + objects.objects().remote().settings().eraseAfterMs();
    }

    private void add(SourceBatch batch, boolean first) throws IOException {
        if (writer == null) {
            List<ByteBuffer> controls = sources.controls();
            controls.removeIf(entry -> EntryHeader.lsn(entry, 0) < info.firstLsn());
            writer = objects.create(info.firstSegment(), controls);
            writer.linkTo(archived);
        }
        if (first) {
            int previous = rewrites ? batch.previousSegment() : previousInArchive(batch.key(), batch.previousSegment());
            writer.begin(batch.key(), previous, live.state().copy());
        }
        if (rewrites || batch.isFiltered() || batch.at().sizeBytes() < DeferredBatches.MIN_BYTES) {
            writer.add(batch.lsn(), batch.filtered());
        } else {
            deferred.add(writer, batch);
        }
    }

    /** Translates the current partition's link from the leader's ordinals to the archive's. */
    private int previousInArchive(PartitionKey partition, int previousSegment) throws IOException {
        int found = overlapsArchive() ? archived.newestIn(inputs.get(0).firstLsn(), info.firstLsn(), partition) : -1;
        if (found >= 0) {
            return found;
        }
        return view.segments().hasLost(previousSegment)
                ? archived.newestIn(0, info.firstLsn(), partition)
                : archived.resolve(previousSegment, partition);
    }
}
