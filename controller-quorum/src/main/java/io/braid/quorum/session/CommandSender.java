package io.braid.quorum.session;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.Limits;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * The commands of one client that are in flight. Each is resent with the same sequence until it gets a response or is
 * abandoned. The number in flight never exceeds the number of results that the controllers retain. Owned by the session
 * thread.
 */
public final class CommandSender {
    public static final class Pending {
        public final Command command;
        public final CompletableFuture<CommandResult> future = new CompletableFuture<>();
        public final long deadlineNs;
        public long sequence;
        public byte[] bytes;

        public Pending(Command command, long deadlineNs) {
            this.command = command;
            this.deadlineNs = deadlineNs;
        }
    }

    private final Uuid client;
    private final TreeMap<Long, Pending> inFlight = new TreeMap<>();
    private final Deque<Pending> waiting = new ArrayDeque<>();
    private long nextSequence;

    public CommandSender(Uuid client) {
        this.client = client;
    }

    public void add(Pending pending) {
        waiting.add(pending);
    }

    /** Returns the next command that may be sent, numbered and encoded, or null if there is none. */
    public Pending next() {
        boolean full = !inFlight.isEmpty() && nextSequence - inFlight.firstKey() >= Limits.MAX_IN_FLIGHT;
        if (waiting.isEmpty() || full) {
            return null;
        }
        Pending pending = waiting.poll();
        pending.sequence = nextSequence++;
        inFlight.put(pending.sequence, pending);
        RequestId id = new RequestId(client, pending.sequence, inFlight.firstKey());
        pending.bytes = ProposalCodec.encode(new Proposal(id, pending.command));
        return pending;
    }

    /** Marks a command as completed or abandoned. Its sequence is never reused. */
    public void finished(Pending pending) {
        inFlight.remove(pending.sequence);
    }

    /** Fails all pending commands with REQUEST_TIMED_OUT. */
    public void closeAll() {
        CommandResult closed = CommandResult.failed(Errors.REQUEST_TIMED_OUT, "the session with the controllers ended");
        waiting.forEach(pending -> pending.future.complete(closed));
        waiting.clear();
        inFlight.values().forEach(pending -> pending.future.complete(closed));
        inFlight.clear();
    }
}
