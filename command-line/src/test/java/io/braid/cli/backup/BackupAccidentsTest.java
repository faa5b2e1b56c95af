package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.failure;
import static io.braid.cli.backup.BackupSupport.objects;
import static io.braid.cli.backup.BackupSupport.read;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.image.RetentionPause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses disks and objects of a standalone node, and checks that its restore points keep or report every record. */
@Timeout(180)
class BackupAccidentsTest {
    @TempDir
    Path dir;

    private Path store;

    @BeforeEach
    void createStore() throws IOException {
        store = Files.createDirectory(dir.resolve("store"));
    }

    private TestNode start(String name, String... settings) throws Exception {
        return TestNode.start(dir.resolve(name), BackupSupport.settings(store, settings));
    }

    private static void archive(TestNode node, String value) throws Exception {
        try (var producer = node.producer()) {
            producer.send(record("t", 0, value)).get();
        }
        braid(node, "storage upload");
    }

    private static CommandLineRun status(TestNode node) {
        return CommandLineRun.of("storage", "status", "--bootstrap", node.bootstrap());
    }

    private static CommandLineRun health(TestNode node) {
        return CommandLineRun.of("health", "--bootstrap", node.bootstrap());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "300"})
    void lastPointBeforeAnEmptyDiskIsHeldUntilItIsReleased(String intervalMs) throws Exception {
        String quorum = dir.resolve("quorum").toString();
        String good;
        try (TestNode node = start("disk", "metadata.log.dir", quorum)) {
            braid(node, "topics create t --partitions 1");
            archive(node, "kept");
            good = BackupSupport.create(node);
        }
        String hold = "lost-after-" + good;

        try (TestNode node = start(
                "empty", "metadata.log.dir", quorum, "backup.interval.ms", intervalMs, "backup.retention.ms", "300")) {
            braid(node, "shards elect --all --unclean");
            archive(node, "new");
            assertThat(WAIT.until(() -> health(node), run -> run.out().contains("has lost records"))
                            .code())
                    .isEqualTo(1);
            assertThat(braid(node, "backup list")).contains("holds=" + hold);
            String restore = BackupSupport.restore(store, store, dir.resolve("restored"));
            if (!intervalMs.equals("-1")) {
                WAIT.until(() -> objects(store, ".point").size() > 1);
                // The newest point can expire while the command loads it.
                WAIT.until(() -> failure(restore).contains("lost records after restore point " + good));
            }
            braid(restore + " --point " + hold);

            braid(node, "backup release " + hold);
            WAIT.until(() -> objects(store, good).isEmpty());
        }
        try (TestNode restored = start("restored")) {
            assertThat(read(restored, "t", 0)).isEqualTo(Map.of(0L, "kept"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pointIsHeldIfAPartitionMovedIntoTheLostShardAfterIt(boolean targetWasWritten) throws Exception {
        String point;
        int target;
        try (TestNode node = start("node", "shards.per.pool", "2");
                var producer = node.producer()) {
            braid(node, "topics create t --partitions 1");
            producer.send(record("t", 0, "kept")).get();
            if (targetWasWritten) {
                braid(node, "topics create deleted --partitions 2");
                producer.send(record("deleted", 0, "")).get();
                producer.send(record("deleted", 1, "")).get();
                braid(node, "topics delete deleted");
            }
            point = BackupSupport.create(node);
            TestMoves moves = new TestMoves(node);
            moves.move("t", 0);
            target = moves.image().topic("t").orElseThrow().shardOf(0);
            braid(node, "storage upload");
        }
        try (TestNode node = start("node", "shards.per.pool", "2")) {
            assertThat(failure("shards restore " + target + " --bootstrap " + node.bootstrap()))
                    .contains("no restore point has records");
        }
        Utils.delete(dir.resolve("node/shards/" + target).toFile());

        try (TestNode node = start("node", "shards.per.pool", "2")) {
            WAIT.until(
                    () -> braid(node, "shards elect " + target + " --unclean").contains("elected"));
            WAIT.until(() -> braid(node, "backup list").contains("holds=lost-after-" + point));
            braid(node, "shards restore " + target);
            assertThat(read(node, "t", 0)).isEqualTo(Map.of(0L, "kept"));
        }
    }

    @Test
    void pointIsHeldIfAnOutdatedDiskLacksOnlyAPartitionMove() throws Exception {
        String point;
        int target;
        try (TestNode node = start("node", "shards.per.pool", "2");
                var producer = node.producer()) {
            braid(node, "topics create t --partitions 2");
            producer.send(record("t", 0, "moved")).get();
            producer.send(record("t", 1, "stays")).get();
            braid(node, "storage upload");
            point = BackupSupport.create(node);
            target = new TestMoves(node).image().topic("t").orElseThrow().shardOf(1);
        }
        Path log = dir.resolve("node/shards/" + target);
        Path outdated = dir.resolve("outdated");
        try (Stream<Path> files = Files.walk(log)) {
            for (Path file : files.toList()) {
                Files.copy(file, outdated.resolve(log.relativize(file)));
            }
        }
        try (TestNode node = start("node", "shards.per.pool", "2")) {
            new TestMoves(node).move("t", 0);
        }
        Utils.delete(log.toFile());
        Files.move(outdated, log);

        try (TestNode node = start("node", "shards.per.pool", "2")) {
            WAIT.until(
                    () -> braid(node, "shards elect " + target + " --unclean").contains("elected"));
            WAIT.until(() -> braid(node, "backup list").contains("holds=lost-after-" + point));
            braid(node, "shards restore " + target + " --topic t --to lost");
            assertThat(read(node, "lost", 0)).isEqualTo(Map.of(0L, "moved"));
        }
    }

    @Test
    void olderPointSurvivesTheLossOfItsPinsAndReportsOtherLostObjects() throws Exception {
        try (TestNode node = start(
                "node",
                "shards.per.pool",
                "1",
                "remote.storage.delete.grace.ms",
                "2000",
                "remote.storage.check.interval.ms",
                "100",
                "log.retention.check.interval.ms",
                "100")) {
            braid(node, "topics create t --partitions 1");
            archive(node, "only in the older point");
            String older = BackupSupport.create(node);
            Path segment = objects(store, ".segment").get(0);
            List<Path> pins = objects(store, "/pins/" + older);
            for (Path pin : pins) {
                Files.delete(pin);
            }
            List<Path> pinned = objects(store, ".segment");
            archive(node, "in no point");
            List<Path> unpinned = objects(store, ".segment");
            unpinned.removeAll(pinned);
            braid(node, "topics delete t");
            WAIT.until(() -> unpinned.stream().noneMatch(Files::exists));
            braid(node, "backup verify " + older);
            assertThat(pins).isNotEmpty().allMatch(Files::exists);

            BackupSupport.create(node);
            for (Path object :
                    List.of(segment, objects(store, older + "/shard-").get(0))) {
                Path away = Files.move(object, dir.resolve("away"));
                assertThat(WAIT.until(() -> status(node), run -> (run.out() + run.err()).contains("verify " + older))
                                .code())
                        .isOne();
                WAIT.until(
                        () -> health(node), run -> run.code() == 1 && run.out().contains("point is damaged"));
                Files.move(away, object);
                WAIT.until(() -> status(node), run -> run.code() == 0);
            }
        }
    }

    @Test
    void bareMountPointStaysEmpty() throws Exception {
        try (TestNode node = start("node")) {
            braid(node, "topics create t --partitions 1");
            archive(node, "one");
        }
        Path unmounted = Files.move(store, dir.resolve("unmounted"));
        Files.createDirectory(store);

        try (TestNode node = start("node")) {
            WAIT.until(
                    () -> status(node),
                    run -> run.code() == 1 && (run.out() + run.err()).contains("mount its file system"));
            Files.delete(store);
            Files.move(unmounted, store);
            archive(node, "two");
            assertThat(read(node, "t", 0).values()).containsExactly("one", "two");
        }
    }

    @Test
    void restoredClusterKeepsExpiredRecordsAndCreatesAPoint() throws Exception {
        try (TestNode node = start("source")) {
            braid(node, "topics create t --partitions 1 --config retention.ms=1 --config retention.paused=false");
            archive(node, "expired");
            BackupSupport.create(node);
        }
        braid(BackupSupport.restore(store, store, dir.resolve("restored")));

        try (TestNode node =
                        start("restored", "log.retention.check.interval.ms", "50", "backup.interval.ms", "3600000");
                var producer = node.producer()) {
            WAIT.until(() -> braid(node, "backup list").contains("point="));
            WAIT.until(() -> health(node).out().contains(RetentionPause.RESUME_COMMAND));
            assertThat(read(node, "t", 0)).hasSize(1);
            braid(node, "topics create kept --partitions 1 --config retention.ms=1 --config retention.paused=true");
            producer.send(record("kept", 0, "expired")).get();

            braid(node, RetentionPause.RESUME_COMMAND.substring("braid ".length()));
            WAIT.until(() -> read(node, "t", 0).isEmpty());
            assertThat(read(node, "kept", 0)).hasSize(1);
            braid(node, "topics alter kept --delete-config retention.paused");
            WAIT.until(() -> read(node, "kept", 0).isEmpty());
        }
    }

    @Test
    void pointWithADamagedObjectFailsUntilTheObjectIsBack() throws Exception {
        try (TestNode node = start("source")) {
            braid(node, "topics create t --partitions 1");
            archive(node, "only in the store");
            braid(node, "topics alter t --config remote.storage.enable=true --config local.retention.ms=1");
            WAIT.until(() -> objects(dir.resolve("source"), "/checkpoint-").size() > 0);
            BackupSupport.create(node);
        }
        // A restored node has no local copy from which it could repair the object.
        braid(BackupSupport.restore(store, store, dir.resolve("node")) + " --cluster-id second --resume-retention");
        Path object = objects(store.resolve("second"), ".segment").get(0);
        byte[] intact = Files.readAllBytes(object);
        byte[] corrupt = intact.clone();
        corrupt[10] ^= 1;

        try (TestNode node = start("node")) {
            String create = "backup create --bootstrap " + node.bootstrap();
            Files.write(object, corrupt);
            assertThat(failure(create)).contains(object.getFileName() + " is damaged");
            assertThat(failure(create + " --quick")).contains(object.getFileName() + " is damaged");
            Files.delete(object);
            assertThat(failure(create + " --quick")).contains(object.getFileName() + " does not exist");
            assertThat(braid(node, "backup list").lines()).hasSize(3).allMatch(line -> line.contains("status=damaged"));
            assertThat(WAIT.until(() -> health(node), run -> run.out().contains("last restore point"))
                            .code())
                    .isEqualTo(1);

            Files.write(object, intact);
            braid(node, "backup verify");
            assertThat(braid(node, "backup hold audit --for 30d"))
                    .contains("holds=audit", "not erased")
                    .doesNotContain("damaged");
            assertThat(braid(node, "backup verify audit")).contains("status=intact");
            assertThat(failure("backup release other --bootstrap " + node.bootstrap()))
                    .contains("no restore point other");
        }
    }

    @Test
    void secondStoreReceivesOnlyNewObjectsAndExpiresByItself() throws Exception {
        Path second = Files.createDirectory(dir.resolve("second"));
        String copy = "backup copy --from file://" + store + " --to file://" + second;
        String expire = copy + " --expire --set backup.retention.ms=1";
        String first;
        Path firstCatalog;
        try (TestNode node = start("source")) {
            braid(node, "topics create t --partitions 1");
            archive(node, "one");
            first = BackupSupport.create(node);
            braid(node, "backup hold audit");
            braid(copy);
            Path shard = objects(second, ".segment").get(0).getParent();
            firstCatalog = objects(shard, ".catalog").get(0);
            archive(node, "two");
            BackupSupport.create(node);
            braid(node, "backup release audit");
        }
        assertThat(failure("backup copy --from file://" + second + " --to file://" + store))
                .contains("did not write");
        assertThat(braid(copy)).contains(first + " newBytes=0");
        assertThat(braid(expire)).contains(first + " hold=audit").doesNotContain("expired");

        braid("backup release audit --from file://" + second);
        assertThat(braid(expire)).contains("expired point=" + first);
        assertThat(objects(second, first)).isEmpty();
        assertThat(firstCatalog).doesNotExist();

        Path target = Files.createDirectory(dir.resolve("target"));
        braid(BackupSupport.restore(second, target, dir.resolve("restored")));
        store = target;
        try (TestNode restored = start("restored")) {
            assertThat(read(restored, "t", 0).values()).containsExactly("one", "two");
        }
    }
}
