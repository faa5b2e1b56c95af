package io.braid.perf.pipeline;

import io.braid.client.producer.Producer;
import io.braid.client.producer.Serializer;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Pages;
import io.braid.perf.measure.load.BraidLoadProducer;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.FixedSchedule;
import io.braid.perf.measure.load.KafkaLoadProducer;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.measure.load.SendLatencies;
import java.time.Duration;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** A producer with its library's default settings, which writes numbered records. Owned by one thread; blocks. */
final class Source implements AutoCloseable {
    static final int RECORD_BYTES = 100;

    /** Keeps a bulk write from filling the heap with single-record batches. */
    private static final int RECORDS_PER_FLUSH = 50_000;

    private static final int TOPICS_PER_STEP = 20_000;

    private final LoadProducer producer;
    private final Feed feed;
    private final SendFailures failures = new SendFailures();
    private final LoadTopics topics;
    private PrimitiveIterator.OfInt planned = IntStream.empty().iterator();
    private final Driver sender = new Driver();

    Source(ClientKind client, Brokers brokers, LoadTopics topics) {
        producer = client == ClientKind.KAFKA
                ? new KafkaLoadProducer(brokers.producer(Map.of()))
                : new BraidLoadProducer(prepared(brokers, topics));
        this.topics = topics;
        SplittableRandom random = new SplittableRandom(1);
        feed = new Feed(
                producer,
                topics,
                RECORD_BYTES,
                () -> planned.hasNext() ? planned.nextInt() : random.nextInt(topics.partitions()),
                failures);
        if (client == ClientKind.KAFKA) {
            feed.fetchMetadata();
        }
    }

    /** Loads all routes first, because the first send to a topic would otherwise block for a round trip. */
    private static Producer<byte[], byte[]> prepared(Brokers brokers, LoadTopics topics) {
        var producer = Producer.builder(brokers.bootstrap(), Serializer.bytes(), Serializer.bytes())
                .build();
        Pages.of(topics.topics(), TOPICS_PER_STEP, topics::topic)
                .forEach(names -> producer.prepare(names).join());
        return producer;
    }

    /** Writes one record to each partition. Must precede {@link #start}. */
    void fill(int partitions) {
        planned = IntStream.range(0, partitions).iterator();
        write(partitions);
    }

    /** Writes one record to the topic that follows the last one. Must follow {@link #stop}. */
    void writeToNextTopic() {
        planned = IntStream.of(topics.partitions()).iterator();
        write(1);
    }

    /** Writes to random partitions at full speed. Must precede {@link #start}. */
    void write(long records) {
        long end = sent() + records;
        while (sent() < end) {
            feed.send(Math.min(RECORDS_PER_FLUSH, end - sent()));
            producer.flush();
        }
    }

    /** Starts a thread that writes {@code rate} records per second to random partitions. */
    void start(int rate) {
        SendLatencies latencies = new SendLatencies();
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), rate);
        sender.repeat("pipeline-source", number -> feed.onSchedule(schedule, number, 1, latencies));
    }

    /** Stops that thread, and waits for the acknowledgments. */
    void stop() {
        sender.close();
        producer.flush();
    }

    /** Returns the number of records so far, or throws a KafkaException if one has failed. */
    long sent() {
        sender.throwIfFailed();
        failures.throwIfAny("a send failed");
        return feed.sent();
    }

    @Override
    public void close() {
        sender.stop();
        producer.close(Duration.ZERO);
    }
}
