package io.braid.broker.node.move;

import static io.braid.broker.node.Limit.Kind.STATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.Limit;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.controller.Limits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterPartitionReassignmentsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Assigns and reassigns partitions with Kafka's admin client. */
@Timeout(240)
class ReassignmentTest {
    private static final TopicPartition MOVED = new TopicPartition("t", 0);

    @TempDir
    Path data;

    @Test
    @Limit(
            kind = STATE,
            of = "Distinct replica lists of explicit assignments",
            setting = "max.pinned.shards",
            error = "`POLICY_VIOLATION`")
    @Limit(
            kind = STATE,
            of = "Moved or explicitly assigned partitions of a topic",
            value = Limits.MAX_RELOCATIONS,
            error = "`POLICY_VIOLATION`")
    void partitionMovesUnderWritesAndItsOldShardIsDeleted() throws Exception {
        try (TestCluster<TestNode> cluster =
                TestCluster.inThisJvm(data, 3, "shards.per.pool", "1", "max.pinned.shards", "3")) {
            Admin admin = cluster.admin();
            TestMoves moves = new TestMoves(cluster.node(1));
            admin.createTopics(List.of(
                            new NewTopic("t", Map.of(0, List.of(2, 3, 1))).configs(Map.of("min.insync.replicas", "2"))))
                    .all()
                    .get();
            cluster.awaitInSync("t", 3);
            admin.createPartitions(Map.of("t", NewPartitions.increaseTo(2, List.of(List.of(1, 3, 2)))))
                    .all()
                    .get();
            awaitReplicas(cluster, List.of(List.of(2, 3, 1), List.of(1, 3, 2)));
            int old = moves.relocation("t", 0).home().shardId();

            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            try (NumberedRecords records = new NumberedRecords(client, "t", 2, 1)) {
                records.start();
                records.awaitAcks(100);
                assertThatThrownBy(() -> reassign(admin, false, List.of(1, 2)))
                        .hasMessageContaining("changed from 3 to 2");
                reassign(admin, true, List.of(1, 2));
                awaitReplicas(cluster, List.of(List.of(1, 2), List.of(1, 3, 2)));
                records.awaitAcks(records.acks() + 100);
                records.finish();
                records.check(client);
            }
            assertLimits(admin);
            moves.awaitState("t", 0, now -> !now.isActive());

            cluster.take(3).close();
            assertThat(directory(cluster, 3, old)).exists();
            NodeInternals.submit(cluster.node(1).node(), new Command.RemoveShards(List.of(old)));
            cluster.start(3);
            Waits.await("the deletion of shard " + old)
                    .until(() -> Stream.of(1, 2, 3).noneMatch(id -> Files.exists(directory(cluster, id, old))));
        }
    }

    private static void assertLimits(Admin admin) {
        assertThatThrownBy(() -> admin.createTopics(List.of(new NewTopic("u", Map.of(0, List.of(3), 1, List.of(2)))))
                        .all()
                        .get())
                .hasMessageContaining("max.pinned.shards=3");
        NewPartitions many = NewPartitions.increaseTo(
                2 + Limits.MAX_RELOCATIONS, Collections.nCopies(Limits.MAX_RELOCATIONS, List.of(1, 2)));
        assertThatThrownBy(() -> admin.createPartitions(Map.of("t", many)).all().get())
                .hasMessageContaining("individually placed partitions");
    }

    private static void reassign(Admin admin, boolean mayChangeFactor, List<Integer> replicas) throws Exception {
        admin.alterPartitionReassignments(
                        Map.of(MOVED, Optional.of(new NewPartitionReassignment(replicas))),
                        new AlterPartitionReassignmentsOptions().allowReplicationFactorChange(mayChangeFactor))
                .all()
                .get();
    }

    private static void awaitReplicas(TestCluster<TestNode> cluster, List<List<Integer>> wanted) {
        Waits.await("the replicas")
                .until(
                        () -> cluster.describe("t").partitions().stream()
                                .map(partition -> partition.replicas().stream()
                                        .map(Node::id)
                                        .toList())
                                .toList(),
                        wanted::equals);
    }

    private static Path directory(TestCluster<TestNode> cluster, int node, int shardId) {
        return cluster.data(node).resolve("shards").resolve(Integer.toString(shardId));
    }
}
