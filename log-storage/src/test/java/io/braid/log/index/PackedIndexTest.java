package io.braid.log.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.rows.RowCursor;
import io.braid.log.rows.ScratchDirectory;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Compares the packed index format with the format of fixed-size rows, and checks its size and its reads. */
class PackedIndexTest {
    private static final SegmentIndexes NONE = segment -> Optional.empty();

    private final ScratchDirectory directory = new ScratchDirectory();
    private final List<SegmentIndex> opened = new ArrayList<>();
    private final SegmentIndexes sealed = segment -> Optional.of(opened.get(segment));
    private final PartitionTable partitions = new PartitionTable();
    private long bytesRead;

    @AfterEach
    void close() throws IOException {
        for (SegmentIndex index : opened) {
            index.close();
        }
        directory.close();
    }

    private static SegmentInfo info(int segment) {
        return new SegmentInfo(segment, segment, segment * 10L, segment * 10L + 10, 4096, 0);
    }

    private Path file(int number) {
        return directory.path().resolve(number + ".idx");
    }

    private RangeReader counting(Path path) throws IOException {
        RangeReader file = SegmentStore.LOCAL.open(path);
        return new RangeReader() {
            @Override
            public long size() throws IOException {
                return file.size();
            }

            @Override
            public boolean read(ByteBuffer target, long position) throws IOException {
                bytesRead += target.remaining();
                return file.read(target, position);
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    /** Seals the next segment, with small batches for random ones of 20,000 partitions, and returns the index size. */
    private long sealSmallBatches(int batches) throws IOException {
        int segment = opened.size();
        Random random = new Random(segment);
        ActiveIndex active = new ActiveIndex(segment);
        for (int i = 0; i < batches; i++) {
            int row = partitions.findOrAdd(1, 2, 16 * random.nextInt(20_000));
            long offset = partitions.nextOffset(row);
            active.add(partitions, row, offset, 0, 236L * i, 170, 1, 1_700_000_000_000L + segment * 10_000L + i);
            partitions.setNextOffset(row, offset + 1);
        }
        long bytes = SegmentIndexWriter.write(
                file(segment), info(segment), partitions.snapshot(), active.view(), sealed, true);
        opened.add(SegmentIndex.open(this::counting, file(segment), () -> {}));
        return bytes;
    }

    @Test
    void smallBatchesTakeFewBytesAndSealingReadsEachOlderPageOnce() throws IOException {
        long olderBytes = 0;
        for (int segment = 0; segment < 10; segment++) {
            olderBytes += sealSmallBatches(10_000);
        }
        bytesRead = 0;

        long bytes = sealSmallBatches(10_000);

        assertThat(bytes).isLessThan(20 * 10_000);
        assertThat(bytesRead).isLessThanOrEqualTo(olderBytes);
    }

    @Test
    void lookupReadsOnePageAndAscendingLookupsReadEachPageOnce() throws IOException {
        long bytes = sealSmallBatches(10_000);
        SegmentIndex index = opened.get(0);
        PartitionKey first = index.key(0);
        bytesRead = 0;
        index.find(new PartitionKey(first.idMsb(), first.idLsb(), 160_000));
        assertThat(bytesRead).isEqualTo(4096);

        for (int partition = 0; partition < 20_000; partition++) {
            Optional<DirectoryEntry> entry = index.find(new PartitionKey(1, 2, 16 * partition));
            if (entry.isPresent()) {
                index.batch(entry.get().firstRow() + entry.get().batches() - 1);
            }
        }
        assertThat(bytesRead).isLessThan(bytes);
    }

    @Test
    void bothFormatsHoldTheSameForValuesOfAnyWidth() throws IOException {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            int[] previous = {-1};
            SortedIndexBuilder fixed = new SortedIndexBuilder(9, owner -> previous[0], false);
            SortedIndexBuilder packed = new SortedIndexBuilder(9, owner -> previous[0], true);
            int bits = 1 + random.nextInt(64);
            NavigableSet<PartitionKey> keys = keys(random, seed);
            for (PartitionKey key : keys) {
                long offset = random.nextLong() >>> Math.max(2, 64 - bits);
                for (int left = random.nextInt(50) == 0 ? random.nextInt(1500) : random.nextInt(2); left >= 0; left--) {
                    int delta = random.nextInt(1 << random.nextInt(31));
                    long position = random.nextLong() >>> 32;
                    int size = random.nextInt(1 << Math.min(bits, 27));
                    long timestamp = random.nextInt(20) == 0 ? -1 : random.nextLong() >> (64 - bits);
                    long lsn = random.nextInt(20) == 0 ? -1 : random.nextLong() >>> Math.max(1, 64 - bits);
                    for (SortedIndexBuilder builder : List.of(fixed, packed)) {
                        builder.add(
                                key, new BatchRow(offset, delta, position, size, left % 3, timestamp, timestamp, lsn));
                    }
                    offset += delta + 1L;
                }
            }
            fixed.write(file(0), info(9), NONE);
            packed.write(file(1), info(9), NONE);
            try (SegmentIndex expected = SegmentIndex.open(file(0));
                    SegmentIndex actual = SegmentIndex.open(file(1))) {
                assertSame(expected, actual, keys);
            }
        }
    }

    private static NavigableSet<PartitionKey> keys(Random random, int seed) {
        long[] ids = random.longs(1 + random.nextInt(seed % 2 == 0 ? 3 : 2000)).toArray();
        NavigableSet<PartitionKey> keys = new TreeSet<>();
        for (int i = random.nextInt(1000); i >= 0; i--) {
            long id = ids[random.nextInt(ids.length)];
            keys.add(new PartitionKey(seed % 3 == 0 ? 5 : id, ~id, random.nextInt(1 << (1 + seed))));
        }
        return keys;
    }

    private static void assertSame(SegmentIndex expected, SegmentIndex actual, NavigableSet<PartitionKey> keys)
            throws IOException {
        actual.verify();
        assertThat(actual.partitions()).isEqualTo(keys.size());
        assertThat(contents(actual, keys)).isEqualTo(contents(expected, keys));
    }

    private static List<Object> contents(SegmentIndex index, NavigableSet<PartitionKey> keys) throws IOException {
        List<Object> all = new ArrayList<>(List.of(index.info(), index.hasLsns()));
        index.forEach(all::add);
        RowCursor cursor = new RowCursor();
        for (int row = index.batches() - 1; row >= 0; row--) {
            all.add(index.directory().batch(cursor, row));
        }
        for (PartitionKey key : keys.descendingSet()) {
            all.add(index.find(key).orElseThrow());
            all.add(index.find(new PartitionKey(key.idMsb(), key.idLsb(), key.partition() - 1)));
            all.add(index.find(new PartitionKey(key.idMsb(), key.idLsb() + 1, key.partition())));
        }
        return all;
    }

    @Test
    void segmentWithoutBatchesHasAnIndex() throws IOException {
        sealSmallBatches(0);

        assertThat(opened.get(0).partitions()).isZero();
        assertThat(opened.get(0).find(new PartitionKey(1, 2, 0))).isEmpty();
    }

    @Test
    void corruptPageIsReported() throws IOException {
        sealSmallBatches(100);
        byte[] bytes = Files.readAllBytes(file(0));
        bytes[bytes.length - 4000] ^= 1;
        Files.write(file(0), bytes);

        assertThatThrownBy(() -> opened.get(0).key(0)).isInstanceOf(CorruptIndexException.class);
    }

    @Test
    void interruptFailsOnlyTheInterruptedLookup() throws IOException {
        sealSmallBatches(100);
        SegmentIndex index = SegmentIndex.open(file(0));
        interruptLookup(index);

        assertThat(index.key(0)).isEqualTo(opened.get(0).key(0));

        index.close();
        assertThatThrownBy(index::verify).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() -> index.key(0)).isInstanceOf(ClosedChannelException.class);
    }

    @Test
    void replacedFileIsNotReopened() throws IOException {
        sealSmallBatches(100);
        try (SegmentIndex index = SegmentIndex.open(file(0))) {
            SegmentIndexWriter.write(
                    file(0), info(0), new PartitionTable().snapshot(), new ActiveIndex(0).view(), NONE, true);
            interruptLookup(index);

            assertThatThrownBy(() -> index.key(0)).isInstanceOf(ClosedChannelException.class);
        }
    }

    private static void interruptLookup(SegmentIndex index) {
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(() -> index.key(0)).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            Thread.interrupted();
        }
    }

    @Test
    void fenceCacheEvictsTheOldestBeyondItsLimit() throws IOException {
        sealSmallBatches(100);
        Fences fences = ((PackedDirectory) opened.get(0).directory()).fences();
        FenceCache cache = new FenceCache(2 * fences.heapBytes());
        List<FenceCache.Slot> slots = List.of(new FenceCache.Slot(), new FenceCache.Slot(), new FenceCache.Slot());

        slots.forEach(slot -> cache.put(slot, fences));

        assertThat(slots).map(FenceCache.Slot::get).containsExactly(null, fences, fences);
    }
}
