package io.braid.chaos;

import io.braid.perf.measure.SecurityOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Command-line options that select and configure a scenario. */
final class ScenarioOptions {
    static final String CHAOS = "chaos";
    static final String ROLLING = "rolling";
    static final String GROW = "grow";
    static final String DISASTER = "disaster";
    static final String MOVES = "moves";
    static final String STANDBY = "standby";
    static final List<String> ALL = List.of(CHAOS, ROLLING, GROW, DISASTER, MOVES, STANDBY);

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            defaultValue = CHAOS,
            description = "chaos: random faults; rolling: a rolling restart, during which clients must see no errors;"
                    + " grow: adds a fourth broker and balances shards onto it; disaster: destroys all nodes and"
                    + " restores a backup; moves: moves one partition repeatedly while nodes are killed;"
                    + " standby: links a second cluster, kills nodes of both, and promotes it.")
    String scenario;

    @Option(
            names = "--plans",
            paramLabel = "NAME,...",
            description = "Runs these machine failure plans instead of random faults and prints the longest pause of"
                    + " each. Each plan runs on a new cluster for --minutes, and for at least one round. Use 'all'"
                    + " for all plans or 'list' to print the names.")
    String plans;

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description =
                    "rolling, --plans: repeats the run on Apache Kafka from this distribution or directory of jars.")
    Path besideKafka;

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "Runs Apache Kafka from this distribution or directory of jars instead of Braid. Only process"
                    + " and election faults apply.")
    Optional<Path> kafkaHome = Optional.empty();

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT,...",
            description = "rolling: uses a running cluster. Requires --stop-command and --start-command.")
    String bootstrap;

    @Mixin
    SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--stop-command",
            paramLabel = "CMD",
            description = "Command that stops a node and waits for it to exit; {} is replaced by the node number, 1 to"
                    + " --nodes.")
    String stopCommand;

    @Option(
            names = "--start-command",
            paramLabel = "CMD",
            description = "Command that starts a node and waits until it is ready.")
    String startCommand;

    @Option(names = "--fill-seconds", paramLabel = "N", description = "grow: time to write before measuring.")
    int fillSeconds = 60;

    @Option(names = "--calm-seconds", paramLabel = "N", description = "grow: duration of each phase without moves.")
    int calmSeconds = 30;

    @Option(names = "--record-bytes", paramLabel = "N", description = "grow: mean size of most records.")
    int recordBytes = 1_000;

    @Option(
            names = "--copy-rate",
            paramLabel = "BYTES",
            description = "grow: copy rate limit of the new broker, in bytes per second.")
    long copyRate = 20_000_000;

    @Option(names = "--moves", paramLabel = "N", description = "moves: number of moves.")
    int moves = 100;

    @Option(
            names = "--restore-nodes",
            paramLabel = "N",
            description = "disaster: number of nodes in the restored cluster.")
    int restoreNodes = 2;
}
