package io.braid.simulation.faults;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.net.Host;
import java.util.List;
import java.util.function.BiPredicate;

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
    private static final long SESSION_TIMEOUT_MS = 3_000;

    private final Cluster cluster;
    private final World world;

    public MachineFaults(Cluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
    }

    @Override
    public List<Action> actions() {
        Outages outages = new Outages(cluster);
        return List.of(
                outages.harmless("kill", 20, (machine, random) -> {
                    machine.kill();
                    return machine::start;
                }),
                outages.harmless("restart", 10, (machine, random) -> {
                    machine.stop();
                    return machine::start;
                }),
                outages.harmless("pause", 8, (machine, random) -> {
                    machine.process().pause();
                    return machine.process()::resume;
                }),
                outages.harmless(
                        "isolate",
                        5,
                        (machine, random) -> cut((from, to) -> from == machine.host || to == machine.host)),
                outages.harmless("cut one direction", 4, (machine, random) -> {
                    boolean inbound = random.oneIn(2);
                    return cut((from, to) -> (inbound ? to : from) == machine.host);
                }),
                outages.harmless("cut a link", 8, (machine, random) -> {
                    Host other = random.pick(cluster.machines).host;
                    return cut((from, to) -> from == machine.host && to == other);
                }),
                outages.harmless("partition", 15, this::partition),
                outages.harmless("delay packets", 8, (machine, random) -> {
                    machine.host.delay(random.between(1_000, 300_000));
                    return () -> machine.host.delay(0);
                }),
                outages.harmless("starve threads", 8, (machine, random) -> {
                    machine.process().starve(random.pick(THREADS), random.between(1_000, 500_000));
                    return () -> machine.process().starve("", 0);
                }),
                outages.destructive("power loss", 10, this::losePower),
                outages.destructive("volume loses its cache", 10, this::loseCache),
                new Action("force a Raft election", 6, random -> cluster.quorum.forceElection()),
                new Action("reset connections", 10, random -> random.pick(cluster.machines)
                        .host
                        .resetConnections(1 + random.below(4))));
    }

    private SimProcess.Task cut(BiPredicate<Host, Host> dropped) {
        return world.network.cut(dropped)::run;
    }

    /** Separates a node from its peers until they replace it. Clients still reach it, so its logs diverge. */
    private SimProcess.Task partition(Machine machine, SeededRandom random) throws InterruptedException {
        List<Host> peers = cluster.machines.stream().map(peer -> peer.host).toList();
        SimProcess.Task reconnect = cut((from, to) ->
                (from == machine.host && peers.contains(to)) || (to == machine.host && peers.contains(from)));
        Thread.sleep(SESSION_TIMEOUT_MS);
        return () -> {
            if (random.oneIn(4)) {
                machine.stop();
            } else if (random.oneIn(3)) {
                machine.kill();
            }
            reconnect.run();
            machine.start();
        };
    }

    private SimProcess.Task losePower(Machine machine, SeededRandom random) {
        boolean everywhere = "group".equals(cluster.settings.get("flush")) && random.oneIn(2);
        List<Machine> dark = everywhere ? cluster.machines : List.of(machine);
        if (!random.oneIn(3)) {
            // A silent connection stalls a client for 30 s, which doubles the length of the run.
            dark.forEach(each -> each.host.resetConnections(1));
        }
        dark.forEach(Machine::losePower);
        return () -> dark.forEach(Machine::start);
    }

    /** Remounts a volume without a reboot, and restarts its node before it is fenced. Other killed nodes lose nothing. */
    private SimProcess.Task loseCache(Machine machine, SeededRandom random) throws InterruptedException {
        if (random.oneIn(3)) {
            cluster.machines.forEach(Machine::kill);
        }
        machine.kill();
        machine.disk.loseCache(random.pick(List.of(0, 30)));
        machine.start();
        if (random.oneIn(3)) {
            // The node may die after its recovery has found the loss, but before it has left the ISR.
            Thread.sleep(random.between(1, 30));
            machine.kill();
            machine.start();
        }
        return () -> cluster.machines.forEach(Machine::start);
    }

    @Override
    public void heal() throws Exception {
        cluster.awaitServing();
    }
}
