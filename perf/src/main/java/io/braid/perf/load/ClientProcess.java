package io.braid.perf.load;

import io.braid.perf.measure.Commands;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/**
 * Runs background clients in a separate process at the lowest priority, because in production they would run on other
 * machines. The process prints one line when it is ready, then one line per request. Owned by one thread.
 */
final class ClientProcess implements AutoCloseable {
    private static final String READY = "ready";

    /**
     * A shell script that runs a command at the lowest priority. With sched_autogroup_enabled, Linux divides CPU time
     * among sessions first, so a nice value has no effect relative to a broker in another session. The script therefore
     * starts a new session and lowers that session's priority too.
     */
    private static final String IN_BACKGROUND =
            """
            if command -v setsid >/dev/null && [ -r /proc/self/autogroup ]; then
              read -r _ _ ours </proc/self/autogroup
              lowest=$((ours > 0 ? 19 : ours + 19))
              exec setsid sh -c 'echo "$0" 2>/dev/null >/proc/self/autogroup; exec nice -n 19 "$@"' "$lowest" "$@"
            fi
            exec nice -n 19 "$@"
            """;

    private final Process process;
    private final BufferedReader output;

    private ClientProcess(Process process) {
        this.process = process;
        this.output = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
    }

    /**
     * Starts the process and waits until it is ready.
     *
     * @param arguments the arguments of {@code braid perf}
     * @throws IOException if the process fails to start
     */
    static ClientProcess start(List<String> arguments) throws IOException {
        List<String> line = new ArrayList<>(List.of("sh", "-c", IN_BACKGROUND, "background", Commands.JAVA, "-Xmx1g"));
        line.addAll(List.of("-cp", System.getProperty("java.class.path"), "io.braid.perf.Main"));
        line.addAll(arguments);
        Process process = new ProcessBuilder(line)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        // Ctrl-C does not reach another session.
        Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
        ClientProcess other = new ClientProcess(process);
        if (!READY.equals(other.output.readLine())) {
            other.close();
            throw new IOException("the background clients failed to start");
        }
        return other;
    }

    /**
     * Requests the next line from the process; the line is empty if it has exited. Only one request may be in flight.
     */
    CompletableFuture<String> requestLine() throws IOException {
        OutputStream in = process.getOutputStream();
        in.write('\n');
        in.flush();
        return CompletableFuture.supplyAsync(() -> {
            try {
                String line = output.readLine();
                return line == null ? "" : line;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }

    /** Signals readiness, and responds to each request until the parent closes the pipe. Called in the child process. */
    static void serve(Callable<?> response) throws Exception {
        System.out.println(READY);
        while (System.in.read() >= 0) {
            System.out.println(response.call());
        }
    }
}
