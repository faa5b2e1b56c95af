package io.braid.perf.fleet;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.load.Deliveries;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.RecordPattern;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/** Reads topics of one record each through a temporary view, with kafka-clients. Stateless; blocks. */
final class ViewReader {
    private static final int RECORDS_PER_POLL = 10_000;

    private ViewReader() {}

    /**
     * Reads until it has the record of every topic.
     *
     * @param progress is increased by each record
     * @throws KafkaException if a record is wrong or arrives twice
     */
    static void read(Brokers brokers, LoadTopics topics, RecordPattern pattern, AtomicLong progress) {
        String view = "all-" + topics.prefix();
        Map<String, ?> settings = Map.of(
                "auto.offset.reset",
                "earliest",
                "max.poll.records",
                RECORDS_PER_POLL,
                "allow.auto.create.topics",
                false);
        try (Admin admin = brokers.admin();
                var consumer = new KafkaConsumer<>(
                        brokers.with(settings), new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            int partitions = AdminCalls.createView(admin, view, topics.prefix() + "-");
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(i -> new TopicPartition(view, i))
                    .toList());
            Deliveries seen = new Deliveries();
            while (seen.count() < topics.partitions()) {
                for (ConsumerRecord<ByteBuffer, ByteBuffer> record : consumer.poll(Duration.ofSeconds(1))) {
                    int source = RecordPattern.partitionOf(record.value());
                    if (!pattern.matches(record.value(), source, 0) || !seen.add(source, Deliveries.UNTIMED)) {
                        throw new KafkaException(
                                "the view returned a wrong or repeated record for " + topics.at(source));
                    }
                    progress.incrementAndGet();
                }
            }
            AdminCalls.get(admin.deleteTopics(List.of(view)).all());
        }
    }
}
