package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.Coordinator;
import io.braid.client.IdentifiedOffsets;
import io.braid.client.MemberOffsets;
import io.braid.client.network.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownProducerIdException;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the transactions of one producer, one at a time. In the second transaction protocol ({@code transaction.version}
 * 2, KIP-890), writing to a partition adds it to the transaction, and every transaction ends with an epoch bump. In the
 * first protocol, partitions are added explicitly before they are written, and the producer requests a new epoch after
 * an abort, because it cannot know which sequence numbers the brokers have seen. Owned by the event loop, on which all
 * methods are called and all futures complete.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class Transactions implements BatchScope {
    private static final Logger log = LoggerFactory.getLogger(Transactions.class);

    private static final String FEATURE = "transaction.version";
    private static final int FIRST_WITH_EPOCHS = 2;
    private static final int INIT_VERSIONS = 5;
    private static final int ADD_PARTITIONS_VERSIONS = 3; // later versions are for brokers only
    private static final int ADD_GROUP_VERSIONS = 4;
    private static final int OFFSETS_VERSIONS = 5;
    private static final int END_VERSIONS = 5;

    /** The last request versions of the first protocol. Later versions signal the second protocol to the broker. */
    private static final int FIRST_PROTOCOL_OFFSETS = 4;

    private static final int FIRST_PROTOCOL_END = 4;
    private static final int FIRST_PROTOCOL_PRODUCE = 11;

    private final ClusterClient cluster;
    private final SharedAccumulator shared;
    private final String transactionalId;
    private final TransactionMessages messages;
    private final TransactionFailures failures;
    private final CoordinatorCalls coordinator;
    private final CompletableFuture<Void> started = new CompletableFuture<>();
    private Optional<GroupCalls> group = Optional.empty();
    private final List<KeyDependency> dependencies = new ArrayList<>();
    private Sender sender;

    private ProducerIdentity identity = ProducerIdentity.NONE;
    private volatile boolean epochs; // the second protocol: one epoch per transaction
    private Stage stage = Stage.STARTING;
    private boolean joined; // the coordinator may know about the transaction
    private int announcements; // AddPartitionsToTxn requests in flight
    private int offsets; // offset commits in flight
    private Optional<RuntimeException> failure = Optional.empty(); // set if the open transaction can only be aborted
    private Optional<RuntimeException> fatal = Optional.empty();
    private Optional<End> end = Optional.empty(); // the commit or abort in progress

    private enum Stage {
        STARTING,
        READY,
        OPEN
    }

    private record GroupCalls(String id, CoordinatorCalls calls) {}

    private static final class End {
        final boolean commit;
        final CompletableFuture<Void> done = new CompletableFuture<>();
        boolean sent;

        End(boolean commit) {
            this.commit = commit;
        }
    }

    Transactions(ClusterClient cluster, SharedAccumulator shared, String transactionalId, Duration timeout) {
        this.cluster = cluster;
        this.shared = shared;
        this.transactionalId = transactionalId;
        this.messages = new TransactionMessages(transactionalId, Math.toIntExact(timeout.toMillis()));
        this.failures = new TransactionFailures(transactionalId, timeout);
        this.coordinator = new CoordinatorCalls(cluster, Coordinator.Kind.TRANSACTION, transactionalId);
        rejectRecords(noTransaction());
    }

    private static RuntimeException noTransaction() {
        return new IllegalStateException("no transaction is open; call begin() first");
    }

    private void rejectRecords(RuntimeException reason) {
        shared.gate(gate -> {
            gate.close(reason);
            return null;
        });
    }

    // ---- the producer id

    /** Initializes the transactional id, which fences its previous owner and aborts that owner's open transaction. */
    void start(Sender by) {
        sender = by;
        initProducerId(ProducerIdentity.NONE).whenComplete((done, failed) -> {
            if (failed == null) {
                stage = Stage.READY;
                started.complete(null);
            } else {
                onFatal(Failures.unchecked(failed));
            }
        });
    }

    /** Returns a future that completes when the producer has its id. Any thread may wait for it. */
    CompletableFuture<Void> started() {
        return started;
    }

    private CompletableFuture<Void> initProducerId(ProducerIdentity as) {
        return coordinator
                .submit(
                        ApiKeys.INIT_PRODUCER_ID,
                        INIT_VERSIONS,
                        version -> messages.init(as),
                        reply -> Errors.forCode(((InitProducerIdResponseData) reply).errorCode()))
                .thenAccept(reply -> {
                    InitProducerIdResponseData response = (InitProducerIdResponseData) reply;
                    check(Errors.forCode(response.errorCode()));
                    epochs = coordinator.feature(FEATURE) >= FIRST_WITH_EPOCHS;
                    become(response.producerId(), response.producerEpoch());
                });
    }

    private void become(long id, short epoch) {
        identity = new ProducerIdentity(id, epoch, true);
        log.debug("producer transactional id={} id={} epoch={}", transactionalId, id, epoch);
        sender.change(accumulator -> accumulator.identity(identity));
    }

    private void check(Errors error) {
        if (error != Errors.NONE) {
            throw failures.of(error);
        }
    }

    // ---- application calls

    CompletableFuture<Void> begin() {
        if (fatal.isPresent()) {
            return CompletableFuture.failedFuture(fatal.get());
        }
        if (stage != Stage.READY) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    stage == Stage.OPEN
                            ? "a transaction is already open; commit or abort it first"
                            : "the producer has no id yet"));
        }
        stage = Stage.OPEN;
        joined = false;
        dependencies.clear();
        boolean announces = !epochs;
        shared.gate(gate -> {
            gate.open(announces);
            return null;
        });
        return CompletableFuture.completedFuture(null);
    }

    /** Makes the commit depend on a key that the transaction only reads. */
    CompletableFuture<Void> require(KeyDependency key) {
        Optional<RuntimeException> rejection =
                rejection().or(() -> end.map(now -> new IllegalStateException("the transaction is ending")));
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        dependencies.add(key);
        return CompletableFuture.completedFuture(null);
    }

    /** Adds offsets to the transaction. */
    CompletableFuture<Void> sendOffsets(MemberOffsets read) {
        Optional<RuntimeException> rejection = rejection();
        if (rejection.isPresent()) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        if (end.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalStateException("the transaction is ending"));
        }
        if (read.offsets().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        joined = true;
        offsets++;
        CompletableFuture<Void> known = epochs ? CompletableFuture.completedFuture(null) : addGroup(read.groupId());
        CompletableFuture<Void> done = new CompletableFuture<>();
        known.thenCompose(any -> commitOffsets(read, true))
                .thenCompose(any -> commitOffsets(read, false))
                .whenComplete((any, failed) -> {
                    offsets--;
                    if (failed == null) {
                        done.complete(null);
                    } else {
                        forgetGroup();
                        onFailure(Failures.unchecked(failed));
                        done.completeExceptionally(fatal.or(() -> failure).orElseGet(() -> Failures.unchecked(failed)));
                    }
                    sender.wake();
                });
        return done;
    }

    private CompletableFuture<Void> addGroup(String id) {
        return coordinator
                .submit(
                        ApiKeys.ADD_OFFSETS_TO_TXN,
                        ADD_GROUP_VERSIONS,
                        version -> messages.addGroup(identity, id),
                        response -> Errors.forCode(((AddOffsetsToTxnResponseData) response).errorCode()))
                .thenAccept(response -> check(Errors.forCode(((AddOffsetsToTxnResponseData) response).errorCode())));
    }

    /** Commits the offsets of the topics with ids, or of the other topics. One request cannot have both. */
    private CompletableFuture<Void> commitOffsets(MemberOffsets read, boolean withIds) {
        IdentifiedOffsets identified = IdentifiedOffsets.of(read);
        List<TopicPartition> partitions = read.offsets().keySet().stream()
                .filter(partition -> identified.topicIds().containsKey(partition.topic()) == withIds)
                .toList();
        if (partitions.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        if (aborting()) {
            return CompletableFuture.failedFuture(new ApiException("the transaction was aborted"));
        }
        int highest = withIds ? TransactionMessages.FIRST_OFFSETS_WITH_IDS : OFFSETS_VERSIONS;
        Function<ApiMessage, Errors> error = withIds
                ? response -> TransactionMessages.offsetCommitError(response, identified.metadataVersion())
                : TransactionMessages::offsetCommitError;
        return callsTo(read.groupId())
                .submit(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        epochs ? highest : FIRST_PROTOCOL_OFFSETS,
                        version -> messages.offsets(identity, read, partitions, version),
                        error)
                .thenAccept(response -> check(error.apply(response)));
    }

    private CoordinatorCalls callsTo(String groupId) {
        if (group.filter(calls -> calls.id().equals(groupId)).isEmpty()) {
            forgetGroup();
            group = Optional.of(
                    new GroupCalls(groupId, new CoordinatorCalls(cluster, Coordinator.Kind.GROUP, groupId)));
        }
        return group.get().calls();
    }

    private void forgetGroup() {
        group.ifPresent(old -> old.calls().close());
        group = Optional.empty();
    }

    private boolean aborting() {
        return end.filter(now -> !now.commit).isPresent();
    }

    /** Commits once all records are acknowledged. A repeated call returns the same future. */
    CompletableFuture<Void> commit() {
        return end(true);
    }

    /** Aborts once no records are in flight. A repeated call returns the same future. */
    CompletableFuture<Void> abort() {
        return end(false);
    }

    /** Aborts the open transaction, or waits for a commit or abort that is already in progress. */
    CompletableFuture<Void> abortIfOpen() {
        if (end.isPresent()) {
            return end.get().done;
        }
        return stage == Stage.OPEN && fatal.isEmpty() ? end(false) : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> end(boolean commit) {
        if (end.isPresent()) {
            return end.get().commit == commit
                    ? end.get().done
                    : CompletableFuture.failedFuture(new IllegalStateException(
                            "the transaction is being " + (commit ? "aborted; call abort" : "committed; call commit")
                                    + " again to wait for the result"));
        }
        Optional<RuntimeException> rejection = rejection();
        if (rejection.isPresent() && (commit || failure.isEmpty() || fatal.isPresent())) {
            return CompletableFuture.failedFuture(rejection.get());
        }
        End started = new End(commit);
        end = Optional.of(started);
        if (commit) {
            rejectRecords(new IllegalStateException("the transaction is being committed"));
            shared.flush();
        } else {
            abandonRecords(new ApiException("the transaction was aborted"));
        }
        sender.wake();
        return started.done;
    }

    /** Returns the reason why no transactional operation is possible, if any. */
    private Optional<RuntimeException> rejection() {
        return fatal.or(() -> stage == Stage.OPEN ? failure : Optional.of(noTransaction()));
    }

    private void abandonRecords(RuntimeException reason) {
        rejectRecords(reason);
        sender.change(accumulator -> accumulator.abandonAll(reason, System.nanoTime()));
    }

    // ---- polling

    @Override
    public void poll() {
        announce();
        end.filter(now -> !now.sent && maySendEnd(now)).ifPresent(this::sendEnd);
    }

    /** Adds newly written partitions to the transaction. Only the first protocol needs this. */
    private void announce() {
        List<PartitionState> partitions = shared.gate(TransactionGate::takeUnannounced);
        if (partitions.isEmpty() || fatal.isPresent() || failure.isPresent()) {
            return;
        }
        joined = true;
        announcements++;
        coordinator
                .submit(
                        ApiKeys.ADD_PARTITIONS_TO_TXN,
                        ADD_PARTITIONS_VERSIONS,
                        version -> messages.announce(identity, partitions),
                        TransactionMessages::announced)
                .thenAccept(response -> check(TransactionMessages.announced(response)))
                .whenComplete((done, failed) -> {
                    announcements--;
                    if (failed == null) {
                        sender.change(accumulator -> accumulator.announced(partitions));
                    } else {
                        onFailure(Failures.unchecked(failed));
                    }
                    sender.wake();
                });
    }

    /** Returns whether EndTxn may be sent. It must not overtake requests that are still in flight. */
    private boolean maySendEnd(End now) {
        if (!now.commit) {
            group.ifPresent(calls -> calls.calls().stopRetrying());
        }
        return announcements == 0 && offsets == 0 && !shared.call(Accumulator::hasUnfinished);
    }

    private void sendEnd(End now) {
        now.sent = true;
        if (now.commit && !dependencies.isEmpty()) {
            validate(now);
        } else {
            finish(now);
        }
    }

    /** Follows the last write, so that of two transactions that read each other's keys, at least one finds the other's record. */
    private void validate(End now) {
        CompletableFuture<Void> valid = CompletableFuture.completedFuture(null);
        for (KeyDependency key : dependencies) {
            valid = valid.thenCompose(earlier -> key.validate(cluster));
        }
        valid.whenComplete((all, failed) -> {
            if (end.equals(Optional.of(now)) && failed == null) {
                finish(now);
            } else if (end.equals(Optional.of(now))) {
                onFailure(Failures.unchecked(failed));
            }
        });
    }

    private void finish(End now) {
        if (!joined && !shared.gate(TransactionGate::used)) {
            ended(now);
            return;
        }
        submitEnd(now.commit).thenCompose(response -> onEnd(now, response)).whenComplete((done, failed) -> {
            if (failed == null && now.commit && !epochs && sender.routes().isFull()) {
                initProducerId(identity).whenComplete((renewed, rejected) -> {
                    ended(now); // The transaction is committed, even if the producer cannot continue.
                    if (rejected != null) {
                        onFatal(Failures.unchecked(rejected));
                    }
                });
            } else if (failed == null) {
                ended(now);
            } else {
                notEnded(now, Failures.unchecked(failed));
            }
        });
    }

    private CompletableFuture<EndTxnResponseData> submitEnd(boolean commit) {
        return coordinator
                .submit(
                        ApiKeys.END_TXN,
                        epochs ? END_VERSIONS : FIRST_PROTOCOL_END,
                        version -> messages.end(identity, commit),
                        response -> Errors.forCode(((EndTxnResponseData) response).errorCode()))
                .thenApply(EndTxnResponseData.class::cast);
    }

    private CompletableFuture<Void> onEnd(End now, EndTxnResponseData response) {
        Errors error = Errors.forCode(response.errorCode());
        if (now.commit && epochs && error == Errors.PRODUCER_FENCED) {
            // An abort succeeds if the transaction timed out, and fails if another producer has taken the id.
            return submitEnd(false).thenAccept(aborted -> {
                check(Errors.forCode(aborted.errorCode()));
                throw failures.of(Errors.INVALID_TXN_STATE);
            });
        }
        check(error);
        if (response.producerId() >= 0) {
            become(response.producerId(), response.producerEpoch());
        }
        return now.commit || epochs ? CompletableFuture.completedFuture(null) : initProducerId(identity);
    }

    private void ended(End now) {
        stage = Stage.READY;
        failure = Optional.empty();
        end = Optional.empty();
        rejectRecords(noTransaction());
        now.done.complete(null);
    }

    private void notEnded(End now, RuntimeException cause) {
        // After a transaction timeout, the coordinator still recognizes a producer that uses the second protocol, and
        // gives it a new epoch when it aborts.
        boolean timedOut = epochs && cause instanceof InvalidTxnStateException;
        boolean abortable = now.commit
                && (timedOut
                        || cause instanceof TransactionAbortableException
                        || cause instanceof UnknownProducerIdException);
        if (abortable) {
            onFailure(cause);
        } else {
            onFatal(cause);
        }
    }

    // ---- failures

    /** Marks the transaction as abortable, or fails the producer if the error is fatal. */
    @Override
    public void onFailure(RuntimeException cause) {
        if (TransactionFailures.isFatal(cause)) {
            onFatal(cause);
            return;
        }
        if (stage != Stage.OPEN || aborting() || failure.isPresent() || fatal.isPresent()) {
            return;
        }
        RuntimeException abortable = TransactionFailures.abortable(cause);
        failure = Optional.of(abortable);
        Optional<End> committing = end;
        end = Optional.empty();
        abandonRecords(abortable);
        committing.ifPresent(now -> now.done.completeExceptionally(abortable));
    }

    /** Handles a send that has failed before it reached a batch. A transaction that is ending has not accepted that record. */
    void onRejected(RuntimeException cause) {
        if (stage == Stage.OPEN && end.isEmpty()) {
            onFailure(cause);
        }
    }

    private void onFatal(RuntimeException given) {
        if (fatal.isPresent()) {
            return;
        }
        RuntimeException cause = given instanceof TransactionalIdAuthorizationException
                ? failures.of(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED)
                : given;
        log.debug("transactional producer stopped transactional id={} cause={}", transactionalId, cause.toString());
        fatal = Optional.of(cause);
        Optional<End> ending = end;
        end = Optional.empty();
        abandonRecords(cause);
        started.completeExceptionally(cause);
        ending.ifPresent(now -> now.done.completeExceptionally(cause));
    }

    void close() {
        onFatal(new IllegalStateException("the producer is closed"));
        coordinator.close();
        forgetGroup();
    }

    // ---- batch scope

    @Override
    public Optional<String> transactionalId() {
        return Optional.of(transactionalId);
    }

    @Override
    public int produceVersions() {
        return epochs ? Sender.PRODUCE_VERSIONS : FIRST_PROTOCOL_PRODUCE;
    }
}
