package io.braid.perf.fleet;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;
import java.time.Duration;
import org.apache.kafka.clients.admin.Admin;

/** Kills a group's coordinator just after its last commit, and times the next read of its offsets. Owned by one thread; blocks. */
final class CoordinatorFailover {
    private static final long RETRY_MS = 10;

    private final LocalCluster cluster;
    private final Router router;
    private final Retries retries;
    private final Steps steps;
    private GroupOffsets group;

    CoordinatorFailover(LocalCluster cluster, Router router, Duration limit, Steps steps) {
        this.cluster = cluster;
        this.router = router;
        this.retries = new Retries(limit, RETRY_MS);
        this.steps = steps;
    }

    void run(ResultLine line) throws StepFailed {
        int offsets = router.topics.partitions();
        steps.run("choosing a group", this::chooseGroup);
        UsageWindow window = UsageWindow.start(cluster.pids());
        steps.run("committing offsets", offsets, () -> group.commitAll(new LatencyRecorder(), steps.progress()));
        UsageWindow.Usage usage = window.stop();
        line.put("offsets", offsets)
                .put("offsetsPerS", offsets / usage.seconds())
                .put("cpuMicrosPerOffset", usage.brokerCpuSeconds() * 1e6 / offsets);

        steps.run("killing the coordinator", () -> {
            group.verifySample();
            int node = group.coordinatorId();
            long killedNs = System.nanoTime();
            cluster.kill(node);
            group.verifySample();
            line.put("failoverMs", (System.nanoTime() - killedNs) / 1e6);
        });
    }

    /** Avoids the active controller, whose election would hide the coordinator's load time. */
    private void chooseGroup() throws InterruptedException {
        try (Admin admin = cluster.brokers().admin()) {
            int controller = AdminCalls.activeController(admin);
            int number = 0;
            do {
                group = new GroupOffsets(router, retries, number++);
            } while (group.coordinatorId() == controller);
        }
    }
}
