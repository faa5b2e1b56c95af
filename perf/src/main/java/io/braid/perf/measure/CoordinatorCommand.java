package io.braid.perf.measure;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;

/** The base class of the group and transaction benchmarks, which measure a running cluster with temporary topics. */
public abstract class CoordinatorCommand extends PerfCommand {
    @Mixin
    protected BrokerOptions options;

    protected Admin admin;

    /** A unique name for the topics, groups and transactional ids of the current measurement. */
    protected String run;

    private final Deque<Runnable> deletions = new ArrayDeque<>();

    /** Adds its results to a line, and returns whether it succeeded. */
    protected interface Measurement {
        boolean run(ResultLine line) throws Exception;
    }

    /** Runs a measurement, deletes its topics, prints its line, and returns the exit status. */
    protected final int report(Measurement measurement) throws Exception {
        run = spec.name() + "-" + Long.toString(System.nanoTime(), 36);
        try (Admin opened = options.brokers().admin()) {
            admin = opened;
            ResultLine line = options.line(spec.parent().name() + "-" + spec.name(), admin);
            boolean good = measurement.run(line);
            while (!deletions.isEmpty()) {
                deletions.remove().run();
            }
            print(line);
            return good ? 0 : 1;
        }
    }

    /** Creates the topic {@link #run}, with the default replication factor. */
    protected final void createTopic(int partitions) {
        AdminCalls.create(admin, AdminCalls.topic(run, partitions));
        deletions.add(() -> AdminCalls.get(admin.deleteTopics(List.of(run)).all()));
    }

    /** Creates topics, and waits until they accept writes. */
    protected final LoadTopics createTopics(int partitions, int perTopic, int replicas) {
        LoadTopics topics = new LoadTopics(run, partitions, perTopic, replicas).createReady(admin, options.brokers());
        deletions.add(() -> topics.delete(admin));
        return topics;
    }

    /** Runs a task and returns its duration in seconds. With one pid, also adds the heap that it retains per item. */
    protected final double timeWithHeap(ResultLine line, String field, int items, Driver.Task task) throws Exception {
        Optional<Long> before = options.heapAfterGc();
        long startedNs = System.nanoTime();
        task.run();
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        options.heapAfterGc().ifPresent(after -> line.put(field, (double) (after - before.orElseThrow()) / items));
        return seconds;
    }
}
