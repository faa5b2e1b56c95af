package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.failure;
import static io.braid.cli.backup.BackupSupport.read;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backs up and restores standalone nodes. */
@Timeout(180)
class BackupCommandsTest {
    @TempDir
    Path dir;

    private Path store;

    @BeforeEach
    void createStore() throws IOException {
        store = Files.createDirectory(dir.resolve("store"));
    }

    private TestNode start(String name, String... settings) throws Exception {
        String[] withTopicFiles = Stream.concat(Stream.of("metadata.topics.flush.count", "1"), Stream.of(settings))
                .toArray(String[]::new);
        return TestNode.start(dir.resolve(name), BackupSupport.settings(store, withTopicFiles));
    }

    /** Writes one archived record and one that is probably not archived yet. */
    private void write(TestNode node) throws Exception {
        braid(node, "topics create t --partitions 1");
        try (var producer = node.producer()) {
            producer.send(record("t", 0, "old")).get();
            WAIT.until(() -> BackupSupport.objects(store, ".catalog").size() > 1); // The first catalog is empty.
            producer.send(record("t", 0, "new")).get();
        }
    }

    @Test
    void restoredNodeHasThePointAndNeedsNothingOfTheSource() throws Exception {
        String[] acls = {
            "authorizer.class.name",
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users",
            "User:ANONYMOUS"
        };
        List<String> listings = List.of("users list", "acls list", "quotas list", "rules list", "topics list");
        List<String> expected;
        Path sourcePrefix;
        try (TestNode source = start("source", acls);
                var open = source.producer("transactional.id", "open")) {
            assertThat(braid(source, "backup list")).contains("no restore points");
            write(source);
            assertThat(CommandLineRun.withInput(
                                    "alice-secret\n", "users", "set", "alice", "--bootstrap", source.bootstrap())
                            .code())
                    .isZero();
            braid(source, "acls create alice --allow read --topic t");
            braid(source, "quotas set --user alice --produce 5MB");
            braid(source, "rules set devices. retention.ms=86400000");
            open.initTransactions();
            open.beginTransaction();
            open.send(record("t", 0, "committed too late")).get();
            expected = listings.stream().map(words -> braid(source, words)).toList();

            String point = BackupSupport.create(source);
            open.commitTransaction();
            braid(source, "topics create later");
            assertThat(braid(source, "backup list"))
                    .contains(point)
                    .isEqualTo(braid("backup list --from file://" + store));
            assertThat(braid(source, "backup verify " + point)).contains("status=intact");
            sourcePrefix = store.resolve(
                    store.relativize(BackupSupport.objects(store, ".point").get(0))
                            .getName(0));
            String restore = BackupSupport.restore(store, store, dir.resolve("restored"));
            assertThat(failure(restore + " --cluster-id=" + sourcePrefix.getFileName()))
                    .contains("id of the source");
            assertThat(failure(BackupSupport.restore(store, store, dir.resolve("source"))))
                    .contains("empty directories");
            assertThat(braid(restore)).contains(point);
            assertThat(read(source, "t", 0)).hasSize(3);
        }
        Files.move(sourcePrefix, dir.resolve("removed"));

        try (TestNode restored = start("restored", acls);
                var producer = restored.producer("transactional.id", "open")) {
            assertThat(read(restored, "t", 0)).isEqualTo(Map.of(0L, "old", 1L, "new"));
            assertThat(listings.stream().map(words -> braid(restored, words))).isEqualTo(expected);
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(record("t", 0, "next")).get();
            producer.commitTransaction();
            assertThat(braid(restored, "backup verify " + BackupSupport.create(restored)))
                    .contains("status=intact");
        }
        try (TestNode restarted = start("restored", acls)) {
            assertThat(read(restarted, "t", 0)).containsEntry(4L, "next");
        }
    }

    @Test
    void periodicPointsExpireWithTheirPins() throws Exception {
        try (TestNode node = start("source", "backup.interval.ms", "500", "backup.retention.ms", "1000")) {
            write(node);
            Path pin = WAIT.until(() -> BackupSupport.objects(store, "/pins/"), pins -> !pins.isEmpty())
                    .get(0);
            String point = pin.getParent().getFileName().toString();
            WAIT.until(() -> BackupSupport.objects(store, point).isEmpty());
            WAIT.until(() -> braid(node, "backup list").contains("point="));

            Files.move(store, dir.resolve("unmounted"));
            for (String words : List.of("list", "create", "verify")) {
                assertThat(failure("backup " + words + " --bootstrap " + node.bootstrap()))
                        .contains("does not exist");
            }
            assertThat(failure("backup list --from file://" + store)).contains("does not exist");
        }
    }
}
