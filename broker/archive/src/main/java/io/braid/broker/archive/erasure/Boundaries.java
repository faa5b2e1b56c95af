package io.braid.broker.archive.erasure;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.controller.ErasureDecisions;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.ErasureTarget.End;
import io.braid.image.ErasureTarget.Kind;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPlacement;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;

/** Finds the offsets that separate erased records from later ones. Blocks, and throws an {@link ApiException} if it must wait. */
record Boundaries(ErasureNode node) {
    /** Keeps an erasure within the size limit of a command. */
    static final int MAX_PARTITIONS = 400_000;

    private static final int PAGE = 10_000;
    private static final long COMMIT_POLL_MS = 100;
    private static final int COMMIT_POLLS = 50;

    /** Returns the partitions that can have the keys, or all partitions if there are no keys. */
    static List<Partition> partitions(TopicImage topic, List<byte[]> keys) {
        KeyPlacement placement = topic.keyPlacement();
        boolean hasWills = MqttTopicNames.sourceOfRetained(topic.name()).isPresent();
        IntStream numbers = !keys.isEmpty() && placement.hasHomes() && placement.isHomeComplete() && !hasWills
                ? keys.stream().mapToInt(placement::home).distinct()
                : IntStream.range(0, topic.partitionCount());
        return numbers.mapToObj(number -> new Partition(topic.id(), number)).toList();
    }

    /** Returns the partitions that have ever had records. */
    Map<Partition, Range> read(List<Partition> partitions) {
        Map<Partition, Range> used = new LinkedHashMap<>();
        for (int from = 0; from < partitions.size(); from += PAGE) {
            List<Partition> page = partitions.subList(from, Math.min(partitions.size(), from + PAGE));
            Iterator<Range> ranges = node.ranges().apply(page).iterator();
            for (Partition partition : page) {
                Range range = ranges.next();
                if (!range.isKnown()) {
                    throw Errors.LEADER_NOT_AVAILABLE.exception("the leader of "
                            + node.image()
                                    .topic(partition.topicId())
                                    .map(TopicImage::name)
                                    .orElse("a deleted topic") + "-" + partition.partition()
                            + " is unavailable, so its end offset is unknown; check braid health");
                }
                if (Math.max(range.highWatermark(), range.logEndOffset()) > 0) {
                    used.put(partition, range);
                }
            }
            if (used.size() > MAX_PARTITIONS) {
                throw Errors.POLICY_VIOLATION.exception("the erasure would search more than " + MAX_PARTITIONS
                        + " partitions with records; trim or erase the entire topic instead");
            }
        }
        return used;
    }

    static ErasureTarget target(Kind kind, TopicImage topic, Map<Partition, Range> ranges) {
        List<End> ends = new ArrayList<>();
        ranges.forEach((partition, range) -> ends.add(new End(partition.partition(), range.highWatermark())));
        return new ErasureTarget(kind, topic.name(), topic.id(), ends);
    }

    /**
     * Returns the dead-letter topics that have records. Call this once all leaders know the erasures. They then reject
     * older copies of records, so every such letter is below the returned ends.
     */
    List<ErasureTarget> deadLetters() {
        node.catchUp();
        return ErasureTarget.deadLetterTopics(node.image()).stream()
                .map(topic -> target(Kind.DEAD_LETTERS, topic, readCommitted(partitions(topic, List.of()))))
                .filter(target -> !target.ends().isEmpty())
                .toList();
    }

    /** Like {@link #read}, after each batch that the leaders have now is committed or truncated. */
    Map<Partition, Range> readCommitted(List<Partition> partitions) {
        Map<Partition, Range> first = read(partitions);
        Map<Partition, Range> ranges = new LinkedHashMap<>(first);
        for (int polls = 0; polls < COMMIT_POLLS; polls++) {
            List<Partition> waiting = ranges.keySet().stream()
                    .filter(one -> ranges.get(one).highWatermark()
                            < Math.min(
                                    first.get(one).logEndOffset(),
                                    ranges.get(one).logEndOffset()))
                    .toList();
            if (waiting.isEmpty()) {
                return ranges;
            }
            ErasureNode.await(
                    node.metadata().runtime().completeOnTimeout(new CompletableFuture<>(), true, COMMIT_POLL_MS));
            waiting.forEach(ranges::remove);
            ranges.putAll(read(waiting));
        }
        throw Errors.NOT_ENOUGH_REPLICAS.exception("a dead-letter topic has uncommitted records; check braid health");
    }

    /** Call this before reading ends, which a running restore would still advance. */
    private void requireStartable(Erasure erasure) {
        ErasureDecisions.checkStart(erasure, node.image()).ifPresent(problem -> {
            throw Errors.POLICY_VIOLATION.exception(problem);
        });
    }

    /** Lowers the ends of a waiting erasure to this cluster's, because new records will use the offsets in between. */
    List<ErasureTarget> clamp(Erasure erasure) {
        node.catchUp();
        requireStartable(erasure);
        return erasure.targets().stream()
                .flatMap(target ->
                        node
                                .image()
                                .topic(target.topicId())
                                .map(topic -> clamp(erasure.origin(), target, topic))
                                .stream())
                .toList();
    }

    private ErasureTarget clamp(Erasure.Origin origin, ErasureTarget target, TopicImage topic) {
        Map<Partition, Range> ranges = read(target.ends().stream()
                .filter(end -> end.partition() < topic.partitionCount())
                .map(end -> new Partition(topic.id(), end.partition()))
                .toList());
        boolean copied = origin.isLink() && !origin.restored();
        List<End> ends = new ArrayList<>();
        for (End end : target.ends()) {
            Range range = ranges.getOrDefault(new Partition(topic.id(), end.partition()), new Range(0, 0));
            long here = copied && !topic.isMirrored() ? range.copiedEnd() : range.highWatermark();
            if (copied && here < end.offset() && topic.isMirrored() && !topic.isOrphanedCopy()) {
                throw Errors.OFFSET_NOT_AVAILABLE.exception("the link can still copy erased records into "
                        + topic.name() + "-" + end.partition() + "; see braid mirror status");
            }
            ends.add(new End(end.partition(), Math.min(end.offset(), here)));
        }
        return target.withEnds(ends);
    }
}
