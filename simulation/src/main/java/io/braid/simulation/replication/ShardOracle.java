package io.braid.simulation.replication;

import io.braid.broker.shard.InSyncWithdrawal;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.image.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.table.EpochTable;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The committed log of one shard. Each epoch has one leader, so an epoch and an LSN identify an entry and all before it. */
final class ShardOracle {
    private final World world;
    private final boolean groupFlush;
    private final Map<Integer, SimProcess> leaders = new HashMap<>();

    /** The latest replica of each broker. After a crash, it shows the entries that the broker had until then. */
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    private EpochTable epochs = new EpochTable();
    private long commitLsn;
    private int uncleanEpoch = -1;

    private record Replica(SharedLog log, ShardReplica core, InSyncWithdrawal withdrawal) {
        @Override
        public String toString() {
            return "a log that ends at " + log.nextLsn() + " in epoch " + log.lastEpoch() + " and is flushed to "
                    + log.flushedLsn();
        }
    }

    ShardOracle(Cluster cluster) {
        world = cluster.world;
        groupFlush = "group".equals(cluster.settings.get("flush"));
    }

    /** Called after a {@code ShardHost} has applied an assignment. */
    void onAssigned(Machine machine, Object host, ShardAssignment assignment) {
        ShardReplica core = Probes.read(host, "replica", ShardReplica.class);
        replicas.put(
                machine.id,
                new Replica(
                        Probes.read(host, "log", SharedLog.class),
                        core,
                        Probes.read(host, "withdrawal", InSyncWithdrawal.class)));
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
    }

    /** Called when a replica has advanced its commit LSN. */
    void onCommit(Machine machine, ShardImage shard, SharedLog log, long lsn) {
        if (replicas.get(machine.id).core.leaderEpoch() < uncleanEpoch) {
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
            commitLsn = lsn;
            epochs = log.epochs().copy();
            checkInSync(shard);
        }
    }

    /** Checks that every ISR member has all committed entries, unless it knows of a loss and refuses to lead. */
    void checkInSync(ShardImage shard) {
        for (int member : shard.isr()) {
            Replica replica = replicas.get(member);
            world.check(
                    replica == null ? commitLsn == 0 : isComplete(replica.log) || replica.withdrawal.refusesToLead(),
                    "in-sync replicas have all committed entries",
                    () -> "broker " + member + " has " + replica + ", but " + describe(shard));
        }
    }

    private boolean isComplete(SharedLog log) {
        return matches(log, commitLsn) && (!groupFlush || log.flushedLsn() >= commitLsn);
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
