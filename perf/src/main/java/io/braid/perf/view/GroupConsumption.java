package io.braid.perf.view;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ClientMemory;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientMetrics;
import io.braid.perf.nodes.LocalCluster;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;

/**
 * Consumes a given number of records from the beginning with a new kafka-clients group, using one thread per member.
 * Used once, by one thread.
 */
final class GroupConsumption {

    private final AtomicLong records = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong firstNs = new AtomicLong();
    private final AtomicLong lastNs = new AtomicLong();
    private final DoubleAdder fetches = new DoubleAdder();
    private final DoubleAdder fetchMs = new DoubleAdder();
    private final Driver driver = new Driver();

    /**
     * Consumes the records and adds the results to the line: {@code firstRecordMs} and CPU usage since the group
     * started, {@code seconds} and rates between the first and the last record, {@code fetches}, {@code fetchMeanMs},
     * and {@code clientHeapBytes}, the growth of the heap after GC.
     *
     * @param subscription subscribes one member
     * @param wanted the number of records in the topics
     * @throws KafkaException if a member fails, the group stalls, or it receives too many records
     */
    void run(
            LocalCluster node,
            int members,
            Consumer<KafkaConsumer<byte[], byte[]>> subscription,
            long wanted,
            ResultLine line) {
        long heapBefore = ClientMemory.afterGc().heapBytes();
        String group = "views-" + Long.toString(System.nanoTime(), 36);
        UsageWindow window = UsageWindow.start(node.pids());
        long startNs = System.nanoTime();
        try (driver) {
            for (int i = 0; i < members; i++) {
                driver.start("member-" + i, () -> read(node.brokers(), group, subscription));
            }
            if (driver.awaitNone("records are missing", ViewsCommand.TIMEOUT, 1, () -> wanted - records.get()) < 0) {
                throw new KafkaException("the group received " + records + " records, but only " + wanted + " exist");
            }
            window.stop().putInto(line, records.get(), bytes.get());
            line.put("clientHeapBytes", ClientMemory.afterGc().heapBytes() - heapBefore);
        }
        double seconds = (lastNs.get() - firstNs.get()) / 1e9;
        line.putRate(records.get(), seconds)
                .put("firstRecordMs", (firstNs.get() - startNs) / 1e6)
                .put("mbPerS", bytes.get() / 1e6 / seconds)
                .put("fetches", fetches.sum())
                .put("fetchMeanMs", fetchMs.sum() / Math.max(1, fetches.sum()));
    }

    private void read(Brokers brokers, String group, Consumer<KafkaConsumer<byte[], byte[]>> subscription) {
        try (var consumer = brokers.consumer(Map.of("group.id", group, "auto.offset.reset", "earliest"))) {
            subscription.accept(consumer);
            while (!driver.stopping()) {
                take(consumer.poll(Duration.ofMillis(100)));
            }
            double count = ClientMetrics.value(consumer.metrics(), "fetch-total");
            fetches.add(count);
            fetchMs.add(count == 0 ? 0 : count * ClientMetrics.value(consumer.metrics(), "fetch-latency-avg"));
        }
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
