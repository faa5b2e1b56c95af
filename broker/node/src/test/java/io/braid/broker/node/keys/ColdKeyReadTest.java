package io.braid.broker.node.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.Waits;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads by key after a restart, when no write has cached the partition. */
class ColdKeyReadTest {
    @Test
    void aReadByKeyCachesItsPartition(@TempDir Path directory) throws Exception {
        try (var single = TestCluster.inThisJvm(directory, 1)) {
            single.createTopic("cold", 1, Map.of("key.index", "true"));
            new TestHttpClient(single.node(1).adminAddress()).post("/v1/topics/cold/keys/k", "{'value': 'stored'}");
            single.stop(1);
            single.start(1);
            TestHttpClient http = new TestHttpClient(single.node(1).adminAddress());
            String uncached = "\nbraid_state_loads_total 0";
            assertThat(http.get("/metrics").text()).contains(uncached);

            Waits.await("the key is read")
                    .until(() -> http.get("/v1/topics/cold/keys/k").text().contains("stored"));

            Waits.await("the partition is cached")
                    .until(() -> !http.get("/metrics").text().contains(uncached));
        }
    }
}
