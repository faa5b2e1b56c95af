package io.braid.broker.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.Waits;
import io.braid.log.disk.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Kills three controllers and a broker while they write and merge topic files. */
@Timeout(600)
@Tag("release")
class TopicFilesKillTest {
    private static final String FLUSH_COUNT = "metadata.topics.flush.count";
    private static final int BATCH = 4_000;

    @TempDir
    Path directory;

    private int created;

    @Test
    void everyNodeHasAllTopicsAfterItWasKilled() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 3, FLUSH_COUNT, "1000")) {
            create(cluster, 16); // more records than a controller retains
            try (NodeProcess broker = startBroker(cluster)) {
                awaitTopics(broker);
                Waits.await("the copy is saved").until(this::hasCopy);
                create(cluster, 2);
                broker.kill();
            }
            try (NodeProcess broker = startBroker(cluster)) {
                assertThat(directory.resolve("log")).content().contains("event=metadata_copy_opened");
                awaitTopics(broker);
                create(cluster, 2);
                broker.kill();
            }
            for (int id = 1; id <= 3; id++) {
                cluster.take(id).kill();
            }

            cluster.startAll();

            for (int id = 1; id <= 3; id++) {
                awaitTopics(cluster.node(id));
            }
            try (NodeProcess broker = startBroker(cluster)) {
                awaitTopics(broker);
            }
        }
    }

    private boolean hasCopy() throws IOException {
        return DurableFiles.list(directory.resolve("broker/metadata-copy")).stream()
                .anyMatch(file -> file.getFileName().toString().matches("snapshot.*_.*"));
    }

    private NodeProcess startBroker(TestCluster<NodeProcess> cluster) throws IOException {
        List<String> voter = cluster.settings(1);
        String[] settings = {
            "node.id",
            "4",
            "process.roles",
            "broker",
            FLUSH_COUNT,
            "1000",
            "controller.quorum.voters",
            voter.get(voter.indexOf("controller.quorum.voters") + 1)
        };
        return NodeProcess.start(
                List.of("-Xmx256m", "-Dbraid.log.level=INFO"),
                ProcessBuilder.Redirect.to(directory.resolve("log").toFile()),
                directory.resolve("broker"),
                settings);
    }

    private void create(TestCluster<NodeProcess> cluster, int batches) throws Exception {
        for (int i = 0; i < batches; i++, created += BATCH) {
            List<NewTopic> topics = IntStream.range(created, created + BATCH)
                    .mapToObj(n -> new NewTopic("device-" + n, 1, (short) 3))
                    .toList();
            cluster.admin().createTopics(topics).all().get();
        }
    }

    private void awaitTopics(NodeProcess node) {
        Waits.await("the node has all topics").untilAsserted(() -> {
            try (InputStream metrics = URI.create("http://" + node.adminAddress() + "/metrics")
                    .toURL()
                    .openStream()) {
                List<String> lines = new String(metrics.readAllBytes(), StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> line.matches("braid_(topics|metadata_topic).*"))
                        .toList();
                assertThat(lines)
                        .contains("braid_topics " + (double) created, "braid_metadata_topic_file_failures_total 0.0")
                        .doesNotContain("braid_metadata_topic_files 0.0");
            }
        });
    }
}
