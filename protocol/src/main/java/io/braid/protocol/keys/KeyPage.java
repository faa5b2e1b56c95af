package io.braid.protocol.keys;

import java.util.List;
import java.util.Optional;

/**
 * The result of a read for one key.
 *
 * @param records in the direction of the read. Each partition keeps its order, and partitions are merged by timestamp
 * @param next the position at which to continue. After the last page of a forward read, it finds later records
 * @param more whether a limit ended the page. The next page may be empty
 * @param pending whether the key has a record in an open transaction, before which its history ends
 * @param overtaken whether records after the position of a forward read were deleted. Some may have had the key
 * @param truncated whether an unclean election or a restore has removed records before the position. The page then
 *     starts where the logs diverge
 * @param version present if it is defined and the page reaches the key's newest record: on the last page of a forward
 *     read, and on a backward read from the end
 * @param logStartOffset the offset of the partition if only one can have the key or was selected, or else -1
 * @param lastStableOffset likewise
 */
public record KeyPage(
        List<KeyRecord> records,
        KeyPosition next,
        boolean more,
        boolean pending,
        boolean overtaken,
        boolean truncated,
        Optional<KeyVersion> version,
        long logStartOffset,
        long lastStableOffset) {}
