package io.braid.broker.mirror.sync;

import io.braid.broker.config.DynamicConfigs;
import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.key.TopicKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.mirror.source.CopyFault;
import io.braid.broker.mirror.sync.SyncNote.Kind;
import io.braid.broker.topic.TopicDefaults;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.MirrorChange;
import io.braid.controller.MirrorChange.PartitionFault;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import io.braid.image.link.TopicMirror;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/**
 * Compares source topics with the local metadata, and returns the commands that bring the copies in line. Pure.
 *
 * <p>A copy has at least the source's replication factor, as far as the brokers allow, and keeps all records if the
 * source's settings are unreadable. A copy of a Braid topic uses the same class of pool, so that the same views can
 * cover it.
 *
 * @param randomIds provides the ids of topics whose source has none
 */
public record TopicDiscovery(
        int nodeId, TopicConfigs configs, TopicDefaults defaults, PoolPolicy policy, Supplier<Uuid> randomIds) {
    private static final int DEFAULT_REPLICAS = 3;
    private static final String DELETED = CopyFault.DELETED.label();
    private static final String RECREATED = CopyFault.RECREATED.label();

    /** A command, with the topic of each item of its result. */
    public record Step(Command command, List<String> topics) {}

    /** Returns whether a source topic with this id is the one that the local topic was copied from, as far as ids tell. */
    static boolean isSourceOf(Uuid sourceId, TopicImage copy) {
        TopicMirror mirror = copy.mirror().orElseThrow();
        return !hasIds(sourceId, mirror) || mirror.translate(sourceId).equals(copy.id());
    }

    private static boolean hasIds(Uuid sourceId, TopicMirror mirror) {
        return !sourceId.equals(Uuid.ZERO_UUID) && !mirror.idMask().equals(Uuid.ZERO_UUID);
    }

    /** Returns the commands for a page of topics; none if their copies are up to date. */
    public List<Step> plan(ClusterImage image, MirrorLink link, List<SourceTopic> topics, Consumer<SyncNote> notes) {
        Page page = new Page(image, link, notes);
        topics.forEach(topic -> topic.viewOf().ifPresent(page.viewedPrefixes::add));
        Set<String> seen = new HashSet<>();
        for (SourceTopic topic : topics) {
            if (link.selects(topic.name()) && seen.add(topic.name())) {
                page.compare(topic);
            }
        }
        return page.steps();
    }

    /** The inputs of a translation, which most topics of a page share. */
    private record SettingsKey(SourceTopic.Settings source, Configs ruled, int replicas) {}

    private final class Page {
        private final ClusterImage image;
        private final MirrorLink link;
        private final Consumer<SyncNote> notes;
        private final DynamicConfigs dynamic;
        private final int usableBrokers;
        private final Map<SettingsKey, Configs> translated = new HashMap<>();
        private final List<NewTopic> withIds = new ArrayList<>();
        private final List<NewTopic> views = new ArrayList<>();
        private final List<NewTopic> withoutIds = new ArrayList<>();
        private final List<Command.NewPartitions> grown = new ArrayList<>();
        private final List<ConfigChange> altered = new ArrayList<>();
        private final List<PartitionFault> faults = new ArrayList<>();

        /** The prefixes of the source's views in this page, because only a current feed reports {@link SourceTopic#viewable}. */
        private final List<String> viewedPrefixes = new ArrayList<>();

        Page(ClusterImage image, MirrorLink link, Consumer<SyncNote> notes) {
            this.image = image;
            this.link = link;
            this.notes = notes;
            this.dynamic = DynamicConfigs.of(image, nodeId);
            this.usableBrokers = (int) image.brokers().stream()
                    .filter(broker -> !broker.cordoned())
                    .count();
        }

        void compare(SourceTopic source) {
            TopicImage local = image.topic(source.name()).orElse(null);
            Optional<SyncNote> view = SettingRules.viewNote(source);
            if (view.isPresent() && (local == null || local.isView())) {
                if (local != null && !source.viewOf().equals(local.asView().map(ViewImage::prefix))) {
                    gap(
                            source,
                            "not copied, because a local view of another prefix has the same name; delete the local view");
                } else if (local != null || createView(source)) {
                    note(source, "is a view, whose offsets differ here; reset its groups to a time after a failover");
                } else {
                    notes.accept(view.get().asGap());
                }
            } else if (local == null) {
                if (source.exists() && fits(source)) {
                    create(source);
                }
            } else if (link.mirrors(local)) {
                if (checkIdentity(source, local)) {
                    // The controller rejects a change to a stopped topic, which returns its promotion to waiting.
                    update(source, local);
                }
            } else if (source.exists() && !link.created(local)) {
                gap(source, "not copied, because a local topic has the same name; to copy it, delete the local topic");
            }
        }

        /** Returns false if the view would cover topics that the link does not copy, or is invalid here. */
        private boolean createView(SourceTopic source) {
            Map<String, String> own = source.settings().orElseThrow().own();
            if (!link.matches(own.get(TopicImage.VIEW_OF))
                    || !Topic.isValid(source.name())
                    || !configs.check(own, own, dynamic).isEmpty()) {
                return false;
            }
            views.add(
                    NewTopic.of(CreationStamps.blank(randomIds.get()), source.name(), 1, NewTopic.DEFAULT_COUNT, own));
            return true;
        }

        private boolean fits(SourceTopic source) {
            if (!Topic.isValid(source.name()) || source.name().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
                gap(source, "not copied, because its name is invalid or reserved");
                return false;
            }
            if (source.partitionCount() > defaults.maxPartitions()) {
                gap(
                        source,
                        "has " + source.partitionCount() + " partitions, but max.topic.partitions is "
                                + defaults.maxPartitions() + "; raise that setting");
                return false;
            }
            return true;
        }

        private void create(SourceTopic source) {
            int factor = defaults.under(image.prefixRules(), source.name()).replicationFactor();
            int replicas = factor == TopicDefaults.CLUSTER_DEFAULT
                    ? Math.min(DEFAULT_REPLICAS, image.brokers().size())
                    : factor;
            int possible = Math.min(source.replicas(), usableBrokers);
            if (possible > replicas) {
                factor = possible;
                replicas = possible;
            }
            Configs own = settings(source, replicas).orElse(SettingRules.KEEP_EVERYTHING);
            boolean compacted =
                    configs.effective(TopicKeys.CLEANUP, image.prefixRules().settings(source.name(), own), dynamic)
                                    .contains("compact")
                            && !needsViewablePool(source);
            boolean hasId = !source.id().equals(Uuid.ZERO_UUID);
            (hasId ? withIds : withoutIds)
                    .add(new NewTopic(
                            hasId ? source.id() : randomIds.get(),
                            source.name(),
                            source.partitionCount(),
                            factor,
                            false,
                            compacted,
                            own));
        }

        /** A rule can compact a topic under a view, and views cannot cover the pool of the topics created as compacted. */
        private boolean needsViewablePool(SourceTopic source) {
            return source.viewable()
                    || viewedPrefixes.stream().anyMatch(source.name()::startsWith)
                    || image.viewCovering(source.name()).isPresent();
        }

        /**
         * Stops a copy whose source topic was deleted or replaced. A source broker with stale metadata, or a revoked
         * permission, gives the same impression, so the copy resumes if the topic reappears with its id.
         */
        private boolean checkIdentity(SourceTopic source, TopicImage local) {
            TopicMirror mirror = local.mirror().orElseThrow();
            String fault = mirror.fault(TopicMirror.Fault.ALL_PARTITIONS).orElse("");
            boolean same = source.exists() && isSourceOf(source.id(), local);
            if (same && hasIds(source.id(), mirror) && local.isOrphanedCopy()) {
                setFault(local, "");
            } else if (!same) {
                note(
                        source,
                        source.exists()
                                ? "was recreated at the source; to copy the new topic, delete the local copy"
                                : "was deleted at the source, or the link may no longer describe it; promote the local"
                                        + " copy with --force, or delete it");
                if (fault.isEmpty() && !mirror.idMask().equals(Uuid.ZERO_UUID)) {
                    setFault(local, source.exists() ? RECREATED : DELETED);
                }
            }
            return same;
        }

        private void setFault(TopicImage local, String reason) {
            faults.add(new PartitionFault(local.id(), TopicMirror.Fault.ALL_PARTITIONS, reason));
        }

        private void update(SourceTopic source, TopicImage local) {
            if (source.partitionCount() > local.partitionCount() && fits(source)) {
                grown.add(new Command.NewPartitions(source.name(), source.partitionCount()));
            }
            int replicas =
                    image.pool(image.shardOf(local, 0).poolId()).orElseThrow().replicationFactor();
            settings(source, replicas).ifPresent(wanted -> {
                List<Operation> operations = new ArrayList<>();
                wanted.forEach((key, value) -> {
                    if (!value.equals(local.configs().get(key))) {
                        operations.add(Operation.set(key, value));
                    }
                });
                local.configs().keySet().stream()
                        .filter(key -> !wanted.containsKey(key) && SettingRules.isManaged(key))
                        .forEach(key -> operations.add(Operation.delete(key)));
                if (!operations.isEmpty()) {
                    altered.add(new ConfigChange(ConfigResourceType.TOPIC, source.name(), false, operations));
                }
            });
        }

        private Optional<Configs> settings(SourceTopic source, int replicas) {
            if (replicas < source.replicas()) {
                notes.accept(SettingRules.fewerReplicasNote(source.replicas(), replicas));
            }
            if (source.settings().isEmpty()) {
                notes.accept(SettingRules.unreadableNote(source.name()));
            }
            Configs ruled = image.prefixRules().settings(source.name(), Configs.EMPTY);
            return source.settings()
                    .map(settings ->
                            translated.computeIfAbsent(new SettingsKey(settings, ruled, replicas), this::translate));
        }

        private Configs translate(SettingsKey inputs) {
            Function<ConfigKey<?>, Object> here = key -> configs.effective(key, inputs.ruled(), dynamic);
            SettingRules.Translation result = SettingRules.translate(inputs.source(), here, inputs.replicas());
            result.notes().forEach(notes);
            return result.settings();
        }

        private void note(SourceTopic source, String message) {
            notes.accept(new SyncNote(Kind.TOPIC, source.name(), message, ""));
        }

        private void gap(SourceTopic source, String message) {
            notes.accept(new SyncNote(Kind.TOPIC, source.name(), message, "").asGap());
        }

        List<Step> steps() {
            List<Step> steps = new ArrayList<>();
            add(steps, withIds, NewTopic::name, creation(withIds, true));
            add(steps, withoutIds, NewTopic::name, creation(withoutIds, false));
            add(steps, views, NewTopic::name, sync(new Command.CreateTopics(views, policy, false)));
            add(steps, grown, Command.NewPartitions::topic, sync(new Command.CreatePartitions(grown, false)));
            add(steps, altered, ConfigChange::resourceName, sync(new Command.AlterConfigs(altered, false)));
            if (!faults.isEmpty()) {
                steps.add(new Step(new Command.Mirror(link.id(), new MirrorChange.SetFaults(faults)), List.of()));
            }
            return steps;
        }

        private MirrorChange creation(List<NewTopic> topics, boolean sourceIds) {
            return new MirrorChange.CreateMirroredTopics(new Command.CreateTopics(topics, policy, false), sourceIds);
        }

        private MirrorChange sync(Command command) {
            return new MirrorChange.Sync(command);
        }

        private <T> void add(List<Step> steps, List<T> items, Function<T, String> name, MirrorChange change) {
            if (!items.isEmpty()) {
                steps.add(new Step(
                        new Command.Mirror(link.id(), change),
                        items.stream().map(name).toList()));
            }
        }
    }
}
