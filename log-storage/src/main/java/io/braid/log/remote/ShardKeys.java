package io.braid.log.remote;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys of one shard's objects in the store. */
public record ShardKeys(String clusterId, int shard) {
    private static final String SEGMENT = ".segment";
    private static final String CATALOG = ".catalog";
    private static final String PINS = "pins/";
    private static final Pattern START_PIN = Pattern.compile("/" + PINS + "start-(\\d{1,18})/");

    public String prefix() {
        return clusterId + "/shards/" + shard + "/";
    }

    public String segment(ObjectName name) {
        return prefix() + name + SEGMENT;
    }

    public String catalog(ObjectName name) {
        return prefix() + name + CATALOG;
    }

    /** Returns the key of an empty object that protects a catalog and its segments from deletion. */
    public String pin(String owner, ObjectName catalog) {
        return pins() + owner + "/" + catalog;
    }

    /** Returns the key of an empty object that reports a corrupt segment to the other replicas and to later leaders. */
    public String damaged(ObjectName segment) {
        return prefix() + "damaged/" + segment;
    }

    /** Returns the pin with which a follower offers a replacement for a segment. The catalog lists only that replacement. */
    public String offer(ObjectName segment, ObjectName catalog) {
        return pin("repair-" + segment, catalog);
    }

    /** Returns the key of an empty object that allows the deletion of stranded objects from before the name's epoch. */
    public String discarded(ObjectName name) {
        return prefix() + "discarded/" + name;
    }

    /** Returns the pin that protects the catalog with which a shard has started, until a time. */
    public String startPin(long untilMs, ObjectName catalog) {
        return pin("start-" + untilMs, catalog);
    }

    /** Returns the end of a {@link #startPin}, or empty for any other key. */
    public static OptionalLong endOfStartPin(String key) {
        Matcher match = START_PIN.matcher(key);
        return match.find() ? OptionalLong.of(Long.parseLong(match.group(1))) : OptionalLong.empty();
    }

    /** Returns the prefix of all pins. */
    public String pins() {
        return prefix() + PINS;
    }

    /** Returns the name in the key of a segment or catalog, or empty for any other key. */
    public Optional<ObjectName> objectOf(String key) {
        return key.startsWith(prefix()) && (key.endsWith(SEGMENT) || key.endsWith(CATALOG))
                ? ObjectName.parse(key.substring(prefix().length(), key.lastIndexOf('.')))
                : Optional.empty();
    }

    /** Returns the catalog that a key pins, or empty if the key is not a pin. */
    public Optional<ObjectName> pinnedBy(String key) {
        return key.startsWith(prefix() + PINS)
                ? ObjectName.parse(key.substring(key.lastIndexOf('/') + 1))
                : Optional.empty();
    }
}
