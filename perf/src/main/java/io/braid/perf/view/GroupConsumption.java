package io.braid.perf.view;

import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Consumes a given number of records from the beginning with a new kafka-clients group, using one thread per member.
 * Used once, by one thread.
 */
final class GroupConsumption {
    private final String bootstrap;
    private final int members;
    private final Consumer<KafkaConsumer<byte[], byte[]>> subscription;
    private final long wanted;

    private final AtomicLong records = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong firstNs = new AtomicLong();
    private final AtomicLong lastNs = new AtomicLong();
    private final DoubleAdder fetches = new DoubleAdder();
    private final DoubleAdder fetchMs = new DoubleAdder();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();

    /**
     * @param subscription subscribes one member
     * @param wanted the number of records in the topics
     */
    GroupConsumption(String bootstrap, int members, Consumer<KafkaConsumer<byte[], byte[]>> subscription, long wanted) {
        this.bootstrap = bootstrap;
        this.members = members;
        this.subscription = subscription;
        this.wanted = wanted;
    }

    /**
     * Consumes the records and adds the results to the line: {@code firstRecordMs} and CPU usage since the group
     * started, {@code seconds} and rates between the first and the last record, {@code fetches}, {@code fetchMeanMs},
     * and {@code clientHeapBytes}, the growth of the heap after GC.
     *
     * @return the records per second
     * @throws IOException if a member fails, the group stalls, or it receives too many records
     */
    double run(List<Long> pids, Duration timeout, ResultLine line) throws IOException, InterruptedException {
        long heapBefore = ClientMemory.afterGc().heapBytes();
        List<Thread> threads = new ArrayList<>();
        String group = "views-" + Long.toString(System.nanoTime(), 36);
        UsageWindow window = UsageWindow.start(pids);
        long startNs = System.nanoTime();
        for (int i = 0; i < members; i++) {
            Thread thread = new Thread(() -> read(group), "member-" + i);
            thread.start();
            threads.add(thread);
        }
        try {
            await(startNs, timeout);
            UsageWindow.Usage usage = window.stop();
            line.put("clientHeapBytes", ClientMemory.afterGc().heapBytes() - heapBefore);
            double seconds = (lastNs.get() - firstNs.get()) / 1e9;
            line.put("records", records.get())
                    .put("firstRecordMs", (firstNs.get() - startNs) / 1e6)
                    .put("seconds", seconds)
                    .put("recordsPerS", records.get() / seconds)
                    .put("mbPerS", bytes.get() / 1e6 / seconds);
            usage.putInto(line, records.get(), bytes.get());
            stop.set(true);
            for (Thread thread : threads) {
                thread.join();
            }
            line.put("fetches", fetches.sum()).put("fetchMeanMs", fetchMs.sum() / Math.max(1, fetches.sum()));
            return records.get() / seconds;
        } finally {
            stop.set(true);
            for (Thread thread : threads) {
                thread.join();
            }
        }
    }

    private void await(long startNs, Duration timeout) throws IOException, InterruptedException {
        while (records.get() < wanted) {
            long sinceNs = System.nanoTime() - Math.max(startNs, lastNs.get());
            if (!failures.isEmpty() || sinceNs > timeout.toNanos()) {
                throw new IOException(
                        "the group stalled after " + records.get() + " of " + wanted + " records", failures.peek());
            }
            TimeUnit.MILLISECONDS.sleep(1);
        }
        if (records.get() > wanted) {
            throw new IOException("the group received " + records.get() + " records, but only " + wanted + " exist");
        }
    }

    private void read(String group) {
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "group.id", group, "auto.offset.reset", "earliest"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer())) {
            subscription.accept(consumer);
            while (!stop.get()) {
                take(consumer.poll(Duration.ofMillis(100)));
            }
            double count = metric(consumer, "fetch-total");
            fetches.add(count);
            fetchMs.add(count == 0 ? 0 : count * metric(consumer, "fetch-latency-avg"));
        } catch (RuntimeException e) {
            failures.add(e);
        }
    }

    private static double metric(KafkaConsumer<?, ?> consumer, String name) {
        return consumer.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals(name)
                        && metric.getKey().group().equals("consumer-fetch-manager-metrics"))
                .mapToDouble(metric -> ((Number) metric.getValue().metricValue()).doubleValue())
                .findFirst()
                .orElse(0);
    }

    private void take(ConsumerRecords<byte[], byte[]> polled) {
        if (polled.isEmpty()) {
            return;
        }
        long nowNs = System.nanoTime();
        long size = 0;
        for (ConsumerRecord<byte[], byte[]> record : polled) {
            size += record.value().length;
        }
        firstNs.compareAndSet(0, nowNs);
        lastNs.accumulateAndGet(nowNs, Math::max);
        bytes.addAndGet(size);
        records.addAndGet(polled.count());
    }
}
