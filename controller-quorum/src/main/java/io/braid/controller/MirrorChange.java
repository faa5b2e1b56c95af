package io.braid.controller;

import io.braid.image.MirrorSource;
import io.braid.image.MirrorState;
import io.braid.image.Promotion;
import io.braid.image.TopicScope;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The content of a {@link Command.Mirror}. Except for {@link CreateLink}, a change fails with RESOURCE_NOT_FOUND if no
 * link has the command's id.
 */
public sealed interface MirrorChange {
    /** Creates a link. Rejected if it points to this cluster, or if another link copies some of the same topics. */
    record CreateLink(String name, MirrorSource source, List<String> prefixes, long bytesPerSecond)
            implements MirrorChange {
        public CreateLink {
            prefixes = List.copyOf(prefixes);
        }
    }

    /**
     * Changes a link. An empty field keeps its value. The source's cluster id cannot change, and the prefixes must still
     * match every mirrored topic.
     */
    record AlterLink(
            Optional<MirrorSource> source,
            Optional<List<String>> prefixes,
            Optional<Long> bytesPerSecond,
            Optional<Boolean> paused)
            implements MirrorChange {
        public static AlterLink pause(boolean paused) {
            return new AlterLink(Optional.empty(), Optional.empty(), Optional.empty(), Optional.of(paused));
        }
    }

    /** Deletes a link. Rejected while it has topics that are not promoted. */
    record DeleteLink() implements MirrorChange {}

    /**
     * Creates mirrored topics. The result has one item per topic, in order, with the local id. A topic that the link does
     * not copy now is rejected with POLICY_VIOLATION.
     *
     * @param sourceIds whether the ids in {@code create} are the source's; otherwise they are random
     */
    record CreateMirroredTopics(Command.CreateTopics create, boolean sourceIds) implements MirrorChange {}

    /**
     * Runs a CreatePartitions, AlterConfigs, AlterAcls or CreateTopics command for a link that is neither paused nor
     * finished, and returns that command's result. An existing topic changes only while the link copies it, so a stale
     * driver cannot touch a promoted or local topic. CreateTopics creates ordinary topics, such as views.
     */
    record Sync(Command command) implements MirrorChange {
        public Sync {
            if (!(command instanceof Command.CreatePartitions
                    || command instanceof Command.AlterConfigs
                    || command instanceof Command.AlterAcls
                    || command instanceof Command.CreateTopics)) {
                throw new IllegalArgumentException(
                        "a link cannot run " + command.getClass().getSimpleName());
            }
        }
    }

    /** Stops or resumes partitions of the link's topics. A partition keeps its first reason. Ignores other topics. */
    record SetFaults(List<PartitionFault> faults) implements MirrorChange {
        public SetFaults {
            faults = List.copyOf(faults);
        }
    }

    /**
     * The reason why a partition is stopped.
     *
     * @param partition the partition, or -1 for the entire topic
     * @param reason a short constant, or "" to resume
     */
    record PartitionFault(Uuid topicId, int partition, String reason) {}

    /**
     * Deletes orphaned copies that the driver has found empty, and ignores other topics. Rejected while the link is paused.
     *
     * @param nextGeneration whether later copies get other ids, which is necessary before the link copies the source
     *     topic of a deleted orphan again
     */
    record DeleteOrphans(List<Uuid> topicIds, boolean nextGeneration) implements MirrorChange {
        public DeleteOrphans {
            topicIds = List.copyOf(topicIds);
        }
    }

    /**
     * Starts a promotion, or forces one in progress. {@link CommandResult#value} is the id of the promotion that covers
     * the scope, or 0 if the scope is already promoted.
     */
    record Promote(TopicScope scope, boolean force) implements MirrorChange {}

    /** Cancels the promotions within a scope. Rejected once they are finishing, or have stopped a topic by force. */
    record CancelPromotion(TopicScope scope) implements MirrorChange {}

    /**
     * Moves a promotion to another phase and replaces its report. Rejected with INVALID_UPDATE_VERSION if the promotion is
     * no longer at {@code step}, or if its topics are not ready for the phase.
     */
    record AdvancePromotion(long promotionId, int step, Promotion.Phase phase, List<String> report)
            implements MirrorChange {
        public AdvancePromotion {
            report = List.copyOf(report);
        }
    }

    /** Like {@link SetTopicStates} for all topics of a promotion. Also rejected while another promotion runs within it. */
    record SetAllStates(long promotionId, int step, MirrorState state) implements MirrorChange {}

    /**
     * Sets the state of some topics of a promotion, and ignores other topics. Rejected with INVALID_UPDATE_VERSION if the
     * promotion is no longer at {@code step}, or if its phase does not lead to the state.
     */
    record SetTopicStates(long promotionId, int step, MirrorState state, List<Uuid> topicIds) implements MirrorChange {
        public SetTopicStates {
            topicIds = List.copyOf(topicIds);
        }
    }
}
