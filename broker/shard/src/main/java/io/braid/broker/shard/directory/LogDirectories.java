package io.braid.broker.shard.directory;

import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.copy.SnapshotManifest;
import io.braid.log.state.StateBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log directories of this broker and the directory of each shard. A shard stays in the directory where it was
 * created, and a new shard goes to the directory with the fewest shards. An unusable directory takes its shards
 * offline; they are not recreated in another directory as long as it is configured. Thread-safe.
 */
public final class LogDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirectories.class);
    private static final String HOMES_NOTE = "shard-homes";

    private final List<Path> paths;
    private final Map<Path, Uuid> ids = new LinkedHashMap<>();
    private final Map<Uuid, LogDirectory> usable = new LinkedHashMap<>();
    private final ShardDirectoryMap homes; // guarded by itself
    private final Set<Uuid> reportedFailed = new HashSet<>(); // Owned by the polling thread.

    /**
     * Discovers the shards in the directories.
     *
     * @param paths the configured directories
     * @param usable the directories that could be opened; at least one
     * @throws IOException if two directories hold the same shard, or the shards of an unusable directory are
     *     unknown
     */
    public LogDirectories(List<Path> paths, Map<Path, LogDirectory> usable) throws IOException {
        this.paths = List.copyOf(paths);
        this.homes = paths.size() > 1 ? read(usable.values()) : new ShardDirectoryMap();
        Map<Uuid, String> places = new LinkedHashMap<>();
        for (Path path : paths) {
            LogDirectory directory = usable.get(path);
            Optional<Uuid> id =
                    directory == null ? homes.directoryAt(absolute(path)) : Optional.of(directory.directoryId());
            if (id.isEmpty() && homes.revision() == 0) {
                throw new IOException("log directory " + path
                        + " is unusable, and no other directory records which shards it holds; remove it from log.dirs"
                        + " to start without those shards");
            }
            id.ifPresent(known -> {
                ids.put(path, known);
                places.put(known, absolute(path));
            });
            if (directory != null) {
                this.usable.put(directory.directoryId(), directory);
            }
        }
        boolean changed = homes.directories(places);
        Map<Integer, Uuid> found = new TreeMap<>();
        for (LogDirectory directory : this.usable.values()) {
            for (int shard : directory.shardsOnDisk()) {
                Uuid other = found.putIfAbsent(shard, directory.directoryId());
                if (other != null) {
                    throw new IOException("shard " + shard + " exists in more than one directory of log.dirs: "
                            + places.get(other) + " and " + directory.path() + "; move shards/" + shard
                            + " out of the directory that was absent");
                }
                changed |= homes.put(shard, directory.directoryId());
            }
        }

        for (LogDirectory directory : this.usable.values()) {
            for (int shard : directory.missingShards()) {
                if (found.computeIfAbsent(shard, any -> directory.directoryId()).equals(directory.directoryId())) {
                    LOG.error("event=shard_log_missing shard={} directory={}", shard, directory.path());
                    changed |= homes.put(shard, directory.directoryId());
                } else {
                    directory.onMoved(shard, this.usable.get(found.get(shard)));
                }
            }
        }
        if (changed) {
            save();
        }
    }

    /** Returns the newest intact copy of the shard mapping in any directory. */
    private static ShardDirectoryMap read(Iterable<LogDirectory> directories) throws IOException {
        ShardDirectoryMap newest = new ShardDirectoryMap();
        for (LogDirectory directory : directories) {
            try {
                ShardDirectoryMap read =
                        directory.note(HOMES_NOTE).map(ShardDirectoryMap::parse).orElseGet(ShardDirectoryMap::new);
                newest = read.revision() > newest.revision() ? read : newest;
            } catch (IllegalArgumentException e) {
                LOG.warn("event=shard_homes_damaged directory={} reason=\"{}\"", directory.path(), e.getMessage());
            }
        }
        return newest;
    }

    private void save() throws IOException {
        if (paths.size() < 2) {
            return;
        }
        String text = homes.text();
        for (LogDirectory directory : usable.values()) {
            if (!directory.failed()) {
                directory.note(HOMES_NOTE, text);
            }
        }
    }

    /** Returns the directories that could be opened. */
    public List<LogDirectory> usable() {
        return List.copyOf(usable.values());
    }

    /** Returns the shards in usable directories. */
    public List<Integer> shardsOnDisk() {
        synchronized (homes) {
            List<Integer> shards = new ArrayList<>();
            homes.all().forEach((shard, id) -> {
                if (usable.containsKey(id)) {
                    shards.add(shard);
                }
            });
            return shards;
        }
    }

    /**
     * Opens and recovers a shard's log. May block.
     *
     * @throws LogDirectoryOfflineException if its directory could not be opened when the node started
     */
    public SharedLog open(int shardId) throws IOException {
        return home(shardId).open(shardId);
    }

    /** Starts or resumes the installation of another replica's snapshot. Blocks. */
    public SnapshotInstall install(int shardId, SnapshotManifest manifest) throws IOException {
        return home(shardId).install(shardId, manifest);
    }

    public boolean hasFiles(int shardId) throws IOException {
        return home(shardId).hasFiles(shardId);
    }

    /** Deletes all files of a shard, whose log must be closed. Blocks. */
    public void drop(int shardId) throws IOException {
        home(shardId).drop(shardId);
        synchronized (homes) {
            homes.remove(shardId);
            save();
        }
    }

    /**
     * Checks the free space of every directory. One background thread calls this about once per second.
     *
     * @return the shards in directories that have failed since the last call
     */
    public List<Integer> pollSpace() {
        List<Integer> lost = new ArrayList<>();
        for (LogDirectory directory : usable.values()) {
            if (!directory.failed()) {
                directory.pollSpace();
            }
            if (directory.failed() && reportedFailed.add(directory.directoryId())) {
                synchronized (homes) {
                    homes.all().forEach((shard, id) -> {
                        if (id.equals(directory.directoryId())) {
                            lost.add(shard);
                        }
                    });
                }
            }
        }
        return lost;
    }

    /** Changes the configuration for subsequent writes. */
    public void reconfigure(UnaryOperator<LogConfig> change) {
        usable.values().forEach(directory -> directory.reconfigure(change));
    }

    /** Limits how many logs per directory are rewritten concurrently, and the rate at which they are read. */
    public void limitRewriting(int logsAtOnce, long bytesPerSecond) {
        usable.values().forEach(directory -> directory.limitRewriting(logsAtOnce, bytesPerSecond));
    }

    /** Like {@link LogDirectory#discardAbandoned} for all directories. Includes the shards of unusable ones. Blocks. */
    public Map<Integer, Boolean> discardAbandoned(IntPredicate mayResume) throws IOException {
        Map<Integer, Boolean> found = new TreeMap<>();
        synchronized (homes) {
            // A home proves no files, because a copy that outlives its shard's deletion assigns one again.
            homes.all().forEach((shard, id) -> {
                if (!usable.containsKey(id) || usable.get(id).failed()) {
                    found.put(shard, false);
                }
            });
        }
        for (LogDirectory directory : usable.values()) {
            if (!directory.failed()) {
                directory
                        .discardAbandoned(mayResume)
                        .forEach((shard, more) -> found.merge(shard, more, Boolean::logicalOr));
            }
        }
        return found;
    }

    /** Returns the time that rewriting needs for some bytes of each shard. The directories work concurrently. */
    public long rewriteMs(Map<Integer, Long> bytesByShard) {
        Map<LogDirectory, Long> bytes = new HashMap<>();
        synchronized (homes) {
            bytesByShard.forEach((shard, more) ->
                    homes.home(shard).map(usable::get).ifPresent(home -> bytes.merge(home, more, Long::sum)));
        }
        return bytes.entrySet().stream()
                .mapToLong(one -> 1000 * one.getValue() / one.getKey().rewriteBytesPerSecond())
                .max()
                .orElse(0);
    }

    /** See {@link LogDirectory#paceErasures}. */
    public void paceErasures(boolean slowly) {
        usable.values().forEach(directory -> directory.paceErasures(slowly));
    }

    /** Warms up the append path in a writable directory. Blocks; failures are ignored. */
    public void rehearseAppend() {
        for (LogDirectory directory : usable.values()) {
            if (directory.writable()) {
                try {
                    directory.warmUpAppend();
                } catch (IOException | RuntimeException | Error e) {
                    LOG.debug("event=append_not_rehearsed directory={}", directory.path(), e);
                }
                return;
            }
        }
    }

    /** Returns whether all directories have failed. */
    public boolean allFailed() {
        return usable.values().stream().allMatch(LogDirectory::failed);
    }

    /** Returns whether a directory is unusable. */
    public boolean failed(Path path) {
        Uuid id = ids.get(path);
        return id == null || !usable.containsKey(id) || usable.get(id).failed();
    }

    /** Returns the known ids of all configured directories, including unusable ones. */
    public List<Uuid> directoryIds() {
        return List.copyOf(ids.values());
    }

    /** Returns the node's memory budget for state in runs. */
    public StateBudget stateBudget() {
        return usable.values().iterator().next().stateBudget();
    }

    /** Returns the configured paths. */
    public List<Path> paths() {
        return paths;
    }

    /** Returns the index in {@link #paths} of the directory that stores or will store the shard. */
    public int indexOf(int shardId) {
        Uuid id = homeId(shardId);
        for (int i = 0; i < paths.size(); i++) {
            if (id.equals(ids.get(paths.get(i)))) {
                return i;
            }
        }
        throw new IllegalStateException("directory " + id + " is not configured");
    }

    private LogDirectory home(int shardId) throws LogDirectoryOfflineException {
        Uuid id = homeId(shardId);
        LogDirectory directory = usable.get(id);
        if (directory == null) {
            throw new LogDirectoryOfflineException(
                    shardId, paths.get(indexOf(shardId)).toString());
        }
        return directory;
    }

    /** Returns the directory of a shard, and assigns one if it has none. */
    public Uuid homeId(int shardId) {
        synchronized (homes) {
            Optional<Uuid> known = homes.home(shardId);
            if (known.isPresent()) {
                return known.get();
            }
            LogDirectory fewest = null;
            for (LogDirectory d : usable.values()) {
                boolean better = fewest == null
                        || (fewest.failed() && !d.failed())
                        || (fewest.failed() == d.failed()
                                && homes.count(d.directoryId()) < homes.count(fewest.directoryId()));
                fewest = better ? d : fewest;
            }
            Uuid chosen = Objects.requireNonNull(fewest).directoryId();
            homes.put(shardId, chosen);
            try {
                save();
            } catch (IOException e) {
                // The mapping can be rebuilt from the directories.
                LOG.warn("event=shard_homes_not_saved shard={}", shardId, e);
            }
            return chosen;
        }
    }

    private static String absolute(Path path) {
        return path.toAbsolutePath().normalize().toString();
    }
}
