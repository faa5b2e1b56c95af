package io.braid.broker.archive.point;

import io.braid.protocol.runtime.NodeRuntime;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a restore point, and the keys of its objects. The name starts with the time, so names sort by age and
 * expiry needs only listings.
 */
public record PointId(String clusterId, String name) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("\\d{8}-\\d{6}-\\d{3}-[0-9a-f]{6}");
    private static final Pattern INDEX_KEY = Pattern.compile("([^/]+)/backups/index/([^/.]+)\\.[^/]+");
    private static final Pattern SHARD_KEY = Pattern.compile("/shard(?:s/|-)(\\d{1,10})");

    public static PointId create(NodeRuntime runtime, String clusterId, long nowMs) {
        return new PointId(
                clusterId,
                TIME.format(Instant.ofEpochMilli(nowMs))
                        + String.format(
                                Locale.ROOT, "-%06x", runtime.fastRandom().nextInt(1 << 24)));
    }

    /** Returns the id, or empty if the name has another form. */
    public static Optional<PointId> parse(String clusterId, String name) {
        try {
            return Optional.of(new PointId(clusterId, name))
                    .filter(id -> NAME.matcher(name).matches() && id.timeMs() >= 0);
        } catch (DateTimeParseException e) {
            return Optional.empty();
        }
    }

    /** Returns the id in a key of the {@link PointIndex}, or empty for any other key. */
    public static Optional<PointId> ofIndexKey(String key) {
        Matcher match = INDEX_KEY.matcher(key);
        return match.matches() ? parse(match.group(1), match.group(2)) : Optional.empty();
    }

    /** Returns the shard whose archive or pack has a key, or empty for any other key. */
    public static OptionalInt shardOf(String key) {
        Matcher match = SHARD_KEY.matcher(key);
        return match.find() ? OptionalInt.of((int) Long.parseLong(match.group(1))) : OptionalInt.empty();
    }

    public static String indexPrefix(String clusterId) {
        return clusterId + "/backups/index/";
    }

    /** Returns the prefix of all packs. The next component of a key is the name of its point. */
    public static String dataPrefix(String clusterId) {
        return clusterId + "/backups/data/";
    }

    /** Returns a time shortly before the cut. */
    public long timeMs() {
        return TIME.parse(name.substring(0, name.lastIndexOf('-')), Instant::from)
                .toEpochMilli();
    }

    /** Returns the key of the empty object that is written first and deleted last. */
    public String startedKey() {
        return indexKey("started");
    }

    /** Returns the key of the {@link RestorePoint}, which is written last and deleted first. */
    public String pointKey() {
        return indexKey("point");
    }

    /** Returns the key of the marker that precedes the deletion of the point. */
    public String expiringKey() {
        return indexKey("expiring");
    }

    /** Returns the key of the point's {@link Damage}. */
    public String damagedKey() {
        return indexKey("damaged");
    }

    /** Returns the key of the marker for a shard whose log no longer contains the point. */
    public String lostKey(int shardId) {
        return indexKey("lost." + shardId);
    }

    String indexKey(String suffix) {
        return indexPrefix(clusterId) + name + "." + suffix;
    }

    String metadataPack() {
        return dataPrefix(clusterId) + name + "/metadata";
    }

    String shardPack(int shardId) {
        return dataPrefix(clusterId) + name + "/shard-" + shardId;
    }
}
