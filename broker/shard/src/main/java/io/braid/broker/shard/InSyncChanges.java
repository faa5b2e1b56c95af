package io.braid.broker.shard;

import io.braid.broker.shard.component.ShardComponent;
import io.braid.controller.Command;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits a shard's ISR changes to the controllers, and returns each result to its proposer: the leader, or a replica
 * that removes itself ({@link InSyncWithdrawal}). Each of the two has at most one change in flight.
 *
 * <p>Owned by the shard thread; results arrive on other threads and are passed to it.
 */
final class InSyncChanges extends ShardComponent<ShardHost> {
    private static final Logger LOG = LoggerFactory.getLogger(InSyncChanges.class);

    private final InSyncWithdrawal withdrawal;

    InSyncChanges(ShardHost host, InSyncWithdrawal withdrawal) {
        super(host);
        this.withdrawal = withdrawal;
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
                host.shardId(),
                command.leaderEpoch(),
                command.version(),
                command.inSync());
        var unused = context.proposer().propose(command).whenComplete((result, thrown) -> {
            Errors error = thrown == null ? result.error() : Errors.REQUEST_TIMED_OUT;
            host.submit(nowMs -> onResult(command, error, nowMs));
        });
    }

    private void onResult(Command.AlterShard command, Errors error, long nowMs) {
        if (error != Errors.NONE) {
            LOG.info(
                    "event=in_sync_set_refused shard={} version={} error={}", host.shardId(), command.version(), error);
        }
        replica.onProposalResult(command, error, nowMs);
        host.markDirty(); // The result may allow a commit.
    }

    private void leave(Command.AlterShard command) {
        LOG.warn(
                "event=in_sync_set_left shard={} epoch={} version={} members={}",
                host.shardId(),
                command.leaderEpoch(),
                command.version(),
                command.inSync());
        var unused = context.proposer()
                .propose(command)
                .whenComplete((result, thrown) -> host.submit(nowMs -> {
                    if (thrown != null || result.error() != Errors.NONE) {
                        LOG.info(
                                "event=in_sync_set_not_left shard={} error={}",
                                host.shardId(),
                                thrown == null ? result : thrown);
                    }
                    withdrawal.onResult(nowMs);
                }));
    }
}
