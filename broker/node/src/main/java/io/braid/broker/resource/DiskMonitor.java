package io.braid.broker.resource;

import io.braid.broker.metrics.Metric;
import io.braid.broker.metrics.NodeMetrics;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects slow and hanging disks with a small synchronous write to each directory. The logs' own fsyncs cannot serve, because
 * their duration depends on their size, and an idle log has none. One thread checks the probes, and never touches a disk.
 */
public final class DiskMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final String PROBE_FILE = "probe";
    private static final long IDLE_SECONDS = 60;
    private static final long CLOSE_SECONDS = 5;

    /** Receives the worst state of some directories after every check. The listener must not block. */
    public record Watcher(List<Path> directories, Consumer<DiskState> listener) {}

    private final long thresholdMs;
    private final List<Watcher> watchers;
    private final BooleanSupplier hasPeers;
    private final Map<Path, Probe> probes = new LinkedHashMap<>();
    private final ScheduledExecutorService checker;
    private final ExecutorService writers;

    /** Starts the checks. A node without peers writes no probes, because no other node could take over. */
    public DiskMonitor(
            NodeRuntime runtime,
            long thresholdMs,
            List<Watcher> watchers,
            BooleanSupplier hasPeers,
            NodeMetrics metrics) {
        this.thresholdMs = thresholdMs;
        this.watchers = List.copyOf(watchers);
        this.hasPeers = hasPeers;
        watchers.forEach(
                watcher -> watcher.directories().forEach(directory -> probes.computeIfAbsent(directory, Probe::new)));
        probes.forEach((directory, probe) ->
                metrics.bind(Metric.DISK_SLOW, () -> probe.impaired ? 1 : 0, directory.toString()));
        writers = runtime.pool("braid-disk-probe-%d", probes.size(), IDLE_SECONDS, new LinkedBlockingQueue<>());
        checker = runtime.scheduler("braid-disk-monitor");
        var unused = checker.scheduleWithFixedDelay(this::check, thresholdMs, thresholdMs, TimeUnit.MILLISECONDS);
    }

    private void check() {
        probes.values().forEach(Probe::check);
        for (Watcher watcher : watchers) {
            watcher.directories().stream()
                    .map(directory -> probes.get(directory).state)
                    .max(Comparator.naturalOrder())
                    .ifPresent(watcher.listener());
        }
        probes.values().forEach(Probe::logChange); // last, because the node's log may be on the same disk
    }

    @Override
    public void close() {
        checker.shutdown();
        writers.shutdown();
        try {
            writers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Probe {
        private final Path directory;
        private final DiskHealth health = new DiskHealth();
        private Future<?> write = CompletableFuture.completedFuture(null);
        private boolean overdue;
        private DiskState state = DiskState.HEALTHY;
        private volatile boolean impaired;

        Probe(Path directory) {
            this.directory = directory;
        }

        void check() {
            boolean done = write.isDone();
            state = health.onCheck(overdue || !done);
            overdue = !done;
            if (done && hasPeers.getAsBoolean()) {
                write = writers.submit(this::write);
            }
        }

        void logChange() {
            boolean before = impaired;
            impaired = health.isImpaired();
            if (impaired && !before) {
                LOG.warn("event=disk_slow directory={} threshold_ms={}", directory, thresholdMs);
            } else if (before && !impaired) {
                LOG.info("event=disk_recovered directory={}", directory);
            }
        }

        private void write() {
            try (FileChannel file = FileChannel.open(
                    directory.resolve(PROBE_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                file.write(ByteBuffer.allocate(1), 0);
                file.force(false);
            } catch (IOException e) {
                LOG.debug("cannot probe {}", directory, e); // the logs handle full and failed disks
            }
        }
    }
}
