package io.braid.perf.measure.load;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.BrokerOptions;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;

/** A benchmark of a running cluster, with temporary topics. */
public abstract class ClusterBenchmark extends Benchmark {
    private static final int CALL_MS = 300_000;

    @Mixin
    protected BrokerOptions cluster;

    private Admin admin;

    protected final Admin admin() {
        if (admin == null) {
            Map<String, ?> settings = Map.of(
                    "client.id", "braid-perf-admin", "request.timeout.ms", CALL_MS, "default.api.timeout.ms", CALL_MS);
            admin = Admin.create(cluster.brokers().with(settings));
            defer(() -> {
                admin.close(Duration.ZERO);
                admin = null;
            });
        }
        return admin;
    }

    /** Returns a result line that names the broker. */
    protected final ResultLine line(String workload) {
        return new ResultLine(workload).put("broker", cluster.name(admin())).put("client", "kafka");
    }

    /** Returns an unused name for topics, groups or transactional ids. */
    protected final String newName() {
        return "perf-" + spec.name() + "-" + Long.toString(System.nanoTime(), 36);
    }

    /** Creates an empty topic with the default replication factor, defers its deletion, and returns its name. */
    protected final String createTopic(int partitions) {
        String name = newName();
        AdminCalls.create(admin(), AdminCalls.topic(name, partitions));
        defer(() -> AdminCalls.get(admin().deleteTopics(List.of(name)).all()));
        return name;
    }

    /** Creates topics, defers their deletion, and waits until they accept writes. */
    protected final LoadTopics createTopics(LoadTopics topics) {
        topics.create(admin());
        defer(() -> topics.delete(admin()));
        PartitionReadiness.await(cluster.brokers(), topics);
        return topics;
    }

    /** Like {@link #createTopics}, for one topic, whose name it returns. */
    protected final String createReadyTopic(int partitions, int replicas) {
        return createTopics(new LoadTopics(newName(), partitions, partitions, replicas))
                .topic(0);
    }

    /** Runs a task and returns its duration in seconds. With one pid, also adds the heap that it retains per item. */
    protected final double timeWithHeap(ResultLine line, String field, int items, Driver.Task task) throws Exception {
        Optional<Long> before = cluster.heapAfterGc();
        long startedNs = System.nanoTime();
        task.run();
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        cluster.heapAfterGc().ifPresent(after -> line.put(field, (double) (after - before.orElseThrow()) / items));
        return seconds;
    }
}
