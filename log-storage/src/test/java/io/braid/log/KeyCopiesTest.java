package io.braid.log;

import static io.braid.log.KeyedLog.all;
import static io.braid.log.KeyedLog.bytes;
import static io.braid.log.KeyedLog.withHeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.compact.Keyed;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.entry.EntryBatch;
import io.braid.log.erase.ErasedData;
import io.braid.log.erase.ErasedRecords;
import io.braid.log.erase.ErasurePolicy;
import io.braid.log.keys.KeyIndexPolicy.Setting;
import io.braid.log.keys.KeyLookup;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.keys.RecordCopy;
import io.braid.log.segment.Segment;
import io.braid.log.table.TableReader;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The copies of records in a key index: which records have one, and when it leaves. */
class KeyCopiesTest extends CompactedLog {
    private static final Uuid TOPIC = new Uuid(COMPACTED, 1);

    private final KeyedLog keys = new KeyedLog();
    private final Object pass = new Object();

    @BeforeEach
    void indexTheTopic() throws IOException {
        log.countRecords();
        log.reopen();
        keys.set(TOPIC, Setting.INDEXED);
        settle();
    }

    private void write(List<String> batch, String value) {
        log.append(KeyedLog.batch(log.log, TOPIC, 0, Compression.zstd().build(), batch, value));
    }

    private void settle() throws IOException {
        keys.settle(log.log, 31_000);
    }

    private static RecordCopy last(KeyLookup lookup, String key) throws IOException {
        KeyLookup.Offsets offsets = lookup.descending(bytes(key), 0, Long.MAX_VALUE);
        return offsets.next() == KeyLookup.END ? null : offsets.copy();
    }

    private RecordCopy last(String key) throws IOException {
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            return last(lookup, key);
        }
    }

    private List<Long> offsets(String key) throws IOException {
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            return all(lookup.ascending(bytes(key), 0, 0));
        }
    }

    private boolean filesHave(String marker) throws IOException {
        for (Path file : DurableFiles.list(shard())) {
            if (file.getFileName().toString().startsWith("keys")
                    && ErasedShard.textOf(file).contains(marker)) {
                return true;
            }
        }
        return false;
    }

    @ParameterizedTest
    @CsvSource({
        "0,   2000,  1, true",
        "512, 2000,  1, true",
        "513, 10,    1, false",
        "5,   2100,  7, false",
        "5,   32000, 8, true",
        "5,   33000, 8, false"
    })
    void smallRecordsAndThoseThatShareABatchAreCopied(int keyBytes, int valueBytes, int records, boolean copied)
            throws IOException {
        String key = "k".repeat(keyBytes);
        write(Collections.nCopies(records, key), "v".repeat(valueBytes));

        for (int round = 0; round < 2; round++) {
            assertThat(offsets(key)).hasSize(records);
            assertThat(last(key) != null).isEqualTo(copied);
            settle();
        }
    }

    @Test
    void aCopyHasAllFieldsOfItsRecord() throws IOException {
        Header[] headers = {new RecordHeader("type", bytes("paid")), new RecordHeader("none", null)};
        ByteBuffer batch = Keyed.batch(Compression.NONE, 0, 0, new SimpleRecord(77, bytes("a"), bytes("v"), headers));
        int size = batch.remaining() - BatchHeader.SIZE;
        append(0, batch);
        settle();

        KeyRecord record = last("a").toRecord(3, 0, null);

        assertThat(record.timestampMs()).isEqualTo(77);
        assertThat(record.value()).isEqualTo(bytes("v"));
        assertThat(record.headers()).containsExactly(headers);
        assertThat(record.sizeInBytes()).isEqualTo(size);
    }

    @Test
    void absentAndRecentKeysNeverBlock() throws IOException {
        write(IntStream.range(0, 30_000).mapToObj(i -> "k" + i).toList(), "v");
        assertThat(offsets("other")).isEmpty();

        try (KeyLookup lookup = log.log.keys(keys, log.log.nextLsn(), false).open(TOPIC, false)) {
            assertThat(last(lookup, "k7")).isNotNull();
            assertThat(last(lookup, "absent")).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTombstoneThatExpiresUnseenMakesOlderCopiesDoubtful(boolean inGap) throws IOException {
        write(IntStream.range(0, 20).mapToObj(i -> "k" + i).toList(), "v");
        settle();
        assertThat(last("k0").knowsSuccessors()).isTrue();
        keys.set(TOPIC, inGap ? Setting.NOT_INDEXED : Setting.INDEXED);
        write(List.of("k0"), null);
        write(List.of("last"), "v");
        if (inGap) {
            log.log.keyIndex().follow(log.log.keys(keys, log.log.nextLsn(), false), keys.nowMs);
        }
        settings = new TopicCompaction(0, 0, NEVER, 0, 0);
        for (int i = 0; i < 2; i++) {
            log.nowMs += 1000;
            write(List.of("last"), "v");
            compact();
        }
        assertThat(KeyedLog.scan(log, TOPIC, 0)).doesNotContainKey("k0");
        if (inGap) {
            log.log.keyIndex().follow(log.log.keys(keys, log.log.nextLsn(), false), keys.nowMs);
        }
        keys.set(TOPIC, Setting.INDEXED);
        log.reopen();

        assertThat(last("k0").knowsSuccessors()).isFalse();
        log.reopen();
        assertThat(last("k0").knowsSuccessors()).isFalse();

        settle();
        assertThat(offsets("k0")).isEmpty();
        assertThat(last("k1").knowsSuccessors()).isTrue();
    }

    @Test
    void aFewDeletedRecordsLeaveAtTheAgeOfDeadSegments() throws IOException {
        log.withManualClock();
        write(List.of("a"), "<expired>");
        write(IntStream.range(0, 1000).mapToObj(i -> "k" + i).toList(), "v");
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 0, 1);
        settle();
        log.append(entries);
        settle();
        assertThat(filesHave("<expired>")).isTrue();

        log.nowMs += log.config.rewrite().maxDeadAgeMs();
        settle();

        assertThat(filesHave("<expired>")).isFalse();
    }

    /** Indexes and compacts two partitions, and then cuts the second one off the compacted segment. Its key k0 is deleted. */
    private void truncateACompactedSegment() throws IOException {
        log.config = log.config.withSegmentBytes(1 << 20, 1 << 20);
        log.reopen();
        settle();
        append(0, record("a", "v"));
        append(0, record("b", "v".repeat(100_000))); // ends the file's first section
        for (int i = 0; i < 20; i++) {
            append(1, record("k" + i, "v".repeat(500)));
        }
        append(1, record("k0", null));
        append(1, record("last", "v"));
        settle();
        compact();
        settle();
        assertThat(view(1).intactFrom()).isZero();
        assertThat(view(1).compactedEnd()).isGreaterThan(20);
        Segment compacted =
                log.log.keys(keys, 0, false).compacted().members().get(0).segment();
        log.close();
        try (FileChannel file = FileChannel.open(compacted.file().path(), StandardOpenOption.WRITE)) {
            file.truncate(compacted.endPosition() - 5000);
        }
        log.corrupted = true;
        log.open();
    }

    @Test
    void aTruncatedCompactedSegmentMakesAllCopiesUntrusted() throws IOException {
        truncateACompactedSegment();

        for (int restarts = 0; restarts < 2; restarts++) {
            try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
                assertThat(all(lookup.ascending(bytes("k0"), 1, 0))).containsExactly(0L, 20L);
            }
            assertThat(view(1).compactedEnd()).as("omits the removed record").isZero();
            assertThat(view(1).mayLackRecords()).isFalse();
            assertThat(view(1).intactFrom()).isEqualTo(Long.MAX_VALUE);
            log.reopen();
        }
    }

    /** Lets the records of a second topic expire, and has a third topic built. */
    private void assertShrinksAndBuilds() throws IOException {
        Uuid built = new Uuid(-5, 3);
        keys.set(built, Setting.NOT_INDEXED);
        log.append(KeyedLog.batch(log.log, built, 0, Compression.NONE, List.of("a"), "<built>"));
        log.append(KeyedLog.batch(
                log.log, new Uuid(-5, 2), 0, Compression.NONE, Collections.nCopies(50, "a"), "<expired>"));
        settle();
        assertThat(filesHave("<expired>")).isTrue();
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(-5, 2, 0, 0, 50);
        log.append(entries);
        keys.set(built, Setting.INDEXED);
        settle();

        assertThat(filesHave("<expired>")).isFalse();
        assertThat(filesHave("<built>")).isTrue();
    }

    @Test
    void thePeriodicMergeResolvesNoDoubtsWhileACompactedSegmentIsIncomplete() throws IOException {
        log.withManualClock();
        Uuid built = new Uuid(-5, 3);
        keys.set(built, Setting.NOT_INDEXED);
        log.append(KeyedLog.batch(log.log, built, 0, Compression.NONE, List.of("a"), "v"));
        truncateACompactedSegment();
        keys.set(built, Setting.INDEXED); // Its build adds a doubt.
        settle();

        log.nowMs += log.config.rewrite().maxDeadAgeMs();
        settle();

        assertThat(log.log.keyIndex().failure()).isEmpty();
        assertThat(last("a")).isNull();
        assertThat(offsets("a")).containsExactly(0L);
        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            KeyLookup.Offsets offsets = lookup.ascending(bytes("k1"), 1, 0);
            assertThat(offsets.next()).isEqualTo(1);
            assertThat(offsets.copy().knowsSuccessors()).isFalse();
        }
    }

    @Test
    void aFailingMergeIsReportedAndStopsNeitherBuildsNorShrinking() throws IOException {
        write(IntStream.range(0, 20).mapToObj(i -> "k" + i).toList(), "v");
        write(List.of("last"), "v");
        settle();
        compact();
        Segment compacted =
                log.log.keys(keys, 0, false).compacted().members().get(0).segment();
        long position = compacted.endPosition() / 2;
        FileCorruption.flip(compacted.file().path(), position, 1);

        assertShrinksAndBuilds();
        assertThat(log.log.keyIndex().failure()).get().asString().contains("cannot merge");

        FileCorruption.flip(compacted.file().path(), position, 1);
        keys.settle(log.log, 0);
        assertThat(log.log.keyIndex().failure()).as("during the pause").isPresent();
        keys.settle(log.log, 600_000);
        assertThat(log.log.keyIndex().failure()).isEmpty();
    }

    /** Indexes 1000 keys with about 1 MB of compressed copies, in a run that is due for the periodic merge. */
    private void writeAnOverdueRun() throws IOException {
        log.withManualClock();
        Random random = new Random(1);
        byte[] value = new byte[1000];
        for (int i = 0; i < 1000; i++) {
            random.nextBytes(value);
            append(0, record("k" + i, HexFormat.of().formatHex(value)));
        }
        settle();
        log.nowMs += log.config.rewrite().maxDeadAgeMs();
    }

    /** Returns a minimum free space that admits appends, but leaves no headroom. */
    private long tightMinimum() throws IOException {
        return Files.getFileStore(root).getUsableSpace() / 4 * 3;
    }

    private void requireFree(long bytes) {
        log.directory.reconfigure(config -> config.withMinFreeBytes(bytes));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMergeThatDeletesNothingWaitsForSpaceAndKeepsItsCopies(boolean runsOutMeanwhile) throws IOException {
        writeAnOverdueRun();
        List<Path> before = DurableFiles.list(shard());
        long minimum = tightMinimum();
        requireFree(runsOutMeanwhile ? 0 : minimum);
        keys.onRead = () -> requireFree(minimum);
        settle();

        assertThat(log.log.keyIndex().failure()).get().asString().contains("has no space");
        assertThat(DurableFiles.list(shard())).containsExactlyInAnyOrderElementsOf(before);

        keys.onRead = () -> {};
        requireFree(0);
        keys.settle(log.log, 600_000);
        assertThat(log.log.keyIndex().failure()).isEmpty();
        assertThat(last("k999")).isNotNull();
        assertThat(log.events.droppedCopies).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "990, true"})
    void aMergeThatMustDeleteDropsOnlyCopiesThatDoNotFit(int expired, boolean keepsCopies) throws IOException {
        writeAnOverdueRun();
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(COMPACTED, 1, 0, 0, expired);
        log.append(entries);
        requireFree(tightMinimum());
        settle();

        assertThat(log.log.keyIndex().status().entries()).isEqualTo(1000 - expired);
        assertThat(last("k999") != null).isEqualTo(keepsCopies);
        assertThat(log.events.droppedCopies).hasSize(keepsCopies ? 0 : 1);
    }

    @Test
    void withoutHeadroomTheIndexFollowsTheLogButBuildsNothing() throws IOException {
        requireFree(tightMinimum());
        for (int i = 0; i < 2; i++) {
            write(List.of("a"), "v");
            settle();
        }
        assertThat(offsets("a")).containsExactly(0L, 1L);
        assertThat(last("a")).isNull();
        assertThat(log.events.droppedCopies).hasSize(1);
        assertThat(log.log.keyIndex().status().runs()).isOne();

        log.log.keyIndex().remove();
        assertThatThrownBy(this::settle).hasMessageContaining("has no space");
    }

    /** Erases the records of a key below an offset from the index, as if they had left the log. */
    private boolean purge(String key, long endOffset, boolean byHeaders) throws IOException {
        ErasedRecords records = (topic, storedAs) -> Optional.of(new ErasedRecords.InPartition(
                endOffset,
                record -> key.equals(new String(record.readBytes(record.readVarint()), StandardCharsets.UTF_8))));
        ErasurePolicy policy = new ErasurePolicy() {
            @Override
            public NavigableSet<Long> ids() {
                return new TreeSet<>();
            }

            @Override
            public long dueId() {
                return 0;
            }

            @Override
            public ErasedRecords records(long afterId, long throughId) {
                return records;
            }

            @Override
            public boolean dependsOnHeaders(Uuid topic) {
                return byHeaders;
            }

            @Override
            public boolean hasTopic(Uuid topic) {
                return true;
            }
        };
        try (TableReader table = log.log.tableSnapshot().reader()) {
            return log.log
                    .keyIndex()
                    .purge(
                            new ErasedData(pass, records, policy, table, log.log.views(), log.log.nextLsn()),
                            CompactionBudget.UNLIMITED);
        }
    }

    @Test
    void anErasureClearsRunsTailsAndOpenLookupsAndWaitsForCopiesOfTheLog() throws IOException {
        write(List.of("erased", "kept"), "v");
        write(List.of("erased"), "<in a run>");
        settle();
        write(List.of("erased"), "<in the tail>");
        write(List.of("erased"), "<after the request>");

        try (KeyLookup earlier = keys.open(log.log, TOPIC)) {
            try (LogSnapshot copy = log.log.snapshot()) {
                log.log.keyIndex().addTo(copy);
                assertThat(purge("erased", 4, false)).isFalse();
            }
            assertThat(purge("erased", 4, false)).isTrue();
            assertThat(last(earlier, "erased")).isNull();
        }

        assertThat(filesHave("<in a run>") || filesHave("<in the tail>")).isFalse();
        assertThat(filesHave("<after the request>")).isTrue();
        log.kill(root.resolve("killed"));
        assertThat(offsets("erased")).containsExactly(4L);
        assertThat(offsets("kept")).containsExactly(1L);
    }

    @Test
    void anErasureRemovesTheTermOfALongKey() throws IOException {
        String erased = "<erased>" + "e".repeat(600);
        String kept = "k".repeat(600);
        write(List.of(erased, kept), "v");
        settle();
        assertThat(filesHave("<erased>")).isTrue();

        assertThat(purge(erased, 2, false)).isTrue();

        assertThat(filesHave("<erased>")).isFalse();
        assertThat(offsets(kept)).containsExactly(1L);
    }

    @Test
    void anErasureAsksTheLogAboutHugeKeysAndLeavesNoGap() throws IOException {
        String erased = "<erased>" + "e".repeat(40_000);
        String kept = "k".repeat(40_000);
        write(List.of(erased, kept), "v");
        write(List.of(erased), "v");
        write(List.of("last"), "v");
        settle();
        compact(); // The log then lacks offset 0, as it does after the erasure's rewrite.

        assertThat(purge(erased, 2, false)).isTrue();

        assertThat(offsets(erased)).containsExactly(2L);
        assertThat(offsets(kept)).containsExactly(1L);
        assertThat(log.log.keyIndex().status().entries())
                .as("no build has added entries")
                .isEqualTo(3);
    }

    private void write(SimpleRecord... records) {
        log.append(KeyedLog.batch(log.log, TOPIC, 0, Compression.NONE, records));
    }

    @Test
    void anErasureRemovesTheHeadersOfItsKeyWithoutARebuild() throws IOException {
        keys.setHeaders(TOPIC, Set.of("h"));
        write(withHeader("kept", "shared"), withHeader("<erased>", "<mail>", "shared"), withHeader(null, "shared"));
        settle();
        assertThat(filesHave("<mail>")).isTrue();

        assertThat(purge("<erased>", 3, false)).isTrue();

        assertThat(filesHave("<mail>") || filesHave("<erased>")).isFalse();
        assertThat(keys.byHeader(log.log, TOPIC, "shared")).containsExactly(0L, 2L);
    }

    @Test
    void compactionAndAChangedSettingRemoveHeaders() throws IOException {
        keys.setHeaders(TOPIC, Set.of("h"));
        write(withHeader("a", "<replaced>"), withHeader("a", "<latest>"));
        write(withHeader("last"));
        settle();
        assertThat(keys.byHeader(log.log, TOPIC, "<replaced>")).containsExactly(0L);

        compact();
        settle();
        assertThat(filesHave("<replaced>")).isFalse();
        assertThat(keys.byHeader(log.log, TOPIC, "<latest>")).containsExactly(1L);

        keys.setHeaders(TOPIC, Set.of());
        write(withHeader("b", "<latest>"));
        settle();
        assertThat(log.log.keyIndex().status().entries()).as("only the keys").isEqualTo(3);
        keys.setHeaders(TOPIC, Set.of("h"));
        settle();
        assertThat(keys.byHeader(log.log, TOPIC, "<latest>")).containsExactly(1L, 3L);
    }

    @Test
    void aListingContinuesThroughATailWithManyKeys() throws IOException {
        List<String> written =
                IntStream.range(0, 3000).mapToObj(i -> "k" + i * 7 % 2500).toList();
        write(written, "v");

        try (KeyLookup lookup = keys.open(log.log, TOPIC)) {
            assertThat(all(lookup.keys(bytes("k"), new byte[0])))
                    .map(Utils::utf8)
                    .isEqualTo(List.copyOf(new TreeSet<>(written)));
        }
    }

    @Test
    void aSnapshotFromBeforeAnErasureAddsNothing() throws IOException {
        write(List.of("erased"), "v");
        KeySnapshot earlier = log.log.keys(keys, log.log.nextLsn(), true);

        assertThat(purge("erased", 1, false)).isTrue();

        assertThatThrownBy(() -> log.log.keyIndex().follow(earlier, keys.nowMs))
                .isInstanceOf(SegmentDeletedException.class);
    }

    @Test
    void anErasureByHeadersRebuildsTheEntriesThatHaveNoCopy() throws IOException {
        write(List.of("<large letter>"), "v".repeat(3000));
        settle();

        assertThat(purge("other", 1, true)).isTrue();

        assertThat(filesHave("<large letter>")).isFalse();
        settle();
        assertThat(offsets("<large letter>")).containsExactly(0L);
    }
}
