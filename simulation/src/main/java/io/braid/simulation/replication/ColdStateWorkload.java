package io.braid.simulation.replication;

import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Reader;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Writes to more partitions than the state cache holds, so that replicas flush, evict and load their rows. */
public final class ColdStateWorkload implements Workload {
    private static final String NAME = "cold";
    private static final int PARTITIONS = 300;
    private static final int HOT_PARTITIONS = 3;

    private final Cluster cluster;
    private final World world;
    private TopicHistory topic;
    private SimProcess writer;

    public ColdStateWorkload(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
        cluster.set("state.cache.bytes=" + world.random("state cache").pick(List.of(32 << 10, 64 << 10)));
    }

    @Override
    public void start() throws Exception {
        cluster.admin()
                .createTopics(List.of(new NewTopic(NAME, Optional.of(PARTITIONS), Optional.empty())))
                .all()
                .get();
        topic = cluster.ledger.add(NAME, PARTITIONS);
        writer = world.spawn("cold-producer", this::produce);
    }

    private void produce() throws InterruptedException {
        SeededRandom random = world.random(NAME);
        try (Producer<String, String> producer = Producer.builder(
                        cluster.bootstrap(), Serializer.string(), Serializer.string())
                .linger(Duration.ZERO)
                .build()) {
            while (world.isWriting()) {
                // The second request needs only cached rows, and arrives while the first may still wait for its rows.
                int hot = random.below(HOT_PARTITIONS);
                send(producer, hot, random);
                for (int i = 0; i < 20; i++) {
                    send(producer, random.below(PARTITIONS), random);
                }
                Thread.sleep(random.between(1, 5));
                send(producer, hot, random);
                Thread.sleep(random.between(1, 1_000));
            }
            producer.flush();
        }
    }

    private void send(Producer<String, String> producer, int partition, SeededRandom random) {
        Write write = cluster.ledger.newWrite(NAME, topic, partition, random);
        producer.send(
                new ProducerRecord<>(
                        NAME, OptionalInt.of(partition), OptionalLong.empty(), write.key, write.value, List.of()),
                (stored, failure) -> {
                    world.check(failure == null, "every record is acknowledged", () -> write + ": " + failure);
                    if (failure == null) {
                        cluster.ledger.onStored(write, stored.offset());
                    }
                });
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action(
                "slow state readers",
                30,
                random -> cluster.machines.forEach(machine -> machine.process().starve("braid-state-reader", 30_000))));
    }

    @Override
    public void drain() throws Exception {
        world.await("the cold producer", () -> !writer.isAlive());
    }

    @Override
    public void verify() throws Exception {
        Reader reader = new Reader(cluster.ledger, "cold-consumer", false);
        SimProcess process = world.spawn("cold-consumer", () -> {
            KafkaConsumer<String, String> consumer = new KafkaConsumer<>(
                    cluster.clientSettings("auto.offset.reset", "earliest"),
                    new StringDeserializer(),
                    new StringDeserializer());
            consumer.assign(IntStream.range(0, PARTITIONS)
                    .mapToObj(index -> new TopicPartition(NAME, index))
                    .toList());
            while (true) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> reader.onRecord(NAME, record.partition(), record.offset(), record.value()));
            }
        });
        world.awaitNone(() -> reader.missing(List.of(topic)));
        process.kill();
    }
}
