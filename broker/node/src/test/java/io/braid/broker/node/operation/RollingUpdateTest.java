package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a node under load and polls its readiness probe, as Kubernetes does. */
@Timeout(120)
class RollingUpdateTest {
    @Test
    void probeSucceedsOnceTheRestartedNodeIsInSync(@TempDir Path data) throws Exception {
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "3");
                NumberedRecords records =
                        new NumberedRecords(NumberedRecords.resilientClient(cluster.bootstrap()), "t", 3, 1)) {
            cluster.createTopic("t", 3, Map.of());
            cluster.take(3).close();
            cluster.awaitInSync("t", 2);
            assertThat(probe(cluster.node(1))).as("another broker is down").isEqualTo(200);
            records.start();
            records.awaitAcks(500);
            cluster.start(3);
            Waits.await("node 3 is ready").until(() -> probe(cluster.node(3)) == 200);
            assertThat(NodeInternals.image(cluster.node(3).node()).shards())
                    .isNotEmpty()
                    .allMatch(shard -> shard.isr().contains(3));
        }
    }

    private static int probe(TestNode node) throws Exception {
        return new TestHttpClient(node.adminAddress()).get("/readyz?in-sync").status();
    }
}
