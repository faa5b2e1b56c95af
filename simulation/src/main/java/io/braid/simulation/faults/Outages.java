package io.braid.simulation.faults;

import io.braid.image.ShardImage;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import java.util.List;

/** Turns faults into actions, and limits their overlap to the combinations that Braid promises to survive. */
public final class Outages {
    private static final long SETTLE_MS = 200;
    private static final int SETTLE_ATTEMPTS = 25;

    private final Cluster cluster;
    private final World world;

    /** Starts a fault, and returns its repair. */
    public interface Fault {
        SimProcess.Task strike(Machine machine, SeededRandom random) throws Exception;
    }

    public Outages(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
    }

    /** Returns a fault that loses no data, so that it may overlap with the faults of other machines. */
    public Action harmless(String name, int weight, Fault fault) {
        return new Action(name, weight, random -> {
            Machine machine = random.pick(cluster.machines);
            // A second fault is rare, so that the cluster makes progress most of the time.
            if (!cluster.struck.contains(machine) && (cluster.struck.isEmpty() || random.oneIn(3))) {
                cluster.struck.add(machine);
                run(name, fault, machine, random);
                cluster.struck.remove(machine);
            }
        });
    }

    /** Returns a fault that loses data. It strikes alone, and only while all replicas are in sync. */
    public Action destructive(String name, int weight, Fault fault) {
        return new Action(name, weight, random -> {
            if (cluster.struck.containsAll(cluster.machines)) {
                return;
            }
            cluster.struck.addAll(cluster.machines);
            Machine machine = random.pick(cluster.machines);
            if (awaitRedundancy(machine)) {
                run(name, fault, machine, random);
                cluster.awaitServing();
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
        world.tally.count("faults: " + name);
        SimProcess.Task repair = fault.strike(machine, random);
        Thread.sleep(random.between(10, random.oneIn(4) ? 6_000 : 1_500));
        world.log("repair " + machine);
        repair.run();
    }
}
