package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.Futures;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.Erasures;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import io.netty.util.concurrent.Future;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;

/**
 * Finishes the sessions that have no connection: it publishes their wills, and deletes the expired ones. It also applies erasures
 * to sessions, and deletes the messages of ended wills. Every node does so, and conditional appends keep them from conflicting. Owned by its worker's loop.
 */
final class SessionSweeper {
    private static final long RETRY_MS = 1_000;
    private static final long MIN_INTERVAL_MS = 30_000;
    private static final long MAX_INTERVAL_MS = 600_000;

    /** The pause after a sweep, as a multiple of its duration. */
    private static final int IDLE_FACTOR = 100;

    /** Further wills wait for a sweep. */
    private static final int MAX_REMINDERS = 50_000;

    private static final int PAGE_BYTES = 1 << 20;

    private record Reminder(long dueMs, Future<?> timer) {}

    /** The findings of one sweep. */
    private static final class Census {
        final long startMs;
        final LongStream.Builder wills = LongStream.builder();
        long sessions;
        boolean partial;

        Census(long startMs) {
            this.startMs = startMs;
        }
    }

    private final Worker worker;
    private final Map<String, Reminder> reminders = new HashMap<>();
    private List<Uuid> running = List.of();

    private Erasures seen = Erasures.NONE;
    private long nextSweepMs = Long.MIN_VALUE;
    private boolean sweeping;
    private CompletableFuture<?> deleting = Worker.done();

    SessionSweeper(Worker worker) {
        this.worker = worker;
    }

    /** Returns whether the process that has written a session still runs, and is not fenced. */
    static boolean isRunning(ClusterImage image, SessionState state) {
        return image.broker(state.brokerId())
                .filter(broker -> !broker.fenced() && broker.incarnation().equals(state.incarnation()))
                .isPresent();
    }

    /** Starts a sweep if one is due, or if the set of running brokers has changed. */
    void poll() {
        Erasures erasures = worker.image().erasures();
        erasures.forEachStart(seen, this::onErasure);
        seen = erasures;
        if (sweeping) {
            return;
        }
        List<Uuid> now = worker.image().brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::incarnation)
                .toList();
        long startMs = worker.runtime.monotonicMs();
        if (now.equals(running) && startMs < nextSweepMs) {
            return;
        }
        running = now;
        sweeping = true;
        Census census = new Census(worker.runtime.wallMs());
        var unused = sweep(census, Optional.empty()).whenComplete((done, failure) -> {
            long endMs = worker.runtime.monotonicMs();
            sweeping = false;
            nextSweepMs = endMs;
            if (failure == null) {
                worker.counters.sessions.set(census.sessions);
                deleteUnusedWills(census);
                nextSweepMs += Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, IDLE_FACTOR * (endMs - startMs)));
            }
        });
    }

    private void onErasure(Erasure erasure) {
        if (erasure.scope().contains(MqttTopicNames.SESSIONS)) {
            ErasedKeys keys = erasure.keys();
            worker.server.owners.forEach((key, session) -> {
                if (erasure.erasesTopics()
                        || keys.contains(ErasedKeys.hash(keys.salt(), ByteBuffer.wrap(Utils.utf8(key))))) {
                    session.onErasure(erasure);
                }
            });
        }
    }

    /** Delays no sweep. After a failure, the next one tries again. */
    private void deleteUnusedWills(Census census) {
        if (!census.partial && deleting.isDone()) {
            long[] used = census.wills.build().sorted().toArray();
            deleting = worker.wills.deleteUnused(id -> Arrays.binarySearch(used, id) >= 0, census.startMs);
        }
    }

    private CompletableFuture<Void> sweep(Census census, Optional<KeyListPosition> after) {
        KeyListQuery query = new KeyListQuery(
                MqttTopicNames.SESSIONS, new byte[0], after, KeyApis.MAX_LISTED_KEYS, true, PAGE_BYTES);
        return worker.keys(Access.NODE).list(query).thenCompose(page -> {
            List<CompletableFuture<Void>> checks = new ArrayList<>();
            for (ListedKey listed : page.keys()) {
                String key = Utils.utf8(listed.key());
                SessionStore.decode(listed.latest().value()).ifPresent(state -> {
                    state.will().ifPresent(will -> census.wills.add(will.id()));
                    if (state.connected()
                            ? isOrphan(key, state)
                            : SessionStore.isExpired(state, worker.runtime.wallMs())) {
                        checks.add(check(key));
                    } else if (!state.connected() && state.will().isPresent()) {
                        remind(key, SessionStore.willDueMs(state));
                    }
                });
            }
            census.sessions += page.keys().size();
            census.partial |= page.partial();
            // The pause keeps the stack flat, and lets the loop serve its connections.
            return page.next().isEmpty()
                    ? Worker.done()
                    : Futures.all(checks)
                            .thenCompose(checked -> worker.pause(1))
                            .thenCompose(paused -> sweep(census, page.next()));
        });
    }

    boolean isOrphan(String key, SessionState state) {
        return state.brokerId() == worker.services.brokerId()
                ? !worker.server.owners.containsKey(key)
                : !isRunning(worker.image(), state);
    }

    /** Finishes one session if it has no connection. Never fails. */
    private CompletableFuture<Void> check(String key) {
        SessionStore store = worker.sessions;
        return store.load(key)
                .thenCompose(
                        stored -> stored.state().filter(SessionState::connected).isEmpty()
                                ? store.settle(stored).thenAccept(settled -> {})
                                : adopt(stored, stored.state().get()))
                .exceptionally(failure -> {
                    if (worker.image().topic(MqttTopicNames.SESSIONS).isPresent()) {
                        retry(key);
                    }
                    return null;
                });
    }

    /** This node's metadata may lack the registration of the session's broker, so it catches up first. */
    private CompletableFuture<Void> adopt(SessionStore.Stored stored, SessionState state) {
        if (!isOrphan(stored.key(), state)) {
            return Worker.done();
        }
        boolean own = state.brokerId() == worker.services.brokerId();
        return worker.onLoop(
                        own
                                ? CompletableFuture.completedFuture(true)
                                : worker.services.metadata().catchUp())
                .thenCompose(current -> {
                    if (!current) {
                        throw Reason.BUSY.because("no controller is available");
                    }
                    return isOrphan(stored.key(), state)
                            ? worker.sessions
                                    .disown(stored)
                                    .thenCompose(worker.sessions::settle)
                                    .thenAccept(settled -> {})
                            : Worker.done();
                });
    }

    /** Checks a session again soon. Any thread may call it. */
    void retry(String key) {
        remind(key, worker.runtime.wallMs() + RETRY_MS);
    }

    /** Checks a session at a time, unless a sweep comes first. Any thread may call it. */
    void remind(String key, long dueMs) {
        worker.post(() -> {
            long delayMs = dueMs - worker.runtime.wallMs();
            Reminder known = reminders.get(key);
            if (delayMs > 2 * MAX_INTERVAL_MS || (known != null && known.dueMs() <= dueMs)) {
                return;
            } else if (known != null) {
                known.timer().cancel(false);
            } else if (reminders.size() == MAX_REMINDERS) {
                nextSweepMs = Math.min(nextSweepMs, worker.runtime.monotonicMs() + Math.max(0, delayMs));
                return;
            }
            Runnable task = () -> {
                reminders.remove(key);
                var unused = check(key);
            };
            reminders.put(key, new Reminder(dueMs, worker.loop.schedule(task, delayMs, TimeUnit.MILLISECONDS)));
        });
    }
}
