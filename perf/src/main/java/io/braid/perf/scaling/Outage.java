package io.braid.perf.scaling;

import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Kills nodes together and later restarts them together. Owned by one thread; background threads wait for readiness.
 */
final class Outage implements AutoCloseable {
    private final LocalCluster nodes;
    private final List<Integer> victims;
    private final ExecutorService waiting = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "awaits-node");
        thread.setDaemon(true);
        return thread;
    });
    private final List<Future<Served>> served = new ArrayList<>();
    private long launchedNs;

    /**
     * The outcome of a restart.
     *
     * @param cpuMs the CPU time that the process used until it was ready
     */
    private record Served(boolean serves, long atNs, long cpuMs) {}

    Outage(LocalCluster nodes, List<Integer> victims) {
        this.nodes = nodes;
        this.victims = List.copyOf(victims);
    }

    void begin() throws InterruptedException {
        for (int node : victims) {
            nodes.kill(node);
        }
    }

    /** Restarts the nodes without waiting for them. */
    void end(Duration timeout) throws IOException {
        launchedNs = System.nanoTime();
        for (int node : victims) {
            nodes.launch(node);
            served.add(waiting.submit(() -> await(node, timeout)));
        }
    }

    private Served await(int node, Duration timeout) throws InterruptedException {
        boolean serves = nodes.awaitReady(node, timeout);
        return new Served(serves, System.nanoTime(), ProcessStats.cpuMs(nodes.pid(node)));
    }

    /** Adds the time until the last node was ready, and from then until every partition accepted a write. */
    void report(FirstWrites writes, ResultLine line) throws InterruptedException {
        long lastNs = launchedNs;
        long cpuMs = 0;
        for (Future<Served> each : served) {
            try {
                Served one = each.get();
                if (!one.serves()) {
                    line.put("stopped", "a restarted node did not become ready");
                    return;
                }
                lastNs = Math.max(lastNs, one.atNs());
                cpuMs = Math.max(cpuMs, one.cpuMs());
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }
        line.put("readyMs", (lastNs - launchedNs) / 1e6)
                .put("readyCpuMs", cpuMs)
                .put("allWrittenAfterReadyMs", writes.allAfterMs(lastNs));
    }

    @Override
    public void close() {
        waiting.shutdownNow();
    }
}
