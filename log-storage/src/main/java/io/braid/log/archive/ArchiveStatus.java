package io.braid.log.archive;

/**
 * A replica's knowledge of its shard's archive. Only the leader knows about dead bytes and garbage.
 *
 * @param storedBytes the size of the catalog's objects
 * @param dataBytes the size of their data before compression
 * @param frontierLsn the LSN below which this replica reads the archive
 * @param pendingBytes the size of the log after {@code archivedLsn}
 * @param pendingSinceMs the time since which the leader has had entries to upload, or -1
 * @param localBytes the size of the objects' local indexes and kept blocks
 * @param rewriteByMs the time by which the known dead bytes leave the catalog and the replicas, or -1 if there are none
 * @param garbageObjects the number of segments that have left the catalog but are still in the store
 * @param failure the reason why some work fails, or null
 */
public record ArchiveStatus(
        int objects,
        long storedBytes,
        long dataBytes,
        long archivedLsn,
        long frontierLsn,
        long pendingBytes,
        long pendingSinceMs,
        long localBytes,
        long deadBytes,
        long rewriteByMs,
        int garbageObjects,
        String failure) {}
