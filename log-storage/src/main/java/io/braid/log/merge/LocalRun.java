package io.braid.log.merge;

import io.braid.log.index.SegmentInfo;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentFile;
import io.braid.log.sorted.SegmentManifest;
import io.braid.log.sorted.SortedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes compacted segments to the log's directory, where each takes effect once the manifest lists it. */
final class LocalRun implements RunTarget {
    private final LiveManifest manifest;
    private final int logTag;
    private final AtomicBoolean inUse;
    private int number;

    /** @param inUse set during a pass, and permanently once the log has an archive */
    LocalRun(LiveManifest manifest, int logTag, AtomicBoolean inUse) {

        this.manifest = manifest;
        this.logTag = logTag;
        this.inUse = inUse;
    }

    @Override
    public boolean begin() {
        return inUse.compareAndSet(false, true);
    }

    @Override
    public boolean isCanceled() {
        return false;
    }

    @Override
    public boolean isImmediate() {
        return true;
    }

    @Override
    public SortedWriter create() throws IOException {
        number = manifest.nextNumber();
        return new SortedWriter(manifest.files().sorted(number), ordinal(), logTag, List.of(), manifest.step());
    }

    private int ordinal() {
        return SegmentManifest.FIRST_COMPACTED + number;
    }

    @Override
    public CompactedSet.Member complete(SortedWriter writer, List<CompactedSet.Member> earlier, long nowMs)
            throws IOException {
        int run = earlier.isEmpty() ? ordinal() : earlier.get(0).run();
        SegmentInfo info = writer.finish(
                new SegmentInfo(ordinal(), ordinal(), writer.firstLsn(), writer.endLsn(), 0, nowMs, number),
                run,
                CompactedSet.of(earlier));
        Path file = manifest.files().sorted(number);
        manifest.add(SegmentManifest.Sorted.of(info, run, file.getFileName().toString()));
        return CompactedSet.Member.of(Segment.sealed(info, SegmentFile.sealed(manifest.files(), file)), run);
    }

    @Override
    public void end(boolean succeeded) {
        inUse.set(false);
    }
}
