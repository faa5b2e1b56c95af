package io.braid.cli.shards;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class BalancerClusterTest {
    private static CommandLineRun run(TestNode node, String words) {
        return CommandLineRun.of((words + " --bootstrap " + node.bootstrap()).split(" "));
    }

    @Test
    void advisesAndThenSeparatesHotPartitions(@TempDir Path dir) throws Exception {
        String[] settings =
                ("shards.per.pool=3 balancer.mode=advise balancer.settle.ms=1000 balancer.min.bytes.per.second=1000"
                                + " balancer.disk.max.percent=100 admin.listener=127.0.0.1:0")
                        .split("[ =]");
        try (var cluster = TestCluster.inThisJvm(dir, 3, settings);
                var producer = cluster.node(1).producer()) {
            TestNode node = cluster.node(2);
            cluster.createTopic("hot", 9, Map.of());
            List<Integer> hot = cluster.awaitInSync("hot", 3).stream()
                    .filter(info -> info.leader().id() == 1)
                    .map(TopicPartitionInfo::partition)
                    .toList();
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            var underLoad = await().atMost(Duration.ofSeconds(45))
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .conditionEvaluationListener(poll -> hot.forEach(partition ->
                            sent.add(producer.send(new ProducerRecord<>("hot", partition, null, new byte[10_000])))));
            Callable<Long> leaders = () -> cluster.describe("hot").partitions().stream()
                    .filter(info -> hot.contains(info.partition()))
                    .map(TopicPartitionInfo::leader)
                    .distinct()
                    .count();

            assertThat(underLoad.until(
                            () -> run(node, "balancer").out(), out -> out.contains("advised: move partition")))
                    .contains(
                            "mode=advise state=unbalanced",
                            "of hot from shard",
                            "because broker 1 has 180.0% of the mean traffic");
            assertThat(leaders.call()).isOne();
            assertThat(run(node, "brokers alter 1 --config balancer.mode=on").err())
                    .contains("balancer.mode", "entire cluster");
            assertThat(run(node, "brokers alter --all --config balancer.mode=on")
                            .code())
                    .isZero();

            underLoad.until(leaders, count -> count == 3);
            underLoad.until(() -> run(node, "balancer --json").out(), out -> out.contains("\"balanced\""));
            try (var in = URI.create("http://" + node.adminAddress() + "/v1/balancer")
                    .toURL()
                    .openStream()) {
                assertThat(new String(in.readAllBytes(), UTF_8))
                        .contains("\"kind\":\"partition\"", "\"outcome\":\"started\"");
            }
            for (int i = 0; i < sent.size(); i++) {
                assertThat(sent.get(i).get().offset()).isEqualTo(i / hot.size());
            }
        }
    }
}
