package io.braid.quorum.session;

import io.braid.controller.state.MetadataState;
import io.braid.image.ClusterImage;
import io.braid.log.disk.DurableFiles;
import io.braid.quorum.message.RecordBatch;
import io.braid.quorum.store.SnapshotFiles;
import io.braid.quorum.store.TopicDirectory;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copy of the metadata that a node without a controller keeps for its next start. The copy is only a cache: the node
 * discards it if it is unreadable, and {@link BrokerMetadata} if it is not part of the controllers' history. Thread-safe;
 * methods block.
 */
public final class MetadataCopy {
    private static final Logger LOG = LoggerFactory.getLogger(MetadataCopy.class);
    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_([0-9a-f]+)");

    /** An image, and the previous version and the origin of the {@link RecordBatch} that produced it. */
    record Saved(ClusterImage image, long before, long origin) {
        boolean resultsFrom(RecordBatch batch) {
            return batch.before() == before && batch.version() == image.version() && batch.origin() == origin;
        }
    }

    private final Path directory;
    private volatile boolean corrupt;

    /** @param directory an existing directory that only its owner can read, because the metadata includes credentials */
    public MetadataCopy(Path directory) {
        this.directory = directory;
    }

    /** Opens the copy, or deletes it unless it is readable and belongs to the cluster. */
    Optional<Saved> load(String clusterId, TopicStore topics) {
        try {
            for (Path file : DurableFiles.list(directory)) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    ClusterImage image =
                            SnapshotFiles.read(file, ClusterImage.EMPTY, topics).image();
                    if (!image.clusterId().equals(clusterId)) {
                        throw new IOException("it belongs to cluster " + image.clusterId());
                    }
                    return Optional.of(
                            new Saved(image, Long.parseLong(name.group(1)), Long.parseUnsignedLong(name.group(2), 16)));
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=metadata_copy_discarded reason=\"{}\"", e.getMessage());
        }
        deleteSnapshotsExcept("");
        new TopicDirectory(topics, directory).retain(List.of());
        return Optional.empty();
    }

    /** Replaces the copy. An image without topic files is quick to fetch, so it only deletes the copy. */
    void save(Saved saved, TopicStore topics) {
        String name = "snapshot." + saved.before() + "_" + Long.toHexString(saved.origin());
        try {
            if (saved.image().hasTopicFiles() && !corrupt) {
                Path unfinished = directory.resolve("snapshot.tmp");
                SnapshotFiles.write(MetadataState.EMPTY.withImage(saved.image()), unfinished, topics);
                Files.move(unfinished, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            topics.onFailed("save", e);
        }
        deleteSnapshotsExcept(corrupt ? "" : name);
        new TopicDirectory(topics, directory).retain(TopicStore.files(saved.image()));
    }

    /** Deletes the copy and saves no other, so that the next start fetches all topic files. */
    public void onCorrupt() {
        corrupt = true;
        deleteSnapshotsExcept("");
    }

    private void deleteSnapshotsExcept(String kept) {
        try {
            for (Path file : DurableFiles.list(directory)) {
                String name = file.getFileName().toString();
                if (name.startsWith("snapshot.") && !name.equals(kept)) {
                    Files.deleteIfExists(file);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot delete a copy of the metadata: {}", e.toString());
        }
    }
}
