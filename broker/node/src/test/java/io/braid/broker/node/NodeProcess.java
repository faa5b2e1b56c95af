package io.braid.broker.node;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A node in a separate process, which a test can kill. */
public final class NodeProcess implements AutoCloseable {
    private static ClassArchive classes; // guarded by the class

    private final Process process;
    private final long readyMs;
    private final String readyLine;
    private volatile boolean paused;

    private NodeProcess(Process process, long readyMs, String readyLine) {
        this.process = process;
        this.readyMs = readyMs;
        this.readyLine = readyLine;
    }

    /** Starts a node with this JVM's class path and waits until it is ready. */
    public static NodeProcess start(Path data, String... settings) throws IOException {
        return startWithHeap("512m", data, settings);
    }

    /** Starts a node with the given heap size and the same amount of direct memory. */
    public static NodeProcess startWithHeap(String heap, Path data, String... settings) throws IOException {
        return start(List.of("-Xmx" + heap), ProcessBuilder.Redirect.INHERIT, data, settings);
    }

    /** Starts a node with the given JVM options and log destination. */
    public static NodeProcess start(List<String> options, ProcessBuilder.Redirect log, Path data, String... settings)
            throws IOException {
        List<String> arguments = new ArrayList<>();
        new TreeMap<>(TestNode.config(data, settings)).forEach((key, value) -> arguments.add(key + "=" + value));
        long started = System.nanoTime();
        Process process =
                java(options, NodeProcess.class, arguments).redirectError(log).start();
        BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        String line;
        while ((line = out.readLine()) != null) {
            if (line.startsWith("braid ready ")) {
                Thread drain = new Thread(() -> out.lines().forEach(l -> {}));
                drain.setDaemon(true);
                drain.start();
                return new NodeProcess(process, (System.nanoTime() - started) / 1_000_000, line);
            }
        }
        throw new IOException("the node exited before it was ready");
    }

    /** Returns the command that runs a main class with this JVM's class path. */
    public static synchronized ProcessBuilder java(List<String> options, Class<?> program, List<String> arguments) {
        if (classes == null) {
            classes = ClassArchive.open();
        }
        List<String> command = javaCommand();
        command.addAll(options);
        command.addAll(classes.options());
        command.add(program.getName());
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    static List<String> javaCommand() {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xlog:disable",
                "-Xlog:all=error:stderr",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1"));
        if (Runtime.version().feature() < 22) { // as in bin/braid
            command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:GCLockerRetryAllocationCount=1000"));
        }
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(a -> a.startsWith("--add-") || a.startsWith("-Dchronicle") || a.startsWith("-Dio.netty"))
                .forEach(command::add);
        return command;
    }

    /** Milliseconds from the start of the process to its ready line. */
    public long readyMs() {
        return readyMs;
    }

    /** Returns the port of a node with one Kafka listener. */
    public int port() {
        return Integer.parseInt(readyLine.replaceAll(".* kafka=[^ ]*:(\\d+) .*", "$1"));
    }

    /** Returns the host and port of the HTTP interface. */
    public String adminAddress() {
        return readyLine.replaceAll(".* admin=([^ ]*) .*", "$1");
    }

    /** Returns the host and port of {@code stream.listener}. */
    public String streamAddress() {
        return readyLine.replaceAll(".* stream=([^ ]*) .*", "$1");
    }

    public int mqttPort() {
        return Integer.parseInt(readyLine.replaceAll(".* mqtt=[^ ]*:(\\d+) .*", "$1"));
    }

    /** Sends SIGKILL and waits until the process has exited. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Sends SIGSTOP. The node stops responding, but its connections stay open. */
    public void pause() throws IOException, InterruptedException {
        paused = true;
        signal("STOP");
    }

    /** Sends SIGCONT. */
    public void resume() throws IOException, InterruptedException {
        signal("CONT");
        paused = false;
    }

    boolean isPaused() {
        return paused;
    }

    private void signal(String name) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .inheritIO()
                .start();
        if (kill.waitFor() != 0) {
            throw new IOException("kill -" + name + " failed");
        }
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM and waits until the process has exited. */
    @Override
    public void close() {
        process.destroy();
        try {
            process.waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the node in the child process. Each argument is a setting in the form key=value. */
    public static void main(String[] args) throws Exception {
        long started = System.currentTimeMillis();
        Map<String, String> texts = new TreeMap<>();
        for (String arg : args) {
            texts.put(arg.substring(0, arg.indexOf('=')), arg.substring(arg.indexOf('=') + 1));
        }
        BraidNode node = BraidNode.start(NodeConfig.parse(texts));
        Runtime.getRuntime().addShutdownHook(new Thread(node::close));
        System.out.println(node.readyLine(started));
        System.out.flush();
        node.awaitStopped();
    }
}
