package io.braid.log.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.archive.Sweeper.Step;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.remote.StoredObject;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.log.table.ArchiveMarks.CatalogMark;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SweeperTest {
    private static final ShardKeys KEYS = new ShardKeys("cluster", 1);
    private static final int FIRST_EPOCH = 3;
    private static final int EPOCH = 5;
    private static final long GRACE_MS = 600_000;

    private long nowMs;
    private long catalogLsn = 10;
    private final MemoryStore store = new MemoryStore();
    private final Sweeper sweeper = new Sweeper(KEYS, EPOCH, GRACE_MS, () -> nowMs);
    private final Catalog old = catalog(1);
    private final Catalog current = catalog(2);

    private static Catalog catalog(int number) {
        StoredObject object = new StoredObject(new ObjectName(EPOCH, -number), 1, 1, 0, 0);
        CatalogEntry entry = new CatalogEntry(object, new SegmentInfo(0, 0, 0, 1, 1, 0), 0, 0, 0);
        return new Catalog(new ObjectName(EPOCH, number), FIRST_EPOCH, 1, 1, 0, List.of(entry));
    }

    private String put(String key) throws StoreException {
        store.put(key, ObjectStore.Content.of(new byte[0]));
        return key;
    }

    private List<String> put(Catalog catalog) throws StoreException {
        catalog.save(store, KEYS);
        return List.of(
                KEYS.catalog(catalog.name()),
                put(KEYS.segment(catalog.entries().get(0).name())));
    }

    private Step next(boolean committed, boolean allInSync) {
        return sweeper.next(new CatalogMark(catalogLsn, current.name()), catalogLsn + (committed ? 1 : 0), allInSync);
    }

    /** Acts as the leader of a healthy shard after some time. */
    private void runAfter(long ms) throws StoreException {
        nowMs += ms;
        catalogLsn += next(true, true) == Step.CONFIRM ? 1 : 0;
        if (next(true, true) == Step.SWEEP) {
            sweeper.sweep(store, current, (listing, garbage) -> Set.of());
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 2, true", "1, 3, false", "1, 5, false", "1, 6, true", "10, 5, true"})
    void deletesOnlyOrphansOfItsShardAndEpochs(int shard, int epoch, boolean kept) throws StoreException {
        List<String> needed = put(current);
        String foreign = put(KEYS.prefix() + "notes.segment");
        String orphan = put(new ShardKeys("cluster", shard).segment(new ObjectName(epoch, 99)));
        runAfter(0);
        runAfter(GRACE_MS - 1);
        assertThat(store.keys()).contains(orphan);
        runAfter(1);
        assertThat(store.keys().contains(orphan)).isEqualTo(kept);
        assertThat(store.keys()).containsAll(needed).contains(foreign);
    }

    @ParameterizedTest
    @CsvSource({"true, true, SWEEP", "false, true, WAIT", "true, false, WAIT"})
    void deletionRequiresANewEntryOnAllReplicas(boolean committed, boolean allInSync, Step expected)
            throws StoreException {
        put(old);
        runAfter(0);
        catalogLsn++;
        nowMs += GRACE_MS;
        assertThat(next(true, true)).isEqualTo(Step.CONFIRM);
        catalogLsn++;
        assertThat(next(committed, allInSync)).isEqualTo(expected);
    }

    @Test
    void returningReplicaGetsTimeToWriteItsLog() throws StoreException {
        List<String> garbage = put(old);
        runAfter(0);
        nowMs += GRACE_MS;
        assertThat(next(true, false)).isEqualTo(Step.WAIT);
        runAfter(59_999);
        assertThat(store.keys()).containsAll(garbage);
        runAfter(1);
        assertThat(store.keys()).isEmpty();
    }

    @Test
    void pinProtectsCondemnedObjectsWithoutRepeatedDownloadsOrEntries() throws StoreException {
        List<String> pinned = put(old);
        runAfter(0);
        String pin = put(KEYS.pin("point", old.name()));
        runAfter(GRACE_MS);
        long confirmedLsn = catalogLsn;
        store.inject((operation, key) -> operation == StoreOperation.GET ? Fault.DOWN : Fault.NONE);
        runAfter(GRACE_MS);
        assertThat(store.keys()).containsAll(pinned);
        assertThat(catalogLsn).isEqualTo(confirmedLsn);
        store.delete(List.of(pin));
        runAfter(GRACE_MS);
        assertThat(store.keys()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"LIST, DOWN", "GET, DENIED", "GET, FLIPPED", "DELETE, DOWN", "DELETE, LOST_RESPONSE", "DELETE, LATE"})
    void failedSweepIsRepeated(StoreOperation failing, Fault fault) throws StoreException {
        List<String> pinned = put(old);
        put(KEYS.pin("point", old.name()));
        List<String> garbage = put(catalog(3));
        runAfter(0);
        store.inject((operation, key) -> operation == failing ? fault : Fault.NONE);
        assertThatThrownBy(() -> runAfter(GRACE_MS)).isInstanceOf(StoreException.class);
        store.inject(Fault.NONE);
        runAfter(0);
        assertThat(store.keys()).containsAll(pinned).doesNotContainAnyElementsOf(garbage);
    }

    @Test
    void idleLeaderFindsLateUploadsDespiteTheOfferOfADeletedCatalog() throws StoreException {
        runAfter(0);
        put(catalog(3));
        String pin = put(KEYS.offer(current.entries().get(0).name(), old.name()));
        nowMs += GRACE_MS;
        assertThat(next(true, true)).isEqualTo(Step.WAIT);
        runAfter(6 * 3600_000L);
        runAfter(GRACE_MS);
        assertThat(store.keys()).containsExactly(pin);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostCatalogKeepsItsSegmentsUntilItReturnsOrItsPinIsDeleted(boolean returns) throws StoreException {
        List<String> pinned = put(old);
        List<String> garbage = put(catalog(3));
        String pin = put(KEYS.pin("point", old.name()));
        store.delete(List.of(KEYS.catalog(old.name())));
        runAfter(0);
        runAfter(GRACE_MS);
        assertThat(store.keys()).contains(pinned.get(1));

        if (returns) {
            old.save(store, KEYS);
        } else {
            store.delete(List.of(pin));
        }
        runAfter(GRACE_MS);

        assertThat(store.keys()).doesNotContainAnyElementsOf(garbage);
        assertThat(store.keys().contains(pinned.get(1))).isEqualTo(returns);
    }
}
