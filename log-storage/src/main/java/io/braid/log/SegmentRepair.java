package io.braid.log;

import io.braid.log.entry.LostEntries;
import io.braid.log.merge.LiveManifest;
import io.braid.log.recovery.DeletedRanges;
import io.braid.log.segment.SegmentList;
import java.io.IOException;
import java.util.Optional;

/** Prepared replacements for a log's lost or damaged segments, which take effect while the log closes. */
public sealed interface SegmentRepair permits GapRebuild, SegmentRebuild, SegmentRestore {
    /** Moves the files into the log after its last checkpoint, unless it has changed in their places. Blocks. */
    void install(SegmentList current, LiveManifest manifest, DeletedRanges deleted, Optional<LostEntries> gap)
            throws IOException;
}
