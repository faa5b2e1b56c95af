package io.braid.chaos;

import io.braid.chaos.cluster.Machines;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.plan.Plan;
import io.braid.perf.measure.Named;
import io.braid.perf.measure.SecurityOptions;
import io.braid.perf.measure.load.ClientKind;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options that describe a run; a picocli mixin. */
final class RunOptions {
    static final String CHAOS = "chaos";
    static final String ROLLING = "rolling";
    static final String GROW = "grow";
    static final String DISASTER = "disaster";
    static final String MOVES = "moves";
    static final String STANDBY = "standby";
    static final String DISKS = "disks";
    private static final List<String> ALL = List.of(CHAOS, ROLLING, GROW, DISASTER, MOVES, STANDBY, DISKS);

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Seed of the fault schedule (default: a new seed, which is printed).")
    Long seed;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            defaultValue = "1",
            description = "Duration of fault injection; fractions are allowed.")
    double minutes;

    @Option(names = "--nodes", paramLabel = "N", description = "Number of nodes; the first three are also controllers.")
    int nodes = 3;

    @Option(
            names = "--faults",
            paramLabel = "NAME,...",
            description = "Faults to inject. Prefix a name with '-' to exclude it; 'list' prints the names.")
    String faultNames = "all";

    @Option(names = "--partitions", paramLabel = "N", description = "Number of partitions to write to.")
    int partitions = 12;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second.")
    int rate = 600;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Empty directory for node data, node logs and the history; kept after the run (default: a"
                    + " temporary directory, kept only on failure).")
    Path data;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Sets a configuration key on every node. Repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size of each node.")
    String heap = "512m";

    @Option(
            names = "--plant",
            paramLabel = "NAME",
            defaultValue = "none",
            description =
                    "Plants a bug that loses, duplicates or reorders records, to verify that the checker detects it; 'list'"
                            + " prints the names.")
    String plantName;

    @Option(
            names = "--client",
            paramLabel = "kafka|braid",
            description = "Client library: kafka-clients or Braid's native clients.")
    private String clientName = "kafka";

    @Option(names = "--no-transactions", description = "Omits transactions from the load.")
    private boolean noTransactions;

    @Option(
            names = "--no-mix",
            description =
                    "Omits the feature mix: queues, views, rules, retention, compaction, topic deletion and conditional"
                            + " appends.")
    private boolean noMix;

    @Option(names = "--no-store", description = "Runs the feature mix without an object store.")
    private boolean noStore;

    @Option(
            names = "--gateways",
            description = "Connects each client to one gateway, which forwards requests to the leaders.")
    private boolean gateways;

    @Option(
            names = "--scenario",
            paramLabel = "NAME",
            defaultValue = CHAOS,
            description = "chaos: random faults; rolling: a rolling restart, during which clients must see no errors;"
                    + " grow: adds a fourth broker and balances shards onto it; disaster: destroys all nodes and"
                    + " restores a backup; moves: moves one partition repeatedly while nodes are killed;"
                    + " standby: links a second cluster, kills nodes of both, and promotes it; disks: cuts the power"
                    + " of all nodes and corrupts the files of one, which requires root.")
    String scenario;

    @Option(
            names = "--corruptions",
            paramLabel = "N",
            defaultValue = "100",
            description = "disks: the number of flipped bits and truncated files.")
    int corruptions;

    @Option(
            names = "--power-failures",
            paramLabel = "N",
            defaultValue = "20",
            description = "disks: the number of power failures.")
    int powerFailures;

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

    // Set by parse().
    Set<Fault> faults;
    PlantedBug plant;
    ClientKind client;
    Set<Plan> chosenPlans;

    /**
     * Resolves the names in the options, and checks their combination.
     *
     * @throws IllegalArgumentException with the usage error
     */
    void parse() {
        seed = seed == null ? System.currentTimeMillis() % 1_000_000 : seed;
        faults = Fault.parse(faultNames);
        plant = Named.parse("planted bug", plantName, PlantedBug.values());
        client = ClientKind.parse(clientName);
        rejectIf(
                !ALL.contains(scenario),
                "unknown scenario '" + scenario + "'; use chaos, rolling, grow, disaster, moves, standby or disks");
        if (plans != null) {
            chosenPlans = Plan.parse(plans);
            rejectIf(nodes != 3 || !Machines.networkCanBeCut(), "--plans requires Linux and exactly 3 nodes");
        }
        rejectIf(
                bootstrap != null && (stopCommand == null || startCommand == null),
                "--bootstrap requires --stop-command and --start-command");
        rejectIf(
                nodes < 1 || nodes > 9 || minutes <= 0 || partitions < 1 || rate < 3,
                "--nodes must be 1 to 9, --minutes and --partitions must be positive, and --rate must be at least 3");
        rejectIf(isPlanted() && kafkaHome.isPresent(), "--plant cannot be combined with --kafka-home");
        rejectIf(
                !plant.producerSettings.isEmpty() && client != ClientKind.KAFKA,
                "this planted bug is a kafka-clients setting; use --client kafka");
        rejectIf(gateways && !isBraidChaos(), "--gateways cannot be combined with --kafka-home, --plans or --scenario");
        rejectIf(
                scenario.equals(MOVES) && (nodes < 3 || moves < 1 || client != ClientKind.KAFKA),
                "--scenario moves requires --client kafka, at least 3 --nodes and a positive number of --moves");
        rejectIf(
                scenario.equals(DISKS) && (nodes != 3 || corruptions < 0 || powerFailures < 1),
                "--scenario disks requires 3 --nodes, at least 0 --corruptions and at least 1 of --power-failures");
        boolean restricted = noStore || !transactions() || kafkaHome.isPresent() || plans != null || bootstrap != null;
        rejectIf(
                restricted && List.of(DISASTER, MOVES, STANDBY, DISKS).contains(scenario),
                "--scenario " + scenario
                        + " cannot be combined with --no-store, --no-transactions, --plant, --kafka-home,"
                        + " --plans or --bootstrap");
        rejectIf(restoreNodes < 1 || restoreNodes > 9, "--restore-nodes must be 1 to 9, but is " + restoreNodes);
    }

    private static void rejectIf(boolean condition, String message) {
        if (condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Returns the duration of fault injection, excluding startup, recovery and the final read. */
    long lengthMs() {
        return (long) (minutes * 60_000);
    }

    boolean isPlanted() {
        return plant != PlantedBug.NONE;
    }

    boolean transactions() {
        return !noTransactions && !isPlanted();
    }

    /** Returns whether each client connects to one gateway at a time. */
    boolean gateways() {
        return gateways || plant == PlantedBug.SENT_TWICE;
    }

    /** The feature mix needs Braid, and it would distort the pauses that plans and scenarios measure. */
    boolean mix() {
        return isBraidChaos() && (isPlanted() ? plant == PlantedBug.PLAIN_QUEUES : !noMix);
    }

    /** Returns whether the nodes archive their records in an object store. */
    boolean store() {
        return scenario.equals(DISASTER) || scenario.equals(STANDBY) || (mix() && !noStore && !isPlanted());
    }

    private boolean isBraidChaos() {
        return kafkaHome.isEmpty() && plans == null && scenario.equals(CHAOS);
    }

    /** Returns the command line that repeats this run. */
    String replay() {
        String length =
                lengthMs() % 60_000 == 0 ? Long.toString(lengthMs() / 60_000) : Double.toString(lengthMs() / 60_000.0);
        StringBuilder command = new StringBuilder("bin/braid chaos --seed " + seed + " --minutes " + length)
                .append(" --nodes " + nodes)
                .append(isPlanted() ? " --plant " + plant.text() : " --faults " + Fault.text(faults))
                .append(" --partitions " + partitions + " --rate " + rate)
                .append(client == ClientKind.KAFKA ? "" : " --client " + client.text())
                .append(transactions() ? "" : " --no-transactions");
        if (!isPlanted()) {
            command.append(gateways ? " --gateways" : "")
                    .append(mix() || kafkaHome.isPresent() ? "" : " --no-mix")
                    .append(mix() && !store() ? " --no-store" : "");
        }
        kafkaHome.ifPresent(home -> command.append(" --kafka-home " + home));
        settings.forEach((key, value) -> command.append(" --set " + key + "=" + value));
        return command.toString();
    }
}
