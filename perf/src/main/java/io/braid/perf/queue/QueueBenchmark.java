package io.braid.perf.queue;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Option;

/** The options and the node management that the queue benchmarks share. */
abstract class QueueBenchmark extends PerfCommand {
    /** A measurement on a running node. */
    @FunctionalInterface
    interface Measurement {
        void run(LocalCluster node, Admin admin, JobWriter writer) throws Exception;
    }

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size of the node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of the Braid node; repeatable.")
    private Map<String, String> nodeSettings = new HashMap<>();

    @Option(
            names = "--group-set",
            paramLabel = "KEY=VALUE",
            description = "Configuration of the share groups; repeatable.")
    private Map<String, String> groupSettings = new HashMap<>();

    @Option(
            names = "--property",
            paramLabel = "KEY=VALUE",
            description = "Configuration of the measured share consumers; repeatable.")
    Map<String, String> properties = new HashMap<>();

    private boolean allGood = true;

    final void requirePositive(int... values) {
        require(IntStream.of(values).allMatch(value -> value > 0), "counts, rates and durations must be positive");
    }

    final void onBraid(Measurement measurement) throws Exception {
        Path directory = Files.createTempDirectory("braid-queue-");
        run(
                BraidNodes.cluster(new BraidNodes.Setup(BraidNodes.command(), directory, 1, heap, nodeSettings)),
                measurement);
        Directories.remove(directory);
    }

    final void onKafka(Path home, Measurement measurement) throws Exception {
        Path directory = Files.createTempDirectory("braid-queue-");
        Map<String, String> settings = Map.of("share.coordinator.state.topic.min.isr", "1");
        run(KafkaNodes.cluster(new KafkaNodes.Setup(home, directory, 1, heap, settings)), measurement);
        Directories.remove(directory);
    }

    private void run(LocalCluster node, Measurement measurement) throws Exception {
        try (node) {
            node.killOnExit().start();
            try (Admin admin = node.brokers().admin();
                    JobWriter writer = new JobWriter(node)) {
                measurement.run(node, admin, writer);
            }
        } catch (Exception e) {
            log("failed; the node's log is " + node.log(1));
            Directories.remove(node.data(1));
            throw e;
        }
    }

    /** Creates a topic, and configures the share group of the same name to read it from the beginning. */
    final void createQueue(Admin admin, NewTopic topic, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("share.auto.offset.reset", "earliest");
        all.putAll(groupSettings);
        AdminCalls.configure(admin, ConfigResource.Type.GROUP, List.of(topic.name()), all);
        AdminCalls.create(admin, topic);
    }

    final ResultLine line(String broker, int workers) {
        return new ResultLine(spec.name())
                .put("broker", broker)
                .put("client", "kafka")
                .put("heap", heap)
                .put("recordBytes", Job.BYTES)
                .put("workers", workers)
                .putAll(groupSettings)
                .putAll(properties);
    }

    final void report(ResultLine line, boolean good) {
        allGood &= good;
        print(line.put("good", good));
    }

    final int exitStatus() {
        return allGood ? 0 : 1;
    }
}
