package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.config.RewriteConfig;
import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotInstall;
import io.braid.log.disk.CorruptBatchException;
import io.braid.log.entry.EntryRun;
import io.braid.log.files.LogFiles;
import io.braid.log.read.EntryReader;
import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import io.braid.log.segment.Segment;
import io.braid.protocol.records.FetchedRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks that every reader of sealed segments works with a store that is not the local file system. */
class SegmentStoreTest extends CompactedLog {
    /** One partition for each way in which a fetch sends local batches: copied, mapped and by sendfile. */
    private static final int[] VALUE_BYTES = {100, 10_000, 100_000};

    private static final int LARGE = 2;

    private final MemoryStore store = new MemoryStore();
    private final List<Long> checksums = new ArrayList<>();

    @BeforeEach
    void fill() {
        log.close();
        log.config = LogFixture.SMALL.withCheckpointMinBytes(1);
        log.open();
        for (int i = 0; i < 6; i++) {
            for (int partition = 0; partition < VALUE_BYTES.length; partition++) {
                log.append(partition, 1, VALUE_BYTES[partition]);
                append(0, record("key", "value" + i));
                log.append(partition, 1, 100);
            }
        }
        checksums.addAll(checksums(log));
    }

    @AfterEach
    @Override
    void close() {
        log.close();
        assertThat(log.events.failures).isEmpty();
        assertThat(log.events.corruptions).isEmpty();
        assertThat(store.openReaders).hasValue(0);
    }

    @Test
    void consumersReadSealedSegments() throws IOException {
        moveToMemory();

        assertThat(checksums(log)).isEqualTo(checksums);
        assertThat(log.view(LARGE).offsetForTimestamp(0, Long.MAX_VALUE)).isPresent();
    }

    @Test
    void onlyLocalFilesAreSentWithSendfile() throws IOException {
        log.reopen();
        assertThat(fetchUsesSendfile()).isTrue();

        moveToMemory();
        assertThat(fetchUsesSendfile()).isFalse();
    }

    @Test
    void followersReplicateSealedSegments() throws IOException {
        moveToMemory();

        try (LogFixture follower = new LogFixture(root.resolve("follower"), LogFixture.SMALL)) {
            EntryReader reader = new EntryReader();
            while (follower.log.nextLsn() < log.log.nextLsn()) {
                EntryRun run = reader.read(log.log.entries(), follower.log.nextLsn(), 1 << 20, LogFixture.ALLOC);
                follower.log.appendReplicated(run.takeBytes(), follower.nowMs);
            }
            assertThat(checksums(follower)).isEqualTo(checksums);
        }
    }

    @Test
    void snapshotsCopySealedSegments() throws IOException {
        moveToMemory();

        try (LogFixture follower = new LogFixture(root.resolve("follower"), LogFixture.SMALL)) {
            follower.log.close();
            try (LogSnapshot snapshot = log.log.snapshot();
                    SnapshotInstall install = follower.directory.install(0, snapshot.manifest())) {
                SnapshotCopy.all(snapshot, install);
                install.finish();
            }
            follower.log = follower.directory.open(0);
            assertThat(checksums(follower)).isEqualTo(checksums);
        }
    }

    @Test
    void sortedSegmentsAreMergedAndReadInBothOrders() throws IOException {
        List<Long> order = offsetsInLogOrder();
        moveToMemory();
        assertThat(offsetsInLogOrder()).isEqualTo(order);

        sort();
        moveToMemory();

        assertThat(checksums(log)).isEqualTo(checksums);
        assertThat(offsetsInLogOrder()).isEqualTo(order);
    }

    @Test
    void compactionReadsItsInputAndOutputFromTheStore() throws IOException {
        moveToMemory();

        compact();
        moveToMemory();

        assertThat(records(0)).containsExactly("17:key=value5");
    }

    @Test
    void recoveryWithoutCheckpointReplaysFromTheStore() throws IOException {
        sort();
        moveToMemory();
        log.close();
        for (Path checkpoint : new LogFiles(shard()).checkpoints()) {
            Files.delete(checkpoint);
        }

        log.open();

        assertThat(checksums(log)).isEqualTo(checksums);
    }

    @Test
    void corruptBatchFromTheStoreIsNotServed() throws IOException {
        moveToMemory();
        store.files.get(log.log.segments().all().get(0).file().path())[80_000] ^= 1; // inside the first large batch

        assertThatThrownBy(this::fetchUsesSendfile).isInstanceOf(CorruptBatchException.class);
    }

    private void moveToMemory() throws IOException {
        log.close();
        store.moveFrom(shard());
        log.store = store;
        log.open();
    }

    /** Raises the segment size, so that the existing segments are merged into one sorted segment. */
    private void sort() {
        log.close();
        log.config = log.config
                .withSegmentBytes(192 << 10, 4 << 20)
                .withRewrite(new RewriteConfig(1, 1L << 40, 0.5, 1L << 40, 1L << 40, 2, 1));
        log.open();
        log.log.rewriteBelow(log.log.nextLsn());
        for (int i = 0; i < 40; i++) {
            log.nowMs += 120_000;
            log.maintain();
        }
        assertThat(log.log.segments().all()).anyMatch(Segment::isSorted);
    }

    private boolean fetchUsesSendfile() throws IOException {
        FetchedRecords records = log.view(LARGE).read(0, 1, true, Long.MAX_VALUE, LogFixture.ALLOC);
        try {
            return records.parts().stream().anyMatch(FetchedRecords.FileRange.class::isInstance);
        } finally {
            records.release();
        }
    }

    private List<Long> offsetsInLogOrder() throws IOException {
        EntryView view = log.log.entries();
        List<Long> offsets = new ArrayList<>();
        long end = view.offsets().of(view.nextLsn());
        new LogOrderReader()
                .read(view, 0, end, Integer.MAX_VALUE, (msb, lsb) -> true, batch -> offsets.add(batch.offset()));
        assertThat(offsets).hasSize((int) view.nextLsn());
        return offsets;
    }

    private static List<Long> checksums(LogFixture fixture) {
        return List.of(fixture.checksum(0), fixture.checksum(1), fixture.checksum(LARGE));
    }
}
