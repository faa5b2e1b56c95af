package io.braid.simulation.records;

import io.braid.client.producer.CompressionCodec;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.ledger.Write;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Writes to the shared topics with Braid's or Kafka's idempotent producer. The seed selects the client and the codec. */
final class SharedProducer extends Actor {
    private final String name;
    private final String bootstrap;
    private final int maxPauseMs;
    private final SeededRandom random;
    private final CompressionCodec codec;

    SharedProducer(Cluster cluster, String name, String bootstrap, int maxPauseMs) {
        super(cluster);
        this.name = name;
        this.bootstrap = bootstrap;
        this.maxPauseMs = maxPauseMs;
        random = world.random(name);
        // Most runs need uncompressed records to fill their segments.
        codec = random.oneIn(3) ? random.pick(List.of(CompressionCodec.values())) : CompressionCodec.NONE;
    }

    void start() {
        world.spawnWriter(name, random.oneIn(3) ? this::runKafka : this::runBraid);
    }

    private void runBraid() throws InterruptedException {
        world.log("uses Braid's client with " + codec);
        try (var producer = Cluster.braidProducer(bootstrap).compression(codec).build()) {
            keepWriting(write -> producer.send(
                    write.toBraid(), (stored, failure) -> onResult(write, failure, () -> stored.offset())));
            producer.flush();
        }
    }

    private void runKafka() throws InterruptedException {
        world.log("uses Kafka's client with " + codec);
        var producer = cluster.kafkaProducer(
                "bootstrap.servers=" + bootstrap,
                "max.block.ms=120000", // A silent broker can hold the only metadata request for two request timeouts.
                "compression.type=" + codec.name().toLowerCase(Locale.ROOT));
        keepWriting(write -> {
            var unused = producer.send(
                    write.toKafka(), (stored, failure) -> onResult(write, failure, () -> stored.offset()));
        });
        producer.flush();
    }

    private void keepWriting(Consumer<Write> send) throws InterruptedException {
        while (world.isWriting()) {
            for (long left = random.between(1, 8); left > 0; left--) {
                send.accept(cluster.ledger.newWrite(name, random));
            }
            Thread.sleep(random.between(1, maxPauseMs));
        }
    }

    private void onResult(Write write, Throwable failure, LongSupplier offset) {
        world.check(failure == null, "every record is acknowledged", () -> write + ": " + failure);
        if (failure == null) {
            world.tally.count("records acknowledged");
            cluster.ledger.onStored(write, offset.getAsLong());
        }
    }
}
