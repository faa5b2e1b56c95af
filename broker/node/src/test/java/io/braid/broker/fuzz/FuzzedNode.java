package io.braid.broker.fuzz;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfigSources;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/** The target: a node process with a 256 MB heap that listens on 127.0.0.1 and keeps all its files in one directory. */
final class FuzzedNode implements AutoCloseable {
    static final int ID = 1;

    /** The time after which a missing response or a slow start is a finding. It is generous because the machine may be overloaded. */
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Process process;
    private final NodeLog log;
    private final Thread logReader;
    private final String readyLine;

    /** Starts the node on the data in the directory, if there is any, and waits until it is ready. */
    FuzzedNode(Path directory, Findings findings, String... settings) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.matches("(--add-|-Dchronicle|-Dio.netty|-XX:TieredStopAtLevel).*"))
                .forEach(command::add);
        command.addAll(List.of(
                "-Xmx256m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:-OmitStackTraceInFastThrow",
                "-Djava.io.tmpdir=" + directory,
                // With this file, no generated string can cause a DNS query.
                "-Djdk.net.hosts.file=" + Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n"),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                FuzzedNode.class.getName(),
                configure(directory, settings).toString()));
        process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        log = new NodeLog(process.getInputStream(), findings);
        logReader = new Thread(log, "fuzz-node-log");
        logReader.start();
        try {
            readyLine = log.readyLine().get(2 * TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            close();
            throw e;
        }
    }

    /** Writes the node's configuration. Short intervals make compaction, merging and expiry process the fuzzed data during the run. */
    private static Path configure(Path directory, String... overrides) throws IOException {
        return Files.writeString(
                directory.resolve("node.properties"),
                """
                log.dirs=data
                listeners=DIRECT://127.0.0.1:0,GATEWAY://127.0.0.1:0
                listener.security.protocol.map=DIRECT:SASL_PLAINTEXT,GATEWAY:SASL_PLAINTEXT
                listener.name.gateway.gateway=true
                gateway.hold.ms=200
                controller.listener=127.0.0.1:0
                raft.listener=127.0.0.1:0
                inter.broker.listener=127.0.0.1:0
                admin.listener=127.0.0.1:0
                stream.listener=127.0.0.1:0
                stream.long.poll.timeout.ms=20
                authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
                delegation.token.secret.key=key
                delegation.token.expiry.check.interval.ms=2000
                connection.failed.authentication.delay.ms=0
                group.initial.rebalance.delay.ms=0
                group.min.session.timeout.ms=100
                offsets.topic.num.partitions=2
                offsets.retention.check.interval.ms=5000
                transaction.state.log.num.partitions=2
                shards.per.pool=2
                log.segment.bytes=16777216
                log.roll.ms=20000
                log.cleaner.backoff.ms=500
                log.retention.check.interval.ms=2000
                log.rewrite.interval.ms=2000
                log.rewrite.sort.after.ms=5000
                """
                        + User.nodeSettings(directory)
                        + Tokens.nodeSettings(directory) + "\n" + String.join("\n", overrides));
    }

    /** Returns the port of the direct listener (0) or of the gateway listener (1). */
    int kafkaPort(int listener) {
        return port("kafka", listener);
    }

    int httpPort() {
        return port("admin", 0);
    }

    int streamPort() {
        return port("stream", 0);
    }

    int mqttPort() {
        return port("mqtt", 0);
    }

    private int port(String name, int index) {
        String address = readyLine.replaceAll(".* " + name + "=(\\S+) .*", "$1").split(",", -1)[index];
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    static Socket connect(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        socket.setSoLinger(true, 0); // thousands of connections in TIME_WAIT would use up the machine's ports
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    /** Returns one of the measurements of {@link NodeProbe}. */
    long measure(int request) throws IOException, InterruptedException {
        process.getOutputStream().write(request);
        process.getOutputStream().flush();
        return Objects.requireNonNull(log.measurements().poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), log::tail);
    }

    /** Returns the classes that use the most heap, for a failure message. */
    String largestClasses() {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        try (var lines = new ProcessBuilder(jcmd, Long.toString(process.pid()), "GC.class_histogram")
                .start()
                .inputReader(StandardCharsets.UTF_8)) {
            return lines.lines().limit(30).collect(Collectors.joining("\n"));
        } catch (IOException e) {
            return e.toString();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Waits briefly for the process to exit, which distinguishes a dying node from one that rejects a connection. */
    boolean exitsSoon() throws InterruptedException {
        return process.waitFor(1, TimeUnit.SECONDS);
    }

    String lastLogLines() {
        return log.tail();
    }

    /** Kills the node and waits until its whole log has been checked. */
    @Override
    public void close() {
        process.toHandle().destroyForcibly(); // unlike Process.destroyForcibly, this leaves the output open
        process.onExit().join();
        try {
            logReader.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Runs the node in the child process, until it stops or the fuzzer's process ends. */
    public static void main(String[] args) throws Exception {
        long startedMs = System.currentTimeMillis();
        var unused = ProcessHandle.current()
                .parent()
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        BraidNode node =
                BraidNode.start(new NodeConfigSources().file(Path.of(args[0])).parse());
        System.out.println(node.readyLine(startedMs));
        new Thread(new NodeProbe(), "probe").start();
        node.awaitStopped();
        System.exit(1);
    }
}
