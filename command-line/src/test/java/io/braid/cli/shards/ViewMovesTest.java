package io.braid.cli.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.ViewWorkload;
import io.braid.cli.CommandLineRun;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A group consumes a view while a broker joins, which adds shards, and all shards move. {@code ViewKillTest} covers
 * broker failures.
 */
@Timeout(180)
class ViewMovesTest {
    private static final int TOPICS = 20;
    private static final int SHARDS = 2;

    @TempDir
    Path data;

    private static void braid(TestCluster<TestNode> cluster, String... arguments) {
        String[] all = Arrays.copyOf(arguments, arguments.length + 2);
        all[arguments.length] = "--bootstrap";
        all[arguments.length + 1] = cluster.node(1).bootstrap();
        CommandLineRun run = CommandLineRun.of(all);
        assertThat(run.code()).as("%s: %s", List.of(arguments), run).isZero();
    }

    @Test
    void groupReceivesEachRecordOnceWhileShardsAreAddedAndMoved() throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(
                data,
                3,
                "shards.per.pool",
                Integer.toString(SHARDS),
                "default.replication.factor",
                "2",
                "min.insync.replicas",
                "2",
                "group.initial.rebalance.delay.ms",
                "0")) {
            braid(cluster, "brokers", "cordon", "3");
            try (ViewWorkload records = new ViewWorkload(cluster, "all", "devices.")) {
                records.write(
                        1,
                        IntStream.range(0, TOPICS).mapToObj(t -> "devices." + t).toList());
                assertThat(cluster.awaitInSync("all", 2)).hasSize(SHARDS);
                records.start(2);
                records.awaitMore(500);
                Map<TopicPartition, OffsetAndMetadata> early = records.awaitCommitted();

                braid(cluster, "brokers", "uncordon", "3");
                records.write(2 * SHARDS, List.of("devices.later"));
                List<TopicPartitionInfo> grown = cluster.awaitInSync("all", 2);
                assertThat(grown).hasSizeGreaterThan(SHARDS);
                records.awaitMore(500);
                Map<TopicPartition, OffsetAndMetadata> late = records.awaitCommitted();

                for (TopicPartitionInfo shard : grown) {
                    moveAway(cluster, shard);
                }
                cluster.await("all", p -> hasMoved(p, grown.get(p.partition())));
                records.awaitMore(500);
                records.finish();
                records.checkFrom(early);
                records.checkFrom(late);
            }
        }
    }

    /** Moves a shard's replica from its leader to the broker that has none. */
    private static void moveAway(TestCluster<TestNode> cluster, TopicPartitionInfo shard) {
        int absent = 6 - shard.replicas().stream().mapToInt(Node::id).sum();
        String id = Integer.toString(shard.partition()); // the view's partitions are the shards of one pool, in order
        braid(
                cluster,
                "shards",
                "move",
                id,
                "--from",
                Integer.toString(shard.leader().id()),
                "--onto",
                Integer.toString(absent));
    }

    private static boolean hasMoved(TopicPartitionInfo now, TopicPartitionInfo before) {
        return now.replicas().size() == 2
                && now.leader() != null
                && now.replicas().stream()
                        .noneMatch(node -> node.id() == before.leader().id());
    }
}
