package io.braid.broker.start;

import io.braid.broker.component.Component;
import io.braid.image.ClusterImage;
import io.braid.log.disk.CopiedProperties;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in each log directory the version of the metadata that the broker has applied. Controllers that have returned to an
 * older state lack the later topics and shard moves, so a broker that followed them would delete those records. Thread-safe.
 */
public final class SeenMetadata implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(SeenMetadata.class);
    private static final String FILE = "seen-metadata";
    private static final String CLUSTER_ID = "cluster.id";
    private static final String INDEX = "index";
    private static final long SAVE_INTERVAL_MS = 1000;

    private final List<Path> files;
    private final ScheduledExecutorService thread;
    private volatile ClusterImage applied = ClusterImage.EMPTY;
    private long savedVersion = ClusterImage.EMPTY.version(); // guarded by this

    public SeenMetadata(NodeRuntime runtime, List<Path> directories) {
        this.files = directories.stream().map(path -> path.resolve(FILE)).toList();
        this.thread = runtime.scheduler("braid-seen-metadata");
    }

    /** Returns whether a broker has applied an image in these directories. Releases up to 0.5.0 leave no such record. */
    public boolean exists() {
        return files.stream().anyMatch(Files::exists);
    }

    /**
     * Throws if the controllers have lost changes that this broker has applied. Must precede the first image. Blocks.
     *
     * @param brokerEpoch the version of the metadata in which this process has registered
     */
    public void check(String clusterId, long brokerEpoch) throws IOException {
        if (files.stream().anyMatch(file -> read(file, clusterId) >= brokerEpoch)) {
            // Each registration advances the controllers, so repeated starts would pass eventually.
            write(clusterId, Long.MAX_VALUE);
            throw new IOException(
                    "this or an earlier start found that the controllers have older metadata than this broker has applied, so it would delete"
                            + " the newer topics and replicas; start the controllers with their latest data or accept that loss,"
                            + " and then delete " + files);
        }
        var unused =
                thread.scheduleWithFixedDelay(this::save, SAVE_INTERVAL_MS, SAVE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private static long read(Path file, String clusterId) {
        try {
            return !Files.exists(file)
                    ? -1
                    : CopiedProperties.read(file)
                            .filter(values -> clusterId.equals(values.getProperty(CLUSTER_ID)))
                            .map(values -> Long.parseLong(values.getProperty(INDEX)))
                            .orElse(-1L);
        } catch (IOException | NumberFormatException e) {
            LOG.warn("event=seen_metadata_not_read file={} reason=\"{}\"", file, e.toString());
            return -1;
        }
    }

    @Override
    public void beforeImage(ClusterImage image) {
        applied = image;
    }

    private synchronized void save() {
        ClusterImage image = applied;
        if (image.version() > savedVersion) {
            write(image.clusterId(), image.version());
            savedVersion = image.version();
        }
    }

    private void write(String clusterId, long version) {
        for (Path file : files) {
            try {
                CopiedProperties.write(
                        file, Map.of("version", "1", CLUSTER_ID, clusterId, INDEX, Long.toString(version)));
            } catch (IOException e) {
                LOG.debug("event=seen_metadata_not_saved file={}", file, e); // The logs report a full or failed disk.
            }
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        save();
    }
}
