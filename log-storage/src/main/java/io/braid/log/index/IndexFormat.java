package io.braid.log.index;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * The sections, row layouts and tags of an index file.
 *
 * <p>Fixed-size rows have the following layout. {@code PackedPage} describes packed indexes.
 *
 * <pre>
 * Section             Row size  Rows
 * 1 attributes        16        1 first ordinal, 2 last ordinal, 3 first LSN, 4 end LSN (exclusive), 5 end position of
 *                                 the last entry, 6 seal time (epoch ms), 7 sorted segment number (if sorted)
 * 16, 17, ... fences  20        Topic id (16) and partition (4) of the first key on each page of the level below.
 *                                 Level 16 indexes the directory, 17 indexes 16, and so on until a level fits in one
 *                                 page. Absent if the directory has one page
 * 2 directory         88        One per partition, in key order
 * 3 batches           40 or 48  One per batch, in directory order and then by offset
 * 4 marks             16        First LSN (8) and frame position (8) of documents at least 16 KiB apart, in log order.
 *                                 Without marks, the segment is scanned from its start
 * </pre>
 *
 * <pre>
 * Offset  Size  Directory field
 * 0       16    Topic id
 * 16      4     Partition
 * 20      4     First batch row
 * 24      4     Number of batches
 * 28      4     Leader epoch of the newest batch
 * 32      8     First offset
 * 40      8     Last offset
 * 48      8     Total size of the batches
 * 56      8     Maximum timestamp
 * 64      8     Maximum timestamp, including all earlier segments
 * 72      4     Ordinal of the partition's previous segment, or -1
 * 76      4     Ordinal of the jump target, or -1
 * 80      1     Jump rank: the jump spans 2^rank - 1 links; 0 at the start of the chain
 * 81      7     0
 * </pre>
 *
 * <pre>
 * Offset  Size  Batch field
 * 0       8     Base offset
 * 8       4     Last offset - base offset
 * 12      4     Position in the segment (unsigned)
 * 16      4     Size
 * 20      4     Leader epoch
 * 24      8     Maximum timestamp
 * 32      8     Maximum timestamp, including the partition's earlier batches in this segment
 * 40      8     Only in sorted segments: the LSN, or -1 if unknown
 * </pre>
 *
 * <p>Chains. A partition's directory rows form a skew-binary list from its newest segment to its oldest (Myers, "An
 * applicative random-access stack", 1983). Let p be a new row's predecessor and q the jump target of p. If p and q
 * have the same rank, the new row jumps to the target of q, with that rank + 1. Otherwise it jumps to p, with rank 1.
 * Offsets, leader epochs and running timestamps are monotonic along the list, so searches take logarithmic time.
 *
 * <p>A link to a deleted segment ends the chain, and a jump to one is not taken. A link to a merged segment resolves
 * to its replacement. Running maxima include batches below the log start offset; if such a batch matches, the search
 * continues linearly from the log start.
 *
 * <p>The active segment has an equivalent index on the heap, with 49 bytes per batch; a partition's oldest row names
 * its previous segment. {@code SegmentIndexTest} has a byte-level example of an index file.
 */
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

    /** See {@link SegmentIndex#omittedBytes}. Only in the packed index of an unsorted segment. */
    static final int TAG_OMITTED_BYTES = 21;

    static final int FENCE_BYTES = 20;

    static final int DIRECTORY_BYTES = 88;

    /** The minimum size of a batch row. In a sorted segment, each row also ends with the batch's LSN. */
    static final int BATCH_BYTES = 40;

    static final int BATCH_WITH_LSN_BYTES = 48;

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
