package io.braid.simulation.faults;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.net.Host;
import java.util.ArrayList;
import java.util.List;

/** Faults that a cluster must survive without losing a record. Each ends by itself. */
public final class MachineFaults implements Workload {
    private static final List<String> THREADS = List.of(
            "braid-shard",
            "braid-image",
            "braid-state-reader",
            "braid-reader",
            "braid-log-background",
            "braid-network",
            "braid-flush");

    private final Cluster cluster;
    private final World world;
    private final List<Machine> struck = new ArrayList<>();

    /** Starts a fault, and returns its repair. */
    private interface Fault {
        Runnable strike(Machine machine, SeededRandom random) throws Exception;
    }

    public MachineFaults(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
    }

    @Override
    public List<Action> actions() {
        return List.of(
                fault("kill", 20, (machine, random) -> {
                    machine.kill();
                    return machine::start;
                }),
                fault("restart", 10, (machine, random) -> {
                    machine.stop();
                    return machine::start;
                }),
                fault("pause", 10, (machine, random) -> {
                    machine.process().pause();
                    return machine.process()::resume;
                }),
                fault(
                        "isolate",
                        10,
                        (machine, random) ->
                                world.network.cut((from, to) -> from == machine.host || to == machine.host)),
                fault("cut a link", 10, (machine, random) -> {
                    Host other = random.pick(cluster.machines).host;
                    return world.network.cut((from, to) -> from == machine.host && to == other);
                }),
                fault("delay packets", 10, (machine, random) -> {
                    machine.host.delay(random.between(1_000, 300_000));
                    return () -> machine.host.delay(0);
                }),
                fault("starve threads", 10, (machine, random) -> {
                    machine.process().starve(random.pick(THREADS), random.between(1_000, 500_000));
                    return () -> machine.process().starve("", 0);
                }),
                new Action("reset connections", 10, random -> random.pick(cluster.machines)
                        .host
                        .resetConnections(1 + random.below(4))));
    }

    private Action fault(String name, int weight, Fault fault) {
        return new Action(name, weight, random -> {
            Machine machine = random.pick(cluster.machines);
            // A second fault is rare, so that the cluster makes progress most of the time.
            if (!struck.contains(machine) && (struck.isEmpty() || random.oneIn(4))) {
                struck.add(machine);
                world.log(name + " " + machine);
                Runnable repair = fault.strike(machine, random);
                Thread.sleep(random.between(10, random.oneIn(3) ? 8_000 : 1_500));
                world.log("repair " + machine);
                repair.run();
                struck.remove(machine);
            }
        });
    }

    @Override
    public void heal() throws Exception {
        cluster.awaitServing();
    }
}
