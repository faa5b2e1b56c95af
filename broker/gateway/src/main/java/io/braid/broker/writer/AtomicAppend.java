package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.limit.RetryDelay;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Appends to several keys, all or nothing. If one partition has all keys, its leader checks the conditions and stores one batch.
 * Otherwise a transaction follows the order of Silo (Tu et al., 2013): it writes, validates the keys that it has only read, and commits.
 * A record of an open transaction locks its key, because every other condition on the key is undecided until the marker.
 *
 * <p>The first attempt writes to all partitions concurrently, and aborts if a key is locked. Later attempts write in a fixed order, and wait.
 * Validation never waits, so no cycle of waits can form. Owned by the sender's loop.
 */
final class AtomicAppend {
    /** Outlasts the transaction of a failed node. */
    private static final long MAX_RETRY_MS = 2L * CommandId.TRANSACTION_TIMEOUT_MS;

    /** The time for which an attempt waits for further keys while it holds some. */
    private static final long MAX_HOLD_MS = 1_000;

    private static final Set<Errors> MAY_BE_STORED = EnumSet.of(
            Errors.REQUEST_TIMED_OUT,
            Errors.NETWORK_EXCEPTION,
            Errors.NOT_LEADER_OR_FOLLOWER,
            Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
            Errors.KAFKA_STORAGE_ERROR);

    private static final long FIRST_BACKOFF_MS = 2;
    private static final long MAX_BACKOFF_MS = 100;

    private final SharedWriter writer;
    private final Sender from;
    private final List<KeyWrite> request;
    private final KeyValidation validation;
    private final List<PartitionGroup> groups;
    private final boolean isOneBatch;
    private final boolean isRepeatable;

    /** Without an id from the client, a transaction has a random one. */
    private final Optional<CommandId> id;

    /** Null without an id from the client. */
    private final CommandClaim claim;

    /** Whether the last attempt has met another use of its id. */
    private boolean collided;

    private final long startMs;
    private int attempts;

    /** Whether an attempt with an id may have stored the records. */
    private boolean inDoubt;

    AtomicAppend(
            SharedWriter writer,
            Sender from,
            List<KeyWrite> request,
            Optional<CommandId> given,
            Function<KeyQuery, CompletableFuture<KeyResult>> reader) {
        this.writer = writer;
        this.from = from;
        this.request = request;
        this.validation = new KeyValidation(request, reader);
        this.groups = PartitionGroup.of(request, topic -> Optional.of(topic.keyPlacement()));
        this.isOneBatch = groups.size() == 1
                && request.stream()
                        .allMatch(key ->
                                !key.records().isEmpty() || (groups.get(0).isHomeOf(key) && key.isDecidedInHome()));
        this.isRepeatable = given.isPresent();
        this.id = isOneBatch || isRepeatable
                ? given
                : Optional.of(CommandId.of(runtime().random().nextLong(), 0));
        this.claim = given.map(first -> new CommandClaim(writer, from, groups, first))
                .orElse(null);
        this.startMs = runtime().monotonicMs();
    }

    CompletableFuture<KeysAppended> run() {
        return attempt().exceptionallyCompose(failure -> {
            if (!(Errors.maybeUnwrapException(failure) instanceof ApiException cause)) {
                return CompletableFuture.failedFuture(failure);
            }
            // Without an id, a retry could store the records twice.
            boolean retriable = id.isPresent()
                    ? cause instanceof RetriableException
                    : Errors.forException(cause) == KeyCondition.UNDECIDED;
            if (retriable
                    && runtime().monotonicMs() - startMs < MAX_RETRY_MS
                    && !from.abandoned().getAsBoolean()) {
                return pause(attempts++).thenCompose(paused -> run());
            }
            throw inDoubt && Errors.forException(cause) != CommandId.REUSED
                    ? Errors.REQUEST_TIMED_OUT.exception(
                            "the records may or may not have been written: " + cause.getMessage())
                    : cause;
        });
    }

    private CompletableFuture<KeysAppended> attempt() {
        CompletableFuture<Void> start = CompletableFuture.completedFuture(null);
        return collided
                ? start.thenCompose(now -> afterCollision())
                : start.thenCompose(now -> checkAndWrite()).exceptionallyCompose(this::onFailure);
    }

    /** A request that has lost its own claim waits, so that rivals stop making each other's ids void. */
    private CompletableFuture<KeysAppended> onFailure(Throwable failure) {
        if (!isRepeatable || Errors.forException(failure) != CommandId.REUSED) {
            return CompletableFuture.failedFuture(failure);
        }
        collided = true;
        return claim.isFirst() ? CompletableFuture.failedFuture(idInUse()) : attempt();
    }

    /** Returns the result of the command that has the id. If there is none, continues with the id's successor. */
    private CompletableFuture<KeysAppended> afterCollision() {
        return search().thenCompose(earlier -> earlier.map(CompletableFuture::completedFuture)
                .orElseGet(() -> claim.advance()
                        .exceptionally(failure -> {
                            throw Errors.forException(failure) == CommandId.REUSED
                                    ? idInUse()
                                    : new CompletionException(Errors.maybeUnwrapException(failure));
                        })
                        .thenCompose(advanced -> {
                            collided = false;
                            return attempt();
                        })));
    }

    private static ApiException idInUse() {
        return KeyCondition.UNDECIDED.exception("another request with the same id is running; retry");
    }

    private CompletableFuture<Optional<KeysAppended>> search() {
        return new CommandSearch(writer, from, currentId()).result(request);
    }

    private CommandId currentId() {
        return isRepeatable ? claim.id() : id.orElseThrow();
    }

    private CompletableFuture<?> acquireId() {
        return isRepeatable ? claim.acquire() : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<KeysAppended> checkAndWrite() {
        Map<Integer, Optional<KeyVersion>> outdated = outdatedVersions();
        if (!outdated.isEmpty()) {
            return unlessStored(outdated);
        }
        return validation.check(this::isCheckedFirst).thenCompose(conflicts -> {
            if (!conflicts.isEmpty()) {
                return unlessStored(conflicts);
            }
            if (isOneBatch) {
                return acquireId().thenCompose(acquired -> writeBatch());
            }
            return groups.isEmpty() ? validate(Map.of()) : transact();
        });
    }

    /** Returns the keys whose version belongs to a deleted topic or an earlier placement. */
    private Map<Integer, Optional<KeyVersion>> outdatedVersions() {
        Map<Integer, Optional<KeyVersion>> outdated = new TreeMap<>();
        for (int i = 0; i < request.size(); i++) {
            TopicImage topic = request.get(i).topic();
            if (request.get(i)
                    .ifVersion()
                    .filter(version -> !version.topicId().equals(topic.id())
                            || version.fingerprint() < topic.keyPlacement().fingerprint())
                    .isPresent()) {
                outdated.put(i, Optional.empty());
            }
        }
        return outdated;
    }

    /** No append can undo the existence of a key, or add records outside its home, so these conditions still hold at the commit. */
    private boolean isCheckedFirst(KeyWrite key) {
        return key.records().isEmpty() ? !isOneBatch && key.ifExists().orElse(false) : !key.isDecidedInHome();
    }

    /** A retry conflicts with its own records. Only the written partitions recognize it before they check a condition. */
    private CompletableFuture<KeysAppended> unlessStored(Map<Integer, Optional<KeyVersion>> conflicts) {
        KeysAppended rejected = new KeysAppended(Map.of(), conflicts);
        return isRepeatable || inDoubt
                ? search().thenApply(found -> found.orElse(rejected))
                : CompletableFuture.completedFuture(rejected);
    }

    private CompletableFuture<KeysAppended> writeBatch() {
        boolean doubtedBefore = inDoubt;
        inDoubt = isRepeatable;
        return send(groups.get(0), OptionalInt.empty()).thenApply(result -> {
            inDoubt = doubtedBefore || (isRepeatable && MAY_BE_STORED.contains(result.error()));
            return outcome(List.of(result));
        });
    }

    private CompletableFuture<KeysAppended> transact() {
        CommandTransaction transaction = writer.transaction(from, currentId());
        CompletableFuture<?> acquired = acquireId(); // only the commit depends on it
        return transaction
                .begin()
                .thenCompose(epoch -> writeAll(epoch)
                        .thenCombine(acquired, (results, unused) -> results)
                        .thenApply(this::outcome)
                        .thenCompose(written -> isNew(written)
                                ? validate(written.stored())
                                : CompletableFuture.completedFuture(written))
                        .exceptionallyCompose(failure -> abort(transaction, epoch)
                                .thenCompose(aborted -> CompletableFuture.failedFuture(failure)))
                        .thenCompose(result -> (isNew(result) ? commit(transaction, epoch) : abort(transaction, epoch))
                                .thenApply(ended -> result)));
    }

    private CompletableFuture<Void> commit(CommandTransaction transaction, int epoch) {
        inDoubt = true;
        return transaction.end(epoch, true);
    }

    /** If the abort fails, the transaction times out. */
    private static CompletableFuture<Void> abort(CommandTransaction transaction, int epoch) {
        return transaction.end(epoch, false).exceptionally(ignored -> null);
    }

    private static boolean isNew(KeysAppended result) {
        return result.conflicts().isEmpty() && !result.isDuplicate();
    }

    private CompletableFuture<KeysAppended> validate(Map<Integer, KeysAppended.Stored> stored) {
        return validation
                .check(key -> key.records().isEmpty() && !isCheckedFirst(key))
                .thenApply(conflicts -> new KeysAppended(conflicts.isEmpty() ? stored : Map.of(), conflicts));
    }

    private CompletableFuture<List<WriteResult>> writeAll(int epoch) {
        return attempts == 0
                ? writeRest(epoch, new ArrayList<>())
                : writeInOrder(epoch, new ArrayList<>(), 0, runtime().monotonicMs() + MAX_HOLD_MS);
    }

    private CompletableFuture<List<WriteResult>> writeRest(int epoch, List<WriteResult> results) {
        return SharedWriter.forAll(
                        groups.subList(results.size(), groups.size()), group -> send(group, OptionalInt.of(epoch)))
                .thenApply(rest -> {
                    results.addAll(rest);
                    return results;
                });
    }

    /** Stops after the first error. After a conflict, the arbiter must still confirm that the id is not void. */
    private CompletableFuture<List<WriteResult>> writeInOrder(
            int epoch, List<WriteResult> results, int waits, long untilMs) {
        return send(groups.get(results.size()), OptionalInt.of(epoch)).thenCompose(result -> {
            if (result.error() == KeyCondition.UNDECIDED && runtime().monotonicMs() < untilMs) {
                return pause(waits).thenCompose(paused -> writeInOrder(epoch, results, waits + 1, untilMs));
            }
            results.add(result);
            if (isRepeatable && !result.unmet().isEmpty()) {
                return writeRest(epoch, results);
            }
            return result.error() == Errors.NONE && results.size() < groups.size()
                    ? writeInOrder(epoch, results, 0, untilMs)
                    : CompletableFuture.completedFuture(results);
        });
    }

    private CompletableFuture<WriteResult> send(PartitionGroup group, OptionalInt epoch) {
        Append append = group.append(request)
                .requiring(checkedBy(group).stream()
                        .map(request::get)
                        .map(key -> new KeyRequirement(key.key(), key.inHome()))
                        .toList());
        return id.isPresent()
                ? writer.append(from, append, group.idIn(currentId()), epoch)
                : writer.append(from, append);
    }

    /** Includes the keys without a condition, because two appends could otherwise reach them in different orders. */
    private List<Integer> checkedBy(PartitionGroup group) {
        List<Integer> keys = new ArrayList<>(request.size());
        for (int i = 0; i < request.size(); i++) {
            KeyWrite key = request.get(i);
            if ((isOneBatch || group.keys().contains(i))
                    && (key.isConditional() || (request.size() > 1 && key.hasVersions()))) {
                keys.add(i);
            }
        }
        return keys;
    }

    /** Combines the results of the first groups. A reused id takes precedence over a conflict, and a conflict over other errors. */
    private KeysAppended outcome(List<WriteResult> results) {
        Map<Integer, KeysAppended.Stored> stored = new TreeMap<>();
        Map<Integer, Optional<KeyVersion>> conflicts = new TreeMap<>();
        List<ApiException> failures = new ArrayList<>(0);
        int duplicates = 0;
        for (int i = 0; i < results.size(); i++) {
            PartitionGroup group = groups.get(i);
            WriteResult result = results.get(i);
            if (result.error() == CommandId.REUSED) {
                throw CommandId.REUSED.exception();
            } else if (!result.unmet().isEmpty()) {
                List<Integer> checked = checkedBy(group);
                result.unmet().forEach((index, current) -> conflicts.put(checked.get(index), Optional.of(current)));
            } else if (result.error() != Errors.NONE || result.stream().isPresent()) {
                failures.add(failureOf(group, result));
            } else {
                group.addTo(stored, request, result);
                duplicates += result.originalTimestampMs().isPresent() ? 1 : 0;
            }
        }
        if (duplicates > 0 && duplicates + failures.size() < results.size()) {
            throw CommandId.REUSED.exception(); // a topic was created again, or some partitions have forgotten the id
        }
        // A conflict can be with the command's own records under a successor of the id, which only the arbiter reveals.
        boolean doubtful =
                isRepeatable && failures.stream().anyMatch(one -> Errors.forException(one) != KeyCondition.UNDECIDED);
        if (doubtful || (conflicts.isEmpty() && !failures.isEmpty())) {
            throw failures.stream()
                    .filter(one -> !(one instanceof RetriableException))
                    .findFirst()
                    .orElse(failures.get(0));
        }
        return new KeysAppended(conflicts.isEmpty() ? stored : Map.of(), conflicts);
    }

    private static ApiException failureOf(PartitionGroup group, WriteResult result) {
        if (result.error() == KeyCondition.CONFLICT) {
            return Errors.BROKER_NOT_AVAILABLE.exception(
                    "the partitions of " + group.topic().name() + " have just changed; retry");
        }
        return CommandTransaction.isOver(result.error())
                ? Errors.COORDINATOR_NOT_AVAILABLE.exception(
                        "the transaction of the append has timed out, or a retry has replaced it; retry")
                : PartitionGroup.failure(group.topic(), group.partition(), result);
    }

    /** Waits for a random time, so that rivals stop colliding. */
    private CompletableFuture<Void> pause(int earlierPauses) {
        long ms =
                1 + runtime().fastRandom().nextLong(RetryDelay.after(earlierPauses, FIRST_BACKOFF_MS, MAX_BACKOFF_MS));
        return SharedWriter.pause(from, ms);
    }

    private NodeRuntime runtime() {
        return NodeRuntime.of(from.loop());
    }
}
