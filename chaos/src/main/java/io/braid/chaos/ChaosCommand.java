package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.nodes.Directories;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code braid chaos}: starts a cluster, injects faults while clients use it, and checks the clients' history. */
@Command(
        name = "braid chaos",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Injects faults into a local cluster while clients produce and consume, then checks their history.",
            "Exits with 0 if no record was lost, duplicated or reordered. Otherwise exits with 1 and"
                    + " keeps the history."
        },
        subcommands = {CheckCommand.class})
public final class ChaosCommand implements Callable<Integer> {

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the fault schedule (default: a new seed, which is printed).")
    private Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            description = "Duration of fault injection; fractions are allowed (default: ${DEFAULT-VALUE}).")
    private double minutes;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes; the first three are also controllers (default: ${DEFAULT-VALUE}).")
    private int nodes;

    @Option(
            names = "--faults",
            paramLabel = "NAME,...",
            defaultValue = "all",
            description = "Faults to inject. Prefix a name with '-' to exclude it; 'list' prints the names (default:"
                    + " ${DEFAULT-VALUE}).")
    private String faults;

    @Option(
            names = "--partitions",
            paramLabel = "N",
            defaultValue = "12",
            description = "Number of partitions to write to (default: ${DEFAULT-VALUE}).")
    private int partitions;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "600",
            description = "Records per second (default: ${DEFAULT-VALUE}).")
    private int rate;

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

    @Option(
            names = "--heap",
            paramLabel = "SIZE",
            defaultValue = "512m",
            description = "Heap size of each node (default: ${DEFAULT-VALUE}).")
    private String heap;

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
            defaultValue = "kafka",
            description = "Client library: kafka-clients or Braid's native clients (default: ${DEFAULT-VALUE}).")
    private String client;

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

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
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
            return plans(plan, out);
        }
        return switch (scenarios.scenario) {
            case ScenarioOptions.ROLLING -> rolling(plan, out);
            case ScenarioOptions.GROW, ScenarioOptions.DISASTER, ScenarioOptions.MOVES -> scenario(plan, out);
            default -> run(plan, out);
        };
    }

    private int plans(RunPlan settings, PrintWriter out) throws IOException, InterruptedException {
        PrintWriter progress = progress(out);
        PlanRuns runs = new PlanRuns(
                settings,
                line -> printLine(progress, line),
                done -> printLine(
                        out,
                        json
                                ? ReportText.json(done.report(), Map.of(), done.about())
                                : ReportText.of(done.report(), Map.of())));
        PlanTable table = runs.run(chosenPlans(), Optional.ofNullable(scenarios.besideKafka));
        printLine(progress, table.toString());
        boolean good = table.valid(settings.kafkaHome().isPresent() ? "kafka" : "braid");
        keep(settings, settings.directory(), good, progress);
        return good ? 0 : 1;
    }

    private Set<Plan> chosenPlans() {
        try {
            return Plan.parse(scenarios.plans);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private int rolling(RunPlan plan, PrintWriter out) throws IOException, InterruptedException {
        PrintWriter progress = progress(out);
        Scenarios runs = new Scenarios(plan, scenarios, line -> printLine(progress, line));
        Scenarios.Outcome outcome = runs.rolling();
        print(outcome, out);
        boolean good = outcome.passed();
        printLine(
                progress,
                good ? "the clients saw no errors" : "FAILED: the clients saw errors or the history is invalid");
        if (scenarios.besideKafka != null) {
            Scenarios.Outcome kafka = runs.rollingKafka(scenarios.besideKafka);
            print(kafka, out);
            printLine(
                    progress,
                    String.format(
                            "longest partition pause: %d ms (Apache Kafka: %d ms)",
                            outcome.report().longestPauseOfAllMs(),
                            kafka.report().longestPauseOfAllMs()));
        }
        keep(plan, outcome.history(), good, progress);
        return good ? 0 : 1;
    }

    private int scenario(RunPlan plan, PrintWriter out) throws IOException, InterruptedException {
        PrintWriter progress = progress(out);
        Scenarios runs = new Scenarios(plan, scenarios, line -> printLine(progress, line));
        Scenarios.Outcome outcome =
                switch (scenarios.scenario) {
                    case ScenarioOptions.GROW -> runs.grow();
                    case ScenarioOptions.MOVES -> runs.moves();
                    default -> runs.disaster();
                };
        print(outcome, out);
        keep(plan, outcome.history(), outcome.passed(), progress);
        return outcome.passed() ? 0 : 1;
    }

    private PrintWriter progress(PrintWriter out) {
        return json ? spec.commandLine().getErr() : out;
    }

    private void print(Scenarios.Outcome outcome, PrintWriter out) {
        if (json) {
            printLine(out, ReportText.json(outcome.report(), Map.of(), outcome.about()));
        } else {
            outcome.about().forEach((name, value) -> printLine(out, name + ": " + value));
            printLine(out, ReportText.of(outcome.report(), Map.of()));
        }
    }

    private int run(RunPlan plan, PrintWriter out) throws IOException, InterruptedException {
        PrintWriter progress = progress(out);
        printLine(progress, "replay: " + plan.replay());
        Map<Fault, Integer> done = new ChaosRun(plan, line -> printLine(progress, line)).run();
        CheckReport report = CheckCommand.check(plan.history());
        Map<String, Object> about = new LinkedHashMap<>();
        about.put("seed", plan.seed());
        about.put("minutes", minutes);
        about.put("nodes", nodes);
        about.put("client", client);
        about.put("broker", scenarios.kafkaHome.isPresent() ? "kafka" : "braid");
        about.put("replay", plan.replay());
        if (data != null || !report.valid()) {
            about.put("history", plan.history().toString());
        }
        printLine(out, json ? ReportText.json(report, done, about) : ReportText.of(report, done));
        keep(plan, plan.history(), report.valid(), progress);
        if (!report.valid()) {
            printLine(progress, "replay: " + plan.replay());
        }
        return report.valid() ? 0 : 1;
    }

    /** Keeps the run's directory if the run failed or the user chose it; otherwise deletes it. */
    private void keep(RunPlan plan, Path history, boolean good, PrintWriter progress) throws IOException {
        if (data != null || !good) {
            printLine(progress, "kept " + history + " and the node logs; recheck a history with bin/braid chaos check");
        } else {
            Directories.remove(plan.directory());
        }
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
        if (!ScenarioOptions.ALL.contains(scenarios.scenario)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "unknown scenario '" + scenarios.scenario + "'; use chaos, rolling, grow, disaster or moves");
        }
        if (scenarios.plans != null) {
            chosenPlans();
            if (nodes != 3 || !BraidMachines.networkCanBeCut()) {
                throw new ParameterException(spec.commandLine(), "--plans requires Linux and exactly 3 nodes");
            }
        }
        if (scenarios.bootstrap != null && (scenarios.stopCommand == null || scenarios.startCommand == null)) {
            throw new ParameterException(spec.commandLine(), "--bootstrap requires --stop-command and --start-command");
        }
        if (nodes < 1 || nodes > 9 || minutes <= 0 || partitions < 1 || rate < 3) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--nodes must be 1 to 9, --minutes and --partitions must be positive, and --rate must be at least 3");
        }
        if (planted != PlantedBug.NONE && scenarios.kafkaHome.isPresent()) {
            throw new ParameterException(spec.commandLine(), "--plant cannot be combined with --kafka-home");
        }
        if (!planted.producerSettings().isEmpty() && library != ClientKind.KAFKA) {
            throw new ParameterException(
                    spec.commandLine(), "this planted bug is a kafka-clients setting; use --client kafka");
        }
        if (gateways
                && (scenarios.kafkaHome.isPresent()
                        || scenarios.plans != null
                        || !scenarios.scenario.equals(ScenarioOptions.CHAOS))) {
            throw new ParameterException(
                    spec.commandLine(), "--gateways cannot be combined with --kafka-home, --plans or --scenario");
        }
        boolean disaster = scenarios.scenario.equals(ScenarioOptions.DISASTER);
        boolean moves = scenarios.scenario.equals(ScenarioOptions.MOVES);
        if (moves && (nodes < 3 || scenarios.moves < 1 || library != ClientKind.KAFKA)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--scenario moves requires --client kafka, at least 3 --nodes and a positive number of --moves");
        }
        if ((disaster || moves)
                && (noStore
                        || noTransactions
                        || planted != PlantedBug.NONE
                        || scenarios.kafkaHome.isPresent()
                        || scenarios.plans != null
                        || scenarios.bootstrap != null)) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--scenario " + scenarios.scenario
                            + " cannot be combined with --no-store, --no-transactions, --plant, --kafka-home,"
                            + " --plans or --bootstrap");
        }
        if (scenarios.restoreNodes < 1 || scenarios.restoreNodes > 9) {
            throw new ParameterException(
                    spec.commandLine(), "--restore-nodes must be 1 to 9, but is " + scenarios.restoreNodes);
        }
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
                disaster || (!noStore && !noMix && planted == PlantedBug.NONE && mixApplies(planted)),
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
        if (command == null) {
            throw new ParameterException(
                    spec.commandLine(),
                    "cannot locate bin/braid to start the nodes; run this command as bin/braid chaos");
        }
        return Path.of(command).toAbsolutePath();
    }

    private Path directory() throws IOException {
        if (data == null) {
            return Files.createTempDirectory("braid-chaos-");
        }
        Files.createDirectories(data);
        if (!Directories.isEmpty(data)) {
            throw new ParameterException(spec.commandLine(), data + " is not empty");
        }
        return data.toAbsolutePath();
    }

    private static void printLine(PrintWriter out, String line) {
        out.println(line);
        out.flush();
    }
}
