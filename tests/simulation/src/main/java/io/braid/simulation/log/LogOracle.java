package io.braid.simulation.log;

import io.braid.log.SharedLog;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.EntryView;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.PartitionView;
import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.Violation;
import io.braid.simulation.log.History.ModelEntry;
import io.braid.simulation.log.History.PartitionId;
import io.braid.simulation.log.History.PartitionModel;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Compares everything that a log serves with its history. */
record LogOracle(SharedLog log, History history) {
    /** The invariant that holds even after corruption. */
    static final String AUTHENTIC = "reads return only appended records";

    private static final String COMPLETE = "no live record is lost";
    private static final int READ_BYTES = 32 << 10;

    /** A record and its position in the shared log. */
    private record Stored(long lsn, SimpleRecord content) {}

    void check() throws IOException {
        expect("the next LSN", history.nextLsn(), log.nextLsn());
        Set<Long> liveLsns = new TreeSet<>();
        for (int topic = 1; topic <= EntryLoad.TOPICS; topic++) {
            // A truncation may have removed the following generation.
            for (int generation = 0; generation <= history.generation(topic) + 1; generation++) {
                for (int partition = 0; partition < EntryLoad.PARTITIONS; partition++) {
                    checkPartition(new PartitionId(topic, generation, partition), liveLsns);
                }
            }
        }
        for (ModelEntry entry : history.entries()) {
            expect("the epoch of an entry", entry.epoch(), log.epochs().epochAt(entry.lsn()));
        }
        checkLogOrder(liveLsns);
    }

    private void checkPartition(PartitionId key, Set<Long> liveLsns) throws IOException {
        PartitionModel model = history.partition(key);
        int row = log.partitions().find(key.topic(), key.generation(), key.partition());
        expect(
                "the end of " + key,
                model.nextOffset,
                row < 0 ? 0 : log.partitions().nextOffset(row));
        if (row < 0) {
            return;
        }
        expect("the start of " + key, model.logStart, log.partitions().logStartOffset(row));
        checkRecords(key, model, read(log.view(row)), liveLsns);
        expect(
                "the copy fault of " + key,
                model.fault,
                log.partitions().copy(row).fault());
        for (long producer = 0; producer < EntryLoad.PRODUCERS; producer++) {
            int found = log.producers().find(row, producer);
            expect(
                    "a sequence of " + key,
                    model.sequences.getOrDefault(producer, -1),
                    found < 0 ? -1 : log.producers().lastSequence(found));
            expect(
                    "a transaction of " + key,
                    model.open.getOrDefault(producer, -1L),
                    log.transactions().firstOffset(row, producer));
        }
        List<Long> aborted = new ArrayList<>();
        log.transactions()
                .aborted(row)
                .forEachIn(model.logStart, model.nextOffset, (producer, first) -> aborted.add(first));
        expect(
                "the aborts of " + key,
                List.copyOf(model.aborted.tailMap(model.logStart).values()),
                aborted);
    }

    private static Map<Long, SimpleRecord> read(PartitionView view) throws IOException {
        Map<Long, SimpleRecord> found = new TreeMap<>();
        for (long offset = view.logStartOffset(); offset < view.nextOffset(); ) {
            ByteBuffer bytes = EntryRun.takeBytes(
                    view.read(offset, READ_BYTES, true, Long.MAX_VALUE, UnpooledByteBufAllocator.DEFAULT));
            if (!bytes.hasRemaining()) {
                break;
            }
            for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                if (batch.lastOffset() < offset || !batch.isValid()) {
                    throw new Violation(AUTHENTIC, "a read at offset " + offset + " returned " + batch);
                }
                batch.forEach(record -> found.put(record.offset(), new SimpleRecord(record)));
                offset = batch.nextOffset();
            }
        }
        return found;
    }

    private static void checkRecords(
            PartitionId key, PartitionModel model, Map<Long, SimpleRecord> found, Set<Long> liveLsns) {
        NavigableMap<Long, Stored> appended = new TreeMap<>();
        for (ModelEntry entry : model.batches) {
            long lsn = entry.lsn();
            for (Record record : MemoryRecords.readableRecords(entry.batch()).records()) {
                appended.put(record.offset(), new Stored(lsn++, new SimpleRecord(record)));
            }
        }
        found.forEach((offset, content) -> {
            if (!appended.containsKey(offset) || !appended.get(offset).content().equals(content)) {
                throw new Violation(AUTHENTIC, key + " has another record at offset " + offset);
            }
        });
        Set<ByteBuffer> laterKeys = new HashSet<>();
        appended.tailMap(model.logStart, true).descendingMap().forEach((offset, stored) -> {
            if (!key.isCompacted() || laterKeys.add(stored.content().key())) {
                liveLsns.add(stored.lsn());
                if (!found.containsKey(offset)) {
                    throw new Violation(COMPLETE, key + " lacks offset " + offset);
                }
            }
        });
    }

    /** Reads the log as views and scans do. Dead batches may still appear. */
    private void checkLogOrder(Set<Long> unseenLsns) throws IOException {
        EntryView view = log.entries();
        LogOrderReader reader = new LogOrderReader();
        long end = view.offsets().of(log.nextLsn());
        long[] nextLsn = {0};
        for (long at = 0; at < end; ) {
            at = reader.read(view, at, end, 8 * READ_BYTES, (msb, lsb) -> true, batch -> {
                long lsn = view.offsets().lsn(batch.offset());
                if (lsn < nextLsn[0]) {
                    throw new Violation("scans follow the log's order", "LSN " + lsn + " follows " + nextLsn[0]);
                }
                nextLsn[0] = lsn
                        + BatchHeader.lastOffsetDelta(
                                batch.records(), batch.records().position())
                        + 1;
                LongStream.range(lsn, nextLsn[0]).forEach(unseenLsns::remove);
                return true;
            });
        }
        if (!unseenLsns.isEmpty()) {
            throw new Violation(COMPLETE, "a scan skipped the LSNs " + unseenLsns);
        }
    }

    private static <T> void expect(String subject, T expected, T actual) {
        if (!expected.equals(actual)) {
            throw new Violation("the tables match the entries", subject + " is " + actual + " instead of " + expected);
        }
    }
}
