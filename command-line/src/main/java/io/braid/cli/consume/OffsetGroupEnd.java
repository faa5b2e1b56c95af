package io.braid.cli.consume;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.PartitionSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The end offsets that some partitions had when this object was created. Confined to one thread. */
final class OffsetGroupEnd implements GroupEnd {
    private final ConsumerSource source;
    private final Consumer<byte[], byte[]> consumer;
    private final Set<TopicPartition> unfinished;
    private final Map<TopicPartition, Long> ends;

    OffsetGroupEnd(ConsumerSource source, List<TopicPartition> partitions, ReadRange range) {
        this.source = source;
        this.consumer = source.consumer();
        this.unfinished = new HashSet<>(partitions);
        this.ends = range.ends(source, partitions);
    }

    @Override
    public boolean excludes(ConsumerRecord<byte[], byte[]> record) {
        return record.offset() >= ends.getOrDefault(record.topicPartition(), 0L);
    }

    @Override
    public boolean isReached(boolean idle) {
        removeFinished(idle);
        return unfinished.isEmpty();
    }

    private void removeFinished(boolean idle) {
        PartitionSet assigned = consumer.assignment();
        Predicate<TopicPartition> own = partition -> assigned.contains(partition.topic(), partition.partition());
        unfinished.removeIf(partition -> own.test(partition) && consumer.position(partition) >= ends.get(partition));
        List<TopicPartition> others =
                idle ? unfinished.stream().filter(own.negate()).toList() : List.of();
        if (others.isEmpty()) {
            return;
        }
        // Other members may never commit an empty partition. Before the first assignment, it may still become ours.
        Map<TopicPartition, Long> reached =
                new HashMap<>(assigned.isEmpty() ? Map.of() : source.beginningOffsets(others));
        Map<TopicPartition, OffsetAndMetadata> committed = consumer.committed(others);
        committed.forEach((partition, offset) -> reached.merge(partition, offset.offset(), Math::max));
        unfinished.removeIf(partition -> reached.getOrDefault(partition, -1L) >= ends.get(partition));
    }
}
