package io.braid.perf.replay;

import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PartitionReadiness;
import io.braid.perf.measure.ResultLine;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/** A running Braid or Apache Kafka cluster. */
final class BrokerTarget implements Target {
    private final BrokerOptions cluster;
    private final LoadTopics topics;
    private final Admin admin;
    private boolean created;

    BrokerTarget(BrokerOptions cluster, int partitions, int replicas) {
        this.cluster = cluster;
        topics =
                new LoadTopics("perf-replay-" + Long.toString(System.nanoTime(), 36), partitions, partitions, replicas);
        admin = Admin.create(cluster.brokers().forKafka());
    }

    @Override
    public String topic() {
        return topics.topic(0);
    }

    @Override
    public ResultLine line(String workload) throws ExecutionException, InterruptedException, TimeoutException {
        return cluster.line(workload, admin);
    }

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public List<InetSocketAddress> create() throws ExecutionException, InterruptedException, TimeoutException {
        topics.create(admin);
        created = true;
        PartitionReadiness.await(cluster.brokers(), topics);
        return admin.describeTopics(List.of(topic())).allTopicNames().get().get(topic()).partitions().stream()
                .map(info -> new InetSocketAddress(
                        info.leader().host(), info.leader().port()))
                .toList();
    }

    @Override
    public void close() throws ExecutionException, TimeoutException {
        try {
            if (created) {
                topics.delete(admin);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
