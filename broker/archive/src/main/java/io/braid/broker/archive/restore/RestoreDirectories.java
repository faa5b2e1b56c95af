package io.braid.broker.archive.restore;

import io.braid.broker.config.NodeConfig;
import io.braid.controller.state.MetadataState;
import io.braid.controller.state.TopicFileAccess;
import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentStore;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.InitialSnapshot;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The locked directories of a node during its restore. A marker file in each keeps the node from starting. Owned by one thread. */
public final class RestoreDirectories implements AutoCloseable {
    private static final String MARKER = "restoring";
    private static final String METADATA = "metadata";
    private static final String IDENTITY = "meta.properties";

    private final NodeConfig config;
    private final List<LogDirectory> logs = new ArrayList<>();

    /** Null until {@link #topicFiles}. */
    private TopicStore topics;

    RestoreDirectories(NodeConfig config) {
        this.config = config;
    }

    /** Returns a directory of the node in which a restore has started but not finished. */
    public static Optional<Path> unfinished(NodeConfig config) {
        return paths(config).stream()
                .filter(path -> Files.exists(path.resolve(MARKER)))
                .findFirst();
    }

    /** Returns whether the directories hold this node of the cluster, and no unfinished restore. */
    public static boolean holdNodeOf(String clusterId, NodeConfig config) throws IOException {
        for (Path path : config.logDirectories()) {
            if (hasIdentity(path, config, clusterId)) {
                return unfinished(config).isEmpty();
            }
        }
        return false;
    }

    private static Set<Path> paths(NodeConfig config) {
        Set<Path> paths = new LinkedHashSet<>(config.logDirectories());
        if (config.node().isController()) {
            paths.add(config.quorum().directory());
        }
        return paths;
    }

    /** Returns the plan of an unfinished restore. Throws if a directory holds any other data. */
    Optional<RestorePlan> startedPlan() throws IOException {
        Optional<RestorePlan> started = Optional.empty();
        Optional<Path> marker = unfinished(config).map(path -> path.resolve(MARKER));
        if (marker.isPresent()) {
            started = Optional.of(RestorePlan.parse(
                    URLDecoder.decode(Files.readString(marker.get()), StandardCharsets.UTF_8), marker.get()));
        }
        for (Path path : paths(config)) {
            boolean resumed = started.isPresent() && isMarked(path, started.get());
            if (!resumed && hasData(path)) {
                throw new IOException(path + " contains the data of a node; restore into empty directories");
            }
        }
        return started;
    }

    private static boolean hasData(Path path) throws IOException {
        for (Path child : List.of(path.resolve("shards"), path.resolve(METADATA))) {
            if (Files.isDirectory(child) && !DurableFiles.list(child).isEmpty()) {
                return true;
            }
        }
        return Files.exists(path.resolve(IDENTITY));
    }

    /** Returns whether no directory was emptied since the restore started. */
    boolean areAllMarked(RestorePlan plan) throws IOException {
        for (Path path : paths(config)) {
            if (!isMarked(path, plan)) {
                return false;
            }
        }
        return true;
    }

    /** A directory has an identity instead of the marker if {@link #finish} was interrupted after it. */
    private boolean isMarked(Path path, RestorePlan plan) throws IOException {
        return Files.exists(path.resolve(MARKER)) || hasIdentity(path, config, plan.clusterId());
    }

    private static boolean hasIdentity(Path path, NodeConfig config, String clusterId) throws IOException {
        Path file = path.resolve(IDENTITY);
        return Files.exists(file)
                && CheckedProperties.read(file)
                        .filter(found -> found.entrySet()
                                .containsAll(identity(config, clusterId).entrySet()))
                        .isPresent();
    }

    private static Map<String, String> identity(NodeConfig config, String clusterId) {
        return Map.of("version", "1", "node.id", Integer.toString(config.node().nodeId()), "cluster.id", clusterId);
    }

    /** Locks and marks the directories. */
    void begin(RestorePlan plan, NodeRuntime runtime, DiskDriver disk) throws IOException {
        for (Path path : config.logDirectories()) {
            try {
                logs.add(LogDirectory.open(
                        path, LogConfig.defaults(), LogListener.NONE, SegmentStore.LOCAL, runtime, disk));
            } catch (LogDirectoryException e) {
                throw new IOException(e.getMessage(), e);
            }
        }
        for (Path path : paths(config)) {
            DurableFiles.writeAtomically(
                    Files.createDirectories(path).resolve(MARKER),
                    URLEncoder.encode(plan.text(), StandardCharsets.UTF_8));
        }
    }

    /** Returns the directory of the node's n-th shard. */
    LogDirectory log(int n) {
        return logs.get(n % logs.size());
    }

    /** Returns a path for temporary files. */
    Path scratch() {
        return logs.get(0).path().resolve("restoring-objects");
    }

    /** Returns temporary space for the topic files of the restore point. */
    TopicFileAccess topicFiles(NodeRuntime runtime) {
        topics = new TopicStore(runtime, config.logDirectories().get(0), TopicStore.Settings.DEFAULT, e -> {});
        return topics.temporaryFiles();
    }

    void writeMetadata(MetadataState state) throws IOException {
        Path directory = Files.createDirectories(config.quorum().directory().resolve(METADATA));
        if (Files.getFileStore(directory).supportsFileAttributeView("posix")) {
            Files.setPosixFilePermissions(
                    directory, PosixFilePermissions.fromString("rwx------")); // It holds SCRAM keys.
        }
        InitialSnapshot.write(state, directory, topics);
    }

    /** Allows the node to start. */
    void finish(RestorePlan plan) throws IOException {
        for (LogDirectory log : logs) {
            CheckedProperties.write(log.path().resolve(IDENTITY), identity(config, plan.clusterId()));
        }
        for (Path path : paths(config)) {
            Files.deleteIfExists(path.resolve(MARKER));
            DurableFiles.force(path);
        }
    }

    @Override
    public void close() throws IOException {
        if (topics != null) {
            topics.close();
        }
        for (LogDirectory log : logs) {
            log.close();
        }
    }
}
