package io.braid.cli.consume;

import io.braid.cli.offsets.StartOffset;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.OffsetReset;
import java.time.Duration;
import java.util.BitSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Reads wide topics without a group, with a consumer that scans their shards instead of naming partitions. Confined to one thread.
 *
 * @param byOffset reads the existing records if each partition's start requires a lookup
 */
record ScanReader(ConsumerBuilder<byte[], byte[]> builder, RecordOutput output, TopicReader byOffset) {
    private static final Duration POLL = Duration.ofMillis(250);

    /** Prints records until a limit is reached. With {@code exitAtEnd}, it may also print some that arrive meanwhile. */
    void read(PartitionList partitions, ReadRange range, boolean exitAtEnd) {
        boolean earliest = range.start().equals(StartOffset.EARLIEST);
        if (!range.needsStartLookup()) {
            try (Consumer<byte[], byte[]> consumer =
                    open(partitions, earliest ? OffsetReset.earliest() : OffsetReset.latest())) {
                print(consumer, beforeEndTime(partitions, range), exitAtEnd ? consumer.markEnd() : () -> false);
            }
        } else if (exitAtEnd) {
            byOffset.assign(partitions, range);
            byOffset.read(true);
        } else {
            catchUpAndFollow(partitions, range);
        }
    }

    /** The scan starts before the end offsets are looked up, so that no record falls between the two readers. */
    private void catchUpAndFollow(PartitionList partitions, ReadRange range) {
        try (Consumer<byte[], byte[]> consumer = open(partitions, OffsetReset.latest())) {
            print(consumer, record -> false, consumer.markEnd());
            byOffset.assign(partitions, range);
            byOffset.read(true);
            byOffset.unassign();
            print(consumer, byOffset::isUnread, () -> false);
        }
    }

    private Consumer<byte[], byte[]> open(PartitionList partitions, OffsetReset reset) {
        Consumer<byte[], byte[]> consumer = builder.offsetReset(reset).build();
        consumer.assign(partitions.toSet());
        return consumer;
    }

    /** Accepts each partition's records up to the first one that is too late. */
    private static Predicate<ConsumerRecord<byte[], byte[]>> beforeEndTime(PartitionList partitions, ReadRange range) {
        BitSet ended = new BitSet();
        return record -> {
            int index = partitions.indexOf(record.topicPartition());
            if (range.endsBefore(record.timestampMs())) {
                ended.set(index);
            }
            return !ended.get(index);
        };
    }

    private void print(
            Consumer<byte[], byte[]> consumer,
            Predicate<ConsumerRecord<byte[], byte[]>> wanted,
            BooleanSupplier atEnd) {
        while (output.hasRoom() && !atEnd.getAsBoolean()) {
            for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                if (wanted.test(record)) {
                    output.offer(record);
                }
            }
            output.flush();
        }
    }
}
