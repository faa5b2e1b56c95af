package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The last in-sync replica returns with an empty disk. Node 2 is stale, and only node 3 has all records. */
@Timeout(180)
class ShardRecoveryTest {
    private static final String TOPIC = "t";

    @Test
    void replicaWithTheNewestLogIsElectedWithoutAnOperator(@TempDir Path data) throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(
                data, 3, "min.insync.replicas", "2", "shards.per.pool", "3", "metadata.log.dir", "{data}-metadata")) {
            cluster.createTopic(TOPIC, 3, Map.of());
            cluster.awaitInSync(TOPIC, 3);
            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            try (NumberedRecords records = new NumberedRecords(client, TOPIC, 3, 5)) {
                records.start();
                records.awaitEveryPartition();
                cluster.take(2).close();
                records.awaitEveryPartition();
                records.finish();
                cluster.awaitInSync(TOPIC, 2);
                cluster.take(3).close();
                cluster.take(1).close();
                Files.move(cluster.data(1), data.resolve("replaced-disk"));

                cluster.startAll();
                cluster.awaitInSync(TOPIC, 3);
                TestHttpClient probe = new TestHttpClient(cluster.node(1).adminAddress());
                Waits.await("node 1 reports that it is in sync")
                        .until(() -> probe.get("/readyz?in-sync").status() == 200);
                records.check(client);
                StringBuilder metrics = new StringBuilder();
                for (int id = 1; id <= 3; id++) {
                    metrics.append(new TestHttpClient(cluster.node(id).adminAddress())
                            .get("/metrics")
                            .text());
                }
                assertThat(metrics).containsPattern("braid_shard_missing_log_elections_total[^ ]* [1-9]");
            }
        }
    }
}
