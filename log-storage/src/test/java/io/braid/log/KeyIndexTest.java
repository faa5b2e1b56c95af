package io.braid.log;

import static io.braid.log.KeyedLog.all;
import static io.braid.log.KeyedLog.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.compact.Keyed;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.keys.KeyIndex;
import io.braid.log.keys.KeyIndexBuildingException;
import io.braid.log.keys.KeyIndexPolicy.Setting;
import io.braid.log.keys.KeyLookup;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.state.StateBudget;
import io.braid.log.state.WouldBlockException;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size, memory and failures of a key index. {@link KeyIndexModelTest} checks its results. */
class KeyIndexTest extends CompactedLog {
    private static final Uuid TOPIC = new Uuid(COMPACTED, 1);
    private static final Uuid OTHER = new Uuid(-5, 2);

    private final KeyedLog keys = new KeyedLog();
    private final StateBudget budget = new StateBudget(4 << 20);

    @BeforeEach
    void indexBothTopics() {
        log.config = log.config.withState(budget);
        log.countRecords();
        log.reopen();
        keys.set(TOPIC, Setting.INDEXED);
        keys.set(OTHER, Setting.INDEXED);
    }

    private void write(Uuid topic, int partition, List<String> batch, String value) {
        log.append(KeyedLog.batch(log.log, topic, partition, Compression.NONE, batch, value));
    }

    private static List<String> numbered(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "k" + i).toList();
    }

    private void settle() throws IOException {
        keys.settle(log.log, 31_000);
    }

    private List<Long> offsets(Uuid topic, String key) throws IOException {
        try (KeyLookup lookup = keys.open(log.log, topic)) {
            return all(lookup.ascending(bytes(key), 0, 0));
        }
    }

    private KeyIndex.Status status() {
        return log.log.keyIndex().status();
    }

    private List<Path> indexFiles() throws IOException {
        return DurableFiles.list(shard()).stream()
                .filter(file -> file.getFileName().toString().startsWith("keys"))
                .toList();
    }

    @Test
    void aPageOfKeysReadsOnlyItsOwnBlocksAndCachesThemWithinTheBudget() throws IOException {

        for (int from = 100_000; from < 130_000; from += 2000) {
            write(TOPIC, 0, numbered(from, from + 2000), "v".repeat(100));
        }
        settle();
        long before = budget.usedBytes();

        assertThat(blocksOfListing("k1234")).isBetween(6L, 7L + status().runs());
        assertThat(blocksOfListing("k1234")).as("the blocks are cached").isZero();
        assertThat(blocksOfListing("k111111")).isBetween(1L, 1L + status().runs());

        assertThat(blocksOfListing("k")).isGreaterThan(1000);
        assertThat(budget.usedBytes() - before).isBetween(budget.limitBytes() / 9, budget.limitBytes() / 8);
        log.log.keyIndex().remove();
        assertThat(budget.usedBytes()).isLessThan(before);
    }

    /** Lists the keys with a prefix, and reads the last record of each. Returns the number of blocks that were read from files. */
    private long blocksOfListing(String prefix) throws IOException {
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            for (byte[] key : all(lookup.keys(bytes(prefix), bytes(prefix)))) {
                assertThat(lookup.descending(key, 0, Long.MAX_VALUE).next())
                        .isEqualTo(Long.parseLong(Utils.utf8(key).substring(1)) - 100_000);
            }
            return lookup.takeCost() / (4 << 10);
        }
    }

    @Test
    void manyKeysNeedLittleDiskAndStayWithinTheBudget() throws IOException {
        settle();
        for (int from = 0; from < 200_000; from += 2000) {
            write(TOPIC, 0, numbered(from, from + 2000), "");
            keys.settle(log.log, 0);
            assertThat(budget.usedBytes()).isLessThan(budget.limitBytes() / 4);
            assertThat(status().runs()).isLessThan(17);
        }
        settle();

        assertThat(status().entries()).isEqualTo(200_000);
        assertThat(status().runs()).isLessThan(3);
        assertThat(status().sizeBytes()).isLessThan(10 * 200_000);
        assertThat(indexFiles()).hasSize(status().runs() + 1);
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            for (int key = 0; key < 200_000; key += 97) {
                assertThat(all(lookup.ascending(bytes("k" + key), 0, 0)))
                        .contains((long) key)
                        .hasSizeLessThan(4);
            }
        }
    }

    @Test
    void aHugeBatchOfOneKeyIsSplitAndReadInBothDirections() throws IOException {
        settle();
        write(TOPIC, 0, Collections.nCopies(150_000, "hot"), null);

        for (int round = 0; round < 3; round++) {
            try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
                assertThat(all(lookup.ascending(bytes("hot"), 0, 0))
                                .equals(LongStream.range(0, 150_000).boxed().toList()))
                        .isTrue();
                assertThat(all(lookup.descending(bytes("hot"), 0, 70_000)).size())
                        .isEqualTo(70_000);
                assertThat(lookup.ascending(bytes("hot"), 0, 140_000).next()).isEqualTo(140_000);
            }
            if (round == 1) {
                log.log.keyIndex().remove(); // The last round reads a build.
            }
            settle();
        }
        assertThat(status().entries()).isEqualTo(150_000);
    }

    @Test
    void warmLookupsCatchUpWithoutBlocking() throws IOException {
        settle();
        write(TOPIC, 0, List.of("a", "b"), "");
        settle();
        write(TOPIC, 0, List.of("b"), "");
        offsets(TOPIC, "a");
        write(TOPIC, 0, List.of("a"), "");

        try (KeyLookup lookup = log.log.keys(keys, log.log.nextLsn(), false).open(TOPIC, false)) {
            assertThat(all(lookup.descending(bytes("a"), 0, Long.MAX_VALUE))).containsExactly(3L, 0L);
        }
    }

    @Test
    void aLargeTopicIsBuiltInTheBackgroundWhileOthersAreServed() throws IOException {
        keys.set(TOPIC, Setting.NOT_INDEXED);
        settle();
        write(OTHER, 0, List.of("a"), "");
        for (int from = 0; from < 30_000; from += 1000) {
            write(TOPIC, 0, numbered(from, from + 1000), "v".repeat(200));
        }
        settle();
        assertThat(status().entries()).isEqualTo(1);

        keys.set(TOPIC, Setting.INDEXED);
        log.log.keyIndex().maintain(log.log.keys(keys, log.log.nextLsn(), true), keys.nowMs);

        assertThatThrownBy(() -> offsets(TOPIC, "k7"))
                .isInstanceOfSatisfying(
                        KeyIndexBuildingException.class,
                        e -> assertThat(e.percent()).isBetween(1, 50));
        assertThat(offsets(OTHER, "a")).containsExactly(0L);
        write(TOPIC, 0, List.of("k7"), "");
        settle();
        assertThat(offsets(TOPIC, "k7")).contains(7L, 30_000L);
    }

    @Test
    void aBuildOfACompactedTopicMergesAllRunsOnlyAtItsEnd() throws IOException {
        for (int from = 0; from < 30_000; from += 1000) {
            write(TOPIC, 0, numbered(from, from + 1000), "v".repeat(200));
        }
        compact();
        log.log.keyIndex().follow(log.log.keys(keys, log.log.nextLsn(), true), keys.nowMs);

        int mostRuns = 0;
        do {
            keys.nowMs += 6000;
            log.log.keyIndex().maintain(log.log.keys(keys, log.log.nextLsn(), true), keys.nowMs);
            mostRuns = Math.max(mostRuns, status().runs());
        } while (status().buildPercent() < 100);
        assertThat(mostRuns)
                .as("more than a merge of all runs and the next step's run")
                .isGreaterThan(3);
        settle();

        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            KeyLookup.Offsets offsets = lookup.ascending(bytes("k7"), 0, 0);
            assertThat(offsets.next()).isEqualTo(7);
            assertThat(offsets.copy().knowsSuccessors()).isTrue();
        }
    }

    @Test
    void moreTopicsThanTheCachesHoldAreBuiltAndFollowed() throws IOException {
        List<Uuid> topics = IntStream.range(0, 5000)
                .mapToObj(i -> new Uuid(i * 0x9E3779B97F4A7C15L, 3))
                .toList();
        topics.forEach(topic -> write(topic, 0, List.of("a"), ""));
        topics.forEach(topic -> keys.set(topic, Setting.INDEXED));
        settle();
        topics.forEach(topic -> write(topic, 0, List.of("b", "a"), ""));
        settle();

        assertThat(status().entries()).isEqualTo(15_000);
        for (Uuid topic : topics) {
            assertThat(offsets(topic, "a")).containsExactly(0L, 2L);
        }
    }

    @Test
    void anIdleIndexShrinksWithRetentionDisablingAndDeletion() throws IOException {
        write(TOPIC, 0, numbered(0, 1000), "");
        write(OTHER, 0, numbered(0, 1000), "");
        settle();

        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 0, 900);
        log.append(entries);
        settle();
        assertThat(status().entries()).isEqualTo(1100);

        keys.set(OTHER, Setting.NOT_INDEXED);
        settle();
        assertThat(status().entries()).isEqualTo(100);

        entries = new EntryBatch();
        entries.addTopicDeleted(COMPACTED, 1, 0);
        log.append(entries);
        settle();
        assertThat(status().sizeBytes()).isZero();

        log.log.keyIndex().remove();
        assertThat(indexFiles()).isEmpty();
    }

    @Test
    void theIndexShrinksWithCompaction() throws IOException {
        for (int i = 0; i < 20; i++) {
            write(TOPIC, 0, numbered(0, 100), "");
        }
        settle();
        compact();
        settle();

        assertThat(status().entries()).isBetween(100L, 110L);
        assertThat(offsets(TOPIC, "k3")).contains(1903L);
    }

    @Test
    void anUncommittedLogStartDropsNothing() throws IOException {
        write(TOPIC, 0, numbered(0, 100), "");
        settle();
        long commitLsn = log.log.nextLsn();
        log.log.onCommitted(commitLsn);
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 0, 100);
        log.append(entries);
        for (int i = 0; i < 5; i++) {
            keys.nowMs += 6000;
            log.log.keyIndex().maintain(log.log.keys(keys, commitLsn, true), keys.nowMs);
        }
        log.log.truncateTo(commitLsn, log.nowMs);
        write(TOPIC, 0, List.of("other"), "");
        settle();

        assertThat(offsets(TOPIC, "k3")).containsExactly(3L);
    }

    @Test
    void anIdleIndexSurvivesAKillAndACopy() throws IOException {
        write(TOPIC, 0, numbered(0, 100), "");
        settle();
        write(TOPIC, 0, numbered(0, 100), "");
        settle();

        log.kill(root.resolve("killed"));
        assertThat(status().entries()).isEqualTo(200);

        try (LogFixture copy = new LogFixture(root.resolve("copy"), log.config);
                LogSnapshot snapshot = log.log.keyIndex().addTo(log.log.snapshot());
                SnapshotInstall install = copy.directory.install(0, snapshot.manifest())) {
            log.log.keyIndex().remove(); // The snapshot keeps the runs.
            SnapshotCopy.all(snapshot, install);
            copy.log.close();
            install.finish();
            copy.reopen();
            assertThat(copy.log.keyIndex().status().entries()).isEqualTo(200);
        }
    }

    @Test
    void anUncleanTruncationDiscardsTheIndex() throws IOException {
        write(TOPIC, 0, List.of("a"), "");
        long common = log.log.nextLsn();
        write(TOPIC, 0, List.of("lost", "lost", "lost"), "");
        settle();
        log.reopen();
        log.log.onCommitted(0);
        log.log.truncateTo(common, log.nowMs);
        write(TOPIC, 0, List.of("a", "b", "b", "b"), "");

        assertThat(offsets(TOPIC, "a")).containsExactly(0L, 1L);
    }

    @Test
    void aManifestAheadOfTheLogIsDiscarded() throws IOException {
        write(TOPIC, 0, List.of("a"), "");
        Path old = root.resolve("old");
        log.reopen();
        LogFixture.copy(log.path, old);
        write(TOPIC, 0, List.of("lost"), "");
        settle();
        for (Path file : indexFiles()) {
            Files.copy(file, old.resolve("shards/0").resolve(file.getFileName()));
        }
        log.close();
        log.path = old;
        log.open();
        write(TOPIC, 0, List.of("a"), "");

        assertThat(offsets(TOPIC, "a")).containsExactly(0L, 1L);
    }

    @Test
    void aCorruptBlockIsReportedAndRebuilt() throws IOException {
        write(TOPIC, 0, numbered(0, 30_000), "");
        settle();
        log.close();
        Path largest = Collections.max(
                indexFiles(), Comparator.comparingLong(file -> file.toFile().length()));
        FileCorruption.flip(largest, 5000, 1);
        assertThat(Problems.in(log.path).toString()).contains("checksum mismatch", "rebuild the key index");
        log.open();

        int rejected = 0;
        for (int key = 0; key < 30_000; key += 10) {
            try {
                assertThat(offsets(TOPIC, "k" + key)).contains((long) key);
            } catch (KeyIndexBuildingException e) {
                rejected++;
            }
        }
        assertThat(rejected).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnreadableBatchFailsOnlyItsTopicUntilItIsDeleted(boolean repaired) throws IOException {
        settle();
        append(0, Keyed.unreadable(0));
        write(TOPIC, 0, List.of("a"), "");
        write(OTHER, 0, List.of("a"), "");
        settle();

        assertThatThrownBy(() -> offsets(TOPIC, "a")).hasMessageContaining("offset 0 of partition 0 is unreadable");
        assertThat(log.log.keyIndex().failure()).isPresent();
        assertThat(offsets(OTHER, "a")).containsExactly(0L);

        long start = view(0).nextOffset() - 1;
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 0, start);
        log.append(entries);
        if (repaired) {
            log.log.keyIndex().retryBuilds();
        }
        keys.settle(log.log, repaired ? 0 : 600_000);
        assertThat(offsets(TOPIC, "a")).containsExactly(start);
        assertThat(log.log.keyIndex().failure()).isEmpty();
    }

    @Test
    void lookupsAreCompleteWhileOtherThreadsFlushMergeAndRebuild() throws Exception {
        write(TOPIC, 0, numbered(0, 50), "");
        AtomicBoolean done = new AtomicBoolean();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> workers = new ArrayList<>();
        AtomicInteger lookups = new AtomicInteger();
        for (int role = 0; role < 4; role++) {
            int worker = role;
            workers.add(threads.submit(() -> {
                for (long nowMs = 0; !done.get(); nowMs += 4000) {
                    lookups.addAndGet(work(worker, nowMs) ? 1 : 0);
                }
                return null;
            }));
        }
        try {
            for (int i = 1; i < Integer.getInteger("keys.batches", 180); i++) {
                synchronized (keys) {
                    write(TOPIC, 0, numbered(0, 50), "");
                    log.maintain();
                    if (i % 100 == 30 || i % 100 == 50) {
                        keys.set(TOPIC, i % 100 == 30 ? Setting.NOT_INDEXED : Setting.INDEXED);
                    }
                }
                int before = lookups.get();
                while (lookups.get() == before && workers.stream().noneMatch(Future::isDone)) {
                    LockSupport.parkNanos(100_000);
                }
            }
        } finally {
            done.set(true);
            threads.shutdown();
        }
        for (Future<?> worker : workers) {
            worker.get();
        }
    }

    /** Performs one step of a broker's thread, and returns whether that was a blocking lookup. */
    private boolean work(int role, long nowMs) throws IOException {
        KeySnapshot snapshot;
        long records;
        synchronized (keys) {
            snapshot = log.log.keys(keys, log.log.nextLsn(), role == 1);
            records = view(0).nextOffset();
        }
        try {
            if (role == 0) {
                snapshot.index().follow(snapshot, nowMs);
            } else if (role == 1) {
                snapshot.index().maintain(snapshot, nowMs);
            } else {
                try (KeyLookup lookup = snapshot.open(TOPIC, role == 2)) {
                    assertThat(all(lookup.descending(bytes("k7"), 0, records)).size())
                            .isEqualTo((int) records / 50);
                }
            }
        } catch (KeyIndexBuildingException | WouldBlockException | SegmentDeletedException e) {
            // Each of these is retriable.
        }
        LockSupport.parkNanos(100_000);
        return role == 2;
    }

    private void openFixture(String name) throws IOException {
        log.close();
        log.path = root.resolve("fixture");
        try (InputStream resource = getClass().getResourceAsStream(name);
                ZipInputStream zip = new ZipInputStream(resource)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = log.path.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
        log.open();
    }

    /** The fixture pins the names, the filter, both kinds of blocks, the copies and the manifest. Never regenerate it. */
    @Test
    void anIndexOfVersion2IsReadWithoutARebuild() throws IOException {
        openFixture("key-index-version-2.zip");

        assertThat(status().entries()).isEqualTo(303);
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            for (int key = 0; key < 300; key++) {
                KeyLookup.Offsets offsets = lookup.ascending(bytes("k" + key), 0, 0);
                assertThat(offsets.next()).isEqualTo(key);
                assertThat(offsets.copy().toRecord(0, key, null).value()).isEqualTo(bytes("v".repeat(1000)));
            }
            assertThat(lookup.partitions(bytes("k7"))).containsExactly(0, PartitionKey.FIRST_MOVED);
            assertThat(KeyedLog.all(lookup.keys(bytes("k29"), bytes("k298"))))
                    .containsExactly(bytes("k298"), bytes("k299"));
            assertThat(lookup.keyOf(lookup.keys(bytes("l"), bytes("l")).next(), (storedAs, at) -> null))
                    .isEqualTo(bytes("long".repeat(200)));
        }
        assertThat(offsets(TOPIC, "k7")).containsExactly(7L, 301L);
        assertThat(offsets(TOPIC, "long".repeat(200))).containsExactly(300L);
        assertThat(status().entries()).isEqualTo(303);
    }

    /** The fixture pins the terms of headers, their references to keys, and the coverage. Never regenerate it. */
    @Test
    void indexedHeadersAreReadWithoutARebuild() throws IOException {
        keys.setHeaders(TOPIC, Set.of("h"));
        openFixture("key-index-headers.zip");

        assertThat(status().entries()).isEqualTo(7);
        assertThat(keys.byHeader(log.log, TOPIC, "x")).containsExactly(0L, 1L, 2L, 3L);
        assertThat(keys.byHeader(log.log, TOPIC, "69")).containsExactly(3L);
        try (KeyLookup lookup = log.log.keys(keys, log.log.nextLsn(), false).open(TOPIC, "h", true)) {
            KeyLookup.Offsets offsets = lookup.ascending(bytes("x"), 0, 0);
            assertThat(offsets.next()).isZero();
            assertThat(offsets.copy().toRecord(0, 0, offsets.recordKey()).key()).isEqualTo(bytes("a"));
        }
        assertThat(status().entries()).isEqualTo(7);
    }

    @Test
    void theIndexOfMetadataVersion16AnswersUntilItIsReplaced() throws IOException {
        openFixture("metadata-version-16-keys.zip");
        List<Path> oldFiles = indexFiles();
        write(TOPIC, 0, List.of("k7"), "");

        for (int step = 0; step < 6; step++) {
            try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
                assertThat(all(lookup.ascending(bytes("k7"), 0, 0))).containsExactly(7L, 301L);
            }
            if (step == 1) {
                log.reopen();
            }
            log.log.keyIndex().maintain(log.log.keys(keys, log.log.nextLsn(), true), keys.nowMs);
        }
        settle();

        assertThat(status().entries()).isEqualTo(603);
        assertThat(oldFiles).filteredOn(Files::exists).containsExactly(shard().resolve("keys"));
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            KeyLookup.Offsets offsets = lookup.ascending(bytes("k7"), 0, 0);
            assertThat(offsets.next()).isEqualTo(7);
            assertThat(offsets.copy()).isNotNull();
        }
    }

    /** The fixture pins the hash function, the pages, the gaps and the manifest. Never regenerate it. */
    @Test
    void theIndexOfMetadataVersion16IsReadWithoutARebuild() throws IOException {
        openFixture("metadata-version-16-keys.zip");

        assertThat(status().entries()).isEqualTo(601);
        for (int key = 0; key < 300; key++) {
            assertThat(offsets(TOPIC, "k" + key)).containsExactly((long) key);
        }
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            assertThat(lookup.partitions(bytes("k7"))).containsExactly(0, PartitionKey.FIRST_MOVED);
        }
        assertThat(offsets(TOPIC, "a key that is longer than two steps of the hash"))
                .containsExactly(300L);
        assertThat(status().entries()).isEqualTo(601);
        assertThat(offsets(OTHER, "skipped")).containsExactly(0L);
        assertThat(status().entries()).isEqualTo(602);
    }
}
