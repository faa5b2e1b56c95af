package io.braid.log.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.store.MemoryStore;
import io.braid.log.store.MeteredStore;
import io.braid.log.store.StoreException;
import io.braid.log.store.StoreOperation;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class BlockCacheTest {
    private static final int BLOCK = ObjectFormat.BLOCK_BYTES;
    private static final int BLOCKS = 96;

    private final MemoryStore store = new MemoryStore();
    private final MeteredStore metered = new MeteredStore(NodeRuntime.SYSTEM, store);
    private final byte[] data = new byte[BLOCKS * BLOCK];

    @TempDir
    Path directory;

    private RemoteStorage remote;
    private ShardObjects objects;
    private ObjectReader reader;

    private void open(int slots) throws IOException {
        remote = new RemoteStorage(
                NodeRuntime.SYSTEM,
                metered,
                new RemoteSettings(false, 1 << 20, 1000, (long) slots * BLOCK, 0, 0),
                () -> directory.resolve("scratch"),
                () -> "cluster",
                () -> 0);
        objects = new ShardObjects(remote, 0, directory);
        new Random(1).nextBytes(data);
        Path file = Files.write(directory.resolve("segment"), data);
        reader = new ObjectReader(
                RemoteWaits.during(() -> false, () -> objects.upload(file, SegmentData.FILE, 0, data.length, 0)),
                remote.cache());
    }

    @AfterEach
    void close() throws IOException {
        store.inject(MemoryStore.Fault.NONE);
        remote.close();
    }

    /** Verifies a range, or returns the download that it needs. */
    private Optional<CompletableFuture<Void>> tryRead(int position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            assertThat(reader.read(bytes, position)).isTrue();
        } catch (NotCachedException e) {
            return Optional.of(e.loaded());
        }
        assertThat(bytes.flip()).isEqualTo(ByteBuffer.wrap(data, position, length));
        return Optional.empty();
    }

    private void read(int position, int length) throws IOException {
        for (var miss = tryRead(position, length); miss.isPresent(); miss = tryRead(position, length)) {
            miss.get().join();
        }
    }

    private MeteredStore.Totals gets() {
        return metered.totals(StoreOperation.GET);
    }

    @Test
    void smallSequentialReadsShareLargeRequests() throws IOException {
        open(256);
        for (int at = 0; at < data.length; at += 4096) {
            read(at, 4096);
        }
        assertThat(gets().bytes()).isEqualTo(data.length);
        assertThat(gets().requests()).isLessThanOrEqualTo(10);
    }

    @Test
    void isolatedReadDownloadsOneBlock() throws IOException {
        open(256);
        read(40 * BLOCK, 10);
        assertThat(gets().bytes()).isEqualTo(BLOCK);
    }

    @Test
    void rangeLargerThanTheCacheIsDownloadedOnce() throws IOException {
        open(8);
        read(5, 40 * BLOCK);
        assertThat(gets().bytes()).isEqualTo(41 * BLOCK);
    }

    @Test
    void competingReadersDoNotEvictEachOther() throws IOException {
        open(16);
        List<Integer> left =
                new ArrayList<>(IntStream.range(0, BLOCKS / 3).boxed().toList());
        while (!left.isEmpty()) {
            List<CompletableFuture<Void>> misses = new ArrayList<>();
            for (Iterator<Integer> all = left.iterator(); all.hasNext(); ) {
                tryRead(all.next() * 3 * BLOCK, 2 * BLOCK).ifPresentOrElse(misses::add, all::remove);
            }
            misses.stream().findFirst().ifPresent(CompletableFuture::join);
        }
        assertThat(gets().bytes()).isEqualTo(data.length / 3 * 2L);
        assertThat(remote.cache().sizeBytes()).isLessThanOrEqualTo(16 * BLOCK);
    }

    @Test
    void readAheadIsParallelAndLeavesRoomForWaitingReaders() throws Exception {
        open(256);
        store.inject(MemoryStore.Fault.BLOCKED);
        assertThat(reader.prefetch(0, data.length, Urgency.LATER)).isFalse();
        assertThat(tryRead(90 * BLOCK, 1)).isPresent();
        while (store.blockedRequests() < 5) {
            Thread.sleep(1);
        }
        store.inject(MemoryStore.Fault.NONE);
        read(0, 64 * BLOCK);
        read(90 * BLOCK, 1);
        assertThat(gets().requests()).isEqualTo(5);
    }

    @Test
    void failureIsReportedWithoutARequestPerRead() throws IOException {
        open(8);
        store.inject(MemoryStore.Fault.DOWN);
        for (int i = 0; i < 200; i++) {
            assertThatThrownBy(() -> read(0, 1)).isInstanceOf(StoreException.class);
        }
        assertThat(gets().requests()).isLessThan(50);
        store.inject(MemoryStore.Fault.NONE);
        assertThat(RemoteWaits.during(() -> false, () -> tryRead(0, 1))).isEmpty();
    }

    @Test
    void damageAffectsOnlyItsBlock() throws IOException {
        open(256);
        store.flip(store.keys().get(0), 2 * BLOCK + 7);
        assertThatThrownBy(() -> read(0, 5 * BLOCK))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("block 2");
        read(0, 2 * BLOCK);
        read(3 * BLOCK, 2 * BLOCK);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1", "8192, 8190, 4", "131071, 100, 200000", "140000, 131072, 131072"})
    void corruptCachedBlockIsDownloadedAgain(int flipped, int position, int length) throws IOException {
        open(8);
        read(0, 2 * BLOCK);
        byte[] cached = Files.readAllBytes(remote.scratchFile("cache"));
        cached[flipped] ^= 1;
        Files.write(remote.scratchFile("cache"), cached, StandardOpenOption.WRITE);
        long before = gets().bytes();

        read(position, length);

        assertThat(gets().bytes()).isGreaterThan(before);
    }

    @Test
    void waitingThreadFailsOnceOnACorruptCachedBlock() throws IOException {
        open(8);
        read(0, 1);
        Files.write(remote.scratchFile("cache"), new byte[1]);

        assertThatThrownBy(() -> RemoteWaits.during(() -> false, () -> tryRead(0, 1)))
                .isInstanceOf(StoreException.class);
        assertThat(RemoteWaits.during(() -> false, () -> tryRead(0, 1))).isEmpty();
    }

    @Test
    void erasureOverwritesBlocksAndWakesReaders() throws IOException {
        open(8);
        read(0, 10);
        store.inject(MemoryStore.Fault.BLOCKED);
        CompletableFuture<Void> loaded = tryRead(9 * BLOCK, 1).orElseThrow();
        objects.keepOnly(Set.of());
        assertThat(loaded).isDone();
        while (remote.cache().sizeBytes() > 0) {
            Thread.onSpinWait();
        }
        assertThat(Files.readAllBytes(remote.scratchFile("cache"))).isEqualTo(new byte[BLOCK]);
        assertThatThrownBy(() -> read(0, 1)).isInstanceOf(SegmentDeletedException.class);
    }

    @Test
    void unwritableCacheIsAStoreFailure() throws IOException {
        open(8);
        Files.createDirectory(remote.scratchFile("cache"));
        assertThatThrownBy(() -> read(0, 1))
                .isInstanceOf(StoreException.class)
                .hasMessageContaining("cannot write the cache");
        assertThat(remote.cache().sizeBytes()).isZero();
    }
}
