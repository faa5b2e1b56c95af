package io.braid.log.merge;

import io.braid.log.files.LogFiles;
import io.braid.log.index.SegmentInfo;
import io.braid.log.retention.RetentionSelector;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.segment.SegmentList;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.sorted.SortedWriter;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Merges adjacent segments into one sorted segment file that can replace them. Used by one thread at a time; blocks.
 */
final class AdjacentMerge implements MergeSlices.Merge {
    private final List<Segment> inputs;
    private final LogFiles files;
    private final LiveManifest manifest;
    private final int logTag;
    private final TableReader partitions;
    private final SegmentList log;
    private final MergeSources sources = new MergeSources();

    private int prepared;
    private long preparedBytes;
    private SegmentMerge merge;
    private SortedWriter writer;
    private int number;
    private Path file;
    private Optional<SegmentInfo> made = Optional.empty();

    /**
     * Creates a merge.
     *
     * @param inputs adjacent segments in log order
     * @param partitions closed with the inputs
     * @param log all segments of the log
     */
    AdjacentMerge(LiveManifest manifest, List<Segment> inputs, int logTag, TableReader partitions, SegmentList log) {
        this.files = manifest.files();
        this.manifest = manifest;
        this.inputs = List.copyOf(inputs);
        this.logTag = logTag;

        this.partitions = partitions;
        this.log = log;
        for (int i = 1; i < inputs.size(); i++) {
            if (inputs.get(i - 1).endLsn() > inputs.get(i).firstLsn()
                    || inputs.get(i - 1).lastOrdinal() >= inputs.get(i).ordinal()) {
                throw new IllegalArgumentException(inputs.get(i - 1).info() + " does not precede "
                        + inputs.get(i).info());
            }
        }
    }

    List<Segment> inputs() {
        return inputs;
    }

    /**
     * Continues the merge. Returns true once the output is complete and fsynced.
     *
     * @param maxBytes the read limit, which may be exceeded by one batch
     */
    @Override
    public boolean advance(long maxBytes) throws IOException {
        if (sources.all().isEmpty()) {
            retain();
        }
        long limit = bytesRead() + maxBytes;
        while (prepared < inputs.size() && bytesRead() < limit) {
            long some = sources.all().get(prepared).prepare(limit - bytesRead());
            preparedBytes += some;
            prepared += some == 0 ? 1 : 0;
        }
        if (prepared < inputs.size() || bytesRead() >= limit) {
            return false;
        }
        if (merge == null) {
            merge = new SegmentMerge(sources.all(), new RetentionSelector(partitions, log.compacted()), this::add);
        }
        boolean done = merge.advance(limit - bytesRead());
        if (done && writer != null) {
            made = Optional.of(writer.finish(info(), 0, log.before(inputs.get(0).ordinal())));
        }
        return done;
    }

    private void retain() throws IOException {
        Segment oldest = log.all().get(0);
        for (Segment segment : inputs) {
            ControlFilter filter = new ControlFilter(partitions, segment == oldest, inputs.get(0) == oldest);
            sources.add(segment, logTag, filter, false);
        }
    }

    private SegmentInfo info() {
        SegmentInfo first = inputs.get(0).info();
        SegmentInfo last = inputs.get(inputs.size() - 1).info();
        long sealedMs = MergeSources.sealedMs(inputs);
        return new SegmentInfo(
                first.firstSegment(), last.lastSegment(), first.firstLsn(), last.endLsn(), 0, sealedMs, number);
    }

    /** Adds a batch. The file is created lazily, because no batch may survive. */
    private void add(SourceBatch batch, boolean first) throws IOException {
        if (writer == null) {
            List<ByteBuffer> controls = sources.controls();
            number = manifest.nextNumber();
            file = files.sorted(number);
            writer = new SortedWriter(file, inputs.get(0).ordinal(), logTag, controls, manifest.step());
        }
        if (first) {
            PartitionKey partition = batch.key();
            PartitionState state = partitions.find(partition.idMsb(), partition.idLsb(), partition.partition());
            writer.begin(partition, batch.previousSegment(), state == null ? CopyState.NONE : state.copy());
        }
        writer.add(batch.lsn(), batch.filtered());
    }

    @Override
    public long bytesRead() {
        return preparedBytes + (merge == null ? 0 : merge.bytesRead());
    }

    /** Returns whether an input has been deleted during the merge because all of its data became dead. */
    boolean isOutdated() {
        return inputs.stream().anyMatch(Segment::isDropped);
    }

    /** Returns the manifest entry for the output, or empty if no batch survived. */
    Optional<SegmentManifest.Sorted> entry() {
        return made.map(
                info -> SegmentManifest.Sorted.of(info, 0, file.getFileName().toString()));
    }

    /** Returns the output segment. */
    Segment segment() {
        return Segment.sealed(made.orElseThrow(), SegmentFile.sealed(files, file));
    }

    /** Releases the inputs. */
    void release() throws IOException {
        sources.close();
        partitions.close();
        if (writer != null) {
            writer.close();
        }
    }

    /** Keeps the output file because the manifest may list it; see {@link LiveManifest#add}. */
    void keepFile() {
        made = Optional.empty();
    }

    /** Deletes the output. */
    void discard() throws IOException {
        release();
        if (made.isPresent()) {
            Files.deleteIfExists(file);
            made = Optional.empty();
        }
    }
}
