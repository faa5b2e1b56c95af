package io.braid.chaos;

import io.braid.chaos.check.CheckReport;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.FaultLog;
import io.braid.chaos.fault.Nemesis;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.LoadPlan;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.perf.measure.Brokers;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The part that all scenarios share: it owns the cluster, its clients and the history, and checks that history at the
 * end. A scenario adds its faults and measurements. Used once, by one thread.
 */
abstract class ScenarioRun {
    static final Duration RECOVERY = Duration.ofMinutes(3);
    static final int RECORD_BYTES = 150;
    static final String TOPIC = "chaos";

    final RunPlan plan;
    final RunOptions options;
    final Consumer<String> log;
    final HistoryFile history;
    final FaultLog faults;

    /** The parameters and measurements to report, by name. */
    final Map<String, Object> about = new LinkedHashMap<>();

    private final String process;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final List<LocalCluster> clusters = new ArrayList<>();
    private LocalCluster nodes;
    private Brokers brokers;
    ClusterAdmin admin;
    Load load;
    TransactionalLoad transactions;

    /** @param process the name of the scenario in the history */
    ScenarioRun(String process, RunPlan plan) throws IOException {
        this.process = process;
        this.plan = plan;
        options = plan.options();
        log = plan.log();
        Files.createDirectories(plan.directory());
        history = new HistoryFile(plan.history());
        faults = new FaultLog(history, process, log);
    }

    /** Starts a cluster and clients, injects the faults, and performs the final read. */
    abstract void execute() throws IOException, InterruptedException;

    CheckReport run() throws IOException, InterruptedException {
        try (history) {
            try {
                execute();
                recordExits();
                for (LocalCluster cluster : clusters) {
                    recordInternalErrors(cluster);
                }
            } finally {
                closeCluster();
            }
        }
        return CheckCommand.check(plan.history());
    }

    /** Takes ownership of a cluster that has not started yet. */
    final <C extends LocalCluster> C own(C cluster) {
        nodes = cluster;
        clusters.add(cluster);
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        onClose(() -> Runtime.getRuntime().removeShutdownHook(hook));
        onClose(cluster::close);
        return cluster;
    }

    /** Starts all nodes, and connects to them. */
    final void startNodes() throws IOException {
        log.accept("starting " + nodes.size() + " nodes in " + plan.directory());
        nodes.start();
        connect(nodes.brokers());
    }

    /** Directs later calls to another running cluster of this scenario. */
    final void select(LocalCluster cluster) {
        nodes = cluster;
        admin.close();
        connect(nodes.brokers());
    }

    final void connect(Brokers to) {
        brokers = to;
        admin = new ClusterAdmin(brokers);
        onClose(admin::close);
    }

    final void onClose(Runnable closer) {
        closers.push(closer);
    }

    /** Closes the clients and then the cluster, even if one of them fails to close. */
    final void closeCluster() {
        if (!closers.isEmpty()) {
            try {
                closers.pop().run();
            } finally {
                closeCluster();
            }
        }
    }

    /** Returns clients with safe settings that connect to the brokers. */
    final Clients clients() {
        return new Clients(brokers, history, Map.of());
    }

    /** Creates a topic, and starts the {@link #load} on it. */
    final void startLoad(String topic, int recordBytes, int membersPerGroup, Clients clients) {
        admin.createTopic(topic, options.partitions, plan.replicas(), plan.minInSync());
        var wanted = new LoadPlan(
                options.client, topic, options.partitions, options.rate, recordBytes, membersPerGroup, options.seed);
        load = new Load(wanted, clients);
        onClose(load::close);
        load.start();
    }

    /** Creates the {@link #transactions} and their topics. The caller must start them. */
    final void createTransactions(Clients clients) {
        for (String topic : TransactionalLoad.TOPICS) {
            admin.createTopic(topic, TransactionalLoad.PARTITIONS, plan.replicas(), plan.minInSync());
        }
        transactions = new TransactionalLoad(options.client, clients, options.seed);
        onClose(transactions::close);
    }

    /** Starts the successors of both closed loads on the selected cluster. */
    final void resumeLoads() {
        load = load.successor(clients());
        onClose(load::close);
        transactions = transactions.successor(clients(), options.seed);
        onClose(transactions::close);
        load.start();
        transactions.start();
    }

    /** Records and prints the command line that repeats this scenario. */
    final void noteReplay(String scenarioOptions) {
        String replay = options.replay() + " --scenario " + scenarioOptions;
        about.put("replay", replay);
        history.note(Op.Note.Kind.RUN, "chaos", replay);
        log.accept("replay: " + replay);
    }

    /** Injects those of the plan's faults that affect processes. */
    final void injectProcessFaults(BraidMachines cluster, long seed, long lengthMs)
            throws IOException, InterruptedException {
        Set<Fault> chosen =
                options.faults.stream().filter(Fault::isProcessFault).collect(Collectors.toSet());
        new Nemesis(cluster, admin, Optional.empty(), new FaultLog(history, "nemesis", log))
                .run(Schedule.of(seed, plan.nodes(), lengthMs, chosen), this::recordExits);
    }

    final void awaitReady(int node) {
        if (!nodes.awaitReady(node, RECOVERY)) {
            faults.stuck("node " + node + " did not become ready");
        }
    }

    /** Waits until all nodes are ready and all replicas are in sync. */
    final void awaitRecovery() {
        nodes.setup().ids().forEach(this::awaitReady);
        admin.awaitInSync(RECOVERY).ifPresent(faults::stuck);
    }

    private void recordInternalErrors(LocalCluster cluster) throws IOException {
        if (cluster instanceof BraidMachines braid) {
            for (int node = 1; node <= braid.size(); node++) {
                for (String line : InternalErrors.in(braid.log(node))) {
                    history.note(Op.Note.Kind.INTERNAL_ERROR, "node " + node, line);
                }
            }
        }
    }

    /** Records each unexpected node exit as an anomaly. */
    final void recordExits() {
        clusters.stream().flatMap(cluster -> cluster.unexpectedExits().stream()).forEach(exit -> {
            history.note(Op.Note.Kind.DIED, process, exit);
            log.accept(exit);
        });
    }
}
