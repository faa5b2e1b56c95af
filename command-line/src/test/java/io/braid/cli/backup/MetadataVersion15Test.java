package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.objects;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens a node and its object store that release 0.4.0 wrote. The topic jobs has three records, of which a queue has accepted one
 * and a group has committed two. The topic device.7 was deleted after the restore point and the topic file were written.
 */
@Timeout(180)
class MetadataVersion15Test {
    @TempDir
    Path dir;

    private Path store;

    @BeforeEach
    void unpack() throws IOException {
        ReleasedData.unpack("metadata-version-15-node.zip", dir);
        store = dir.resolve("store");
    }

    @Test
    void nodeContinuesWithItsDataAndItsStore() throws Exception {
        try (TestNode node = start("node", store)) {
            assertThat(check(node)).hasSize(30).doesNotContain("device.7");

            String point = BackupSupport.create(node);
            assertThat(braid(node, "backup list")).contains(point, "holds=audit heldUntil=released");
            assertThat(objects(store, "/writers/1-0-"))
                    .as("a claim follows the fixture's generation 4")
                    .map(claim -> claim.getFileName().toString().split("-", -1)[2])
                    .anyMatch(generation -> Long.parseLong(generation) > 4);
        }
    }

    @Test
    void restorePointIsRestored() throws Exception {
        Path target = Files.createDirectory(dir.resolve("target"));
        braid(BackupSupport.restore(store, target, dir.resolve("restored")));

        try (TestNode node = start("restored", target)) {
            assertThat(check(node)).hasSize(31).contains("device.7");
        }
    }

    /** Starts a node whose offsets do not expire, however old the fixture is. */
    private TestNode start(String data, Path objects) throws Exception {
        return TestNode.start(
                dir.resolve(data), BackupSupport.settings(objects, "offsets.retention.minutes", "2147483647"));
    }

    /** Checks the records, the schema, the group and the queue, and returns the topic names. */
    private static Set<String> check(TestNode node) throws Exception {
        assertThat(BackupSupport.read(node, "jobs", 0).values()).containsExactly("first", "second", "third");
        assertThat(new TestHttpClient(node.adminAddress()).get("/schemas/ids/1").text())
                .contains("Order");
        assertThat(braid(node, "consume jobs --share-group workers --max 2").lines())
                .containsExactly("second", "third");
        try (Admin admin = node.admin()) {
            var offsets = admin.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata();
            assertThat(offsets.get())
                    .extractingByKey(new TopicPartition("jobs", 0))
                    .matches(committed -> committed.offset() == 2, "is at offset 2");
            return admin.listTopics().names().get();
        }
    }
}
