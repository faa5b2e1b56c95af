package io.braid.broker.fuzz;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A well-behaved producer and group consumer that must be served throughout the run and lose nothing. Runs on its own thread. */
final class SteadyClient implements AutoCloseable {
    /** The name of its topic and its group, which the fuzzing users cannot access. */
    static final String NAME = "steady";

    private static final int PAUSE_MS = 100;

    private final FuzzedNode node;
    private final Findings findings;
    private final Thread thread = new Thread(this::run, "fuzz-steady-client");
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong slowestMs = new AtomicLong();
    private volatile boolean stopping;

    SteadyClient(FuzzedNode node, Findings findings) {
        this.node = node;
        this.findings = findings;
        thread.start();
    }

    long acknowledged() {
        return acknowledged.get();
    }

    /** Returns the longest time that it took to produce, consume and commit one record. */
    long slowestMs() {
        return slowestMs.get();
    }

    private void run() {
        KafkaProducer<String, String> producer = producer(node);
        try (KafkaConsumer<String, String> consumer = consumer(node)) {
            consumer.subscribe(List.of(NAME));
            boolean last;
            do {
                last = stopping; // one more round trip proves that the node still serves after the last case
                long startNs = System.nanoTime();
                long number = acknowledged.get();
                producer.send(new ProducerRecord<>(NAME, Long.toString(number))).get();
                acknowledged.incrementAndGet();
                expect(consumer, number, number + 1);
                consumer.commitSync(FuzzedNode.TIMEOUT);
                slowestMs.accumulateAndGet((System.nanoTime() - startNs) / 1_000_000, Math::max);
                Thread.sleep(last ? 0 : PAUSE_MS);
            } while (!last);
        } catch (InterruptedException | ExecutionException | RuntimeException e) {
            if (node.isAlive()) {
                findings.add("the well-behaved client failed", e);
            }
        } finally {
            Thread.interrupted(); // closing fails on an interrupted thread
            producer.close(Duration.ZERO);
        }
    }

    /** Checks that a restarted node has all acknowledged records and accepts another one. */
    void verify(FuzzedNode restarted) throws InterruptedException, ExecutionException {
        try (KafkaProducer<String, String> producer = producer(restarted);
                KafkaConsumer<String, String> consumer = consumer(restarted)) {
            List<TopicPartition> partition = List.of(new TopicPartition(NAME, 0));
            consumer.assign(partition);
            consumer.seekToBeginning(partition);
            expect(consumer, 0, acknowledged.get());
            producer.send(new ProducerRecord<>(NAME, "after the restart")).get();
        }
    }

    private static void expect(KafkaConsumer<String, String> consumer, long from, long to) {
        long deadlineNs = System.nanoTime() + FuzzedNode.TIMEOUT.toNanos();
        long next = from;
        while (next < to) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IllegalStateException("record " + next + " was acknowledged but not delivered");
            }
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(PAUSE_MS))) {
                if (record.offset() != next || !record.value().equals(Long.toString(next))) {
                    throw new IllegalStateException("expected record " + next + " but received " + record);
                }
                next++;
            }
        }
    }

    private static KafkaProducer<String, String> producer(FuzzedNode node) {
        return new KafkaProducer<>(User.STEADY.clientSettings(node), new StringSerializer(), new StringSerializer());
    }

    private static KafkaConsumer<String, String> consumer(FuzzedNode node) {
        Map<String, Object> settings = User.STEADY.clientSettings(node);
        settings.putAll(Map.of(
                "group.id",
                NAME,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "fetch.max.wait.ms",
                200));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    @Override
    public void close() {
        stopping = true;
        if (!node.isAlive()) {
            thread.interrupt();
        }
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
