package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.read.LogOffsets;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.PartitionView;
import io.braid.log.table.CopyNote;
import io.braid.log.table.CopyState;
import io.braid.log.table.LogTables;
import io.braid.log.table.TransactionTable;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A reference model of a shard's log: a list of entries that is scanned for every query. Used by one thread. */
final class LogModel {
    static final int PARTITIONS = 6;
    /** The id of the first of two transactional producers. */
    static final long TRANSACTIONAL = 3;

    /** The type of an entry. */
    enum Kind {
        BATCH,
        LOG_START,
        TOPIC_DELETED,
        EPOCH_START
    }

    /** An entry and its effects. A batch's bytes are stored one per char. */
    record Entry(
            Kind kind,
            int topic,
            int partition,
            long offset,
            long nextOffset,
            int epoch,
            String bytes,
            long producer,
            int sequence,
            boolean copied) {
        Entry(Kind kind, int topic, int partition, long offset, long nextOffset, int epoch) {
            this(kind, topic, partition, offset, nextOffset, epoch, null, -1, -1, false);
        }
    }

    final List<Entry> entries = new ArrayList<>();
    /** The index of the first entry that uses one LSN per record. */
    private int countedFrom = Integer.MAX_VALUE;

    /** Makes new entries use one LSN per record. */
    void countRecords() {
        countedFrom = Math.min(countedFrom, entries.size());
    }

    /** Returns the LSN of the entry at an index, or the next LSN if the index equals the number of entries. */
    long lsn(int number) {
        long lsn = 0;
        for (int i = 0; i < number; i++) {
            Entry entry = entries.get(i);
            lsn += i >= countedFrom && entry.kind == Kind.BATCH ? entry.nextOffset - entry.offset : 1;
        }
        return lsn;
    }

    long nextLsn() {
        return lsn(entries.size());
    }

    /** Returns the LSN of the entry that is {@code count} entries before the end. */
    long lsnOfLast(int count) {
        return lsn(Math.max(0, entries.size() - count));
    }

    long nextOffset(int topic, int partition) {
        long next = 0;
        for (Entry entry : entries) {
            next = entry.topic == topic && entry.partition == partition ? Math.max(next, entry.nextOffset) : next;
        }
        return next;
    }

    long logStart(int topic, int partition) {
        long start = 0;
        for (Entry entry : entries) {
            if (entry.kind == Kind.LOG_START && entry.topic == topic && entry.partition == partition) {
                start = Math.max(start, entry.offset);
            }
        }
        return start;
    }

    /** Returns a producer's last sequence number in a partition, or -1 if there is none. */
    int sequence(int topic, int partition, long producer) {
        int last = -1;
        for (Entry entry : entries) {
            boolean same = entry.topic == topic && entry.partition == partition && entry.producer == producer;
            last = same && !entry.copied ? entry.sequence : last;
        }
        return last;
    }

    /** Returns the note of a copied batch, which varies with its offset. */
    static long note(long offset) {
        return CopyNote.ofBatch((int) offset / 4, offset * 1000);
    }

    /** Returns the state that a partition's last copied batch left. */
    CopyState copy(int topic, int partition) {
        CopyState state = CopyState.NONE;
        for (Entry entry : entries) {
            if (entry.copied && entry.topic == topic && entry.partition == partition) {
                ByteBuffer batch = ByteBuffer.wrap(entry.bytes.getBytes(StandardCharsets.ISO_8859_1));
                state = new CopyState(
                        entry.nextOffset,
                        (int) entry.offset / 4,
                        BatchHeader.crc(batch, 0),
                        BatchHeader.maxTimestamp(batch, 0),
                        entry.offset * 1000,
                        (byte) 0);
            }
        }
        return state;
    }

    boolean deleted(int topic) {
        return entries.stream().anyMatch(entry -> entry.kind == Kind.TOPIC_DELETED && entry.topic == topic);
    }

    /** Returns the batches, starting with the one that contains the log start offset. */
    byte[] bytes(int topic, int partition) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        long start = logStart(topic, partition);
        for (Entry entry : entries) {
            if (entry.bytes != null
                    && entry.topic == topic
                    && entry.partition == partition
                    && entry.nextOffset > start) {
                out.writeBytes(entry.bytes.getBytes(StandardCharsets.ISO_8859_1));
            }
        }
        return out.toByteArray();
    }

    /**
     * Returns the first offset of each producer's open transaction in a partition, and adds the aborted transactions to
     * {@code aborted}.
     */
    Map<Long, Long> open(int topic, int partition, List<String> aborted) {
        Map<Long, Long> open = new TreeMap<>();
        for (Entry entry : entries) {
            if (entry.producer >= TRANSACTIONAL && entry.topic == topic && entry.partition == partition) {
                ByteBuffer batch = ByteBuffer.wrap(entry.bytes.getBytes(StandardCharsets.ISO_8859_1));
                if (!BatchHeader.isControl(batch, 0)) {
                    open.putIfAbsent(entry.producer, entry.offset);
                } else {
                    long first = open.remove(entry.producer);
                    if (!EndOfTransaction.commits(batch, 0) && entry.offset >= logStart(topic, partition)) {
                        aborted.add(entry.producer + " from " + first);
                    }
                }
            }
        }
        return open;
    }

    int epoch() {
        return entries.stream().mapToInt(Entry::epoch).max().orElse(0);
    }

    void cut(long lsn) {
        int kept = 0;
        while (lsn(kept) < lsn) {
            kept++;
        }
        assertThat(lsn(kept)).isEqualTo(lsn);
        entries.subList(kept, entries.size()).clear();
        countedFrom = countedFrom == Integer.MAX_VALUE ? countedFrom : Math.min(countedFrom, kept);
    }

    /**
     * Compares the entire visible state of a log with the model.
     *
     * @param topic the highest topic number
     */
    void check(LogFixture checked, int topic) throws IOException {
        assertThat(checked.log.nextLsn()).isEqualTo(nextLsn());
        assertThat(checked.log.lastEpoch()).isEqualTo(entries.isEmpty() ? -1 : epoch());
        for (int id = 1; id <= topic; id++) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                checkPartition(checked, id, partition);
            }
        }
        checkOrder(checked);
    }

    /** Reads in log order. Every live batch must appear once, in append order; dead batches may appear. */
    private void checkOrder(LogFixture checked) throws IOException {
        LogOffsets offsets = checked.log.entries().offsets();
        assertThat(offsets.countedFrom()).isEqualTo(countedFrom < entries.size() ? lsn(countedFrom) : LogTables.NEVER);
        List<String> found = new ArrayList<>();
        LogOrderReader reader = new LogOrderReader();
        long end = offsets.of(checked.log.nextLsn());
        long at = 0;
        int step = 0;
        while (at < end) {
            int room = 1 + step++ % 50;
            int before = found.size();
            at = reader.read(checked.log.entries(), at, end, 1 << (10 + step % 12), (msb, lsb) -> true, batch -> {
                String bytes = StandardCharsets.ISO_8859_1
                        .decode(batch.records().duplicate())
                        .toString();
                return found.size() < before + room
                        && found.add(describe(batch.offset(), batch.topicIdLsb(), batch.partition(), bytes));
            });
        }
        int next = 0;
        long lsn = 0;
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.kind == Kind.BATCH) {
                String wanted = describe(offsets.of(lsn), entry.topic, entry.partition, entry.bytes);
                if (next < found.size() && found.get(next).equals(wanted)) {
                    next++;
                } else if (!deleted(entry.topic) && entry.nextOffset > logStart(entry.topic, entry.partition)) {
                    throw new AssertionError("entry " + lsn + " of partition " + entry.partition + " is missing");
                }
            }
            lsn = i >= countedFrom && entry.kind == Kind.BATCH ? lsn + entry.nextOffset - entry.offset : lsn + 1;
        }
        assertThat(next).as("batches in append order").isEqualTo(found.size());
    }

    private static String describe(long offset, long topic, int partition, String bytes) {
        return offset + " " + topic + "-" + partition + " " + bytes;
    }

    private void checkPartition(LogFixture checked, int id, int partition) throws IOException {
        int row = checked.log.partitions().find(LogFixture.TOPIC, id, partition);
        boolean expected = !deleted(id) && nextOffset(id, partition) > 0;
        if (!expected) {
            assertThat(row < 0 || checked.log.partitions().nextOffset(row) == 0)
                    .as("partition %d of topic %d is empty", partition, id)
                    .isTrue();
            return;
        }
        assertThat(row).isNotNegative();
        PartitionView view = checked.log.view(row);
        assertThat(view.nextOffset()).isEqualTo(nextOffset(id, partition));
        assertThat(view.logStartOffset()).isEqualTo(logStart(id, partition));
        for (long producer = 0; producer < 5; producer++) {
            int found = checked.log.producers().find(row, producer);
            assertThat(found < 0 ? -1 : checked.log.producers().lastSequence(found))
                    .isEqualTo(sequence(id, partition, producer));
        }
        assertThat(checked.log.partitions().copy(row)).isEqualTo(copy(id, partition));
        checkTransactions(checked, row, id, partition);
        byte[] wanted = bytes(id, partition);
        assertThat(checked.readAll(view)).isEqualTo(wanted);
        if (wanted.length > 0) {
            checkLookups(view, wanted);
        }
    }

    private void checkTransactions(LogFixture checked, int row, int id, int partition) {
        TransactionTable transactions = checked.log.transactions();
        long next = nextOffset(id, partition);
        List<String> aborted = new ArrayList<>();
        Map<Long, Long> open = open(id, partition, aborted);
        assertThat(transactions.lastStableOffset(row, next))
                .isEqualTo(open.values().stream().min(Long::compare).orElse(next));
        for (long producer = TRANSACTIONAL; producer < TRANSACTIONAL + 2; producer++) {
            assertThat(transactions.firstOffset(row, producer)).isEqualTo(open.getOrDefault(producer, -1L));
        }
        List<String> found = new ArrayList<>();
        transactions
                .aborted(row)
                .forEachIn(logStart(id, partition), next, (producer, first) -> found.add(producer + " from " + first));
        assertThat(found).isEqualTo(aborted);
    }

    private static void checkLookups(PartitionView view, byte[] wanted) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(wanted);
        int at = 0;
        while (at < wanted.length) {
            long base = BatchHeader.baseOffset(bytes, at);
            long inside = Math.max(view.logStartOffset(), base);
            assertThat(view.leaderEpochAt(inside)).isEqualTo(BatchHeader.leaderEpoch(bytes, at));
            long stamp = 1000 + inside;
            assertThat(view.offsetForTimestamp(stamp, Long.MAX_VALUE)
                            .orElseThrow()
                            .offset())
                    .isEqualTo(inside);
            at += BatchHeader.sizeInBytes(bytes, at);
        }
    }
}
