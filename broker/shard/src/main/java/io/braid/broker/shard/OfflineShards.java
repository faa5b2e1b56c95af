package io.braid.broker.shard;

import io.braid.broker.shard.component.InSyncProposer;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.controller.Command;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards whose log or directory is not open. Each withdraws from its ISR, so that other replicas can lead and
 * do not wait for it. Thread-safe.
 */
final class OfflineShards {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineShards.class);

    private final NodeRuntime runtime;
    private final int brokerId;
    private final InSyncProposer proposer;
    private final Map<Integer, InSyncWithdrawal> withdrawals = new HashMap<>();

    OfflineShards(NodeRuntime runtime, int brokerId, InSyncProposer proposer) {
        this.runtime = runtime;
        this.brokerId = brokerId;
        this.proposer = proposer;
    }

    /** Applies a newer assignment that names this broker as a replica. */
    synchronized void onImage(ShardAssignment assignment) {
        InSyncWithdrawal withdrawal = withdrawals.computeIfAbsent(assignment.shardId(), id -> {
            InSyncWithdrawal created = new InSyncWithdrawal(brokerId, false, false);
            created.onFailed();
            return created;
        });
        withdrawal.onImage(assignment);
    }

    /** Ends the withdrawal of a shard that was opened or dropped. */
    synchronized void remove(int shardId) {
        withdrawals.remove(shardId);
    }

    /** Submits the due proposals. Called about once per second. */
    synchronized void tick(long nowMs) {
        withdrawals.values().forEach(one -> one.proposal(nowMs).ifPresent(command -> propose(one, command)));
    }

    private void propose(InSyncWithdrawal withdrawal, Command.AlterShard command) {
        LOG.warn("event=in_sync_set_left shard={} members={}", command.shardId(), command.inSync());
        var unused =
                proposer.propose(command).whenComplete((result, failure) -> onResult(withdrawal, runtime.wallMs()));
    }

    private synchronized void onResult(InSyncWithdrawal withdrawal, long nowMs) {
        withdrawal.onResult(nowMs);
    }
}
