package io.braid.simulation.records;

import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads the shared topics with Braid's or Kafka's consumer, and sometimes rewinds. The seed selects the client and its limits. */
final class SharedConsumer extends Actor {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final String bootstrap;
    private final int maxPauseMs;
    private final SeededRandom random;
    private final boolean readCommitted;
    private final boolean smallFetches;
    private final Reader reader;
    private List<TopicPartition> assigned = List.of();
    private Write last;

    SharedConsumer(Cluster cluster, String name, String bootstrap, int maxPauseMs) {
        super(cluster);
        this.bootstrap = bootstrap;
        this.maxPauseMs = maxPauseMs;
        random = world.random(name);
        readCommitted = !random.oneIn(4);
        smallFetches = random.oneIn(3);
        reader = new Reader(cluster.ledger, name, readCommitted);
        world.spawn(name, random.nextBoolean() ? this::runKafka : this::runBraid);
    }

    private void runBraid() throws InterruptedException {
        var builder = Consumer.builder(bootstrap, Deserializer.string(), Deserializer.string())
                .offsetReset(OffsetReset.earliest())
                .isolation(isolation());
        if (smallFetches) {
            builder.fetchMaxBytes(16_000).partitionMaxBytes(4_000);
        }
        boolean scans = random.oneIn(3);
        if (scans) {
            builder.scanThreshold(1);
        }
        world.log("uses Braid's client" + (scans ? " with scans" : ""));
        var consumer = builder.build();
        while (true) {
            newAssignment().ifPresent(consumer::assign);
            pollDespiteCorruption(() -> consumer.poll(POLL)
                    .forEach(record -> last =
                            reader.onRecord(record.topic(), record.partition(), record.offset(), record.value())));
            afterPoll(consumer::seek);
        }
    }

    private void runKafka() throws InterruptedException {
        var settings = cluster.clientSettings(
                "bootstrap.servers=" + bootstrap, "auto.offset.reset=earliest", "isolation.level=" + isolation());
        if (smallFetches) {
            settings.putAll(Map.of("fetch.max.bytes", 16_000, "max.partition.fetch.bytes", 4_000));
        }
        world.log("uses Kafka's client");
        var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        while (true) {
            newAssignment().ifPresent(consumer::assign);
            consumer.poll(POLL)
                    .forEach(record -> last =
                            reader.onRecord(record.topic(), record.partition(), record.offset(), record.value()));
            afterPoll(consumer::seek);
        }
    }

    private IsolationLevel isolation() {
        return readCommitted ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    private Optional<List<TopicPartition>> newAssignment() {
        List<TopicPartition> before = assigned;
        assigned = cluster.ledger.sharedPartitions();
        return assigned.equals(before) ? Optional.empty() : Optional.of(assigned);
    }

    private void afterPoll(ObjLongConsumer<TopicPartition> seek) throws InterruptedException {
        if (!world.isWriting()) {
            return;
        }
        if (last != null && random.oneIn(30)) {
            TopicPartition partition = new TopicPartition(last.topic.name, last.partition);
            long offset = random.between(Math.max(0, last.offset() - 20), last.offset());
            world.log("seeks to " + partition + "@" + offset);
            world.tally.count("seeks");
            seek.accept(partition, offset);
            reader.onSeek(partition, offset);
        }
        last = null;
        Thread.sleep(random.between(0, maxPauseMs));
    }

    void verify() throws Exception {
        world.awaitNone(() -> reader.missing(cluster.ledger.shared()));
    }
}
