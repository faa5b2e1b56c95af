package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.client.ClusterClient;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how records complete when brokers fail, respond late or reject them. */
@Tag("integration")
class ProducerFailuresTest {
    private List<FakeBroker> brokers;

    @BeforeEach
    void start() throws Exception {
        brokers = FakeBroker.cluster(2);
    }

    @AfterEach
    void stop() {
        brokers.forEach(FakeBroker::close);
    }

    private ProducerBuilder<byte[], Integer> builder() {
        return Producer.<byte[], Integer>builder(
                        brokers.get(0).bootstrap(),
                        Serializer.bytes(),
                        (topic, n) -> ByteBuffer.allocate(4).putInt(n).array())
                .client(c -> c.requestTimeout(Duration.ofMillis(500)));
    }

    private static List<CompletableFuture<RecordMetadata>> send(Producer<byte[], Integer> producer, int from, int to) {
        List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
        for (int i = from; i < to; i++) {
            sent.add(producer.send(new ProducerRecord<>("t", null, i)));
        }
        return sent;
    }

    private static void awaitAll(List<CompletableFuture<RecordMetadata>> sent) throws Exception {
        CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).get(60, TimeUnit.SECONDS);
    }

    private void expectLog(int records) {
        assertThat(brokers.get(0).log())
                .isEqualTo(java.util.stream.IntStream.range(0, records).boxed().toList());
    }

    @Test
    void requestWithoutResponseIsResentOnNewConnection() throws Exception {
        brokers.get(0).script(request -> request == 0 ? null : Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().build()) {
            awaitAll(send(producer, 0, 20));
        }
        expectLog(20);
    }

    @Test
    void conditionIsNotSentToBrokerThatWouldIgnoreIt() throws Exception {
        try (Producer<byte[], Integer> producer = builder().build()) {
            CompletableFuture<RecordMetadata> sent = producer.sendIfEndIs(0, new ProducerRecord<>("t", null, 1));

            assertThatThrownBy(() -> sent.get(60, TimeUnit.SECONDS))
                    .hasCauseInstanceOf(UnsupportedVersionException.class)
                    .hasMessageContaining("braid features upgrade");
        }
        assertThat(brokers.get(0).produced()).isZero();
    }

    @Test
    void retriableErrorsAreNotReported() throws Exception {
        Errors[] errors = {
            Errors.NOT_ENOUGH_REPLICAS,
            Errors.KAFKA_STORAGE_ERROR,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.CORRUPT_MESSAGE,
            Errors.NONE
        };
        brokers.get(0).script(request -> request < 20 ? errors[request % errors.length] : Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().build()) {
            awaitAll(send(producer, 0, 200));
        }
        expectLog(200);
    }

    @Test
    void acksLeaderDisablesIdempotence() throws Exception {
        brokers.get(0).script(request -> request % 3 == 1 ? Errors.NOT_ENOUGH_REPLICAS : Errors.NONE);
        try (Producer<byte[], Integer> producer =
                builder().acks(Acks.LEADER).maxRequestsInFlight(1).build()) {
            List<CompletableFuture<RecordMetadata>> sent = send(producer, 0, 100);
            awaitAll(sent);

            assertThat(sent).extracting(record -> record.join().offset()).contains(0L, 99L);
        }
        expectLog(100);
        assertThat(brokers.get(0).producers()).as("known producers").isZero();
        assertThat(brokers.get(0).acks()).containsExactly("1");
    }

    @Test
    void withAcksNoneRejectionLosesOnlyInFlightRecords() throws Exception {
        brokers.get(0).script(request -> request == 1 ? Errors.KAFKA_STORAGE_ERROR : Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().acks(Acks.NONE).build()) {
            CompletableFuture<RecordMetadata> first = send(producer, 0, 1).get(0);
            assertThat(first.get(60, TimeUnit.SECONDS).offset()).isEqualTo(RecordMetadata.UNKNOWN_OFFSET);
            awaitAll(send(producer, 100, 101));
            for (int i = 1; brokers.get(0).log().size() < 20; i++) {
                awaitAll(send(producer, i, i + 1));
            }
        }
        assertThat(brokers.get(0).log()).startsWith(0).doesNotContain(100).isSorted();
        assertThat(brokers.get(0).acks()).containsExactly("0");
    }

    /** The request timeout is long, so that only the script causes retries. */
    private ProducerBuilder<byte[], Integer> withRetries(int retries) {
        return builder().client(c -> c.requestTimeout(Duration.ofMinutes(1))).retries(retries);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "2, true", "0, false", "2, false"})
    void batchFailsWhenItsRetriesAreExhaustedAndLaterBatchesSucceed(int retries, boolean idempotent) throws Exception {
        brokers.get(0)
                .script(request -> request >= 1 && request <= 1 + retries ? Errors.NOT_ENOUGH_REPLICAS : Errors.NONE);
        try (Producer<byte[], Integer> producer =
                withRetries(retries).idempotent(idempotent).build()) {
            awaitAll(send(producer, 0, 1));

            assertThatThrownBy(() -> awaitAll(send(producer, 100, 101)))
                    .hasCauseInstanceOf(NotEnoughReplicasException.class);
            assertThat(brokers.get(0).produced()).isEqualTo(2 + retries);

            awaitAll(send(producer, 1, 20));
        }
        expectLog(20);
        assertThat(brokers.get(0).producers()).as("known producers").isEqualTo(idempotent ? 1 : 0);
        assertThat(brokers.get(0).acks()).containsExactly("-1");
    }

    @Test
    void batchWithoutResponseIsNotResentWithoutRetries() throws Exception {
        brokers.get(0).script(request -> request == 0 ? null : Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().retries(0).build()) {
            assertThatThrownBy(() -> awaitAll(send(producer, 0, 1))).hasCauseInstanceOf(RetriableException.class);
        }
        expectLog(0);
    }

    @Test
    void featuresThatNeedIdempotenceAreRejectedWithoutIt() {
        assertThatThrownBy(() -> builder().idempotent(true).acks(Acks.LEADER).build())
                .hasMessage("idempotence requires acks ALL, not LEADER");
        assertThatThrownBy(() -> builder().idempotent(false).buildTransactional("id"))
                .hasMessage("transactions require idempotence");
        try (Producer<byte[], Integer> producer = builder().idempotent(false).build()) {
            assertThatThrownBy(() -> producer.sendIfEndIs(0, new ProducerRecord<>("t", null, 1)))
                    .hasMessage("a conditional append requires idempotence");
        }
    }

    @Test
    void releasedTopicLeavesTheRoutingTable() throws Exception {
        try (ClusterClient cluster = ClusterClient.open(withRetries(0).config().client())) {
            cluster.use("t").get(60, TimeUnit.SECONDS);
            assertThat(cluster.eventLoop().submit(cluster::routing).get().topics())
                    .containsExactly("t");

            cluster.release("t");

            assertThat(cluster.eventLoop().submit(cluster::routing).get().topics())
                    .isEmpty();
        }
    }

    @Test
    void shortConfigConstructorUsesTheBuildersDefaults() {
        ProducerConfig built = builder().config();

        assertThat(new ProducerConfig(
                        built.client(),
                        built.batchBytes(),
                        built.maxRequestBytes(),
                        built.bufferBytes(),
                        built.linger(),
                        built.adaptiveLinger(),
                        built.compression(),
                        built.maxBlock(),
                        built.deliveryTimeout(),
                        built.maxRequestsInFlight()))
                .isEqualTo(built);
    }

    @Test
    void leaderHintRedirectsImmediately() throws Exception {
        brokers.get(0).script(request -> Errors.NOT_LEADER_OR_FOLLOWER);
        brokers.get(0).hint(1);
        try (Producer<byte[], Integer> producer = builder().build()) {
            awaitAll(send(producer, 0, 1));
            awaitAll(send(producer, 1, 50));
        }
        expectLog(50);
        assertThat(brokers.get(0).produced()).as("requests to the old leader").isEqualTo(1);
    }

    @Test
    void expiredRecordsFailAndLaterRecordsSucceed() throws Exception {
        brokers.get(0).script(request -> Errors.NOT_ENOUGH_REPLICAS);
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        try (Producer<byte[], Integer> producer = builder()
                .deliveryTimeout(Duration.ofSeconds(3))
                .metrics(registry)
                .build()) {
            CompletableFuture<RecordMetadata> late = send(producer, 0, 1).get(0);

            assertThatThrownBy(() -> late.get(60, TimeUnit.SECONDS))
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("not acknowledged within 3000 ms")
                    .hasMessageContaining("NotEnoughReplicas");
            assertThat(registry.get("braid.producer.errors").counter().count()).isEqualTo(1);
            assertThat(registry.get("braid.producer.retries").counter().count()).isPositive();
        }
        brokers.get(0).script(request -> Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().build()) {
            awaitAll(send(producer, 0, 10));
        }
        expectLog(10);
    }

    @Test
    void fatalErrorFailsOnlyItsOwnRecords() throws Exception {
        brokers.get(0).script(request -> request == 1 ? Errors.TOPIC_AUTHORIZATION_FAILED : Errors.NONE);
        try (Producer<byte[], Integer> producer = builder().build()) {
            awaitAll(send(producer, 0, 1));
            CompletableFuture<RecordMetadata> rejected =
                    send(producer, 100, 101).get(0);
            assertThatThrownBy(() -> rejected.get(60, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOf(TopicAuthorizationException.class);
            awaitAll(send(producer, 1, 10));
        }
        expectLog(10);
    }

    @Test
    void fullBufferBlocksOrFailsImmediately() throws Exception {
        brokers.get(0).script(request -> null);
        try (Producer<byte[], Integer> producer = builder()
                .client(c -> c.requestTimeout(Duration.ofSeconds(20)))
                .bufferBytes(256 << 10)
                .maxBlock(Duration.ofMillis(300))
                .build()) {
            assertThat(producer.partitionCount("t")).isEqualTo(1);
            List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();
            do {
                sent.addAll(send(producer, 0, 1));
                assertThat(producer.bufferedBytes()).isLessThanOrEqualTo(256 << 10);
            } while (!sent.get(sent.size() - 1).isCompletedExceptionally());

            assertThatThrownBy(() -> sent.get(sent.size() - 1).get()).cause().isInstanceOf(BufferFullException.class);
            assertThat(producer.close(Duration.ofMillis(50))).isFalse();
            assertThatThrownBy(() -> sent.get(0).get(60, TimeUnit.SECONDS))
                    .cause()
                    .isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> send(producer, 0, 1)).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void closingEndsASendThatWaitsForMemory() throws Exception {
        brokers.get(0).script(request -> null);
        Producer<byte[], Integer> producer = builder()
                .client(c -> c.requestTimeout(Duration.ofSeconds(60)))
                .bufferBytes(256 << 10)
                .build();
        assertThat(producer.partitionCount("t")).isEqualTo(1);
        CompletableFuture<CompletableFuture<RecordMetadata>> last = new CompletableFuture<>();
        Thread sender = new Thread(() -> {
            CompletableFuture<RecordMetadata> sent;
            do {
                sent = send(producer, 0, 1).get(0);
            } while (!sent.isCompletedExceptionally());
            last.complete(sent);
        });
        sender.start();
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(() -> sender.getState() == Thread.State.TIMED_WAITING);

        assertThat(producer.close(Duration.ofMillis(50))).isFalse();

        assertThatThrownBy(() -> last.get(60, TimeUnit.SECONDS).get())
                .cause()
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void invalidRecordsFailBeforeBeingSent() {
        try (Producer<byte[], Integer> producer = Producer.<byte[], Integer>builder(
                        brokers.get(0).bootstrap(), Serializer.bytes(), (topic, n) -> {
                            if (n < 0) {
                                throw new IllegalStateException("negative");
                            }
                            return new byte[n];
                        })
                .maxBlock(Duration.ofMillis(300))
                .build()) {
            assertThat(producer.partitionCount("t")).isEqualTo(1);
            assertThat(failure(producer, new ProducerRecord<>("t", null, -1)))
                    .isInstanceOf(SerializationException.class);
            assertThat(failure(producer, new ProducerRecord<>("t", null, 2 << 20)))
                    .isInstanceOf(RecordTooLargeException.class);
            assertThat(failure(producer, new ProducerRecord<>("unknown", null, 1)))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("unknown");
            assertThat(failure(producer, new ProducerRecord<>("t", 5, null, 1)))
                    .isInstanceOf(TimeoutException.class)
                    .hasMessageContaining("has no partition 5");
        }
    }

    private static Throwable failure(Producer<byte[], Integer> producer, ProducerRecord<byte[], Integer> record) {
        try {
            producer.send(record).get(60, TimeUnit.SECONDS);
            throw new AssertionError("sent");
        } catch (ExecutionException e) {
            return e.getCause();
        } catch (InterruptedException | java.util.concurrent.TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void bootstrapsAgainWhenAllKnownBrokersAreUnreachable() throws Exception {
        List<FakeBroker> first = FakeBroker.cluster(1);
        String bootstrap = first.get(0).bootstrap() + "," + brokers.get(0).bootstrap();
        try (Producer<byte[], Integer> producer = Producer.<byte[], Integer>builder(
                        bootstrap,
                        Serializer.bytes(),
                        (topic, n) -> ByteBuffer.allocate(4).putInt(n).array())
                .client(c -> c.requestTimeout(Duration.ofMillis(500)))
                .build()) {
            assertThat(producer.partitionCount("t")).isEqualTo(1);
            first.get(0).close();
            awaitAll(send(producer, 0, 10));
        }
        expectLog(10);
    }
}
