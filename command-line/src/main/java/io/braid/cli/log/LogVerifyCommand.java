package io.braid.cli.log;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.log.disk.CheckedProperties;
import io.braid.log.inspect.InspectedObject;
import io.braid.log.inspect.InspectedSegment;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "verify",
        description = "Read the logs in full, verify all checksums, and check that segments, indexes and"
                + " checkpoints are consistent. Prints one line per problem, and exits with 1 if there are any.",
        sortOptions = false)
final class LogVerifyCommand implements Callable<Integer> {

    @Mixin
    private LogOptions options = new LogOptions();

    private final Console console;
    private long shards;
    private long segments;
    private long entries;
    private long objects;
    private long bytes;
    private long problems;

    LogVerifyCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        List<Path> directories = options.shards();
        options.locked(() -> {
            Optional<Path> data = options.dataDirectory();
            if (data.isPresent()) {
                checkProperties(data.get().resolve("directory.properties"));
                checkProperties(data.get().resolve("meta.properties"));
            }
            for (Path directory : directories) {
                shards++;
                LogInspection.inspect(directory, new CountingVisitor());
            }
        });
        printTotals();
        return problems == 0 ? ExitCode.DONE : ExitCode.FAILED;
    }

    private void checkProperties(Path file) throws IOException {
        if (Files.exists(file) && CheckedProperties.read(file).isEmpty()) {
            print(new LogProblem(file, 0, "damaged"));
        }
    }

    private void print(LogProblem problem) {
        problems++;
        if (!options.json()) {
            console.line(problem.toString());
            return;
        }
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("kind", "problem");
        line.put("file", problem.file().toString());
        line.put("position", problem.position());
        line.put("what", problem.what());
        console.line(Json.of(line));
    }

    private void printTotals() {
        if (!options.json()) {
            console.line((problems == 0 ? "good: " : problems + " problems in ") + shards + " shards, " + segments
                    + " segments, " + entries + " entries, " + bytes + " bytes"
                    + (objects == 0 ? "" : ", " + objects + " object indexes"));
            return;
        }
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("kind", "totals");
        line.put("problems", problems);
        line.put("shards", shards);
        line.put("segments", segments);
        line.put("entries", entries);
        line.put("bytes", bytes);
        if (objects > 0) {
            line.put("objectIndexes", objects);
        }
        console.line(Json.of(line));
    }

    /** Counts segments and prints problems. */
    private final class CountingVisitor implements LogVisitor {
        @Override
        public void onSegment(InspectedSegment segment) {
            segments++;
            entries += segment.entries();
            bytes += segment.fileBytes();
        }

        @Override
        public void onObject(InspectedObject object) {
            objects++;
        }

        @Override
        public void onProblem(LogProblem problem) {
            print(problem);
        }
    }
}
