package io.braid.perf.durable;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.PartitionReadiness;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleBiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf fsync}: measures what an fsync before each acknowledgment costs on one node. */
@Command(
        name = "fsync",
        description = "Compare writes with and without an fsync on one node, beside Apache Kafka and the bare disk.")
public final class FsyncCommand extends AlternatingBenchmark {
    private static final int SMALL_WRITE_BYTES = 256;
    private static final int LARGE_WRITE_BYTES = 1_000_000;

    @OneOf({"writer", "small", "large"})
    @Option(
            names = "--only",
            paramLabel = "SCENARIO",
            description = {
                "writer: one 100-byte record at a time.",
                "small: 100-byte records on --partitions, at full speed.",
                "large: lz4 batches of 128 KB on 16 partitions, at full speed."
            })
    private Optional<String> only = Optional.empty();

    @Option(names = "--partitions", description = "Partitions of the scenario small.")
    private int partitions = 1000;

    @Option(
            names = "--release",
            paramLabel = "FILE",
            description = "The launcher of an earlier release; perf/regression.sh --fetch prints one.")
    private Optional<Path> release = Optional.empty();

    private record Server(String name, Testbed node, Map<String, String> topicConfigs) {}

    private final List<Server> servers = new ArrayList<>();

    @Override
    protected void run() throws Exception {
        Testbed braid = started(nodes.braid(newDirectory(), 1, Map.of()));
        servers.add(new Server("braid, fsync", braid, Map.of("flush", "group")));
        servers.add(new Server("braid", braid, Map.of()));
        if (release.isPresent()) {
            NodeSetup setup = new NodeSetup(release.get(), newDirectory(), 1, nodes.heap, Map.of());
            servers.add(new Server("release", started(Testbed.braid(setup)), Map.of()));
        }
        if (kafkaHome.isPresent()) {
            Map<String, String> settings = Map.of("log.index.size.max.bytes", "65536");
            Testbed kafka = started(Testbed.kafka(kafkaHome.get(), newDirectory(), 1, nodes.heap, settings));
            servers.add(new Server("kafka, fsync", kafka, Map.of("flush.messages", "1")));
            servers.add(new Server("kafka", kafka, Map.of()));
        }
        Path file = newDirectory().resolve("bare");
        scenario(
                "writer",
                "p50Ms",
                1,
                (settings, topic) -> Writes.p50Ms(settings, topic, seconds, () -> {}),
                List.of(new Case("bare write and fsync", List.of(), () -> bareWriteMs(file, SMALL_WRITE_BYTES))));
        scenario(
                "small",
                "mbPerS",
                partitions,
                (settings, topic) -> Writes.mbPerS(settings.with("batch.size", 16 << 10), topic, 100, 1, seconds),
                List.of());
        scenario(
                "large",
                "mbPerS",
                16,
                (settings, topic) -> Writes.mbPerS(settings.with("compression.type", "lz4"), topic, 1024, 1, seconds),
                List.of(new Case(
                        "bare writes of 1 MB and fsyncs",
                        List.of(),
                        () -> LARGE_WRITE_BYTES / 1e3 / bareWriteMs(file, LARGE_WRITE_BYTES))));
        printTable();
    }

    private Testbed started(Testbed node) throws IOException {
        defer(node::close);
        node.start();
        return node;
    }

    private void scenario(
            String name,
            String field,
            int partitionCount,
            ToDoubleBiFunction<ProducerSettings, LoadTopics> load,
            List<Case> more)
            throws Exception {
        if (!only.orElse(name).equals(name)) {
            return;
        }
        List<Case> cases = new ArrayList<>();
        for (Server server : servers) {
            LoadTopics topic = new LoadTopics(name + cases.size(), partitionCount, partitionCount, 1);
            topic.create(server.node().adminClient(), server.topicConfigs(), created -> {});
            PartitionReadiness.await(server.node().brokers(), topic);
            ProducerSettings settings = ProducerSettings.of(server.node().brokers());
            cases.add(new Case(server.name(), server.node().pids(), () -> load.applyAsDouble(settings, topic)));
        }
        cases.addAll(more);
        compare(name, field, cases);
    }

    /** Returns the median time to append bytes to a file, and to fsync its data. */
    private static double bareWriteMs(Path file, int bytes) throws IOException {
        LatencyRecorder times = new LatencyRecorder();
        ByteBuffer record = ByteBuffer.allocateDirect(bytes);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(1); System.nanoTime() - endNs < 0; ) {
                long startNs = System.nanoTime();
                channel.write(record.clear());
                channel.force(false);
                times.record(System.nanoTime() - startNs);
            }
        }
        return times.percentileMs(50);
    }
}
