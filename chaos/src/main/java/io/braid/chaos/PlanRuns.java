package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.KafkaMachines;
import io.braid.chaos.cluster.Machines;
import io.braid.chaos.plan.Plan;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Runs plans in sequence, each on a new Braid cluster and optionally on an Apache Kafka cluster. Used by one thread.
 */
final class PlanRuns {
    /** The maximum number of nodes that one run can replace. */
    private static final int SPARES = 3;

    private final RunPlan settings;
    private final Consumer<String> log;
    private final Consumer<Done> results;

    /**
     * A completed run.
     *
     * @param about additional measurements by name
     */
    record Done(PlanTable.Run run, CheckReport report, Map<String, Object> about) {}

    /** @param results receives each completed run */
    PlanRuns(RunPlan settings, Consumer<String> log, Consumer<Done> results) {
        this.settings = settings;
        this.log = log;
        this.results = results;
    }

    /**
     * Runs the plans. Keeps histories and logs, and also the node data of failed runs.
     *
     * @param besideKafka an Apache Kafka distribution or a directory of its jars
     */
    PlanTable run(Set<Plan> plans, Optional<Path> besideKafka) throws IOException, InterruptedException {
        PlanTable table = new PlanTable();
        for (Plan plan : plans) {
            if (settings.kafkaHome().isEmpty()) {
                table.add(run(plan, "braid", Optional.empty()));
            }
            Optional<Path> kafka = settings.kafkaHome().or(() -> besideKafka);
            if (kafka.isPresent()) {
                table.add(run(plan, "kafka", kafka));
            }
        }
        return table;
    }

    private PlanTable.Run run(Plan plan, String broker, Optional<Path> kafka) throws IOException, InterruptedException {
        Path directory = settings.directory().resolve(plan.text() + "-" + broker);
        Path history = directory.resolve(RunPlan.HISTORY);
        log.accept(plan.text() + " on " + broker + ": " + plan.description());
        int nodes = settings.nodes() + (plan == Plan.REPLACE ? SPARES : 0);
        int diskMib = plan == Plan.FULL_DISK ? ChaosRun.SMALL_DISK_SPARE_MIB : 0;
        Machines machines = kafka.isPresent()
                ? new KafkaMachines(kafka(kafka.get(), directory, nodes), settings.nodes(), diskMib)
                : new BraidMachines(braid(directory, nodes, diskMib));
        PlanRun.Result result = new PlanRun(machines, settings.nodes(), plan, settings, history, log).run();
        CheckReport report = CheckCommand.check(history);
        PlanTable.Run run = new PlanTable.Run(
                plan, broker, result.rounds(), report.longestPauseOfAllMs(), result.recoveryMs(), report.anomalies());
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("plan", plan.text());
        about.put("broker", broker);
        about.put("client", settings.client().text());
        about.put("rounds", result.rounds());
        about.put("whole-again-ms", result.recoveryMs());
        if (report.valid()) {
            for (int node = 1; node <= nodes; node++) {
                Directories.remove(machines.data(node));
            }
        } else {
            about.put("history", history.toString());
        }
        results.accept(new Done(run, report, about));
        return run;
    }

    private BraidMachines.Setup braid(Path directory, int nodes, int diskMib) throws IOException {
        BraidMachines.Setup usual = ChaosRun.setup(settings, BraidMachines.Network.ALL, diskMib);
        return new BraidMachines.Setup(
                usual.command(),
                directory,
                nodes,
                usual.heap(),
                usual.cuttable(),
                diskMib,
                usual.gateways(),
                usual.settings());
    }

    private KafkaNodes.Setup kafka(Path home, Path directory, int nodes) {
        return new KafkaNodes.Setup(home, directory, nodes, settings.heap(), ChaosRun.KAFKA_GROUP_SETTINGS);
    }
}
