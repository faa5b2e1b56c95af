package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.disk.DurableFiles;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.keys.KeyIndexBuildingException;
import io.braid.log.keys.KeyIndexPolicy.Setting;
import io.braid.log.keys.KeyLookup;
import io.braid.log.keys.KeySnapshot;
import io.braid.log.keys.RecordCopy;
import io.braid.log.read.PartitionView;
import io.braid.log.remote.NotCachedException;
import io.braid.log.state.StateBudget;
import io.braid.log.state.WouldBlockException;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionState;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the lookups of two replicas with a full scan. A lookup may fail while an index is built, but must never omit a
 * record, or have a copy that a reader would wrongly trust. Odd seeds use a hash of 3 bits. Run more seeds with {@code -Dkeys.seeds} and {@code -Dkeys.first}.
 */
@Tag("integration")
class KeyIndexModelTest {
    private static final int STEPS = 700;
    private static final List<String> HEADERS = List.of("customer", "type", "größe");
    private static final int[] PARTITIONS = {0, 1, 300, PartitionKey.FIRST_MOVED};
    private static final List<Compression> CODECS = List.of(
            Compression.NONE,
            Compression.NONE,
            Compression.NONE,
            Compression.lz4().build(),
            Compression.snappy().build(),
            Compression.zstd().build(),
            Compression.gzip().build());

    @TempDir
    Path root;

    private final KeyedLog keys = new KeyedLog();
    private final Uuid[] topics = new Uuid[3];
    private Random random;
    private ArchivedShard shard;
    private long commitLsn;
    private int compared;
    private int comparedHeaders;

    static IntStream seeds() {
        int first = Integer.getInteger("keys.first", 0);
        return IntStream.range(first, first + Integer.getInteger("keys.seeds", 2));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void lookupsFindEveryRecordOfAFullScan(int seed) throws IOException {
        random = new Random(seed);
        keys.hashBits = seed % 2 == 0 ? 32 : 3;
        Arrays.setAll(topics, i -> create(ArchivedShard.TIERED + i));
        try (ArchivedShard opened = new ArchivedShard(root, 2, false)) {
            shard = opened;
            for (ArchivedShard.Replica replica : shard.replicas) {
                replica.files.config = replica.files.config.withState(new StateBudget(256 << 10));
                replica.files.corrupted = true;
                replica.restartWithout("");
            }
            int archivedAt = random.nextInt(STEPS);
            for (int i = 0; i < STEPS; i++) {
                if (i == archivedAt) {
                    shard.enable();
                }
                step(shard.replicas.get(random.nextInt(2)));
            }
            assertThat(compared).as("comparisons").isPositive();
            assertThat(comparedHeaders).as("comparisons of headers").isPositive();
            Arrays.stream(topics).forEach(topic -> keys.set(topic, Setting.INDEXED));
            shard.settle();
            for (ArchivedShard.Replica replica : shard.replicas) {
                for (Uuid topic : topics) {
                    // A lookup may be the first to find a corrupt block.
                    for (int attempt = 0;
                            !compare(replica, topic, true) || !compareHeaders(replica, topic, true);
                            attempt++) {
                        assertThat(attempt).as("attempts").isLessThan(5);
                        keys.settle(replica.log(), 20_000);
                    }
                }
            }
        }
    }

    private Uuid create(long kind) {
        Uuid topic = new Uuid(kind, random.nextLong());
        keys.settings.put(topic, List.of(Setting.values()).get(random.nextInt(5) % 3));
        keys.headers.put(topic, someHeaders());
        return topic;
    }

    private Set<String> someHeaders() {
        return Set.copyOf(HEADERS.stream().filter(name -> random.nextInt(3) > 0).toList());
    }

    private void step(ArchivedShard.Replica replica) throws IOException {
        keys.nowMs += random.nextInt(10) == 0 ? 6000 : 50;
        int choice = random.nextInt(200);
        int topic = random.nextInt(topics.length);
        if (choice < 70) {
            write(topics[topic]);
            if (choice >= 10) {
                commit();
            }
        } else if (choice < 76) {
            deleteOldest(topics[topic]);
        } else if (choice < 77) {
            Uuid deleted = topics[topic];
            keys.settings.remove(deleted);
            shard.append(entries -> entries.addTopicDeleted(
                    deleted.getMostSignificantBits(), deleted.getLeastSignificantBits(), shard.epoch));
            topics[topic] = create(deleted.getMostSignificantBits());
        } else if (choice < 85) {
            keys.set(topics[topic], choice < 80 ? Setting.NOT_INDEXED : Setting.INDEXED);
        } else if (choice < 91) {
            keys.setHeaders(topics[topic], someHeaders());
        } else if (choice < 150) {
            work(replica, choice % 2 == 0);
        } else if (choice < 160) {
            commit();
            replica.log().rollActive();
            shard.settle(2000);
            replica.compact();
        } else if (choice < 175) {
            fail(replica, choice - 160);
        } else if (keys.of(topics[topic]) == Setting.INDEXED) {
            commit();
            compare(replica, topics[topic], choice % 3 > 0);
            compareHeaders(replica, topics[topic], choice % 3 > 0);
        }
    }

    private void commit() throws IOException {
        shard.commit();
        commitLsn = shard.leader.log().nextLsn();
    }

    private void write(Uuid topic) {
        List<String> batch = new ArrayList<>();
        for (int left = random.nextInt(random.nextInt(10) == 0 ? 700 : 10); left >= 0; left--) {
            int key = random.nextInt(1 << random.nextInt(8));
            batch.add(key == 5 ? null : "k".repeat(key == 9 ? 3000 : key % 40) + (key == 0 ? "" : key));
        }
        int partition = PARTITIONS[random.nextInt(1 + random.nextInt(PARTITIONS.length))];
        Compression codec = CODECS.get(random.nextInt(CODECS.size()));
        String value = random.nextInt(8) == 0
                ? null
                : "v".repeat(random.nextInt(batch.size() < 9 && random.nextBoolean() ? 3000 : 100));
        SimpleRecord[] records = batch.stream()
                .map(key -> new SimpleRecord(
                        1000,
                        key == null ? null : KeyedLog.bytes(key),
                        value == null ? null : KeyedLog.bytes(value),
                        headers()))
                .toArray(SimpleRecord[]::new);
        shard.leader.files.append(KeyedLog.batch(shard.leader.log(), topic, partition, codec, records));
    }

    /** Includes repeated names, null values, long values with a common prefix, and too many values to index. */
    private Header[] headers() {
        Header[] headers = new Header[random.nextInt(300) == 0 ? 250 : random.nextInt(3)];
        Arrays.setAll(headers, i -> {
            int value = headers.length > 3 ? i : random.nextInt(12);
            return new RecordHeader(
                    HEADERS.get(random.nextInt(HEADERS.size())),
                    value == 0 ? null : KeyedLog.bytes("x".repeat(value == 1 || value == 2 ? 600 : 0) + value));
        });
        return headers;
    }

    /** Moves a log start offset without committing that, so that an election may undo it. */
    private void deleteOldest(Uuid topic) throws IOException {
        PartitionState state = shard.leader
                .log()
                .tableSnapshot()
                .find(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), 0);
        if (state != null && state.nextOffset() > state.logStartOffset()) {
            long start = 1 + random.nextLong(state.logStartOffset(), state.nextOffset());
            shard.append(entries -> entries.addLogStart(state.idMsb(), state.idLsb(), 0, shard.epoch, start));
        }
    }

    private void work(ArchivedShard.Replica replica, boolean follows) throws IOException {
        KeySnapshot log = replica.log().keys(keys, commitLsn, !follows);
        if (random.nextInt(4) == 0) {
            replica.step(); // The snapshot may be outdated when it is used.
        }
        try {
            if (follows) {
                log.index().follow(log, keys.nowMs);
            } else {
                log.index().maintain(log, keys.nowMs);
            }
        } catch (SegmentDeletedException | NotCachedException e) {
            // The broker tries again later.
        }
    }

    private void fail(ArchivedShard.Replica replica, int kind) throws IOException {
        if (kind < 6) {
            shard.elect(replica);
        } else if (kind < 9) {
            replica.kill();
        } else if (kind < 10) {
            replica.restartWithout(random.nextBoolean() ? "keys" : "keys-[0-7].*");
        } else if (kind < 12) {
            corrupt(replica);
        } else if (kind < 13) {
            replica.log().keyIndex().remove();
        } else if (replica != shard.leader) {
            commit();
            replica.replace();
        }
    }

    private void corrupt(ArchivedShard.Replica replica) throws IOException {
        List<Path> files = DurableFiles.list(replica.directory());
        files.removeIf(file -> !file.getFileName().toString().startsWith("keys"));
        double which = random.nextDouble();
        double where = random.nextDouble();
        if (!files.isEmpty()) {
            Path file = files.get((int) (which * files.size()));
            FileCorruption.flip(file, (long) (where * (double) Files.size(file)), 1);
        }
    }

    /** Returns false if the lookup was rejected. */
    private boolean compare(ArchivedShard.Replica replica, Uuid topic, boolean mayBlock) throws IOException {
        Random bounds = new Random(random.nextLong());
        try (KeyLookup lookup =
                replica.log().keys(keys, replica.log().nextLsn(), false).open(topic, mayBlock)) {
            List<byte[]> listed = list(lookup, bounds);
            for (int partition : PARTITIONS) {
                Map<Long, Record> records = KeyedLog.records(replica.files, topic, partition);
                for (var key : KeyedLog.byKey(records).entrySet()) {
                    byte[] bytes = KeyedLog.bytes(key.getKey());
                    compare(lookup, bytes, partition, key.getValue(), bounds);
                    assertThat(Collections.binarySearch(listed, KeyTerms.of(bytes), Arrays::compareUnsigned) >= 0)
                            .as("%s is listed", key.getKey())
                            .isTrue();
                    assertThat(lookup.keyOf(KeyTerms.of(bytes), (storedAs, at) -> null))
                            .isEqualTo(bytes);
                }
                PartitionState state = replica.log()
                        .tableSnapshot()
                        .find(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition);
                for (byte[] key : state == null ? List.<byte[]>of() : listed) {
                    compareCopies(lookup, key, partition, replica.log().views().of(state), records);
                }
            }
            compared++;
            return true;
        } catch (KeyIndexBuildingException | WouldBlockException e) {
            return false;
        }
    }

    private static List<byte[]> list(KeyLookup lookup, Random bounds) throws IOException {
        List<byte[]> listed = KeyedLog.all(lookup.keys(new byte[0], new byte[0]));
        assertThat(listed).isSortedAccordingTo(Arrays::compareUnsigned).doesNotHaveDuplicates();
        String prefix = "k".repeat(bounds.nextInt(40));
        byte[] from = KeyedLog.bytes("k".repeat(bounds.nextInt(40)) + bounds.nextInt(10));
        assertThat(KeyedLog.all(lookup.keys(KeyedLog.bytes(prefix), from)))
                .containsExactlyElementsOf(listed.stream()
                        .filter(key -> Utils.utf8(key).startsWith(prefix) && Arrays.compareUnsigned(key, from) >= 0)
                        .toList());
        return listed;
    }

    /** Returns false if a lookup was rejected. */
    private boolean compareHeaders(ArchivedShard.Replica replica, Uuid topic, boolean mayBlock) throws IOException {
        Random bounds = new Random(random.nextLong());
        for (String name : new TreeSet<>(keys.headers(topic))) {
            try (KeyLookup lookup =
                    replica.log().keys(keys, replica.log().nextLsn(), false).open(topic, name, mayBlock)) {
                for (int partition : PARTITIONS) {
                    Map<Long, Record> records = KeyedLog.allRecords(replica.files, topic, partition);
                    for (var value : byValue(records, name).entrySet()) {
                        byte[] bytes = KeyedLog.bytes(value.getKey());
                        compare(lookup, bytes, partition, value.getValue(), bounds);
                        compareReferences(lookup.ascending(bytes, partition, 0), records);
                    }
                }
                comparedHeaders++;
            } catch (KeyIndexBuildingException | WouldBlockException e) {
                return false;
            }
        }
        return true;
    }

    private static Map<String, List<Long>> byValue(Map<Long, Record> records, String name) {
        Map<String, List<Long>> offsets = new TreeMap<>();
        records.forEach((offset, record) -> Arrays.stream(record.headers())
                .filter(header -> header.key().equals(name) && header.value() != null)
                .forEach(header -> offsets.computeIfAbsent(Utils.utf8(header.value()), value -> new ArrayList<>())
                        .add(offset)));
        return offsets;
    }

    private static void compareReferences(KeyLookup.Offsets offsets, Map<Long, Record> records) throws IOException {
        for (long offset = offsets.next(); offset != KeyLookup.END; offset = offsets.next()) {
            Record record = records.get(offset);
            if (record != null && offsets.copy() != null) {
                KeyRecord copy = offsets.copy().toRecord(0, offset, offsets.recordKey());
                assertThat(copy.key()).isEqualTo(Utils.toArray(record.key()));
                assertThat(copy.value()).isEqualTo(Utils.toNullableArray(record.value()));
                assertThat(copy.headers()).containsExactly(record.headers());
            }
        }
    }

    /** Readers trust the copies that compaction has not passed, and a key's last value if the index knows its successors. */
    private static void compareCopies(
            KeyLookup lookup, byte[] key, int partition, PartitionView view, Map<Long, Record> records)
            throws IOException {
        long compactedEnd = view.compactedEnd();
        KeyLookup.Offsets offsets = lookup.descending(key, partition, Long.MAX_VALUE);
        boolean newest = true;
        for (long offset = offsets.next(); offset >= view.logStartOffset(); offset = offsets.next()) {
            RecordCopy copy = offsets.copy();
            Record record = records.get(offset);
            if (copy != null && record == null) {
                assertThat(offset < compactedEnd && !(newest && copy.knowsSuccessors() && !copy.isTombstone()))
                        .as("the copy at the removed offset %d is not trusted", offset)
                        .isTrue();
            } else if (copy != null) {
                assertThat(Utils.toArray(record.key())).isEqualTo(key);
                assertThat(copy.toRecord(0, offset, null).value()).isEqualTo(Utils.toNullableArray(record.value()));
                assertThat(copy.timestampMs()).isEqualTo(record.timestamp());
            }
            newest = false;
        }
    }

    private static void compare(KeyLookup lookup, byte[] key, int partition, List<Long> expected, Random bounds)
            throws IOException {
        assertThat(lookup.partitions(key)).isSorted().doesNotHaveDuplicates().contains(partition);
        List<Long> all = KeyedLog.all(lookup.ascending(key, partition, 0));
        assertThat(all).isEqualTo(List.copyOf(new TreeSet<>(all)));
        assertThat(new HashSet<>(all).containsAll(expected))
                .as("%s contains %s", all, expected)
                .isTrue();
        int split = bounds.nextInt(all.size());
        assertThat(KeyedLog.all(lookup.ascending(key, partition, all.get(split))))
                .isEqualTo(all.subList(split, all.size()));
        List<Long> before = KeyedLog.all(lookup.descending(key, partition, all.get(split)));
        Collections.reverse(before);
        assertThat(before).isEqualTo(all.subList(0, split));
        assertThat(lookup.descending(key, partition, Long.MAX_VALUE).next()).isEqualTo(all.get(all.size() - 1));
    }
}
