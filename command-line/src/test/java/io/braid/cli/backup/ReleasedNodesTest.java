package io.braid.cli.backup;

import static io.braid.cli.backup.BackupSupport.braid;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.ResourceConfig;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.raft.RaftMember;
import io.braid.quorum.store.TopicStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Opens the nodes and backups that {@code tests/fixtures/record_node.py} wrote with each release. Each release continued
 * the data of its predecessor, and the Raft log of a killed node has commands from before and after the raise of its level.
 */
@Timeout(180)
class ReleasedNodesTest {
    @TempDir
    Path dir;

    @ParameterizedTest
    @CsvSource({
        "0.1.0, stopped", "0.1.0, killed",
        "0.2.0, stopped", "0.2.0, killed",
        "0.3.0, stopped", "0.3.0, killed",
        "0.4.0, stopped", "0.4.0, killed",
        "0.5.0, stopped", "0.5.0, killed"
    })
    void nodeHasTheImageAndTheRecordsOfTheRelease(String release, String end) throws Exception {
        String archive = "node-" + release + "-" + end + ".zip";
        ReleasedData.unpack(archive, dir);
        ReleasedData.unpack(archive, dir.resolve("copy"));
        ClusterImage released = releasedImage();

        assertThat(replay(dir.resolve("copy/data/metadata"))).isEqualTo(released);
        try (TestNode node = start("data", "store")) {
            check(node, released, topicsOf(released));
        }
    }

    @ParameterizedTest
    @CsvSource({"0.3.0", "0.4.0", "0.5.0"})
    void backupIsRestored(String release) throws Exception {
        ReleasedData.unpack("node-" + release + "-killed.zip", dir);
        ClusterImage released = releasedImage();
        List<TopicImage> saved = topicsOf(released);
        saved.remove(
                released.topic("after-backup-" + released.metadataVersion()).orElseThrow());

        braid(BackupSupport.restore(
                dir.resolve("store"), Files.createDirectory(dir.resolve("target")), dir.resolve("restored")));

        try (TestNode node = start("restored", "target")) {
            check(node, released, saved);
        }
    }

    private ClusterImage releasedImage() throws IOException {
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        decoder.accept(Files.readAllBytes(dir.resolve("image")));
        return decoder.finish().image();
    }

    /** Opens only the Raft member, because a node would add commands of its own. */
    private static ClusterImage replay(Path metadata) throws Exception {
        QuorumNode.FatalListener fatal = (reason, cause) -> cause.printStackTrace();
        try (var topics = new TopicStore(
                        NodeRuntime.SYSTEM, metadata, TopicStore.Settings.DEFAULT, Throwable::printStackTrace);
                var member = QuorumNode.start(
                        NodeRuntime.SYSTEM,
                        QuorumConfig.single(1, "127.0.0.1", 0, metadata),
                        RaftMember.RATIS,
                        topics,
                        fatal)) {
            member.ready().get();
            return member.image();
        }
    }

    /** Starts a node whose records and offsets do not expire, however old the fixture is. */
    private TestNode start(String data, String store) throws Exception {
        return TestNode.start(
                dir.resolve(data),
                BackupSupport.settings(
                        Files.createDirectories(dir.resolve(store)),
                        "log.retention.ms",
                        "-1",
                        "offsets.retention.minutes",
                        "2147483647"));
    }

    private void check(TestNode node, ClusterImage released, List<TopicImage> topics) throws Exception {
        ClusterImage image = new TestMoves(node).image();
        assertThat(topicsOf(image)).containsExactlyElementsOf(topics);
        assertThat(configsOf(image)).containsAll(configsOf(released));

        List<String> records = Files.readAllLines(dir.resolve("records"));
        List<String> read =
                records.stream().map(line -> line.split(" ", 2)[0]).distinct().toList();
        assertThat(read(
                        node,
                        topics.stream()
                                .filter(topic -> read.contains(topic.name()))
                                .toList()))
                .isNotEmpty()
                .containsExactlyElementsOf(records);

        try (Admin admin = node.admin()) {
            assertThat(admin.listConsumerGroupOffsets("readers")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .containsOnlyKeys(read.stream()
                            .filter(name -> name.matches("events\\..*-\\d+"))
                            .map(name -> new TopicPartition(name, 0))
                            .toList())
                    .allSatisfy((partition, committed) ->
                            assertThat(committed.offset()).isEqualTo(3));
        }
    }

    private static List<TopicImage> topicsOf(ClusterImage image) {
        List<TopicImage> topics = new ArrayList<>();
        image.forEachTopic(topics::add);
        topics.sort(Comparator.comparing(TopicImage::name));
        return topics;
    }

    /** Omits the resources that a start or a restore changes. */
    private static List<ResourceConfig> configsOf(ClusterImage image) {
        List<ResourceConfig> configs = new ArrayList<>();
        image.forEachConfig(configs::add);
        configs.removeIf(config -> Stream.of(
                        ConfigResourceType.STORE_CLAIMS, ConfigResourceType.DIRECTORY_EPOCHS, ConfigResourceType.BROKER)
                .anyMatch(config::is));
        return configs;
    }

    /** Returns the committed records in the format and the order of the fixture. */
    private static List<String> read(TestNode node, List<TopicImage> topics) {
        List<TopicPartition> all = topics.stream()
                .flatMap(topic ->
                        IntStream.range(0, topic.partitionCount()).mapToObj(i -> new TopicPartition(topic.name(), i)))
                .toList();
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        try (var uncommitted = node.consumer();
                var consumer = node.consumer("isolation.level", "read_committed")) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(all);
            consumer.assign(all);
            BackupSupport.WAIT.untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(20)).forEach(records::add);
                assertThat(ends)
                        .allSatisfy((partition, end) -> assertThat(consumer.position(partition))
                                .as("%s", partition)
                                .isGreaterThanOrEqualTo(end));
            });
        }
        records.sort(
                Comparator.comparingInt(record -> all.indexOf(new TopicPartition(record.topic(), record.partition()))));
        return records.stream().map(ReleasedNodesTest::describe).toList();
    }

    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        String headers = Arrays.stream(record.headers().toArray())
                .map(header -> header.key() + "=" + hex(header.value()))
                .collect(Collectors.joining(","));
        return record.topic() + " " + record.partition() + " " + record.offset() + " " + record.timestamp() + " "
                + hex(record.key()) + " " + hex(record.value()) + " " + headers;
    }

    private static String hex(byte[] bytes) {
        return bytes == null ? "" : HexFormat.of().formatHex(bytes);
    }
}
