package io.braid.controller;

import io.braid.controller.CommandResult.Item;
import io.braid.image.ClusterImage;
import io.braid.image.Footprint;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.MirrorLinkChanged;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.config.TopicScopes;
import io.braid.image.link.Promotion;
import io.braid.image.link.TopicMirror;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Decides changes to mirror links and their topics. The broker validates the source's settings beforehand. */
public final class MirrorDecisions {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._-]{0,249}");

    private MirrorDecisions() {}

    static Decision decide(Command.Mirror command, ClusterImage image, long index) {
        MirrorChange change = command.change();
        if (change instanceof MirrorChange.CreateLink create) {
            return create(command.linkId(), create, image);
        }
        Optional<MirrorLink> found = image.mirrorLink(command.linkId());
        if (found.isEmpty()) {
            return Decision.rejected(Errors.RESOURCE_NOT_FOUND, "the mirror link does not exist");
        }
        MirrorLink link = found.get();
        if (change instanceof MirrorChange.AlterLink alter) {
            return alter(link, alter, image);
        }
        if (change instanceof MirrorChange.DeleteLink) {
            return delete(link, image);
        }
        if (change instanceof MirrorChange.CreateMirroredTopics create) {
            return new TopicCreation(create.create(), image).decideFor(link, create.sourceIds());
        }
        if (change instanceof MirrorChange.Sync sync) {
            return sync(link, sync.command(), image, index);
        }
        if (change instanceof MirrorChange.DeleteOrphans delete) {
            return deleteOrphans(link, delete, image);
        }
        if (change instanceof MirrorChange.SetFaults set) {
            return setFaults(link, set, image);
        }
        return new PromotionDecisions(link, image).decide(change, index);
    }

    private static Decision create(Uuid id, MirrorChange.CreateLink create, ClusterImage image) {
        if (!NAME.matcher(create.name()).matches()) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST,
                    "the name of the mirror link is invalid; use up to 64 letters, digits, '.', '_' and '-', and start"
                            + " with a letter or digit");
        }
        if (image.mirrorLink(create.name()).isPresent() || image.mirrorLink(id).isPresent()) {
            return Decision.rejected(
                    Errors.DUPLICATE_RESOURCE,
                    "the mirror link " + create.name() + " already exists; to change it, run braid mirror alter");
        }
        if (image.mirrorLinks().size() >= Limits.MAX_MIRROR_LINKS) {
            return Decision.rejected(
                    Errors.POLICY_VIOLATION,
                    "a cluster can have at most " + Limits.MAX_MIRROR_LINKS + " mirror links; delete one first");
        }
        if (create.source().clusterId().equals(image.clusterId())) {
            return Decision.rejected(
                    Errors.INVALID_REQUEST,
                    "the source has this cluster's id, " + image.clusterId() + "; give the address of another cluster");
        }
        return store(
                MirrorLink.of(id, create.name(), create.source(), create.prefixes(), create.bytesPerSecond()), image);
    }

    private static Decision alter(MirrorLink old, MirrorChange.AlterLink alter, ClusterImage image) {
        MirrorLink link = old.with(
                alter.source().orElse(old.source()),
                alter.prefixes().orElse(old.prefixes()),
                alter.bytesPerSecond().orElse(old.bytesPerSecond()),
                alter.paused().orElse(old.paused()));
        if (!link.source().clusterId().equals(old.source().clusterId())) {
            return Decision.rejected(
                    Errors.INCONSISTENT_CLUSTER_ID,
                    "the new address belongs to the cluster " + link.source().clusterId()
                            + ", but the link copies from " + old.source().clusterId()
                            + "; create another link for that cluster");
        }
        TopicScopes kept = new TopicScopes(link.scopes());
        for (TopicScope scope : old.scopes()) {
            Optional<TopicImage> dropped = kept.contains(scope)
                    ? Optional.empty()
                    : image.topicsWithPrefix(scope.name()).stream()
                            .filter(topic -> old.mirrors(topic) && !kept.contains(topic.name()))
                            .findFirst();
            if (dropped.isPresent()) {
                return Decision.rejected(
                        Errors.INVALID_REQUEST,
                        "the new prefixes exclude the mirrored topic "
                                + dropped.get().name() + "; keep its prefix, or promote the topic first");
            }
        }
        return link.equals(old) ? Decision.UNCHANGED : store(link, image);
    }

    private static Decision store(MirrorLink link, ClusterImage image) {
        return problem(link, image)
                .map(problem -> Decision.rejected(Errors.INVALID_REQUEST, problem))
                .orElseGet(() -> Decision.done(List.of(new MirrorLinkChanged(link))));
    }

    private static Optional<String> problem(MirrorLink link, ClusterImage image) {
        if (link.bytesPerSecond() < 0) {
            return Optional.of("the rate limit is negative; use 0 for no limit");
        }
        if (link.prefixes().size() > Limits.MAX_MIRROR_PREFIXES) {
            return Optional.of("a mirror link can have at most " + Limits.MAX_MIRROR_PREFIXES
                    + " prefixes; use fewer and shorter ones");
        }
        if (!link.prefixes().stream().allMatch(MirrorDecisions::isPrefix)) {
            return Optional.of("a prefix cannot match any topic name; use up to 249 letters, digits, '.', '_' and '-',"
                    + " without wildcards");
        }
        if (Footprint.of(link.source()) > Limits.MAX_MIRROR_SOURCE_BYTES) {
            return Optional.of("the source's addresses and settings exceed " + Limits.MAX_MIRROR_SOURCE_BYTES
                    + " bytes; keep only the source's CA in the trust store");
        }
        return image.mirrorLinks().stream()
                .filter(other -> !other.id().equals(link.id()))
                .flatMap(other -> overlap(link, other).stream())
                .findFirst();
    }

    static boolean isPrefix(String prefix) {
        return PREFIX.matcher(prefix).matches();
    }

    private static Optional<String> overlap(MirrorLink link, MirrorLink other) {
        for (TopicScope mine : link.scopes()) {
            for (TopicScope theirs : other.scopes()) {
                TopicScope shared = mine.contains(theirs) ? theirs : mine;
                if (mine.overlaps(theirs)
                        && !link.promoted().contains(shared)
                        && !other.promoted().contains(shared)) {
                    return Optional.of("the mirror link " + other.name() + " already copies " + shared.describe()
                            + "; choose prefixes that do not overlap");
                }
            }
        }
        return Optional.empty();
    }

    private static Decision delete(MirrorLink link, ClusterImage image) {
        return image.firstTopicWithShape("", link::mirrors)
                .map(topic -> Decision.rejected(
                        Errors.POLICY_VIOLATION,
                        "the link still mirrors topics, such as " + topic.name() + "; to keep them, run braid mirror"
                                + " promote " + link.name() + "; to discard them, pause the link and delete them"))
                .orElseGet(() -> Decision.done(List.of(new MetadataRecord.MirrorLinkDeleted(link.id()))));
    }

    private static Decision sync(MirrorLink link, Command command, ClusterImage image, long index) {
        if (link.paused() || link.finished()) {
            return Decision.rejected(
                    Errors.POLICY_VIOLATION, "the mirror link " + link.name() + " is paused or fully promoted");
        }
        Function<TopicImage, Optional<Item>> guard =
                topic -> link.mirrors(topic) && link.stateOf(topic).acceptsCopies()
                        ? Optional.empty()
                        : Optional.of(Item.failed(topic, Errors.POLICY_VIOLATION, notCopied(link, topic.name())));
        if (command instanceof Command.CreatePartitions grow) {
            return TopicDecisions.grow(grow, image, guard);
        }
        if (command instanceof Command.AlterConfigs alter) {
            return ConfigDecisions.alter(alter, image, (topic, configs) -> guard.apply(topic));
        }
        return Decisions.decideAlone(command, image, index);
    }

    /** Returns whether a link may create a topic now. */
    static boolean mayCreate(MirrorLink link, NewTopic topic) {
        return !link.paused()
                && link.selects(topic.name())
                && !topic.internal()
                && !topic.configs().containsKey(TopicImage.VIEW_OF)
                && isCopying(link, topic.name());
    }

    private static boolean isCopying(MirrorLink link, String topic) {
        return link.promotionOf(topic)
                .map(promotion -> promotion.phase() == Promotion.Phase.WAITING)
                .orElse(true);
    }

    static String notCopied(MirrorLink link, String topic) {
        return "the mirror link " + link.name() + " does not currently copy the topic " + topic;
    }

    /** Rejects a client's change to a mirrored topic. */
    static Optional<Item> rejectIfMirrored(TopicImage topic) {
        return topic.mirror()
                .filter(mirror -> topic.isMirrored())
                .map(mirror -> Item.failed(topic, Errors.POLICY_VIOLATION, mirror.readOnlyMessage(topic.name())));
    }

    /** Rejects a client's change to the configs that a link copies, which are all except throttles and tiering. */
    static Optional<Item> rejectIfOverwritten(TopicImage topic, Map<String, String> configs, ClusterImage image) {
        boolean tiers = ReplayRule.UNATTENDED_STANDBY.appliesAt(image.metadataVersion());
        return topic.mirror()
                .filter(mirror -> topic.isMirrored())
                .filter(mirror -> Stream.concat(topic.configs().keySet().stream(), configs.keySet().stream())
                        .anyMatch(key -> !key.endsWith(".throttled.replicas")
                                && !(tiers && TopicMirror.TIERING_KEYS.contains(key))
                                && !Objects.equals(topic.configs().get(key), configs.get(key))))
                .map(mirror -> Item.failed(
                        topic,
                        Errors.POLICY_VIOLATION,
                        "the mirror link " + mirror.link() + " copies the settings of the topic " + topic.name()
                                + "; change them at the source, or first run braid mirror promote " + mirror.link()
                                + " --topic " + topic.name()));
    }

    /** Returns the records that keep links from reusing the ids of deleted topics. */
    public static List<MetadataRecord> afterDeleting(Set<Uuid> topicIds, ClusterImage image) {
        return image.mirrorLinks().stream()
                .filter(link -> topicIds.stream()
                        .anyMatch(id -> link.mirrors(image.topic(id).orElseThrow())))
                .<MetadataRecord>map(link -> new MirrorLinkChanged(link.nextGeneration()))
                .toList();
    }

    private static Decision deleteOrphans(MirrorLink link, MirrorChange.DeleteOrphans delete, ClusterImage image) {
        if (link.paused()) {
            return Decision.rejected(Errors.POLICY_VIOLATION, "the mirror link " + link.name() + " is paused");
        }
        List<MetadataRecord> records = new ArrayList<>();
        delete.topicIds().stream()
                .distinct()
                .flatMap(id -> image.topic(id).stream())
                .filter(topic -> link.mirrors(topic) && topic.isOrphanedCopy() && mayDelete(link, topic.name()))
                .forEach(topic -> records.add(new MetadataRecord.TopicDeleted(topic.id())));
        if (delete.nextGeneration()) {
            records.add(new MirrorLinkChanged(link.nextGeneration()));
        }
        return Decision.done(records);
    }

    /** An unforced promotion cannot finish with an orphan, so it also allows deletions while its topics are stopped. */
    private static boolean mayDelete(MirrorLink link, String topic) {
        return isCopying(link, topic)
                || link.promotionOf(topic)
                        .filter(promotion -> promotion.phase() == Promotion.Phase.FENCING && !promotion.forced())
                        .isPresent();
    }

    private static Decision setFaults(MirrorLink link, MirrorChange.SetFaults set, ClusterImage image) {
        Map<Uuid, List<MirrorChange.PartitionFault>> byTopic = new LinkedHashMap<>();
        for (MirrorChange.PartitionFault fault : set.faults()) {
            if (fault.reason().length() > Limits.MAX_MIRROR_FAULT_REASON) {
                return Decision.rejected(Errors.INVALID_REQUEST, "the reason of a fault is too long");
            }
            byTopic.computeIfAbsent(fault.topicId(), id -> new ArrayList<>()).add(fault);
        }
        List<MetadataRecord> records = new ArrayList<>();
        byTopic.forEach((id, faults) -> image.topic(id).filter(link::mirrors).ifPresent(topic -> {
            TopicMirror before = topic.mirror().orElseThrow();
            TopicMirror after = before.withFaults(merge(before.faults(), faults, topic.partitionCount()));
            if (!after.equals(before)) {
                records.add(new MetadataRecord.TopicMirrorChanged(id, after));
            }
        }));
        return Decision.done(records, records.size());
    }

    /** Applies changes to a topic's faults. A topic with too many stopped partitions stops entirely. */
    private static List<TopicMirror.Fault> merge(
            List<TopicMirror.Fault> before, List<MirrorChange.PartitionFault> changes, int partitionCount) {
        Map<Integer, String> reasons = new TreeMap<>();
        before.forEach(fault -> reasons.put(fault.partition(), fault.reason()));
        for (MirrorChange.PartitionFault change : changes) {
            if (change.reason().isEmpty()) {
                reasons.remove(change.partition());
            } else if (change.partition() >= TopicMirror.Fault.ALL_PARTITIONS && change.partition() < partitionCount) {
                boolean fits = reasons.size() < Limits.MAX_MIRROR_FAULTS || reasons.containsKey(change.partition());
                reasons.putIfAbsent(fits ? change.partition() : TopicMirror.Fault.ALL_PARTITIONS, change.reason());
            }
        }
        return reasons.entrySet().stream()
                .map(entry -> new TopicMirror.Fault(entry.getKey(), entry.getValue()))
                .toList();
    }

    /** Returns whether a topic's own cleanup policy may stand for a rule at its source, which does not conflict with views. */
    static boolean mayInheritCompaction(TopicImage topic, ClusterImage image) {
        return topic.mirror().isPresent() && ReplayRule.UNATTENDED_STANDBY.appliesAt(image.metadataVersion());
    }
}
