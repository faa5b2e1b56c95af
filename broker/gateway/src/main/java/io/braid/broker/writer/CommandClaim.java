package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.writer.ClaimLog.Arbiter;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/**
 * Ensures that the cluster stores at most one command with an id. The first request claims one of its partitions in each topic as
 * the id's <em>arbiters</em>, and a command may be stored only if it has the same ones. A request for other partitions must first make the
 * id void in an arbiter, which fails if that has the command. It then continues with the id's {@linkplain CommandId#next successor}.
 *
 * <p>Claims and void ids never change, so neither needs a lock or a timeout. Owned by the sender's loop.
 */
final class CommandClaim {
    private final SharedWriter writer;
    private final Sender from;
    private final List<Arbiter> proposal = new ArrayList<>(1);

    private CommandId id;

    /** Whether this request was the first to claim the id. */
    private boolean isFirst;

    /** @param groups sorted by topic */
    CommandClaim(SharedWriter writer, Sender from, List<PartitionGroup> groups, CommandId id) {
        this.writer = writer;
        this.from = from;
        this.id = id;
        for (int i = 0; i < groups.size(); i++) {
            TopicImage topic = groups.get(i).topic();
            if (i == 0 || !topic.id().equals(groups.get(i - 1).topic().id())) {
                proposal.add(new Arbiter(topic, groups.get(i).partition()));
            }
        }
    }

    /** Returns the id for the next write. All its predecessors are void. */
    CommandId id() {
        return id;
    }

    boolean isFirst() {
        return isFirst;
    }

    /** Completes normally if the id has this request's arbiters, and otherwise fails with {@link CommandId#REUSED}. */
    CompletableFuture<?> acquire() {
        for (Arbiter one : proposal) {
            if (one.topic().isMirrored()) { // the id could never become void there
                throw Errors.POLICY_VIOLATION.exception(one.topic()
                        .mirror()
                        .orElseThrow()
                        .readOnlyMessage(one.topic().name()));
            }
        }
        return writer.claims().store(from, id, proposal).thenAccept(isNew -> isFirst |= isNew);
    }

    /** Makes the id void, and moves to its successor. Fails with {@link CommandId#REUSED} if the arbiter has a command. */
    CompletableFuture<Void> advance() {
        return writer.claims().find(from, id).thenCompose(found -> {
            if (found.isEmpty()) { // it has just expired
                return CompletableFuture.completedFuture(null);
            }
            if (found.get().lost()) {
                throw CommandId.REUSED.exception();
            }
            return found.get()
                    .first()
                    .map(this::makeVoid)
                    .orElseGet(() -> CompletableFuture.completedFuture(null))
                    .thenRun(() -> {
                        id = id.next();
                        isFirst = false;
                    });
        });
    }

    /** A closed stream rejects the batch, but will also never store the command. */
    private CompletableFuture<Void> makeVoid(Arbiter arbiter) {
        Append placeholder = Append.placeholder(arbiter.topic(), arbiter.partition(), 0);
        return writer.append(from, placeholder, id.asVoid(), OptionalInt.empty())
                .thenAccept(result -> {
                    if (result.error() != Errors.NONE && result.stream().isEmpty()) {
                        throw PartitionGroup.failure(arbiter.topic(), arbiter.partition(), result);
                    }
                });
    }
}
