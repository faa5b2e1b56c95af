package io.braid.broker.node.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves a partition within one broker while a producer without idempotence has many requests in flight. */
@Timeout(120)
class MoveOrderTest {
    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void noBatchIsRejectedOrOvertaken(String compression, @TempDir Path data) throws Exception {
        List<Future<RecordMetadata>> sent = new ArrayList<>();
        try (TestNode node = TestNode.start(data, "shards.per.pool", "2");
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                node.bootstrap(),
                                "enable.idempotence",
                                false,
                                "retries",
                                0,
                                "linger.ms",
                                0,
                                "batch.size",
                                0,
                                "max.in.flight.requests.per.connection",
                                50,
                                "compression.type",
                                compression),
                        new StringSerializer(),
                        new StringSerializer())) {
            ProducerRecord<String, String> record = new ProducerRecord<>("plain", 0, null, "v");
            Waits.await("the first write")
                    .ignoreExceptions()
                    .until(() -> producer.send(record).get().offset() == 0);
            CompletableFuture<Void> moved = CompletableFuture.runAsync(
                    () -> IntStream.range(0, 5).forEach(i -> new TestMoves(node).move("plain", 0)));
            while (!moved.isDone()) {
                sent.add(producer.send(record));
                sent.get(Math.max(0, sent.size() - 20)).get();
            }
            moved.get();
            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i + 1L);
            }
        }
    }
}
