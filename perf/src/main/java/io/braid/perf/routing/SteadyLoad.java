package io.braid.perf.routing;

import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.perf.measure.FixedSchedule;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends records round-robin to a topic's partitions at a fixed rate, and records each latency from the scheduled time
 * to the acknowledgment. One thread sends; the producer's thread completes the sends.
 */
final class SteadyLoad implements Latencies {
    private static final long NANOS_PER_MS = 1_000_000;

    private final Producer<byte[], byte[]> producer;
    private final String topic;
    private final int partitions;
    private final FixedSchedule schedule;
    private final byte[] value;
    private final long startMs;
    private final AtomicInteger failed = new AtomicInteger();
    private long[] latencyNs = new long[1 << 16]; // Indexed by record number; 0 until acknowledged.
    private int sent;

    SteadyLoad(Producer<byte[], byte[]> producer, String topic, int partitions, int recordsPerSecond, int size) {
        this.producer = producer;
        this.topic = topic;
        this.partitions = partitions;
        this.schedule = new FixedSchedule(System.nanoTime(), recordsPerSecond);
        this.startMs = System.currentTimeMillis();
        this.value = new byte[size];
    }

    /** Sends a record when it is due. */
    void send(int number) {
        long dueNs = schedule.await(number);
        grow(number);
        producer.send(new ProducerRecord<>(topic, number % partitions, null, value), (metadata, failure) -> {
            if (failure == null) {
                acknowledged(number, System.nanoTime() - dueNs);
            } else {
                failed.incrementAndGet();
            }
        });
    }

    private synchronized void grow(int number) {
        if (number == latencyNs.length) {
            latencyNs = Arrays.copyOf(latencyNs, 2 * number);
        }
        sent = number + 1;
    }

    private synchronized void acknowledged(int index, long tookNs) {
        latencyNs[index] = tookNs;
    }

    @Override
    public int failed() {
        return failed.get();
    }

    @Override
    public synchronized double[] ascendingMs() {
        return Arrays.stream(latencyNs, 0, sent)
                .filter(ns -> ns > 0)
                .mapToDouble(ns -> (double) ns / NANOS_PER_MS)
                .sorted()
                .toArray();
    }

    @Override
    public synchronized double longestMs(int partition, long fromMs, long toMs) {
        long longest = 0;
        for (int number = partition; number < sent; number += partitions) {
            long dueMs = startMs + (schedule.dueNs(number) - schedule.startNs()) / NANOS_PER_MS;
            if (dueMs >= fromMs && dueMs < toMs) {
                longest = Math.max(longest, latencyNs[number]);
            }
        }
        return (double) longest / NANOS_PER_MS;
    }
}
