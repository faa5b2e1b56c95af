package io.braid.broker.transaction.coordinator;

import io.braid.broker.coordinator.CoordinatorCore;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.KeySweep;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.coordinator.Effects.MarkerRequest;
import io.braid.image.ClusterImage;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * The transaction coordinator's state machine for one partition of {@code __transaction_state}: pure, single-threaded
 * and deterministic. Owned by the thread of the partition's shard.
 */
final class TransactionCore implements CoordinatorCore<TransactionRecord, TransactionRequest> {
    private static final long DEFERRED_RETRY_MS = 1000;
    private static final int EXPIRY_IDS_PER_POLL = 1000;

    private final TransactionConfig config;
    private final Effects effects;
    private final LongSupplier stamps;
    private final BiPredicate<ClusterImage, Participant> stricter;
    private final TransactionStates states;
    private final Map<String, OpenTransaction> open = new HashMap<>();
    private final DeadlineHeap deadlines = new DeadlineHeap();
    private final KeySweep expiry;
    private long lastMs;

    /**
     * @param stamps supplies stamps that are greater than all earlier ones, including those of previous
     *     coordinators
     * @param stricter tests whether a participant's records may require more replicas or fsyncs than this core's log
     */
    TransactionCore(
            TransactionConfig config,
            Effects effects,
            LongSupplier stamps,
            BiPredicate<ClusterImage, Participant> stricter,
            MemoryAccount memory) {
        this.states = new TransactionStates(memory);
        this.config = config;
        this.effects = effects;
        this.stamps = stamps;
        this.stricter = stricter;
        this.expiry = new KeySweep(config.expirationIntervalMs(), EXPIRY_IDS_PER_POLL);
    }

    TransactionConfig config() {
        return config;
    }

    long newStamp() {
        return stamps.getAsLong();
    }

    Effects effects() {
        return effects;
    }

    @Override
    public TransactionStates state() {
        return states;
    }

    @Override
    public void apply(TransactionRecord record) {
        states.apply(record);
    }

    /** Schedules timeouts, and resends the outcome of every transaction in a prepare state. */
    @Override
    public void onLoaded(ClusterImage image, long nowMs) {
        lastMs = Math.max(lastMs, nowMs);
        expiry.start(lastMs);
        for (String id : states.keys()) {
            TransactionState state = states.get(id).orElseThrow();
            if (state.status().isEnding()) {
                List<Participant> all = state.participants().toList();
                open(id).awaitMarkers(all, lastMs);
                open(id).onMarkerResults(List.of(), all, lastMs);
            } else if (state.status() == TransactionStatus.ONGOING && state.predatesRestore(image)) {
                open(id).timeOutBy(lastMs);
            } else if (state.status() == TransactionStatus.ONGOING && state.startedMs() > lastMs) {
                open(id).timeOutBy(lastMs + state.timeoutMs());
            }
            reschedule(id);
        }
    }

    @Override
    public List<DeferredResponse<?>> onUnload(Errors error) {
        List<DeferredResponse<?>> responses = new ArrayList<>();
        open.values()
                .forEach(one -> one.takeWaiting()
                        .forEach(request -> responses.add(DeferredResponse.of(rejecting(request), error))));
        return responses;
    }

    @Override
    public CoordinatorDecision<TransactionRecord, TransactionRequest> decide(
            TransactionRequest request, ClusterImage image, long nowMs) {
        TransactionContext context = newContext(image, nowMs);
        request.decide(context);
        reschedule(request.key());
        return context.decision();
    }

    @Override
    public CoordinatorDecision<TransactionRecord, TransactionRequest> tick(ClusterImage image, long nowMs) {
        TransactionContext context = newContext(image, nowMs);
        for (String id : deadlines.due(context.nowMs())) {
            onDeadline(context, id);
            removeIfCommandExpired(context, id);
            reschedule(id);
        }
        expiry.poll(context.nowMs(), states::keys, id -> removeIfExpired(context, id));
        return context.decision();
    }

    @Override
    public long nextDeadlineMs() {
        return Math.min(deadlines.nextMs(), expiry.nextMs());
    }

    private void removeIfExpired(TransactionContext context, String id) {
        states.get(id).filter(state -> expiresAtMs(state) <= context.nowMs()).ifPresent(state -> context.remove(id));
    }

    /** A command's partitions remember its outcome, so its id is needed only until the transaction has completed. */
    private long expiresAtMs(TransactionState state) {
        if (state.status().isActive() || !state.deferred().isEmpty()) {
            return DeadlineHeap.NEVER;
        }
        if (CommandId.isCommand(state.producerId())) {
            return state.status() == TransactionStatus.EMPTY ? state.updatedMs() + state.timeoutMs() : 0;
        }
        return state.updatedMs() + Math.min(config.idExpirationMs(), DeadlineHeap.NEVER - state.updatedMs());
    }

    /** Keeps the deadline of deferred markers, which the frequent retries of a command would otherwise postpone forever. */
    private void removeIfCommandExpired(TransactionContext context, String id) {
        if (CommandId.isCommand(id)
                && states.get(id).filter(state -> !state.deferred().isEmpty()).isEmpty()) {
            deadlines.cancel(id);
            removeIfExpired(context, id);
        }
    }

    private void onDeadline(TransactionContext context, String id) {
        TransactionState state = states.get(id).orElse(null);
        if (state == null) {
            return;
        }
        if (state.status() == TransactionStatus.ONGOING && timeoutAtMs(id, state) <= context.nowMs()) {
            abort(context, id, state, state.producerEpoch()); // the producer may recover (KIP-588)
            context.afterCommit(effects -> effects.onTimedOut(id));
        }
        for (DeferredMarker marker : state.deferred()) {
            MarkerRequest request = new MarkerRequest(id, marker.end(), List.of(Participant.shard(marker.shardId())));
            context.afterCommit(effects -> effects.sendMarkers(request));
        }
        OpenTransaction transaction = open.get(id);
        if (transaction != null) {
            sendMarkers(context, id, transaction.takeRetries(context.nowMs()));
            for (TransactionRequest request : transaction.takeTimedOut(context.nowMs())) {
                context.respond(rejecting(request), Errors.CONCURRENT_TRANSACTIONS);
            }
        }
    }

    /**
     * Aborts an open transaction that its producer did not end, and fences the producer by bumping the epoch.
     *
     * @param formerEpoch the producer's epoch if it may recover, otherwise -1
     */
    static void abort(TransactionContext context, String id, TransactionState state, short formerEpoch) {
        // Release 0.4.0 could store an open transaction in the highest epoch.
        short fencing = (short) Math.min(state.producerEpoch() + 1, Short.MAX_VALUE);
        context.write(
                id,
                state.ending(
                        false,
                        fencing,
                        formerEpoch,
                        TransactionState.NO_PRODUCER,
                        state.bumpsEpoch(),
                        context.nowMs()));
        context.end(id);
    }

    // ---- completing transactions

    /** Starts completing a transaction; see {@link TransactionContext#end}. */
    void end(TransactionContext context, String id) {
        List<Participant> all = states.get(id).orElseThrow().participants().toList();
        open(id).awaitMarkers(all, context.nowMs());
        if (all.isEmpty()) {
            ended(context, id, states.get(id).orElseThrow());
        } else {
            sendMarkers(context, id, all);
        }
    }

    private void sendMarkers(TransactionContext context, String id, List<Participant> participants) {
        if (!participants.isEmpty()) {
            MarkerRequest request = new MarkerRequest(id, outcome(id), participants);
            context.afterCommit(effects -> effects.sendMarkers(request));
        }
    }

    private TransactionEnd outcome(String id) {
        TransactionState state = states.get(id).orElseThrow();
        return new TransactionEnd(
                state.producerId(), state.producerEpoch(), state.status().commits(), open(id).stamp());
    }

    /** Processes the responses of some participants. */
    void onMarkerResults(TransactionContext context, MarkerResults responses) {
        removeDelivered(context, responses);
        OpenTransaction transaction = open.get(responses.key());
        TransactionState state = states.get(responses.key()).orElse(null);
        if (transaction == null
                || state == null
                || transaction.stamp() != responses.stamp()
                || !state.status().isEnding()) {
            return;
        }
        transaction.onMarkerResults(responses.ended(), responses.failed(), context.nowMs());
        if (transaction.allHaveEnded()) {
            ended(context, responses.key(), state);
        } else if (!awaitsMarkers(state, context.image())) {
            defer(context, responses.key(), transaction.deferrable(context.image(), context.nowMs()));
        }
    }

    /**
     * Returns whether the response to a commit waits for the markers. Either the commit is only then as durable as its records,
     * or it belongs to a command, whose client may load the keys next.
     */
    boolean awaitsMarkers(TransactionState state, ClusterImage image) {
        return state.status() == TransactionStatus.PREPARE_COMMIT
                && (CommandId.isCommand(state.producerId())
                        || state.participants().toList().stream()
                                .anyMatch(participant -> stricter.test(image, participant)));
    }

    /** Completes the transaction without these shards, so that a leaderless shard does not block the id. */
    private void defer(TransactionContext context, String id, List<Participant> shards) {
        if (shards.isEmpty()) {
            return;
        }
        TransactionState state = states.get(id).orElseThrow();
        TransactionEnd end = outcome(id);
        List<DeferredMarker> markers = new ArrayList<>(state.deferred());
        shards.forEach(shard -> markers.add(new DeferredMarker(shard.id(), end)));
        context.afterCommit(effects -> effects.onDeferred(new MarkerRequest(id, end, shards)));
        ended(context, id, state.withDeferred(markers));
    }

    private void removeDelivered(TransactionContext context, MarkerResults responses) {
        states.get(responses.key()).filter(state -> !state.deferred().isEmpty()).ifPresent(state -> {
            List<DeferredMarker> markers = new ArrayList<>(state.deferred());
            if (markers.removeIf(marker -> marker.end().stamp() == responses.stamp()
                    && responses.ended().contains(Participant.shard(marker.shardId())))) {
                context.write(responses.key(), state.withDeferred(markers));
            }
        });
    }

    private void ended(TransactionContext context, String id, TransactionState state) {
        context.write(id, state.ended(context.nowMs()));
        OpenTransaction over = open.remove(id);
        if (over != null) {
            over.takeWaiting().forEach(request -> request.decide(context));
        }
        removeIfCommandExpired(context, id);
    }

    /** Returns the transient state of the id's transaction, creating it if necessary. */
    OpenTransaction open(String id) {
        return open.computeIfAbsent(id, any -> new OpenTransaction(stamps.getAsLong()));
    }

    private TransactionContext newContext(ClusterImage image, long nowMs) {
        lastMs = Math.max(lastMs, nowMs);
        return new TransactionContext(this, image, lastMs);
    }

    private long timeoutAtMs(String id, TransactionState state) {
        OpenTransaction transaction = open.get(id);
        long atMs = state.startedMs() + state.timeoutMs();
        return transaction == null ? atMs : Math.min(atMs, transaction.latestTimeoutMs());
    }

    private void reschedule(String id) {
        states.get(id)
                .filter(state -> CommandId.isCommand(state.producerId()))
                .ifPresent(state -> deadlines.schedule(id, expiresAtMs(state)));
        states.get(id)
                .filter(state -> state.status() == TransactionStatus.ONGOING)
                .ifPresent(state -> deadlines.schedule(id, timeoutAtMs(id, state)));
        states.get(id)
                .filter(state -> !state.deferred().isEmpty())
                .ifPresent(state -> deadlines.schedule(id, lastMs + DEFERRED_RETRY_MS));
        OpenTransaction transaction = open.get(id);
        if (transaction != null) {
            deadlines.schedule(id, transaction.nextDeadlineMs());
        }
    }

    /** Returns a reply that rejects the request once earlier records are committed. */
    private static Reply<Errors> rejecting(TransactionRequest request) {
        return Reply.of(request::reject, request::reject);
    }
}
