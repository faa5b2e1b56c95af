package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.config.RewriteConfig;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.FileStep;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryHeader;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.LogFiles;
import io.braid.log.index.SegmentWalk;
import io.braid.log.read.EntryReader;
import io.braid.log.read.LsnDeletedException;
import io.braid.log.read.PartitionView;
import io.braid.log.segment.Segment;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.FetchedRecords;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a rewritten segment holds the live batches in sorted order and that nothing else changes. */
@Tag("integration")
class RewritingTest {
    private static final int PARTITIONS = 8;
    private static final RewriteConfig AT_ONCE = new RewriteConfig(1, 1L << 40, 0.4, 1L << 40, 1L << 40, 100, 1);

    @TempDir
    Path path;

    private LogFixture log;

    @BeforeEach
    void open() {
        log = new LogFixture(
                path.resolve("0"),
                LogFixture.SMALL.withCheckpointMinBytes(64 << 10).withRewrite(AT_ONCE));
    }

    @AfterEach
    void close() {
        log.close();
        assertThat(log.events.failures).isEmpty();
    }

    /** Appends to all partitions in turn until the log has the given number of segments. */
    private void fill(int segments) {
        while (log.log.segmentCount() < segments) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                log.append(partition, 2, 700);
            }
            log.maintain();
        }
    }

    private void deleteBelow(int partition, long offset) {
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(LogFixture.TOPIC, 1, partition, 0, offset);
        log.append(entries);
    }

    private void settle() {
        settle(log);
    }

    private static void settle(LogFixture fixture) {
        fixture.log.rewriteBelow(fixture.log.nextLsn());
        for (int i = 0; i < 40; i++) {
            fixture.nowMs += 120_000;
            fixture.maintain();
        }
    }

    private Map<Integer, byte[]> contents() {
        Map<Integer, byte[]> all = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            all.put(partition, log.readAll(partition));
        }
        return all;
    }

    private void assertSame(Map<Integer, byte[]> wanted) {
        wanted.forEach((partition, bytes) -> assertThat(log.readAll(partition)).isEqualTo(bytes));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadBytesLeaveAQuietLogAtTheirMaximumAge(boolean restarts) throws IOException {
        long hourMs = 3600_000;
        log.config = LogFixture.SMALL.withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 10 * hourMs, 1L << 40, 100, 1));
        log.reopen();
        log.append(0, 1, 100);
        log.append(1, 1, 5000);
        deleteBelow(0, 1);
        log.log.rollActive();
        long deadlineMs = log.nowMs + 10 * hourMs;
        settle();
        assertThat(Files.readString(log.path.resolve("shards/0/dead-since")))
                .isEqualTo("dead.1-0=1120000\ncrc=f4b9ddf6\n");

        while (log.nowMs < deadlineMs + 2 * hourMs) {
            if (log.nowMs < deadlineMs) {
                assertThat(log.events.rewritten).isEmpty();
            }
            if (restarts) {
                log.reopen();
            }
            settle();
        }
        assertThat(log.events.rewritten).hasSize(1);
    }

    @Test
    void copyOfTheFilesKeepsTheAgeOfDeadBytes() throws IOException {
        long hourMs = 3600_000;
        log.config = LogFixture.SMALL.withRewrite(new RewriteConfig(1, 1L << 40, 0.9, 20 * hourMs, 1L << 40, 100, 1));
        log.reopen();
        log.append(0, 1, 100);
        log.append(1, 1, 5000);
        deleteBelow(0, 1);
        log.log.rollActive();
        settle();
        assertThat(log.log.hasAgedDeadBytes()).isFalse();
        log.nowMs += 15 * hourMs;
        settle();
        assertThat(log.log.hasAgedDeadBytes()).isTrue();

        Files.delete(log.path.resolve("shards/0/dead-since")); // A snapshot lacks this file.
        log.reopen();
        settle();
        assertThat(log.events.rewritten).isEmpty();
        log.nowMs += 2 * hourMs;
        settle();

        assertThat(log.events.rewritten).hasSize(1);
    }

    @Test
    void keepsLiveBatchesAndDropsDeadOnes() throws IOException {
        fill(6);
        for (int partition = 2; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.log.partitions().nextOffset(log.row(partition)));
        }
        Map<Integer, byte[]> wanted = contents();
        long before = log.log.sizeBytes();
        settle();
        assertThat(log.events.rewritten).isNotEmpty();
        assertThat(log.log.sizeBytes()).isLessThan(before / 2);
        assertSame(wanted);
        log.reopen();
        assertSame(wanted);
        assertThat(log.events.corruptions).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 2, 0", "3, 0, 1", "3, 2, 1"})
    @Timeout(60)
    void partlyDeletedBatchCausesNoMerge(int earlierBatches, int laterBatches, int merges) {
        for (int i = 0; i < earlierBatches; i++) {
            log.append(0, 100, 200);
        }
        log.append(0, 100, 400);
        for (int i = 0; i < laterBatches; i++) {
            log.append(0, 1, 100);
        }
        deleteBelow(0, 100 * earlierBatches + 99);
        log.log.rollActive();
        byte[] wanted = log.readAll(0);

        settle();

        assertThat(log.events.rewritten).hasSize(merges);
        assertThat(log.readAll(0)).isEqualTo(wanted);
    }

    /** Makes half of each segment's batches dead, with the live batches spread over all partitions. */
    private Map<Integer, byte[]> halfDead() {
        fill(5);
        for (int partition = 2; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.log.partitions().nextOffset(log.row(partition)) - 1);
        }
        log.append(0, 1, 100);
        log.reopen(); // avoids copying the active segment's large sparse files
        return contents();
    }

    @Test
    void crashBetweenAnyTwoFileOperationsLosesNothing() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        List<Path> copies = new ArrayList<>();
        log.log.manifest().fileStep(() -> {
            Path copy = path.resolve("crash-" + copies.size());
            LogFixture.copy(log.path, copy);
            copies.add(copy);
        });
        settle();
        assertThat(copies).hasSizeGreaterThan(8);
        for (Path copy : copies) {
            assertThat(Problems.in(copy)).isEmpty();
            try (LogFixture crashed = new LogFixture(copy, log.config)) {
                wanted.forEach((partition, bytes) -> assertThat(crashed.readAll(partition))
                        .as("%s partition %d", copy.getFileName(), partition)
                        .isEqualTo(bytes));
                assertThat(crashed.events.corruptions).isEmpty();
                settle(crashed);
                wanted.forEach((partition, bytes) ->
                        assertThat(crashed.readAll(partition)).isEqualTo(bytes));
                assertNoLeftovers(crashed);
            }
        }
    }

    /** Asserts that every sealed segment file belongs to the log. */
    private static void assertNoLeftovers(LogFixture fixture) throws IOException {
        List<Path> known = fixture.log.segments().all().stream()
                .map(segment -> segment.file().path())
                .toList();
        for (LogFiles.Sealed sealed : new LogFiles(fixture.path.resolve("shards/0")).sealedSegments()) {
            assertThat(known).contains(sealed.path());
        }
    }

    @Test
    void rewriteThatFailsAtAnyStepLeavesTheLogUnchanged() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        for (int at = 1; at < 12; at++) {
            int failing = at;
            int[] steps = {0};
            log.log.manifest().fileStep(() -> {
                if (++steps[0] == failing) {
                    throw new IOException("No space left on device");
                }
            });
            settle();
            log.log.manifest().fileStep(FileStep.NONE);
            assertSame(wanted);
            log.directory.pollSpace();
            log.maintain();
            assertNoLeftovers(log);
            log.reopen();
            assertSame(wanted);
        }
    }

    @Test
    void segmentThatAMergeFoundCorruptIsMergedOnceACheckFindsItIntact() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        List<Segment> sealed =
                log.log.segments().all().stream().filter(Segment::isSealed).toList();
        for (Segment segment : sealed) {
            segment.onCorrupt();
            segment.file().suspect();
        }

        settle();

        assertThat(log.log.segments().all()).doesNotContain(sealed.get(0)).anyMatch(Segment::isSorted);
        assertSame(wanted);
    }

    @Test
    void eachPartitionIsContiguousInRewrittenSegment() throws IOException {
        halfDead();
        settle();
        int rewritten = 0;
        for (Segment segment : log.log.segments().all()) {
            if (segment.isSorted()) {
                rewritten++;
                SegmentWalk walk = new SegmentWalk(segment.index());
                for (var entry = walk.next(); entry.isPresent(); entry = walk.next()) {
                    for (int i = 1; i < entry.get().batches(); i++) {
                        assertThat(walk.batch(i).position())
                                .isEqualTo(walk.batch(i - 1).position()
                                        + walk.batch(i - 1).sizeBytes());
                    }
                }
            }
        }
        assertThat(rewritten).isPositive();
    }

    @Test
    void smallAdjacentSegmentsAreMerged() {
        close();
        log.config = log.config.withRewrite(new RewriteConfig(1, 1L << 40, 0.4, 1L << 40, 1L << 40, 3, 1));
        log.open();
        fill(12);
        for (int partition = 1; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.log.partitions().nextOffset(log.row(partition)));
        }
        Map<Integer, byte[]> wanted = contents();
        settle();
        assertThat(log.log.segmentCount()).isLessThan(5);
        assertSame(wanted);
        log.reopen();
        assertSame(wanted);
    }

    @Test
    void readersInFlightKeepTheirFiles() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        PartitionView before = log.view(0);
        FetchedRecords inFlight = before.read(0, 1 << 20, true, Long.MAX_VALUE, LogFixture.ALLOC);
        settle();
        assertThat(log.events.rewritten).isNotEmpty();
        byte[] bytes = LogFixture.bytes(inFlight);
        assertThat(bytes).isEqualTo(Arrays.copyOf(wanted.get(0), bytes.length));
        // An earlier view is redirected to the new files.
        assertThat(log.readAll(before)).isEqualTo(wanted.get(0));
        assertThat(before.offsetForTimestamp(1005, Long.MAX_VALUE).orElseThrow().offset())
                .isEqualTo(5);
    }

    /**
     * A view whose segments were all indexed in memory must find a rewritten segment, and from there the older,
     * unchanged one.
     */
    @Test
    void earlierViewFindsBatchesBeforeRewrittenSegment() {
        while (log.log.segmentCount() < 2) {
            log.append(0, 2, 700);
        }
        while (log.log.segmentCount() < 4) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                log.append(partition, 2, 700);
            }
        }
        PartitionView before = log.view(0);
        byte[] wanted = log.readAll(before);
        for (int partition = 1; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.view(partition).nextOffset());
        }
        log.log.onCommitted(log.log.nextLsn());
        settle();
        assertThat(log.events.rewritten).isNotEmpty();

        assertThat(log.readAll(before)).isEqualTo(wanted);
    }

    /** The lost segment's embedded index held the links to the earlier segments. */
    @Test
    void batchesBeforeLostSegmentAreStillFound() throws IOException {
        while (log.log.segmentCount() < 3) {
            log.append(0, 2, 700);
        }
        byte[] older = log.readAll(0);
        while (log.log.segmentCount() < 5) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                log.append(partition, 2, 700);
            }
        }
        for (int partition = 1; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.view(partition).nextOffset());
        }
        log.log.onCommitted(log.log.nextLsn());
        settle();
        Path lost = log.log.segments().all().stream()
                .filter(Segment::isSorted)
                .findFirst()
                .orElseThrow()
                .file()
                .path();
        byte[] newer = log.append(0, 2, 700).array();
        log.close();
        for (boolean cut : new boolean[] {true, false}) {
            Path copy = path.resolve("cut-" + cut);
            LogFixture.copy(log.path, copy);
            Path corrupt = copy.resolve("shards/0").resolve(lost.getFileName());
            if (cut) {
                Files.write(corrupt, Arrays.copyOf(Files.readAllBytes(corrupt), 200));
            } else {
                Files.delete(corrupt);
            }
            try (LogFixture left = new LogFixture(copy, log.config)) {
                left.corrupted = true;
                for (int i = 0; i < 3; i++) {
                    byte[] read = readAroundLoss(left);
                    assertThat(Arrays.copyOf(read, older.length / 2)).isEqualTo(Arrays.copyOf(older, older.length / 2));
                    assertThat(new String(read, StandardCharsets.ISO_8859_1))
                            .contains(new String(newer, StandardCharsets.ISO_8859_1));
                    assertThat(left.events.corruptions).isNotEmpty();
                    left.append(0, 2, 700);
                    left.reopen();
                    settle(left);
                }
            }
        }
        log.open();
    }

    @Test
    void entriesThatFollowersMayFetchAreNotRewritten() throws IOException {
        halfDead();
        long horizon = log.log.segments().all().get(3).firstLsn();
        log.log.rewriteBelow(horizon);
        for (int i = 0; i < 20; i++) {
            log.nowMs += 60_000;
            log.maintain();
        }
        assertThat(log.events.rewritten).isNotEmpty();
        assertThat(log.log.startLsn()).isEqualTo(horizon);
        EntryRun run = new EntryReader().read(log.log.entries(), horizon, 1 << 20, LogFixture.ALLOC);
        assertThat(run.firstLsn()).isEqualTo(horizon);
        run.release();
        assertThatThrownBy(() -> new EntryReader().read(log.log.entries(), horizon - 1, 1 << 20, LogFixture.ALLOC))
                .isInstanceOf(LsnDeletedException.class);
    }

    /**
     * After a restart, the first scan runs before followers have caught up. The next scan must not wait for another
     * change.
     */
    @Test
    void mergingStartsAsSoonAsFollowersCatchUp() throws IOException {
        halfDead();
        maintainFor(60);
        assertThat(log.events.rewritten).isEmpty();
        log.log.rewriteBelow(log.log.segments().all().get(0).endLsn());
        maintainFor(60);
        assertThat(log.events.rewritten).hasSize(1);
        log.log.rewriteBelow(log.log.nextLsn());
        maintainFor(60);
        assertThat(log.events.rewritten).hasSizeGreaterThan(1);
    }

    private void maintainFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            log.nowMs += 1000;
            log.maintain();
        }
    }

    @Test
    void snapshotIncludesRewrittenSegments() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        settle();
        try (LogFixture follower = new LogFixture(path.resolve("follower"), log.config)) {
            follower.log.close();
            try (LogSnapshot snapshot = log.log.snapshot();
                    SnapshotInstall install = follower.directory.install(0, snapshot.manifest())) {
                assertThat(snapshot.manifest().files())
                        .extracting(SnapshotFile::name)
                        .contains(LogFiles.MANIFEST);
                SnapshotCopy.all(snapshot, install);
                install.finish();
            }
            follower.log = follower.directory.open(0);
            assertThat(follower.log.startLsn()).isEqualTo(log.log.startLsn());
            wanted.forEach((partition, bytes) ->
                    assertThat(follower.readAll(partition)).isEqualTo(bytes));
            assertThat(follower.events.corruptions).isEmpty();
        }
    }

    @Test
    void rewriteDoesNotDisturbOpenSnapshot() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        try (LogSnapshot snapshot = log.log.snapshot();
                LogFixture follower = new LogFixture(path.resolve("follower"), log.config)) {
            follower.log.close();
            settle();
            assertThat(log.events.rewritten).isNotEmpty();
            try (SnapshotInstall install = follower.directory.install(0, snapshot.manifest())) {
                SnapshotCopy.all(snapshot, install);
                install.finish();
            }
            follower.log = follower.directory.open(0);
            wanted.forEach((partition, bytes) ->
                    assertThat(follower.readAll(partition)).isEqualTo(bytes));
        }
        settle();
        assertNoLeftovers(log);
    }

    @Test
    void recoversTheSameDataWithoutManifestIndexOrCheckpoints() throws IOException {
        Map<Integer, byte[]> wanted = halfDead();
        settle();
        log.close();
        Path whole = log.path;
        Path shard = whole.resolve("shards/0");
        for (Path file : DurableFiles.list(shard)) {
            String name = file.getFileName().toString();
            boolean derived = name.endsWith(".idx") || name.startsWith("checkpoint") || name.equals(LogFiles.MANIFEST);
            if (!derived) {
                continue;
            }
            Path copy = path.resolve("without-" + name);
            LogFixture.copy(whole, copy);
            Files.delete(copy.resolve("shards/0").resolve(name));
            if (name.startsWith("checkpoint")) {
                deleteCheckpoints(copy.resolve("shards/0"));
            }
            try (LogFixture without = new LogFixture(copy, log.config)) {
                wanted.forEach((partition, bytes) -> assertThat(without.readAll(partition))
                        .as("without %s, partition %d", name, partition)
                        .isEqualTo(bytes));
                assertThat(without.events.corruptions).allMatch(corruption -> corruption.contains("manifest"));
            }
        }
        log.open();
    }

    @ParameterizedTest
    @CsvSource({"false, 3, 0", "true, 2, 1"})
    void recoveryWithoutCheckpointsMarksTheEpochsBeforeADeletedSegment(boolean deletes, int epochs, int inexact)
            throws IOException {
        for (int epoch = 1; epoch <= 3; epoch++) {
            log.append(epoch, epoch, 1, 150_000);
            log.log.rollActive();
        }
        if (deletes) {
            EntryBatch entries = new EntryBatch();
            entries.addLogStart(LogFixture.TOPIC, 1, 2, 3, 1);
            log.append(entries);
        }
        log.reopen();
        settle();
        assertThat(log.log.epochs().inexact()).isZero();

        log.close();
        deleteCheckpoints(log.path.resolve("shards/0"));
        log.open();
        assertThat(log.log.epochs().size()).isEqualTo(epochs);
        assertThat(log.log.epochs().inexact()).isEqualTo(inexact);

        log.append(1, 4, 1, 100);
        log.reopen();
        assertThat(log.log.epochs().inexact()).as("from the new checkpoint").isEqualTo(inexact);
    }

    @Test
    void logStartOffsetsDoNotAccumulateInTheOldestSegment() throws IOException {
        int expired = 2000;
        for (int partition = 1; partition <= expired; partition++) {
            log.append(partition, 1, 100);
            if (partition % 100 == 1) {
                log.append(0, 1, 100);
            }
        }
        for (int partition = 1; partition <= expired; partition++) {
            deleteBelow(partition, 1);
        }
        log.append(0, 1, 100);
        int segments = log.log.segmentCount();
        while (log.log.segmentCount() < segments + 2) { // seals the segment with the log start offsets
            log.append(expired + 1, 1, 50_000);
            log.maintain();
        }
        deleteBelow(expired + 1, log.log.partitions().nextOffset(log.row(expired + 1)));
        byte[] live = log.readAll(0);
        settle();
        assertThat(log.log.segments().all().stream().filter(Segment::isSorted))
                .singleElement()
                .satisfies(merged -> assertThat(merged.endPosition()).isLessThan(expired * EntryHeader.SIZE / 2));

        log.close();
        deleteCheckpoints(log.path.resolve("shards/0"));
        log.open();
        assertThat(log.readAll(0)).isEqualTo(live);
        for (int partition = 1; partition <= expired; partition++) {
            if (log.row(partition) >= 0) {
                assertThat(log.readAll(partition)).isEmpty();
            }
        }
    }

    private static void deleteCheckpoints(Path shard) throws IOException {
        for (Path file : DurableFiles.list(shard)) {
            if (file.getFileName().toString().startsWith("checkpoint")) {
                Files.delete(file);
            }
        }
    }

    @Test
    void deadRewrittenSegmentsAreDeletedAndRemovedFromManifest() throws IOException {
        halfDead();
        settle();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            deleteBelow(partition, log.log.partitions().nextOffset(log.row(partition)));
        }
        fill(log.log.segmentCount() + 2);
        settle();
        Map<Integer, byte[]> wanted = contents();
        assertThat(log.log.segments().all()).noneMatch(segment -> segment.firstLsn() == 0);
        log.reopen();
        assertSame(wanted);
        assertThat(log.events.corruptions).isEmpty();
    }

    @Test
    void activeSegmentRollsWhenMoreThanHalfIsDead() {
        for (int i = 0; i < 20; i++) {
            log.append(0, 1, 5_000);
        }
        assertThat(log.log.segmentCount()).isEqualTo(1);
        deleteBelow(0, log.log.partitions().nextOffset(log.row(0)));
        log.append(1, 1, 100);
        Map<Integer, byte[]> wanted = contents();
        settle();
        assertThat(log.log.sizeBytes()).isLessThan(20_000);
        assertSame(wanted);
    }

    /** Reads partition 0, and asserts that exactly one read reports lost offsets. */
    private static byte[] readAroundLoss(LogFixture log) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        int losses = 0;
        for (long offset = 0; offset < log.view(0).nextOffset(); ) {
            try {
                ByteBuffer batch = log.view(0).readCopy(offset, 1, Long.MAX_VALUE);
                read.write(batch.array(), batch.arrayOffset(), batch.limit());
                offset = BatchHeader.lastOffset(batch, 0) + 1;
            } catch (CorruptBatchException e) {
                losses++;
                offset = e.lastOffset() + 1;
            }
        }
        assertThat(losses).isOne();
        return read.toByteArray();
    }
}
