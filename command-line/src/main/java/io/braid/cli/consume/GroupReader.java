package io.braid.cli.consume;

import io.braid.cli.console.Console;
import io.braid.cli.console.Failure;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import io.braid.client.consumer.PartitionSet;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Reads topics as a member of a consumer group. It commits an offset only after the records before it have been flushed
 * to standard output, so the next run never skips a record. Confined to one thread, except for the shutdown hook.
 */
final class GroupReader {
    private static final Duration POLL = Duration.ofMillis(250);
    private static final long MAX_STOP_SECONDS = 5;

    private final ConsumerSource source;
    private final Consumer<byte[], byte[]> consumer;
    private final RecordPrinter printer;
    private final Console console;
    private final boolean commits;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Set<TopicPartition> unfinished = new HashSet<>();
    private Optional<Map<TopicPartition, Long>> ends = Optional.empty();
    private long left; // the number of records left to print
    private volatile boolean stopping;

    GroupReader(ConsumerSource source, RecordPrinter printer, Console console, boolean commits) {
        this.source = source;
        this.consumer = source.consumer();
        this.printer = printer;
        this.console = console;
        this.commits = commits;
    }

    /**
     * Prints records until a limit is reached or the process is asked to stop, and then leaves the group.
     *
     * @param exitAtEnd whether to stop once the group has read all partitions to the current end of the range
     */
    void read(PartitionList partitions, ReadRange range, OptionalLong max, boolean exitAtEnd) {
        left = max.orElse(Long.MAX_VALUE);
        if (exitAtEnd) {
            unfinished.addAll(partitions.get(IntStream.range(0, partitions.size())));
            ends = Optional.of(range.ends(source, unfinished));
        }
        Thread hook = new Thread(this::stop, "braid-consume-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try (consumer) {
            consumer.subscribe(partitions.topics());
            while (left > 0 && !stopping && !(exitAtEnd && unfinished.isEmpty())) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                records.partitions().forEach(partition -> print(partition, records.records(partition)));
                printer.flush();
                ends.ifPresent(known -> removeFinished(known, records.isEmpty()));
                commit();
            }
        } finally {
            closed.countDown();
            removeHook(hook);
        }
    }

    private void print(TopicPartition partition, List<ConsumerRecord<byte[], byte[]>> records) {
        long end = ends.map(known -> known.getOrDefault(partition, 0L)).orElse(Long.MAX_VALUE);
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (left == 0 || record.offset() >= end) {
                consumer.pause(List.of(partition));
                consumer.seek(partition, record.offset()); // the commit must not include this record
                return;
            }
            printer.print(record);
            left--;
        }
    }

    private void removeFinished(Map<TopicPartition, Long> known, boolean idle) {
        PartitionSet assigned = consumer.assignment();
        Predicate<TopicPartition> own = partition -> assigned.contains(partition.topic(), partition.partition());
        unfinished.removeIf(partition -> own.test(partition) && consumer.position(partition) >= known.get(partition));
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
        unfinished.removeIf(partition -> reached.getOrDefault(partition, -1L) >= known.get(partition));
    }

    private void commit() {
        try {
            if (commits) {
                consumer.commit();
            }
        } catch (CommitFailedException | RebalanceInProgressException | TimeoutException e) {
            console.error(
                    "the offsets were not committed, so the group may read some records again: " + Failure.oneLine(e));
        }
    }

    /** Lets the reader commit and leave, so that the next member need not wait for the session timeout. */
    private void stop() {
        stopping = true;
        consumer.wakeup();
        try {
            boolean unused = closed.await(MAX_STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The process is already exiting.
        }
    }
}
