package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ExternalCluster;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.NodeCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code braid chaos}: starts a cluster, injects faults while clients use it, and checks the clients' history. */
@Command(
        name = "braid chaos",
        description = {
            "Injects faults into a local cluster while clients produce and consume, then checks their history.",
            "Exits with 0 if no record was lost, duplicated or reordered. Otherwise exits with 1 and"
                    + " keeps the history."
        },
        subcommands = {CheckCommand.class})
public final class ChaosCommand extends PerfCommand {

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the fault schedule (default: a new seed, which is printed).")
    private Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            description = "Duration of fault injection; fractions are allowed.")
    private double minutes;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes; the first three are also controllers.")
    private int nodes = 3;

    @Option(
            names = "--faults",
            paramLabel = "NAME,...",
            description = "Faults to inject. Prefix a name with '-' to exclude it; 'list' prints the names.")
    private String faults = "all";

    @Option(names = "--partitions", paramLabel = "N", description = "Number of partitions to write to.")
    private int partitions = 12;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second.")
    private int rate = 600;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Empty directory for node data, node logs and the history; kept after the run (default: a"
                    + " temporary directory, kept only on failure).")
    private Path data;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Sets a configuration key on every node. Repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size of each node.")
    private String heap = "512m";

    @Option(
            names = "--plant",
            paramLabel = "NAME",
            defaultValue = "none",
            description =
                    "Plants a bug that loses, duplicates or reorders records, to verify that the checker detects it; 'list'"
                            + " prints the names.")
    private String plant;

    @Option(
            names = "--client",
            paramLabel = "kafka|braid",
            description = "Client library: kafka-clients or Braid's native clients.")
    private String client = "kafka";

    @Option(names = "--no-transactions", description = "Omits transactions from the load.")
    private boolean noTransactions;

    @Option(
            names = "--no-mix",
            description =
                    "Omits the feature mix: queues, views, rules, retention, compaction, topic deletion and conditional"
                            + " appends.")
    private boolean noMix;

    @Option(names = "--no-store", description = "Runs the feature mix without an object store.")
    private boolean noStore;

    @Option(
            names = "--gateways",
            description = "Connects each client to one gateway, which forwards requests to the leaders.")
    private boolean gateways;

    @Mixin
    private ScenarioOptions scenarios = new ScenarioOptions();

    @Option(names = "--schedule", description = "Prints the fault schedule of the seed without running it.")
    private boolean scheduleOnly;

    @Option(names = "--json", description = "Prints the result as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = out();
        if (faults.equals("list")) {
            for (Fault each : Fault.values()) {
                out.printf("%-16s %s%n", each.text(), each.description());
            }
            return 0;
        }
        if (plant.equals("list")) {
            for (PlantedBug each : PlantedBug.values()) {
                out.printf("%-16s %s%n", each.text(), each.description());
            }
            return 0;
        }
        if ("list".equals(scenarios.plans)) {
            for (Plan each : Plan.values()) {
                out.printf("%-16s %s%n", each.text(), each.description());
            }
            return 0;
        }
        RunPlan plan = plan();
        if (scheduleOnly) {
            Schedule.of(plan.seed(), plan.nodes(), plan.lengthMs(), plan.faults())
                    .steps()
                    .forEach(out::println);
            return 0;
        }
        if (scenarios.plans != null) {
            return plans(plan);
        }
        return switch (scenarios.scenario) {
            case ScenarioOptions.ROLLING -> rolling(plan);
            case ScenarioOptions.GROW ->
                finish(plan, hasNoErrors(scenario(new GrowRun(plan, scenarios, this::progress))));
            case ScenarioOptions.DISASTER ->
                finish(
                        plan,
                        scenario(new DisasterRun(plan, scenarios, this::progress))
                                .valid());
            case ScenarioOptions.STANDBY ->
                finish(plan, scenario(new StandbyRun(plan, this::progress)).valid());
            case ScenarioOptions.MOVES ->
                finish(
                        plan,
                        scenario(new MoveRun(plan, scenarios, this::progress)).valid());
            default -> run(plan);
        };
    }

    /** Runs each plan on a new Braid cluster, a new Apache Kafka cluster, or both. */
    private int plans(RunPlan settings) throws IOException, InterruptedException {
        PlanTable table = new PlanTable();
        List<Optional<Path>> systems = settings.kafkaHome().isPresent() || scenarios.besideKafka == null
                ? List.of(settings.kafkaHome())
                : List.of(Optional.empty(), Optional.of(scenarios.besideKafka));
        for (Plan plan : chosenPlans()) {
            for (Optional<Path> kafka : systems) {
                Path directory = settings.directory().resolve(plan.text() + (kafka.isPresent() ? "-kafka" : "-braid"));
                PlanRun run = new PlanRun(settings.on(nodes, kafka, directory), plan, this::progress);
                report(run, run.runInto(table));
            }
        }
        progress(table.toString());
        return finish(settings, settings.directory(), table.valid(settings.broker()));
    }

    private Set<Plan> chosenPlans() {
        try {
            return Plan.parse(scenarios.plans);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private int rolling(RunPlan plan) throws IOException, InterruptedException {
        Optional<NodeCluster> external = Optional.ofNullable(scenarios.bootstrap)
                .map(scenarios.security::brokers)
                .map(brokers -> new ExternalCluster(brokers, nodes, scenarios.stopCommand, scenarios.startCommand));
        Path kafkaData = plan.directory().resolve("kafka");
        RunPlan first =
                external.isEmpty() && plan.kafkaHome().isPresent() ? plan.on(nodes, plan.kafkaHome(), kafkaData) : plan;
        CheckReport report = scenario(new RollingRun(first, external, this::progress));
        boolean good = hasNoErrors(report);
        progress(good ? "the clients saw no errors" : "FAILED: the clients saw errors or the history is invalid");
        if (scenarios.besideKafka != null) {
            RunPlan second = plan.on(nodes, Optional.of(scenarios.besideKafka), kafkaData);
            CheckReport kafka = scenario(new RollingRun(second, Optional.empty(), this::progress));
            progress(String.format(
                    Locale.ROOT,
                    "longest partition pause: %d ms (Apache Kafka: %d ms)",
                    report.longestPauseOfAllMs(),
                    kafka.longestPauseOfAllMs()));
        }
        return finish(plan, first.history(), good);
    }

    private static boolean hasNoErrors(CheckReport report) {
        return report.valid() && report.errors().isEmpty();
    }

    private CheckReport scenario(ScenarioRun run) throws IOException, InterruptedException {
        run.about.put("scenario", scenarios.scenario);
        CheckReport report = run.run();
        if (!json) {
            run.about.forEach((name, value) -> progress(name + ": " + value));
        }
        report(run, report);
        return report;
    }

    private int run(RunPlan plan) throws IOException, InterruptedException {
        progress("replay: " + plan.replay());
        ChaosRun run = new ChaosRun(plan, this::progress);
        CheckReport report = run.run();
        run.about.put("seed", plan.seed());
        run.about.put("minutes", minutes);
        run.about.put("nodes", nodes);
        run.about.put("client", client);
        run.about.put("broker", plan.broker());
        run.about.put("replay", plan.replay());
        if (data != null || !report.valid()) {
            run.about.put("history", plan.history().toString());
        }
        report(run, report);
        int status = finish(plan, report.valid());
        if (!report.valid()) {
            progress("replay: " + plan.replay());
        }
        return status;
    }

    private void report(ScenarioRun run, CheckReport report) {
        Map<Fault, Integer> done = run.faults.done();
        printLine(out(), json ? ReportText.json(report, done, run.about) : ReportText.of(report, done));
    }

    private void progress(String line) {
        printLine(json ? err() : out(), line);
    }

    private int finish(RunPlan plan, boolean good) throws IOException {
        return finish(plan, plan.history(), good);
    }

    /** Deletes the run's directory unless the run failed or the user chose it, and returns the exit status. */
    private int finish(RunPlan plan, Path history, boolean good) throws IOException {
        if (data != null || !good) {
            progress("kept " + history + " and the node logs; recheck a history with bin/braid chaos check");
        } else {
            Directories.remove(plan.directory());
        }
        return good ? 0 : 1;
    }

    private RunPlan plan() throws IOException {
        Set<Fault> chosen;
        PlantedBug planted;
        ClientKind library;
        try {
            chosen = Fault.parse(faults);
            planted = PlantedBug.parse(plant);
            library = ClientKind.parse(client);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        rejectIf(
                !ScenarioOptions.ALL.contains(scenarios.scenario),
                "unknown scenario '" + scenarios.scenario + "'; use chaos, rolling, grow, disaster, moves or standby");
        if (scenarios.plans != null) {
            chosenPlans();
            rejectIf(nodes != 3 || !BraidMachines.networkCanBeCut(), "--plans requires Linux and exactly 3 nodes");
        }
        rejectIf(
                scenarios.bootstrap != null && (scenarios.stopCommand == null || scenarios.startCommand == null),
                "--bootstrap requires --stop-command and --start-command");
        rejectIf(
                nodes < 1 || nodes > 9 || minutes <= 0 || partitions < 1 || rate < 3,
                "--nodes must be 1 to 9, --minutes and --partitions must be positive, and --rate must be at least 3");
        rejectIf(
                planted != PlantedBug.NONE && scenarios.kafkaHome.isPresent(),
                "--plant cannot be combined with --kafka-home");
        rejectIf(
                !planted.producerSettings().isEmpty() && library != ClientKind.KAFKA,
                "this planted bug is a kafka-clients setting; use --client kafka");
        rejectIf(
                gateways
                        && (scenarios.kafkaHome.isPresent()
                                || scenarios.plans != null
                                || !scenarios.scenario.equals(ScenarioOptions.CHAOS)),
                "--gateways cannot be combined with --kafka-home, --plans or --scenario");
        boolean disaster = scenarios.scenario.equals(ScenarioOptions.DISASTER);
        boolean standby = scenarios.scenario.equals(ScenarioOptions.STANDBY);
        boolean moves = scenarios.scenario.equals(ScenarioOptions.MOVES);
        rejectIf(
                moves && (nodes < 3 || scenarios.moves < 1 || library != ClientKind.KAFKA),
                "--scenario moves requires --client kafka, at least 3 --nodes and a positive number of --moves");
        rejectIf(
                (disaster || moves || standby)
                        && (noStore
                                || noTransactions
                                || planted != PlantedBug.NONE
                                || scenarios.kafkaHome.isPresent()
                                || scenarios.plans != null
                                || scenarios.bootstrap != null),
                "--scenario " + scenarios.scenario
                        + " cannot be combined with --no-store, --no-transactions, --plant, --kafka-home,"
                        + " --plans or --bootstrap");
        rejectIf(
                scenarios.restoreNodes < 1 || scenarios.restoreNodes > 9,
                "--restore-nodes must be 1 to 9, but is " + scenarios.restoreNodes);
        return new RunPlan(
                seed == null ? System.currentTimeMillis() % 1_000_000 : seed,
                (long) (minutes * 60_000),
                scenarios.scenario.equals(ScenarioOptions.GROW) ? 4 : nodes,
                chosen,
                planted,
                library,
                scenarios.kafkaHome,
                braid(),
                scheduleOnly ? Path.of("") : directory(),
                heap,
                partitions,
                rate,
                !noTransactions && planted == PlantedBug.NONE,
                gateways || planted == PlantedBug.SENT_TWICE,
                (!noMix || planted == PlantedBug.PLAIN_QUEUES) && mixApplies(planted),
                disaster || standby || (!noStore && !noMix && planted == PlantedBug.NONE && mixApplies(planted)),
                settings);
    }

    /** The feature mix needs Braid, and it would distort the pauses that plans and scenarios measure. */
    private boolean mixApplies(PlantedBug planted) {
        return (planted == PlantedBug.NONE || planted == PlantedBug.PLAIN_QUEUES)
                && scenarios.kafkaHome.isEmpty()
                && scenarios.plans == null
                && scenarios.scenario.equals(ScenarioOptions.CHAOS);
    }

    private Path braid() {
        String command = System.getProperty("braid.command");
        rejectIf(command == null, "cannot locate bin/braid to start the nodes; run this command as bin/braid chaos");
        return Path.of(command).toAbsolutePath();
    }

    private Path directory() throws IOException {
        if (data == null) {
            return Files.createTempDirectory("braid-chaos-");
        }
        Files.createDirectories(data);
        rejectIf(!Directories.isEmpty(data), data + " is not empty");
        return data.toAbsolutePath();
    }

    private static void printLine(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }
}
