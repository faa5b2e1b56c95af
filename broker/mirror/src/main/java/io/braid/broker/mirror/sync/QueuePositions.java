package io.braid.broker.mirror.sync;

import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Compares a share group's positions at the source with the positions that the operator has set here. Pure. */
final class QueuePositions {
    private static final String UNCOPIED = "the link does not copy the positions of share groups";
    private static final Comparator<TopicPartition> BY_NAME =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private QueuePositions() {}

    static SyncNote uncopied(String groupId) {
        return note(groupId, UNCOPIED + "; set them before the promotion", "TOPIC:PARTITION", "OFFSET");
    }

    /**
     * Returns a gap if a position is missing here. A position that is ahead only gets a note, because the operator may
     * have chosen it, and can still reset it.
     *
     * @param local the start offsets here, or empty if a shard is unavailable
     */
    static Optional<SyncNote> compare(
            String groupId,
            Map<TopicPartition, Long> source,
            Optional<Map<Partition, Long>> local,
            ClusterImage image) {
        if (local.isEmpty()) {
            return Optional.of(new SyncNote(
                            SyncNote.Kind.GROUP,
                            groupId,
                            "its positions here cannot be read, because a shard is unavailable",
                            "braid health")
                    .asGap());
        }
        Set<Uuid> positioned =
                local.get().keySet().stream().map(Partition::topicId).collect(Collectors.toSet());
        List<TopicPartition> missing = new ArrayList<>();
        List<TopicPartition> ahead = new ArrayList<>();
        source.forEach((name, offset) -> image.topic(name.topic())
                .filter(topic -> topic.isView() || topic.isMirrored())
                .ifPresent(topic -> {
                    Long here = local.get().get(new Partition(topic.id(), name.partition()));
                    // The partitions and offsets of a view differ between clusters.
                    if (topic.isView() ? !positioned.contains(topic.id()) : here == null) {
                        missing.add(name);
                    } else if (!topic.isView() && here > offset) {
                        ahead.add(name);
                    }
                }));
        List<TopicPartition> wrong = missing.isEmpty() ? ahead : missing;
        return wrong.stream().min(BY_NAME).map(first -> {
            String message = UNCOPIED + ", and this one "
                    + (missing.isEmpty() ? "starts later here than at the source" : "has none here") + " in " + first
                    + (wrong.size() > 1 ? " and " + (wrong.size() - 1) + " more" : "");
            SyncNote note = image.topic(first.topic()).orElseThrow().isView()
                    ? note(groupId, message, first.topic(), "earliest")
                    : note(
                            groupId,
                            message,
                            first.topic() + ":" + first.partition(),
                            source.get(first).toString());
            return missing.isEmpty() ? note : note.asGap();
        });
    }

    private static SyncNote note(String groupId, String message, String topic, String to) {
        return new SyncNote(
                SyncNote.Kind.GROUP,
                groupId,
                message,
                ShellWords.braid("queues reset", groupId, List.of("--topic", topic, "--to", to)));
    }
}
