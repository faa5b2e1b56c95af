package io.braid.perf.nodes;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.ResultLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Runs {@code braid perf} in a separate process, so that workloads do not share JIT profiles. Stateless; blocks. */
public final class PerfProcess {
    private static final Duration LIMIT = Duration.ofMinutes(40);

    private final Path braid;
    private final String heap;
    private final PrintWriter progress;

    /**
     * @param heap the heap size of the process
     * @param progress receives the standard error of the process
     */
    public PerfProcess(Path braid, String heap, PrintWriter progress) {
        this.braid = braid;
        this.heap = heap;
        this.progress = progress;
    }

    /**
     * The outcome of a run.
     *
     * @param lines the result lines
     * @param problem the error, or an empty string on success
     */
    public record Outcome(List<Map<String, Object>> lines, String problem) {}

    /** Runs a command to completion, killing it after 40 minutes. */
    public Outcome run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(braid.toString(), "perf"));
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().put("BRAID_BUILD", "off");
        builder.environment().put("BRAID_HEAP", heap);
        builder.environment()
                .merge("BRAID_JVM_OPTS", " -XX:+ExitOnOutOfMemoryError -XX:+DisplayVMOutputToStderr", String::concat);
        builder.environment().remove("BRAID_CLIENT_CONFIG"); // That file configures another cluster.
        Process process = builder.start();
        Thread hook = new Thread(process::destroy);
        Runtime.getRuntime().addShutdownHook(hook);

        try {
            process.getOutputStream().close();
            AtomicReference<String> last = new AtomicReference<>("nothing");
            List<Map<String, Object>> lines = new ArrayList<>();
            Driver readers = new Driver();
            readers.start(
                    "tool-results",
                    () -> forEachLine(process.getInputStream(), line -> {
                        if (line.startsWith("{")) {
                            lines.add(ResultLine.parse(line));
                        }
                    }));
            readers.start(
                    "tool-errors",
                    () -> forEachLine(process.getErrorStream(), line -> {
                        last.set(line);
                        progress.println("  " + line);
                        progress.flush();
                    }));
            if (!process.waitFor(LIMIT.toMinutes(), TimeUnit.MINUTES)) {
                process.toHandle().destroyForcibly(); // Leaves the streams open for their readers.
            }
            int status = process.waitFor();
            readers.finish();
            return new Outcome(
                    lines, status == 0 ? "" : "the command exited with status " + status + "; last output: " + last);
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
            process.destroyForcibly();
        }
    }

    private static void forEachLine(InputStream stream, Consumer<String> action) throws IOException {
        try (BufferedReader in = new BufferedReader(new InputStreamReader(stream, StandardCharsets.UTF_8))) {
            in.lines().forEach(action);
        }
    }
}
