package io.braid.log.inspect;

import java.nio.file.Path;

/** Receives the findings of an inspection in log order. */
public interface LogVisitor {
    default void onCheckpoint(InspectedCheckpoint checkpoint) {}

    /**
     * Called before any segment.
     *
     * @param next the number of the next rewrite
     * @param rewrittenSegments the number of segments listed in the manifest
     */
    default void onManifest(Path file, long next, int rewrittenSegments) {}

    /**
     * Called before the objects, if the log has an archive.
     *
     * @param frontierLsn the LSN below which the replica has no segments of its own
     */
    default void onArchive(String catalog, long endLsn, long frontierLsn) {}

    default void onObject(InspectedObject object) {}

    default void onEntry(InspectedEntry entry) {}

    /** Called after the segment's entries. */
    default void onSegment(InspectedSegment segment) {}

    default void onProblem(LogProblem problem) {}
}
