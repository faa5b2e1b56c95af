package io.braid.broker.shard.directory;

import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.log.disk.CopiedProperties;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in each log directory the shards that have been in sync there. A shard has no files before its first append, so only this
 * record distinguishes an unwritten log from one on a disk that is unmounted, replaced or no longer configured.
 *
 * <p>One thread at a time applies images. Any thread may query.
 */
public final class HeldShards {
    private static final Logger LOG = LoggerFactory.getLogger(HeldShards.class);
    private static final String FILE = "held-shards";
    private static final String VERSION = "1";
    private static final Pattern ID = Pattern.compile("\\d+");

    private final int brokerId;
    private final LogDirectories directories;
    private final Map<Path, Set<Integer>> stored = new ConcurrentHashMap<>();

    private final Set<Path> unrecorded = new HashSet<>();
    private boolean outdated = true;

    public HeldShards(int brokerId, LogDirectories directories) {
        this.brokerId = brokerId;
        this.directories = directories;
        directories.paths().forEach(path -> stored.put(path, directories.failed(path) ? Set.of() : load(path)));
    }

    /** Releases up to 0.4.0 wrote no record, so their directories are assumed to hold the shards that have files. */
    private Set<Integer> load(Path directory) {
        if (Files.exists(directory.resolve(FILE))) {
            return read(directory.resolve(FILE));
        }
        unrecorded.add(directory);
        return directories.shardsOnDisk().stream()
                .filter(id -> Files.isDirectory(directory.resolve("shards").resolve(id.toString())))
                .collect(Collectors.toSet());
    }

    private static Set<Integer> read(Path file) {
        try {
            Optional<Properties> stored =
                    CopiedProperties.read(file).filter(read -> VERSION.equals(read.getProperty("version")));
            stored.ifPresent(read -> CopiedProperties.repair(file, read));
            return stored.stream()
                    .flatMap(read -> ID.matcher(read.getProperty("shards", "")).results())
                    .map(id -> Integer.valueOf(id.group()))
                    .collect(Collectors.toSet());
        } catch (IOException | NumberFormatException e) {
            LOG.warn("event=held_shards_not_read file={} reason=\"{}\"", file, e.toString());
            return Set.of();
        }
    }

    public boolean contains(int shardId) {
        return stored.values().stream().anyMatch(shards -> shards.contains(shardId));
    }

    /** Called when an assignment of this broker has changed. */
    public void invalidate() {
        outdated = true;
    }

    /** Blocks if a shard has arrived or left. Ignores an image whose ISRs refer to other directories of this broker. */
    public void apply(ClusterImage image) {
        if (!outdated
                || image.broker(brokerId)
                        .filter(self -> self.directoryIds().equals(directories.directoryIds()))
                        .isEmpty()) {
            return;
        }
        outdated = false;
        Map<Path, Set<Integer>> held = new HashMap<>();
        boolean upgraded = hasOnlyDirectoriesOfAnEarlierRelease();
        for (ShardImage shard : image.shards()) {
            boolean inherited = upgraded && !shard.adding().contains(brokerId);
            if (shard.replicas().contains(brokerId)
                    && (shard.isr().contains(brokerId) || contains(shard.id()) || inherited)) {
                Path home = directories.paths().get(directories.indexOf(shard.id()));
                held.computeIfAbsent(home, path -> new TreeSet<>()).add(shard.id());
            }
        }
        for (Path path : directories.paths()) {
            Set<Integer> shards = held.getOrDefault(path, Set.of());
            if (!directories.failed(path) && (unrecorded.contains(path) || !shards.equals(stored.get(path)))) {
                write(path, shards);
            }
        }
    }

    /**
     * Returns whether every directory has logs but no record. No disk is then unmounted, so a shard without files is unwritten.
     * The ISRs cannot show that, because a killed broker of an earlier release leaves them when it registers.
     */
    private boolean hasOnlyDirectoriesOfAnEarlierRelease() {
        return directories.paths().stream()
                .allMatch(path -> unrecorded.contains(path) && !stored.get(path).isEmpty());
    }

    private void write(Path directory, Set<Integer> shards) {
        String ids = shards.stream().map(String::valueOf).collect(Collectors.joining(","));
        try {
            CopiedProperties.write(directory.resolve(FILE), Map.of("version", VERSION, "shards", ids));
            stored.put(directory, shards);
            unrecorded.remove(directory);
        } catch (IOException e) {
            outdated = true;
            LOG.warn("event=held_shards_not_saved directory={} reason=\"{}\"", directory, e.toString());
        }
    }
}
