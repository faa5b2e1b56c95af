package io.braid.perf.compare;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.Table;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.PerfProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf regression}: compares this build with a release, which {@code perf/regression.sh} builds. */
@Command(
        name = "regression",
        description = "Benchmark this build and a release in turn. Exits with 1 if every run of a metric is worse than"
                + " every run of the release, and the median by more than the tolerance. Requires an idle machine.")
public final class RegressionCommand extends Benchmark {

    @Option(names = "--release", paramLabel = "FILE", required = true, description = "The bin/braid of the release.")
    private Path release;

    @Option(names = "--rounds", paramLabel = "N", description = "Rounds; fewer cause more false alarms.")
    private int rounds = BenchmarkSize.REGRESSION.get("rounds");

    @Range(min = 0)
    @Option(names = "--tolerance", paramLabel = "PERCENT", description = "Accepted difference of the medians.")
    private double tolerance = 5;

    @Option(names = "--only", paramLabel = "WORKLOAD,...", split = ",", description = "Run only these workloads.")
    private Set<String> only = Set.of();

    @Option(names = "--tiny", description = "Run a smoke test; the results are meaningless.")
    private boolean tiny;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            description = "Keep raw.jsonl in this directory; a later run resumes from it.")
    private Optional<Path> out = Optional.empty();

    @Override
    protected void run() throws IOException, InterruptedException {
        require(
                Files.isRegularFile(release) && Files.isExecutable(release),
                "--release must be an executable file, but is " + release);

        Session session = new Workloads(tiny ? BenchmarkSize.TINY : BenchmarkSize.REGRESSION).regression();
        List<String> names = session.workloads().stream().map(Workload::name).toList();
        require(names.containsAll(only), "--only accepts " + names + ", but is " + only);
        Path directory = out.isPresent() ? out.get() : newDirectory();
        ResultFile raw = new ResultFile(directory.resolve("raw.jsonl"));
        int failed = runner(raw).run(List.of(session), workload -> selected(workload.name()));
        List<ResultLine> lines = Results.read(raw.path());
        List<MetricChange> changes = names.stream()
                .filter(this::selected)
                .flatMap(name -> MetricChange.of(name, lines).stream())
                .toList();
        report(changes);
        if (!check(failed == 0)) {
            log(failed + " measurements failed; see the messages above");
        }
    }

    private boolean selected(String workload) {
        return only.isEmpty() || only.contains(workload);
    }

    private BenchmarkRunner runner(ResultFile raw) throws IOException {
        Path braid = BraidNodes.command();
        BenchmarkRunner.Setup setup = new BenchmarkRunner.Setup(
                Map.of(Workload.BRAID, braid, Workload.RELEASE, release.toAbsolutePath()),
                Optional.empty(),
                tiny,
                tiny ? Duration.ZERO : Duration.ofSeconds(10),
                List.of(Workload.RELEASE, Workload.BRAID),
                rounds);
        return new BenchmarkRunner(setup, raw, new PerfProcess(braid, "1g", err()), this::log);
    }

    private void report(List<MetricChange> changes) {
        Table table = new Table("WORKLOAD", "METRIC", "THIS BUILD", "RELEASE", "RATIO");
        for (MetricChange change : changes) {
            print(new ResultLine(spec.name())
                    .put("case", change.workload())
                    .put("metric", change.field())
                    .put("build", change.build().median())
                    .put("release", change.release().median())
                    .put("ratio", change.ratio())
                    .put("regressed", change.regressed(tolerance)));
            String ratio = String.format(Locale.ROOT, "%.2f", change.ratio())
                    + (check(!change.regressed(tolerance)) ? "" : " regressed");
            table.row(
                    change.workload(),
                    change.field(),
                    change.build().text(),
                    change.release().text(),
                    ratio);
        }
        err().println(table.aligned());
    }
}
