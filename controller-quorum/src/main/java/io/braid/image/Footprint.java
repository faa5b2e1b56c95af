package io.braid.image;

import io.braid.image.acl.AclGrant;
import io.braid.image.acl.DelegationToken;
import io.braid.image.config.TopicScope;
import io.braid.image.link.MirrorSource;
import java.util.Map;
import java.util.stream.Stream;

/** Estimates the heap bytes that metadata uses. Configs are counted for each topic, even if shared. Stateless. */
public final class Footprint {
    private static final int TOPIC = 50;
    private static final int SHAPE = 240;
    private static final int PLACEMENT = 36;
    private static final int STRING = 44;
    private static final int RESOURCE = 96;
    private static final int GRANT = 400;
    private static final int HOST = 100;
    /** Includes the entries in the indexes by id, by owner and by HMAC. */
    private static final int TOKEN = 300;

    // The parts of the schema registry, with their index entries. Decisions depend on these sizes and on those of
    // strings and resources, so a change requires a new metadata.version.
    private static final int SCHEMA = 800;
    private static final int SCHEMA_VERSION = 200;
    private static final int SCHEMA_REFERENCE = 250;

    private static final int LINK = 400;
    private static final int FAULT = 100;
    /** The indexes of a topic that has exceptions. */
    private static final int RELOCATED_TOPIC = 400;

    private static final int RELOCATION = 150;

    /** A leftover, or a move in progress. */
    private static final int LEFTOVER = 90;

    /** Topics that files can hold count fully up to this size, which stands for the recent and the cached ones. */
    private static final long UNSTORED_BYTES = 64 << 20;

    /** Beyond that, they count with this fraction. It covers the bitmaps of their files, and bounds their disk space. */
    private static final int STORED_DIVISOR = 64;

    private Footprint() {}

    public static long ofTopic(String name, Map<String, String> configs) {
        return TOPIC + name.length() + ofConfigs(configs);
    }

    /** Estimates the size of distinct combinations of partition count, placements and configs, without the configs. */
    public static long ofShapes(int count) {
        return (long) SHAPE * count;
    }

    public static long ofPlacements(int count) {
        return (long) PLACEMENT * count;
    }

    /** Estimates the size of a non-topic resource, such as a user, which exists only while it has configs. */
    public static long ofResource(String name, Map<String, String> configs) {
        return configs.isEmpty() ? 0 : RESOURCE + ofText(name) + ofConfigs(configs);
    }

    /** Estimates the size of one principal's ACLs on one resource. */
    public static long ofGrant(String principal, String resource, int hosts) {
        return hosts == 0 ? 0 : GRANT + ofText(principal) + ofText(resource) + (long) HOST * hosts;
    }

    public static long ofText(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return STRING + (bits <= 0xFF ? 1L : 2L) * text.length();
    }

    /** Estimates the size of one topic's exceptions to its placement. */
    public static long ofRelocations(int count) {
        return count == 0 ? 0 : RELOCATED_TOPIC + (long) RELOCATION * count;
    }

    /** Returns the most that the request for a move adds. */
    public static long ofMove() {
        return SHAPE + ofRelocations(1) + LEFTOVER;
    }

    static long of(TopicShapes.Totals topics) {
        long stored = Math.max(0, topics.storableBytes() - UNSTORED_BYTES);
        return topics.bytes() - stored + stored / STORED_DIVISOR;
    }

    static long of(TopicImage topic) {
        return ofTopic(topic.name(), topic.configs())
                + ofPlacements(topic.placements().size() - 1)
                + ofRelocations(topic.relocations().size())
                + (long) LEFTOVER
                        * (topic.relocations().leftoverCount()
                                + topic.relocations().activeCount())
                + topic.mirror().map(mirror -> FAULT * mirror.faults().size()).orElse(0);
    }

    public static long of(DelegationToken token) {
        return TOKEN
                + ofText(token.id())
                + ofText(token.owner())
                + ofText(token.requester())
                + token.renewers().stream().mapToLong(Footprint::ofText).sum();
    }

    public static long of(StoredSchema schema) {
        long references = schema.references().stream()
                .mapToLong(to -> SCHEMA_REFERENCE + ofText(to.name()) + 2 * ofText(to.subject()))
                .sum();
        return SCHEMA + ofText(schema.format()) + ofText(schema.text()) + ofText(schema.attributes()) + references;
    }

    public static long ofSchemaVersion(String subject) {
        return SCHEMA_VERSION + 2 * ofText(subject);
    }

    static long of(SchemaVersion version) {
        return ofSchemaVersion(version.subject()) + ofText(version.owner());
    }

    static long of(SchemaRecord.SettingsChanged set) {
        return set.settings().isEmpty() ? 0 : ofResource(set.subject(), set.settings()) + ofText(set.owner());
    }

    public static long of(MirrorSource source) {
        return ofText(source.bootstrapServers()) + ofConfigs(source.settings().reveal()) + ofText(source.clusterId());
    }

    static long of(MirrorLink link) {
        Stream<String> names = Stream.concat(
                link.prefixes().stream(), link.promoted().scopes().stream().map(TopicScope::name));
        Stream<String> reports = link.promotions().stream().flatMap(promotion -> promotion.report().stream());
        return (long) LINK * (1 + link.promotions().size())
                + of(link.source())
                + Stream.concat(names, reports).mapToLong(Footprint::ofText).sum();
    }

    static long of(AclGrant grant) {
        return ofGrant(grant.principal(), grant.pattern().name(), grant.hosts().size());
    }

    private static long ofConfigs(Map<String, String> configs) {
        if (configs.isEmpty()) {
            return 0;
        }
        long bytes = STRING;
        for (Map.Entry<String, String> config : configs.entrySet()) {
            bytes += ofText(config.getKey()) + ofText(config.getValue());
        }
        return bytes;
    }
}
