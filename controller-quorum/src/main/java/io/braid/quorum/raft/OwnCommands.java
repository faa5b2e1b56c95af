package io.braid.quorum.raft;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.RequestId;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** Assigns request ids to the commands of a client that sends each only once. Thread-safe. */
final class OwnCommands {
    private final Uuid client;
    private final TreeSet<Long> inFlight = new TreeSet<>();
    private long next;

    OwnCommands(Uuid client) {
        this.client = client;
    }

    CompletableFuture<CommandResult> submit(
            Command command, Function<Proposal, CompletableFuture<CommandResult>> submit) {
        RequestId id = begin();
        return submit.apply(new Proposal(id, command)).whenComplete((result, failure) -> end(id.sequence()));
    }

    private synchronized RequestId begin() {
        long sequence = next++;
        inFlight.add(sequence);
        return new RequestId(client, sequence, inFlight.first());
    }

    private synchronized void end(long sequence) {
        inFlight.remove(sequence);
    }
}
