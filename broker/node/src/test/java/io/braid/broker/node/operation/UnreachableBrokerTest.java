package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker keeps its session, but the address that it gives to other brokers never responds. */
@Timeout(180)
class UnreachableBrokerTest {
    @Test
    void listingsNameTheBrokerThatDoesNotRespond(@TempDir Path data) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
                TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3, "shards.per.pool", "3")) {
            cluster.createTopic("t", 3, Map.of());
            cluster.stop(3);
            List<String> settings = new ArrayList<>(cluster.settings(3));
            settings.addAll(List.of("advertised.inter.broker.listener", "127.0.0.1:" + silent.getLocalPort()));
            try (TestNode unreachable = TestNode.start(cluster.data(3), settings.toArray(String[]::new))) {
                TestHttpClient http = new TestHttpClient(cluster.node(1).adminAddress());
                assertThat(new TestHttpClient(unreachable.adminAddress())
                                .get("/healthz")
                                .status())
                        .isEqualTo(200);

                Waits.await("broker 3 is named").untilAsserted(() -> {
                    JsonNode shards = http.get("/v1/shards").json();
                    assertThat(shards.path("unresponsiveBrokers")).hasToString("[3]");
                    assertThat(shards.get("shards")).isNotEmpty();
                });
                JsonNode groups = http.get("/v1/groups").json();
                assertThat(groups.path("unresponsiveBrokers").toString()).contains("3");
                assertThat(groups.has("incomplete")).isTrue();
            }
        }
    }
}
