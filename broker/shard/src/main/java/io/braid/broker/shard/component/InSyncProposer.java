package io.braid.broker.shard.component;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import java.util.concurrent.CompletableFuture;

/** Submits ISR changes to the controllers. Thread-safe; must not block. */
@FunctionalInterface
public interface InSyncProposer {
    /** The proposer of a broker without controllers, which reports every outcome as unknown. */
    InSyncProposer NONE = command -> CompletableFuture.completedFuture(CommandResult.failed(
            org.apache.kafka.common.protocol.Errors.REQUEST_TIMED_OUT, "there are no controllers"));

    /**
     * Submits the command. The same command may be proposed again if the outcome is unknown.
     *
     * @return the result; REQUEST_TIMED_OUT or a failed future means that the outcome is unknown
     */
    CompletableFuture<CommandResult> propose(Command.AlterShard command);
}
