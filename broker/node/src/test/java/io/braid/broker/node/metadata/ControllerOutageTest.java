package io.braid.broker.node.metadata;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.ConcurrentStart;
import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.Ports;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests three brokers with three dedicated controllers while there is no active controller. */
@Timeout(300)
class ControllerOutageTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 12;

    @TempDir
    Path data;

    private final Map<Integer, NodeProcess> controllers = new TreeMap<>();
    private final Map<Integer, String[]> configured = new TreeMap<>();
    private final List<TestNode> brokers = new ArrayList<>();
    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicLong consumed = new AtomicLong();

    @Test
    void dataFlowsWithoutAControllerMajorityAndMetadataChangesResumeWithOne() throws Exception {
        start();
        String bootstrap = brokers.stream().map(TestNode::bootstrap).collect(Collectors.joining(","));
        Properties client = NumberedRecords.resilientClient(bootstrap);
        Thread reader = new Thread(() -> consume(bootstrap));
        try (Admin admin = Admin.create(client);
                NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 10)) {
            create(admin, TOPIC, 60_000);
            records.start();
            reader.start();
            records.awaitAcks(500);
            awaitConsumed(1);

            int leader = admin.describeMetadataQuorum().quorumInfo().get().leaderId();
            int follower = leader % 3 + 1;
            controllers.get(leader).kill();
            controllers.get(follower).kill();
            // There is no active controller from here on. Every partition still accepts writes, and a group consumes
            // them.
            for (int round = 0; round < 3; round++) {
                records.awaitEveryPartition();
                awaitConsumed(consumed.get() + 200);
            }
            assertThatThrownBy(() -> create(admin, "refused", 3_000))
                    .isInstanceOf(ExecutionException.class)
                    .cause()
                    .isInstanceOf(RetriableException.class);
            records.awaitEveryPartition();

            controllers.put(follower, NodeProcess.start(data.resolve("c" + follower), configured.get(follower)));
            awaitCreated(admin);
            records.awaitEveryPartition();
            awaitConsumed(consumed.get() + 200);
            records.finish();
            records.check(client);
        } finally {
            stop.set(true);
            reader.join();
            brokers.parallelStream().forEach(TestNode::close);
            for (NodeProcess controller : controllers.values()) {
                controller.kill();
            }
        }
    }

    private void start() throws Exception {
        Map<Integer, Integer> ports = new TreeMap<>();
        Map<Integer, Integer> raftPorts = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            ports.put(id, Ports.freePort());
            raftPorts.put(id, Ports.freePort());
        }
        String voters = ports.entrySet().stream()
                .map(e -> e.getKey() + "@127.0.0.1:" + e.getValue() + ":" + raftPorts.get(e.getKey()))
                .collect(Collectors.joining(","));
        List<Integer> ids = List.copyOf(ports.keySet());
        for (int id : ids) {
            configured.put(id, new String[] {
                "node.id",
                Integer.toString(id),
                "process.roles",
                "controller",
                "controller.quorum.voters",
                voters,
                "controller.listener",
                "127.0.0.1:" + ports.get(id),
                "raft.listener",
                "127.0.0.1:" + raftPorts.get(id)
            });
        }
        Map<Integer, NodeProcess> started =
                ConcurrentStart.together(ids, id -> NodeProcess.start(data.resolve("c" + id), configured.get(id)));
        controllers.putAll(started);
        brokers.addAll(ConcurrentStart.together(
                        List.of(11, 12, 13),
                        id -> TestNode.start(
                                data.resolve("b" + id),
                                "node.id",
                                Integer.toString(id),
                                "process.roles",
                                "broker",
                                "controller.quorum.voters",
                                voters,
                                "min.insync.replicas",
                                "2"))
                .values());
    }

    private static void create(Admin admin, String topic, int timeoutMs) throws Exception {
        admin.createTopics(
                        List.of(new NewTopic(topic, Optional.of(PARTITIONS), Optional.of((short) 3))),
                        new CreateTopicsOptions().timeoutMs(timeoutMs))
                .all()
                .get();
    }

    private static void awaitCreated(Admin admin) {
        await("a topic can be created again")
                .ignoreExceptionsMatching(
                        e -> e instanceof ExecutionException && e.getCause() instanceof RetriableException)
                .until(() -> {
                    try {
                        create(admin, "after", 5_000);
                    } catch (ExecutionException e) {
                        // If the topic exists, an attempt that timed out has succeeded.
                        if (!(e.getCause() instanceof TopicExistsException)) {
                            throw e;
                        }
                    }
                    return true;
                });
    }

    private void consume(String bootstrap) {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap);
        p.put("group.id", "g");
        p.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(p, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            while (!stop.get()) {
                consumed.addAndGet(consumer.poll(Duration.ofMillis(100)).count());
            }
        }
    }

    private void awaitConsumed(long count) {
        await("records are consumed").until(() -> consumed.get() >= count);
    }
}
