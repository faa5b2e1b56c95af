package io.braid.perf.report;

import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.Results;
import io.braid.perf.plot.BarPlot;
import io.braid.perf.plot.Plot;
import io.braid.perf.plot.PlotFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code braid perf report}: renders result lines as a report. */
@Command(
        name = "report",
        description = "Generate a report with tables and charts (SVG and PNG) from the result lines of a comparison.")
public final class ReportCommand extends PerfCommand {

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "Result files written by perf/compare.sh.")
    private List<Path> files;

    @Option(
            names = "--out",
            paramLabel = "DIR",
            required = true,
            description = "Directory for README.md and the charts; created if missing.")
    private Path out;

    @Option(
            names = "--page",
            paramLabel = "FILE",
            description = "Also write the report to this file, with links to the charts in --out.")
    private Optional<Path> page = Optional.empty();

    @Override
    public Integer call() throws IOException {
        List<Result> results = new ArrayList<>();
        for (Path file : files) {
            Results.read(file).forEach(line -> results.add(new Result(line.fields())));
        }
        if (results.stream().noneMatch(Result::isMeasurement)) {
            log("no measurements in " + names(files));
            return 1;
        }
        Files.createDirectories(out);
        Map<String, String> pictures = new LinkedHashMap<>();
        Charts drawn = new Charts(results);
        for (Plot plot : drawn.lines()) {
            PlotFiles.write(plot, out);
            pictures.put(plot.name(), plot.title());
        }
        for (BarPlot plot : drawn.bars()) {
            PlotFiles.write(plot, out);
            pictures.put(plot.name(), plot.title());
        }
        Files.writeString(out.resolve("README.md"), new Report(results, pictures, "").text());
        if (page.isPresent()) {
            Path from = page.get().toAbsolutePath().getParent();
            String link = from.relativize(out.toAbsolutePath()).toString().replace('\\', '/') + "/";
            Files.writeString(page.get(), new Report(results, pictures, link).text());
        }
        out().println(out.resolve("README.md"));
        return 0;
    }

    private static String names(List<Path> files) {
        return files.stream()
                .map(file -> "`" + file.getFileName() + "`")
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
