package io.braid.broker.group.store;

import io.braid.image.TopicImage;
import io.braid.log.state.RunStore;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;

/**
 * The runs and the checkpoint of one partition of {@code __consumer_offsets}. They are derived from its log, so losing
 * them costs only a replay. Thread-safe; blocks.
 */
public interface OffsetFiles extends RunStore {
    Optional<byte[]> readCheckpoint() throws IOException;

    /** Replaces the checkpoint atomically. */
    void writeCheckpoint(byte[] contents) throws IOException;

    void deleteCheckpoint() throws IOException;

    void deleteRuns(Collection<Long> ids) throws IOException;

    void deleteRunsExcept(Set<Long> ids) throws IOException;

    /** The files of all partitions on a node. Thread-safe. */
    interface OfNode {
        /** Does not block. */
        OffsetFiles of(TopicImage topic, int partition);

        /** Deletes the files of all other partitions. Blocks. */
        void keepOnly(Set<Integer> partitions);
    }
}
