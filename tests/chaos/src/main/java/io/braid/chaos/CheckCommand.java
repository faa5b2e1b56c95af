package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.check.Checker;
import io.braid.chaos.check.Rollback;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.PerfCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code braid chaos check FILE}: checks a saved history. */
@Command(name = "check", description = "Checks a saved history. Exits with 0 if it is valid, otherwise with 1.")
final class CheckCommand extends PerfCommand {

    @Parameters(paramLabel = "FILE", description = "The history.jsonl file of a run.")
    private Path file;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Override
    public Integer call() throws IOException {
        CheckReport report = check(file);
        Map<String, Object> about = Map.of("history", file.toString());
        out().println(json ? ReportText.json(report, Map.of(), about) : ReportText.of(report, Map.of()));
        out().flush();
        return report.valid() ? 0 : 1;
    }

    static CheckReport check(Path file) throws IOException {
        Checker checker = new Checker();
        HistoryFile.forEach(file, new Rollback(HistoryFile.events(file, Op.RESTORE), checker));
        return checker.finish();
    }
}
