package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.resource.LogDisks;
import io.braid.broker.shard.ShardLoads;
import io.braid.controller.balance.LoadReport;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.ReportLoadRequest;
import io.braid.quorum.message.ReportLoadResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends this broker's load to the active controller, as often as the controller requests. Runs on the timer thread. */
final class LoadReporter implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(LoadReporter.class);
    private static final long TICK_MS = 1000;
    private static final long MEASURE_TIMEOUT_S = 10;

    private final BrokerContext node;
    private final ShardLoads loads;
    private final LogDisks logDisks;
    private volatile long intervalMs = TICK_MS;
    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);
    private long sentMs;

    LoadReporter(BrokerContext node) {
        this.node = node;
        this.logDisks = new LogDisks(node.logs());
        this.loads = new ShardLoads(node.shards(), node.logs());
    }

    @Override
    public void schedule(Scheduler scheduler) {
        sentMs = node.runtime().monotonicMs();
        scheduler.every(TICK_MS, this::tick);
    }

    private void tick() {
        long nowMs = node.runtime().monotonicMs();
        ClusterImage image = node.metadata().image();
        if (!sent.isDone() || nowMs - sentMs < intervalMs - TICK_MS / 2) {
            return;
        }
        sentMs = nowMs;
        List<LoadReport.Disk> disks = logDisks.measure();
        sent = node.runtime()
                .orTimeout(loads.measure(image, nowMs), TimeUnit.SECONDS.toMillis(MEASURE_TIMEOUT_S))
                .thenCompose(replicas -> node.metadata()
                        .session()
                        .requestFromActive(
                                new ReportLoadRequest(new LoadReport(node.id(), disks, replicas)),
                                ReportLoadResponse.class))
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        intervalMs = response.intervalMs();
                    } else {
                        LOG.debug("event=load_report_failed", failure);
                    }
                });
    }
}
