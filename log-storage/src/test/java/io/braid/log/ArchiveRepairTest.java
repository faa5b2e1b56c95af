package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.archive.ArchiveDamage;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.entry.EntryHeader;
import io.braid.log.remote.ObjectName;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreOperation;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ArchiveRepairTest {
    private static final PartitionKey TIERED = new PartitionKey(ArchivedShard.TIERED, 1, 0);
    private static final PartitionKey LOCAL = new PartitionKey(ArchivedShard.LOCAL, 1, 0);
    private static final RetentionPolicy KEEP_ALL = topic -> Retention.UNLIMITED;

    @TempDir
    Path root;

    private ArchivedShard shard;
    private ArchivedRecords records;
    private ArchivedShard.Replica follower;

    @BeforeEach
    void open() throws IOException {
        shard = new ArchivedShard(root, 2, true, true);
        records = new ArchivedRecords(shard);
        follower = shard.replicas.get(1);
        shard.policy = KEEP_ALL;
        shard.enable();
        shard.elect(shard.leader);
    }

    @AfterEach
    void close() throws IOException {
        shard.close();
    }

    private void write(PartitionKey partition, int count) {
        for (int i = 0; i < count; i++) {
            records.write(partition, "k", 20_000);
        }
    }

    private void archive(PartitionKey partition, int count) throws IOException {
        write(partition, count);
        shard.settle();
    }

    private List<String> keys(String part) {
        return shard.store.keys().stream().filter(key -> key.contains(part)).toList();
    }

    private Map<String, ByteBuffer> contents(String part) throws IOException {
        Map<String, ByteBuffer> all = new TreeMap<>();
        for (String key : keys(part)) {
            all.put(key, ByteBuffer.wrap(shard.store.get(key, Integer.MAX_VALUE)));
        }
        return all;
    }

    private void damage(String key, String how) throws IOException {
        byte[] bytes = shard.store.get(key, Integer.MAX_VALUE);
        switch (how) {
            case "missing" -> shard.store.delete(List.of(key));
            case "truncated" -> shard.store.put(key, ObjectStore.Content.of(Arrays.copyOf(bytes, 20)));
            case "start" -> shard.store.flip(key, 20);
            default -> shard.store.flip(key, bytes.length - 1);
        }
    }

    /** Also reads through a new replica, which has no records of its own. */
    private void assertIntact() throws IOException {
        shard.settle();
        for (ArchivedShard.Replica replica : shard.replicas) {
            assertThat(replica.status().failure()).isNull();
            assertThat(replica.damage()).isEqualTo(new ArchiveDamage(0, 0, List.of()));
            if (replica != shard.leader) {
                replica.replace();
            }
        }
        assertThat(keys("/damaged/")).isEmpty();
        assertThat(keys("/pins/")).isEmpty();
        records.checkAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "truncated", "start"})
    void localRetentionWaitsUntilTheObjectIsRepaired(String how) throws IOException {
        archive(TIERED, 15);
        Map<String, ByteBuffer> before = contents(".segment");
        damage(keys(".segment").get(0), how);
        shard.store.inject((operation, key) -> operation == StoreOperation.PUT ? Fault.DENIED : Fault.NONE);
        shard.policy = ArchivedShard.POLICY;
        shard.settle(0);
        shard.settle();
        assertThat(shard.leader.damage()).isEqualTo(new ArchiveDamage(1, 0, List.of()));
        records.checkAll();

        shard.store.inject(Fault.NONE);
        assertIntact();
        assertThat(contents(".segment")).isEqualTo(before);
        assertThat(shard.leader.status().frontierLsn()).isPositive();
    }

    @Test
    void keptBlocksStayUntilTheyHaveRepairedTheObject() throws IOException {
        archive(TIERED, 15);
        shard.policy = ArchivedShard.POLICY;
        shard.settle();
        shard.policy = KEEP_ALL;
        shard.settle();
        Map<String, ByteBuffer> before = contents(".segment");
        shard.store.delete(before.keySet());
        OpenArchive archive = shard.leader.log().archive().forCopy();
        archive.object(archive.catalog().entries().get(0)).discardCopy();
        shard.policy = ArchivedShard.POLICY;
        follower.replace();
        shard.settle(0);
        assertIntact();
        assertThat(contents(".segment")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({".segment, start", ".segment, end", ".catalog, missing", ".catalog, end"})
    void routineChecksFindDamageThatNoReaderMeets(String suffix, String how) throws IOException {
        archive(LOCAL, 15);
        Map<String, ByteBuffer> before = contents(".segment");
        damage(keys(suffix).get(0), how);
        shard.elect(follower);
        assertIntact();
        assertThat(contents(".segment")).isEqualTo(before);
        Catalog catalog = follower.log().archive().forCopy().catalog();
        assertThat(Catalog.load(shard.store, follower.remote.keys(0), catalog.name()))
                .isEqualTo(catalog);
    }

    @ParameterizedTest
    @CsvSource({"missing, false", "start, false", "missing, true", "start, true"})
    void shardMoveKeepsTheLastCopyOfAnObjectWithUnnoticedDamage(String how, boolean keptBlocks) throws IOException {
        archive(TIERED, 15);
        if (keptBlocks) {
            shard.policy = ArchivedShard.POLICY;
            shard.settle();
            shard.policy = KEEP_ALL;
            shard.settle();
        }
        damage(keys(".segment").get(0), how);
        shard.store.inject((operation, key) -> operation == StoreOperation.PUT ? Fault.DENIED : Fault.NONE);

        follower.takeOver();
        records.checkAll();
        shard.store.inject(Fault.NONE);
        follower.log().archive().checkNow(true);
        assertIntact();
    }

    /** Removes the leader, whose successor has only the indexes. The result is set once the leader's log may be deleted. */
    private AtomicBoolean removeLeader() throws IOException {
        ArchivedShard.Replica removed = shard.leader;
        follower.replace();
        shard.elect(follower);
        shard.replicas.remove(removed);
        shard.removed.add(removed);
        shard.policy = ArchivedShard.POLICY;
        AtomicBoolean verified = new AtomicBoolean();
        removed.log().archive().onRemoved(() -> verified.set(true));
        return verified;
    }

    @ParameterizedTest
    @CsvSource({"missing, false", "start, false", "missing, true", "start, true"})
    void removedReplicaStaysUntilItHasRepairedTheStore(String how, boolean keptBlocks) throws IOException {
        archive(TIERED, 15);
        if (keptBlocks) {
            shard.policy = ArchivedShard.POLICY;
            shard.settle();
            shard.policy = KEEP_ALL;
            shard.settle();
        }
        AtomicBoolean verified = removeLeader();
        damage(keys(".segment").get(0), how);
        shard.store.inject((operation, key) -> operation == StoreOperation.PUT ? Fault.DENIED : Fault.NONE);

        shard.settle();
        assertThat(verified).isFalse();
        assertThat(shard.removed.get(0).status().failure()).isNotNull();

        shard.store.inject(Fault.NONE);
        assertIntact();
        assertThat(verified).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void outdatedRemovedReplicaVerifiesTheObjectsThatReplacedItsOwn(boolean lost) throws IOException {
        records.write(TIERED, "k", 10);
        shard.settle();
        List<String> replaced = keys(".segment");
        AtomicBoolean verified = removeLeader();
        ArchivedShard.Replica stopped = shard.removed.remove(0);
        for (int i = 0; i < 7; i++) {
            records.write(TIERED, "k", 10);
            shard.settle();
        }
        shard.settle();
        shard.removed.add(stopped);
        if (lost) {
            damage(keys(".segment").get(0), "missing");
            shard.settle();
            assertThat(verified).isFalse();
            assertThat(stopped.status().failure()).contains("may have the last copy");
            records.deleteTopic(TIERED);
        }

        shard.settle();

        assertThat(verified).isTrue();
        assertThat(keys(".segment")).doesNotContainAnyElementsOf(replaced);
    }

    @Test
    void replicasRefillAnEmptyStore() throws IOException {
        for (int i = 0; i < 10; i++) {
            archive(LOCAL, 1);
        }
        Map<String, ByteBuffer> before = contents("");
        shard.store.delete(before.keySet());
        assertIntact();
        assertThat(contents("")).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({"missing, true", "start, true", "missing, false"})
    void followerRepairsAnObjectThatTheLeaderCannotRead(String how, boolean hasControls) throws IOException {
        write(TIERED, 15);
        records.deleteOldest(TIERED, 0);
        shard.settle();
        records.deleteOldest(TIERED, 0);
        shard.settle();
        ArchivedShard.Replica complete = shard.leader;
        follower.replace();
        shard.elect(follower);
        complete.restartWithout(hasControls ? "" : ".*controls");
        Map<String, ByteBuffer> before = contents(".segment");
        damage(keys(".segment").get(0), how);
        shard.settle();
        assertIntact();
        assertThat(contents(".segment").equals(before))
                .as("the object is identical")
                .isEqualTo(hasControls);
    }

    @Test
    void controlsFileHoldsTheEntriesAndTheirChecksum() throws IOException {
        archive(LOCAL, 1);
        ObjectName name =
                follower.log().archive().forCopy().catalog().entries().get(0).name();
        ByteBuffer file =
                ByteBuffer.wrap(Files.readAllBytes(follower.directory().resolve("object-" + name + ".controls")));
        CRC32C crc = new CRC32C();
        crc.update(file.slice(0, 64));
        assertThat(file.limit()).isEqualTo(68);
        assertThat(EntryHeader.leaderEpoch(file, 0)).isEqualTo(shard.epoch);
        assertThat(file.getInt(64)).isEqualTo((int) crc.getValue());
    }

    @ParameterizedTest
    @CsvSource({"start, 6", "missing, 12"})
    void unreadableOffsetsAreReportedAcrossFailoverUntilTheyAreDeleted(String how, long lastOffset) throws IOException {
        shard.policy = ArchivedShard.POLICY;
        for (int i = 0; i < 13; i++) {
            records.write(TIERED, "k", 21_000);
        }
        archive(LOCAL, 1);
        damage(keys(".segment").get(0), how);
        shard.leader.log().archive().checkNow(true);
        shard.settle(1000);
        shard.elect(follower);
        follower.kill();
        shard.settle(1000);
        assertThat(follower.damage().unreadable()).containsExactly(new ArchiveDamage.Range(TIERED, 0, lastOffset));

        records.deleteOldest(TIERED, (lastOffset + 0.5) / 13);
        shard.settle();
        assertIntact();
    }

    @Test
    void lostMergedObjectIsRebuiltFromTheObjectsThatItReplaced() throws IOException {
        shard.policy = ArchivedShard.POLICY;
        for (int i = 0; i < 7; i++) {
            archive(TIERED, 1);
        }
        write(TIERED, 1);
        while (shard.leader.status().objects() != 1) {
            shard.settle(500);
        }
        damage(
                follower.remote
                        .keys(0)
                        .segment(follower.log()
                                .archive()
                                .forCopy()
                                .catalog()
                                .entries()
                                .get(0)
                                .name()),
                "start");
        assertIntact();
        assertThat(keys(".segment")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {".segment", ".catalog"})
    void leaderRepeatsAnUploadThatWasLostBeforeAnyReplicaAppliedIt(String suffix) throws IOException {
        archive(LOCAL, 1);
        List<String> old = keys(suffix);
        write(LOCAL, 1);
        shard.leader.log().archive().uploadNow();
        while (shard.leader.log().archive().isCurrent()) {
            shard.leader.step();
            shard.commit();
        }
        shard.store.delete(
                keys(suffix).stream().filter(key -> !old.contains(key)).toList());
        shard.leader.kill();
        shard.settle();
        assertIntact();
        assertThat(shard.leader.status().objects()).isEqualTo(2);
    }

    @Test
    void newLeaderHasAFollowerRepairAnIndexThatItCannotDownload() throws IOException {
        write(LOCAL, 1);
        while (shard.leader.status().objects() == 0) {
            shard.leader.log().archive().uploadNow();
            shard.leader.step();
            shard.commit();
        }
        Map<String, ByteBuffer> before = contents(".segment");
        damage(keys(".segment").get(0), "end");
        shard.elect(follower);
        assertIntact();
        assertThat(contents(".segment")).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void objectsThatTheLogHasLostStayUntilAnOperatorDiscardsThem(boolean emptyDisk) throws IOException {
        archive(LOCAL, 1);
        List<String> common = emptyDisk ? List.of() : keys(".segment");
        if (!emptyDisk) {
            shard.replicas.remove(follower);
        }
        archive(LOCAL, 1);
        List<String> all = keys(".segment");
        shard.electUncleanly(emptyDisk ? shard.new Replica(1, true) : follower);
        shard.enable();
        shard.settle();
        shard.leader.kill();
        shard.settle();
        assertThat(keys(".segment")).isEqualTo(all);
        assertThat(shard.leader.damage().strandedObjects()).isEqualTo(all.size() - common.size());

        shard.leader.log().archive().discardStranded();
        shard.settle();
        assertThat(keys(".segment")).isEqualTo(common);
        assertThat(keys("discarded")).containsExactly("cluster/shards/0/discarded/0000000003-0000000000000000");
        assertThat(shard.leader.damage().strandedObjects()).isZero();
    }

    /** Stops one replica as the original, and restarts the other alone as its copy. */
    private ArchivedShard.Replica startCopy() throws IOException {
        shard.replicas.remove(follower);
        shard.leader.kill();
        return follower;
    }

    @Test
    void copyOfAStoppedShardSparesTheOriginalsObjectsUntilItsPinEnds() throws IOException {
        shard.policy = ArchivedShard.POLICY;
        archive(TIERED, 1);
        List<String> needed = keys("");
        shard.leader.remote.startPinMs(100_000);
        startCopy().close();

        records.deleteTopic(TIERED);
        shard.settle();
        shard.leader.kill();
        shard.settle();

        assertThat(shard.leader.status().objects()).isZero();
        assertThat(keys("")).containsAll(needed);
        assertThat(keys("/pins/"))
                .isNotEmpty()
                .allMatch(key -> key.matches("cluster/shards/0/pins/start-\\d+/\\d{10}-\\w{16}"));
        assertThat(shard.leader.log().archive().pinnedUntilMs()).isGreaterThan(shard.nowMs);

        shard.settle(100_000);
        assertThat(keys("")).doesNotContainAnyElementsOf(needed);
        assertThat(keys("/pins/")).isEmpty();
    }

    @Test
    void originalRebuildsTheObjectsThatItsCopyHasMerged() throws IOException {
        shard.policy = ArchivedShard.POLICY;
        archive(TIERED, 1);
        Map<String, ByteBuffer> needed = contents(".segment");
        ArchivedShard.Replica original = startCopy();
        ArchivedRecords ofCopy = new ArchivedRecords(shard);
        for (int i = 0; i < 7; i++) {
            ofCopy.write(TIERED, "k", 20_000);
            shard.settle();
        }
        assertThat(keys(".segment")).doesNotContainAnyElementsOf(needed.keySet());

        shard.electUncleanly(original);
        shard.settle();

        assertThat(contents(".segment")).containsAllEntriesOf(needed);
        records.checkAll();
    }

    @Test
    void routineChecksKeepTheirRate() throws IOException {
        for (int i = 0; i < 6; i++) {
            archive(LOCAL, 1);
        }
        shard.elect(follower);
        shard.settle();
        List<String> requests = new ArrayList<>();
        shard.store.inject((operation, key) -> requests.add(key) ? Fault.NONE : Fault.DOWN);
        for (int i = 0; i < 40; i++) {
            shard.settle(ArchivedShard.CHECK_INTERVAL_MS / 10);
        }
        assertThat(requests)
                .as("a listing and the catalog per replica and interval")
                .filteredOn(key -> !key.endsWith(".segment"))
                .hasSize(2 * 2 * 4);
        assertThat(requests)
                .as("an object per 21 s")
                .filteredOn(key -> key.endsWith(".segment"))
                .hasSizeBetween(2, 4);
    }

    /** Leaves the follower with the only local copy of the first object's records, and without the later entries. */
    private String outdateFollower() throws IOException {
        archive(TIERED, 15);
        String object = keys(".segment").get(0);
        shard.replicas.remove(follower);
        shard.removed.add(follower);
        shard.policy = ArchivedShard.POLICY;
        archive(TIERED, 25);
        assertThat(shard.leader.objectsAboveFrontier()).doesNotContain(object);
        return object;
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "start"})
    void outdatedReplicaIsReplacedOnlyAfterItHasRepairedTheStore(String how) throws IOException {
        damage(outdateFollower(), how);
        shard.store.inject((operation, key) -> operation == StoreOperation.PUT ? Fault.DENIED : Fault.NONE);
        assertThat(follower.log().archive().mayReplace()).isFalse();
        shard.settle();
        assertThat(follower.log().archive().mayReplace()).isFalse();
        assertThat(follower.status().failure()).isNotNull();

        shard.store.inject(Fault.NONE);
        shard.settle();
        assertThat(follower.log().archive().mayReplace()).isTrue();
        follower.replace();
        shard.removed.remove(follower);
        shard.replicas.add(follower);
        shard.leader.log().archive().checkNow(true);
        assertIntact();
    }

    @Test
    void oldCheckDoesNotAllowAReplacement() throws IOException {
        outdateFollower();
        assertThat(follower.log().archive().mayReplace()).isFalse();
        shard.settle();
        assertThat(follower.log().archive().mayReplace()).isTrue();

        shard.settle(60_000);
        assertThat(follower.log().archive().mayReplace()).isFalse();
    }
}
