package io.braid.broker.node.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.OffsetRangesResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.placement.Location;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves partitions between the shards of three brokers while Kafka's clients use them. */
@Timeout(120)
class PartitionMoveTest {
    private static TestCluster<TestNode> cluster;
    private static TestMoves moves;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "3", "log.cleaner.backoff.ms", "100");
        moves = new TestMoves(cluster.node(1));
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @Test
    void producersLoseAndRepeatNothingWhileAPartitionCircles() throws Exception {
        cluster.createTopic("busy", 6, Map.of());
        try (NumberedRecords records = new NumberedRecords(client(), "busy", 6, 2)) {
            records.start();
            for (int i = 0; i < 4; i++) {
                records.awaitEveryPartition();
                moves.move("busy", 0);
            }
            records.awaitEveryPartition();
            records.finish();
            moves.awaitState("busy", 0, now -> !now.isActive());
            records.check(client());
        }
        List<Integer> epochs = read("busy").stream()
                .map(record -> record.leaderEpoch().orElseThrow())
                .toList();
        assertThat(epochs).isSorted();
        assertThat(Set.copyOf(epochs)).hasSizeGreaterThanOrEqualTo(5);
    }

    @Test
    void openTransactionsEndInTheNewShard() throws Exception {
        cluster.createTopic("open", 1, Map.of());
        try (var commits = transactional("commits");
                var aborts = transactional("aborts")) {
            send(aborts, "open", "aborted before");
            aborts.abortTransaction();
            aborts.beginTransaction();
            send(commits, "open", "first");
            send(aborts, "open", "aborted after");
            moves.move("open", 0);
            send(commits, "open", "second");
            moves.move("open", 0);
            aborts.abortTransaction();
            commits.commitTransaction();
            aborts.beginTransaction();
            send(aborts, "open", "third");
            aborts.commitTransaction();
        }
        assertThat(read("open")).extracting(ConsumerRecord::value).containsExactly("first", "second", "third");
    }

    @Test
    void deletedRecordsStayDeletedAndTheirProducerStaysKnown() throws Exception {
        cluster.createTopic("deleted", 1, Map.of());
        moves.move("deleted", 0);
        try (var producer = producer(client())) {
            send(producer, "deleted", "a", "b", "c");
            deleteBefore("deleted", 2);
            moves.move("deleted", 0);
            assertThat(read("deleted")).extracting(ConsumerRecord::offset).containsExactly(2L);
            deleteBefore("deleted", 3);
            moves.move("deleted", 0);
            TopicPartition partition = new TopicPartition("deleted", 0);
            assertThat(cluster.admin()
                            .describeProducers(List.of(partition))
                            .partitionResult(partition)
                            .get()
                            .activeProducers())
                    .extracting(state -> state.lastSequence())
                    .containsExactly(2);
            send(producer, "deleted", "d");
        }
        assertThat(read("deleted")).extracting(ConsumerRecord::offset).containsExactly(3L);
    }

    @Test
    void retryOfADeletedBatchSucceedsAfterAMoveOnlyIfItWasAppended() throws Exception {
        cluster.createTopic("retried", 1, Map.of());
        for (int sequence = 0; sequence < 3; sequence++) {
            assertThat(produce("retried", sequence)).isEqualTo(Errors.NONE);
        }
        for (long logStart = 2; logStart <= 3; logStart++) {
            deleteBefore("retried", logStart);
            moves.move("retried", 0);
            assertThat(produce("retried", 1)).isEqualTo(Errors.NONE);
            assertThat(produce("retried", 4)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        assertThat(read("retried")).isEmpty();
    }

    @Test
    void retryOfACompactedBatchSucceedsAfterAMove() throws Exception {
        cluster.createTopic(
                "gaps", 1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "100", "segment.ms", "100"));
        for (int sequence = 0; sequence < 3; sequence++) {
            assertThat(produce("gaps", sequence)).isEqualTo(Errors.NONE);
        }
        awaitValues("gaps", "2");
        moves.move("gaps", 0);
        assertThat(produce("gaps", 1)).isEqualTo(Errors.NONE);
        assertThat(read("gaps")).extracting(ConsumerRecord::offset).containsExactly(2L);
    }

    /** Sends one producer's batch until the result is final. All records have the same key. */
    private static Errors produce(String topic, int sequence) {
        var record = new SimpleRecord(System.currentTimeMillis(), new byte[1], Utils.utf8(Integer.toString(sequence)));
        var batch = MemoryRecords.withIdempotentRecords(Compression.NONE, 1_000_000, (short) 0, sequence, record);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(batch))));
        Callable<Errors> attempt = () -> {
            try (RawConnection connection = new RawConnection(cluster.node(Math.max(1, leaderOf(topic))))) {
                ProduceResponseData response = connection.call(ApiKeys.PRODUCE, 9, request);
                return Errors.forCode(response.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .errorCode());
            }
        };
        return Waits.await("a final result")
                .until(attempt, error -> !(error.exception() instanceof RetriableException));
    }

    @Test
    void topicDeletionReachesTheShardOfAReleasedCopy() throws Exception {
        cluster.createTopic("released", 1, Map.of());
        try (var producer = producer(client())) {
            send(producer, "released", "a");
        }
        moves.move("released", 0);
        moves.move("released", 0);
        moves.awaitState("released", 0, now -> !now.isActive());
        Uuid id = moves.image().topic("released").orElseThrow().id();
        Callable<Long> shards =
                () -> NodeInternals.shardsWithState(cluster.node(1).node(), id);
        Waits.await("the state of all three copies").until(shards, count -> count == 3);

        cluster.admin().deleteTopics(List.of("released")).all().get();

        Waits.await("the deletion of all copies").until(shards, count -> count == 0);
    }

    @Test
    void peersReceiveTheOffsetRangeOfTheNewHome() throws Exception {
        cluster.createTopic("range", 1, Map.of());
        moves.move("range", 0);
        try (var producer = producer(client())) {
            send(producer, "range", "a", "b", "c");
        }
        ClusterImage image = moves.image();
        var request = new OffsetRangesRequest(
                image.clusterId(),
                List.of(new OffsetRangesRequest.Partition(
                        image.topic("range").orElseThrow().id(), 0)));
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try {
            Waits.await("the range")
                    .untilAsserted(() -> assertThat(sendToPeer(leaderOf("range"), request, group)
                                    .ranges())
                            .containsExactly(new OffsetRangesResponse.Range(0, 3, 0, 3)));
        } finally {
            var unused = group.shutdownGracefully();
        }
    }

    @Test
    void batchLargerThanAChunkMoves() throws Exception {
        cluster.createTopic("large", 1, Map.of("max.message.bytes", "21000000"));
        Properties settings = client();
        settings.put("max.request.size", "21000000");
        try (var producer = producer(settings)) {
            send(producer, "large", "x".repeat(20_000_000));
        }
        moves.move("large", 0);
        assertThat(read("large")).extracting(record -> record.value().length()).containsExactly(20_000_000);
    }

    @Test
    void compactionContinuesInTheNewShard() throws Exception {
        cluster.createTopic(
                "keys", 1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "100", "segment.ms", "100"));
        try (var producer = transactional("keys")) {
            send(producer, "keys", "a1", "b1", "a2");
            producer.commitTransaction();
            awaitValues("keys", "b1", "a2");
            moves.move("keys", 0);
            producer.beginTransaction();
            send(producer, "keys", "b2");
            producer.commitTransaction();
        }
        awaitValues("keys", "a2", "b2");
    }

    @Test
    void throttledMoveCanBeCancelledAndSurvivesARestartOfTheSource() throws Exception {
        cluster.createTopic("slow", 1, Map.of("follower.replication.throttled.replicas", "*"));
        while (leaderOf("slow") == 1) {
            moves.move("slow", 0);
        }
        String[] values = Collections.nCopies(5, "x".repeat(500_000)).toArray(String[]::new);
        try (var producer = producer(client())) {
            send(producer, "slow", values);
        }
        throttle(1024);
        Location home = moves.relocation("slow", 0).home();
        moves.start("slow", 0);
        moves.awaitState("slow", 0, now -> now.incoming().isPresent());
        moves.submit("slow", 0, new MoveStep.Cancel());
        moves.awaitState("slow", 0, now -> !now.isActive() && now.home().equals(home));

        int target = moves.start("slow", 0);
        moves.awaitState("slow", 0, now -> now.incoming().isPresent());
        int source = leaderOf("slow");
        cluster.take(source).close();
        cluster.start(source);
        assertThat(moves.relocation("slow", 0).home()).isEqualTo(home);
        throttle(Long.MAX_VALUE);
        moves.awaitState("slow", 0, now -> !now.isActive() && now.home().shardId() == target);
        assertThat(read("slow"))
                .extracting(record -> record.value().length())
                .isEqualTo(Collections.nCopies(5, 500_000));
    }

    private static int leaderOf(String topic) {
        return moves.image()
                .shard(moves.relocation(topic, 0).home().shardId())
                .orElseThrow()
                .leader();
    }

    private static void throttle(long rate) throws Exception {
        var set = new AlterConfigOp(
                new ConfigEntry("follower.replication.throttled.rate", Long.toString(rate)), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(set)))
                .all()
                .get();
    }

    private static void deleteBefore(String topic, long offset) throws Exception {
        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    private static Properties client() {
        return NumberedRecords.resilientClient(cluster.bootstrap());
    }

    private static KafkaProducer<String, String> producer(Properties settings) {
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static KafkaProducer<String, String> transactional(String id) {
        Properties settings = client();
        settings.put("transactional.id", id);
        var producer = producer(settings);
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** Sends each value with its first character as the key. */
    private static void send(KafkaProducer<String, String> producer, String topic, String... values) throws Exception {
        for (String value : values) {
            producer.send(new ProducerRecord<>(topic, 0, value.substring(0, 1), value))
                    .get();
        }
    }

    private static void awaitValues(String topic, String... values) {
        Waits.await("compaction")
                .untilAsserted(() -> assertThat(read(topic))
                        .extracting(ConsumerRecord::value)
                        .containsExactly(values));
    }

    /** Reads the committed records of the first partition, up to its high watermark. */
    private static List<ConsumerRecord<String, String>> read(String topic) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        long end = cluster.admin()
                .listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
        Properties settings = client();
        settings.putAll(Map.of(
                "isolation.level", "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", "20"));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }

    private static OffsetRangesResponse sendToPeer(int broker, OffsetRangesRequest request, EventLoopGroup group)
            throws Exception {
        int port = moves.image()
                .broker(broker)
                .flatMap(found -> found.endpoint(ReplicationApis.LISTENER))
                .orElseThrow()
                .port();
        try (ProtocolClient peer = ProtocolClient.connect("127.0.0.1", port, ReplicationApis.CATALOG, group)
                .get()) {
            return (OffsetRangesResponse)
                    peer.send(ReplicationApis.OFFSET_RANGES, (short) 0, request, Duration.ofSeconds(30))
                            .get();
        }
    }
}
