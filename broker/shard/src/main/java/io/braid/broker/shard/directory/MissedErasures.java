package io.braid.broker.shard.directory;

import io.braid.image.Erasure;
import io.braid.image.Erasures;
import io.braid.image.receipt.ErasureLocation;
import io.braid.log.disk.CopiedProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the logs that were absent while their broker completed an erasure, such as those of an unmounted volume or a disk
 * snapshot. The erasure's keys are gone by then, so only a copy of the leader's log can clean them. Each log directory records
 * the newest erasure that it has seen completed, and its logs that still need a copy. Thread-safe.
 */
public final class MissedErasures {
    private static final Logger LOG = LoggerFactory.getLogger(MissedErasures.class);
    private static final String FILE = "seen-erasures";
    private static final String VERSION = "1";
    private static final Pattern ID = Pattern.compile("\\d+");

    private final ErasureLocation broker;
    private final LogDirectories directories;

    /** The {@link Erasure#version} of each directory. A new directory has none, and so does one of release 0.5.0 or earlier. */
    private final Map<Path, Long> seen = new HashMap<>();

    private final Set<Integer> unclean = ConcurrentHashMap.newKeySet();
    private Erasures applied;

    public MissedErasures(int brokerId, LogDirectories directories) {
        this.broker = ErasureLocation.broker(brokerId);
        this.directories = directories;
        usablePaths().forEach(this::read);
    }

    /** Returns whether a shard's log may hold erased records. Does not block. */
    public boolean contains(int shardId) {
        return unclean.contains(shardId);
    }

    /** Call this before an image's assignments take effect. Blocks if a directory changes. */
    @SuppressWarnings("ReferenceEquality") // most images share their predecessor's erasures
    public synchronized void apply(Erasures erasures) {
        if (erasures == applied) {
            return;
        }
        applied = erasures;
        // Until all replicas are clean at the same time, a log that returns still takes part in the erasure.
        long ended = erasures.all().stream()
                .filter(erasure -> erasure.hasEnded(broker) && erasure.hasEnded(ErasureLocation.REPLICAS))
                .mapToLong(Erasure::version)
                .max()
                .orElse(0);
        for (Path path : usablePaths()) {
            Set<Integer> shards = seen.getOrDefault(path, ended) < ended ? shardsIn(path) : Set.of();
            if (unclean.addAll(shards)) {
                LOG.warn("event=erasure_missed directory={} shards={}", path, shards);
            }
        }
        onErased(ended);
    }

    /** Call this before the broker reports that all its logs have completed an erasure. Blocks. */
    public synchronized void onErased(long version) {
        for (Path path : usablePaths()) {
            if (applied != null && seen.getOrDefault(path, -1L) < version) {
                seen.put(path, version);
                write(path);
            }
        }
    }

    /** Call this after a log was replaced or deleted. Blocks if it was unclean. */
    public synchronized void onGone(int shardId) {
        if (unclean.remove(shardId)) {
            usablePaths().stream().filter(seen::containsKey).forEach(this::write);
        }
    }

    private List<Path> usablePaths() {
        return directories.paths().stream()
                .filter(path -> !directories.failed(path))
                .toList();
    }

    private Set<Integer> shardsIn(Path path) {
        return directories.shardsOnDisk().stream()
                .filter(id -> directories.paths().get(directories.indexOf(id)).equals(path))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private void read(Path path) {
        try {
            CopiedProperties.read(path.resolve(FILE))
                    .filter(stored -> VERSION.equals(stored.getProperty("version")))
                    .ifPresent(stored -> {
                        seen.put(path, Long.valueOf(stored.getProperty("erasure")));
                        ID.matcher(stored.getProperty("unclean", ""))
                                .results()
                                .forEach(id -> unclean.add(Integer.valueOf(id.group())));
                    });
        } catch (IOException | NumberFormatException e) {
            LOG.warn("event=seen_erasures_not_read directory={} reason=\"{}\"", path, e.toString());
        }
    }

    /** After a failure, the next start copies more logs than necessary. */
    private void write(Path path) {
        String ids = shardsIn(path).stream()
                .filter(unclean::contains)
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        try {
            CopiedProperties.write(
                    path.resolve(FILE),
                    Map.of("version", VERSION, "erasure", String.valueOf(seen.get(path)), "unclean", ids));
        } catch (IOException e) {
            LOG.warn("event=seen_erasures_not_saved directory={} reason=\"{}\"", path, e.toString());
        }
    }
}
