package io.braid.perf.replay;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PartitionReadiness;
import io.braid.perf.measure.ResultLine;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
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
        admin = cluster.brokers().admin();
    }

    @Override
    public String topic() {
        return topics.topic(0);
    }

    @Override
    public ResultLine line(String workload) {
        return cluster.line(workload, admin);
    }

    @Override
    public List<Long> pids() {
        return cluster.pids();
    }

    @Override
    public List<InetSocketAddress> create() {
        topics.create(admin);
        created = true;
        PartitionReadiness.await(cluster.brokers(), topics);
        return AdminCalls.leaders(admin, topic());
    }

    @Override
    public void close() {
        try {
            if (created) {
                topics.delete(admin);
            }
        } finally {
            admin.close(Duration.ZERO);
        }
    }
}
