package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.image.ClusterImage;
import io.braid.image.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Injects random faults and heals each after a delay. */
final class Faults {
    private final SimCluster cluster;
    private final SeededRandom chance;
    private final long paceMs;
    private boolean stopped;

    Faults(SimCluster cluster) {
        this.cluster = cluster;
        this.chance = cluster.chance.split();
        this.paceMs = chance.between(400, 4_000);
    }

    void start() {
        if (chance.percent(50)) {
            badNetwork();
        }
        next();
    }

    private void next() {
        cluster.timeline.after(chance.between(20, paceMs) * 1000, () -> {
            if (!stopped) {
                injectFault();
                next();
            }
        });
    }

    private void injectFault() {
        int machine = chance.below(cluster.settings.firstClient());
        switch (chance.below(26)) {
            case 0, 1 -> killBroker(anyBroker());
            case 2 -> killController(chance.below(cluster.settings.controllers()));
            case 3 -> {
                if (cluster.isController(machine)) {
                    killController(machine);
                }
                if (cluster.isBroker(machine)) {
                    killBroker(machine);
                }
            }
            case 4, 5 -> losePower(machine);
            case 6 -> pause(machine);
            case 7, 8 -> isolate(machine);
            case 9 -> cutPair();
            case 10 -> cluster.quorum.depose();
            case 11 -> badNetwork();
            case 12 -> pollAnother();
            case 13, 14 -> isolateFromCluster(anyBroker());
            case 15 -> wipe(anyBroker());
            case 16, 17 -> quiet();
            case 19 -> electPreferred();
            case 18 -> wipeWithMessagesInFlight();
            case 20, 21, 22 -> moveShard();
            case 23 -> alterPlacement();
            case 24 -> moveAwayAndBack();
            default -> shutDownBroker(anyBroker());
        }
    }

    /**
     * Whether to spare a machine's disk. A disk that may hold a shard's last complete copy is usually spared, because
     * losing it would disable the shard's checks.
     */
    private boolean spared(int machine) {
        return cluster.isBroker(machine)
                && chance.percent(85)
                && cluster.oracle.newestImage().shards().stream().anyMatch(shard -> shard.isr().stream()
                        .noneMatch(member ->
                                member != machine && cluster.broker(member) != null && cluster.oracle.intact(member)));
    }

    private void wipe(int id) {
        if (spared(id)) {
            return;
        }
        cluster.tally.count("wiped replicas");
        cluster.wipe(id);
        healAfter(downTimeMs(), () -> cluster.startBroker(id));
    }

    /**
     * Replaces a follower's disk while its last messages are in flight and producers are idle. After the restart, the
     * leaders learn of the new incarnation only through metadata, while the delayed messages still report the old log.
     */
    private void wipeWithMessagesInFlight() {
        int id = cluster.settings.firstBroker() + chance.below(cluster.settings.brokers());
        long lagMs = chance.between(600, 2_500);
        cluster.trace.log("machine %d: messages are delayed by %d ms", id, lagMs);
        quiet();
        cluster.network.lag(id, lagMs);
        cluster.timeline.after(chance.between(300, 800) * 1000, () -> {
            cluster.network.lag(id, 0);
            if (stopped) {
                return;
            }
            if (spared(id)) {
                return;
            }
            cluster.tally.count("wiped replicas");
            cluster.wipe(id);
            healAfter(chance.between(10, 300), () -> cluster.startBroker(id));
            SimController controller = cluster.quorum.leader();
            for (int other : cluster.brokerIds()) {
                if (controller == null || other != controller.machine()) {
                    cluster.network.cut(id, other);
                }
            }
            healAfter(lagMs + chance.between(100, 2_000), cluster.network::heal);
        });
    }

    /** Isolates a broker from all machines except clients, so that it accepts writes but cannot commit them. */
    private void isolateFromCluster(int id) {
        cluster.trace.log("machine %d is isolated from all machines except clients", id);
        for (int other = 0; other < cluster.settings.firstClient(); other++) {
            cluster.network.cut(id, other);
            cluster.network.cut(other, id);
        }
        healAfter(downTimeMs(), cluster.network::heal);
    }

    private void shutDownBroker(int id) {
        if (cluster.broker(id) != null) {
            SimBroker leaving = cluster.broker(id);
            leaving.run(leaving::shutDown);
            healAfter(1_800 + downTimeMs(), () -> cluster.startBroker(id));
        }
    }

    private void badNetwork() {
        cluster.network.quality(chance.below(15), chance.below(10), chance.below(25));
    }

    private int anyBroker() {
        List<ShardImage> shards = cluster.oracle.newestImage().shards();
        int leader = shards.isEmpty() || chance.percent(50)
                ? ShardImage.NO_LEADER
                : chance.pick(shards).leader();
        return leader != ShardImage.NO_LEADER
                ? leader
                : cluster.settings.firstBroker() + chance.below(cluster.settings.brokers());
    }

    private void electPreferred() {
        cluster.propose(new Command.ElectLeaders(Command.Election.PREFERRED, List.of()));
    }

    /** Starts a move, and sometimes a second one that supersedes it. */
    private void moveShard() {
        List<ShardImage> shards = cluster.oracle.newestImage().shards();
        if (shards.isEmpty()) {
            return;
        }
        int shard = chance.pick(shards).id();
        moveAnywhere(shard);
        if (chance.percent(30)) {
            cluster.timeline.after(chance.between(10, 2_000) * 1000, () -> {
                if (!stopped) {
                    moveAnywhere(shard);
                }
            });
        }
    }

    private void moveAnywhere(int shard) {
        ClusterImage image = cluster.oracle.newestImage();
        List<Integer> ids = new ArrayList<>(cluster.brokerIds());
        List<Integer> target = new ArrayList<>();
        int count = image.pool(ShardImage.poolId(shard)).orElseThrow().replicationFactor();
        while (target.size() < count) {
            target.add(ids.remove(chance.below(ids.size())));
        }
        cluster.propose(new Command.MoveShards(List.of(new Command.ShardMove(shard, target))));
        cluster.tally.count("shard moves requested");
    }

    /**
     * Moves a replica off a follower and immediately back, while the follower's last messages about its old log are
     * still in flight.
     */
    private void moveAwayAndBack() {
        List<ShardImage> shards = cluster.oracle.newestImage().shards();
        ShardImage shard = shards.isEmpty() ? null : chance.pick(shards);
        List<Integer> others = new ArrayList<>(cluster.brokerIds());
        if (shard == null || shard.moving() || !others.removeAll(shard.replicas()) || others.isEmpty()) {
            return;
        }
        List<Integer> before = shard.replicas();
        int leaves = before.get(chance.below(before.size()));
        List<Integer> meanwhile =
                before.stream().map(id -> id == leaves ? others.get(0) : id).toList();
        long lagMs = chance.between(300, 2_000);
        cluster.trace.log("machine %d: messages are delayed by %d ms", leaves, lagMs);
        quiet();
        cluster.network.lag(leaves, lagMs);
        cluster.timeline.after(
                lagMs / 2 * 1000,
                () -> cluster.propose(new Command.MoveShards(List.of(new Command.ShardMove(shard.id(), meanwhile)))));
        backWhenMoved(new Command.ShardMove(shard.id(), before), leaves, 100);
    }

    private void backWhenMoved(Command.ShardMove back, int leaves, int tries) {
        cluster.timeline.after(50_000, () -> {
            boolean moved = cluster.oracle
                    .newestImage()
                    .shard(back.shardId())
                    .filter(now -> now.replicas().contains(leaves))
                    .isEmpty();
            if (stopped || moved || tries == 0) {
                cluster.network.lag(leaves, 0);
            }
            if (!stopped && moved) {
                cluster.tally.count("shards moved away and back");
                cluster.propose(new Command.MoveShards(List.of(back)));
            } else if (!stopped && tries > 0) {
                backWhenMoved(back, leaves, tries - 1);
            }
        });
    }

    /** Temporarily cordons a broker (it gets no new replicas), or raises the pools' replication factor. */
    private void alterPlacement() {
        int broker = cluster.settings.firstBroker() + chance.below(cluster.settings.brokers());
        if (chance.percent(70)) {
            cluster.propose(new Command.CordonBroker(broker, true));
            healAfter(downTimeMs(), () -> cluster.propose(new Command.CordonBroker(broker, false)));
        } else {
            cluster.oracle.newestImage().pools().forEach(pool -> {
                if (pool.replicationFactor() < 3) {
                    cluster.propose(new Command.AlterPool(pool.id(), pool.replicationFactor() + 1, Optional.empty()));
                }
            });
        }
    }

    private void quiet() {
        cluster.trace.log("producers are idle");
        cluster.quiet(true);
        healAfter(chance.between(1_000, 6_000), () -> cluster.quiet(false));
    }

    /** Returns a downtime that is often shorter than the session timeout. */
    private long downTimeMs() {
        return chance.percent(50) ? chance.between(10, 400) : chance.between(400, 7_000);
    }

    private void killBroker(int id) {
        cluster.killBroker(id);
        healAfter(downTimeMs(), () -> cluster.startBroker(id));
    }

    private void killController(int id) {
        cluster.killController(id);
        healAfter(downTimeMs(), () -> cluster.startController(id));
    }

    private void losePower(int machine) {
        if (spared(machine)) {
            return;
        }
        cluster.tally.count("power losses");
        cluster.losePower(machine);
        healAfter(downTimeMs(), () -> {
            if (cluster.isController(machine)) {
                cluster.startController(machine);
            }
            if (cluster.isBroker(machine)) {
                cluster.startBroker(machine);
            }
        });
    }

    private void pause(int machine) {
        SimProcess broker = cluster.isBroker(machine) ? cluster.broker(machine) : null;
        SimProcess controller = cluster.isController(machine) ? cluster.quorum.controller(machine) : null;
        int which = chance.below(3);
        pauseProcess(which == 0 ? null : broker);
        pauseProcess(which == 1 ? null : controller);
    }

    private void pauseProcess(SimProcess process) {
        if (process != null) {
            process.trace.log(
                    "machine %d: %s pauses",
                    process.machine(), process.getClass().getSimpleName());
            process.pause();
            healAfter(downTimeMs(), () -> {
                if (process.alive()) {
                    process.trace.log(
                            "machine %d: %s resumes",
                            process.machine(), process.getClass().getSimpleName());
                    process.resume();
                }
            });
        }
    }

    private void isolate(int machine) {
        cluster.trace.log("machine %d is isolated", machine);
        int way = chance.below(4);
        for (int other = 0; other < cluster.settings.machines(); other++) {
            if (way != 0) {
                cluster.network.cut(machine, other);
            }
            if (way != 1) {
                cluster.network.cut(other, machine);
            }
        }
        healAfter(downTimeMs(), cluster.network::heal);
    }

    private void cutPair() {
        int a = chance.below(cluster.settings.machines());
        int b = chance.below(cluster.settings.machines());
        cluster.trace.log("the link from machine %d to %d is cut", a, b);
        cluster.network.cut(a, b);
        if (chance.percent(50)) {
            cluster.network.cut(b, a);
        }
        healAfter(downTimeMs(), cluster.network::heal);
    }

    private void pollAnother() {
        SimBroker broker = cluster.broker(anyBroker());
        if (broker != null) {
            broker.session().pollAnother();
        }
    }

    private void healAfter(long afterMs, Runnable repair) {
        cluster.timeline.after(afterMs * 1000, () -> {
            if (!stopped) {
                repair.run();
            }
        });
    }

    /** Stops injecting faults, heals the network, and resumes or restarts all processes. */
    void end() {
        stopped = true;
        cluster.markHealed();
        cluster.quiet(false);
        cluster.trace.log("all faults are healed");
        cluster.network.heal();
        cluster.network.quality(0, 0, 0);
        for (int i = 0; i < cluster.settings.firstClient(); i++) {
            if (cluster.isController(i)) {
                SimController controller = cluster.quorum.controller(i);
                if (controller != null) {
                    controller.resume();
                }
                cluster.startController(i);
            }
            if (cluster.isBroker(i)) {
                SimBroker broker = cluster.broker(i);
                if (broker != null) {
                    broker.resume();
                }
                cluster.startBroker(i);
            }
        }
    }
}
