package io.braid.perf.queue;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.NodeOptions;
import io.braid.perf.nodes.Testbed;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the node management that the queue benchmarks share. */
abstract class QueueBenchmark extends Benchmark {
    @Mixin
    private NodeOptions nodeOptions = new NodeOptions("1g");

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

    // The running node, its name in result lines, and its writer.
    Testbed node;
    String broker;
    JobWriter writer;

    final void onBraid(Driver.Task measurement) throws Exception {
        runOn("braid", nodeOptions.braid(newDirectory(), 1, Map.of()), measurement);
    }

    final void onKafka(Path home, Driver.Task measurement) throws Exception {
        Map<String, String> settings = Map.of("share.coordinator.state.topic.min.isr", "1");
        runOn("kafka", Testbed.kafka(home, newDirectory(), 1, nodeOptions.heap, settings), measurement);
    }

    private void runOn(String name, Testbed created, Driver.Task measurement) throws Exception {
        broker = name;
        node = created;
        try (created) {
            node.start();
            try (JobWriter opened = new JobWriter(node)) {
                writer = opened;
                measurement.run();
            }
        }
    }

    /** Creates a topic, and configures the share group of the same name to read it from the beginning. */
    final void createQueue(NewTopic topic, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.put("share.auto.offset.reset", "earliest");
        all.putAll(groupSettings);
        AdminCalls.configure(node.adminClient(), ConfigResource.Type.GROUP, List.of(topic.name()), all);
        AdminCalls.create(node.adminClient(), topic);
    }

    final ResultLine line(int workers) {
        return new ResultLine(spec.name())
                .put("broker", broker)
                .put("client", "kafka")
                .put("heap", nodeOptions.heap)
                .put("recordBytes", Job.BYTES)
                .put("workers", workers)
                .putAll(groupSettings)
                .putAll(properties);
    }

    final void report(ResultLine line, boolean good) {
        print(line.put("good", check(good)));
    }
}
