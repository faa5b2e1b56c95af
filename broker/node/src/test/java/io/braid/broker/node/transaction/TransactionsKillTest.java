package io.braid.broker.node.transaction;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills three node processes one after the other while transactional producers write. A read_committed consumer must
 * see all or none of each transaction's records, and must reach the end of the log.
 */
@Timeout(300)
class TransactionsKillTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 24;
    private static final int WRITERS = 3;

    /** The pause of a writer's open transaction, which leaves CPU time for a starting node. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    @TempDir
    Path data;

    /**
     * Returns the partitions that a transaction writes to. It omits some, so that offsets differ between partitions.
     */
    private static List<Integer> partitions(int number) {
        return IntStream.range(0, PARTITIONS)
                .filter(partition -> (partition + number) % 5 > 1)
                .boxed()
                .toList();
    }

    /** The outcome of a transaction, as known to its producer. */
    private enum Outcome {
        COMMITTED,
        ABORTED,
        UNKNOWN
    }

    /** Writes transactions in sequence, with one record per partition, and commits three out of four. */
    private static final class Writer extends Thread {
        private final Properties client;
        private final Map<String, Outcome> ends;
        private final AtomicInteger committed;
        private volatile boolean stopped;

        Writer(String id, Properties bootstrap, Map<String, Outcome> ends, AtomicInteger committed) {
            super(id);
            this.client = new Properties();
            client.putAll(bootstrap);
            client.put("transactional.id", id);
            client.put("max.block.ms", "30000");
            this.ends = ends;
            this.committed = committed;
        }

        @Override
        public void run() {
            int next = 0;
            while (!stopped) {
                try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
                    producer.initTransactions();
                    while (!stopped) {
                        int number = next++;
                        String name = getName() + "-" + number;
                        ends.put(name, Outcome.UNKNOWN);
                        ends.put(name, write(producer, name, partitions(number), number % 4 != 0));
                    }
                } catch (KafkaException e) {
                    System.out.println(getName() + " restarts: " + e);
                }
            }
        }

        private Outcome write(
                KafkaProducer<byte[], byte[]> producer, String name, List<Integer> partitions, boolean commits) {
            producer.beginTransaction();
            for (int partition : partitions) {
                var unused = producer.send(
                        new ProducerRecord<>(TOPIC, partition, null, name.getBytes(StandardCharsets.UTF_8)));
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            if (!commits) {
                producer.flush();
                producer.abortTransaction();
                return Outcome.ABORTED;
            }
            while (true) {
                try {
                    producer.commitTransaction();
                    committed.incrementAndGet();
                    return Outcome.COMMITTED;
                } catch (TimeoutException e) {
                    // The commit may be retried.
                }
            }
        }
    }

    @Test
    void transactionsStayAtomicWhicheverNodeIsKilled() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(data, 3, "min.insync.replicas", "2")) {
            cluster.createTopic(TOPIC, PARTITIONS, Map.of());
            cluster.awaitInSync(TOPIC, 3);
            Map<String, Outcome> ends = new ConcurrentHashMap<>();
            AtomicInteger committed = new AtomicInteger();
            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            List<Writer> writers = IntStream.range(0, WRITERS)
                    .mapToObj(i -> new Writer("writer" + i, client, ends, committed))
                    .toList();
            writers.forEach(Thread::start);
            try {
                awaitMore(committed, 20);
                for (int victim = 1; victim <= 3; victim++) {
                    cluster.take(victim).kill();
                    awaitMore(committed, 20);
                    cluster.start(victim);
                    cluster.awaitInSync(TOPIC, 3);
                    awaitMore(committed, 10);
                }
            } finally {
                writers.forEach(writer -> writer.stopped = true);
                for (Writer writer : writers) {
                    writer.join(60_000);
                }
            }
            check(ends, read(client));
        }
    }

    private static void awaitMore(AtomicInteger committed, int transactions) {
        int wanted = committed.get() + transactions;
        await(wanted + " transactions are committed").until(() -> committed.get() >= wanted);
    }

    /** Returns the partitions in which each transaction was read. */
    private static Map<String, List<Integer>> read(Properties client) {
        Properties reader = new Properties();
        reader.put("bootstrap.servers", client.get("bootstrap.servers"));
        reader.put("isolation.level", "read_committed");
        List<TopicPartition> all = IntStream.range(0, PARTITIONS)
                .mapToObj(p -> new TopicPartition(TOPIC, p))
                .toList();
        Map<String, List<Integer>> found = new HashMap<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(reader, new ByteArrayDeserializer(), new ByteArrayDeserializer());
                KafkaConsumer<byte[], byte[]> uncommitted = new KafkaConsumer<>(
                        Map.of("bootstrap.servers", client.get("bootstrap.servers")),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(all);
            consumer.seekToBeginning(all);
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(all);
            await("the last stable offset reaches the log end offset").until(() -> {
                for (ConsumerRecord<byte[], byte[]> r : consumer.poll(Duration.ofMillis(100))) {
                    found.computeIfAbsent(new String(r.value(), StandardCharsets.UTF_8), name -> new ArrayList<>())
                            .add(r.partition());
                }
                return all.stream().allMatch(p -> consumer.position(p) >= ends.get(p));
            });
        }
        return found;
    }

    private static void check(Map<String, Outcome> ends, Map<String, List<Integer>> found) {
        int unknown = 0;
        for (Map.Entry<String, Outcome> one : ends.entrySet()) {
            List<Integer> written = partitions(
                    Integer.parseInt(one.getKey().substring(one.getKey().indexOf('-') + 1)));
            List<Integer> partitions = new ArrayList<>(found.getOrDefault(one.getKey(), List.of()));
            partitions.sort(null);
            switch (one.getValue()) {
                case COMMITTED ->
                    assertThat(partitions).as("committed " + one.getKey()).isEqualTo(written);
                case ABORTED ->
                    assertThat(partitions).as("aborted " + one.getKey()).isEmpty();
                default -> {
                    unknown++;
                    assertThat(partitions).as("all or none of " + one.getKey()).isIn(written, List.of());
                }
            }
        }
        System.out.println("transactions: " + ends.size() + ", with an unknown outcome: " + unknown);
    }
}
