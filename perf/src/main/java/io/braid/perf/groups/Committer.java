package io.braid.perf.groups;

import io.braid.perf.measure.LatencyRecorder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Commits the offsets of one group synchronously in a loop. Uses manual assignment, so that only commits are measured.
 * Owned by its thread.
 */
final class Committer implements Callable<Long> {
    /**
     * The commit schedule, as {@link System#nanoTime} values.
     *
     * @param countFromNs the end of the warm-up
     * @param intervalNs the time between the starts of two commits, or 0 to commit back to back
     */
    record Times(long countFromNs, long endNs, long intervalNs) {}

    private final Map<String, Object> client;
    private final String topic;
    private final int partitions;
    private final Times times;
    private final LatencyRecorder took;

    /**
     * @param client the consumer configuration, including the group id
     * @param took receives the latency of each commit after the warm-up
     */
    Committer(Map<String, Object> client, String topic, int partitions, Times times, LatencyRecorder took) {
        this.client = client;
        this.topic = topic;
        this.partitions = partitions;
        this.times = times;
        this.took = took;
    }

    /** Returns the number of failed commits. */
    @Override
    public Long call() {
        long failed = 0;
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            for (int partition = 0; partition < partitions; partition++) {
                offsets.put(new TopicPartition(topic, partition), new OffsetAndMetadata(0));
            }
            consumer.assign(offsets.keySet());
            long nextNs = System.nanoTime();
            for (long offset = 1; System.nanoTime() - times.endNs() < 0; offset++) {
                OffsetAndMetadata now = new OffsetAndMetadata(offset);
                offsets.replaceAll((partition, before) -> now);
                // At a fixed rate, measure from the scheduled time, so that a slow commit also raises the latency of
                // the commits that it delays.
                long sinceNs = times.intervalNs() > 0 ? await(nextNs) : System.nanoTime();
                nextNs += times.intervalNs();
                try {
                    consumer.commitSync(offsets, Duration.ofSeconds(30));
                } catch (RuntimeException e) {
                    failed++;
                    continue;
                }
                if (sinceNs - times.countFromNs() >= 0) {
                    took.record(System.nanoTime() - sinceNs);
                }
            }
        }
        return failed;
    }

    private static long await(long atNs) {
        for (long left = atNs - System.nanoTime(); left > 0; left = atNs - System.nanoTime()) {
            LockSupport.parkNanos(Math.min(left, TimeUnit.MILLISECONDS.toNanos(10)));
        }
        return atNs;
    }
}
