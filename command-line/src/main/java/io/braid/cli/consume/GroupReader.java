package io.braid.cli.consume;

import io.braid.cli.console.Failure;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.client.consumer.ConsumerRecords;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CommitFailedException;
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
    private final RecordOutput output;
    private final boolean commits;
    private final CountDownLatch closed = new CountDownLatch(1);
    private Optional<GroupEnd> end = Optional.empty();
    private volatile boolean stopping;

    GroupReader(ConsumerSource source, RecordOutput output, boolean commits) {
        this.source = source;
        this.consumer = source.consumer();
        this.output = output;
        this.commits = commits;
    }

    /**
     * Prints records until a limit is reached or the process is asked to stop, and then leaves the group.
     *
     * @param exitAtEnd whether to stop once the group has read all partitions to the current end of the range
     */
    void read(PartitionList partitions, ReadRange range, boolean exitAtEnd) {
        if (exitAtEnd) {
            end = Optional.of(
                    source.scanAddress(partitions).isPresent()
                            ? new ScannedGroupEnd(source, partitions, range)
                            : new OffsetGroupEnd(source, partitions.get(IntStream.range(0, partitions.size())), range));
        }
        Thread hook = new Thread(this::stop, "braid-consume-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try (consumer) {
            consumer.subscribe(partitions.topics());
            boolean atEnd = false;
            while (output.hasRoom() && !stopping && !atEnd) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                print(records);
                output.flush();
                atEnd = end.isPresent() && end.get().isReached(records.isEmpty());
                commit();
            }
        } finally {
            closed.countDown();
            removeHook(hook);
        }
    }

    private void print(ConsumerRecords<byte[], byte[]> records) {
        Map<TopicPartition, Long> unprinted = new HashMap<>();
        for (ConsumerRecord<byte[], byte[]> record : records) {
            if (!output.hasRoom()
                    || unprinted.containsKey(record.topicPartition())
                    || (end.isPresent() && end.get().excludes(record))) {
                unprinted.putIfAbsent(record.topicPartition(), record.offset());
            } else {
                output.print(record);
            }
        }
        if (!unprinted.isEmpty()) {
            consumer.pause(unprinted.keySet());
            unprinted.forEach(consumer::seek); // the commit must not include these records
        }
    }

    private void commit() {
        try {
            if (commits) {
                consumer.commit();
            }
        } catch (CommitFailedException | RebalanceInProgressException | TimeoutException e) {
            output.warn(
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
