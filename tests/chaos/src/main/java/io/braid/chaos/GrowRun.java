package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.check.PhaseLatencies;
import io.braid.chaos.cluster.Balance;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.load.Load;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/**
 * Adds a fourth broker to a loaded three-broker cluster. The phases are fill, a quiet baseline, balancing and another
 * quiet phase; the history notes the start of each. Used by one thread.
 */
final class GrowRun extends ScenarioRun {
    static final String FILL = "fill";
    static final String BEFORE = "before";
    static final String DURING = "during";
    static final String AFTER = "after";

    private static final int FIRST = 3;

    private final ScenarioOptions options;

    GrowRun(RunPlan plan, ScenarioOptions options, Consumer<String> log) throws IOException {
        super("grow", plan, log);
        this.options = options;
    }

    @Override
    void execute() throws IOException, InterruptedException {
        BraidMachines cluster = own(ChaosRun.plainCluster(plan));
        log.accept("starting " + FIRST + " nodes");
        cluster.start(FIRST);
        connect();
        Load load = startLoad(plan.load(RunPlan.TOPIC, options.recordBytes, 2), clients());
        grow(cluster);
        load.stopWriting();
        awaitRecovery();
        load.readAll(RECOVERY);
    }

    private void grow(BraidMachines cluster) throws IOException, InterruptedException {
        faults.note(FILL);
        Thread.sleep(options.fillSeconds * 1000L);
        int joining = cluster.size();
        cluster.launch(joining);
        if (!cluster.awaitReady(joining, RECOVERY)) {
            throw new IOException("node " + joining + " did not become ready");
        }
        Balance balance = new Balance(cluster);
        balance.throttle(options.copyRate);
        Thread.sleep(options.calmSeconds * 1000L); // Let the new node settle.
        faults.note(BEFORE);
        Thread.sleep(options.calmSeconds * 1000L);
        faults.note(DURING);
        long beganNs = System.nanoTime();
        Balance.Plan moved = balance.run();
        long tookMs = (System.nanoTime() - beganNs) / 1_000_000;
        faults.note(AFTER);
        about.put("broker", "braid");
        about.put("moves", moved.moves());
        about.put("bytes-moved", moved.bytes());
        about.put("bytes-bound", moved.boundBytes());
        about.put("bytes-at-new-broker", balance.bytes(joining)); // Includes concurrent writes.
        about.put("balance-ms", tookMs);
        Thread.sleep(options.calmSeconds * 1000L);
    }

    @Override
    CheckReport run() throws IOException, InterruptedException {
        CheckReport report = super.run();
        PhaseLatencies latencies = new PhaseLatencies();
        HistoryFile.forEach(plan.history(), latencies);
        for (String phase : List.of(BEFORE, DURING, AFTER)) {
            about.put("produce-p50-ms-" + phase, latencies.quantileMs(phase, 0.5));
            about.put("produce-p99-ms-" + phase, latencies.quantileMs(phase, 0.99));
        }
        return report;
    }
}
