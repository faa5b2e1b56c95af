package io.braid.broker.shard;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.controller.Command;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits a shard's ISR changes to the controllers, and returns each result to its proposer: the leader, or a replica
 * that removes itself ({@link InSyncWithdrawal}). Each of the two has at most one change in flight.
 *
 * <p>Owned by the shard thread; results arrive on other threads and are passed to it.
 */
final class InSyncChanges {
    private static final Logger LOG = LoggerFactory.getLogger(InSyncChanges.class);

    private final int shardId;
    private final ShardReplica replica;
    private final InSyncWithdrawal withdrawal;
    private final InSyncProposer proposer;
    private final Consumer<LongConsumer> shardThread;
    private final Runnable onLeaderResult;

    /**
     * Creates the component for one shard.
     *
     * @param onLeaderResult runs on the shard thread when the leader receives a result, which may allow a commit
     */
    InSyncChanges(
            int shardId,
            ShardReplica replica,
            InSyncWithdrawal withdrawal,
            InSyncProposer proposer,
            Consumer<LongConsumer> shardThread,
            Runnable onLeaderResult) {
        this.shardId = shardId;
        this.replica = replica;
        this.withdrawal = withdrawal;
        this.proposer = proposer;
        this.shardThread = shardThread;
        this.onLeaderResult = onLeaderResult;
    }

    /** Proposes to remove this replica from the ISR, if that is due. */
    void withdraw(long nowMs) {
        withdrawal.proposal(nowMs).ifPresent(this::leave);
    }

    /** Submits the leader's next proposal, if any. */
    void propose(long nowMs) {
        replica.proposal(nowMs).ifPresent(this::submit);
    }

    private void submit(Command.AlterShard command) {
        LOG.info(
                "event=in_sync_set_proposed shard={} epoch={} version={} members={}",
                shardId,
                command.leaderEpoch(),
                command.version(),
                command.inSync());
        var unused = proposer.propose(command).whenComplete((result, thrown) -> {
            Errors error = thrown == null ? result.error() : Errors.REQUEST_TIMED_OUT;
            shardThread.accept(nowMs -> onResult(command, error, nowMs));
        });
    }

    private void onResult(Command.AlterShard command, Errors error, long nowMs) {
        if (error != Errors.NONE) {
            LOG.info("event=in_sync_set_refused shard={} version={} error={}", shardId, command.version(), error);
        }
        replica.onProposalResult(command, error, nowMs);
        onLeaderResult.run();
    }

    private void leave(Command.AlterShard command) {
        LOG.warn(
                "event=in_sync_set_left shard={} epoch={} version={} members={}",
                shardId,
                command.leaderEpoch(),
                command.version(),
                command.inSync());
        var unused = proposer.propose(command)
                .whenComplete((result, thrown) -> shardThread.accept(nowMs -> {
                    if (thrown != null || result.error() != Errors.NONE) {
                        LOG.info(
                                "event=in_sync_set_not_left shard={} error={}",
                                shardId,
                                thrown == null ? result : thrown);
                    }
                    withdrawal.onResult(nowMs);
                }));
    }
}
