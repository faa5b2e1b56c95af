package io.braid.chaos;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.chaos.cluster.PartitionMoves;
import io.braid.chaos.cluster.ShardMoves;
import io.braid.chaos.cluster.SharedStore;
import io.braid.chaos.fault.BraidFaults;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.FaultLog;
import io.braid.chaos.fault.Nemesis;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.LoadPlan;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.chaos.mix.Mix;
import io.braid.perf.measure.Brokers;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One chaos run: starts a cluster and clients, injects faults, heals them and performs the final read. Writes a
 * history. Used by one thread.
 */
final class ChaosRun {
    /** Shortens Apache Kafka's group timeouts, which would otherwise outlast the faults. */
    static final Map<String, String> KAFKA_GROUP_SETTINGS = Map.of(
            "offsets.topic.num.partitions", "8",
            "group.initial.rebalance.delay.ms", "500",
            "group.consumer.min.session.timeout.ms", "6000",
            "group.consumer.session.timeout.ms", "6000",
            "group.consumer.min.heartbeat.interval.ms", "1000",
            "group.consumer.heartbeat.interval.ms", "1000");

    static final Duration RECOVERY = Duration.ofMinutes(3);
    private static final int WRITERS = 3;
    private static final int RECORD_BYTES = 150;
    static final int SMALL_DISK_SPARE_MIB = 700;

    private final RunPlan plan;
    private final Consumer<String> log;
    private final Random churn;
    private long nextChurnMs;

    ChaosRun(RunPlan plan, Consumer<String> log) {
        this.plan = plan;
        this.log = log;
        this.churn = new Random(plan.seed() + 1);
    }

    /**
     * Runs to completion.
     *
     * @return the number of injections of each fault
     */
    Map<Fault, Integer> run() throws IOException, InterruptedException {
        Files.createDirectories(plan.directory());
        try (HistoryFile history = new HistoryFile(plan.history());
                LocalCluster cluster = cluster()) {
            Thread hook = new Thread(cluster::close);
            Runtime.getRuntime().addShutdownHook(hook);
            history.note(Op.Note.Kind.RUN, "chaos", plan.replay());
            log.accept("starting " + plan.nodes() + " nodes in " + plan.directory());
            Optional<NodeClocks> clocks = installClocks(cluster);
            cluster.start();
            try (ClusterAdmin admin = new ClusterAdmin(cluster.brokers())) {
                return injectFaults(cluster, admin, clocks, history);
            } finally {
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    /** Returns empty if the run has no clock jumps, or if they are impossible on this machine. */
    private Optional<NodeClocks> installClocks(LocalCluster cluster) throws IOException {
        if (plan.kafkaHome().isPresent() || !wantedFaults().contains(Fault.CLOCK)) {
            return Optional.empty();
        }
        Optional<String> obstacle = NodeClocks.obstacle(plan.directory());
        if (obstacle.isPresent()) {
            log.accept("skipping clock jumps: " + obstacle.get());
            return Optional.empty();
        }
        NodeClocks clocks = new NodeClocks(plan.directory(), cluster.size());
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.appendToEnvironment(node, "BRAID_JVM_OPTS", clocks.jvmOption(node));
        }
        return Optional.of(clocks);
    }

    private Map<Fault, Integer> injectFaults(
            LocalCluster cluster, ClusterAdmin admin, Optional<NodeClocks> clocks, HistoryFile history)
            throws IOException, InterruptedException {
        admin.createTopic(RunPlan.TOPIC, plan.partitions(), plan.replicas(), plan.minInSync());
        FaultLog done = new FaultLog(history, log);
        Optional<BraidMachines> braid =
                Optional.of(cluster).filter(BraidMachines.class::isInstance).map(BraidMachines.class::cast);
        Optional<ShardMoves> moves = braid.map(each -> new ShardMoves(each, plan.replicas()));
        PartitionMoves movable = new PartitionMoves(admin, plan.nodes(), plan.replicas());
        movable.add(RunPlan.TOPIC, plan.partitions());
        Optional<BraidFaults> braidFaults = braid.map(each ->
                new BraidFaults(each, admin, moves.get(), movable, clocks, new SharedStore(plan.directory()), done));
        Nemesis nemesis = new Nemesis(cluster, admin, braidFaults, done);
        try (Load load = new Load(load(plan, cluster), history);
                TransactionalLoad transactions =
                        new TransactionalLoad(plan.client(), clients(cluster), RunPlan.TOPIC, history, plan.seed());
                Mix mix = new Mix(clients(cluster), cluster.gateways(), history)) {
            load.start();
            if (plan.transactions()) {
                for (String topic : transactions.topics()) {
                    admin.createTopic(topic, transactions.partitions(), plan.replicas(), plan.minInSync());
                    movable.add(topic, transactions.partitions());
                }
                transactions.start();
            }
            if (plan.mix()) {
                admin.ignoreTopics(Mix.TRANSIENT_PREFIX);
                Mix.VIEWED_TOPICS.forEach(movable::addViewed);
                Mix.OTHER_TOPICS.forEach(movable::add);
                mix.start(plan.seed(), plan.transactions(), plan.plant().queueSettings());
            }
            if (plan.plant() == PlantedBug.UNCLEAN) {
                new UncleanElection(braid.orElseThrow(), admin, history, log).run(RunPlan.TOPIC);
            } else {
                Set<Fault> faults = supportedFaults(moves, clocks.isPresent());
                Schedule schedule = Schedule.of(plan.seed(), plan.nodes(), plan.lengthMs(), faults);
                nemesis.run(schedule, () -> {
                    recordUnexpectedExits(cluster, history);
                    churn(load, history);
                });
            }
            log.accept("healing all faults and waiting for recovery");
            nemesis.healAll();
            mix.stop(); // Frees the CPU for recovery.
            awaitRecovery(cluster, admin, history);
            if (!admin.awaitReassignments(RECOVERY)) {
                history.note(Op.Note.Kind.STUCK, "chaos", "some partitions are still moving");
            }
            load.stopWriting();
            log.accept("performing the final read");
            load.readAll(RECOVERY);
            if (plan.transactions()) {
                transactions.readAll(RECOVERY);
            }
            if (plan.mix()) {
                mix.readAll(RECOVERY);
            }
            recordUnexpectedExits(cluster, history);
            if (plan.store()) {
                log.accept("the store holds " + new SharedStore(plan.directory()).objects() + " objects");
            }
        }
        return done.done();
    }

    static void awaitRecovery(LocalCluster cluster, ClusterAdmin admin, HistoryFile history)
            throws InterruptedException {
        for (int node = 1; node <= cluster.size(); node++) {
            if (!cluster.awaitReady(node, RECOVERY)) {
                history.note(Op.Note.Kind.STUCK, "chaos", "node " + node + " did not become ready");
            }
        }
        Optional<String> missing = admin.awaitInSync(RECOVERY);
        missing.ifPresent(description -> history.note(Op.Note.Kind.STUCK, "chaos", description));
    }

    /** Records each unexpected node exit as an anomaly. */
    private void recordUnexpectedExits(LocalCluster cluster, HistoryFile history) {
        for (String death : cluster.unexpectedExits()) {
            history.note(Op.Note.Kind.DIED, "chaos", death);
            log.accept(death);
        }
    }

    private void churn(Load load, HistoryFile history) {
        load.replaceBroken();
        if (history.nowMs() >= nextChurnMs) {
            if (nextChurnMs > 0) {
                load.replaceOne();
            }
            nextChurnMs = history.nowMs() + 5_000 + churn.nextInt(15_000);
        }
    }

    private Set<Fault> wantedFaults() {
        return plan.plant() == PlantedBug.NONE ? plan.faults() : plan.plant().faults();
    }

    /** Returns the requested faults that this cluster and machine support. */
    private Set<Fault> supportedFaults(Optional<ShardMoves> moves, boolean clocks)
            throws IOException, InterruptedException {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        for (Fault fault : wantedFaults()) {
            if ((moves.isEmpty() && !fault.isProcessFault())
                    || (fault == Fault.CLOCK && !clocks)
                    || (fault == Fault.STORE && !plan.store())) {
                continue;
            }
            if (fault.isNetworkFault() && !BraidMachines.networkCanBeCut()) {
                log.accept("skipping " + fault.text() + ": cannot determine the owner of a connection on this system");
            } else if (fault == Fault.MOVE && !moves.get().available()) {
                log.accept("skipping move: the command 'shards move' is not available");
            } else {
                faults.add(fault);
            }
        }
        return faults;
    }

    private String clients(LocalCluster cluster) {
        return plan.gateways() ? cluster.gateways() : cluster.bootstrap();
    }

    static LoadPlan load(RunPlan plan, LocalCluster cluster) {
        return new LoadPlan(
                plan.client(),
                plan.gateways() ? Brokers.at(cluster.gateways()) : cluster.brokers(),
                RunPlan.TOPIC,
                plan.partitions(),
                WRITERS,
                plan.rate(),
                RECORD_BYTES,
                2,
                3,
                plan.plant().producerSettings(),
                plan.seed());
    }

    private LocalCluster cluster() throws IOException, InterruptedException {
        return plan.kafkaHome().isPresent()
                ? kafka(plan, plan.kafkaHome().get(), plan.directory())
                : new BraidMachines(setup());
    }

    /**
     * Creates an Apache Kafka cluster of the planned size.
     *
     * @param home a distribution or a directory of jars
     * @param directory the directory for node data and logs
     */
    static LocalCluster kafka(RunPlan plan, Path home, Path directory) throws IOException, InterruptedException {
        return KafkaNodes.cluster(
                new KafkaNodes.Setup(home, directory, plan.nodes(), plan.heap(), KAFKA_GROUP_SETTINGS));
    }

    private BraidMachines.Setup setup() throws IOException {
        boolean cuttable = BraidMachines.networkCanBeCut()
                && (plan.plant() != PlantedBug.NONE || plan.faults().stream().anyMatch(Fault::isNetworkFault));
        boolean smallDisk = plan.plant() == PlantedBug.NONE && plan.faults().contains(Fault.DISK);
        long writtenMib = (plan.lengthMs() * plan.rate() * RECORD_BYTES * 2 / 1000) >> 20;
        BraidMachines.Network network = cuttable ? BraidMachines.Network.NODES : BraidMachines.Network.NOTHING;
        return setup(plan, network, smallDisk ? Math.toIntExact(writtenMib * 2 + SMALL_DISK_SPARE_MIB) : 0);
    }

    /**
     * Returns a setup with few shards and small segments, so that even a short run puts many partitions in each shard,
     * rolls segments, writes checkpoints and evicts partitions.
     */
    static BraidMachines.Setup setup(RunPlan plan, BraidMachines.Network cuttable, int smallDiskMib)
            throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        settings.put("default.replication.factor", Integer.toString(plan.replicas()));
        settings.put("min.insync.replicas", Integer.toString(plan.minInSync()));
        settings.put("shards.per.pool", "8");
        settings.put("log.segment.bytes", Integer.toString(8 << 20));
        settings.put("log.checkpoint.bytes", Integer.toString(1 << 20));
        settings.put("state.cache.bytes", Integer.toString(64 << 10));
        settings.put("log.min.free.bytes", Integer.toString(32 << 20));
        settings.put("offsets.topic.num.partitions", "8");
        settings.put("transaction.state.log.num.partitions", "8");
        settings.put("group.initial.rebalance.delay.ms", "500");
        settings.put("group.consumer.session.timeout.ms", "6000");
        settings.put("group.consumer.heartbeat.interval.ms", "1000");
        if (plan.mix()) {
            settings.putAll(Mix.NODE_SETTINGS);
        }
        if (plan.store()) {
            settings.putAll(new SharedStore(plan.directory()).create());
        }
        settings.putAll(plan.settings());
        BraidMachines.Gateways gateways =
                plan.gateways() || plan.mix() ? BraidMachines.Gateways.SOUND : BraidMachines.Gateways.NONE;
        return new BraidMachines.Setup(
                plan.braid(),
                plan.directory(),
                plan.nodes(),
                plan.heap(),
                cuttable,
                smallDiskMib,
                plan.plant() == PlantedBug.SENT_TWICE ? BraidMachines.Gateways.FAULTY : gateways,
                settings);
    }
}
