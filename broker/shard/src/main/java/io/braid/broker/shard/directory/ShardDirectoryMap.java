package io.braid.broker.shard.directory;

import io.braid.log.disk.Checksums;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The log directory of each shard and the path of each directory. With multiple directories, each stores a copy. If one
 * becomes unreadable, the others still record its shards, so that they are not recreated elsewhere.
 *
 * <p>Not thread-safe.
 */
final class ShardDirectoryMap {
    private static final String VERSION = "1";

    private final Map<Integer, Uuid> homes = new TreeMap<>();
    private final Map<Uuid, String> paths = new LinkedHashMap<>();
    private long revision;

    ShardDirectoryMap() {}

    /**
     * Parses a stored mapping.
     *
     * @throws IllegalArgumentException if it is corrupt or has an unknown version
     */
    static ShardDirectoryMap parse(String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!VERSION.equals(lines.getProperty("version")) || !"end".equals(lines.getProperty("end"))) {
            throw new IllegalArgumentException("version " + lines.getProperty("version"));
        }
        int crc = text.indexOf("crc=", text.lastIndexOf("end=end")); // absent up to release 0.5.0
        if (crc >= 0 && !text.equals(Checksums.withCrcLine(text.substring(0, crc)))) {
            throw new IllegalArgumentException("CRC mismatch");
        }
        ShardDirectoryMap parsed = new ShardDirectoryMap();
        parsed.revision = Long.parseLong(lines.getProperty("revision", ""));
        for (String key : lines.stringPropertyNames()) {
            if (key.startsWith("shard.")) {
                parsed.homes.put(
                        Integer.valueOf(key.substring("shard.".length())), Uuid.fromString(lines.getProperty(key)));
            } else if (key.startsWith("directory.")) {
                parsed.paths.put(Uuid.fromString(key.substring("directory.".length())), lines.getProperty(key));
            }
        }
        return parsed;
    }

    /** Serializes the mapping for {@link #parse} and increments the revision. */
    String text() {
        revision++;
        StringBuilder text = new StringBuilder("version=" + VERSION + "\nrevision=" + revision + "\n");
        paths.forEach((id, path) -> text.append("directory.")
                .append(id)
                .append('=')
                .append(path.replace("\\", "\\\\"))
                .append('\n'));
        homes.forEach((shard, id) ->
                text.append("shard.").append(shard).append('=').append(id).append('\n'));
        return Checksums.withCrcLine(text.append("end=end\n").toString());
    }

    /** Returns the revision, which increases with each serialization. */
    long revision() {
        return revision;
    }

    Optional<Uuid> home(int shard) {
        return Optional.ofNullable(homes.get(shard));
    }

    /** Records a shard's directory and returns whether the mapping changed. */
    boolean put(int shard, Uuid directory) {
        return !directory.equals(homes.put(shard, directory));
    }

    void remove(int shard) {
        homes.remove(shard);
    }

    long count(Uuid directory) {
        return homes.values().stream().filter(directory::equals).count();
    }

    /** Returns the directory ids by shard. */
    Map<Integer, Uuid> all() {
        return new TreeMap<>(homes);
    }

    /** Returns the directory that was last seen at a path. */
    Optional<Uuid> directoryAt(String path) {
        return paths.entrySet().stream()
                .filter(place -> place.getValue().equals(path))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /**
     * Sets the current directories and their paths, and returns whether the mapping changed. Shards in other
     * directories are forgotten, so that they can be copied from other replicas; see {@link HeldShards}. If a new directory has
     * taken their path, they stay there, so that a volume that is mounted late hides those copies.
     */
    boolean directories(Map<Uuid, String> now) {
        boolean changed = !new HashMap<>(paths).equals(now);
        Map<String, Uuid> byPath = new HashMap<>();
        now.forEach((id, path) -> byPath.put(path, id));
        homes.replaceAll((shard, id) -> now.containsKey(id) ? id : byPath.getOrDefault(paths.get(id), id));
        paths.clear();
        paths.putAll(now);
        boolean forgotten = homes.values().removeIf(id -> !now.containsKey(id));
        return forgotten || changed;
    }
}
