package io.braid.log.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StateRunsTest {
    private static final Comparator<long[]> ORDER = Arrays::compareUnsigned;

    private final MemoryRuns store = new MemoryRuns();
    private final StateBudget budget = new StateBudget(1 << 20);

    /** Returns a source of changes, in which an empty array deletes its key. */
    private static StateSource source(NavigableMap<long[], byte[]> changes) {
        Iterator<Map.Entry<long[], byte[]>> all = changes.entrySet().iterator();
        return new StateSource() {
            private Map.Entry<long[], byte[]> entry;

            @Override
            public boolean next() {
                entry = all.hasNext() ? all.next() : null;
                return entry != null;
            }

            @Override
            public StateKey key() {
                return new StateKey().set(entry.getKey(), 0);
            }

            @Override
            public StateValue value() {
                byte[] bytes = entry.getValue();
                return bytes.length == 0 ? null : new StateValue().wrap(bytes, 0, bytes.length);
            }
        };
    }

    private StateRuns with(StateRuns runs, NavigableMap<long[], byte[]> changes) throws IOException {
        StateRuns next = runs.with(source(changes), changes.size(), 0, (key, value) -> true, store, budget);
        runs.release();
        return next;
    }

    private static NavigableMap<long[], byte[]> range(int from, int to) {
        NavigableMap<long[], byte[]> entries = new TreeMap<>(ORDER);
        for (int i = from; i < to; i++) {
            entries.put(new long[] {1, 1, 2L * i + 1, 0}, new byte[10]);
        }
        return entries;
    }

    private static long[] anyKey(Random random) {
        return new long[] {random.nextInt(3) - 1, random.nextInt(2), 1 + random.nextInt(3000), random.nextInt(3) - 1};
    }

    @Property(seed = "1", tries = 8)
    void agreesWithATreeMap(@ForAll long seed) throws IOException {
        Random random = new Random(seed);
        budget.limitTo(random.nextBoolean() ? 40_000 : 1 << 20);
        NavigableMap<long[], byte[]> model = new TreeMap<>(ORDER);
        StateRuns runs = StateRuns.NONE;
        for (int round = 0; round < 12; round++) {
            NavigableMap<long[], byte[]> changes = new TreeMap<>(ORDER);
            if (random.nextInt(3) == 0) {
                long[] key = anyKey(random);
                changes.put(new long[] {key[0], key[1], 0, 0}, new byte[0]);
                model.keySet().removeIf(other -> other[0] == key[0] && other[1] == key[1]);
            }
            for (int i = round == 0 ? 20_000 : random.nextInt(1 << random.nextInt(12)); i > 0; i--) {
                byte[] value = new byte[random.nextInt(500) == 0 ? 5000 : random.nextInt(20)];
                random.nextBytes(value);
                changes.put(anyKey(random), value);
            }
            changes.forEach((key, value) -> model.compute(key, (same, old) -> value.length == 0 ? null : value));
            runs = with(runs, changes);
            check(runs, model, random);
        }
        runs.release();
        assertThat(budget.usedBytes()).isZero();
    }

    private static void check(StateRuns runs, NavigableMap<long[], byte[]> model, Random random) throws IOException {
        try (StateReader reader = runs.reader()) {
            for (int i = 0; i < 20; i++) {
                long[] key = anyKey(random);
                for (int ascending = 0; ascending < 20; ascending++) {
                    key[2] += random.nextInt(5);
                    StateValue value = reader.get(new StateKey().set(key, 0));
                    assertThat(value == null ? null : value.toArray()).isEqualTo(model.get(key));
                    assertThat(value == null || runs.mayContain(new StateKey().set(key, 0)))
                            .isTrue();
                }
                Iterator<long[]> expected = model.tailMap(key, true).keySet().iterator();
                StateSource scan = reader.scan(new StateKey().set(key, 0));
                for (int left = i == 0 ? Integer.MAX_VALUE : 50; left > 0; left--) {
                    if (!scan.next()) {
                        assertThat(expected.hasNext()).isFalse();
                        break;
                    }
                    if (scan.value() != null && scan.key().compare(expected.next(), 0) != 0) {
                        throw new AssertionError("unexpected key " + scan.key());
                    }
                }
            }
        }
    }

    @Test
    void aFewChangesToALargeStateWriteOnlyThemselves() throws IOException {
        StateRuns large = with(StateRuns.NONE, range(0, 100_000));
        long before = large.fileBytes();

        StateRuns changed = with(large, range(500, 510));

        assertThat(changed.fileBytes() - before).isLessThan(512);
    }

    @Test
    void manyFlushesLeaveFewRuns() throws IOException {
        StateRuns runs = StateRuns.NONE;
        for (int i = 0; i < 200; i++) {
            runs = with(runs, range(i * 500, (i + 1) * 500));
            assertThat(runs.size()).isLessThanOrEqualTo(7);
        }
    }

    @Test
    void openingReadsTwiceAndFiltersSpareMostLookupsOfAbsentKeys() throws IOException {
        List<Long> ids = with(StateRuns.NONE, range(0, 100_000)).ids();
        long before = store.reads();
        StateRuns runs = StateRuns.open(store, ids, budget);
        assertThat(store.reads() - before).isEqualTo(2);

        Random random = new Random(1);
        try (StateReader reader = runs.lookups()) {
            for (int i = 0; i < 10_000; i++) {
                assertThat(reader.get(new StateKey().set(1, 1, 2L * random.nextInt(100_000) + 2, 0)))
                        .isNull();
            }
        }
        assertThat(store.reads() - before).isLessThan(250);
    }

    @Test
    void aReaderKeepsReplacedRunsOpen() throws IOException {
        StateRuns old = with(StateRuns.NONE, range(0, 10));
        try (StateReader reader = old.reader()) {
            with(old, range(10, 20));
            assertThat(reader.get(new StateKey().set(1, 1, 1, 0))).isNotNull();
        }
        assertThatThrownBy(old::reader).isInstanceOf(SegmentDeletedException.class);
    }

    @Test
    void anInterruptedReaderDoesNotCloseTheRunForOthers(@TempDir Path directory) throws IOException {
        RunFiles files = new RunFiles(directory, "run-", NodeRuntime.SYSTEM.random(), (file, reason) -> {});
        StateRuns runs = StateRuns.NONE.with(source(range(0, 10)), 10, 0, (key, value) -> true, files, budget);
        Thread.currentThread().interrupt();
        assertThatThrownBy(runs::verify).isInstanceOf(ClosedChannelException.class);
        assertThat(Thread.interrupted()).isTrue();

        try (StateReader reader = runs.reader()) {
            assertThat(reader.get(new StateKey().set(1, 1, 1, 0))).isNotNull();
        }
        runs.release();
    }

    @Test
    void nonBlockingLookupFailsUnlessItsIndexAndAnIntactBlockAreCached() throws IOException {
        AtomicReference<CachedPages> pages = new AtomicReference<>();
        List<Long> ids = with(StateRuns.NONE, range(0, 50_000)).ids();
        CachedPages all = (into, length, position) -> {
            System.arraycopy(store.bytes(ids.get(0)), (int) position, into, 0, length);
            return true;
        };
        StateRuns runs = StateRuns.open(new PagedStore(store, pages), ids, budget);
        StateKey key = new StateKey().set(1, 1, 1, 0);

        pages.set(all);
        try (StateReader inline = runs.nonBlockingLookups();
                StateReader blocking = runs.lookups()) {
            assertThatThrownBy(() -> inline.get(key)).isInstanceOf(WouldBlockException.class);
            byte[] expected = blocking.get(key).toArray();
            pages.set(CachedPages.NONE);
            assertThatThrownBy(() -> inline.get(key)).isInstanceOf(WouldBlockException.class);
            pages.set(all);
            assertThat(inline.get(key).toArray()).isEqualTo(expected);
        }
        store.bytes(ids.get(0))[10] ^= 1;
        try (StateReader inline = runs.nonBlockingLookups()) {
            assertThatThrownBy(() -> inline.get(key)).isInstanceOf(WouldBlockException.class);
        }
    }

    /** A store whose page cache the test controls. */
    private record PagedStore(RunStore files, AtomicReference<CachedPages> pages) implements RunStore {
        @Override
        public long create(Contents contents) throws IOException {
            return files.create(contents);
        }

        @Override
        public RangeReader open(long id) throws IOException {
            return files.open(id);
        }

        @Override
        public CachedPages openCached(long id) {
            return (into, length, position) -> pages.get().tryRead(into, length, position);
        }

        @Override
        public CorruptStateException onCorrupt(long id, String reason) {
            return files.onCorrupt(id, reason);
        }
    }

    @Test
    void everyFlippedByteIsDetected() throws IOException {
        List<Long> ids = with(StateRuns.NONE, range(0, 200)).ids();
        byte[] bytes = store.bytes(ids.get(0));
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] ^= 4;
            assertThatThrownBy(() -> StateRuns.open(store, ids, budget)).isInstanceOf(CorruptStateException.class);
            bytes[i] ^= 4;
        }
    }

    @Test
    void formatMatchesGoldenBytes() throws IOException {
        NavigableMap<long[], byte[]> entries = new TreeMap<>(ORDER);
        entries.put(new long[] {1, 2, 3, 0}, new byte[] {0x11});
        entries.put(new long[] {1, 2, 3, 300}, new byte[] {0x22, 0x33});
        assertThat(HexFormat.of()
                        .formatHex(
                                store.bytes(with(StateRuns.NONE, entries).ids().get(0))))
                .isEqualTo(
                        "0801020300110fac02223385b01f6f" // the block
                                + "0000000000000001000000000000000100000000000000020000000000000003" // the group's
                                // index
                                + "000000000000012c000000000000000f120204401100010860c62641"
                                + "000000000000000100000000000000020000000000000003000000000000012c" // the directory
                                + "000000000000000f000000000000004bac8ff231"
                                + "425241494452554e00010000000000000000004b00000000000000020000000000000000f8b79d7d"); // the footer
    }
}
