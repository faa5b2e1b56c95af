package io.braid.broker.mirror.sync;

import io.braid.broker.config.RuleName;
import io.braid.broker.config.UnsafeValues;
import io.braid.broker.config.key.RuleKeys;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.handler.CommandItems;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.link.TopicMirror;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;

/**
 * Copies the prefix rules of a Braid source that lie within a link's prefixes. A rule changes here only while the link
 * mirrors every local topic under it, so that it cannot shorten the retention of a local or promoted topic. The mirrored
 * topics get the source's settings either way. Owned by the sync thread; blocks.
 */
final class RuleSync {
    private static final Set<String> REPLICA_COUNTS =
            Set.of(RuleKeys.REPLICAS.name(), TopicKeys.MIN_INSYNC_REPLICAS.name());

    private final LocalLink local;
    private final Claims claims;
    private SyncNotes notes = new SyncNotes();

    RuleSync(LocalLink local) {
        this.local = local;
        this.claims = new Claims(local.id(), "rule");
    }

    SyncNotes notes() {
        return notes;
    }

    /** Brings the local rules in line with all of the source's, given by prefix. */
    void run(Map<String, Map<String, String>> source) {
        SyncNotes found = new SyncNotes();
        ClusterImage image = local.image();
        MirrorLink link = local.in(image);
        SortedMap<String, Configs> claimed = claims.in(image);
        SortedSet<String> prefixes = new TreeSet<>(source.keySet());
        prefixes.addAll(claimed.keySet());
        List<ConfigChange> changes = new ArrayList<>();
        for (String prefix : prefixes) {
            Map<String, String> claim = claimed.getOrDefault(prefix, Configs.EMPTY);
            Map<String, String> here = new TreeMap<>(image.config(ConfigResourceType.PREFIX_RULE, prefix));
            Map<String, String> tiering = localTiering(here, claim);
            Map<String, String> offered = new TreeMap<>(source.getOrDefault(prefix, Map.of()));
            offered.keySet().removeAll(tiering.keySet());
            here.keySet().removeAll(tiering.keySet());
            Map<String, String> wanted = copyable(image, prefix, offered, found);
            if (wanted.equals(here) || link.promoted().contains(prefix)) {
                continue;
            }
            Optional<String> obstacle = here.isEmpty() || withoutTiering(here).equals(withoutTiering(claim))
                    ? obstacle(image, link, prefix)
                    : Optional.of("the rule was set on this cluster");
            if (obstacle.isEmpty()) {
                List<Operation> operations = Stream.concat(wanted.entrySet().stream(), tiering.entrySet().stream())
                        .map(setting -> Operation.set(setting.getKey(), setting.getValue()))
                        .toList();
                changes.add(claims.set(prefix, wanted));
                changes.add(new ConfigChange(ConfigResourceType.PREFIX_RULE, prefix, true, operations));
            } else if (!wanted.isEmpty()) {
                found.add(
                        Kind.SETTING,
                        RuleName.of(prefix),
                        "the rule is not copied, because " + obstacle.get(),
                        command(prefix, wanted));
            }
        }
        for (Command command : Claims.commands(changes)) {
            CommandItems.of(local.sync(command), 1).stream()
                    .filter(item -> !item.ok())
                    .forEach(item -> found.add(
                            Kind.SETTING,
                            "rules",
                            "a rule was rejected here: "
                                    + CommandItems.errorOf(item).message(),
                            ""));
        }
        notes = found;
    }

    /** Returns the tiering settings that an operator has added to a rule here. The link leaves them alone. */
    private static Map<String, String> localTiering(Map<String, String> rule, Map<String, String> claim) {
        Map<String, String> tiering = new TreeMap<>(rule);
        tiering.keySet().retainAll(TopicMirror.TIERING_KEYS);
        tiering.entrySet().removeAll(claim.entrySet());
        return tiering;
    }

    private static Map<String, String> withoutTiering(Map<String, String> rule) {
        Map<String, String> rest = new TreeMap<>(rule);
        rest.keySet().removeAll(TopicMirror.TIERING_KEYS);
        return rest;
    }

    private static Optional<String> obstacle(ClusterImage image, MirrorLink link, String prefix) {
        if (!link.matches(prefix)) {
            return Optional.of("it also covers topics outside the link's prefixes");
        }
        return image.firstTopicWithShape(prefix, topic -> topic.storesUserRecords() && !link.mirrors(topic))
                .map(topic -> "it would also change the local topic " + topic.name());
    }

    /** Returns the settings of a rule that are valid on this cluster. */
    private static Map<String, String> copyable(
            ClusterImage image, String prefix, Map<String, String> settings, SyncNotes found) {
        Map<String, String> valid = new TreeMap<>();
        settings.forEach((key, value) -> problem(image, prefix, key, value)
                .ifPresentOrElse(
                        reason -> found.add(
                                Kind.SETTING,
                                RuleName.of(prefix) + " " + key + "=" + value,
                                "not copied: " + reason,
                                ""),
                        () -> valid.put(key, value)));
        return valid;
    }

    private static Optional<String> problem(ClusterImage image, String prefix, String key, String value) {
        if (!Topic.isValid(prefix + "x") && !Topic.isValid(prefix)) {
            return Optional.of("the prefix is invalid");
        }
        if (prefix.isEmpty() || key.startsWith("view.")) {
            return Optional.of("a rule cannot have this setting");
        }
        if (SettingRules.enablesTiering(key, value)) {
            return Optional.of(SettingRules.TIERING_IS_LOCAL);
        }
        Optional<String> invalid = RuleKeys.check(key, value)
                .or(() -> UnsafeValues.check(key, value))
                .map(ConfigProblem::message);
        if (invalid.isEmpty()
                && REPLICA_COUNTS.contains(key)
                && Long.parseLong(value.trim()) > image.brokers().size()) {
            return Optional.of("this cluster has too few brokers");
        }
        return invalid;
    }

    private static String command(String prefix, Map<String, String> settings) {
        List<String> words = new ArrayList<>(prefix.startsWith("-") ? List.of("--", prefix) : List.of(prefix));
        settings.forEach((key, value) -> words.add(key + "=" + value));
        return "braid rules set " + ShellWords.join(words);
    }
}
