package io.braid.chaos;

import io.braid.chaos.clock.NodeClocks;
import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.cluster.Machines;
import io.braid.chaos.cluster.PartitionMoves;
import io.braid.chaos.cluster.SharedStore;
import io.braid.chaos.fault.BraidFaults;
import io.braid.chaos.fault.Fault;
import io.braid.chaos.fault.Nemesis;
import io.braid.chaos.fault.Schedule;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Clients;
import io.braid.chaos.load.TransactionalLoad;
import io.braid.chaos.mix.Mix;
import io.braid.perf.measure.Brokers;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * One chaos run: starts a cluster and clients, injects faults, heals them and performs the final read. Writes a
 * history. Used by one thread.
 */
final class ChaosRun extends ScenarioRun {

    static final int SMALL_DISK_SPARE_MIB = 700;

    /** The faults that the options or the planted bug request, without those that this run cannot inject. */
    private final Set<Fault> wanted = EnumSet.noneOf(Fault.class);

    private final Random churn;
    private long nextChurnMs;

    ChaosRun(RunPlan plan) throws IOException {
        super("nemesis", plan);
        churn = new Random(options.seed + 1);
        wanted.addAll(options.isPlanted() ? options.plant.faults : options.faults);
        wanted.removeIf(fault ->
                plan.kafkaHome().isPresent() ? !fault.isProcessFault() : fault == Fault.STORE && !options.store());
    }

    @Override
    void execute() throws IOException, InterruptedException {
        LocalCluster cluster = own(plan.kafkaHome().isPresent() ? plan.plainCluster() : braidCluster());
        history.note(Op.Note.Kind.RUN, "chaos", options.replay());
        Optional<NodeClocks> clocks = installClocks(cluster);
        startNodes();
        Brokers gateways = Brokers.at(cluster.ports().addresses(cluster.setup().ids(), Ports.GATEWAY));
        Brokers entry = options.gateways() ? gateways : cluster.brokers();
        Clients clients = new Clients(entry, history, options.plant.producerSettings);
        PartitionMoves movable = new PartitionMoves(admin, plan.nodes(), plan.replicas());
        movable.add(TOPIC, options.partitions);
        startLoad(TOPIC, RECORD_BYTES, 3, clients);
        if (options.transactions()) {
            createTransactions(clients);
            TransactionalLoad.TOPICS.forEach(topic -> movable.add(topic, TransactionalLoad.PARTITIONS));
            transactions.start();
        }
        Optional<Mix> mix = options.mix() ? Optional.of(startMix(entry, gateways, movable)) : Optional.empty();
        injectFaults(cluster, clocks, movable);
        mix.ifPresent(Mix::stop); // Frees the CPU for recovery.
        awaitRecovery();
        if (!admin.awaitReassignments(RECOVERY)) {
            faults.stuck("some partitions are still moving");
        }
        log.accept("performing the final read");
        load.readAll(RECOVERY);
        if (options.transactions()) {
            transactions.readAll(RECOVERY);
        }
        mix.ifPresent(each -> each.readAll(RECOVERY));
        if (options.store()) {
            log.accept("the store holds " + new SharedStore(plan.directory()).objects() + " objects");
        }
    }

    private BraidMachines braidCluster() throws IOException {
        boolean cuts = options.isPlanted() || wanted.stream().anyMatch(Fault::isNetworkFault);
        long writtenMib = (options.lengthMs() * options.rate * RECORD_BYTES * 2 / 1000) >> 20;
        return plan.braid(
                cuts && Machines.networkCanBeCut() ? BraidMachines.Network.NODES : BraidMachines.Network.NOTHING,
                wanted.contains(Fault.DISK) ? Math.toIntExact(writtenMib * 2 + SMALL_DISK_SPARE_MIB) : 0);
    }

    /** Returns empty if the run has no clock jumps, or if they are impossible on this machine. */
    private Optional<NodeClocks> installClocks(LocalCluster cluster) throws IOException {
        Optional<String> obstacle = NodeClocks.obstacle(plan.directory());
        if (obstacle.isPresent() && wanted.remove(Fault.CLOCK)) {
            log.accept("skipping clock jumps: " + obstacle.get());
        }
        if (!wanted.contains(Fault.CLOCK)) {
            return Optional.empty();
        }
        NodeClocks clocks = new NodeClocks(plan.directory(), cluster.size());
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.appendToEnvironment(node, "BRAID_JVM_OPTS", clocks.jvmOption(node));
        }
        return Optional.of(clocks);
    }

    private Mix startMix(Brokers brokers, Brokers gateways, PartitionMoves movable) {
        Mix mix = new Mix(brokers, gateways, history, options.seed);
        onClose(mix::close);
        admin.ignoreTopics(Mix.TRANSIENT_PREFIX);
        Mix.VIEWED_TOPICS.forEach(movable::addViewed);
        Mix.OTHER_TOPICS.forEach(movable::add);
        mix.start(options.transactions(), options.plant.queueSettings());
        return mix;
    }

    private void injectFaults(LocalCluster cluster, Optional<NodeClocks> clocks, PartitionMoves movable)
            throws IOException, InterruptedException {
        Optional<BraidFaults> braidFaults = cluster instanceof BraidMachines braid
                ? Optional.of(new BraidFaults(braid, admin, movable, clocks, faults))
                : Optional.empty();
        Nemesis nemesis = new Nemesis(cluster, admin, braidFaults, faults);
        for (Fault fault : List.copyOf(wanted)) {
            if (fault.isNetworkFault() && !Machines.networkCanBeCut()) {
                log.accept("skipping " + fault.text() + ": cannot determine the owner of a connection on this system");
                wanted.remove(fault);
            }
        }
        if (options.plant == PlantedBug.UNCLEAN) {
            new UncleanElection((BraidMachines) cluster, admin, faults).run(TOPIC);
        } else {
            nemesis.run(Schedule.of(options.seed, plan.nodes(), options.lengthMs(), wanted), this::betweenFaults);
        }
        log.accept("healing all faults and waiting for recovery");
        nemesis.healAll();
    }

    private void betweenFaults() {
        recordExits();
        load.replaceBroken();
        if (history.nowMs() >= nextChurnMs) {
            if (nextChurnMs > 0) {
                load.replaceOne();
            }
            nextChurnMs = history.nowMs() + 5_000 + churn.nextInt(15_000);
        }
    }
}
