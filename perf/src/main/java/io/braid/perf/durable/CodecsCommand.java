package io.braid.perf.durable;

import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.PartitionReadiness;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.nodes.Testbed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf codecs}: measures the broker's CPU time for kafka-clients' producer, without fsyncs. */
@Command(
        name = "codecs",
        description = "Compare the broker's CPU time per GB and a new node's rate with Apache Kafka's, for each codec.")
public final class CodecsCommand extends AlternatingBenchmark {
    private static final int PARTITIONS = 16;

    @Option(names = "--codecs", split = ",", paramLabel = "CODEC", description = "Codecs. Each gets new nodes.")
    private List<String> codecs = List.of("none", "lz4", "zstd");

    @Option(names = "--size", description = "Value size in bytes.")
    private int size = 1024;

    @Override
    protected void run() throws Exception {
        for (String codec : codecs) {
            List<Testbed> servers = new ArrayList<>();
            try {
                servers.add(nodes.braid(newDirectory(), 1, Map.of("flush", "replicated")));
                List<Case> cases = new ArrayList<>(List.of(start("braid", servers.get(0), codec)));
                if (kafkaHome.isPresent()) {
                    servers.add(Testbed.kafka(kafkaHome.get(), newDirectory(), 1, nodes.heap, Map.of()));
                    cases.add(start("kafka", servers.get(1), codec));
                }
                compare(codec, "cpuSecondsPerGb", cases);
            } finally {
                for (Testbed server : servers) {
                    server.close();
                }
            }
        }
        printTable();
    }

    /** Starts a node. Each round of its case also prints the rate, so the first such line is that of a new node. */
    private Case start(String name, Testbed node, String codec) throws Exception {
        node.start();
        LoadTopics topic = new LoadTopics(codec, PARTITIONS, PARTITIONS, 1);
        topic.create(node.adminClient(), Map.of(), created -> {});
        PartitionReadiness.await(node.brokers(), topic);
        ProducerSettings settings = ProducerSettings.of(node.brokers())
                .with("compression.type", codec)
                .with("batch.size", 16 << 10);
        return new Case(name, node.pids(), () -> {
            LongAdder bytes = new LongAdder();
            double cpuSeconds = ProcessStats.cpuSeconds(node.pids());
            double mbPerS = Writes.mbPerS(settings, topic, size, 1, seconds, bytes);
            print(new ResultLine("rate").put("codec", codec).put("case", name).put("mbPerS", mbPerS));
            return (ProcessStats.cpuSeconds(node.pids()) - cpuSeconds) * 1e9 / bytes.sum();
        });
    }
}
