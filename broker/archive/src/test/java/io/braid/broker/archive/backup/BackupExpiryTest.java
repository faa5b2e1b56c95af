package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.Holds;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.config.PointRetention;
import io.braid.image.Restore;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.InterceptingStore;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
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
        PointId id = PointId.create(NodeRuntime.SYSTEM, "c", NOW_MS - ageMs);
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
        new BackupExpiry(watched, "c", rules(false)).run(List.of(7), NOW_MS);
    }

    private static ExpiryRules rules(boolean keepsNewest) {
        return new ExpiryRules(new PointRetention(RETENTION_MS, 0, 0), keepsNewest);
    }

    private interface Hook {
        void run() throws StoreException;
    }

    @Test
    void lastPointOutlivesItsRetentionWhileBackupsFail() throws StoreException {
        attempt(3 * RETENTION_MS, true);
        List<String> last = attempt(2 * RETENTION_MS, true);
        attempt(RETENTION_MS, false);
        new BackupExpiry(store, "c", rules(true)).run(List.of(7), NOW_MS);
        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(last);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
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
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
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

    /** An erasure waits for an attempt that seems to be running. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void youngPointWhoseDeletionFailedPartwayIsNotMistakenForARunningAttempt(int failingRequest) throws StoreException {
        attempt(2_000, true);
        ExpiryRules rules = new ExpiryRules(new PointRetention(1_000, 0, 0), false);
        AtomicInteger requests = new AtomicInteger();
        ObjectStore failing = new InterceptingStore(store) {
            @Override
            protected void intercept(StoreOperation operation, InterceptingStore.Request request)
                    throws StoreException {
                request.send();
            }

            @Override
            public void delete(Collection<String> keys) throws StoreException {
                if (requests.incrementAndGet() == failingRequest) {
                    store.delete(keys.stream().limit(1).toList());
                    throw new StoreException(StoreException.Kind.UNAVAILABLE, "down");
                }
                store.delete(keys);
            }
        };
        assertThatThrownBy(() -> new BackupExpiry(failing, "c", rules).run(List.of(7), NOW_MS))
                .hasMessage("down");

        new BackupExpiry(store, "c", rules).run(List.of(7), NOW_MS);

        assertThat(store.keys()).isEmpty();
    }

    private static PointId id(List<String> keys) {
        return PointId.ofIndexKey(keys.get(0)).orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9})
    void holdThatRacesWithTheExpiryKeepsThePointOrFails(int request) throws StoreException {
        List<String> keys = attempt(2 * RETENTION_MS, true);
        boolean[] held = {false};
        expire(request, () -> {
            try {
                new Holds(store, "c").hold(id(keys), "audit", Hold.FOREVER);
                held[0] = true;
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("has expired");
            }
        });

        assertThat(held[0]).isEqualTo(request <= 2);
        assertThat(store.keys()).hasSize(held[0] ? keys.size() + 1 : 0);
    }

    @Test
    void holdNamesOnePointUntilItsEnd() throws IOException {
        PointId held = id(attempt(2 * RETENTION_MS, true));
        PointId other = id(attempt(3 * RETENTION_MS, true));
        Holds holds = new Holds(store, "c");
        holds.hold(held, "audit", NOW_MS + 1);
        assertThat(store.keys()).contains("c/backups/index/" + held.name() + ".hold.audit.864000001");
        assertThatThrownBy(() -> holds.hold(other, "audit", NOW_MS)).hasMessageContaining("already holds");
        assertThatThrownBy(() -> holds.hold(other, "a/b", NOW_MS)).hasMessageContaining("invalid");

        expire(0, () -> {});
        assertThat(PointIndex.list(store, "c").points()).containsExactly(held);

        holds.hold(held, "audit", NOW_MS);
        expire(0, () -> {});
        assertThat(store.keys()).isEmpty();
    }

    @Test
    void holdsAreLimited() throws IOException {
        PointId point = id(attempt(0, true));
        for (int i = 0; i < 1000; i++) {
            PointIndex.mark(store, new Hold(point, "h" + i, Hold.FOREVER).key());
        }

        assertThatThrownBy(() -> new Holds(store, "c").hold(point, "more", Hold.FOREVER))
                .hasMessageContaining("limit of 1000");
    }

    @Test
    void onlyTheHoldsOfEndedRestoresAreReleased() throws IOException {
        PointId point = id(attempt(0, true));
        Holds holds = new Holds(store, "c");
        holds.hold(point, "audit", Hold.FOREVER);
        holds.hold(point, "restore-00000000000000ff", NOW_MS + 1); // Its restore is not stored yet.
        List<Restore> restores = new ArrayList<>();
        for (Restore.Phase phase : List.of(Restore.Phase.DONE, Restore.Phase.CANCELED, Restore.Phase.COPYING)) {
            Restore restore = new Restore(restores.size() + 1, null, point.name(), 1, phase, null, "");
            holds.hold(point, Hold.nameOf(restore), NOW_MS + 1);
            restores.add(restore);
        }

        holds.releaseEnded(restores);

        assertThat(PointIndex.list(store, "c").holds())
                .extracting(Hold::name)
                .containsExactly("audit", "restore-0000000000000003", "restore-00000000000000ff");
    }

    @Test
    void damagedPointDoesNotReplaceTheLastIntactOne() throws StoreException {
        PointId intact = id(attempt(4 * RETENTION_MS, true));
        PointIndex.mark(store, id(attempt(3 * RETENTION_MS, true)).damagedKey());
        PointId newest = id(attempt(2 * RETENTION_MS, true));
        PointIndex.mark(store, newest.damagedKey());

        new BackupExpiry(store, "c", rules(true)).run(List.of(7), NOW_MS);

        assertThat(PointIndex.list(store, "c").all()).containsExactly(intact, newest);
    }

    @Test
    void keepsTheFirstPointOfEachDayAndWeek() throws StoreException {
        long dayMs = RETENTION_MS;
        ExpiryRules rules = new ExpiryRules(new PointRetention(dayMs / 4, 3 * dayMs, 14 * dayMs), true);
        for (long nowMs = 0; nowMs < 31 * dayMs; nowMs += dayMs / 4) {
            attempt(NOW_MS - nowMs, true);
            new BackupExpiry(store, "c", rules).run(List.of(7), nowMs);
        }

        // January 19 and 26, 1970 were Mondays.
        assertThat(PointIndex.list(store, "c").all())
                .extracting(id -> id.name().substring(6, 11))
                .containsExactly("19-00", "26-00", "29-00", "30-00", "31-00", "31-12", "31-18");
    }

    @Test
    void heldPointThatLostItsPointObjectStaysAndIsReportedUntilItIsReleased() throws IOException {
        PointId held = id(attempt(2 * RETENTION_MS, true));
        List<String> newest = attempt(0, true);
        new Holds(store, "c").hold(held, "audit", NOW_MS + 1);
        store.delete(List.of(held.pointKey()));
        List<String> rest = store.keys();

        expire(0, () -> {});

        assertThat(store.keys()).isEqualTo(rest);
        RestorePoints points = new RestorePoints(NodeRuntime.SYSTEM, store, "c");
        assertThat(points.resolve("audit")).isEqualTo(held);
        assertThat(points.list().get(0).marks().holds()).containsExactly("audit");
        BackupSchedule schedule = new BackupSchedule(-1, RETENTION_MS, NOW_MS);
        schedule.onListed(points.index(), NOW_MS);
        assertThat(schedule.status(true).failing()).isTrue();
        assertThat(schedule.status(true).failure()).contains("verify audit");

        new Holds(store, "c").release("audit");
        expire(0, () -> {});
        assertThat(store.keys()).containsExactlyInAnyOrderElementsOf(newest);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void missingNewestPointIsReplacedEarlyUnlessItHasExpired(boolean expired) throws StoreException {
        BackupSchedule schedule = new BackupSchedule(7 * RETENTION_MS, RETENTION_MS, 0);
        attempt(expired ? RETENTION_MS + 1 : 1000, true);
        schedule.onListed(PointIndex.list(store, "c"), NOW_MS);
        assertThat(schedule.isPointDue(NOW_MS)).isFalse();

        schedule.onListed(PointIndex.EMPTY, NOW_MS);

        assertThat(schedule.isPointDue(NOW_MS)).isEqualTo(!expired);
    }

    @Test
    void secondStoreIsRejectedOnceABrokerHasClaimedIt() throws IOException {
        SecondStore second = new SecondStore(store, "c");
        second.claim();
        PointIndex.mark(store, "c/writers/1-2-3-00000000000000ff");

        assertThatThrownBy(second::claim).hasMessageContaining("did not write");
    }
}
