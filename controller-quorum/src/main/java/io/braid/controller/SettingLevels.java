package io.braid.controller;

import io.braid.image.RetentionPause;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;
import java.util.Set;

/**
 * The lowest {@code metadata.version} at which every broker can parse a config value. Brokers of older releases reject
 * some values, and with them all configs of the topic. Stateless.
 */
final class SettingLevels {
    private static final Set<String> TIERING = Set.of("remote.storage.enable", "log.remote.storage.enable");
    private static final Set<String> LARGEST_BATCH = Set.of("max.message.bytes", "message.max.bytes");

    /** The largest value allowed below {@link MetadataVersion#ANY_LARGEST_BATCH}. */
    private static final int LARGEST_BATCH_BEFORE = 15 << 20;

    private SettingLevels() {}

    /** Returns the level that a setting requires. A malformed {@code value} is rejected elsewhere. */
    static short since(String key, String value) {
        if (key.equals(TopicImage.VIEW_OF)) {
            return MetadataVersion.PREFIXES;
        }
        if (key.equals(RetentionPause.TOPIC_KEY)) {
            return MetadataVersion.BACKUP_HOLDS;
        }
        if (key.equals(KeyPartitioner.CONFIG)) {
            return MetadataVersion.KEY_PLACEMENT;
        }
        if (key.startsWith("key.schema.") || key.startsWith("value.schema.")) {
            return MetadataVersion.SCHEMAS;
        }
        if (StreamSettings.KEYS.contains(key)) {
            return MetadataVersion.STREAM_STATE;
        }
        if (key.endsWith(".subject.name.strategy")) {
            return MetadataVersion.SUBJECT_STRATEGIES;
        }
        if (key.equals("key.index")) {
            return MetadataVersion.KEY_INDEX;
        }
        if (TIERING.contains(key) && Boolean.parseBoolean(value.trim())) {
            return MetadataVersion.ARCHIVE;
        }
        if (!LARGEST_BATCH.contains(key)) {
            return MetadataVersion.MIN;
        }
        try {
            return Long.parseLong(value.trim()) > LARGEST_BATCH_BEFORE
                    ? MetadataVersion.ANY_LARGEST_BATCH
                    : MetadataVersion.MIN;
        } catch (NumberFormatException e) {
            return MetadataVersion.MIN;
        }
    }
}
