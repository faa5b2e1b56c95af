package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.image.BrokerImage;
import io.braid.image.Erasure;
import io.braid.protocol.limit.RetryDelay;
import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/** One connection's ownership of a session: its claim, its writes and its release. Owned by the connection's event loop. */
final class Session {
    static final Subscribed NO_SUBSCRIPTIONS = new Subscribed(List.of(), Map.of(), List.of(), 0);

    private static final Received NOTHING_RECEIVED = new Received(0, Map.of());

    /** The time for which a claim or a write is repeated, which outlasts a failover. */
    private static final long RETRY_MS = 30_000;

    /** Longer, because the sweeper would publish a will that DISCONNECT has canceled. */
    private static final long END_RETRY_MS = 600_000;

    /** The time for another node to store the end of a connection that its client has just closed. */
    private static final long HANDOVER_MS = 250;

    private final Connection connection;
    private final Worker worker;
    private final SessionStore store;
    private final String key;
    private final long id;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** The latest record that this connection has written, or null before the claim. */
    private SessionStore.Stored stored;

    private RetainedStore.Origin origin;
    private boolean resumed;
    private long expirySeconds;
    private Optional<Will> will;

    /** The offsets of the claim, and of the latest record from another writer. */
    private long claimOffset = Long.MAX_VALUE;

    private long foreignOffset = -1;
    private boolean changed;
    private boolean writing;
    private List<CompletableFuture<Void>> waiters = List.of();
    private Rejection failure;

    Session(Connection connection, String key, long expirySeconds, Optional<Will> will) {
        this.connection = connection;
        this.worker = connection.worker;
        this.store = worker.sessions;
        this.key = key;
        this.id = worker.runtime.random().nextLong() | 1;
        this.expirySeconds = expirySeconds;
        this.will = will;
    }

    boolean isPersistent() {
        return expirySeconds > 0;
    }

    boolean isResumed() {
        return resumed;
    }

    RetainedStore.Origin origin() {
        return origin;
    }

    SessionState state() {
        return stored.state().orElseThrow();
    }

    /** Takes the session from any other connection. Call {@link #release} even if this fails. */
    CompletableFuture<Void> claim(boolean cleanStart) {
        if (!worker.server.owners.containsKey(key)) {
            return takeOver(cleanStart);
        }
        // A rejected client must not close the current connection. The claim repeats a check that has no result.
        return store.load(key)
                .thenCompose(old -> admit(old, cleanStart))
                .handle((kept, cause) -> {
                    if (cause != null && !Rejection.of(cause).isTemporary()) {
                        throw Rejection.of(cause);
                    }
                    requireClient();
                    return kept;
                })
                .thenCompose(admitted -> takeOver(cleanStart));
    }

    private CompletableFuture<Void> takeOver(boolean cleanStart) {
        Session local = worker.server.owners.put(key, this);
        CompletableFuture<Void> free = Worker.done();
        if (local != null) {
            local.worker.post(local::onTakenOver);
            free = worker.onLoop(local.released);
        }
        return free.thenCompose(any -> store.load(key).exceptionally(lost -> null))
                .thenCompose(old -> old == null || isInUseElsewhere(old)
                        ? worker.pause(HANDOVER_MS).thenCompose(paused -> claim(null, cleanStart, deadlineMs(), 0))
                        : claim(old, cleanStart, deadlineMs(), 0))
                .thenAccept(claimed -> {
                    stored = claimed;
                    claimOffset = claimed.version().offset();
                    origin = new RetainedStore.Origin(
                            key, claimed.version(), () -> nextWrite().thenApply(owned -> true));
                    checkOwner();
                });
    }

    private boolean isInUseElsewhere(SessionStore.Stored old) {
        return old.state()
                .filter(state -> state.connected() && SessionSweeper.isRunning(worker.image(), state))
                .isPresent();
    }

    /** @param known the current record, or null to load it */
    private CompletableFuture<SessionStore.Stored> claim(
            SessionStore.Stored known, boolean cleanStart, long deadlineMs, int attempts) {
        return (known == null ? store.load(key) : CompletableFuture.completedFuture(known))
                .thenCompose(old -> isMine(old) ? CompletableFuture.completedFuture(old) : replace(old, cleanStart))
                .exceptionallyCompose(cause -> !connection.awaitsSession()
                        ? CompletableFuture.failedFuture(cause)
                        : backOff(cause, deadlineMs, attempts)
                                .thenCompose(paused -> claim(null, cleanStart, deadlineMs, attempts + 1)));
    }

    /** Returns the state that the client would resume, and fails if it may not have the session. */
    private CompletableFuture<Optional<SessionState>> admit(SessionStore.Stored old, boolean cleanStart) {
        Optional<SessionState> kept =
                old.state().filter(state -> !cleanStart && survives(state, worker.runtime.wallMs()));
        kept.ifPresent(state -> connection.subscriptions.checkResumable(state.subscribed()));
        boolean adds = isPersistent()
                && old.state().filter(state -> state.expirySeconds() > 0).isEmpty();
        return (adds ? checkSessionLimit() : Worker.done()).thenApply(allowed -> kept);
    }

    private CompletableFuture<SessionStore.Stored> replace(SessionStore.Stored old, boolean cleanStart) {
        return admit(old, cleanStart).thenCompose(kept -> {
            boolean owes = old.state()
                    .filter(state -> owesWill(state, kept.isPresent(), worker.runtime.wallMs()))
                    .isPresent();
            return (owes ? publishWill(old) : CompletableFuture.completedFuture(old)).thenCompose(latest -> {
                requireClient();
                resumed = kept.isPresent();
                return store.write(latest, Optional.of(connectedState(kept)));
            });
        });
    }

    /** A client that has given up may already have a newer connection. */
    private void requireClient() {
        if (!connection.awaitsSession()) {
            throw Reason.TAKEN_OVER.because("the connection has ended");
        }
    }

    static boolean survives(SessionState old, long nowMs) {
        return old.expirySeconds() > 0 && !SessionStore.isExpired(old, nowMs);
    }

    /** Only a client that resumes its session during the will's delay cancels the will. */
    static boolean owesWill(SessionState old, boolean resumes, long nowMs) {
        return old.will().isPresent()
                && (!resumes
                        || (old.connected()
                                ? old.will().get().delaySeconds() == 0
                                : SessionStore.willDueMs(old) <= nowMs));
    }

    private CompletableFuture<SessionStore.Stored> publishWill(SessionStore.Stored old) {
        requireClient();
        return store.disown(old)
                .thenCompose(offline -> worker.wills.publish(offline).thenApply(published -> offline));
    }

    private CompletableFuture<Void> checkSessionLimit() {
        Access access = connection.access;
        if (!access.isDevice() || access.device().equals(connection.clientId)) {
            return Worker.done();
        }
        int limit = worker.server.values.get(MqttKeys.DEVICE_MAX_SESSIONS);
        return worker.inTurn(access, () -> worker.hasKeys(MqttTopicNames.SESSIONS, access.owner() + "/", limit))
                .thenAccept(full -> {
                    if (full) {
                        throw Reason.QUOTA_EXCEEDED.because(access.owner() + " has " + limit
                                + " sessions; reuse a client id, or raise " + MqttKeys.DEVICE_MAX_SESSIONS);
                    }
                });
    }

    private SessionState connectedState(Optional<SessionState> kept) {
        int brokerId = worker.services.brokerId();
        return new SessionState(
                id,
                true,
                brokerId,
                worker.image().broker(brokerId).map(BrokerImage::incarnation).orElse(Uuid.ZERO_UUID),
                NetUtil.toSocketAddressString(connection.access.address()),
                worker.runtime.wallMs(),
                expirySeconds,
                will,
                kept.map(SessionState::generation).orElse(id),
                kept.map(SessionState::subscribed).orElse(NO_SUBSCRIPTIONS),
                kept.map(SessionState::received).orElse(NOTHING_RECEIVED));
    }

    private boolean isMine(SessionStore.Stored record) {
        return record.state().filter(state -> state.writer() == id).isPresent();
    }

    private long deadlineMs() {
        return worker.runtime.monotonicMs() + RETRY_MS;
    }

    private CompletableFuture<Void> backOff(Throwable failed, long deadlineMs, int attempts) {
        Rejection cause = Rejection.of(failed);
        return cause.reason != Reason.BUSY || worker.runtime.monotonicMs() >= deadlineMs
                ? CompletableFuture.failedFuture(cause)
                : worker.pause(RetryDelay.after(attempts, 5, 500));
    }

    /** Receives each record of this session's key, on any thread. */
    void onRecord(long offset, long writer) {
        if (writer != id) {
            worker.post(() -> {
                foreignOffset = Math.max(foreignOffset, offset);
                checkOwner();
            });
        }
    }

    /** Receives an erasure of this session's key, on any thread. No write may follow, because it would bring the session back. */
    void onErasure(Erasure erasure) {
        worker.post(() -> {
            if (stored != null
                    && erasure.target(stored.version().topicId())
                            .filter(target -> claimOffset
                                    < target.endOffset(worker.topic(MqttTopicNames.SESSIONS)
                                            .keyPlacement()
                                            .partitionOf(Utils.utf8(key))))
                            .isPresent()) {
                failure = Reason.TAKEN_OVER.because("the session was erased; reconnect to start a new one");
                connection.close(failure);
            }
        });
    }

    private void checkOwner() {
        if (foreignOffset > claimOffset) {
            onTakenOver();
        }
    }

    private void onTakenOver() {
        connection.close(takenOver());
    }

    private static Rejection takenOver() {
        return Reason.TAKEN_OVER.because("another connection or broker has taken the session over");
    }

    /** Notes a change that the next {@link #checkpoint} must write. */
    void touch() {
        changed = true;
    }

    void checkpoint() {
        if (changed && !writing) {
            var unused = save();
        }
    }

    /** Completes once a persistent session's current state is committed, in the order of the calls. A failure also closes the connection. */
    CompletableFuture<Void> save() {
        return isPersistent() ? nextWrite() : Worker.done();
    }

    private CompletableFuture<Void> nextWrite() {
        CompletableFuture<Void> saved = new CompletableFuture<>();
        waiters = waiters.isEmpty() ? new ArrayList<>() : waiters;
        waiters.add(saved);
        if (!writing) {
            writing = true;
            worker.post(this::writeForWaiters);
        }
        return saved;
    }

    private void writeForWaiters() {
        List<CompletableFuture<Void>> served = waiters;
        waiters = List.of();
        changed = false;
        var unused = Worker.attempt(() -> write(Optional.of(connection.contents(state())), deadlineMs(), 0))
                .whenComplete((done, cause) -> {
                    if (cause == null) {
                        served.forEach(waiter -> waiter.complete(null));
                    } else {
                        failure = Rejection.of(cause);
                        connection.close(failure);
                        served.forEach(waiter -> waiter.completeExceptionally(failure));
                    }
                    writing = !waiters.isEmpty();
                    if (writing) {
                        worker.post(this::writeForWaiters);
                    }
                });
    }

    /** After a failure, the key's record reveals the version, and whether this connection is still the owner. */
    private CompletableFuture<Void> write(Optional<SessionState> state, long deadlineMs, int attempts) {
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        return (attempts == 0 ? CompletableFuture.completedFuture(stored) : store.load(key))
                .thenCompose(latest ->
                        isMine(latest) ? store.write(latest, state) : CompletableFuture.failedFuture(notMine(latest)))
                .thenAccept(written -> stored = written)
                .exceptionallyCompose(cause -> backOff(cause, deadlineMs, attempts)
                        .thenCompose(paused -> write(state, deadlineMs, attempts + 1)));
    }

    /** A replaced leader can return a record from before the claim. A log that includes the claim lacks it only after an erasure. */
    private Rejection notMine(SessionStore.Stored latest) {
        return latest.version().topicId().equals(stored.version().topicId())
                        && latest.version().offset() < claimOffset
                        && latest.endOffset() <= claimOffset
                ? Reason.BUSY.because("the leader of the session is behind")
                : takenOver();
    }

    /** Applies a DISCONNECT. */
    void onDisconnect(boolean keepsWill, OptionalLong newExpirySeconds) {
        will = will.filter(any -> keepsWill);
        expirySeconds = newExpirySeconds.orElse(expirySeconds);
    }

    /** Stores the end of the connection, and publishes a will that is due. Never fails: the sweeper continues instead. */
    CompletableFuture<Void> release() {
        CompletableFuture<Void> idle = writing ? nextWrite() : Worker.done();
        var unused = idle.thenCompose(written -> stored == null ? Worker.done() : writeEnd())
                .whenComplete((done, cause) -> {
                    worker.server.owners.remove(key, this);
                    if (cause != null || stored == null) {
                        worker.server.sweeper.retry(key);
                    }
                    released.complete(null);
                });
        return released;
    }

    private CompletableFuture<Void> writeEnd() {
        SessionState contents = isPersistent() ? connection.contents(state()) : state();
        Optional<SessionState> end = Optional.of(
                        contents.withEnd(id, false, worker.runtime.wallMs(), expirySeconds, will))
                .filter(any -> isPersistent() || will.isPresent());
        return write(end, worker.runtime.monotonicMs() + END_RETRY_MS, 0)
                .thenCompose(written -> store.settle(stored))
                .thenAccept(settled -> {});
    }
}
