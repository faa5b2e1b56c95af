package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.WAIT;
import static io.braid.cli.backup.BackupSupport.braid;
import static io.braid.cli.backup.BackupSupport.objects;
import static io.braid.cli.backup.BackupSupport.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Combines accidents with retention and backups on a real node. Every acknowledged record must stay readable or restorable,
 * unless an accident destroyed its only copy and the node reported that. Run more seeds with {@code -Daccidents.seeds} and
 * {@code -Daccidents.first}.
 */
@Timeout(400)
class StoreAccidentsTest {
    private static final String TIERED = "tiered";
    private static final Pattern RANGE =
            Pattern.compile("topic=(\\w+) partition=0 firstOffset=(\\d+) lastOffset=(\\d+)");

    private enum Accident {
        LOST_OBJECT,
        FLIPPED_BYTE,
        EMPTY_BUCKET,
        OUTAGE,
        OUTDATED_COPY,
        COPY_WRITES_FIRST
    }

    @TempDir
    Path dir;

    private final Map<String, NavigableMap<Long, String>> acknowledged =
            new TreeMap<>(Map.of("local", new TreeMap<>(), TIERED, new TreeMap<>()));
    private Random random;
    private Path store;
    private TestNode node;

    static IntStream seeds() {
        int first = Integer.getInteger("accidents.first", 0);
        return IntStream.range(first, first + Integer.getInteger("accidents.seeds", 1));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyRecordIsReadableRestorableOrReported(int seed) throws Exception {
        random = new Random(seed);
        store = Files.createDirectories(dir.resolve("store"));
        node = start("original");
        braid(node, "topics create local");
        braid(node, "topics create tiered --config remote.storage.enable=true");
        List<Accident> accidents = Arrays.asList(Accident.values());
        Collections.shuffle(accidents, random);
        for (Accident accident : accidents) {
            // At least the records of this round have a local copy when the accident happens.
            long localStart = acknowledged.get(TIERED).isEmpty()
                    ? 0
                    : acknowledged.get(TIERED).lastKey() + 1;
            braid(node, "topics alter tiered --config local.retention.bytes=300000");
            write();
            braid(node, "storage upload");
            awaitLocalCopyFrom(localStart);
            suffer(accident);
            braid(node, "topics alter tiered --config local.retention.bytes=0");
            deleteReportedRecords(localStart);
            assertReadable();
            WAIT.until(() -> run(node, "backup create"), created -> created.code() == 0);
        }
        loseDiskAndRestore();
    }

    private TestNode start(String name) throws Exception {
        return TestNode.start(
                dir.resolve(name).resolve("data"),
                BackupSupport.settings(
                        store,
                        "metadata.log.dir",
                        dir.resolve(name).resolve("metadata").toString(),
                        "shards.per.pool",
                        "1",
                        "log.segment.bytes",
                        "1048576",
                        "log.retention.check.interval.ms",
                        "100",
                        "remote.storage.check.interval.ms",
                        "500",
                        "remote.storage.delete.grace.ms",
                        "4000",
                        "backup.retention.ms",
                        name.equals("first") ? "3600000" : "3000",
                        "backup.interval.ms",
                        name.equals("first") ? "-1" : "3000"));
    }

    private static CommandLineRun run(TestNode target, String words) {
        return CommandLineRun.of((words + " --bootstrap " + target.bootstrap()).split(" "));
    }

    private void write() throws Exception {
        try (var producer = node.producer()) {
            for (String topic : List.of("local", TIERED, TIERED, TIERED)) {
                String value = random.nextLong() + "x".repeat(topic.equals(TIERED) ? 100_000 : 10);
                acknowledged
                        .get(topic)
                        .put(
                                producer.send(BackupSupport.record(topic, 0, value))
                                        .get()
                                        .offset(),
                                value);
            }
        }
    }

    private void awaitLocalCopyFrom(long offset) {
        TopicPartition partition = new TopicPartition(TIERED, 0);
        try (Admin admin = node.admin()) {
            WAIT.until(
                    () -> admin.listOffsets(Map.of(partition, OffsetSpec.earliestLocal()))
                            .partitionResult(partition)
                            .get(),
                    local -> local.offset() <= offset);
        }
    }

    private void suffer(Accident accident) throws Exception {
        switch (accident) {
            case LOST_OBJECT -> Files.deleteIfExists(anySegment());
            case FLIPPED_BYTE ->
                WAIT.ignoreException(NoSuchFileException.class).untilAsserted(() -> flip(anySegment()));
            case EMPTY_BUCKET -> {
                Files.move(store, dir.resolve("emptied"));
                Files.createDirectory(store);
                braid(node, "storage adopt --yes");
            }
            case OUTAGE -> {
                Files.move(store, dir.resolve("unmounted"));
                write();
                assertThat(run(node, "storage status").code()).isOne();
                Files.move(dir.resolve("unmounted"), store);
            }
            case OUTDATED_COPY -> startOutdatedCopy();
            case COPY_WRITES_FIRST -> letCopyWriteFirst();
        }
    }

    private Path anySegment() throws IOException {
        List<Path> segments = objects(store, ".segment");
        return segments.get((int) (random.nextDouble() * segments.size()));
    }

    private void flip(Path object) throws IOException {
        byte[] bytes = Files.readAllBytes(object);
        bytes[(int) (random.nextDouble() * bytes.length)] ^= 1;
        Files.write(object, bytes, StandardOpenOption.WRITE);
    }

    private void startOutdatedCopy() throws Exception {
        stopAndCopyTo("outdated");
        node = start("original");
        write();
        braid(node, "storage upload");
        try (TestNode copy = start("outdated")) {
            braid(copy, "topics delete tiered");
            assertFenced(copy);
        }
    }

    private void letCopyWriteFirst() throws Exception {
        stopAndCopyTo("first");
        Set<Path> before = Set.copyOf(objects(store, ""));
        try (TestNode copy = start("first")) {
            assertFenced(copy);
            assertThat(objects(store, "")).containsExactlyInAnyOrderElementsOf(before);
            braid(copy, "storage adopt --yes");
            node = start("original");
            write();
            assertFenced(node);
            assertThat(run(node, "storage adopt").err()).contains("--yes");
            braid(node, "storage adopt --yes");
            assertFenced(copy);
        }
    }

    private void stopAndCopyTo(String name) throws IOException {
        node.close();
        Path original = dir.resolve("original");
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, dir.resolve(name).resolve(original.relativize(file)));
            }
        }
    }

    private static void assertFenced(TestNode fenced) {
        assertFails(fenced, "health --json", "BraidObjectStoreFenced");
        assertFails(fenced, "storage status", "another copy of this cluster");
        assertFails(fenced, "backup create", "another copy of this cluster");
    }

    private static void assertFails(TestNode target, String words, String reason) {
        WAIT.until(
                () -> run(target, words),
                result -> result.code() == 1 && (result.out() + result.err()).contains(reason));
    }

    /** Acts as an operator until the status is clean. */
    private void deleteReportedRecords(long localStart) {
        WAIT.until(
                () -> {
                    CommandLineRun status = run(node, "storage status --verify --unreadable");
                    for (Matcher range = RANGE.matcher(status.out()); range.find(); ) {
                        long end = Long.parseLong(range.group(3)) + 1;
                        assertThat(range.group(1)).as(status.out()).isEqualTo(TIERED);
                        assertThat(end)
                                .as("the node has deleted a last copy: %s", status.out())
                                .isLessThanOrEqualTo(localStart);
                        assertThat(status.code()).isOne();
                        try (Admin admin = node.admin()) {
                            admin.deleteRecords(
                                            Map.of(new TopicPartition(TIERED, 0), RecordsToDelete.beforeOffset(end)))
                                    .all()
                                    .get();
                        }
                        acknowledged.get(TIERED).headMap(end).clear();
                    }
                    return status;
                },
                status -> status.code() == 0);
    }

    private void assertReadable() {
        acknowledged.forEach((topic, values) -> {
            NavigableMap<Long, String> found = read(node, topic, 0);
            assertThat(found.keySet()).as(topic).isEqualTo(values.keySet());
            assertThat(found.equals(values)).as("the values of %s", topic).isTrue();
        });
    }

    private void loseDiskAndRestore() throws Exception {
        node.close();
        String point = newestPoint();
        Utils.delete(dir.resolve("original/data").toFile());
        node = start("original");
        braid(node, "shards elect --all --unclean");
        assertFails(node, "storage status", "braid storage discard");
        assertFails(node, "health --json", "BraidArchiveDamaged");
        braid(node, "storage discard --yes");
        // The old point has outlived its retention once it has two successors.
        String successor = WAIT.until(this::newestPoint, name -> !name.equals(point));
        WAIT.until(this::newestPoint, name -> !name.equals(successor));
        node.close();

        braid(BackupSupport.restore(store, store, dir.resolve("restored/data")) + " --set metadata.log.dir="
                + dir.resolve("restored/metadata") + " --point " + point);
        node = start("restored");
        assertReadable();
        write();
        braid(node, "storage upload");
    }

    private String newestPoint() throws IOException {
        return objects(store, ".point").stream()
                .map(file -> file.getFileName().toString().replace(".point", ""))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }
}
