package io.braid.broker.node.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.controller.MoveStep;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A queue and a transactional producer follow a partition through pinned shards, each of which is then removed. */
@Timeout(240)
class PinnedQueueTest {
    @TempDir
    Path data;

    @Test
    void queueContinuesInReusedStatePartitions() throws Exception {
        try (TestCluster<TestNode> cluster =
                        TestCluster.inThisJvm(data, 2, "shards.per.pool", "1", "offsets.topic.num.partitions", "1");
                var producer = cluster.node(1).producer("transactional.id", "x");
                var worker = new KafkaShareConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", cluster.bootstrap(), "group.id", "g"),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            TestMoves moves = new TestMoves(cluster.node(1));
            cluster.admin()
                    .createTopics(List.of(new NewTopic("t", Map.of(0, List.of(1)))))
                    .all()
                    .get();
            cluster.admin()
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.GROUP, "g"),
                            List.of(
                                    set("share.auto.offset.reset", "earliest"),
                                    set("share.isolation.level", "read_committed"))))
                    .all()
                    .get();
            worker.subscribe(List.of("t"));
            producer.initTransactions();

            for (List<Integer> replicas : List.of(List.of(2), List.of(1, 2), List.of(1), List.of(2, 1))) {
                producer.beginTransaction();
                long offset = producer.send(new ProducerRecord<>("t", new byte[1]))
                        .get()
                        .offset();
                int old = moves.relocation("t", 0).home().shardId();
                moves.submit("t", 0, new MoveStep.ToReplicas(replicas));
                moves.awaitState("t", 0, now -> now.home().shardId() != old && !now.isActive());
                NodeInternals.submit(cluster.node(1).node(), new Command.RemoveShards(List.of(old)));
                producer.commitTransaction();

                var records = Waits.await("the record")
                        .until(() -> worker.poll(Duration.ofMillis(100)), polled -> !polled.isEmpty());
                assertThat(records).extracting(ConsumerRecord::offset).containsExactly(offset);
                worker.commitSync();
                assertThat(moves.image().wasRemoved(old)).isTrue();
            }
        }
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }
}
