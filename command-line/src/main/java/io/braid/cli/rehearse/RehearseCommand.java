package io.braid.cli.rehearse;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.value.ConfigException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.ExitCode;
import io.braid.cli.node.NodeLauncher;
import io.braid.log.disk.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntBiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Exercises a node and its clients in a temporary directory, so that {@code bin/braid} can archive the classes they
 * load (-XX:DumpLoadedClassList). Runs a single node, then a replicated cluster of three, in which one node restarts
 * and regains leadership. That last step matters because clients of a shard wait while a new leader loads classes.
 */
@Command(
        name = "rehearse",
        description = "Run a short workload that loads the classes of a node and its clients.",
        hidden = true)
public final class RehearseCommand extends ConsoleCommand {

    private static final Pattern KAFKA_ADDRESS = Pattern.compile(" kafka=([^ ,]+)");
    private static final Pattern ADMIN_ADDRESS = Pattern.compile(" admin=([^ ]+)");
    private static final String TOPIC = "rehearsal";
    private static final String LOADED_TOPIC = "loaded";
    private static final List<List<String>> COMMANDS = List.of(
            List.of("--help"),
            List.of("version"),
            List.of("topics", "create", TOPIC, "--partitions", "2"),
            List.of("produce", TOPIC),
            List.of("produce", TOPIC, "--compression", "lz4", "--key-separator", "e"),
            List.of("produce", "made-when-asked-for"),
            List.of("consume", TOPIC, "--from-beginning", "--exit-at-end"),
            List.of("consume", TOPIC, "--from-beginning", "--exit-at-end", "--json"),
            List.of("topics", "list"),
            List.of("groups", "list"),
            List.of("topics", "describe", TOPIC),
            List.of("topics", "alter", TOPIC, "--config", "retention.ms=1000"),
            List.of("topics", "delete", TOPIC));

    /** The schemas of the rehearsed records, by the extension of their file. */
    private static final Map<String, String> SCHEMAS = Map.of(
            "proto", "syntax = 'proto3'; message M { string text = 1; }",
            "avsc", "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"text\",\"type\":\"string\"}]}",
            "json", "{\"$schema\":\"http://json-schema.org/draft-07/schema#\",\"type\":\"object\"}");

    private static final List<List<String>> COMMANDS_AFTER_RESTART = List.of(
            List.of("shards", "elect", "--all"),
            List.of("produce", TOPIC),
            List.of("consume", TOPIC, "--from-beginning", "--exit-at-end"));

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Option(
            names = "--load",
            paramLabel = "ROUNDS",
            description = "Also put the nodes under load, with 12 MB per round.")
    private int loadRounds;

    private final NodeLauncher launcher;
    private final ToIntBiFunction<Console, String[]> commandLine;

    /** Creates the command; {@code commandLine} runs another {@code braid} command and returns its exit code. */
    public RehearseCommand(NodeLauncher launcher, ToIntBiFunction<Console, String[]> commandLine) {
        this.commandLine = commandLine;
        this.launcher = launcher;
    }

    @Override
    protected void run() throws IOException, ConfigException {
        Path directory = Files.createTempDirectory("braid-rehearsal");
        try {
            rehearseAlone(directory.resolve("alone"));
            rehearseCluster(directory.resolve("cluster"));
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private void rehearseAlone(Path directory) throws IOException, ConfigException {
        NodeConfig config = NodeConfig.parse(Map.of(
                "log.dirs", directory.toString(),
                "listeners", "PLAINTEXT://127.0.0.1:0",
                "controller.listener", "127.0.0.1:0",
                "raft.listener", "127.0.0.1:0",
                "admin.listener", "127.0.0.1:0"));
        try (NodeLauncher.Running node = launcher.start(config)) {
            String ready = node.readyLine(0);
            Matcher address = KAFKA_ADDRESS.matcher(ready);
            if (address.find()) {
                COMMANDS.forEach(command -> run(command, address.group(1)));
                if (loadRounds == 0) { // A node loads all classes of an AOT cache, even if it uses no schema.
                    rehearseSchemas(directory, address.group(1));
                }
                load(address.group(1), loadRounds);
            }
            Matcher admin = ADMIN_ADDRESS.matcher(ready);
            if (admin.find()) {
                new RehearsedHttp(admin.group(1)).run(loadRounds);
            }
        }
    }

    private void rehearseSchemas(Path directory, String bootstrap) throws IOException {
        for (Map.Entry<String, String> schema : SCHEMAS.entrySet()) {
            String topic = schema.getKey();
            Path file = Files.writeString(directory.resolveSibling("schema." + topic), schema.getValue());
            run(List.of("schemas", "register", topic + "-value", file.toString()), bootstrap);
            run(List.of("produce", topic, "--value-schema", "latest"), bootstrap);
            run(List.of("consume", topic, "--from-beginning", "--exit-at-end", "--decode"), bootstrap);
        }
    }

    private void rehearseCluster(Path directory) throws IOException, ConfigException {
        try (RehearsedCluster cluster = RehearsedCluster.start(launcher, directory)) {
            String bootstrap = cluster.bootstrap();
            run(List.of("topics", "create", TOPIC, "--partitions", "12"), bootstrap);
            run(List.of("produce", TOPIC), bootstrap);
            for (String protocol : List.of("classic", "consumer")) {
                readInGroup(bootstrap, protocol);
            }
            load(bootstrap, loadRounds / 2); // Only replication is new here.
            cluster.restart(1);
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (run(List.of("brokers", "restart-check", "2"), bootstrap) != ExitCode.DONE
                    && System.nanoTime() < deadlineNs) {
                Thread.onSpinWait();
            }
            COMMANDS_AFTER_RESTART.forEach(command -> run(command, bootstrap));
        }
    }

    private void load(String bootstrap, int rounds) {
        if (rounds > 0) {
            run(List.of("topics", "create", LOADED_TOPIC, "--partitions", "16"), bootstrap);
            console.line("load records=" + new RehearsedLoad(bootstrap, LOADED_TOPIC, rounds).run());
        }
    }

    private static void readInGroup(String bootstrap, String protocol) {
        Map<String, Object> config = Map.of(
                "bootstrap.servers", bootstrap,
                "group.id", protocol,
                "group.protocol", protocol,
                "auto.offset.reset", "earliest");
        ByteArrayDeserializer bytes = new ByteArrayDeserializer();
        try (KafkaConsumer<byte[], byte[]> consumer = new KafkaConsumer<>(config, bytes, bytes)) {
            consumer.subscribe(List.of(TOPIC));
            long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
            while (consumer.poll(Duration.ofMillis(100)).isEmpty() && System.nanoTime() < deadlineNs) {
                Thread.onSpinWait();
            }
            consumer.commitSync();
        }
    }

    private int run(List<String> command, String bootstrap) {
        byte[] input = "{\"text\":\"one line\"}\n{\"text\":\"another line\"}\n".getBytes(StandardCharsets.UTF_8);
        PrintStream errors = console.err();
        Console scratch = new Console(new ByteArrayInputStream(input), OutputStream.nullOutputStream(), errors);
        Stream<String> tail =
                command.size() < 2 || command.contains("--help") ? Stream.empty() : Stream.of("--bootstrap", bootstrap);
        return commandLine.applyAsInt(
                scratch, Stream.concat(command.stream(), tail).toArray(String[]::new));
    }
}
