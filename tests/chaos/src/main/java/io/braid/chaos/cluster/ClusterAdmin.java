package io.braid.chaos.cluster;

import io.braid.chaos.load.Clients;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** Admin requests that a run sends to the cluster. Every call has a timeout. Used by one thread. */
public final class ClusterAdmin implements AutoCloseable {
    private static final long CALL_SECONDS = 15;
    private static final Duration CREATION = Duration.ofMinutes(2);
    /** A controller that has not fetched from the leader for this long is considered unreachable. */
    private static final long FETCH_TIMEOUT_MS = 3_000;

    private final Admin admin;
    private final List<String> ignoredPrefixes = new ArrayList<>();

    public ClusterAdmin(Brokers brokers) {
        Map<String, Object> settings = brokers.forKafka();
        settings.put("client.id", "chaos-admin");
        settings.put("request.timeout.ms", 5_000);
        settings.put("default.api.timeout.ms", 10_000);
        admin = Admin.create(settings);
    }

    /**
     * Makes {@link #awaitInSync} ignore the topics with this prefix, which may be deleted at any moment. Their shards
     * are checked only if they also hold other topics.
     */
    public void ignoreTopics(String prefix) {
        ignoredPrefixes.add(prefix);
    }

    /** Creates a topic, retrying while the nodes are starting. */
    public void createTopic(String topic, int partitions, int replicas, int minInSync) throws InterruptedException {
        NewTopic wanted = new NewTopic(topic, Optional.of(partitions), Optional.of((short) replicas))
                .configs(Map.of("min.insync.replicas", Integer.toString(minInSync)));
        long deadlineNs = System.nanoTime() + CREATION.toNanos();
        while (!await(admin.createTopics(List.of(wanted)).all()).done()) {
            if (partitions(Set.of(topic)).size() == partitions) {
                return; // The topic was created, but the response was late.
            }
            if (System.nanoTime() > deadlineNs) {
                throw new KafkaException("cannot create topic " + topic);
            }
            Thread.sleep(200);
        }
    }

    /**
     * Waits until every partition of a topic has committed records.
     *
     * @return false on timeout
     */
    public boolean awaitWritten(String topic, int partitions, Duration timeout) throws InterruptedException {
        List<TopicPartition> all = Clients.partitions(topic, partitions);
        return Wait.until(timeout, 100, () -> {
            Map<TopicPartition, Long> ends = endOffsets(all, IsolationLevel.READ_UNCOMMITTED);
            return !ends.isEmpty() && ends.values().stream().allMatch(end -> end > 0);
        });
    }

    /** Returns the end offsets of the partitions, or an empty map if a request fails. */
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions, IsolationLevel isolation)
            throws InterruptedException {
        Map<TopicPartition, OffsetSpec> latest =
                partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> OffsetSpec.latest()));
        Map<TopicPartition, Long> ends = new HashMap<>();
        await(admin.listOffsets(latest, new ListOffsetsOptions(isolation)).all())
                .value()
                .orElse(Map.of())
                .forEach((partition, end) -> ends.put(partition, end.offset()));
        return ends;
    }

    /** Returns a group's committed offsets, or empty if the request fails. */
    public Optional<Map<TopicPartition, OffsetAndMetadata>> groupOffsets(String group) throws InterruptedException {
        return await(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
                .value();
    }

    /** Returns the node of the active controller, if known. */
    public Optional<Integer> controllerLeader() throws InterruptedException {
        return await(admin.describeMetadataQuorum().quorumInfo())
                .value()
                .map(quorum -> quorum.leaderId())
                .filter(id -> id > 0);
    }

    /** Returns the leader of each partition of the topic that has one. */
    public List<Integer> leaders(String topic) throws InterruptedException {
        return partitions(Set.of(topic)).stream()
                .filter(partition -> partition.leader() != null)
                .map(partition -> partition.leader().id())
                .collect(Collectors.toList());
    }

    /** Returns the ISR of each partition that this node leads. */
    public List<Set<Integer>> inSyncWhereLeading(String topic, int node) throws InterruptedException {
        return partitions(Set.of(topic)).stream()
                .filter(partition ->
                        partition.leader() != null && partition.leader().id() == node)
                .map(partition -> partition.isr().stream().map(n -> n.id()).collect(Collectors.toSet()))
                .collect(Collectors.toList());
    }

    /** Requests a move to these replicas, or cancels the move if there are none. Thread-safe. */
    KafkaFuture<Void> reassign(TopicPartition partition, Optional<List<Integer>> replicas) {
        return admin.alterPartitionReassignments(Map.of(partition, replicas.map(NewPartitionReassignment::new)))
                .all();
    }

    /** Requests a move, and returns whether the cluster has accepted it. */
    public boolean tryReassign(TopicPartition partition, List<Integer> replicas) throws InterruptedException {
        return await(reassign(partition, Optional.of(replicas))).done();
    }

    /** Returns a partition's replicas, or none if the request fails. */
    public List<Integer> replicas(TopicPartition partition) throws InterruptedException {
        return partitions(Set.of(partition.topic())).stream()
                .filter(info -> info.partition() == partition.partition())
                .flatMap(info -> info.replicas().stream())
                .map(node -> node.id())
                .toList();
    }

    /** Returns whether a partition has these replicas and is not moving. */
    public boolean isAssigned(TopicPartition partition, List<Integer> replicas) throws InterruptedException {
        return replicas(partition).equals(replicas)
                && await(admin.listPartitionReassignments(Set.of(partition)).reassignments())
                        .value()
                        .filter(Map::isEmpty)
                        .isPresent();
    }

    /** Waits until no partition is moving. Returns false on timeout. */
    public boolean awaitReassignments(Duration timeout) throws InterruptedException {
        return Wait.until(
                timeout, 100, () -> await(admin.listPartitionReassignments().reassignments())
                        .value()
                        .filter(Map::isEmpty)
                        .isPresent());
    }

    /** Triggers a preferred or unclean leader election for all partitions. */
    public void elect(ElectionType type) throws InterruptedException {
        await(admin.electLeaders(type, null).all());
    }

    /**
     * Waits until every partition has a leader and a full ISR.
     *
     * @return a description of the problem on timeout, otherwise empty
     */
    public Optional<String> awaitInSync(Duration timeout) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        Optional<String> missing = missing();
        while (missing.isPresent() && System.nanoTime() < deadlineNs) {
            Thread.sleep(100);
            missing = missing();
        }
        return missing;
    }

    /**
     * Waits until the quorum has exactly these voters, has a leader, and all voters have caught up.
     *
     * @return a description of the problem on timeout, otherwise empty
     */
    public Optional<String> awaitControllers(Set<Integer> wanted, Duration timeout) throws InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        long goal = Long.MAX_VALUE;
        while (true) {
            Optional<QuorumInfo> quorum =
                    await(admin.describeMetadataQuorum().quorumInfo()).value();
            if (quorum.isPresent()) {
                goal = Math.min(goal, quorum.get().highWatermark());
            }
            Optional<String> missing = missing(quorum, wanted, goal);
            if (missing.isEmpty() || System.nanoTime() > deadlineNs) {
                return missing;
            }
            Thread.sleep(100);
        }
    }

    private static Optional<String> missing(Optional<QuorumInfo> quorum, Set<Integer> wanted, long goal) {
        if (quorum.isEmpty() || quorum.get().leaderId() <= 0) {
            return Optional.of("no active controller");
        }
        long recentMs = System.currentTimeMillis() - FETCH_TIMEOUT_MS;
        List<Integer> there = quorum.get().voters().stream()
                .filter(voter -> voter.replicaId() == quorum.get().leaderId()
                        || (voter.logEndOffset() >= goal
                                && voter.lastFetchTimestamp().orElse(-1) > recentMs))
                .map(QuorumInfo.ReplicaState::replicaId)
                .sorted()
                .toList();
        return there.equals(wanted.stream().sorted().toList())
                        && quorum.get().voters().size() == wanted.size()
                ? Optional.empty()
                : Optional.of("expected controllers " + wanted + ", but the caught-up voters are " + there + " of "
                        + quorum.get().voters());
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
    }

    private Optional<String> missing() throws InterruptedException {
        Optional<Set<String>> topics = await(
                        admin.listTopics(new org.apache.kafka.clients.admin.ListTopicsOptions().listInternal(true))
                                .names())
                .value();
        if (topics.isEmpty() || topics.get().isEmpty()) {
            return Optional.of("cannot list topics");
        }
        List<String> names = topics.get().stream()
                .filter(topic -> ignoredPrefixes.stream().noneMatch(topic::startsWith))
                .toList();
        Optional<Map<String, TopicDescription>> described =
                await(admin.describeTopics(names).allTopicNames()).value();
        if (described.isEmpty()) {
            return Optional.of("cannot describe topics");
        }
        List<String> lacking = new ArrayList<>();
        described.get().forEach((topic, description) -> description.partitions().stream()
                .filter(p -> p.leader() == null || p.isr().size() < p.replicas().size())
                .forEach(p -> lacking.add(topic + "-" + p.partition() + " leader="
                        + (p.leader() == null ? "none" : p.leader().id()) + " in-sync="
                        + p.isr().stream().map(n -> n.id()).collect(Collectors.toList()))));
        return lacking.isEmpty()
                ? Optional.empty()
                : Optional.of(lacking.size() + " partitions not in sync: "
                        + lacking.stream().limit(5).collect(Collectors.joining(", ")));
    }

    private List<TopicPartitionInfo> partitions(Collection<String> topics) throws InterruptedException {
        return await(admin.describeTopics(topics).allTopicNames()).value().stream()
                .flatMap(described -> described.values().stream())
                .flatMap(description -> description.partitions().stream())
                .collect(Collectors.toList());
    }

    /** @param value empty if the call failed or returned null */
    private record CallResult<T>(boolean done, Optional<T> value) {}

    private static <T> CallResult<T> await(KafkaFuture<T> future) throws InterruptedException {
        try {
            return new CallResult<>(true, Optional.ofNullable(future.get(CALL_SECONDS, TimeUnit.SECONDS)));
        } catch (ExecutionException | TimeoutException e) {
            return new CallResult<>(false, Optional.empty());
        }
    }
}
