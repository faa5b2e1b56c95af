package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Ensures that a topic stores at most one command with an id. The first request claims one of its partitions as the id's <em>arbiter</em>,
 * and a command may be stored only if it writes to the arbiter. A request for other partitions must first make the id void there,
 * which fails if the arbiter has the command. It then continues with the id's {@linkplain CommandId#next successor}.
 *
 * <p>Claims and void ids never change, so neither needs a lock or a timeout. Owned by the sender's loop.
 */
final class CommandClaim {
    private final SharedWriter writer;
    private final Sender from;
    private final List<PartitionGroup> groups;

    /** The first group of each written topic. */
    private final List<PartitionGroup> proposals;

    private CommandId id;

    /** Whether this request was the first to claim the id in some topic. */
    private boolean isFirst;

    CommandClaim(SharedWriter writer, Sender from, List<PartitionGroup> groups, CommandId id) {
        this.writer = writer;
        this.from = from;
        this.groups = groups;
        this.id = id;
        Map<Uuid, PartitionGroup> byTopic = new LinkedHashMap<>();
        groups.forEach(group -> byTopic.putIfAbsent(group.topic().id(), group));
        this.proposals = List.copyOf(byTopic.values());
    }

    /** Returns the id for the next write. All its predecessors are void in the written topics. */
    CommandId id() {
        return id;
    }

    boolean isFirst() {
        return isFirst;
    }

    /** Completes normally if the groups include each topic's arbiter, and otherwise fails with {@link CommandId#REUSED}. */
    CompletableFuture<?> acquire() {
        return proposals.size() == 1 ? acquire(proposals.get(0)) : SharedWriter.forAll(proposals, this::acquire);
    }

    private CompletableFuture<Void> acquire(PartitionGroup proposal) {
        TopicImage topic = proposal.topic();
        return arbiter(proposal).thenCompose(arbiter -> {
            if (!writesTo(topic, arbiter)) {
                throw CommandId.REUSED.exception();
            }
            return writesTo(topic, 0) || !CommandSearch.hasGrown(topic)
                    ? CompletableFuture.completedFuture(null)
                    : writer.query(from, topic, 0, id.asVoid()).thenAccept(result -> {
                        if (result.error() != CommandId.UNKNOWN) {
                            throw result.error() == Errors.NONE
                                    ? CommandId.REUSED.exception()
                                    : PartitionGroup.failure(topic, 0, result);
                        }
                    });
        });
    }

    private boolean writesTo(TopicImage topic, int partition) {
        return groups.stream()
                .anyMatch(group ->
                        group.partition() == partition && group.topic().id().equals(topic.id()));
    }

    /** Makes the id void, and moves to its successor. Fails with {@link CommandId#REUSED} if an arbiter has a command. */
    CompletableFuture<Void> advance() {
        return SharedWriter.forAll(
                        proposals, proposal -> arbiter(proposal).thenCompose(arbiter -> makeVoid(proposal, arbiter)))
                .thenRun(() -> {
                    id = id.next();
                    isFirst = false;
                });
    }

    private CompletableFuture<Void> makeVoid(PartitionGroup proposal, int arbiter) {
        Append placeholder = Append.placeholder(proposal.topic(), arbiter, 0);
        return writer.append(from, placeholder, id.asVoid(), OptionalInt.empty())
                .thenAccept(result -> {
                    if (result.error() != Errors.NONE || result.stream().isPresent()) {
                        throw PartitionGroup.failure(proposal.topic(), arbiter, result);
                    }
                });
    }

    /** A topic's only partition is the arbiter of every id, so it needs no claim. */
    private CompletableFuture<Integer> arbiter(PartitionGroup proposal) {
        TopicImage topic = proposal.topic();
        return topic.partitionCount() == 1
                ? CompletableFuture.completedFuture(0)
                : writer.claim(from, id.claim(topic.id(), proposal.partition()), true)
                        .thenApply(result -> {
                            if (result.error() != Errors.NONE) {
                                return arbiterIn(result, topic);
                            }
                            isFirst |= result.originalTimestampMs().isEmpty();
                            return proposal.partition();
                        });
    }

    /** Returns the partition of an existing claim. */
    static int arbiterIn(WriteResult result, TopicImage topic) {
        int partition = CommandId.claimedPartition(result.storedDigest());
        if (result.error() != CommandId.REUSED || partition >= topic.partitionCount()) {
            Object cause = result.error() == CommandId.REUSED ? "partition " + partition + " is new" : result.error();
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
                    "cannot look up the id in " + CommandId.CLAIMS_TOPIC + " (" + cause + "); retry");
        }
        return partition;
    }
}
