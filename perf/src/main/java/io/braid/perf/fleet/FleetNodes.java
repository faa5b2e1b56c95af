package io.braid.perf.fleet;

import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.DiskUse;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Connection;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Measures, restarts and replaces the local nodes of one run. Blocks.
 *
 * @param limit the timeout of each wait for a node
 */
record FleetNodes(LocalCluster cluster, ClientKind system, Duration limit) {
    private static final int SAMPLED_PARTITIONS = 2_000;
    private static final long POLL_MS = 500;

    /** Runs a full collection on each node in turn, and returns the largest live heap. */
    long heapAfterGcBytes() throws IOException, InterruptedException {
        long largest = 0;
        for (long pid : cluster.pids()) {
            largest = Math.max(largest, ProcessStats.heapAfterGc(pid));
        }
        return largest;
    }

    /** Returns the allocated disk space of all nodes together. */
    long diskBytes() throws IOException, InterruptedException {
        long bytes = 0;
        for (int node : cluster.setup().ids()) {
            bytes += DiskUse.bytes(cluster.data(node));
        }
        return bytes;
    }

    /** Starts all nodes and waits until they are ready. */
    void startAll() throws IOException {
        cluster.start(cluster.size(), limit);
    }

    /** Deletes the data of a stopped controller, and allows it to rejoin the quorum. */
    void replaceDisk(int node) throws Exception {
        LiveDirectory.remove(cluster.data(node));
        if (system == ClientKind.KAFKA) {
            KafkaNodes.format(cluster.setup(), node, List.of());
            return;
        }
        String controller = cluster.ports().address(node == 1 ? 2 : 1, Ports.CONTROLLER);
        Wait.orFail(
                "braid quorum replace " + node + " still failed",
                limit,
                POLL_MS,
                () -> cluster.braid(limit, "quorum", "replace", node, "--controller", controller)
                        .ok());
    }

    /** Starts a node, and waits until a sample of 2,000 partitions has all replicas in sync. */
    void rejoin(int node, LoadTopics topics) throws Exception {
        cluster.launch(node);
        cluster.requireReady(node, limit);
        var request = new DescribeTopicPartitionsRequestData().setResponsePartitionLimit(SAMPLED_PARTITIONS);
        request.setTopics(IntStream.range(
                        Math.max(0, topics.partitions() - SAMPLED_PARTITIONS) / topics.perTopic(), topics.topics())
                .mapToObj(number -> new DescribeTopicPartitionsRequestData.TopicRequest().setName(topics.topic(number)))
                .toList());
        var api = Api.of(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, DescribeTopicPartitionsResponseData::new);
        try (Connection connection = new Connection(cluster.address(node))) {
            Wait.orFail(
                    "node " + node + " was still out of sync",
                    limit,
                    POLL_MS,
                    () -> connection.call(api, request).topics().stream()
                            .allMatch(topic -> topic.errorCode() == 0
                                    && topic.partitions().stream()
                                            .allMatch(partition ->
                                                    partition.isrNodes().size() == topics.replicas())));
        }
    }
}
