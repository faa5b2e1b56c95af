package io.braid.cli.rehearse;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Produces to and consumes from a topic until the JVM has optimized the request paths. An archive with method profiles
 * (JEP 515) covers only the methods that were optimized during the rehearsal. Blocks; single use.
 */
final class RehearsedLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Alternates between batch sizes and codecs so that the profiles cover all code paths. */
    private static final List<Phase> PHASES = List.of(
            new Phase(0, 1024, 2_000, "none"),
            new Phase(16 << 10, 1024, 4_000, "none"),
            new Phase(128 << 10, 1024, 4_000, "none"),
            new Phase(4 << 10, 100, 10_000, "lz4"),
            new Phase(4 << 10, 100, 10_000, "zstd"));

    /**
     * One phase of a round.
     *
     * @param batchBytes the batch size, or 0 for one batch per record
     */
    private record Phase(int batchBytes, int recordBytes, int records, String codec) {}

    private final String bootstrap;
    private final String topic;
    private final int rounds;
    private volatile boolean failed;

    /**
     * Creates the load.
     *
     * @param rounds the number of rounds, 12 MB each
     */
    RehearsedLoad(String bootstrap, String topic, int rounds) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.rounds = rounds;
    }

    /**
     * Runs the load and returns the number of records consumed. That equals the number produced unless the node stalled
     * or ran out of space.
     */
    int run() {
        CompletableFuture<Integer> read =
                CompletableFuture.supplyAsync(this::read, task -> new Thread(task, "rehearsal").start());
        for (int turn = 0; turn < rounds * PHASES.size() && !failed; turn++) {
            write(PHASES.get(turn % PHASES.size()));
        }
        return read.join();
    }

    private void write(Phase turn) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "request.timeout.ms",
                (int) TIMEOUT.toMillis() / 2,
                "delivery.timeout.ms",
                (int) TIMEOUT.toMillis(),
                "max.block.ms",
                TIMEOUT.toMillis(),
                "compression.type",
                turn.codec(),
                "batch.size",
                turn.batchBytes(),
                "linger.ms",
                turn.batchBytes() == 0 ? 0 : 5);
        ByteArraySerializer bytes = new ByteArraySerializer();
        byte[] value = new byte[turn.recordBytes()];
        Random random = new Random(1);
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(config, bytes, bytes)) {
            for (int i = 0; i < turn.records() && !failed; i++) {
                // Random digits compress about as well as JSON does.
                for (int at = 0; at < Math.min(value.length, 64); at++) {
                    value[at] = (byte) ('0' + random.nextInt(10));
                }
                byte[] key = turn.codec().equals("none") ? null : Arrays.copyOf(value, 8);
                var unused = producer.send(new ProducerRecord<>(topic, key, value), this::onCompletion);
                if (turn.batchBytes() == 0 && i % 2 == 0) {
                    producer.flush();
                }
            }
        }
    }

    private void onCompletion(RecordMetadata stored, Exception failure) {
        if (failure != null) {
            failed = true;
        }
    }

    private int read() {
        int wanted = rounds * PHASES.stream().mapToInt(Phase::records).sum();
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                topic,
                "group.protocol",
                "consumer",
                "auto.offset.reset",
                "earliest");
        ByteArrayDeserializer bytes = new ByteArrayDeserializer();
        int read = 0;
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(config, bytes, bytes)) {
            consumer.subscribe(List.of(topic));
            for (int more = 1; read < wanted && more > 0; read += more) {
                more = consumer.poll(TIMEOUT).count();
            }
        }
        return read;
    }
}
