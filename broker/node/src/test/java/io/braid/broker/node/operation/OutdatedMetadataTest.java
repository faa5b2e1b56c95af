package io.braid.broker.node.operation;

import static io.braid.broker.node.TieredTopics.numbers;
import static io.braid.broker.node.TieredTopics.read;
import static io.braid.broker.node.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class OutdatedMetadataTest {
    @TempDir
    Path root;

    private TestNode start(String metadata) throws Exception {
        return TestNode.start(
                root.resolve("data"), "metadata.log.dir", root.resolve(metadata).toString());
    }

    private void createAndWrite(String topic) throws Exception {
        try (TestNode node = start("latest");
                var admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
            write(producer, topic, 0, 3, 100);
        }
    }

    @Test
    void brokerKeepsTheTopicsThatRolledBackControllersLack() throws Exception {
        createAndWrite("early");
        Path latest = root.resolve("latest");
        try (Stream<Path> files = Files.walk(latest)) {
            for (Path file : files.toList()) {
                Files.copy(file, root.resolve("old").resolve(latest.relativize(file)));
            }
        }
        createAndWrite("late");

        for (int attempt = 0; attempt < 5; attempt++) {
            assertThatThrownBy(() -> start("old").close()).hasMessageContaining("the controllers have older metadata");
        }
        assertThatThrownBy(() -> start("empty").close()).hasMessageContaining("belongs to cluster");

        Files.delete(root.resolve("data/seen-metadata"));
        try (TestNode node = start("latest")) {
            assertThat(read(node, "late")).isEqualTo(numbers(0, 3));
        }
    }
}
