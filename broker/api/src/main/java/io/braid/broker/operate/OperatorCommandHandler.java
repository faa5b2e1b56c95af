package io.braid.broker.operate;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.MoveStep;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.ProposalCodec;
import io.braid.protocol.message.MalformedException;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles SubmitCommand from an operator by forwarding it to the controllers under a request id of this broker. Only
 * commands for placement are accepted, because Kafka has APIs for everything else.
 */
public record OperatorCommandHandler(MetadataSource metadata, PoolPolicy policy)
        implements RespondingHandler<SubmitCommandRequest, SubmitCommandResponse> {
    private static final Set<Class<? extends Command>> ACCEPTED = Set.of(
            Command.MoveShards.class,
            Command.MovePartitions.class,
            Command.CordonBroker.class,
            Command.AlterPool.class,
            Command.ElectLeaders.class,
            Command.ElectReplica.class,
            Command.UnregisterBroker.class);

    @Override
    public CompletableFuture<SubmitCommandResponse> respond(
            Caller caller, short version, SubmitCommandRequest request) {
        Command command;
        try {
            command = ProposalCodec.decode(request.proposal()).command();
        } catch (MalformedException e) {
            return CompletableFuture.completedFuture(
                    respond(CommandResult.failed(Errors.INVALID_REQUEST, "malformed command: " + e.getMessage())));
        }
        if (!ACCEPTED.contains(command.getClass())) {
            return CompletableFuture.completedFuture(respond(CommandResult.failed(
                    Errors.INVALID_REQUEST, command.getClass().getSimpleName() + " is not an operator command")));
        }
        if (command instanceof Command.MovePartitions move) {
            if (move.steps().size() > Limits.MAX_MOVE_STEPS
                    || !move.steps().stream()
                            .allMatch(step -> step.isRequest() || step.action() instanceof MoveStep.Cancel)) {
                return CompletableFuture.completedFuture(respond(CommandResult.failed(
                        Errors.INVALID_REQUEST,
                        "an operator command can only request or cancel moves, at most " + Limits.MAX_MOVE_STEPS)));
            }
            command = new Command.MovePartitions(move.steps(), policy);
        }
        return metadata.submit(command).thenApply(OperatorCommandHandler::respond);
    }

    @Override
    public SubmitCommandResponse failure(short version, SubmitCommandRequest request, Errors error) {
        return respond(CommandResult.failed(error, error.message()));
    }

    private static SubmitCommandResponse respond(CommandResult result) {
        return new SubmitCommandResponse(Errors.NONE, "", Leader.UNKNOWN, result);
    }
}
