package io.braid.broker.node.schema;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Registers competing schemas through all nodes while the active controller stops. */
@Timeout(240)
class RegistryFailoverTest {
    /** No reader of one of these types can read another, so each subject can accept only one. */
    private static final List<String> TYPES = List.of("int", "string", "boolean");

    private record Registration(String subject, int id, String schema) {}

    private final Set<Registration> acknowledged = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    @Test
    void acknowledgedSchemasSurviveWithUniqueIdsAndNoIncompatibleVersion(@TempDir Path data) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        try (TestCluster<TestNode> cluster = TestCluster.inThisJvm(data, 3)) {
            List<TestHttpClient> nodes = IntStream.rangeClosed(1, 3)
                    .mapToObj(id -> new TestHttpClient(cluster.node(id).adminAddress()))
                    .toList();
            List<Future<?>> writers = new ArrayList<>();
            IntStream.range(0, 6).forEach(writer -> writers.add(threads.submit(() -> compete(nodes, writer))));
            await("registrations before the failover").until(() -> acknowledged.size() >= 20);

            int active =
                    cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
            cluster.take(active).close();
            int before = acknowledged.size();
            await("registrations after the failover")
                    .until(() -> acknowledged.size() >= before + 20
                            || writers.stream().anyMatch(Future::isDone));
            stopping = true;
            for (Future<?> writer : writers) {
                writer.get();
            }

            assertThat(acknowledged).extracting(Registration::id).doesNotHaveDuplicates();
            assertThat(acknowledged).extracting(Registration::subject).doesNotHaveDuplicates();
            for (int survivor : List.of(active % 3, (active + 1) % 3)) {
                await("the node has exactly the acknowledged versions")
                        .untilAsserted(() -> assertThat(stored(nodes.get(survivor)))
                                .containsExactlyInAnyOrderElementsOf(acknowledged));
            }
        } finally {
            stopping = true;
            threads.shutdownNow();
        }
    }

    /** Proposes a schema for the first undecided subject, and tries the next node until the outcome is certain. */
    private void compete(List<TestHttpClient> nodes, int writer) {
        int[] next = {writer};
        while (!stopping) {
            String subject = "s" + acknowledged.size();
            String schema = "{'type':'record','name':'%s','fields':[{'name':'f','type':'%s'}]}"
                    .formatted(subject, TYPES.get(writer / 2))
                    .replace('\'', '"');
            TestHttpClient.Reply reply = await("an outcome for " + subject)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> nodes.get(next[0]++ % nodes.size())
                                    .post("/subjects/" + subject + "/versions", Json.of(Map.of("schema", schema))),
                            response -> response.status() < 500);
            assertThat(reply.status()).as(reply.text()).isIn(200, 409);
            if (reply.status() == 200) {
                acknowledged.add(
                        new Registration(subject, reply.json().get("id").asInt(), schema));
            }
        }
    }

    private static List<Registration> stored(TestHttpClient node) throws Exception {
        return node.get("/schemas")
                .json()
                .valueStream()
                .map(version -> new Registration(
                        version.get("subject").asText(),
                        version.get("id").asInt(),
                        version.get("schema").asText()))
                .toList();
    }
}
