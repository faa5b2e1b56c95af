package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.Commands;
import io.braid.perf.measure.PageCache;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.DiskUse;
import io.braid.perf.nodes.NodeMetrics;
import io.braid.perf.nodes.Ports;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.wire.RecordPattern;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * The nodes, the directory store and the clients of one benchmark. Node 1 is the only controller, and the node that is
 * measured. Used by one thread at a time; blocks.
 */
final class ArchiveNodes implements AutoCloseable {
    private static final String URL = "remote.storage.url";
    private static final int PARTITIONS_PER_TOPIC = 10_000;
    static final long POLL_MS = 200;
    private static final long UPLOAD_POLL_MS = 1_000;
    private static final long QUIET_MS = 2_000;
    private static final double QUIET_CORES = 0.1;

    /** Compression is off, because the fleet's values repeat and would shrink to almost nothing. */
    private static final Map<String, String> DEFAULTS = Map.of(
            "remote.storage.compression", "none",
            "log.retention.check.interval.ms", "1000",
            "backup.interval.ms", "-1");

    final Testbed cluster;
    final Path store;
    final Steps steps;
    private final Map<String, String> overrides;
    private final Duration limit;
    private final List<Fleet> fleets = new ArrayList<>();

    /** @param overrides the user's node configuration, which takes precedence over a benchmark's */
    ArchiveNodes(Testbed cluster, Map<String, String> overrides, Duration limit, Consumer<String> log)
            throws IOException {
        this.cluster = cluster;
        this.overrides = overrides;
        this.limit = limit;
        store = cluster.own(Files.createDirectory(cluster.setup().directory().resolve("store")));
        steps = cluster.steps(log, limit.plus(Steps.GRACE));
    }

    Brokers brokers() {
        return Brokers.at(cluster.ports().address(1, Ports.KAFKA));
    }

    /** Starts or restarts a node, and returns the seconds until it was ready. */
    double start(int node, boolean withStore, Map<String, String> settings) throws StepFailed {
        Map<String, String> all = new HashMap<>(DEFAULTS);
        all.putAll(BraidNodes.roles(node == 1 ? "broker,controller" : "broker", cluster.ports(), List.of(1)));
        all.put(URL, store.toUri().toString());
        all.putAll(settings);
        all.putAll(overrides);
        all.keySet().removeIf(key -> !withStore && key.contains("remote.storage."));
        cluster.configure(node, all);
        return steps.run("starting node " + node + (withStore ? " with" : " without") + " a store", () -> {
            cluster.stop(node);
            cluster.launch(node);
            cluster.requireReady(node, limit);
        });
    }

    /** Creates topics with a replica on every node, and returns their client. */
    Fleet fleet(String prefix, int partitions, int recordBytes, Map<String, String> configs) throws StepFailed {
        return fleet(
                new LoadTopics(prefix, partitions, Math.min(partitions, PARTITIONS_PER_TOPIC), cluster.size()),
                recordBytes,
                configs);
    }

    Fleet fleet(LoadTopics topics, int recordBytes, Map<String, String> configs) throws StepFailed {
        Fleet fleet = new Fleet(brokers(), topics, new RecordPattern(recordBytes, null), Map.of(), limit, steps);
        fleets.add(fleet);
        steps.run("creating the topics " + topics.prefix() + "-*", topics.partitions(), () -> {
            fleet.createTopics(configs);
            fleet.initProducers(1);
        });
        return fleet;
    }

    void configure(Fleet fleet, Map<String, String> configs) {
        fleet.topics().configure(brokers(), configs);
    }

    /** Runs a command against node 1, and returns its output. */
    String braid(String... words) throws StepFailed, IOException {
        Path output = store.resolveSibling("command.out");
        List<String> command = Commands.words(
                BraidNodes.command(), List.of(words), "--bootstrap=" + brokers().bootstrap());
        steps.run("braid " + String.join(" ", words), () -> {
            Process process = new ProcessBuilder(command)
                    .redirectOutput(output.toFile())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try {
                if (process.waitFor() != 0) {
                    throw new IOException("the command failed");
                }
            } finally {
                process.destroyForcibly();
            }
        });
        return Files.readString(output);
    }

    NodeMetrics metrics() throws IOException {
        return NodeMetrics.scrape(cluster.admin(1));
    }

    long localBytes() throws IOException, InterruptedException {
        return DiskUse.bytes(cluster.data(1));
    }

    /** Waits until a decreasing value is at most {@code goal}, and returns the seconds waited. */
    double await(String step, Callable<Long> value, long goal) throws StepFailed {
        return steps.run(step, goal, () -> {
            for (long least = value.call(); least > goal; least = Math.min(least, value.call())) {
                steps.progress().set(least);
                Thread.sleep(POLL_MS);
            }
        });
    }

    /** Waits until all records are in the store, and returns the seconds waited. */
    double awaitUploads() throws StepFailed {
        return steps.run("waiting for uploads", () -> {
            Thread.sleep(NodeMetrics.MAX_AGE_MS - UPLOAD_POLL_MS);
            NodeMetrics now;
            do {
                Thread.sleep(UPLOAD_POLL_MS);
                now = metrics();
                steps.progress().set(now.pendingBytes());
            } while (now.pendingBytes() > 0 || now.storedBytes() == 0);
        });
    }

    /** Waits until the nodes use little CPU and no longer free disk space. */
    void awaitQuiet() throws StepFailed {
        steps.run("waiting for background work", () -> {
            UsageWindow.Usage usage;
            do {
                steps.progress().set(localBytes());
                UsageWindow window = UsageWindow.start(cluster.pids());
                Thread.sleep(QUIET_MS);
                usage = window.stop();
            } while (usage.brokerCpuSeconds() > QUIET_CORES * usage.seconds()
                    || localBytes() < steps.progress().get());
        });
    }

    /** Waits until node 1 sends no more requests to the store. */
    void awaitNoRequests() throws StepFailed {
        steps.run("waiting for requests to the store", () -> {
            long requests = metrics().sum("braid_archive_requests_total");
            while (steps.progress().getAndSet(requests) != requests) {
                Thread.sleep(QUIET_MS);
                requests = metrics().sum("braid_archive_requests_total");
            }
        });
    }

    /** Evicts a directory's files from the page cache. */
    void evict(Path directory) throws StepFailed {
        steps.run("evicting files from the page cache", () -> PageCache.evict(directory));
    }

    @Override
    public void close() {
        cluster.close();
        fleets.forEach(Fleet::close);
    }
}
