package io.braid.perf.nodes;

import io.braid.perf.measure.Commands;
import io.braid.perf.measure.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The command, log file and current process of one node. Any thread may call {@link #pid}, {@link #runs} and
 * {@link #takeUnexpectedExits}.
 */
final class NodeProcess {
    private static final long MAX_READ_BYTES = 16 << 20;

    private final List<String> command;
    private final Map<String, String> environment;
    private final Path log;
    private final String readyText;
    private final List<Integer> unexpectedExits = new ArrayList<>();
    private volatile Process process;
    private long logSeen;
    private boolean ready;
    private boolean paused;
    private volatile boolean wanted;

    /** Creates a stopped node that counts as ready once it has printed {@code readyText}. */
    NodeProcess(List<String> command, Map<String, String> environment, Path log, String readyText) {
        this.command = List.copyOf(command);
        this.environment = new HashMap<>(environment);
        this.log = log;
        this.readyText = readyText;
    }

    /** Appends a word to an environment variable, for all later starts. */
    void appendToEnvironment(String name, String word) {
        String inherited = System.getenv().getOrDefault(name, "");
        environment.put(name, environment.getOrDefault(name, inherited) + " " + word);
    }

    /** Starts the process with additional arguments, unless it is running. */
    void launch(List<String> more) throws IOException {
        if (runs()) {
            return;
        }
        recordUnexpectedExit();
        ProcessBuilder builder = new ProcessBuilder(Commands.words(command, more));
        builder.environment().putAll(environment);
        logSeen = Files.exists(log) ? Files.size(log) : 0;
        ready = false;
        process = builder.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
        process.getOutputStream().close();
        paused = false;
        wanted = true;
    }

    List<String> command() {
        return command;
    }

    boolean runs() {
        return process != null && process.isAlive();
    }

    boolean paused() {
        return runs() && paused;
    }

    /** Returns the status of each unexpected exit since the last call, even if a kill or a restart followed it. */
    synchronized List<Integer> takeUnexpectedExits() {
        recordUnexpectedExit();
        List<Integer> statuses = List.copyOf(unexpectedExits);
        unexpectedExits.clear();
        return statuses;
    }

    private synchronized void recordUnexpectedExit() {
        if (wanted && !process.isAlive()) {
            wanted = false;
            unexpectedExits.add(process.exitValue());
        }
    }

    /** Returns the pid, or -1 if the node is not running. */
    long pid() {
        return runs() ? process.pid() : -1;
    }

    int exitStatus() {
        return process == null || process.isAlive() ? -1 : process.exitValue();
    }

    void kill() {
        if (process != null) {
            unwanted();
            process.destroyForcibly().onExit().join();
        }
    }

    /**
     * Sends SIGTERM, then SIGKILL after the timeout.
     *
     * @return whether the process exited before the timeout
     */
    boolean terminate(Duration timeout) throws IOException, InterruptedException {
        if (process == null) {
            return true;
        }
        unwanted();
        resume();
        process.destroy();
        boolean ended = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        kill();
        return ended;
    }

    void pause() throws IOException, InterruptedException {
        if (runs() && !paused) {
            signal("STOP");
            paused = true;
        }
    }

    void resume() throws IOException, InterruptedException {
        if (paused()) {
            signal("CONT");
            paused = false;
        }
    }

    boolean awaitReady(Duration timeout) {
        return Wait.until(timeout, 20, () -> !runs() || ready()) && runs();
    }

    /** Searches new output for the ready text. Reads overlap, because the text may span two of them. */
    private boolean ready() {
        if (ready) {
            return true;
        }
        try (FileChannel file = FileChannel.open(log)) {
            ByteBuffer added = ByteBuffer.allocate((int) Math.min(MAX_READ_BYTES, file.size() - logSeen));
            while (added.hasRemaining() && file.read(added, logSeen + added.position()) >= 0) {
                // Read until the buffer is full.
            }
            String text = new String(added.array(), 0, added.position(), StandardCharsets.ISO_8859_1);
            ready = text.contains(readyText);
            logSeen += Math.max(0, added.position() - readyText.length());
            return ready;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void unwanted() {
        recordUnexpectedExit();
        wanted = false;
    }

    private void signal(String name) throws IOException, InterruptedException {
        Commands.run(Duration.ofSeconds(10), "kill", "-" + name, process.pid());
    }
}
