package io.braid.log.inspect;

/**
 * An archived segment, as the replica's catalog describes it.
 *
 * @param name the last component of its key in the store
 * @param inUse whether the replica reads this object instead of its own segments
 * @param dataBytes the size of the data before compression
 */
public record InspectedObject(
        String name,
        boolean compacted,
        boolean inUse,
        long firstLsn,
        long endLsn,
        long storedBytes,
        long dataBytes,
        long indexBytes) {}
