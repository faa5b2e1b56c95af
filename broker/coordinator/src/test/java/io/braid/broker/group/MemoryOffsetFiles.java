package io.braid.broker.group;

import io.braid.broker.group.store.OffsetFiles;
import io.braid.image.TopicImage;
import io.braid.log.disk.RangeReader;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.MemoryRuns;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Keeps {@link OffsetFiles} on the heap, for tests. Owned by one thread. */
public final class MemoryOffsetFiles implements OffsetFiles {
    private final MemoryRuns runs = new MemoryRuns();
    private final Set<Long> ids = new HashSet<>();
    private byte[] checkpoint;

    /** Creates the files of a node. */
    public static OfNode ofNode() {
        Map<Integer, OffsetFiles> byPartition = new HashMap<>();
        return new OfNode() {
            @Override
            public OffsetFiles of(TopicImage topic, int partition) {
                return byPartition.computeIfAbsent(partition, any -> new MemoryOffsetFiles());
            }

            @Override
            public void keepOnly(Set<Integer> partitions) {
                byPartition.keySet().retainAll(partitions);
            }
        };
    }

    MemoryRuns runs() {
        return runs;
    }

    Set<Long> runIds() {
        return Set.copyOf(ids);
    }

    @Override
    public long create(Contents contents) throws IOException {
        long id = runs.create(contents);
        ids.add(id);
        return id;
    }

    @Override
    public RangeReader open(long id) throws IOException {
        return runs.open(id);
    }

    @Override
    public CorruptStateException onCorrupt(long id, String reason) {
        deleteCheckpoint();
        return runs.onCorrupt(id, reason);
    }

    @Override
    public Optional<byte[]> readCheckpoint() {
        return Optional.ofNullable(checkpoint);
    }

    @Override
    public void writeCheckpoint(byte[] contents) {
        checkpoint = contents;
    }

    @Override
    public void deleteCheckpoint() {
        checkpoint = null;
    }

    @Override
    public void deleteRuns(Collection<Long> deleted) {
        deleted.forEach(ids::remove);
        runs.keepOnly(ids);
    }

    @Override
    public void deleteRunsExcept(Set<Long> kept) {
        ids.retainAll(kept);
        runs.keepOnly(ids);
    }
}
