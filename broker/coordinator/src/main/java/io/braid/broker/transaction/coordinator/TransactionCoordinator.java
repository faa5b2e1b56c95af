package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.Coordinator;
import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.coordinator.FutureReply;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.handler.NextEntries;
import io.braid.broker.transaction.OpenPartition;
import io.braid.broker.transaction.Participant;
import io.braid.controller.MetadataVersion;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/**
 * The transactional ids that this broker coordinates, for the handlers of requests: each goes to the partition of its id.
 *
 * <p>Thread-safe; nothing blocks. A future completes on any thread, with the exception of a Kafka error when the request failed.
 */
public final class TransactionCoordinator {
    private static final int IDS_A_PAGE = 10_000;
    /** However many partitions there are. */
    private static final int MIN_IDS_A_PART = 100;

    private final CoordinatorPartitions<TransactionCore, TransactionRecord, TransactionRequest> partitions;
    private final CoordinatorTopic topic;
    private final OpenPartitions openPartitions;

    TransactionCoordinator(
            CoordinatorPartitions<TransactionCore, TransactionRecord, TransactionRequest> partitions,
            CoordinatorTopic topic,
            OpenPartitions openPartitions) {
        this.partitions = partitions;
        this.topic = topic;
        this.openPartitions = openPartitions;
    }

    /** A producer's id and epoch. */
    public record Producer(long id, short epoch) {
        private static Producer of(ProducerIdentity identity) {
            return new Producer(identity.id(), identity.epoch());
        }

        private ProducerIdentity identity() {
            return new ProducerIdentity(id, epoch);
        }
    }

    /**
     * A transactional id as it is shown.
     *
     * @param startedMs of its latest transaction, -1 when there was none
     */
    public record Described(
            String transactionalId, Producer producer, String state, int timeoutMs, long startedMs, boolean open) {
        private static Described of(String id, TransactionState state) {
            return new Described(
                    id,
                    new Producer(state.producerId(), state.producerEpoch()),
                    state.status().protocolName(),
                    state.timeoutMs(),
                    state.startedMs(),
                    !state.participants().isEmpty());
        }
    }

    /** Whether every broker of the cluster knows transactions. */
    public boolean isEnabled() {
        return partitions.image().metadataVersion() >= MetadataVersion.TRANSACTIONS;
    }

    /** Finds the coordinators of transactional ids, one for each, for clients of a listener; makes the topic if need be. */
    public CompletableFuture<List<Coordinator>> find(List<String> transactionalIds, String listener) {
        return topic.find(transactionalIds, listener);
    }

    /**
     * Gives a transactional id to a producer, in an epoch that fences whoever had it.
     *
     * @param user the principal that is charged for a new id
     * @param as who the producer was until now, if it goes on after an error
     */
    public CompletableFuture<Producer> init(String transactionalId, String user, int timeoutMs, Optional<Producer> as) {
        return this.<ProducerIdentity>ask(reply -> new InitProducer(
                        transactionalId, user, timeoutMs, as.map(Producer::identity), InitProducer.NOT_ASKED, reply))
                .thenApply(Producer::of);
    }

    /**
     * Takes note of what an older client is going to write to.
     *
     * @param verifyOnly whether they are to be in the transaction already
     */
    public CompletableFuture<Errors> add(
            String transactionalId, Producer producer, List<Participant> participants, boolean verifyOnly) {
        return ask(reply -> new AddParticipants(transactionalId, producer.identity(), participants, verifyOnly, reply));
    }

    /**
     * Commits or aborts; completes when that is decided, with the producer as it goes on.
     *
     * @param epochs whether the client takes a new epoch for each transaction
     */
    public CompletableFuture<Producer> end(String transactionalId, Producer producer, boolean commit, boolean epochs) {
        return this.<ProducerIdentity>ask(reply -> new EndTransaction(
                        transactionalId, producer.identity(), commit, epochs, InitProducer.NOT_ASKED, reply))
                .thenApply(Producer::of);
    }

    public CompletableFuture<Described> describe(String transactionalId) {
        return this.<TransactionState>ask(reply -> new DescribeTransaction(transactionalId, reply))
                .thenApply(state -> Described.of(transactionalId, state));
    }

    /** The partitions in which the id's transaction has something; asks the shards that take part. */
    public CompletableFuture<List<OpenPartition>> partitions(String transactionalId) {
        return this.<TransactionState>ask(reply -> new DescribeTransaction(transactionalId, reply))
                .thenCompose(openPartitions::of);
    }

    /** All ids of the partitions that this broker leads; COORDINATOR_LOAD_IN_PROGRESS while one of them is loaded. */
    public CompletableFuture<List<Described>> list() {
        return partitions.inspectAll(core -> core.state().keys().stream()
                .map(id -> Described.of(id, core.state().get(id).orElseThrow()))
                .toList());
    }

    /** The next of these ids, in their order, of the partitions that this broker leads. */
    public CompletableFuture<NextEntries.Page<Described>> page(String after, Predicate<Described> wanted) {
        int each = Math.max(MIN_IDS_A_PART, IDS_A_PAGE / Math.max(1, partitions.count()));
        return partitions
                .inspectAll(core -> {
                    NextEntries<Described> next = new NextEntries<>(after, each);
                    core.state().forEach((id, state) -> {
                        if (next.reaches(id)) {
                            Described one = Described.of(id, state);
                            if (wanted.test(one)) {
                                next.offer(id, one);
                            }
                        }
                    });
                    return List.of(next);
                })
                .thenApply(NextEntries::join);
    }

    /** Whether there is a state of that name. */
    public static boolean isState(String name) {
        return TransactionStatus.named(name).isPresent();
    }

    private <R> CompletableFuture<R> ask(Function<Reply<R>, TransactionRequest> request) {
        FutureReply<R> reply = new FutureReply<>();
        partitions.submit(request.apply(reply));
        return reply.future();
    }
}
