package io.braid.perf.balance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeMetrics;
import io.braid.perf.nodes.NodeOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts three nodes and writes a steady load while a scenario observes them. Owned by one thread. */
abstract class BalanceScenario extends Benchmark {
    static final int NODES = 3;

    /** The number of writes per second to each hot partition, and to the other partitions together. */
    static final int WRITES_PER_SECOND = 2;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "${sys:java.io.tmpdir}",
            description = "Parent of the nodes' temporary directory.")
    private Path data;

    @Mixin
    private NodeOptions nodeOptions = new NodeOptions("512m");

    private final SendFailures failedSends = new SendFailures();
    private LoadProducer producer;
    LocalCluster cluster;

    /** Adds the results, and returns whether the balancer met the goal. */
    abstract boolean measure(ResultLine line) throws Exception;

    @Override
    protected final Path temporaryParent() {
        return data;
    }

    @Override
    protected final void run() throws Exception {
        require(Files.isDirectory(data), "--data " + data + " is not a directory");
        ResultLine line = new ResultLine("balance-" + spec.name()).put("broker", "braid");
        cluster =
                nodeOptions.braid(newDirectory(), NODES + 1, Map.of()).keepData(true); // for the analysis of a failure
        defer(cluster::close);
        cluster.start(NODES, LocalCluster.START);
        boolean balanced;
        try (LoadProducer opened = ClientKind.BRAID.producer(ProducerSettings.of(brokers()))) {
            producer = opened;
            balanced = measure(line);
        }
        print(line.put("failedSends", failedSends.count()).put("good", check(balanced && failedSends.count() == 0)));
    }

    private Brokers brokers() {
        return Brokers.at("127.0.0.1:" + cluster.address(1).getPort());
    }

    /** Creates a topic with three replicas, and returns its name. */
    final String create(String prefix, int partitions) throws Exception {
        LoadTopics topics = new LoadTopics(prefix, partitions, partitions, NODES);
        topics.create(brokers());
        return topics.topic(0);
    }

    final void send(String topic, int partition, byte[] value) {
        producer.send(topic, partition, value, failedSends);
    }

    final void flush() {
        producer.flush();
    }

    final JsonNode get(String path) throws IOException {
        return new ObjectMapper().readTree(NodeMetrics.get(cluster.admin(1), "/v1/" + path));
    }

    /** Returns the sum of a node's series that start with a prefix. */
    final long metric(int node, String prefix) throws IOException {
        return NodeMetrics.scrape(cluster.admin(node)).sum(prefix);
    }

    /** Returns the number of moves of each kind that any controller has started. */
    final Map<String, Long> moves() throws IOException {
        Map<String, Long> moves = new LinkedHashMap<>();
        for (String kind : List.of("leadership", "replica", "partition")) {
            for (int node = 1; node <= NODES; node++) {
                moves.merge(kind + "Moves", metric(node, "braid_balancer_moves_total{kind=\"" + kind), Long::sum);
            }
        }
        return moves;
    }
}
