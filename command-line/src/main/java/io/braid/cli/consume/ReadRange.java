package io.braid.cli.consume;

import io.braid.cli.offsets.StartOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;

/**
 * The part of each partition to read.
 *
 * @param fromMs replaces {@code start} with the first record at or after this time
 * @param untilMs ends the range before the first record at or after this time
 */
record ReadRange(StartOffset start, OptionalLong fromMs, OptionalLong untilMs) {

    /** Returns whether the start is neither the beginning nor the end of the partitions. */
    boolean needsStartLookup() {
        return fromMs.isPresent() || !(start.equals(StartOffset.EARLIEST) || start.equals(StartOffset.LATEST));
    }

    boolean endsBefore(long timestampMs) {
        return untilMs.isPresent() && timestampMs >= untilMs.getAsLong();
    }

    /** Returns the offset at which the range currently ends in each partition. */
    Map<TopicPartition, Long> ends(RecordSource source, Collection<TopicPartition> partitions) {
        Map<TopicPartition, Long> ends = new HashMap<>(source.endOffsets(partitions));
        untilMs.ifPresent(time -> source.offsetsAt(partitions, time)
                .forEach((partition, offset) -> ends.merge(partition, offset, Math::min)));
        return ends;
    }
}
