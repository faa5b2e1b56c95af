package io.braid.simulation.replication;

import io.braid.broker.shard.InSyncWithdrawal;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.config.Durability;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Checks that the replicas of one shard keep its committed entries. */
final class ShardOracle extends Actor {
    private final Map<Integer, SimProcess> leaders = new HashMap<>();

    /** The latest replica of each broker. After a crash, it shows the entries that the broker had until then. */
    private final Map<Integer, Replica> replicas = new TreeMap<>();

    private final CommittedLog committed = new CommittedLog();
    final SurvivingCopies copies;

    /** The epoch of the last election that an operator has forced. */
    private int forcedEpoch = -1;

    private record Replica(SharedLog log, ShardReplica core, InSyncWithdrawal withdrawal) {
        @Override
        public String toString() {
            return "a log that ends at " + log.nextLsn() + " in epoch " + log.lastEpoch() + " and is flushed to "
                    + log.flushedLsn();
        }
    }

    ShardOracle(Cluster cluster, Supplier<Optional<ShardImage>> shard) {
        super(cluster);
        copies = new SurvivingCopies(cluster, committed, shard);
    }

    /** Called after a {@code ShardHost} has applied an assignment. */
    void onAssigned(Machine machine, Object host, ShardAssignment assignment) {
        ShardReplica core = Probes.read(host, "replica", ShardReplica.class);
        SharedLog log = Probes.read(host, "log", SharedLog.class);
        replicas.put(machine.id, new Replica(log, core, Probes.read(host, "withdrawal", InSyncWithdrawal.class)));
        copies.onOpened(machine, log);
        if (!core.leads()) {
            return;
        }
        SimProcess first = leaders.computeIfAbsent(core.leaderEpoch(), epoch -> machine.process());
        world.checkAlways(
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
            world.checkAlways(
                    !core.respond(stale).matches(),
                    "leaders ignore dead incarnations",
                    () -> machine + " accepts " + stale);
        }
    }

    /** Starts a new history, in which the commits of earlier epochs do not count. */
    void onUncleanElection(int leaderEpoch) {
        forcedEpoch = leaderEpoch;
        committed.truncate(0);
        copies.forgottenLsn = 0;
    }

    void onForcedElection(ShardImage shard) {
        forcedEpoch = shard.leaderEpoch();
        copies.onChosen(shard.leader());
    }

    /** Called before the {@code EntryApplier} of any shard applies a batch. */
    @SuppressWarnings("ReferenceEquality")
    void onBatch(Machine machine, Object applier, Supplier<CommittedLog.Batch> batch) {
        Replica replica = replicas.get(machine.id);
        if (replica != null && replica.core.leads() && Probes.read(replica.log, "applier", Object.class) == applier) {
            committed.onAppended(replica.log, Probes.read(applier, "nextLsn", Long.class), batch.get());
            // Features add markers, copies and shards with fewer replicas.
            world.checkAlways(
                    replica.core.hasEnoughInSync(Durability.replicated(2))
                            || cluster.settings.containsKey("min.insync.replicas")
                            || !world.features().isEmpty(),
                    "a write needs two in-sync replicas by default",
                    () -> machine + " appends alone to " + replica);
        }
    }

    /** Called before a replica truncates its log. */
    void onTruncation(Machine machine, ShardImage shard, SharedLog log, long lsn) {
        world.checkAlways(
                lsn >= committed.sharedLsn(log),
                "no replica discards committed entries",
                () -> machine + " truncates " + replicas.get(machine.id) + " to " + lsn + ", but " + describe(shard));
    }

    /** Called when a replica has advanced its commit LSN. */
    void onCommit(Machine machine, ShardImage shard, SharedLog log, long lsn) {
        int leaderEpoch = replicas.get(machine.id).core.leaderEpoch();
        long commitLsn = committed.endLsn();
        if (leaderEpoch < forcedEpoch
                || (lsn <= copies.forgottenLsn
                        && lsn > commitLsn
                        && !replicas.get(machine.id).core.leads())) {
            return;
        }
        Supplier<String> detail =
                () -> machine + " commits " + lsn + " of " + replicas.get(machine.id) + ", but " + describe(shard);
        world.checkAlways(
                lsn <= log.nextLsn() && committed.matches(log, Math.min(lsn, commitLsn)),
                "committed entries never change",
                detail);
        if (lsn > commitLsn) {
            world.checkAlways(replicas.get(machine.id).core.leads(), "only leaders commit", detail);
            committed.advance(log, lsn);
            checkInSync(shard);
        }
    }

    /** Checks that every ISR member has all committed entries, unless it knows of a loss and refuses to lead. */
    void checkInSync(ShardImage shard) {
        copies.onChanged(shard);
        for (int member : shard.isr()) {
            Replica replica = replicas.get(member);
            world.checkAlways(
                    replica == null
                            ? committed.endLsn() == 0
                            : isComplete(shard, replica.log) || replica.withdrawal.refusesToLead(),
                    "in-sync replicas have all committed entries",
                    () -> "broker " + member + " has " + replica + ", but " + describe(shard));
        }
    }

    private boolean isComplete(ShardImage shard, SharedLog log) {
        boolean needsFsync = cluster.fsyncs() && !UncleanElections.isExpendable(cluster.image(), shard);
        return committed.matches(log, committed.endLsn()) && !(needsFsync && committed.hasBatchFrom(log.flushedLsn()));
    }

    private String describe(ShardImage shard) {
        return committed + " in " + shard;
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
                                && replica.core.commitLsn() == committed.endLsn()
                                && replica.log.nextLsn() == committed.endLsn());
    }
}
