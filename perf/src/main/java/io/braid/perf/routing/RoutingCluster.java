package io.braid.perf.routing;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.client.network.EventLoops;
import io.braid.client.routing.PlacedTopic;
import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeSetup;
import io.braid.perf.nodes.Ports;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;

/** A three-broker cluster with one topic whose leaders are changed on demand. Owned by one thread; blocks. */
final class RoutingCluster implements AutoCloseable {
    static final int NODES = 3;
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final int CONTROLLER = NODES + 1;
    private static final long CALL_SECONDS = 30;
    private static final Duration COMMAND = Duration.ofMinutes(1);

    final Testbed nodes;

    private Admin admin;

    private final LoadTopics topics;
    private Map<Integer, List<Integer>> partitionsByShard = Map.of();

    /** @param separateController whether a fourth node is the only controller, so that it can fail independently */
    RoutingCluster(Path directory, String heap, int partitions, boolean separateController) throws IOException {
        topics = new LoadTopics("routing", partitions, partitions, NODES);
        Map<String, String> settings =
                Map.of("auto.leader.rebalance.enable", "false"); // Leaders must change only on request.
        var setup =
                new NodeSetup(BraidNodes.command(), directory, separateController ? CONTROLLER : NODES, heap, settings);
        nodes = new Testbed(BraidNodes.cluster(setup, (node, kind) -> BraidNodes.LOOPBACK));
        for (int node = 1; separateController && node <= CONTROLLER; node++) {
            String role = node == CONTROLLER ? "controller" : "broker";
            nodes.configure(node, BraidNodes.roles(role, nodes.ports(), List.of(CONTROLLER)));
        }
    }

    /** Starts the nodes, creates the topic and determines the shard of each partition. */
    void start() throws IOException {
        nodes.start();
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap(), "client.id", "braid-perf-admin"));
        topics.createReady(admin, Brokers.at(bootstrap()));
        partitionsByShard = partitionsByShard();
    }

    private Map<Integer, List<Integer>> partitionsByShard() {
        try (EventLoops loops = EventLoops.own();
                ClusterClient client = ClusterClient.open(
                        ClientConfig.builder(bootstrap()).eventLoops(loops).build())) {
            PlacedTopic placed = (PlacedTopic) client.use(topic())
                    .copy()
                    .orTimeout(CALL_SECONDS, TimeUnit.SECONDS)
                    .join();
            return IntStream.range(0, topics.partitions()).boxed().collect(Collectors.groupingBy(placed::shardOf));
        }
    }

    /** Returns the client addresses of the brokers. */
    String bootstrap() {
        return nodes.ports().addresses(BROKERS, Ports.KAFKA);
    }

    /** Returns the gateway address of the first broker. */
    String gateway() {
        return nodes.ports().address(1, Ports.GATEWAY);
    }

    /** Returns the total CPU time of the brokers. */
    double cpuSeconds() {
        return ProcessStats.cpuSeconds(BROKERS.stream().map(nodes::pid).toList());
    }

    String topic() {
        return topics.topic(0);
    }

    /** Returns the leader changes of the topic's partitions between two wall-clock times. */
    List<LeaderChange> changes(long fromMs, long toMs) throws IOException {
        List<LeaderChange> changes = new ArrayList<>();
        for (RoleLog.Role role : RoleLog.read(BROKERS.stream().map(nodes::log).toList())) {
            if (role.appliedMs() >= fromMs && role.appliedMs() < toMs) {
                for (int partition : partitionsByShard.getOrDefault(role.shard(), List.of())) {
                    changes.add(new LeaderChange(partition, role.leaderEpoch(), role.leader(), role.appliedMs()));
                }
            }
        }
        return changes;
    }

    /**
     * Changes the preferred leader of all the topic's shards without triggering an election.
     *
     * @param turn selects the node; consecutive values select consecutive nodes
     */
    void prefer(int turn) throws IOException, InterruptedException {
        String to = IntStream.range(0, NODES)
                .mapToObj(i -> Integer.toString(1 + (turn + i) % NODES))
                .collect(Collectors.joining(","));
        nodes.braid(
                        COMMAND,
                        "shards",
                        "move",
                        List.copyOf(partitionsByShard.keySet()),
                        "--to",
                        to,
                        "--bootstrap",
                        bootstrap())
                .orThrow("cannot move the shards to " + to);
    }

    List<Integer> onePartitionOfEachShard() {
        return partitionsByShard.values().stream()
                .map(list -> list.get(0))
                .sorted()
                .toList();
    }

    /** Elects the preferred leader of a partition's shard. Returns false if it was already the leader. */
    boolean elect(int partition) {
        TopicPartition at = new TopicPartition(topic(), partition);
        var elected = admin.electLeaders(ElectionType.PREFERRED, Set.of(at));
        Throwable error = AdminCalls.get(elected.partitions()).get(at).orElse(null);
        if (error == null || error instanceof ElectionNotNeededException) {
            return error == null;
        }
        throw new KafkaException("cannot elect a leader for " + at, error);
    }

    /** Elects the preferred leader of every shard. */
    void electAll() {
        for (int partition : onePartitionOfEachShard()) {
            elect(partition);
        }
    }

    /** Kills the separate controller and restarts it after the given time. */
    void killControllerFor(long ms) throws IOException, InterruptedException {
        nodes.kill(CONTROLLER);
        TimeUnit.MILLISECONDS.sleep(ms);
        nodes.start();
    }

    /** Restarts a node and waits until it is in every ISR. */
    void restart(int node) throws IOException, InterruptedException {
        nodes.start();
        Wait.orFail("node " + node + " is still not in sync", LocalCluster.START, 100, this::allInSync);
    }

    private boolean allInSync() {
        return AdminCalls.partitions(admin, topic()).stream()
                .allMatch(partition -> partition.isr().size() == NODES);
    }

    @Override
    public void close() {
        if (admin != null) {
            admin.close(Duration.ZERO);
        }
        nodes.close();
    }
}
