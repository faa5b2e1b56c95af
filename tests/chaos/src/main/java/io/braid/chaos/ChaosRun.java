package io.braid.chaos;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.PartitionMoves;
import io.braid.chaos.cluster.ShardMoves;
import io.braid.chaos.cluster.SharedStore;
import io.braid.chaos.fault.BraidFaults;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.Nemesis;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.chaos.mix.Mix;
import io.braid.perf.measure.Brokers;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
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
final class ChaosRun extends ScenarioRun {
    /** Shortens Apache Kafka's group timeouts, which would otherwise outlast the faults. */
    static final Map<String, String> KAFKA_GROUP_SETTINGS = Map.of(
            "offsets.topic.num.partitions", "8",
            "group.initial.rebalance.delay.ms", "500",
            "group.consumer.min.session.timeout.ms", "6000",
            "group.consumer.session.timeout.ms", "6000",
            "group.consumer.min.heartbeat.interval.ms", "1000",
            "group.consumer.heartbeat.interval.ms", "1000");

    static final int SMALL_DISK_SPARE_MIB = 700;

    private final Random churn;
    private long nextChurnMs;

    ChaosRun(RunPlan plan, Consumer<String> log) throws IOException {
        super("nemesis", plan, log);
        this.churn = new Random(plan.seed() + 1);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        LocalCluster cluster =
                own(plan.kafkaHome().isPresent() ? KafkaNodes.cluster(kafkaSetup(plan)) : new BraidMachines(setup()));
        history.note(Op.Note.Kind.RUN, "chaos", plan.replay());
        Optional<NodeClocks> clocks = installClocks(cluster);
        startNodes();
        Brokers gateways = Brokers.at(cluster.gateways());
        Clients clients = new Clients(
                plan.gateways() ? gateways : cluster.brokers(),
                history,
                plan.plant().producerSettings());
        PartitionMoves movable = new PartitionMoves(admin, plan.nodes(), plan.replicas());
        movable.add(RunPlan.TOPIC, plan.partitions());
        Load load = startLoad(plan.load(RunPlan.TOPIC, RECORD_BYTES, 3), clients);
        Optional<TransactionalLoad> transactions =
                plan.transactions() ? Optional.of(transactions(clients)) : Optional.empty();
        if (transactions.isPresent()) {
            TransactionalLoad.TOPICS.forEach(topic -> movable.add(topic, TransactionalLoad.PARTITIONS));
            transactions.get().start();
        }
        Optional<Mix> mix = plan.mix() ? Optional.of(startMix(clients.brokers(), gateways, movable)) : Optional.empty();

        injectFaults(cluster, clocks, movable, load);
        mix.ifPresent(Mix::stop); // Frees the CPU for recovery.
        awaitRecovery();
        if (!admin.awaitReassignments(RECOVERY)) {
            faults.stuck("some partitions are still moving");
        }

        log.accept("performing the final read");
        load.readAll(RECOVERY);
        transactions.ifPresent(each -> each.readAll(RECOVERY));
        if (mix.isPresent()) {
            mix.get().readAll(RECOVERY);
        }
        if (plan.store()) {
            log.accept("the store holds " + new SharedStore(plan.directory()).objects() + " objects");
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

    private Mix startMix(Brokers brokers, Brokers gateways, PartitionMoves movable) throws InterruptedException {
        Mix mix = new Mix(brokers, gateways, history, plan.seed());
        onClose(mix::close);
        admin.ignoreTopics(Mix.TRANSIENT_PREFIX);
        Mix.VIEWED_TOPICS.forEach(movable::addViewed);
        Mix.OTHER_TOPICS.forEach(movable::add);
        mix.start(plan.transactions(), plan.plant().queueSettings());
        return mix;
    }

    private void injectFaults(LocalCluster cluster, Optional<NodeClocks> clocks, PartitionMoves movable, Load load)
            throws IOException, InterruptedException {
        Optional<BraidMachines> braid =
                Optional.of(cluster).filter(BraidMachines.class::isInstance).map(BraidMachines.class::cast);
        Optional<ShardMoves> moves = braid.map(each -> new ShardMoves(each, plan.replicas()));
        Optional<BraidFaults> braidFaults = braid.map(each ->
                new BraidFaults(each, admin, moves.get(), movable, clocks, new SharedStore(plan.directory()), faults));
        Nemesis nemesis = new Nemesis(cluster, admin, braidFaults, faults);
        if (plan.plant() == PlantedBug.UNCLEAN) {
            new UncleanElection(braid.orElseThrow(), admin, faults).run(RunPlan.TOPIC);
        } else {
            Set<Fault> supported = supportedFaults(moves, clocks.isPresent());
            nemesis.run(Schedule.of(plan.seed(), plan.nodes(), plan.lengthMs(), supported), () -> {
                recordExits();
                churn(load);
            });
        }
        log.accept("healing all faults and waiting for recovery");
        nemesis.healAll();
    }

    private void churn(Load load) {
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
        Set<Fault> supported = EnumSet.noneOf(Fault.class);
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
                supported.add(fault);
            }
        }
        return supported;
    }

    /** Returns a Braid cluster that supports only process faults. */
    static BraidMachines plainCluster(RunPlan plan) throws IOException, InterruptedException {
        return new BraidMachines(setup(plan, BraidMachines.Network.NOTHING, 0));
    }

    static KafkaNodes.Setup kafkaSetup(RunPlan plan) {
        return new KafkaNodes.Setup(
                plan.kafkaHome().orElseThrow(), plan.directory(), plan.nodes(), plan.heap(), KAFKA_GROUP_SETTINGS);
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
