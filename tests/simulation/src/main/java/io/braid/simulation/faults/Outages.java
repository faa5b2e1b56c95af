package io.braid.simulation.faults;

import io.braid.image.placement.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.util.List;

/** Turns faults into actions. The seed decides how many machines they may affect at the same time. */
public final class Outages extends Actor {
    private static final long SETTLE_MS = 200;
    private static final int SETTLE_ATTEMPTS = 25;

    private final int maxStruck;

    /** Starts a fault, and returns its repair. A fault that destroys data must report that to {@link Cluster#copies}. */
    public interface Fault {
        SimProcess.Task strike(Machine machine, SeededRandom random) throws Exception;
    }

    public Outages(Cluster cluster) {
        super(cluster);
        maxStruck = world.random("overlap").pick(List.of(1, 2, 2, 3));
    }

    /** Returns a fault that strikes in any state of the cluster. It waits briefly if too many machines have one. */
    public Action overlapping(String name, int weight, Fault fault) {
        return new Action(name, weight, random -> {
            for (int attempt = 0; attempt < SETTLE_ATTEMPTS; attempt++) {
                List<Machine> spared = cluster.machines.stream()
                        .filter(machine -> !cluster.struck.contains(machine))
                        .toList();
                if (!spared.isEmpty() && cluster.struck.size() < maxStruck) {
                    Machine machine = random.pick(spared);
                    cluster.struck.add(machine);
                    run(name, fault, machine, random);
                    cluster.struck.remove(machine);
                    return;
                }
                Thread.sleep(SETTLE_MS);
            }
            world.tally.count("faults omitted");
        });
    }

    /**
     * Returns a fault that strikes a node that has stopped after the others. That node was probably the last member of its ISRs, and may
     * have committed entries alone.
     */
    Action lastToStop(String name, int weight, Fault fault) {
        return overlapping(name, weight, (machine, random) -> {
            List<Machine> others = reserveOthers(cluster);
            for (Machine other : others) {
                other.stop();
            }
            Thread.sleep(random.between(0, 1_000));
            machine.stop();
            SimProcess.Task repair = fault.strike(machine, random);
            others.forEach(Machine::start);
            others.forEach(cluster.struck::remove);
            return repair;
        });
    }

    /** Reserves and returns all machines without a fault. */
    static List<Machine> reserveOthers(Cluster cluster) {
        List<Machine> others = cluster.machines.stream()
                .filter(other -> !cluster.struck.contains(other))
                .toList();
        cluster.struck.addAll(others);
        return others;
    }

    /** Returns a fault that an operator directs step by step. It strikes alone, and only while all replicas are in sync. */
    public Action exclusive(String name, int weight, Fault fault) {
        return new Action(name, weight, random -> {
            if (cluster.struck.containsAll(cluster.machines)) {
                world.tally.count("faults omitted");
                return;
            }
            cluster.struck.addAll(cluster.machines);
            Machine machine = random.pick(cluster.machines);
            if (awaitRedundancy(machine)) {
                cluster.directed = true;
                run(name, fault, machine, random);
                cluster.directed = false;
                cluster.awaitServing();
            } else {
                world.tally.count("faults omitted");
            }
            cluster.machines.forEach(cluster.struck::remove);
        });
    }

    /** Also waits for stable leaders, because a follower in the ISR may diverge until it has reached a new leader. */
    private boolean awaitRedundancy(Machine machine) throws InterruptedException {
        List<ShardImage> before = null;
        for (int attempt = 0; attempt < SETTLE_ATTEMPTS; attempt++) {
            List<ShardImage> shards = List.copyOf(cluster.image().shards());
            boolean healthy = cluster.struck.size() == cluster.machines.size()
                    && cluster.machines.stream().allMatch(Machine::isServing)
                    && shards.stream()
                            .allMatch(shard -> shard.isr().containsAll(shard.replicas())
                                    && !shard.isr().equals(List.of(machine.id)));
            if (healthy && shards.equals(before)) {
                return true;
            }
            before = healthy ? shards : null;
            Thread.sleep(SETTLE_MS);
        }
        return false;
    }

    private void run(String name, Fault fault, Machine machine, SeededRandom random) throws Exception {
        world.log(name + " " + machine);
        world.duringFault(name, () -> {
            SimProcess.Task repair = fault.strike(machine, random);
            Thread.sleep(random.between(10, random.oneIn(20) ? 12_000 : random.oneIn(5) ? 5_000 : 1_200));
            world.log("repair " + machine);
            repair.run();
        });
    }

    /** Starts a node whose disk has lost entries. It may die after its recovery has found the loss, but before it has left the ISR. */
    static void recover(Machine machine, SeededRandom random, int diesOneIn) throws InterruptedException {
        machine.start();
        if (random.oneIn(diesOneIn)) {
            Thread.sleep(random.between(1, 30));
            machine.restart();
        }
    }
}
