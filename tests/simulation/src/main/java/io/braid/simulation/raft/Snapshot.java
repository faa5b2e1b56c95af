package io.braid.simulation.raft;

import io.braid.controller.state.HeapTopicFiles;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.raft.RaftDirectory;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The metadata up to a log index, in the production encoding. Immutable. */
record Snapshot(long index, List<byte[]> chunks) {
    /** The position before the first entry of a new cluster. It cannot be decoded. */
    static final Snapshot NONE = new Snapshot(-1, List.of());

    static Snapshot of(long index, MetadataState state) {
        List<byte[]> chunks = new ArrayList<>();
        SnapshotCodec.encode(state, chunks::add);
        return new Snapshot(index, List.copyOf(chunks));
    }

    /** Reads the snapshot that an offline restore has left in a metadata directory, or returns {@link #NONE}. */
    static Snapshot restored(Path directory, TopicStore topics) throws IOException {
        Path snapshots = RaftDirectory.snapshots(directory);
        if (Files.isDirectory(snapshots)) {
            for (Path file : DurableFiles.list(snapshots)) {
                if (file.getFileName().toString().matches("snapshot\\.\\d+_\\d+")) {
                    MetadataState state = SnapshotFiles.read(file, ClusterImage.EMPTY, topics);
                    return of(state.image().version(), state);
                }
            }
        }
        return NONE;
    }

    /** Decodes the state, which shares unchanged topics with the image that it replaces. */
    MetadataState decode(ClusterImage replaced, TopicStore topics) {
        SnapshotCodec.Decoder decoder =
                new SnapshotCodec.Decoder(replaced, Optional.of(new HeapTopicFiles(topics.cache())));
        chunks.forEach(decoder::accept);
        return decoder.finish();
    }
}
