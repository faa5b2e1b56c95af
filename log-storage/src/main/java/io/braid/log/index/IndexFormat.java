package io.braid.log.index;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** The sections, row layouts and tags of an index file. See docs/internals/on-disk-format.md. */
final class IndexFormat {
    /** "BRAIDIDX". */
    static final long MAGIC = 0x4252414944494458L;

    static final int DIRECTORY = 2;
    static final int BATCHES = 3;
    static final int MARKS = 4;
    /** A packed index has these two sections instead of the directory, the batches and the fence levels. */
    static final int PACKED_PAGES = 8;

    static final int PACKED_FENCES = 9;
    /** The section type of the first fence level. Higher levels use consecutive types. */
    static final int FENCES = 16;

    static final Set<Integer> KNOWN =
            Set.of(1, DIRECTORY, BATCHES, MARKS, PACKED_PAGES, PACKED_FENCES, 16, 17, 18, 19, 20, 21, 22, 23);

    static final int TAG_FIRST_SEGMENT = 1;
    static final int TAG_LAST_SEGMENT = 2;
    static final int TAG_FIRST_LSN = 3;
    static final int TAG_END_LSN = 4;
    static final int TAG_END_POSITION = 5;
    static final int TAG_SEALED_MS = 6;
    /** The rewrite number; absent if the segment has not been rewritten. */
    static final int TAG_REWRITE = 7;

    // Only in a packed index.
    static final int TAG_PARTITIONS = 16;
    static final int TAG_BATCHES = 17;
    static final int TAG_HAS_LSNS = 18;
    /** The {@link TimeRange} of a packed index. */
    static final int TAG_OLDEST_MS = 19;

    static final int TAG_NEWEST_MS = 20;

    /** The key fields of directory and fence rows. */
    static final int KEY_ID_MSB = 0;

    static final int KEY_ID_LSB = 8;
    static final int KEY_PARTITION = 16;
    static final int FENCE_BYTES = 20;

    static final int FIRST_ROW = 20;
    static final int ROW_COUNT = 24;
    static final int LAST_LEADER_EPOCH = 28;
    static final int FIRST_OFFSET = 32;
    static final int LAST_OFFSET = 40;
    static final int BYTES = 48;
    static final int MAX_TIMESTAMP = 56;
    static final int RUNNING_MAX_TIMESTAMP = 64;
    static final int PREVIOUS_SEGMENT = 72;
    static final int JUMP_SEGMENT = 76;
    static final int JUMP_RANK = 80;
    static final int DIRECTORY_BYTES = 88;

    static final int BATCH_BASE_OFFSET = 0;
    static final int BATCH_LAST_OFFSET_DELTA = 8;
    static final int BATCH_POSITION = 12;
    static final int BATCH_SIZE = 16;
    static final int BATCH_LEADER_EPOCH = 20;
    static final int BATCH_MAX_TIMESTAMP = 24;
    static final int BATCH_RUNNING_MAX_TIMESTAMP = 32;
    /** The minimum size of a batch row. In a sorted segment, each row also ends with the batch's LSN. */
    static final int BATCH_BYTES = 40;

    static final int BATCH_LSN = 40;
    static final int BATCH_WITH_LSN_BYTES = 48;

    static final int MARK_LSN = 0;
    static final int MARK_POSITION = 8;
    static final int MARK_BYTES = 16;

    private IndexFormat() {}

    static long stamp(SegmentInfo info) {
        return info.firstLsn() * 31 + info.endLsn();
    }

    /** Returns the attributes that both formats have, in a modifiable map. */
    static Map<Integer, Long> tags(SegmentInfo info) {
        Map<Integer, Long> tags = new HashMap<>(Map.of(
                TAG_FIRST_SEGMENT, (long) info.firstSegment(),
                TAG_LAST_SEGMENT, (long) info.lastSegment(),
                TAG_FIRST_LSN, info.firstLsn(),
                TAG_END_LSN, info.endLsn(),
                TAG_END_POSITION, info.endPosition(),
                TAG_SEALED_MS, info.sealedMs()));
        if (info.rewrite() > 0) {
            tags.put(TAG_REWRITE, (long) info.rewrite());
        }
        return tags;
    }
}
