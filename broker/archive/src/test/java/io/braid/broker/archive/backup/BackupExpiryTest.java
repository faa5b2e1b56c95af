package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.archive.point.PointId;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.InterceptingStore;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupExpiryTest {
    private static final long RETENTION_MS = 86_400_000;
    private static final long NOW_MS = 10 * RETENTION_MS;
    private static final ShardKeys SHARD = new ShardKeys("c", 7);
    private static final ObjectName CATALOG = new ObjectName(1, 2);

    private final MemoryStore store = new MemoryStore();

    private List<String> attempt(long ageMs, boolean complete) throws StoreException {
        PointId id = PointId.create("c", NOW_MS - ageMs);
        List<String> keys = List.of(
                        id.startedKey(),
                        SHARD.pin(id.name(), CATALOG),
                        PointId.dataPrefix("c") + id.name() + "/shard-7.0",
                        id.pointKey())
                .subList(0, complete ? 4 : 3);
        for (String key : keys) {
            store.put(key, ObjectStore.Content.of(new byte[0]));
        }
        return keys;
    }

    /** Runs an expiry that may not read objects, and calls a hook before its n-th request. */
    private void expire(int n, Hook hook) throws StoreException {
        AtomicInteger requests = new AtomicInteger();
        ObjectStore watched = new InterceptingStore(store) {
            @Override
            protected void intercept(StoreOperation operation, InterceptingStore.Request request)
                    throws StoreException {
                assertThat(operation).isNotEqualTo(StoreOperation.GET);
                if (requests.incrementAndGet() == n) {
                    hook.run();
                }
                request.send();
            }
        };
        new BackupExpiry(watched, "c", RETENTION_MS, false).run(List.of(7), NOW_MS);
    }

    private interface Hook {
        void run() throws StoreException;
    }

    @Test
    void lastPointOutlivesItsRetentionWhileBackupsFail() throws StoreException {
        attempt(3 * RETENTION_MS, true);
        List<String> last = attempt(2 * RETENTION_MS, true);
        attempt(RETENTION_MS, false);
        assertThat(new BackupExpiry(store, "c", RETENTION_MS, true).run(List.of(7), NOW_MS))
                .hasSize(1);
        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(last);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void keepsOnlyRetainedPointsAndRunningAttempts(int request) throws StoreException {
        attempt(RETENTION_MS + 1, true);
        attempt(BackupExpiry.FAILED_AFTER_MS + 1, false);
        store.delete(attempt(2 * RETENTION_MS, false).subList(0, 1)); // Its objects arrived after it had expired.
        List<String> kept = new ArrayList<>(attempt(RETENTION_MS, true));
        kept.addAll(attempt(60_000, false));

        expire(request, () -> kept.addAll(attempt(0, false)));

        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(kept);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7})
    void interruptedRunLeavesNoPartialPointAndIsCompletedLater(int request) throws StoreException {
        List<String> keys = attempt(RETENTION_MS + 1, true);
        assertThatThrownBy(() -> expire(request, () -> {
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, "down");
                }))
                .hasMessage("down");
        assertThat(store.keys().contains(keys.get(3))).isEqualTo(store.keys().containsAll(keys));
        expire(0, () -> {});
        assertThat(store.keys()).isEmpty();
    }
}
