package io.braid.log.merge;

import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The inputs of a merge in log order, whose files are retained until it is closed. Used by one thread at a time. */
final class MergeSources implements AutoCloseable {
    private final List<SegmentFile> retained = new ArrayList<>();
    private final List<MergeSource> sources = new ArrayList<>();

    /** Returns the sealing time of the segment that replaces the inputs. */
    static long sealedMs(List<Segment> inputs) {
        return inputs.stream()
                .mapToLong(segment -> segment.info().sealedMs())
                .max()
                .orElseThrow();
    }

    /** @param skipsCorruption whether a corrupt entry fails the merge only if it is a live batch */
    MergeSource add(Segment segment, int logTag, ControlFilter filter, boolean skipsCorruption) throws IOException {
        retained.add(segment.retainFile());
        MergeSource source = segment.isSorted()
                ? new SortedSource(segment, logTag, filter)
                : new AppendedSource(segment, logTag, filter, skipsCorruption);
        sources.add(source);
        return source;
    }

    List<MergeSource> all() {
        return sources;
    }

    /** Returns the non-batch entries of all sources, which must be prepared. */
    List<ByteBuffer> controls() throws IOException {
        List<ByteBuffer> controls = new ArrayList<>();
        for (MergeSource source : sources) {
            controls.addAll(source.controls());
        }
        return controls;
    }

    @Override
    public void close() {
        retained.forEach(SegmentFile::release);
        retained.clear();
    }
}
