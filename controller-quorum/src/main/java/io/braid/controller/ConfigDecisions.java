package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MetadataRecord;
import io.braid.image.RetentionPause;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.config.DeadLetterOwner;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/** Decides config changes. The broker validates keys and values beforehand. */
final class ConfigDecisions {
    /** About the size of the maximum number of keys with the longest topic names, so more short names enlarge no record. */
    private static final int MAX_SUBSCRIPTION_BYTES = 300_000;

    private ConfigDecisions() {}

    static Decision alter(Command.AlterConfigs command, ClusterImage image) {
        return alter(command, image, (topic, configs) -> MirrorDecisions.rejectIfOverwritten(topic, configs, image));
    }

    /** Decides the command, except for the topics whose new configs {@code guard} rejects. */
    static Decision alter(
            Command.AlterConfigs command,
            ClusterImage image,
            BiFunction<TopicImage, Map<String, String>, Optional<Item>> guard) {
        List<MetadataRecord> records = new ArrayList<>();
        List<Item> items = new ArrayList<>();
        Set<String> seen = new HashSet<>();
        for (ConfigChange change : command.changes()) {
            String name = change.resourceName();
            if (!seen.add(change.resourceType() + ":" + name)) {
                items.add(Item.failed(name, Errors.INVALID_REQUEST, "the request names the resource more than once"));
                continue;
            }
            boolean ofTopic = change.is(ConfigResourceType.TOPIC);
            Optional<TopicImage> topic = ofTopic ? image.topic(name) : Optional.empty();
            if (ofTopic && topic.isEmpty()) {
                items.add(Item.failed(
                        name, Errors.UNKNOWN_TOPIC_OR_PARTITION, "The topic '" + name + "' does not exist."));
                continue;
            }
            Map<String, String> before = image.config(change.resourceType(), name);
            Map<String, String> after = new TreeMap<>(change.replaceAll() ? Map.of() : before);
            if (ofTopic && before.containsKey(TopicImage.KEY_HISTORY)) {
                // A tool that replaces all configs does not know this one, and must not start to delete histories.
                after.put(TopicImage.KEY_HISTORY, before.get(TopicImage.KEY_HISTORY));
            }
            Optional<String> problem = applyAll(change.operations(), after)
                    .or(() -> checkSize(change, after, image))
                    .or(() -> checkAppended(change, after, image))
                    .or(() -> topic.flatMap(changed -> checkViews(changed, after, image)))
                    .or(() -> topic.filter(changed -> !changed.isMirrored())
                            .flatMap(changed -> StreamSettings.firstDifference(before, after))
                            .map(key -> key + " can be set only when a topic is created; keep its value"))
                    .or(() -> topic.flatMap(changed -> PlacementEpochs.check(changed, after)));
            if (problem.isPresent()) {
                items.add(Item.failed(name, Errors.INVALID_CONFIG, problem.get()));
                continue;
            }
            topic.ifPresent(changed -> PlacementEpochs.update(changed, after, image.metadataVersion()));
            if (ofTopic
                    && ReplayRule.PAUSE_OWNERS.appliesAt(image.metadataVersion())
                    && names(change, RetentionPause.TOPIC_KEY)
                    && !names(change, RetentionPause.OWNER_KEY)) {
                RetentionPause.onAltered(after);
            }
            topic.ifPresent(changed -> after.compute(
                    CreationStamps.CONFIG, (key, value) -> changed.configs().get(key)));
            Optional<Item> rejected = topic.flatMap(changed -> guard.apply(changed, after));
            if (rejected.isPresent()) {
                items.add(rejected.get());
                continue;
            }
            CredentialRevocation.apply(change, image, after, records);
            if (change.is(ConfigResourceType.GROUP)
                    && DeadLetterOwner.topicIn(after).isEmpty()) {
                after.remove(DeadLetterOwner.KEY);
            }
            if (!after.equals(before)) {
                Configs configs = Configs.of(after);
                records.add(
                        ofTopic
                                ? new MetadataRecord.TopicConfigsChanged(
                                        topic.get().id(), configs)
                                : new MetadataRecord.ConfigsChanged(change.resourceType(), name, configs));
            }
            items.add(Item.done(name, topic.map(TopicImage::id).orElse(Uuid.ZERO_UUID)));
        }
        return new Decision(records, CommandResult.of(items));
    }

    private static boolean names(ConfigChange change, String key) {
        return change.operations().stream()
                .anyMatch(operation -> operation.key().equals(key));
    }

    private static Optional<String> checkAppended(ConfigChange change, Map<String, String> after, ClusterImage image) {
        return change.operations().stream()
                .filter(operation -> ReplayRule.BOUNDED_APPENDS.appliesAt(image.metadataVersion())
                        && operation.kind() == ConfigChange.Kind.APPEND)
                .map(ConfigChange.Operation::key)
                .filter(key -> Utils.utf8Length(after.get(key)) > Limits.MAX_CONFIG_VALUE)
                .findFirst()
                .map(key -> "the value of " + key + " would be longer than " + Limits.MAX_CONFIG_VALUE + " bytes");
    }

    /** Rejects a change to a view's prefix, and rejects enabling compaction on a topic that a view covers. */
    private static Optional<String> checkViews(TopicImage topic, Map<String, String> after, ClusterImage image) {
        if (!Objects.equals(topic.configs().get(TopicImage.VIEW_OF), after.get(TopicImage.VIEW_OF))) {
            return Optional.of(TopicImage.VIEW_OF + " can be set only when a topic is created");
        }
        boolean begins = compacts(after)
                && !compacts(topic.configs())
                && !(topic.isMirrored() && MirrorDecisions.mayInheritCompaction(topic, image));
        return !topic.storesUserRecords() || !begins
                ? Optional.empty()
                : image.viewCovering(topic.name()).map(ConfigDecisions::compactionConflict);
    }

    /** Returns whether these topic-level configs enable compaction. */
    static boolean compacts(Map<String, String> configs) {
        return configs.getOrDefault("cleanup.policy", "").contains("compact");
    }

    /** Returns the error message for a compacted topic that a view would cover. */
    static String compactionConflict(ViewImage view) {
        return "the view " + view.name() + " covers topics that start with " + view.prefix()
                + ", and cannot include compacted topics";
    }

    /** Applies the operations and returns the first problem, if any. */
    private static Optional<String> applyAll(List<ConfigChange.Operation> operations, Map<String, String> configs) {
        Set<String> keys = new HashSet<>();
        for (ConfigChange.Operation operation : operations) {
            String key = operation.key();
            if (!keys.add(key)) {
                return Optional.of("more than one operation on " + key);
            }
            if (key.isEmpty() || operation.value().length() > Limits.MAX_CONFIG_VALUE) {
                return Optional.of("the value of '" + key + "' is too long, or the key is empty");
            }
            switch (operation.kind()) {
                case SET -> configs.put(key, operation.value());
                case DELETE -> configs.remove(key);
                case APPEND -> configs.put(key, appended(configs.getOrDefault(key, operation.inherited()), operation));
                case SUBTRACT ->
                    configs.put(key, subtracted(configs.getOrDefault(key, operation.inherited()), operation));
            }
        }
        return Optional.empty();
    }

    private static Optional<String> checkSize(ConfigChange change, Map<String, String> configs, ClusterImage image) {
        boolean smallSubscriptions = change.is(ConfigResourceType.QUEUE_SUBSCRIPTIONS)
                && ReplayRule.GROUP_STARTS.appliesAt(image.metadataVersion())
                && configs.entrySet().stream()
                                .mapToLong(entry -> entry.getKey().length()
                                        + entry.getValue().length())
                                .sum()
                        <= MAX_SUBSCRIPTION_BYTES;
        return configs.size() > Limits.MAX_CONFIG_KEYS && !smallSubscriptions
                ? Optional.of("more than " + Limits.MAX_CONFIG_KEYS + " keys")
                : Optional.empty();
    }

    private static String appended(String list, ConfigChange.Operation operation) {
        Set<String> parts = parts(list);
        parts.addAll(parts(operation.value()));
        return String.join(",", parts);
    }

    private static String subtracted(String list, ConfigChange.Operation operation) {
        Set<String> parts = parts(list);
        parts.removeAll(parts(operation.value()));
        return String.join(",", parts);
    }

    private static Set<String> parts(String list) {
        Set<String> parts = new LinkedHashSet<>(Arrays.asList(list.split(",")));
        parts.remove("");
        return parts;
    }
}
