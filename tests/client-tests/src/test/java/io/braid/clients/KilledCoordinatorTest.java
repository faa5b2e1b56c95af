package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.client.consumer.Consumer;
import io.braid.client.producer.Producer;
import io.braid.client.producer.ProducerRecord;
import io.braid.client.producer.Serializer;
import io.braid.client.producer.TransactionalProducer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills the transaction coordinator while a transaction is open. */
@Tag("release")
class KilledCoordinatorTest extends ConsumerFixture {
    private static final int PARTITIONS = 12;
    private static final String ID = "survivor";

    @TempDir
    Path directory;

    private TestCluster<NodeProcess> nodes;

    @BeforeEach
    void start() throws Exception {
        nodes = TestCluster.processes(directory, 3);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Override
    String bootstrap() {
        return nodes.bootstrap();
    }

    @Test
    void transactionStillCommitsCompletely() throws Exception {
        try (TransactionalProducer<String, String> producer = Producer.builder(
                                bootstrap(), Serializer.string(), Serializer.string())
                        .buildTransactional(ID);
                Consumer<String, String> consumer =
                        builder().isolation(IsolationLevel.READ_COMMITTED).build()) {
            RoundTrips.createTopic(bootstrap(), "killed", PARTITIONS, Map.of());
            consumer.assign(partitions("killed", PARTITIONS));
            producer.begin();
            send(producer, 0, 600);
            int coordinator = coordinator();
            nodes.take(coordinator).kill();
            send(producer, 600, 1200);
            producer.commit();
            producer.begin();
            send(producer, 1200, 1300);
            producer.commit();

            assertInOrder(read(consumer, 1300), PARTITIONS, 0, 1300);
            assertThat(coordinator()).isNotEqualTo(coordinator);
        }
    }

    private static void send(TransactionalProducer<String, String> producer, int from, int to) {
        for (int i = from; i < to; i++) {
            var unused = producer.send(new ProducerRecord<>("killed", i % PARTITIONS, null, "value-" + i));
        }
    }

    private int coordinator() throws Exception {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap());
        try (Admin admin = Admin.create(p)) {
            return admin.describeTransactions(List.of(ID)).description(ID).get().coordinatorId();
        }
    }
}
