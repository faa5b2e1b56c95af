package io.braid.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.CommandLineRun;
import io.braid.log.store.DirectoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Commands and clients for the tests of backups. */
final class BackupSupport {
    static final ConditionFactory WAIT = Awaitility.await()
            .atMost(Duration.ofMinutes(1))
            .pollDelay(Duration.ZERO)
            .pollInterval(Duration.ofMillis(20))
            .pollInSameThread()
            .dontCatchUncaughtExceptions();

    private BackupSupport() {}

    /** Runs a command that must succeed, and returns its output. */
    static String braid(String words) {
        CommandLineRun run = CommandLineRun.of(words.split(" "));
        assertThat(run.code()).as("%s: %s", words, run.err()).isZero();
        return run.out();
    }

    static String braid(TestNode node, String words) {
        return braid(words + " --bootstrap " + node.bootstrap());
    }

    /** Runs a command that must fail, and returns its error. */
    static String failure(String words) {
        CommandLineRun run = CommandLineRun.of(words.split(" "));
        assertThat(run.code()).as(words).isNotZero();
        return run.err();
    }

    /** Creates a restore point and returns its id. */
    static String create(TestNode node) {
        return braid(node, "backup create").split("[= ]", -1)[1];
    }

    /** Returns the settings of a node that archives soon. */
    static String[] settings(Path store, String... more) {
        return Stream.concat(
                        Stream.of(
                                "remote.storage.url",
                                "file://" + store,
                                "remote.storage.upload.interval.ms",
                                "500",
                                "backup.interval.ms",
                                "-1",
                                "offsets.topic.num.partitions",
                                "3",
                                "transaction.state.log.num.partitions",
                                "3",
                                "shards.per.pool",
                                "3"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    static String restore(Path from, Path to, Path data) {
        return "restore --from file://" + from + " --set remote.storage.url=file://" + to + " --data " + data;
    }

    static List<Path> objects(Path store, String part) throws IOException {
        List<Path> found = new ArrayList<>();
        new DirectoryStore(store).list("", object -> {
            if (object.key().contains(part)) {
                found.add(store.resolve(object.key()));
            }
        });
        return found;
    }

    static ProducerRecord<byte[], byte[]> record(String topic, int partition, Object value) {
        return new ProducerRecord<>(topic, partition, null, value.toString().getBytes(UTF_8));
    }

    /** Returns a partition's committed values by offset, once the transactions that are open in it have ended. */
    static NavigableMap<Long, String> read(TestNode node, String topic, int partition) {
        TopicPartition key = new TopicPartition(topic, partition);
        NavigableMap<Long, String> values = new TreeMap<>();
        try (var uncommitted = node.consumer();
                var consumer = node.consumer("isolation.level", "read_committed")) {
            long end = uncommitted.endOffsets(List.of(key)).get(key);
            consumer.assign(List.of(key));
            WAIT.until(() -> {
                consumer.poll(Duration.ofMillis(20))
                        .forEach(record -> values.put(record.offset(), new String(record.value(), UTF_8)));
                return consumer.position(key) >= end;
            });
        }
        return values;
    }
}
