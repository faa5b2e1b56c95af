package io.braid.log.inspect;

import java.nio.file.Path;

/**
 * A summary of a segment.
 *
 * @param state {@code sealed}, {@code unsealed} (still a Chronicle file), {@code rewritten} or {@code compacted}
 * @param ordinal the segment's first ordinal; for a compacted segment, 2^30 plus its number
 * @param firstLsn the first LSN, or -1 if the segment is empty or compacted
 * @param endLsn the exclusive end LSN, or -1 if the segment is empty or compacted
 * @param fileBytes the file size
 * @param entries the number of entries with valid checksums
 * @param batches the number of batches among these entries
 * @param records the number of records in these batches
 * @param partitions the number of partitions with batches in the segment
 * @param liveBytes the size of the batches that are still readable
 * @param deadBytes the size of the batches that are below their log start offset, deleted, or superseded by
 *     compacted segments
 * @param problems the number of problems found
 */
public record InspectedSegment(
        Path file,
        String state,
        int ordinal,
        long firstLsn,
        long endLsn,
        long fileBytes,
        long entries,
        long batches,
        long records,
        int partitions,
        long liveBytes,
        long deadBytes,
        int problems) {}
