package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.compact.Keyed;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.keys.KeyIndexPolicy.Setting;
import io.braid.log.keys.KeyLookup;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.table.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The topic settings and the clock of key indexes, and the steps that a broker's threads would perform. */
final class KeyedLog implements KeyIndexPolicy {
    final Map<Uuid, Setting> settings = new ConcurrentHashMap<>();
    final Map<Uuid, Set<String>> headers = new ConcurrentHashMap<>();
    int hashBits = 32;
    long nowMs = 1_000_000;

    /** Runs whenever the index reads a setting, which a merge does at the start of each topic. */
    Runnable onRead = () -> {};

    private final AtomicLong version = new AtomicLong();

    void set(Uuid topic, Setting setting) {
        settings.put(topic, setting);
        version.incrementAndGet();
    }

    @Override
    public Setting of(Uuid topic) {
        onRead.run();
        return settings.getOrDefault(topic, Setting.UNKNOWN);
    }

    void setHeaders(Uuid topic, Set<String> names) {
        headers.put(topic, names);
        version.incrementAndGet();
    }

    @Override
    public Set<String> headers(Uuid topic) {
        return settings.get(topic) == Setting.INDEXED ? headers.getOrDefault(topic, Set.of()) : Set.of();
    }

    @Override
    public long version() {
        return version.get();
    }

    @Override
    public int hashBits() {
        return hashBits;
    }

    /** Returns a batch for the end of a partition, with a record for each key. */
    static EntryBatch batch(
            SharedLog log, Uuid topic, int partition, Compression codec, List<String> keys, String value) {
        return batch(
                log,
                topic,
                partition,
                codec,
                keys.stream().map(key -> Keyed.record(1000, key, value)).toArray(SimpleRecord[]::new));
    }

    static EntryBatch batch(SharedLog log, Uuid topic, int partition, Compression codec, SimpleRecord... records) {
        int row =
                log.partitions().findOrAdd(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition);
        int epoch = Math.max(0, log.lastEpoch());
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, epoch, Keyed.batch(codec, log.partitions().nextOffset(row), epoch, records));
        return entries;
    }

    KeyLookup open(SharedLog log, Uuid topic) throws IOException {
        return log.keys(this, log.nextLsn(), false).open(topic, true);
    }

    /** Lets time pass, and runs the background work of a fully committed log until none is due. */
    void settle(SharedLog log, long ms) throws IOException {
        for (int round = 0; round < 4; round++) {
            nowMs += ms;
            while (log.keyIndex().follow(log.keys(this, log.nextLsn(), false), nowMs)) {}
            for (int step = 0; log.keyIndex().maintain(log.keys(this, log.nextLsn(), true), nowMs); step++) {
                assertThat(step).as("steps of maintenance").isLessThan(10_000);
            }
        }
    }

    /** Returns a record with some values of the header {@code h}. The key may be null. */
    static SimpleRecord withHeader(String key, String... values) {
        Header[] headers = Arrays.stream(values)
                .map(value -> new RecordHeader("h", bytes(value)))
                .toArray(Header[]::new);
        return new SimpleRecord(1000, key == null ? null : bytes(key), bytes("v"), headers);
    }

    /** Returns the candidates of a value of the header {@code h} in partition 0. */
    List<Long> byHeader(SharedLog log, Uuid topic, String value) throws IOException {
        try (KeyLookup lookup = log.keys(this, log.nextLsn(), false).open(topic, "h", true)) {
            return all(lookup.ascending(bytes(value), 0, 0));
        }
    }

    static byte[] bytes(String key) {
        return key.getBytes(StandardCharsets.UTF_8);
    }

    static List<Long> all(KeyLookup.Offsets offsets) throws IOException {
        List<Long> found = new ArrayList<>();
        for (long offset = offsets.next(); offset != KeyLookup.END; offset = offsets.next()) {
            found.add(offset);
        }
        return found;
    }

    static List<byte[]> all(KeyLookup.Keys keys) throws IOException {
        List<byte[]> found = new ArrayList<>();
        for (byte[] key = keys.next(); key != null; key = keys.next()) {
            found.add(key);
        }
        return found;
    }

    /** Reads a whole partition, and returns the offsets of each key. */
    static Map<String, List<Long>> scan(LogFixture files, Uuid topic, int partition) throws IOException {
        return byKey(records(files, topic, partition));
    }

    static Map<String, List<Long>> byKey(Map<Long, Record> records) {
        Map<String, List<Long>> offsets = new HashMap<>();
        records.forEach((offset, record) -> offsets.computeIfAbsent(Keyed.text(record.key()), key -> new ArrayList<>())
                .add(offset));
        return offsets;
    }

    /** Reads a whole partition, and returns the records with a key by ascending offset. */
    static Map<Long, Record> records(LogFixture files, Uuid topic, int partition) throws IOException {
        Map<Long, Record> records = allRecords(files, topic, partition);
        records.values().removeIf(record -> !record.hasKey());
        return records;
    }

    static Map<Long, Record> allRecords(LogFixture files, Uuid topic, int partition) throws IOException {
        Map<Long, Record> records = new TreeMap<>();
        PartitionState state = files.log
                .tableSnapshot()
                .find(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition);
        for (long at = state == null ? 0 : state.logStartOffset(); state != null && at < state.nextOffset(); ) {
            long from = at;
            ByteBuffer batches = RemoteWaits.during(
                    () -> false,
                    () -> EntryRun.takeBytes(
                            files.log.views().of(state).read(from, 1 << 16, true, Long.MAX_VALUE, LogFixture.ALLOC)));
            at = state.nextOffset();
            for (var batch : MemoryRecords.readableRecords(batches).batches()) {
                for (Record record : batch) {
                    if (record.offset() >= state.logStartOffset()) {
                        records.put(record.offset(), record);
                    }
                }
                at = batch.nextOffset();
            }
        }
        return records;
    }
}
