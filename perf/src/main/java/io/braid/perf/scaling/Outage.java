package io.braid.perf.scaling;

import io.braid.perf.measure.Acknowledgments;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Kills nodes together and later restarts them together. Owned by one thread; background threads wait for readiness.
 */
final class Outage implements AutoCloseable {
    private final LocalCluster nodes;
    private final List<Integer> victims;
    private final Driver waiting = new Driver();
    private final LongAccumulator readyNs = new LongAccumulator(Math::max, Long.MIN_VALUE);

    /** The most CPU time that a restarted process used until it was ready. */
    private final LongAccumulator cpuMs = new LongAccumulator(Math::max, 0);

    private volatile boolean failed;
    private long launchedNs;

    Outage(LocalCluster nodes, List<Integer> victims) {
        this.nodes = nodes;
        this.victims = List.copyOf(victims);
    }

    /** Kills the nodes or, if {@code silent}, suspends them with their connections open. */
    void begin(boolean silent) throws IOException, InterruptedException {
        for (int node : victims) {
            if (silent) {
                nodes.pause(node);
            } else {
                nodes.kill(node);
            }
        }
    }

    /** Restarts the nodes without waiting for them. */
    void end(Duration timeout) throws IOException {
        launchedNs = System.nanoTime();
        for (int node : victims) {
            nodes.launch(node);
            waiting.start("awaits-node", () -> await(node, timeout));
        }
    }

    private void await(int node, Duration timeout) throws InterruptedException {
        if (!nodes.awaitReady(node, timeout)) {
            failed = true;
        }
        readyNs.accumulate(System.nanoTime());
        cpuMs.accumulate(ProcessStats.cpuMs(nodes.pid(node)));
    }

    /** Adds the time until the last node was ready, and from then until every partition accepted a write. */
    void report(Acknowledgments writes, ResultLine line) {
        waiting.finish();
        if (failed) {
            line.put("stopped", "a restarted node did not become ready");
            return;
        }
        double readyMs = (readyNs.get() - launchedNs) / 1e6;
        line.put("readyMs", readyMs)
                .put("readyCpuMs", cpuMs.get())
                .put("allWrittenAfterReadyMs", writes.allWrittenMs(launchedNs) - readyMs);
    }

    @Override
    public void close() {
        waiting.interrupt();
    }
}
