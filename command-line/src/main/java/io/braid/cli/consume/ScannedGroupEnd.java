package io.braid.cli.consume;

import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.PartitionSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PrimitiveIterator;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The end of wide topics. This member's partitions need no lookups. Once it has read them, it checks the other members'
 * partitions one chunk at a time, against the end offsets at that time. Confined to one thread.
 */
final class ScannedGroupEnd implements GroupEnd {
    private final ConsumerSource source;
    private final PartitionList partitions;
    private final ReadRange range;
    private PartitionSet assigned = PartitionSet.EMPTY;
    private BooleanSupplier ownEnd = () -> false;
    private PrimitiveIterator.OfInt unchecked = IntStream.empty().iterator();
    private Optional<GroupEnd> chunk = Optional.empty();

    ScannedGroupEnd(ConsumerSource source, PartitionList partitions, ReadRange range) {
        this.source = source;
        this.partitions = partitions;
        this.range = range;
    }

    @Override
    public boolean excludes(ConsumerRecord<byte[], byte[]> record) {
        return range.endsBefore(record.timestampMs());
    }

    @Override
    public boolean isReached(boolean idle) {
        PartitionSet now = source.consumer().assignment();
        if (!now.equals(assigned)) {
            assigned = now;
            ownEnd = source.consumer().markEnd();
            unchecked = partitions.indexesOutside(now);
            chunk = Optional.empty();
        }
        if (assigned.isEmpty() || !ownEnd.getAsBoolean()) {
            return false;
        }
        if (chunk.isEmpty() && unchecked.hasNext()) {
            chunk = Optional.of(new OffsetGroupEnd(source, nextChunk(), range));
        }
        chunk = chunk.filter(others -> !others.isReached(true));
        return chunk.isEmpty() && !unchecked.hasNext();
    }

    private List<TopicPartition> nextChunk() {
        List<TopicPartition> next = new ArrayList<>();
        while (unchecked.hasNext() && next.size() < TopicReader.CHUNK_SIZE) {
            next.add(partitions.get(unchecked.nextInt()));
        }
        return next;
    }
}
