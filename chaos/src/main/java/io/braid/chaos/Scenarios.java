package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.check.PhaseLatencies;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ExternalCluster;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Runs scenarios that each perform one operator task, and collects their results. Used by one thread. */
final class Scenarios {
    private final RunPlan plan;
    private final ScenarioOptions options;
    private final Consumer<String> log;

    Scenarios(RunPlan plan, ScenarioOptions options, Consumer<String> log) {
        this.plan = plan;
        this.options = options;
        this.log = log;
    }

    /**
     * The result of a scenario.
     *
     * @param about additional measurements by name
     */
    record Outcome(CheckReport report, Map<String, Object> about, boolean passed, Path history) {}

    /** Performs a rolling restart of Braid, Apache Kafka or an external cluster. */
    Outcome rolling() throws IOException, InterruptedException {
        if (options.bootstrap != null) {
            return rolling(
                    "cluster",
                    plan.directory(),
                    new ExternalCluster(
                            options.security.brokers(options.bootstrap),
                            plan.nodes(),
                            options.stopCommand,
                            options.startCommand));
        }
        return plan.kafkaHome().isPresent() ? rollingKafka(plan.kafkaHome().get()) : rollingBraid();
    }

    Outcome rollingBraid() throws IOException, InterruptedException {
        return rolling(
                "braid", plan.directory(), new BraidMachines(ChaosRun.setup(plan, BraidMachines.Network.NOTHING, 0)));
    }

    /** @param home a distribution, or a directory of jars */
    Outcome rollingKafka(Path home) throws IOException, InterruptedException {
        Path directory = plan.directory().resolve("kafka");
        return rolling("kafka", directory, ChaosRun.kafka(plan, home, directory));
    }

    private Outcome rolling(String broker, Path directory, NodeCluster cluster)
            throws IOException, InterruptedException {
        Path history = directory.resolve(RunPlan.HISTORY);
        new RollingRun(cluster, plan.client(), history, plan.partitions(), plan.rate(), plan.seed(), log).run();
        CheckReport report = CheckCommand.check(history);
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("scenario", options.scenario);
        about.put("broker", broker);
        about.put("client", plan.client().name().toLowerCase(Locale.ROOT));
        about.put("nodes", plan.nodes());
        boolean good = report.valid() && report.errors().isEmpty();
        return new Outcome(report, about, good, history);
    }

    /** Destroys a loaded cluster and restores it from a backup. */
    Outcome disaster() throws IOException, InterruptedException {
        String replay = plan.replay() + " --scenario disaster --restore-nodes " + options.restoreNodes;
        try (HistoryFile history = new HistoryFile(plan.history())) {
            history.note(Op.Note.Kind.RUN, "chaos", replay);
            log.accept("replay: " + replay);
            new DisasterRun(plan, history, log).run(options.restoreNodes);
        }
        CheckReport report = CheckCommand.check(plan.history());
        return new Outcome(
                report, Map.of("scenario", options.scenario, "replay", replay), report.valid(), plan.history());
    }

    /** Moves one partition many times, under transactional load and kills. */
    Outcome moves() throws IOException, InterruptedException {
        Map<String, Object> about = new LinkedHashMap<>(Map.of("scenario", options.scenario));
        try (HistoryFile history = new HistoryFile(plan.history())) {
            about.putAll(new MoveRun(plan, history, log).run(options.moves));
        }
        CheckReport report = CheckCommand.check(plan.history());
        return new Outcome(report, about, report.valid(), plan.history());
    }

    /** Adds a fourth broker and balances shards onto it. */
    Outcome grow() throws IOException, InterruptedException {
        BraidMachines cluster = new BraidMachines(ChaosRun.setup(plan, BraidMachines.Network.NOTHING, 0));
        GrowRun.Settings settings = new GrowRun.Settings(
                plan.client(),
                plan.partitions(),
                plan.rate(),
                options.recordBytes,
                options.fillSeconds,
                options.calmSeconds,
                options.copyRate,
                plan.seed());
        GrowRun.Result result = new GrowRun(cluster, plan.history(), settings, log).run();
        PhaseLatencies latencies = new PhaseLatencies();
        HistoryFile.read(plan.history(), latencies);
        CheckReport report = CheckCommand.check(plan.history());
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("scenario", options.scenario);
        about.put("broker", "braid");
        about.put("moves", result.plan().moves());
        about.put("bytes-moved", result.plan().bytes());
        about.put("bytes-bound", result.plan().boundBytes());
        about.put("bytes-at-new-broker", result.arrivedBytes());
        about.put("balance-ms", result.balanceMs());
        for (String phase : new String[] {GrowRun.BEFORE, GrowRun.DURING, GrowRun.AFTER}) {
            about.put("produce-p50-ms-" + phase, latencies.quantileMs(phase, 0.5));
            about.put("produce-p99-ms-" + phase, latencies.quantileMs(phase, 0.99));
        }
        return new Outcome(report, about, report.valid() && report.errors().isEmpty(), plan.history());
    }
}
