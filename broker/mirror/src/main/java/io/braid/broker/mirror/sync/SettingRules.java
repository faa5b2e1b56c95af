package io.braid.broker.mirror.sync;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.UnsafeValues;
import io.braid.broker.config.key.TopicDefaultKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ViewRecords;
import io.braid.controller.Limits;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Translates a source topic's settings. The topic's own settings are copied. An inherited value is copied if it differs
 * from the default here, because otherwise a promotion would change the topic's behavior, such as its retention. Pure.
 */
public final class SettingRules {
    /** The keys that refer to brokers, their disks, or the source's own topics. Their local values are left alone. */
    private static final Set<String> LOCAL = Set.of(
            TopicKeys.FOLLOWER_THROTTLED_REPLICAS.name(),
            "leader.replication.throttled.replicas",
            TopicKeys.REMOTE_STORAGE_ENABLE.name(),
            TopicKeys.LOCAL_RETENTION_MS.name(),
            TopicKeys.LOCAL_RETENTION_BYTES.name(),
            TopicImage.VIEW_OF,
            ViewImage.REORDERING,
            ViewRecords.KEY);

    /** The key that Kafka 3.6 replaced with separate limits for earlier and later timestamps. */
    private static final String TIMESTAMP_DIFFERENCE = "message.timestamp.difference.max.ms";

    private static final List<ConfigKey<Long>> TIMESTAMP_LIMITS =
            List.of(TopicKeys.TIMESTAMP_BEFORE_MAX_MS, TopicKeys.TIMESTAMP_AFTER_MAX_MS);

    static final String TIERING_IS_LOCAL =
            "each cluster configures its own tiering; enable it here, or all records stay on local disks";

    private static final String UNLIMITED = Long.toString(Long.MAX_VALUE);

    /** The settings of a new topic whose source settings are unknown. They delete nothing after a promotion. */
    static final Configs KEEP_EVERYTHING = Configs.of(Map.of(
            TopicKeys.CLEANUP.name(), "delete",
            TopicKeys.RETENTION_MS.name(), "-1",
            TopicKeys.RETENTION_BYTES.name(), "-1"));

    /**
     * The result of a translation.
     *
     * @param settings the topic's own settings here
     * @param notes the settings that are dropped or have no effect, each with {@code key=value} as its subject
     */
    public record Translation(Configs settings, List<SyncNote> notes) {}

    private SettingRules() {}

    static boolean enablesTiering(String key, String value) {
        return key.equals(TopicKeys.REMOTE_STORAGE_ENABLE.name()) && Boolean.parseBoolean(value.trim());
    }

    /** Returns whether the link decides the key's value on a mirrored topic. */
    static boolean isManaged(String key) {
        return !LOCAL.contains(key)
                && !key.startsWith("mirror.")
                && TopicKeys.TABLE.find(key).isPresent();
    }

    /**
     * Translates the settings of one topic.
     *
     * @param defaults returns the parsed value that the topic has here if it does not set a key
     * @param replicas the topic's replication factor here
     */
    public static Translation translate(
            SourceTopic.Settings source, Function<ConfigKey<?>, Object> defaults, int replicas) {
        Map<String, String> values = new TreeMap<>(source.inherited());
        if (TopicConfigs.keepsHistory(source.own(), List.of()) || TopicConfigs.keepsHistory(values, List.of())) {
            // The feed reports the source broker's default, which does not apply to this topic.
            values.replace(TopicKeys.RETENTION_MS.name(), TopicDefaultKeys.LOG_RETENTION_MS.defaultText(), "-1");
        }
        values.putAll(source.own());
        replaceTimestampDifference(values);
        Map<String, String> settings = new TreeMap<>();
        List<SyncNote> notes = new ArrayList<>();
        values.forEach((name, value) -> {
            boolean own = source.own().containsKey(name);
            Optional<ConfigKey<?>> key = TopicKeys.TABLE.find(name);
            if (key.isEmpty() && own && !name.startsWith("mirror.")) {
                notes.add(note(name, value, "not copied, because Braid does not have this setting"));
            }
            if (enablesTiering(name, value) && !(boolean) defaults.apply(TopicKeys.REMOTE_STORAGE_ENABLE)) {
                notes.add(note(name, value, "not copied, because " + TIERING_IS_LOCAL));
            }
            if (!isManaged(name) || !(own || isInheritable(key.get()))) {
                return;
            }
            Optional<String> problem = problem(key.get(), value, replicas);
            if (problem.isPresent()) {
                notes.add(note(name, value, "not copied, because the value " + problem.get()));
            } else if (own || overridesDefault(key.get(), value, defaults.apply(key.get()))) {
                settings.put(name, value);
                key.get().ignored().ifPresent(why -> notes.add(note(name, value, "copied, but has no effect. " + why)));
            }
        });
        return new Translation(Configs.of(settings), List.copyOf(notes));
    }

    /** Returns the note for a topic whose settings the source does not reveal. */
    public static SyncNote unreadableNote(String topic) {
        return new SyncNote(
                SyncNote.Kind.SETTING,
                "of topic " + topic,
                "not copied, so a new copy keeps all records; allow the link's principal DescribeConfigs on the topic at"
                        + " the source",
                "");
    }

    /** Returns the note for the copies that have fewer replicas than their source topics. */
    public static SyncNote fewerReplicasNote(int atSource, int here) {
        return new SyncNote(
                SyncNote.Kind.SETTING,
                "replication factor " + atSource,
                "lowered to " + here + " here; to keep it, run " + atSource
                        + " brokers before the link creates the copies," + " or add replicas after the promotion",
                "");
    }

    /** Returns a note if the topic is a view, which stores nothing that a link could copy. */
    public static Optional<SyncNote> viewNote(SourceTopic topic) {
        return topic.settings()
                .map(SourceTopic.Settings::own)
                .filter(own -> own.containsKey(TopicImage.VIEW_OF))
                .map(own -> new SyncNote(
                        SyncNote.Kind.TOPIC,
                        topic.name(),
                        "is a view, so its offsets differ on this cluster, and groups must restart from a time",
                        ShellWords.braid(
                                "topics create",
                                topic.name(),
                                new TreeMap<>(own)
                                        .entrySet().stream()
                                                .map(setting ->
                                                        "--config=" + setting.getKey() + "=" + setting.getValue())
                                                .toList())));
    }

    /** Applies the old key as Kafka did: to each direction that has no limit of its own. */
    private static void replaceTimestampDifference(Map<String, String> values) {
        String difference = values.remove(TIMESTAMP_DIFFERENCE);
        if (difference != null) {
            for (ConfigKey<Long> limit : TIMESTAMP_LIMITS) {
                values.merge(limit.name(), difference, (own, old) -> own.equals(UNLIMITED) ? old : own);
            }
        }
    }

    /** Returns whether an inherited value matters here. The size of the source's files does not. */
    private static boolean isInheritable(ConfigKey<?> key) {
        return key.ignored().isEmpty() && !key.equals(TopicKeys.SEGMENT_BYTES);
    }

    private static Optional<String> problem(ConfigKey<?> key, String value, int replicas) {
        if (value.length() > Limits.MAX_CONFIG_VALUE) {
            return Optional.of("is too long");
        }
        Optional<String> invalid = key.check(value)
                .map(ConfigProblem::reason)
                .or(() -> UnsafeValues.check(key.name(), value)
                        .map(unsafe -> "promises a protection that Braid does not give"));
        if (invalid.isEmpty()
                && key.equals(TopicKeys.MIN_INSYNC_REPLICAS)
                && TopicKeys.MIN_INSYNC_REPLICAS.type().parse(value) > replicas) {
            return Optional.of("exceeds the replication factor " + replicas + " here and would block writes");
        }
        return invalid;
    }

    private static boolean overridesDefault(ConfigKey<?> key, String value, Object here) {
        Object parsed = key.type().parse(value);
        // A source with fewer replicas must not weaken this cluster's durability.
        return key.equals(TopicKeys.MIN_INSYNC_REPLICAS) ? (int) parsed > (int) here : !parsed.equals(here);
    }

    private static SyncNote note(String key, String value, String message) {
        return new SyncNote(SyncNote.Kind.SETTING, key + "=" + value, message, "");
    }
}
