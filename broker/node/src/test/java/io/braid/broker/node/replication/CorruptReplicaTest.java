package io.braid.broker.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.ReplicaContents;
import io.braid.broker.node.TestCluster;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills three nodes simultaneously and restarts one without entries that it had fsynced. That node is still in the ISR
 * and may be elected leader first. It must give up both roles without intervention, and no data may be lost.
 */
@Timeout(180)
class CorruptReplicaTest {
    private static final String TOPIC = "t";
    private static final int PARTITIONS = 24;
    private static final int CORRUPTED = 1;

    @TempDir
    Path data;

    @Test
    void replicaThatLostFlushedEntriesYieldsLeadershipAndRecoversFromOthers() throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.processes(data, 3, "min.insync.replicas", "2", "flush", "group", "shards.per.pool", "6")) {
            cluster.createTopic(TOPIC, PARTITIONS, Map.of());
            cluster.awaitInSync(TOPIC, 3);
            Properties client = NumberedRecords.resilientClient(cluster.bootstrap());
            client.put("batch.size", "1000");
            client.put("linger.ms", "0");
            try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 10)) {
                records.start();
                records.awaitAcks(4_000);
                for (int id = 1; id <= 3; id++) {
                    cluster.take(id).kill();
                }
                assertThat(LogFilesOnDisk.loseFlushed(cluster.data(CORRUPTED), 3_000))
                        .isPositive();
                cluster.startAll();
                records.awaitEveryPartition();
                cluster.awaitInSync(TOPIC, 3);
                records.awaitAcks(records.acks() + 500);
                records.finish();
                records.check(client);
            }
        }
        Map<Integer, Map<String, ReplicaContents.Batches>> first = ReplicaContents.read(data.resolve("node-1"));
        assertThat(first).isNotEmpty();
        ReplicaContents.assertSame(first, ReplicaContents.read(data.resolve("node-2")));
        ReplicaContents.assertSame(first, ReplicaContents.read(data.resolve("node-3")));
    }
}
