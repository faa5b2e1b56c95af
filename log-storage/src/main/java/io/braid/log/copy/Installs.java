package io.braid.log.copy;

import io.braid.log.disk.IoFunction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/** The installs of a log directory. An abandoned install keeps its files, which no erasure would reach. Thread-safe; blocks. */
public final class Installs {
    private final Path shards;

    /** The latest install of each shard, or empty while it is starting. */
    private final Map<Integer, Optional<SnapshotInstall>> latest = new HashMap<>();

    public Installs(Path shards) {
        this.shards = shards;
    }

    /** Starts an install, whose files are protected until it is closed. */
    public SnapshotInstall start(int shard, IoFunction<SnapshotSwitch, SnapshotInstall> start) throws IOException {
        synchronized (this) {
            latest.put(shard, Optional.empty());
        }
        SnapshotInstall install = null;
        try {
            install = start.apply(new SnapshotSwitch(shards, shard));
            return install;
        } finally {
            synchronized (this) {
                if (install == null) {
                    latest.remove(shard);
                } else {
                    latest.put(shard, Optional.of(install));
                }
            }
        }
    }

    /**
     * Deletes the files of the installs that will not be resumed.
     *
     * @return the shards that have any files, each with whether some are outside its log
     */
    public synchronized Map<Integer, Boolean> discardAbandoned(IntPredicate mayResume) throws IOException {
        latest.values()
                .removeIf(install -> install.filter(SnapshotInstall::isClosed).isPresent());
        for (int shard : SnapshotSwitch.withFiles(shards)) {
            if (!latest.containsKey(shard) && !mayResume.test(shard)) {
                new SnapshotSwitch(shards, shard).discardCopy();
            }
        }
        return SnapshotSwitch.withFiles(shards).stream()
                .collect(Collectors.toMap(shard -> shard, shard -> new SnapshotSwitch(shards, shard).hasSiblings()));
    }
}
