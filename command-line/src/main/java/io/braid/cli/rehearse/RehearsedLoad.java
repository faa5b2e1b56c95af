package io.braid.cli.rehearse;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes to a topic and reads along, for as many requests as it takes until the JVM has optimised what serves them. An archive with profiles
 * (JEP 515) has only those of methods that got so far in the rehearsal. Blocks; used once.
 */
final class RehearsedLoad {
    private static final int RECORD_BYTES = 1024;
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Batches of every size take turns, so that the profiles know all ways through the code. */
    private static final List<Turn> TURNS =
            List.of(new Turn(0, 2_000), new Turn(16 << 10, 4_000), new Turn(128 << 10, 8_000));

    /** @param batchBytes 0 for a batch of each record */
    private record Turn(int batchBytes, int records) {}

    private final String bootstrap;
    private final String topic;
    private final int rounds;
    private volatile boolean failed;

    /** @param rounds of 14 MB each */
    RehearsedLoad(String bootstrap, String topic, int rounds) {
        this.bootstrap = bootstrap;
        this.topic = topic;
        this.rounds = rounds;
    }

    /** Returns how many records were read, which is all that were written unless the node has stalled or has no room. */
    int run() {
        CompletableFuture<Integer> read =
                CompletableFuture.supplyAsync(this::read, task -> new Thread(task, "rehearsal").start());
        for (int turn = 0; turn < rounds * TURNS.size() && !failed; turn++) {
            write(TURNS.get(turn % TURNS.size()));
        }
        return read.join();
    }

    private void write(Turn turn) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                bootstrap,
                "request.timeout.ms",
                (int) PATIENCE.toMillis() / 2,
                "delivery.timeout.ms",
                (int) PATIENCE.toMillis(),
                "max.block.ms",
                PATIENCE.toMillis(),
                "batch.size",
                turn.batchBytes(),
                "linger.ms",
                turn.batchBytes() == 0 ? 0 : 5);
        ByteArraySerializer bytes = new ByteArraySerializer();
        byte[] value = new byte[RECORD_BYTES];
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(config, bytes, bytes)) {
            for (int i = 0; i < turn.records() && !failed; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, value), this::onAnswer);
                if (turn.batchBytes() == 0 && i % 2 == 0) {
                    producer.flush();
                }
            }
        }
    }

    private void onAnswer(RecordMetadata stored, Exception failure) {
        if (failure != null) {
            failed = true;
        }
    }

    private int read() {
        int wanted = rounds * TURNS.stream().mapToInt(Turn::records).sum();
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
                more = consumer.poll(PATIENCE).count();
            }
        }
        return read;
    }
}
