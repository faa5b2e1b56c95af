package io.braid.controller;

import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MetadataRecord;
import io.braid.image.replay.ReplayRule;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** Dispatches commands to decisions, which are pure functions of the command, the image and the Raft index. */
public final class Decisions {
    private Decisions() {}

    public static Decision decide(Command command, ClusterImage image, long index) {
        Decision elected = UncleanElections.electAfterConsent(decideAlone(command, image, index), image);
        Decision alone = UncleanElections.follow(command, elected, image);
        Decision covered = ViewShards.follow(ElectionHistory.follow(command, alone, image), image);
        return stampAdditions(QueueStateShards.follow(ViewReplicas.follow(covered, image), image), image);
    }

    /** No command both adds partitions to a topic and changes its configs. */
    private static Decision stampAdditions(Decision decision, ClusterImage image) {
        List<MetadataRecord> stamps = new ArrayList<>();
        for (MetadataRecord record : decision.records()) {
            if (record instanceof MetadataRecord.PartitionsAdded added
                    && ReplayRule.GROUP_STARTS.appliesAt(image.metadataVersion())) {
                image.topic(added.topicId())
                        .filter(topic -> !topic.internal())
                        .ifPresent(topic -> stamps.add(new MetadataRecord.TopicConfigsChanged(
                                topic.id(), CreationStamps.withAddition(topic, image))));
            }
        }
        return decision.followedBy(stamps);
    }

    static Decision decideAlone(Command command, ClusterImage image, long index) {
        if (image.clusterId().isEmpty() && !(command instanceof Command.CreateCluster)) {
            return Decision.rejected(Errors.INVALID_REQUEST, "the cluster has not been created yet");
        }
        return command.checkSender(image).orElseGet(() -> command.decide(image, index));
    }

    static Decision createCluster(Command.CreateCluster create, ClusterImage image) {
        if (!image.clusterId().isEmpty()) {
            return Decision.UNCHANGED;
        }
        if (create.clusterId().isEmpty() || create.metadataVersion() <= 0) {
            return Decision.rejected(Errors.INVALID_REQUEST, "the cluster id or metadata version is missing");
        }
        return Decision.done(List.of(new MetadataRecord.ClusterCreated(create.clusterId(), create.metadataVersion())));
    }

    static Decision raise(Command.RaiseMetadataVersion raise, ClusterImage image) {
        short level = raise.metadataVersion();
        if (level == image.metadataVersion()) {
            return Decision.done(List.of(), level);
        }
        String problem = level < image.metadataVersion()
                ? "the level is already " + image.metadataVersion() + " and cannot be lowered"
                : BrokerDecisions.unsupportedBy(level, image);
        return problem.isEmpty()
                ? Decision.done(BalancerUpgrade.records(level, image), level)
                : Decision.rejected(
                        Errors.FEATURE_UPDATE_FAILED, MetadataVersion.FEATURE + " " + level + ": " + problem);
    }
}
