package io.braid.broker.node;

import io.braid.broker.NodeInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * The nodes of one cluster, in this JVM or in separate processes, and an admin client.
 *
 * @param <N> TestNode or NodeProcess
 */
public final class TestCluster<N extends AutoCloseable> implements AutoCloseable {

    private static final short METADATA_VERSION = 12;

    /** Starts one node and returns when it is ready. */
    private interface Starter<N> {
        N start(Path data, String... settings) throws Exception;
    }

    private final ClusterPlan plan;
    private final Starter<N> starter;
    private final Map<Integer, N> nodes = new TreeMap<>();
    private final Admin admin;

    private TestCluster(ClusterPlan plan, Starter<N> starter) {
        this.plan = plan;
        this.starter = starter;
        Properties p = new Properties();
        p.put("bootstrap.servers", plan.bootstrap());
        p.put("reconnect.backoff.max.ms", "100");
        this.admin = Admin.create(p);
    }

    public static TestCluster<TestNode> inThisJvm(Path directory, int nodes, String... settings) throws Exception {
        return started(new TestCluster<>(new ClusterPlan(directory, nodes, settings), TestNode::start));
    }

    public static TestCluster<NodeProcess> processes(Path directory, int nodes, String... settings) throws Exception {
        return started(new TestCluster<>(new ClusterPlan(directory, nodes, settings), NodeProcess::start));
    }

    private static <N extends AutoCloseable> TestCluster<N> started(TestCluster<N> cluster) throws Exception {
        try {
            cluster.startAll();
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts all nodes concurrently. None of them may be running. */
    public void startAll() throws Exception {
        List<Integer> ids = IntStream.rangeClosed(1, plan.nodes()).boxed().toList();
        nodes.putAll(ConcurrentStart.together(ids, id -> starter.start(plan.data(id), plan.settings(id))));
    }

    public N node(int id) {
        return nodes.get(id);
    }

    /** Returns the alternating keys and values of a node. */
    public List<String> settings(int id) {
        return List.of(plan.settings(id));
    }

    public Path data(int id) {
        return plan.data(id);
    }

    public String bootstrap() {
        return plan.bootstrap();
    }

    /** Returns the address of the listener whose port is {@code {gateway}} in the settings. */
    public String gateway(int id) {
        return plan.gateway(id);
    }

    /** Returns the address of a node's controller listener. */
    public String controller(int id) {
        return plan.controller(id);
    }

    public Admin admin() {
        return admin;
    }

    /** Removes a node from the cluster's control and returns it. The caller must stop it. */
    public N take(int id) {
        return nodes.remove(id);
    }

    /** Shuts a node down cleanly. */
    public void stop(int id) {
        closeQuietly(take(id));
    }

    public void start(int id) throws Exception {
        nodes.put(id, starter.start(plan.data(id), plan.settings(id)));
    }

    /** Creates a topic and waits until every running broker knows it. */
    public void createTopic(String name, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(configs)))
                .all()
                .get();
        await(name, partition -> true);
    }

    public TopicDescription describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic);
    }

    /**
     * Returns the leader of the topic's first partition, once every running broker knows a leader for each partition.
     */
    public int leader(String topic) {
        return await(topic, p -> p.leader() != null).get(0).leader().id();
    }

    /**
     * Waits until all running brokers report the same partitions for the topic and each partition matches. Brokers apply metadata
     * at different times, so a response from one broker says nothing about the broker that gets the test's next request.
     */
    public List<TopicPartitionInfo> await(String topic, Predicate<TopicPartitionInfo> wanted) {
        return Waits.await("all brokers report the expected partitions of topic " + topic)
                .until(
                        () -> reportedPartitions(topic),
                        reported -> reported.size() == 1
                                && reported.stream()
                                        .allMatch(partitions -> !partitions.isEmpty()
                                                && partitions.stream().allMatch(wanted)))
                .iterator()
                .next();
    }

    /** Returns the distinct partition lists that the running brokers report for the topic. */
    private Set<List<TopicPartitionInfo>> reportedPartitions(String topic) {
        Set<List<TopicPartitionInfo>> reported = new HashSet<>();
        nodes.forEach((id, node) -> {
            if (!(node instanceof NodeProcess process && process.isPaused())) {
                partitions(id, topic).ifPresent(reported::add);
            }
        });
        return reported;
    }

    /**
     * Returns the partitions that one broker reports: an empty list if it does not know the topic, and no value if it
     * is not running.
     */
    private Optional<List<TopicPartitionInfo>> partitions(int broker, String topic) {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
        MetadataResponse response;
        try (RawConnection connection = new RawConnection(plan.kafkaPort(broker))) {
            MetadataResponseData data = connection.call(ApiKeys.METADATA, METADATA_VERSION, request);
            response = new MetadataResponse(data, METADATA_VERSION);
        } catch (IOException e) {
            return Optional.empty();
        }
        Function<Integer, Node> node = id -> response.brokersById().getOrDefault(id, new Node(id, "", -1));
        return Optional.of(response.topicMetadata().stream()
                .flatMap(metadata -> metadata.partitionMetadata().stream())
                .map(p -> new TopicPartitionInfo(
                        p.partition(),
                        p.leaderId.map(node).orElse(null),
                        p.replicaIds.stream().map(node).toList(),
                        p.inSyncReplicaIds.stream().map(node).toList()))
                .sorted(Comparator.comparingInt(TopicPartitionInfo::partition))
                .toList());
    }

    /** Waits until every running node in this JVM has applied the changes that any of them has applied. */
    public void awaitLatestMetadata() {
        long latest = imageVersions().max().orElseThrow();
        Waits.await("all nodes have image " + latest)
                .until(() -> imageVersions().allMatch(one -> one >= latest));
    }

    private LongStream imageVersions() {
        return nodes.values().stream().mapToLong(node -> NodeInternals.imageVersion(((TestNode) node).node()));
    }

    public List<TopicPartitionInfo> awaitInSync(String topic, int replicas) {
        return await(topic, p -> p.leader() != null && p.isr().size() == replicas);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
        // Close concurrently: otherwise a node would wait for a majority in order to transfer its leadership.
        List<Thread> closing = nodes.values().stream()
                .map(node -> new Thread(() -> closeQuietly(node)))
                .toList();
        closing.forEach(Thread::start);
        for (Thread one : closing) {
            try {
                one.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        nodes.clear();
    }

    private static void closeQuietly(AutoCloseable node) {
        try {
            node.close();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
