package io.braid.chaos.cluster;

import io.braid.perf.measure.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** The admin requests that replace a node in an Apache Kafka cluster. Used by one thread. */
final class KafkaReplacement implements AutoCloseable {
    private static final long CALL_SECONDS = 60;

    private final Admin admin;

    KafkaReplacement(String bootstrap) {
        admin = Admin.create(Map.of("bootstrap.servers", bootstrap, "request.timeout.ms", 5_000));
    }

    /** Retries until the node is no longer a voter, because a new or slow leader may time out. */
    void removeController(int node, Duration timeout) throws IOException, InterruptedException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                Optional<QuorumInfo.ReplicaState> voter =
                        await(admin.describeMetadataQuorum().quorumInfo()).voters().stream()
                                .filter(each -> each.replicaId() == node)
                                .findFirst();
                if (voter.isEmpty()) {
                    return;
                }
                await(admin.removeRaftVoter(node, voter.get().replicaDirectoryId())
                        .all());
            } catch (IOException e) {
                if (System.nanoTime() > deadlineNs) {
                    throw e;
                }
                Thread.sleep(200);
            }
        }
    }

    /** Reassigns all replicas of a node and waits for completion. */
    void moveReplicas(int from, int to, Duration timeout) throws IOException, InterruptedException {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        var topics = await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        for (TopicDescription topic :
                await(admin.describeTopics(topics).allTopicNames()).values()) {
            topic.partitions().forEach(partition -> {
                List<Integer> replicas =
                        partition.replicas().stream().map(n -> n.id()).collect(Collectors.toList());
                if (replicas.remove((Integer) from)) {
                    replicas.add(to);
                    moves.put(
                            new TopicPartition(topic.name(), partition.partition()),
                            Optional.of(new NewPartitionReassignment(replicas)));
                }
            });
        }
        await(admin.alterPartitionReassignments(moves).all());
        if (!Wait.until(
                timeout, 100, () -> await(admin.listPartitionReassignments().reassignments())
                        .isEmpty())) {
            throw new IOException("timed out moving replicas from " + from + " to " + to);
        }
    }

    void unregister(int node) throws IOException, InterruptedException {
        await(admin.unregisterBroker(node).all());
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(5));
    }

    private static <T> T await(KafkaFuture<T> future) throws IOException, InterruptedException {
        try {
            return future.get(CALL_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e);
        }
    }
}
