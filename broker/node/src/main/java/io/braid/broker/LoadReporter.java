package io.braid.broker;

import io.braid.broker.handler.Scheduler;
import io.braid.broker.shard.LogDirectories;
import io.braid.broker.shard.ShardLoads;
import io.braid.controller.MetadataVersion;
import io.braid.controller.balance.LoadReport;
import io.braid.image.ClusterImage;
import io.braid.quorum.BrokerSession;
import io.braid.quorum.message.ReportLoadRequest;
import io.braid.quorum.message.ReportLoadResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this broker's load to the active controller, as often as the controller requests. Runs on the timer thread. */
final class LoadReporter {
    private static final Logger LOG = LoggerFactory.getLogger(LoadReporter.class);
    private static final long TICK_MS = 1000;
    private static final long MEASURE_TIMEOUT_S = 10;

    private final int brokerId;
    private final BrokerSession session;
    private final ShardLoads loads;
    private final LogDirectories directories;
    private final List<Volume> volumes;
    private volatile long intervalMs = TICK_MS;
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
    private long sentMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());

    LoadReporter(int brokerId, BrokerSession session, ShardLoads loads, LogDirectories directories) {
        this.brokerId = brokerId;
        this.session = session;
        this.loads = loads;
        this.directories = directories;
        this.volumes = directories.paths().stream().map(Volume::new).toList();
    }

    void schedule(Scheduler scheduler) {
        scheduler.every(TICK_MS, this::tick);
    }

    /** Like df, excludes the reserved blocks from the size. */
    private LoadReport.Disk disk(Volume volume) {
        if (directories.failed(volume.directory())) {
            return new LoadReport.Disk(0, 0);
        }
        long usable = volume.usableBytes();
        return new LoadReport.Disk(volume.usedBytes() + usable, usable);
    }

    private void tick() {
        long nowMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        ClusterImage image = session.image();
        if (!sent.isDone()
                || nowMs - sentMs < intervalMs - TICK_MS / 2
                || image.metadataVersion() < MetadataVersion.PARTITION_MOVES) {
            return;
        }
        sentMs = nowMs;
        List<LoadReport.Disk> disks = volumes.stream().map(this::disk).toList();
        sent = loads.measure(image, nowMs)
                .orTimeout(MEASURE_TIMEOUT_S, TimeUnit.SECONDS)
                .thenCompose(replicas -> session.requestFromActive(
                        new ReportLoadRequest(new LoadReport(brokerId, disks, replicas)), ReportLoadResponse.class))
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        intervalMs = response.intervalMs();
                    } else {
                        LOG.debug("event=load_report_failed", failure);
                    }
                });
    }
}
