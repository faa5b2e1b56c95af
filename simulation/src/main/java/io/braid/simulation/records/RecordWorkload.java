package io.braid.simulation.records;

import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Ledger;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The load of every run: idempotent producers, and consumers that must receive all their records. */
public final class RecordWorkload implements Workload {
    private final Cluster cluster;
    private final World world;
    private final Ledger ledger;
    private final List<SimProcess> producers = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();

    public RecordWorkload(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
        ledger = cluster.ledger;
    }

    @Override
    public void start() throws Exception {
        cluster.createSharedTopic("app.main", 6, Map.of());
        producers.add(world.spawn("producer", () -> produce("producer")));
        startConsumer("consumer");
    }

    private void produce(String name) throws InterruptedException {
        SeededRandom random = world.random(name);
        try (Producer<String, String> producer = Producer.builder(
                        cluster.bootstrap(), Serializer.string(), Serializer.string())
                .build()) {
            while (world.isWriting()) {
                for (long left = random.between(1, 8); left > 0; left--) {
                    Write write = ledger.newWrite(name, random);
                    producer.send(
                            new ProducerRecord<>(
                                    write.topic.name,
                                    OptionalInt.of(write.partition),
                                    OptionalLong.empty(),
                                    write.key,
                                    write.value,
                                    List.of()),
                            (stored, failure) -> {
                                world.check(
                                        failure == null, "every record is acknowledged", () -> write + ": " + failure);
                                if (failure == null) {
                                    world.tally.count("records acknowledged");
                                    ledger.onStored(write, stored.offset());
                                }
                            });
                }
                Thread.sleep(random.between(1, 200));
            }
            producer.flush();
        }
    }

    private void startConsumer(String name) {
        Reader reader = new Reader(ledger, name, true);
        readers.add(reader);
        Map<String, Object> settings =
                cluster.clientSettings("auto.offset.reset", "earliest", "isolation.level", "read_committed");
        world.spawn(name, () -> {
            KafkaConsumer<String, String> consumer =
                    new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            while (true) {
                List<TopicPartition> all = ledger.shared().stream()
                        .flatMap(topic -> IntStream.range(0, topic.partitions)
                                .mapToObj(index -> new TopicPartition(topic.name, index)))
                        .toList();
                if (all.size() != consumer.assignment().size()) {
                    consumer.assign(all);
                }
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record ->
                                reader.onRecord(record.topic(), record.partition(), record.offset(), record.value()));
            }
        });
    }

    @Override
    public void drain() throws Exception {
        world.await("the producers", () -> producers.stream().noneMatch(SimProcess::isAlive));
    }

    @Override
    public void verify() throws Exception {
        startConsumer("late-consumer");
        world.awaitNone(() -> readers.stream()
                .flatMap(reader -> reader.missing(ledger.shared()).stream())
                .toList());
    }
}
