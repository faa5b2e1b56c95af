package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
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
 * An idempotent producer and a group that reach one address only, while brokers are killed and started again in turn: the clients see a pause and no error.
 */
@Timeout(600)
@Tag("long")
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
            assertThat(retries).as("batches sent again by the client").isZero();
        }
    }

    /** Whoever loses its connection goes on at another gateway, which looks like the one before. */
    @Test
    void behindALoadBalancerAnyBrokerMayBeKilled() throws Exception {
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
        return Stream.of(GatewayTest.GATEWAYS, new String[] {"min.insync.replicas", "1"}, more)
                .flatMap(Arrays::stream)
                .toArray(String[]::new);
    }

    /** Kills and starts brokers while clients write and read; returns how often the producer had to send a batch again. */
    private long killInTurn(TestCluster<NodeProcess> cluster, String address, int... victims) throws Exception {
        cluster.createTopic(TOPIC, PARTITIONS, Map.of());
        cluster.awaitInSync(TOPIC, 3);
        Properties client = NumberedRecords.patientClient(address);
        Thread consumer = new Thread(() -> consume(NumberedRecords.patientClient(address)));
        consumer.start();
        int roundMs = PARTITIONS; // a record to each, which makes a thousand a second
        try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, roundMs)) {
            records.start();
            records.awaitAcks(2_000);
            for (int victim : victims) {
                long killedNs = System.nanoTime();
                cluster.take(victim).kill();
                long pauseMs = (records.awaitEveryPartition() - killedNs) / 1_000_000;
                System.out.println("writes through a gateway after kill -9 of " + victim + ", ms: " + pauseMs);
                cluster.start(victim);
                cluster.awaitInSync(TOPIC, 3);
                records.awaitAcks(records.acks() + 2_000);
            }
            records.finish();
            ThreeNodes.await("all is read", () -> read.get() >= records.acks() || !failed.isEmpty());
            stop.set(true);
            consumer.join();
            assertThat(failed).isEmpty();
            assertThat(read).as("read once").hasValue(records.acks());
            records.check(client);
            return records.retries();
        } finally {
            stop.set(true);
        }
    }
}
