package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.check.PhaseLatencies;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.history.HistoryFile;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds a fourth broker to a loaded three-broker cluster. The phases are fill, a quiet baseline, balancing and another
 * quiet phase; the history notes the start of each. Used by one thread.
 */
final class GrowRun extends ScenarioRun {
    static final String FILL = "fill";
    static final String BEFORE = "before";
    static final String DURING = "during";
    static final String AFTER = "after";

    static final int NODES = 4;
    private static final int FIRST = NODES - 1;
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(10);

    GrowRun(RunPlan plan) throws IOException {
        super("grow", plan);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        BraidMachines cluster = own(plan.plainBraid());
        log.accept("starting " + FIRST + " nodes");
        cluster.start(FIRST, LocalCluster.START);
        connect(cluster.brokers());
        startLoad(TOPIC, options.recordBytes, 2, clients());
        grow(cluster);
        load.stopWriting();
        awaitRecovery();
        load.readAll(RECOVERY);
    }

    private void grow(BraidMachines cluster) throws IOException, InterruptedException {
        faults.note(FILL);
        Thread.sleep(options.fillSeconds * 1000L);
        cluster.start();
        braid(cluster, "shards", "throttle", "--rate", Long.toString(options.copyRate));
        Thread.sleep(options.calmSeconds * 1000L); // Let the new node settle.
        faults.note(BEFORE);
        Thread.sleep(options.calmSeconds * 1000L);
        faults.note(DURING);
        long beganNs = System.nanoTime();
        String moved = braid(cluster, "shards", "balance", "--json", "--wait")
                .lines()
                .filter(line -> line.contains("\"bytes-to-move\""))
                .findFirst()
                .orElseThrow(() -> new IOException("braid shards balance printed no plan"));
        long tookMs = (System.nanoTime() - beganNs) / 1_000_000;
        faults.note(AFTER);
        about.put("broker", "braid");
        about.put("moves", number(moved, "moves"));
        about.put("bytes-moved", number(moved, "bytes-to-move"));
        about.put("bytes-bound", number(moved, "lower-bound"));
        String broker = braid(cluster, "brokers", "describe", Integer.toString(NODES), "--json");
        about.put("bytes-at-new-broker", number(broker, "bytes")); // Includes concurrent writes.
        about.put("balance-ms", tookMs);
        Thread.sleep(options.calmSeconds * 1000L);
    }

    private static String braid(LocalCluster cluster, String... words) throws IOException, InterruptedException {
        return cluster.braid(COMMAND_TIMEOUT, List.of(words), "--bootstrap", cluster.bootstrap())
                .orThrow("braid " + String.join(" ", words));
    }

    private static long number(String json, String name) throws IOException {
        Matcher field = Pattern.compile('"' + name + "\":\\s*(-?\\d+)").matcher(json);
        if (!field.find()) {
            throw new IOException("missing field " + name + " in " + json);
        }
        return Long.parseLong(field.group(1));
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
