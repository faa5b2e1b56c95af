package io.braid.perf.profile;

import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the workloads on one cluster, once right after startup and once after a warm-up. Owned by one thread; blocks.
 */
record AccountSession(
        String broker, int round, Testbed nodes, StackSampler sampler, Size extent, Consumer<String> progress) {
    private static final Duration DELETION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(5);
    private static final long POLL_MS = 250;

    /**
     * The size of the workloads.
     *
     * @param seconds the duration of a write workload
     * @param warmUpSeconds the warm-up time, doubled for three nodes
     * @param readBytes the amount of data to consume
     * @param batchBytes the producer's maximum batch size
     */
    record Size(int seconds, int warmUpSeconds, long readBytes, int batchBytes) {}

    /** Starts the nodes, measures each workload twice, and leaves the nodes running. */
    List<Measurement> run(List<Load> loads) throws IOException, InterruptedException {
        nodes.start();
        List<Measurement> all = new ArrayList<>();
        for (Load load : loads) {
            all.add(measure(load, false));
        }
        if (extent.warmUpSeconds() > 0) {
            warmUp(loads);
            for (Load load : loads) {
                all.add(measure(load, true));
            }
        }
        return all;
    }

    private void warmUp(List<Load> loads) {
        progress.accept(name(true) + ": warming up");
        Duration time = Duration.ofSeconds((long) extent.warmUpSeconds() * (nodes.size() > 1 ? 2 : 1));
        TopicWorkload work = new TopicWorkload(nodes, extent.batchBytes());
        long endNs = System.nanoTime() + time.toNanos();
        work.produce(loads.contains(Load.CONSUME) ? time.dividedBy(2) : time);
        while (loads.contains(Load.CONSUME) && System.nanoTime() - endNs < 0) {
            work.read();
        }
        work.delete();
    }

    private Measurement measure(Load load, boolean warm) throws IOException, InterruptedException {
        progress.accept(name(warm) + ": " + load.text());
        TopicWorkload work = new TopicWorkload(nodes, extent.batchBytes());
        long emptyBytes = diskBytes();
        if (load == Load.CONSUME) {
            work.produce(extent.readBytes());
        }
        SamplingWindow window = new SamplingWindow(nodes.pids(), sampler);
        long startedNs = System.nanoTime();
        long bytes = load == Load.CONSUME ? work.read() : work.produce(Duration.ofSeconds(extent.seconds()));
        double seconds = (System.nanoTime() - startedNs) / 1e9;
        if (load != Load.CONSUME) {
            // All data is deleted eventually, so deletion is part of the cost of writing.
            work.delete();
            awaitDeletion(emptyBytes);
        }
        Measurement measurement = new Measurement(broker, load, warm, round, bytes, seconds, window.end());
        if (load == Load.CONSUME) {
            work.delete();
        }
        return measurement;
    }

    private String name(boolean warm) {
        return broker + ", round " + round + ", " + nodes.size() + (nodes.size() == 1 ? " node" : " nodes")
                + (warm ? ", warm" : ", fresh");
    }

    /** Waits until 90% of the workload's disk space is free again, or disk usage stops falling. */
    private void awaitDeletion(long emptyBytes) throws IOException, InterruptedException {
        long full = diskBytes();
        long least = full;
        long startedNs = System.nanoTime();
        long fellNs = startedNs;
        while (least - emptyBytes > (full - emptyBytes) / 10
                && System.nanoTime() - fellNs < STALL_TIMEOUT.toNanos()
                && System.nanoTime() - startedNs < DELETION_TIMEOUT.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MS);
            long now = diskBytes();
            if (now < least) {
                least = now;
                fellNs = System.nanoTime();
            }
        }
    }

    private long diskBytes() throws IOException {
        long sum = 0;
        for (int node = 1; node <= nodes.size(); node++) {
            sum += LiveDirectory.bytes(nodes.data(node));
        }
        return sum;
    }
}
