package io.braid.perf.compare;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.PerfProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code braid perf compare}: runs the workloads on both brokers and writes a report. {@code perf/compare.sh} downloads
 * Apache Kafka and calls this command.
 */
@Command(
        name = "compare",
        description = "Benchmark Braid and Apache Kafka in turn on this machine. Appends result lines to"
                + " OUT/raw.jsonl, skipping workloads that it already contains, and writes a report. Requires"
                + " an idle machine.")
public final class CompareCommand extends Benchmark {

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            required = true,
            description = "Directory with the Apache Kafka jars.")
    private Path kafkaHome;

    @Option(names = "--quick", description = "Run one round with smaller loads.")
    private boolean quick;

    @Option(names = "--tiny", description = "Run a smoke test of a few minutes; the results are meaningless.")
    private boolean tiny;

    @Option(
            names = "--only",
            paramLabel = "WORKLOAD,...",
            split = ",",
            description = "Run only these workloads; see --all --list.")
    private Set<String> only = Set.of();

    @Option(names = "--core", description = "Run only the main throughput and latency workloads, plus those of --only.")
    private boolean core;

    @Option(names = "--all", description = "Run every workload instead of the published ones; takes many hours.")
    private boolean all;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Rounds of every workload (default: 3, or 1 with --quick).")
    private Optional<Integer> rounds = Optional.empty();

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Measurement time of a round (default: 30, or 5 with --quick).")
    private Optional<Integer> seconds = Optional.empty();

    @Option(names = "--list", description = "List the workloads and their commands, and exit.")
    private boolean list;

    @OneOf({Workload.BRAID, Workload.KAFKA, Workload.LIMIT})
    @Option(
            names = "--brokers",
            paramLabel = "NAME,...",
            split = ",",
            defaultValue = "braid,kafka",
            description = "Brokers to run, in order: braid, kafka, or limit for the minimal server.")
    private List<String> brokers;

    @Option(names = "--heap", description = "Heap size per node (default: 1g, or 2g for the device workloads).")
    private Optional<String> heap = Optional.empty();

    @Option(names = "--client-heap", description = "Heap size of the load generator.")
    private String clientHeap = "2g";

    @Option(
            names = "--out",
            paramLabel = "DIR",
            defaultValue = "braid-comparison",
            description = "Output directory; a later run resumes from it.")
    private Path out;

    @Option(names = "--page", paramLabel = "FILE", description = "Also write the report to this file.")
    private Optional<Path> page = Optional.empty();

    @Override
    protected void run() throws IOException, InterruptedException {
        BenchmarkSize size = tiny ? BenchmarkSize.TINY : quick ? BenchmarkSize.QUICK : BenchmarkSize.FULL;
        int count = rounds.orElse(size.get("rounds"));
        int duration = seconds.orElse(size.get("seconds"));
        List<Session> sessions = new Workloads(size.withSeconds(duration)).sessions();
        rejectIf(all && (core || !only.isEmpty()), "--all cannot be combined with --core or --only");
        validate(sessions);
        if (list) {
            print(sessions, count);
            return;
        }
        Path braid = BraidNodes.command();
        Path root = braid.getParent().getParent();
        ResultFile raw = new ResultFile(out.resolve("raw.jsonl"));

        String options = measurementOptions(duration);
        ResultLine machine = MachineFacts.line(root, Path.of(System.getProperty("java.io.tmpdir")));
        String conflict = raw.conflict(machine).orElse("");
        require(conflict.isEmpty(), "cannot resume " + raw.path() + ": " + conflict + "; choose another --out");
        raw.start(machine, options)
                .ifPresent(
                        first -> log("warning: " + raw.path() + " has results for '" + first + "', but this run uses '"
                                + options + "'. Completed rounds are not repeated, and the report mixes both;"
                                + " choose another --out to keep them apart"));
        PerfProcess tool = new PerfProcess(braid, clientHeap, err());
        BenchmarkRunner.Setup setup = new BenchmarkRunner.Setup(
                Map.of(Workload.BRAID, braid, Workload.KAFKA, kafkaHome.toAbsolutePath()),
                heap,
                quick || tiny,
                tiny ? Duration.ZERO : Duration.ofSeconds(60),
                brokers,
                count);
        int failed = new BenchmarkRunner(setup, raw, tool, this::log).run(sessions, this::selected);
        check(report(tool, raw.path(), out) && failed == 0);
    }

    /** Returns the options that affect the result of a round. */
    private String measurementOptions(int duration) {
        return (tiny ? "--tiny " : quick ? "--quick " : "") + "--seconds " + duration
                + heap.map(size -> " --heap " + size).orElse("") + " --client-heap " + clientHeap;
    }

    private boolean selected(Workload workload) {
        List<String> preset = core ? Workloads.CORE : only.isEmpty() ? Workloads.PUBLISHED : List.of();
        return all || only.contains(workload.name()) || preset.contains(workload.name());
    }

    private boolean report(PerfProcess tool, Path raw, Path directory) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of("report", raw.toString(), "--out", directory.toString()));
        page.ifPresent(file -> arguments.addAll(List.of("--page", file.toString())));
        PerfProcess.Outcome outcome = tool.run(arguments);
        out().println(outcome.problem().isEmpty() ? directory.resolve("README.md") : outcome.problem());
        return outcome.problem().isEmpty();
    }

    private void validate(List<Session> sessions) {
        Set<String> names = sessions.stream()
                .flatMap(session -> session.workloads().stream())
                .map(Workload::name)
                .collect(Collectors.toSet());
        only.forEach(name -> require(names.contains(name), "unknown workload '" + name + "'; see --all --list"));
    }

    private void print(List<Session> sessions, int count) {
        for (Session session : sessions) {
            for (Workload workload :
                    session.workloads().stream().filter(this::selected).toList()) {
                out().printf(
                                Locale.ROOT,
                                "%-24s %-17s %d  %s%n",
                                workload.name(),
                                String.join(",", workload.brokers()),
                                count,
                                workload.command());
            }
        }
        out().flush();
    }
}
