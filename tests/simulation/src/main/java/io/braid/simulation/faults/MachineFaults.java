package io.braid.simulation.faults;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.net.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/** Faults of processes, the network and the power supply. Each ends by itself. */
public final class MachineFaults extends Actor implements Workload {
    private static final List<String> THREADS = List.of(
            "braid-shard",
            "braid-image",
            "braid-state-reader",
            "braid-reader",
            "braid-log-background",
            "braid-network",
            "braid-flush");
    private static final long SESSION_TIMEOUT_MS = 3_000;

    public MachineFaults(Cluster cluster) {
        super(cluster);
    }

    @Override
    public List<Action> actions() {
        Outages outages = new Outages(cluster);
        return List.of(
                outages.overlapping("kill", 20, (machine, random) -> {
                    machine.kill();
                    return machine::start;
                }),
                outages.overlapping("restart", 10, (machine, random) -> {
                    machine.stop();
                    return machine::start;
                }),
                outages.overlapping("pause", 8, (machine, random) -> {
                    machine.process().pause();
                    return machine.process()::resume;
                }),
                outages.overlapping(
                        "isolate",
                        5,
                        (machine, random) -> cut((from, to) -> from == machine.host || to == machine.host)),
                outages.overlapping("cut one direction", 4, (machine, random) -> {
                    boolean inbound = random.oneIn(2);
                    return cut((from, to) -> (inbound ? to : from) == machine.host);
                }),
                outages.overlapping("cut a link", 8, (machine, random) -> {
                    Host other = random.pick(cluster.machines).host;
                    return cut((from, to) -> from == machine.host && to == other);
                }),
                outages.overlapping("cut a leader from its followers", 5, (machine, random) -> {
                    Runnable repair = cluster.cutReplication(machine, !random.oneIn(3));
                    Thread.sleep(SESSION_TIMEOUT_MS);
                    return repair::run;
                }),
                outages.overlapping("partition", 15, this::partition),
                outages.overlapping("delay packets", 8, (machine, random) -> {
                    machine.host.delay(random.between(1_000, 300_000));
                    return () -> machine.host.delay(0);
                }),
                outages.overlapping("starve threads", 8, (machine, random) -> {
                    machine.process().starve(random.pick(THREADS), random.between(1_000, 500_000));
                    return () -> machine.process().starve("", 0);
                }),
                outages.overlapping("power loss", 10, this::losePower),
                outages.overlapping("volume loses its cache", 10, this::loseCache),
                outages.overlapping("power loss during a change", 10, MachineFaults::losePowerDuringChange),
                outages.overlapping("power loss during a catch-up", 6, this::losePowerDuringCatchUp),
                new Action("power failure of the cluster", 5, this::cutAllPower),
                new Action("silent name server", 4, this::silenceNames),
                new Action("force a Raft election", 6, random -> {
                    world.onFault("force a Raft election");
                    cluster.quorum.forceElection();
                }),
                new Action("reset connections", 10, random -> {
                    world.onFault("reset connections");
                    random.pick(cluster.machines).host.resetConnections(1 + random.below(4));
                }));
    }

    private SimProcess.Task cut(BiPredicate<Host, Host> dropped) {
        return world.network.cut(dropped)::run;
    }

    /** Separates a node from its peers until they replace it. Clients still reach it, so its logs diverge. */
    private SimProcess.Task partition(Machine machine, SeededRandom random) throws InterruptedException {
        Runnable reconnect = cluster.isolate(machine);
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

    /** Nodes must reconnect with the addresses that they know. */
    private void silenceNames(SeededRandom random) throws Exception {
        if (cluster.settings.containsKey("advertised.inter.broker.listener")) {
            world.duringFault("silent name server", () -> {
                Runnable repair = world.network.silenceNames();
                random.pick(cluster.machines).host.resetConnections(1);
                Thread.sleep(random.between(100, 4_000));
                repair.run();
            });
        }
    }

    private SimProcess.Task losePower(Machine machine, SeededRandom random) {
        return cutPower(List.of(machine), machine, random);
    }

    /** Also strikes the machines that have other faults, unless an operator directs those. */
    private void cutAllPower(SeededRandom random) throws Exception {
        if (cluster.directed) {
            world.tally.count("faults omitted");
            return;
        }
        world.duringFault("power failure of the cluster", () -> {
            List<Machine> running =
                    cluster.machines.stream().filter(Machine::isAlive).toList();
            List<Machine> reserved = Outages.reserveOthers(cluster);
            cutPower(cluster.machines, random);
            Thread.sleep(random.between(10, 1_200));
            for (Machine machine : running) {
                machine.start();
                Thread.sleep(random.oneIn(3) ? random.between(1, 2_000) : 0);
            }
            reserved.forEach(cluster.struck::remove);
        });
    }

    /** Returns the machine and, on request, all machines without a fault, which it reserves. */
    private List<Machine> withOthers(Machine machine, boolean others) {
        List<Machine> victims = new ArrayList<>(List.of(machine));
        if (others) {
            victims.addAll(Outages.reserveOthers(cluster));
        }
        return victims;
    }

    private SimProcess.Task cutPower(List<Machine> victims, Machine first, SeededRandom random) {
        cutPower(victims, random);
        return () -> restart(victims, first);
    }

    private static void cutPower(List<Machine> victims, SeededRandom random) {
        if (!random.oneIn(3)) {
            // A silent connection stalls a client for 30 s, which doubles the length of the run.
            victims.forEach(each -> each.host.resetConnections(1));
        }
        victims.forEach(Machine::losePower);
    }

    private void restart(List<Machine> victims, Machine first) {
        victims.forEach(Machine::start);
        victims.stream().filter(other -> other != first).forEach(cluster.struck::remove);
    }

    /** Strikes between two changes of the files of a node that is running, shutting down or recovering. */
    private static SimProcess.Task losePowerDuringChange(Machine machine, SeededRandom random) throws Exception {
        machine.onKilledDuringChange = () -> {
            machine.host.resetConnections(1);
            machine.losePower();
        };
        SimProcess.Task repair = DiskFaults.killDuringChange(machine, random);
        return () -> {
            machine.onKilledDuringChange = () -> {};
            repair.run();
        };
    }

    /** Lets a node fall behind. While it catches up, it loses power, sometimes together with its leaders. */
    private SimProcess.Task losePowerDuringCatchUp(Machine machine, SeededRandom random) throws InterruptedException {
        machine.kill();
        Thread.sleep(random.between(500, 3_000));
        machine.start();
        Thread.sleep(random.between(1, random.oneIn(2) ? 200 : 1_000));
        return cutPower(withOthers(machine, random.oneIn(3)), machine, random);
    }

    /** Remounts a volume without a reboot, and restarts its node before it is fenced. Other killed nodes lose nothing. */
    private SimProcess.Task loseCache(Machine machine, SeededRandom random) throws InterruptedException {
        List<Machine> victims = withOthers(machine, random.oneIn(3));
        victims.forEach(Machine::kill);
        machine.loseCache(random.pick(List.of(0, 30)));
        Outages.recover(machine, random, 3);
        return () -> restart(victims, machine);
    }

    @Override
    public void heal() throws Exception {
        cluster.awaitServing();
    }
}
