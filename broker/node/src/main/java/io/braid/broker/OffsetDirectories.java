package io.braid.broker;

import io.braid.broker.group.store.OffsetFiles;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.image.TopicImage;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.RangeReader;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.RunFiles;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the files of each partition of {@code __consumer_offsets} in {@code offsets/PARTITION}, in the log directory of
 * its shard. Thread-safe.
 */
final class OffsetDirectories implements OffsetFiles.OfNode {
    private static final Logger LOG = LoggerFactory.getLogger(OffsetDirectories.class);
    private static final String OFFSETS = "offsets";

    private final NodeRuntime runtime;
    private final LogDirectories logs;

    OffsetDirectories(NodeRuntime runtime, LogDirectories logs) {
        this.runtime = runtime;
        this.logs = logs;
    }

    @Override
    public OffsetFiles of(TopicImage topic, int partition) {
        Path home = logs.paths().get(logs.indexOf(topic.shardOf(partition)));
        return new Directory(home.resolve(OFFSETS).resolve(Integer.toString(partition)));
    }

    @Override
    public void keepOnly(Set<Integer> partitions) {
        Set<String> names = partitions.stream().map(String::valueOf).collect(Collectors.toSet());
        for (Path home : logs.paths()) {
            try {
                for (Path directory : DurableFiles.list(home.resolve(OFFSETS))) {
                    if (!names.contains(directory.getFileName().toString())) {
                        for (Path file : DurableFiles.list(directory)) {
                            Files.delete(file);
                        }
                        Files.delete(directory);
                    }
                }
            } catch (IOException e) {
                LOG.warn("event=offset_files_not_deleted directory={} reason=\"{}\"", home, e.toString());
            }
        }
    }

    /** The directory of one partition, which is created with its first run. */
    private final class Directory implements OffsetFiles {
        private final Path directory;
        private final Path checkpoint;
        private final RunFiles runs;

        Directory(Path directory) {
            this.directory = directory;
            this.checkpoint = directory.resolve("checkpoint");
            this.runs = new RunFiles(directory, "run-", runtime.random(), (file, reason) -> {});
        }

        @Override
        public long create(Contents contents) throws IOException {
            Files.createDirectories(directory);
            return runs.create(contents);
        }

        @Override
        public RangeReader open(long id) throws IOException {
            return runs.open(id);
        }

        /** Deletes the checkpoint, so that the next load does not open the run again. */
        @Override
        public CorruptStateException onCorrupt(long id, String reason) {
            CorruptStateException corrupt = runs.onCorrupt(id, reason);
            try {
                deleteCheckpoint();
            } catch (IOException e) {
                corrupt.addSuppressed(e);
            }
            return corrupt;
        }

        @Override
        public Optional<byte[]> readCheckpoint() throws IOException {
            return Files.exists(checkpoint) ? Optional.of(Files.readAllBytes(checkpoint)) : Optional.empty();
        }

        @Override
        public void writeCheckpoint(byte[] contents) throws IOException {
            Path temporary = directory.resolve("checkpoint.tmp");
            Files.write(temporary, contents);
            DurableFiles.force(temporary);
            Files.move(temporary, checkpoint, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            DurableFiles.force(directory);
        }

        @Override
        public void deleteCheckpoint() throws IOException {
            Files.deleteIfExists(checkpoint);
        }

        @Override
        public void deleteRuns(Collection<Long> ids) throws IOException {
            for (long id : ids) {
                Files.deleteIfExists(runs.file(id));
            }
        }

        @Override
        public void deleteRunsExcept(Set<Long> ids) throws IOException {
            runs.keepOnly(ids);
        }
    }
}
