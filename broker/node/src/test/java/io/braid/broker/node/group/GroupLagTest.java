package io.braid.broker.node.group;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lag metric of a group whose partition leaders are spread over three nodes. */
@Timeout(180)
class GroupLagTest {
    private static final int PARTITIONS = 24;
    private static final int RECORDS = 10;
    private static final int COMMITTED = 4;

    @TempDir
    Path data;

    @Test
    void coordinatorNodeReportsTheLagOfAllPartitions() throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3)) {
            cluster.createTopic("t", PARTITIONS, Map.of());
            cluster.awaitInSync("t", 3);
            Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
            try (KafkaProducer<byte[], byte[]> producer = cluster.node(1).producer()) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    for (int i = 0; i < RECORDS; i++) {
                        var unused = producer.send(new ProducerRecord<>("t", partition, null, new byte[10]));
                    }
                    offsets.put(new TopicPartition("t", partition), new OffsetAndMetadata(COMMITTED));
                }
                producer.flush();
            }
            cluster.admin().alterConsumerGroupOffsets("g", offsets).all().get();
            double lag = awaitLag(cluster);
            assertThat(lag).isEqualTo(PARTITIONS * (RECORDS - COMMITTED));
        }
    }

    /** Waits until a node reports the lag, which is updated every 10 s. */
    private static double awaitLag(TestCluster<TestNode> cluster) {
        return await("a node reports the lag")
                .pollInterval(Duration.ofMillis(100))
                .until(() -> lagOnAnyNode(cluster), OptionalDouble::isPresent)
                .getAsDouble();
    }

    private static OptionalDouble lagOnAnyNode(TestCluster<TestNode> cluster) throws IOException, InterruptedException {
        for (int id = 1; id <= 3; id++) {
            OptionalDouble lag = lag(cluster.node(id));
            if (lag.isPresent()) {
                return lag;
            }
        }
        return OptionalDouble.empty();
    }

    private static OptionalDouble lag(TestNode node) throws IOException, InterruptedException {
        HttpResponse<String> page = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create("http://" + node.adminAddress() + "/metrics"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        return page.body()
                .lines()
                .filter(line -> line.startsWith("braid_groups_lag") && line.contains("group=\"g\""))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst();
    }
}
