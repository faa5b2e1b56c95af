package io.braid.broker.shard;

import io.braid.broker.shard.component.InSyncProposer;
import io.braid.controller.Command;
import io.braid.controller.Command.AlterShard;
import io.braid.controller.Command.AlterShards;
import io.braid.controller.Command.InSyncChange;
import io.braid.controller.CommandResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * Submits the ISR changes of this broker's shards to the controllers in rounds: one command carries all pending
 * changes, and the next round starts only after its response. This matters when a broker restarts, because every shard
 * that it shares with this one then proposes a change at nearly the same time. Thread-safe.
 */
public final class InSyncChangeBatches implements InSyncProposer {
    /** Limits a command to a few hundred kilobytes. The remaining changes go in the next round. */
    private static final int MAX_CHANGES = 5_000;

    private final Function<Command, CompletableFuture<CommandResult>> controllers;
    private final Executor soon;
    private final Deque<PendingChange> waiting = new ArrayDeque<>();
    private boolean busy;

    private record PendingChange(AlterShard change, CompletableFuture<CommandResult> result) {}

    /**
     * Creates the batcher.
     *
     * @param controllers submits a command; must not block
     * @param soon runs a task after a short delay that lets other changes join the round
     */
    public InSyncChangeBatches(Function<Command, CompletableFuture<CommandResult>> controllers, Executor soon) {
        this.controllers = controllers;
        this.soon = soon;
    }

    @Override
    public CompletableFuture<CommandResult> propose(AlterShard change) {
        PendingChange wanted = new PendingChange(change, new CompletableFuture<>());
        boolean first;
        synchronized (this) {
            waiting.add(wanted);
            first = !busy;
            busy = true;
        }
        if (first) {
            soon.execute(this::begin);
        }
        return wanted.result();
    }

    private void begin() {
        List<PendingChange> round = next();
        CompletableFuture<?> responded = round.size() == 1
                ? alone(round.get(0))
                : controllers.apply(together(round)).whenComplete((result, failure) -> completeAll(round, result));
        var unused = responded.whenComplete((done, failure) -> end());
    }

    private void end() {
        synchronized (this) {
            busy = !waiting.isEmpty();
            if (!busy) {
                return;
            }
        }
        soon.execute(this::begin);
    }

    /** Takes the pending changes, at most one per shard and all from the same broker epoch. */
    private synchronized List<PendingChange> next() {
        List<PendingChange> round = new ArrayList<>();
        Set<Integer> shards = new HashSet<>();
        long epoch = waiting.element().change().brokerEpoch();
        for (Iterator<PendingChange> each = waiting.iterator(); each.hasNext() && round.size() < MAX_CHANGES; ) {
            PendingChange wanted = each.next();
            if (wanted.change().brokerEpoch() == epoch
                    && shards.add(wanted.change().shardId())) {
                round.add(wanted);
                each.remove();
            }
        }
        return round;
    }

    private CompletableFuture<CommandResult> alone(PendingChange wanted) {
        return controllers.apply(wanted.change()).whenComplete((result, failure) -> complete(wanted, result));
    }

    private static AlterShards together(List<PendingChange> round) {
        AlterShard first = round.get(0).change();
        return new AlterShards(
                first.brokerId(),
                first.brokerEpoch(),
                round.stream()
                        .map(PendingChange::change)
                        .map(c -> new InSyncChange(c.shardId(), c.leaderEpoch(), c.version(), c.inSync()))
                        .toList());
    }

    private static void completeAll(List<PendingChange> round, CommandResult result) {
        boolean each = result != null && result.ok() && result.items().size() == round.size();
        for (int i = 0; i < round.size(); i++) {
            if (each) {
                CommandResult.Item item = result.items().get(i);
                complete(round.get(i), new CommandResult(item.error(), item.message(), result.version(), 0, List.of()));
            } else {
                complete(round.get(i), result);
            }
        }
    }

    /**
     * Completes a change.
     *
     * @param result the result, or null if the outcome is unknown
     */
    private static void complete(PendingChange wanted, CommandResult result) {
        wanted.result()
                .complete(
                        result != null
                                ? result
                                : CommandResult.failed(Errors.REQUEST_TIMED_OUT, "the controllers did not respond"));
    }
}
