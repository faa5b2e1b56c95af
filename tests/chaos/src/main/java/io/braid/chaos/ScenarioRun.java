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
import io.braid.perf.nodes.NodeCluster;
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

    final RunPlan plan;
    final Consumer<String> log;
    final HistoryFile history;
    final FaultLog faults;

    /** The parameters and measurements to report, by name. */
    final Map<String, Object> about = new LinkedHashMap<>();

    private final String process;
    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final List<NodeCluster> clusters = new ArrayList<>();
    private NodeCluster nodes;
    ClusterAdmin admin;

    /** @param process the name of the scenario in the history */
    ScenarioRun(String process, RunPlan plan, Consumer<String> log) throws IOException {
        this.process = process;
        this.plan = plan;
        this.log = log;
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
                for (NodeCluster cluster : clusters) {
                    recordInternalErrors(cluster);
                }
            } finally {
                closeCluster();
            }
        }
        return CheckCommand.check(plan.history());
    }

    /** Takes ownership of a cluster that has not started yet. */
    final <C extends NodeCluster> C own(C cluster) {
        nodes = cluster;
        clusters.add(cluster);
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        onClose(() -> Runtime.getRuntime().removeShutdownHook(hook));
        onClose(cluster::close);
        return cluster;
    }

    /** Starts all nodes, and connects to them. */
    final void startNodes() throws IOException, InterruptedException {
        log.accept("starting " + nodes.size() + " nodes in " + plan.directory());
        nodes.start();
        connect();
    }

    /** Directs later calls to another running cluster of this scenario. */
    final void select(NodeCluster cluster) {
        nodes = cluster;
        admin.close();
        connect();
    }

    final void connect() {
        admin = new ClusterAdmin(nodes.brokers());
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
        return new Clients(nodes.brokers(), history, Map.of());
    }

    /** Creates the topic of a load, and starts its clients. */
    final Load startLoad(LoadPlan wanted, Clients clients) throws InterruptedException {
        admin.createTopic(wanted.topic(), wanted.partitions(), plan.replicas(), plan.minInSync());
        Load load = new Load(wanted, clients);
        onClose(load::close);
        load.start();
        return load;
    }

    /** Creates the topics of the transactional load, which the caller must start. */
    final TransactionalLoad transactions(Clients clients) throws InterruptedException {
        for (String topic : TransactionalLoad.TOPICS) {
            admin.createTopic(topic, TransactionalLoad.PARTITIONS, plan.replicas(), plan.minInSync());
        }
        TransactionalLoad load = new TransactionalLoad(plan.client(), clients, plan.seed());
        onClose(load::close);
        return load;
    }

    /** Injects those of the plan's faults that affect processes. */
    final void injectProcessFaults(BraidMachines cluster, long seed, long lengthMs)
            throws IOException, InterruptedException {
        Set<Fault> chosen = plan.faults().stream().filter(Fault::isProcessFault).collect(Collectors.toSet());
        new Nemesis(cluster, admin, Optional.empty(), new FaultLog(history, "nemesis", log))
                .run(Schedule.of(seed, plan.nodes(), lengthMs, chosen), this::recordExits);
    }

    final void awaitReady(int node) throws InterruptedException {
        if (!nodes.awaitReady(node, RECOVERY)) {
            faults.stuck("node " + node + " did not become ready");
        }
    }

    /** Waits until all nodes are ready and all replicas are in sync. */
    final void awaitRecovery() throws InterruptedException {
        for (int node = 1; node <= nodes.size(); node++) {
            awaitReady(node);
        }
        admin.awaitInSync(RECOVERY).ifPresent(faults::stuck);
    }

    private void recordInternalErrors(NodeCluster cluster) throws IOException {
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
        for (String exit : clusters.stream()
                .flatMap(cluster -> cluster.unexpectedExits().stream())
                .toList()) {
            history.note(Op.Note.Kind.DIED, process, exit);
            log.accept(exit);
        }
    }
}
