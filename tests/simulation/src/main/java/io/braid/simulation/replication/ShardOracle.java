package io.braid.simulation.replication;

import io.braid.broker.shard.InSyncWithdrawal;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.image.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.table.EpochTable;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Copies;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The committed log of one shard. Each epoch has one leader, so an epoch and an LSN identify an entry and all before it. */
final class ShardOracle extends Actor {
    private final Map<Integer, SimProcess> leaders = new HashMap<>();

    /** The latest replica of each broker. After a crash, it shows the entries that the broker had until then. */
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    /** The LSN up to which a replica's entries have certainly survived a fault, until its log is opened again. */
    private final Map<Integer, Long> survivingLsns = new HashMap<>();

    private EpochTable epochs = new EpochTable();
    private long commitLsn;

    /** The LSN below which committed entries must be on disk. Writes without acks=all can follow it. */
    private long durableLsn;

    private int uncleanEpoch = -1;

    /** The commit LSN before a fault destroyed a last copy. Leaders of any later epoch may still send it to their followers. */
    private long forgottenLsn;

    private record Replica(SharedLog log, ShardReplica core, InSyncWithdrawal withdrawal) {
        @Override
        public String toString() {
            return "a log that ends at " + log.nextLsn() + " in epoch " + log.lastEpoch() + " and is flushed to "
                    + log.flushedLsn();
        }
    }

    ShardOracle(Cluster cluster) {
        super(cluster);
    }

    /** Called after a {@code ShardHost} has applied an assignment. */
    void onAssigned(Machine machine, Object host, ShardAssignment assignment) {
        ShardReplica core = Probes.read(host, "replica", ShardReplica.class);
        Replica previous = replicas.put(
                machine.id,
                new Replica(
                        Probes.read(host, "log", SharedLog.class),
                        core,
                        Probes.read(host, "withdrawal", InSyncWithdrawal.class)));
        if (previous != null && previous.core != core) {
            survivingLsns.remove(machine.id);
        }
        if (!core.leads()) {
            return;
        }
        SimProcess first = leaders.computeIfAbsent(core.leaderEpoch(), epoch -> machine.process());
        world.check(
                first == machine.process(),
                "at most one leader per epoch",
                () -> "another process has led " + assignment);
        // A delayed fetch rarely outlives a restart of its sender, so the oracle queries the response to one.
        for (ShardAssignment.Replica follower : assignment.replicas()) {
            ReplicaFetch stale = new ReplicaFetch(
                    assignment.shardId(),
                    follower.brokerId(),
                    follower.brokerEpoch() - 1,
                    core.leaderEpoch(),
                    0,
                    -1,
                    0,
                    0);
            world.check(
                    !core.respond(stale).matches(),
                    "leaders ignore dead incarnations",
                    () -> machine + " accepts " + stale);
        }
    }

    /** Starts a new history, in which the commits of earlier epochs do not count. */
    void onUncleanElection(int leaderEpoch) {
        uncleanEpoch = leaderEpoch;
        commitLsn = 0;
        forgottenLsn = 0;
    }

    /** Returns the number of committed entries that some replica would still have after a fault on one machine. */
    private long survivingLsn(ShardImage shard, Machine struck, Copies.Loss loss) {
        long best = 0;
        for (int member : shard.replicas()) {
            Replica replica = replicas.get(member);
            if (replica != null && isUsable(shard, member, replica.log)) {
                long lsn = Math.min(replica.log.nextLsn(), survivingLsns.getOrDefault(member, Long.MAX_VALUE));
                lsn = Math.min(Math.min(lsn, commitLsn), member == struck.id ? survivor(replica, loss) : lsn);
                while (lsn > best && !matches(replica.log, lsn)) {
                    lsn--;
                }
                best = Math.max(best, lsn);
            }
        }
        return best;
    }

    private boolean isUsable(ShardImage shard, int member, SharedLog log) {
        Machine machine = cluster.machine(member);
        return (machine.trusted || !machine.corruptShards.contains(shard.id())) && hasNoGap(log);
    }

    private static boolean hasNoGap(SharedLog log) {
        return log.lostEntries().filter(lost -> lost.toLsn() > lost.fromLsn()).isEmpty();
    }

    private static long survivor(Replica replica, Copies.Loss loss) {
        return loss == Copies.Loss.UNFLUSHED ? replica.log.flushedLsn() : 0;
    }

    /** Returns a replica that has all committed entries. */
    Optional<Integer> completeReplica(ShardImage shard) {
        return shard.replicas().stream()
                .filter(id -> replicas.containsKey(id) && !survivingLsns.containsKey(id))
                .filter(id -> hasNoGap(replicas.get(id).log) && matches(replicas.get(id).log, commitLsn))
                .findFirst();
    }

    /** Returns whether all committed entries would survive a fault. */
    boolean survives(ShardImage shard, Machine struck, Copies.Loss loss) {
        return !shard.replicas().contains(struck.id) || survivingLsn(shard, struck, loss) == commitLsn;
    }

    /** Records a fault. If it may have destroyed a last copy, only the entries that another copy has must stay. */
    void onStruck(ShardImage shard, Machine struck, Copies.Loss loss) {
        if (!survives(shard, struck, loss)) {
            world.tally.count("last copies destroyed");
            forgottenLsn = Math.max(forgottenLsn, commitLsn);
            commitLsn = survivingLsn(shard, struck, loss);
        }
        Replica replica = replicas.get(struck.id);
        if (replica != null) {
            survivingLsns.merge(struck.id, survivor(replica, loss), Math::min);
        }
    }

    /** Called when a replica has advanced its commit LSN. */
    void onCommit(Machine machine, ShardImage shard, SharedLog log, long lsn) {
        int leaderEpoch = replicas.get(machine.id).core.leaderEpoch();
        if (leaderEpoch < uncleanEpoch
                || (lsn <= forgottenLsn
                        && lsn > commitLsn
                        && !replicas.get(machine.id).core.leads())) {
            return;
        }
        Supplier<String> detail =
                () -> machine + " commits " + lsn + " of " + replicas.get(machine.id) + ", but " + describe(shard);
        world.check(
                lsn <= log.nextLsn() && matches(log, Math.min(lsn, commitLsn)),
                "committed entries never change",
                detail);
        if (lsn > commitLsn) {
            world.check(replicas.get(machine.id).core.leads(), "only leaders commit", detail);
            long requiredLsn = Probes.read(replicas.get(machine.id).core, "flush.lsn", Long.class);
            durableLsn = requiredLsn > commitLsn && requiredLsn <= lsn ? requiredLsn : Math.min(durableLsn, commitLsn);
            commitLsn = lsn;
            epochs = log.epochs().copy();
            checkInSync(shard);
        }
    }

    /** Checks that every ISR member has all committed entries, unless it knows of a loss and refuses to lead. */
    void checkInSync(ShardImage shard) {
        replicas.keySet().stream()
                .filter(member -> !shard.replicas().contains(member))
                .forEach(removed -> survivingLsns.put(removed, 0L));
        for (int member : shard.isr()) {
            Replica replica = replicas.get(member);
            world.check(
                    replica == null ? commitLsn == 0 : isComplete(replica.log) || replica.withdrawal.refusesToLead(),
                    "in-sync replicas have all committed entries",
                    () -> "broker " + member + " has " + replica + ", but " + describe(shard));
        }
    }

    private boolean isComplete(SharedLog log) {
        return matches(log, commitLsn) && log.flushedLsn() >= Math.min(commitLsn, durableLsn);
    }

    private boolean matches(SharedLog log, long endLsn) {
        return log.nextLsn() >= endLsn && log.epochs().epochAt(endLsn - 1) == epochs.epochAt(endLsn - 1);
    }

    private String describe(ShardImage shard) {
        return "the commit LSN is " + commitLsn + " from epoch " + epochs.epochAt(commitLsn - 1) + " in " + shard;
    }

    /** Returns whether all replicas are in sync, have their roles, and have committed their entire logs. */
    boolean hasConverged(ShardImage shard) {
        return shard.leader() != ShardImage.NO_LEADER
                && !shard.moving()
                && shard.isr().containsAll(shard.replicas())
                && shard.replicas().stream()
                        .map(replicas::get)
                        .allMatch(replica -> replica != null
                                && replica.core.leaderEpoch() == shard.leaderEpoch()
                                && replica.core.commitLsn() == commitLsn
                                && replica.log.nextLsn() == commitLsn);
    }
}
