package io.braid.broker.node.gateway;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills and restarts brokers in turn while an idempotent producer and a consumer group connect to a single address. The
 * clients must see a pause but no error.
 */
@Timeout(600)
class GatewayKillTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 48;

    @TempDir
    Path data;

    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicLong read = new AtomicLong();
    private final ConcurrentLinkedQueue<Exception> failed = new ConcurrentLinkedQueue<>();

    private void consume(Properties client) {
        client.put("group.id", "readers");
        client.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!stop.get()) {
                int count = consumer.poll(Duration.ofMillis(100)).count();
                if (count > 0) {
                    consumer.commitSync();
                    read.addAndGet(count);
                }
            }
        } catch (RuntimeException e) {
            failed.add(e);
        }
    }

    @Test
    void clientsSeeAPauseAndNoErrorWhileTheOtherBrokersAreKilledInTurn() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(data, 3, settings())) {
            long retries = killInTurn(cluster, cluster.gateway(1), 2, 3);
            assertThat(retries).as("records that the client retried").isZero();
        }
    }

    /** A client that loses its connection continues at another gateway, which presents the same identity. */
    @Test
    @Tag("release")
    void anyBrokerMayBeKilledBehindALoadBalancer() throws Exception {
        try (LoadBalancer balancer = new LoadBalancer()) {
            String[] settings =
                    settings("advertised.listeners", "PLAINTEXT://127.0.0.1:{kafka},GATE://" + balancer.address());
            try (TestCluster<NodeProcess> cluster = TestCluster.processes(data, 3, settings)) {
                balancer.serve(List.of(cluster.gateway(1), cluster.gateway(2), cluster.gateway(3)));
                killInTurn(cluster, balancer.address(), 1, 2, 3);
            }
        }
    }

    private static String[] settings(String... more) {
        return Stream.of(GatewayTest.GATEWAYS, List.of("min.insync.replicas", "1"), List.of(more))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    /**
     * Kills and restarts brokers while clients produce and consume. Returns the number of records that the producer
     * retried.
     */
    private long killInTurn(TestCluster<NodeProcess> cluster, String address, int... victims) throws Exception {
        cluster.createTopic(TOPIC, PARTITIONS, Map.of());
        cluster.awaitInSync(TOPIC, 3);
        Properties client = NumberedRecords.resilientClient(address);
        Thread consumer = new Thread(() -> consume(NumberedRecords.resilientClient(address)));
        consumer.start();
        int roundMs = 4 * PARTITIONS; // one record per partition and round, or 250 records per second
        try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, roundMs)) {
            records.start();
            records.awaitAcks(500);
            for (int victim : victims) {
                long killedNs = System.nanoTime();
                cluster.take(victim).kill();
                long pauseMs = (records.awaitEveryPartition() - killedNs) / 1_000_000;
                System.out.println(
                        "writes through a gateway resumed after kill -9 of " + victim + ", in ms: " + pauseMs);
                cluster.start(victim);
                cluster.awaitInSync(TOPIC, 3);
                records.awaitAcks(records.acks() + 500);
            }
            records.finish();
            await("all records are consumed").until(() -> read.get() >= records.acks() || !failed.isEmpty());
            stop.set(true);
            consumer.join();
            assertThat(failed).isEmpty();
            assertThat(read).as("each record is consumed once").hasValue(records.acks());
            records.check(client);
            return records.retries();
        } finally {
            stop.set(true);
        }
    }
}
