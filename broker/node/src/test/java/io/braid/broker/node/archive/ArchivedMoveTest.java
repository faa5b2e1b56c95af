package io.braid.broker.node.archive;

import static io.braid.broker.node.TieredTopics.awaitLocalStart;
import static io.braid.broker.node.TieredTopics.numbers;
import static io.braid.broker.node.TieredTopics.read;
import static io.braid.broker.node.TieredTopics.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Moves a partition whose records are only in the object store. */
@Timeout(120)
class ArchivedMoveTest {
    private static final int BYTES = 5000;

    @Test
    void recordsMoveToTheNewShardsArchiveAndSurviveAReplay(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path store = directory.resolve("store");
        String[] settings = TieredTopics.settings(store, "shards.per.pool=2", "remote.storage.cache.bytes=1048576");
        try (TestNode node = TestNode.start(data, settings);
                Admin admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1).configs(TieredTopics.TIERED)))
                    .all()
                    .get();
            for (int from = 0; from < 600; from += 300) {
                write(producer, "t", from, from + 300, BYTES);
                awaitLocalStart(admin, "t", from + 200);
                new TestMoves(node).move("t", 0);
            }
            awaitLocalStart(admin, "t", 500);
            Waits.await("the store holds one copy").until(() -> TieredTopics.bytes(store) < 700L * BYTES);
            assertThat(read(node, "t")).isEqualTo(numbers(0, 600));
        }
        assertThat(TieredTopics.files(data.toFile())
                        .filter(file -> file.getName().startsWith("checkpoint-")))
                .isNotEmpty()
                .allMatch(File::delete);
        try (TestNode node = TestNode.start(data, settings);
                var producer = node.producer()) {
            write(producer, "t", 600, 610, BYTES);
            assertThat(read(node, "t")).isEqualTo(numbers(0, 610));
        }
    }
}
