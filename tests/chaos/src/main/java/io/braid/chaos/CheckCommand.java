package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.check.Checker;
import io.braid.chaos.check.Rollback;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code braid chaos check FILE}: checks a saved history. */
@Command(
        name = "check",
        mixinStandardHelpOptions = true,
        description = "Checks a saved history. Exits with 0 if it is valid, otherwise with 1.")
final class CheckCommand implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = "The history.jsonl file of a run.")
    private Path file;

    @Option(names = "--json", description = "Prints one JSON object.")
    private boolean json;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        CheckReport report = check(file);
        out.println(
                json
                        ? ReportText.json(report, Map.of(), Map.of("history", file.toString()))
                        : ReportText.of(report, Map.of()));
        out.flush();
        return report.valid() ? 0 : 1;
    }

    static CheckReport check(Path file) throws IOException {
        Checker checker = new Checker();
        HistoryFile.forEach(file, new Rollback(HistoryFile.events(file, Op.RESTORE), checker));
        return checker.finish();
    }
}
