package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.read;
import static io.braid.cli.backup.BackupSupport.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.SharedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores the shards of a node that has lost their files. */
@Timeout(180)
class ShardRestoreTest {
    private static final TopicPartition MOVED = new TopicPartition("t", 0);

    @TempDir
    Path dir;

    @Test
    void emptyPartitionsAreRefilledAndOthersAreReported() throws Exception {
        String[] settings = BackupSupport.settings(Files.createDirectory(dir.resolve("store")));
        String point;
        OffsetAndMetadata committed;
        try (TestNode node = TestNode.start(dir.resolve("data"), settings);
                var producer = node.producer();
                var consumer = node.consumer("group.id", "g")) {
            braid(node, "topics create t --partitions 3");
            braid(node, "topics create early --partitions 1 --config retention.paused=true");
            braid(node, "topics create late --partitions 1");
            producer.send(record("early", 0, "")).get();
            producer.send(record("late", 0, "")).get();
            for (int i = 0; i < 6; i++) {
                producer.send(record("t", i % 3, i)).get();
            }
            new TestMoves(node).move("t", 0);
            consumer.assign(List.of(MOVED));
            committed = new OffsetAndMetadata(1, next(consumer).leaderEpoch(), "");
            consumer.commitSync(Map.of(MOVED, committed));
            braid(node, "storage upload");
            point = BackupSupport.create(node);
        }
        Utils.delete(dir.resolve("data/shards").toFile());

        try (TestNode node = TestNode.start(dir.resolve("data"), settings);
                var producer = node.producer();
                var consumer = node.consumer("group.id", "g")) {
            continueEmpty(node);
            producer.send(record("t", 2, "after the loss")).get();
            String restore = new TestMoves(node)
                    .image().shards().stream()
                            .map(shard -> " " + shard.id())
                            .collect(Collectors.joining("", "shards restore", ""));

            for (int run = 0; run < 2; run++) {
                assertThat(BackupSupport.failure(restore + " --bootstrap " + node.bootstrap()))
                        .contains(point, "t-2 did not get the offsets 0-1")
                        .containsOnlyOnce("did not get");
                producer.send(record("t", 0, "new")).get();
                CommandLineRun.of("backup", "create", "--bootstrap", node.bootstrap());
            }
            braid(node, restore + " --topic t --to lost");

            assertThat(read(node, "t", 0)).isEqualTo(Map.of(0L, "0", 1L, "3", 2L, "new", 3L, "new"));
            assertThat(read(node, "t", 1).values()).containsExactly("1", "4");
            assertThat(read(node, "t", 2).values()).containsExactly("after the loss");
            assertThat(read(node, "lost", 2).values()).containsExactly("2", "5");
            assertThat(new TestMoves(node).image().topic("t").orElseThrow().configs())
                    .containsEntry("retention.paused", "true");
            assertThat(consumer.committed(Set.of(MOVED)).get(MOVED).offset()).isEqualTo(1);
            consumer.assign(List.of(MOVED));
            consumer.seek(MOVED, committed);
            assertThat(next(consumer).offset())
                    .as("the position from before the loss")
                    .isEqualTo(1);

            TestMoves moves = new TestMoves(node);
            braid(node, "topics alter late --config retention.paused=true");
            CommandLineRun resumed = CommandLineRun.of(
                    "topics",
                    "restores",
                    "--resume-retention",
                    moves.image().restores().all().get(0).name(),
                    "--bootstrap",
                    node.bootstrap());
            assertThat(resumed.code()).isZero();
            assertThat(resumed.err()).contains("stays paused in early, late, which");
            assertThat(moves.image().topic("late").orElseThrow().configs())
                    .containsEntry("retention.paused", "true")
                    .containsEntry("retention.paused.by", "operator");
            assertThat(braid(node, "topics describe late")).doesNotContain("paused.by");
            braid(node, "topics alter late --delete-config retention.paused");
            assertThat(moves.image().topic("late").orElseThrow().configs()).isEmpty();
            assertThat(moves.image().topic("t").orElseThrow().configs()).doesNotContainKey("retention.paused");
            assertThat(moves.image().topic("lost").orElseThrow().configs()).containsEntry("retention.paused", "true");
        }
    }

    @Test
    void partitionThatMovedAfterTheLossIsReported() throws Exception {
        String[] settings = BackupSupport.settings(Files.createDirectory(dir.resolve("store")));
        String point;
        try (TestNode node = TestNode.start(dir.resolve("data"), settings);
                var producer = node.producer()) {
            braid(node, "topics create t --partitions 6");
            producer.send(record("t", 0, "lost")).get();
            point = BackupSupport.create(node);
        }
        Utils.delete(dir.resolve("data/shards").toFile());

        try (TestNode node = TestNode.start(dir.resolve("data"), settings)) {
            continueEmpty(node);
            TestMoves moves = new TestMoves(node);
            int from = moves.relocation("t", 0).home().shardId();
            moves.move("t", 0);
            String advice =
                    "shards restore " + moves.relocation("t", 0).home().shardId() + " --topic t --point " + point;

            assertThat(BackupSupport.failure("shards restore " + from + " --bootstrap " + node.bootstrap()))
                    .contains("t-0 has moved", advice);

            braid(node, advice);
            assertThat(read(node, "t", 0).values()).containsExactly("lost");
        }
    }

    private static ConsumerRecord<byte[], byte[]> next(KafkaConsumer<byte[], byte[]> consumer) {
        return WAIT.until(() -> consumer.poll(Duration.ofMillis(20)), records -> !records.isEmpty())
                .iterator()
                .next();
    }

    /** Forces the elections of the shards whose files were deleted, each of which first leaves its ISR. */
    private static void continueEmpty(TestNode node) {
        BackupSupport.WAIT.until(() -> {
            braid(node, "shards elect --all --unclean");
            return NodeInternals.image(node.node()).shards().stream()
                    .allMatch(shard -> NodeInternals.inspect(node.node(), shard.id(), SharedLog::lacksCommittedEntries)
                            .equals(Optional.of(false)));
        });
    }
}
