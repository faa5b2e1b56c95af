package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.Named;
import io.braid.perf.measure.PerfCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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

    @Mixin
    private RunOptions options = new RunOptions();

    @Option(names = "--schedule", description = "Prints the fault schedule of the seed without running it.")
    private boolean scheduleOnly;

    @Option(names = "--json", description = "Prints the result as one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (options.faultNames.equals("list")) {
            return list(Fault.values(), fault -> fault.description);
        } else if (options.plantName.equals("list")) {
            return list(PlantedBug.values(), bug -> bug.description);
        } else if ("list".equals(options.plans)) {
            return list(Plan.values(), plan -> plan.description);
        }
        try {
            options.parse();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        rejectIf(
                System.getProperty("braid.command") == null,
                "cannot locate bin/braid to start the nodes; run this command as bin/braid chaos");
        int nodes = options.scenario.equals(RunOptions.GROW) ? GrowRun.NODES : options.nodes;
        if (scheduleOnly) {
            Schedule.of(options.seed, nodes, options.lengthMs(), options.faults)
                    .steps()
                    .forEach(out()::println);
            return 0;
        }
        RunPlan plan = new RunPlan(options, nodes, options.kafkaHome, directory(), this::progress);
        if (options.plans != null) {
            return plans(plan);
        }
        return switch (options.scenario) {
            case RunOptions.ROLLING -> rolling(plan);
            case RunOptions.GROW -> finish(plan, hasNoErrors(scenario(new GrowRun(plan))));
            case RunOptions.DISASTER ->
                finish(plan, scenario(new DisasterRun(plan)).valid());
            case RunOptions.STANDBY ->
                finish(plan, scenario(new StandbyRun(plan)).valid());
            case RunOptions.MOVES -> finish(plan, scenario(new MoveRun(plan)).valid());
            case RunOptions.DISKS -> finish(plan, scenario(new DiskRun(plan)).valid());
            default -> run(plan);
        };
    }

    private <T extends Named> int list(T[] constants, Function<T, String> description) {
        for (T each : constants) {
            out().printf("%-16s %s%n", each.text(), description.apply(each));
        }
        return 0;
    }

    /** Runs each plan on a new Braid cluster, a new Apache Kafka cluster, or both. */
    private int plans(RunPlan settings) throws IOException, InterruptedException {
        PlanTable table = new PlanTable();
        List<Optional<Path>> systems = settings.kafkaHome().isPresent() || options.besideKafka == null
                ? List.of(settings.kafkaHome())
                : List.of(Optional.empty(), Optional.of(options.besideKafka));
        for (Plan plan : options.chosenPlans) {
            for (Optional<Path> kafka : systems) {
                Path directory = settings.directory().resolve(plan.text() + (kafka.isPresent() ? "-kafka" : "-braid"));
                PlanRun run = new PlanRun(settings.on(options.nodes, kafka, directory), plan);
                report(run, run.runInto(table));
            }
        }
        progress(table.toString());
        return finish(settings, settings.directory(), table.valid(settings.broker()));
    }

    private int rolling(RunPlan plan) throws IOException, InterruptedException {
        Path kafkaData = plan.directory().resolve("kafka");
        boolean external = options.bootstrap != null;
        RunPlan first =
                !external && plan.kafkaHome().isPresent() ? plan.on(plan.nodes(), plan.kafkaHome(), kafkaData) : plan;
        CheckReport report = scenario(new RollingRun(first, external));
        boolean good = hasNoErrors(report);
        progress(good ? "the clients saw no errors" : "FAILED: the clients saw errors or the history is invalid");
        if (options.besideKafka != null) {
            RunPlan second = plan.on(plan.nodes(), Optional.of(options.besideKafka), kafkaData);
            CheckReport kafka = scenario(new RollingRun(second, false));
            progress("longest partition pause: " + report.longestPauseOfAllMs() + " ms (Apache Kafka: "
                    + kafka.longestPauseOfAllMs() + " ms)");
        }
        return finish(plan, first.history(), good);
    }

    private static boolean hasNoErrors(CheckReport report) {
        return report.valid() && report.errors().isEmpty();
    }

    private CheckReport scenario(ScenarioRun run) throws IOException, InterruptedException {
        run.about.put("scenario", options.scenario);
        CheckReport report = run.run();
        if (!json) {
            run.about.forEach((name, value) -> progress(name + ": " + value));
        }
        report(run, report);
        return report;
    }

    private int run(RunPlan plan) throws IOException, InterruptedException {
        progress("replay: " + options.replay());
        ChaosRun run = new ChaosRun(plan);
        CheckReport report = run.run();
        run.about.put("seed", options.seed);
        run.about.put("minutes", options.minutes);
        run.about.put("nodes", options.nodes);
        run.about.put("client", options.client.text());
        run.about.put("broker", plan.broker());
        run.about.put("replay", options.replay());
        if (options.data != null || !report.valid()) {
            run.about.put("history", plan.history().toString());
        }
        report(run, report);
        int status = finish(plan, report.valid());
        if (!report.valid()) {
            progress("replay: " + options.replay());
        }
        return status;
    }

    private void report(ScenarioRun run, CheckReport report) {
        Map<Fault, Integer> done = run.faults.done();
        out().println(json ? ReportText.json(report, done, run.about) : ReportText.of(report, done));
        out().flush();
    }

    private void progress(String line) {
        PrintWriter to = json ? err() : out();
        to.println(line);
        to.flush();
    }

    private int finish(RunPlan plan, boolean good) throws IOException {
        return finish(plan, plan.history(), good);
    }

    /** Deletes the run's directory unless the run failed or the user chose it, and returns the exit status. */
    private int finish(RunPlan plan, Path history, boolean good) throws IOException {
        if (options.data != null || !good) {
            progress("kept " + history + " and the node logs; recheck a history with bin/braid chaos check");
        } else {
            LiveDirectory.remove(plan.directory());
        }
        return good ? 0 : 1;
    }

    private Path directory() throws IOException {
        if (options.data == null) {
            return Files.createTempDirectory("braid-chaos-");
        }
        requireEmpty(options.data);
        return options.data.toAbsolutePath();
    }
}
