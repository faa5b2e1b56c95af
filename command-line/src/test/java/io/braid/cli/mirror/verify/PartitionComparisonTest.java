package io.braid.cli.mirror.verify;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.cli.mirror.verify.PartitionReader.Batch;
import io.braid.cli.mirror.verify.PartitionReader.Outcome;
import io.braid.image.Erasure;
import io.braid.image.config.TopicScope;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PartitionComparisonTest {

    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final Totals totals = new Totals();
    private final List<Erasure.Request> receipts = new ArrayList<>();
    private final KnownErasures erasures = new KnownErasures(() -> List.copyOf(receipts));

    /**
     * A log that is written as batches with spaces between them, and records with commas between them. A record is
     * {@code OFFSET:KEY=VALUE}, and a tombstone has no value. A batch that starts with {@code !} is aborted.
     */
    private static final class Log implements PartitionReader {
        final List<Batch> batches = new ArrayList<>();
        final boolean compacted;
        Bounds bounds;
        Bounds current;

        Log(String text, long end, boolean compacted) {
            this(text, end, compacted, RecordBatch.MAGIC_VALUE_V2);
        }

        Log(String text, long end, boolean compacted, byte magic) {
            this.compacted = compacted;
            bounds = new Bounds(0, end, end);
            for (String batch : Objects.requireNonNullElse(text, "").split(" +", -1)) {
                if (!batch.isEmpty()) {
                    batches.add(batch(batch, magic));
                }
            }
            current = bounds;
        }

        private static Batch batch(String text, byte magic) {
            String[] records = text.replace("!", "").split(",", -1);
            MemoryRecordsBuilder builder = MemoryRecords.builder(
                    ByteBuffer.allocate(256),
                    magic,
                    Compression.gzip().build(),
                    TimestampType.CREATE_TIME,
                    Long.parseLong(records[0].split(":", -1)[0]));
            for (String record : records) {
                String[] parts = record.split("[:=]", -1);
                builder.appendWithOffset(
                        Long.parseLong(parts[0]), 5, bytes(parts[1]), parts[2].isEmpty() ? null : bytes(parts[2]));
            }
            return new Batch(
                    builder.build().batches().iterator().next(),
                    text.startsWith("!") ? Outcome.ABORTED : Outcome.COMMITTED);
        }

        @Override
        public Bounds bounds() {
            return bounds;
        }

        @Override
        public Bounds refresh() {
            bounds = current;
            return bounds;
        }

        @Override
        public List<Batch> read(long offset) {
            if (offset < current.start()) {
                throw new OffsetOutOfRangeException("offset " + offset);
            }
            return batches.stream()
                    .filter(batch -> batch.content().lastOffset() >= offset)
                    .limit(2)
                    .toList();
        }

        @Override
        public boolean isCompacted() {
            return compacted;
        }

        Log startingAt(long start) {
            bounds = new Bounds(start, bounds.stable(), bounds.end());
            current = bounds;
            return this;
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String compare(Log source, Log copy) {
        return compare(source, copy, false, 100);
    }

    private String compare(Log source, Log copy, boolean promoted, int maxKeys) {
        return new PartitionComparison(PARTITION, source, copy, erasures, promoted, maxKeys, totals)
                .run()
                .map(found -> found.kind() + " " + found.offset())
                .orElse("equal");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0:a=1,1:b=2 2:c=3  | 0:a=1,1:b=2 2:c=3  | false | equal",
                "0:a=1,1:b=2 2:c=3  | 0:a=1 1:b=2,2:c=3  | false | equal",
                "0:a=1,1:b=2 2:c=3  | 0:a=1,1:b=9 2:c=3  | false | DIFFERENT 1",
                "0:a=1,1:b=2 2:c=3  | 0:a=1,1:x=2 2:c=3  | true  | DIFFERENT 1",
                "0:a=1 !1:b=2 2:c=3 | 0:a=1 1:b=2 2:c=3  | false | DIFFERENT 1",
                "0:a=1 2:c=3        | 1:a=1 2:c=3        | false | MISSING 0",
                "0:a=1 1:a=2 2:c=3  | 1:a=2 2:c=3        | false | MISSING 0",
                "0:a=1 1:b=2        | 0:a=1 1:b=2 2:c=3  | false | EXTRA 2",
                "0:a=1              |                    | false | MISSING 0",
                // A batch lacks a record, although nothing was erased.
                "0:a=1,2:c=3 3:d=4  | 0:a=1,1:b=2,2:c=3 3:d=4 | false | EXTRA 1",
                "0:a=1,1:b=2,2:c=3  | 0:a=1,2:c=3        | false | MISSING 1",
                // Each side has compacted other records.
                "0:a=1 2:a=2,3:b=2  | 1:b=1 2:a=2,3:b=2  | true  | equal",
                "0:a=1,1:b=1 2:a=2  | 2:a=2              | true  | MISSING 1",
                "0:a=1 1:a=2        | 0:a=1              | true  | MISSING 1",
                "!0:a=1 1:b=1       | 1:b=1              | true  | equal",
                "0:a=1 !1:a=2       | !1:a=2             | true  | MISSING 0",
                // Tombstones.
                "2:b=1              | 0:a=1 1:a= 2:b=1   | true  | equal",
                "0:a=1 1:a= 2:b=1   | 2:b=1              | true  | equal",
                "2:b=1              | 0:a=1 2:b=1        | true  | EXTRA 0",
                "0:a=1 1:a= 2:b=1   | 0:a=1 2:b=1        | true  | MISSING 1",
                "1:a= 2:b=1         | 0:a=1 2:b=1        | true  | MISSING 1",
                "0:a=1 1:a= 2:a=    | 0:a=1 1:a=         | true  | equal",
            })
    void recordsAreCompared(String source, String copy, boolean compacted, String expected) {
        assertThat(compare(new Log(source, 4, compacted), new Log(copy, 4, compacted)))
                .isEqualTo(expected);
    }

    @Test
    void onlyAnErasureOfTheTopicsKeysExplainsASmallerBatch() {
        Log full = new Log("0:a=1,1:b=2,2:c=3 3:d=4", 4, false);
        Log erased = new Log("0:a=1,2:c=3 3:d=4", 4, false);
        erase("another", 1);
        erase(PARTITION.topic(), 0); // an earlier topic with this name
        assertThat(compare(full, erased)).isEqualTo("MISSING 1");

        erase(PARTITION.topic(), 1);
        assertThat(compare(full, erased)).isEqualTo("equal");
        assertThat(compare(erased, full)).isEqualTo("equal");
        assertThat(compare(full, new Log("0:a=1,2:c=9", 4, false))).isEqualTo("DIFFERENT 2");
    }

    @ParameterizedTest
    @CsvSource({"topic,orders,true", "origin,orders,true", "topic,users,false", "group,orders,false"})
    void erasureExplainsOnlyTheDeadLettersOfItsTopic(String header, String value, boolean explained) {
        erase("orders", 0);
        Header[] headers = {new RecordHeader(Erasure.LETTER_HEADERS + header, bytes(value))};
        MemoryRecords letter =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(5, bytes("k"), bytes("v"), headers));

        assertThat(erasures.explain("letters", letter.records().iterator().next()))
                .isEqualTo(explained);
    }

    @Test
    void erasureExplainsAMovedStreamHeaderAndAMarker() {
        StreamChange change = StreamChange.of(NamedProducer.of("p", 0, 0), null, false);
        SimpleRecord record = new SimpleRecord(5, bytes("a"), bytes("1"));
        ByteBuffer full = change.batch(7, (short) 0, List.of(record, record));
        ByteBuffer partial = change.batch(7, (short) 0, List.of(record));
        BatchHeader.write(partial, 0, partial.limit(), 0, 0, 1, 5, 5, 1);
        BatchHeader.setProducer(partial, 0, 7, (short) 0, 0);
        assertThat(compare(logOf(full), logOf(change.markerFor(full, 0)))).isEqualTo("MISSING 0");

        erase(PARTITION.topic(), 1);
        for (ByteBuffer erased : List.of(partial, change.markerFor(full, 0))) {
            assertThat(compare(logOf(full), logOf(erased))).isEqualTo("equal");
            assertThat(compare(logOf(erased), logOf(full))).isEqualTo("equal");
        }
    }

    private static Log logOf(ByteBuffer batch) {
        Log log = new Log("", 2, false);
        log.batches.add(new Batch(MemoryRecords.readableRecords(batch).firstBatch(), Outcome.COMMITTED));
        return log;
    }

    private void erase(String topic, int keys) {
        receipts.add(new Erasure.Request(receipts.size(), new TopicScope(topic, false), keys, "", 10, 20));
    }

    @Test
    void convertedBatchesEqualTheirOriginals() {
        String log = "0:a=1,1:b=2 2:c=3,3:d=4";
        Log old = new Log(log, 4, false, RecordBatch.MAGIC_VALUE_V1).startingAt(1);

        assertThat(compare(old, new Log(log, 4, false))).isEqualTo("equal");
        assertThat(totals.records()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, equal", "ABORTED, DIFFERENT 0"})
    void onlyCommittedBatchesMayLoseTheirTransactionalFlag(Outcome outcome, String expected) {
        SimpleRecord record = new SimpleRecord(5, bytes("a"), bytes("1"));
        MemoryRecords original = MemoryRecords.withTransactionalRecords(Compression.NONE, 7, (short) 0, 0, record);
        MemoryRecords copied = MemoryRecords.withIdempotentRecords(Compression.NONE, 7, (short) 0, 0, record);
        Log source = new Log("", 1, true);
        Log copy = new Log("", 1, true);
        source.batches.add(new Batch(original.batches().iterator().next(), outcome));
        copy.batches.add(new Batch(copied.batches().iterator().next(), Outcome.COMMITTED));

        assertThat(compare(source, copy)).isEqualTo(expected);
    }

    @Test
    void recordAfterTheComparedRangeExplainsCompaction() {
        Log source = new Log("1:b=1 2:a=2", 2, true);
        source.current = new PartitionReader.Bounds(0, 3, 3);

        assertThat(compare(source, new Log("0:a=1 1:b=1", 2, true))).isEqualTo("equal");
        assertThat(totals.compacted()).isEqualTo(1);
    }

    @Test
    void keysBeyondTheMemoryLimitAreComparedInFurtherPasses() {
        String first = IntStream.range(0, 20).mapToObj(i -> i + ":k" + i + "=1").collect(Collectors.joining(","));
        for (int lost = -1; lost < 20; lost++) {
            int omitted = lost;
            String second = IntStream.range(0, 20)
                    .filter(i -> i != omitted)
                    .mapToObj(i -> (20 + i) + ":k" + i + "=2")
                    .collect(Collectors.joining(","));

            assertThat(compare(new Log(first + " " + second, 40, true), new Log(second, 40, true), false, 3))
                    .isEqualTo(lost < 0 ? "equal" : "MISSING " + lost);
        }
    }

    @Test
    void onlyTheSourcesRetainedRecordsAreRequired() {
        String log = "0:a=1,1:b=2 2:c=3";

        assertThat(compare(new Log(log, 3, false).startingAt(1), new Log(log, 3, false)))
                .isEqualTo("equal");
        assertThat(compare(new Log(log, 3, false), new Log(log, 3, false).startingAt(1)))
                .isEqualTo("MISSING 0");
        assertThat(compare(new Log(log, 3, false), new Log(log, 3, false).startingAt(1), true, 100))
                .as("a promoted topic applies its own retention")
                .isEqualTo("equal");
    }

    @Test
    void retentionDuringTheComparisonHidesNoLaterDifference() {
        Log source = new Log("0:a=1 1:b=2 2:c=3", 3, false);
        source.current = new PartitionReader.Bounds(1, 3, 3);

        assertThat(compare(source, new Log("0:a=1 1:b=2 2:c=9", 3, false))).isEqualTo("DIFFERENT 2");
    }

    @Test
    void unreadableCopyIsNeverEqual() {
        Log copy = new Log("0:a=1 1:b=2", 2, false);
        copy.current = new PartitionReader.Bounds(1, 2, 2);

        assertThatThrownBy(() -> compare(new Log("0:a=1 1:b=2", 2, false), copy))
                .isInstanceOf(OffsetOutOfRangeException.class);
    }

    @Test
    void endOffsetsAreCompared() {
        String longer = "0:a=1 1:b=2";
        Log growing = new Log(longer, 1, false);
        growing.current = new PartitionReader.Bounds(0, 2, 2);
        Log undecided = new Log(longer, 2, false);
        undecided.bounds = new PartitionReader.Bounds(0, 1, 2);

        assertThat(compare(new Log(longer, 2, false), new Log("0:a=1", 1, false)))
                .isEqualTo("BEHIND 1");
        assertThat(compare(new Log(longer, 2, false), undecided)).isEqualTo("BEHIND 1");
        assertThat(compare(new Log("0:a=1", 1, false), new Log(longer, 2, false)))
                .isEqualTo("EXTRA 1");
        assertThat(compare(growing, new Log(longer, 2, false))).isEqualTo("equal");
        assertThat(compare(new Log("0:a=1", 1, false), new Log(longer, 2, false), true, 100))
                .isEqualTo("equal");
    }

    @Test
    void responsesYieldOutcomesAndRejectCorruptBatches() {
        ByteBuffer log = ByteBuffer.allocate(1024);
        SimpleRecord record = new SimpleRecord(bytes("value"));
        log.put(MemoryRecords.withTransactionalRecords(0, Compression.NONE, 7, (short) 0, 0, 0, record)
                .buffer());
        log.put(MemoryRecords.withEndTransactionMarker(
                        1, 5, 0, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0))
                .buffer());
        log.put(MemoryRecords.withTransactionalRecords(2, Compression.NONE, 7, (short) 0, 1, 0, record)
                .buffer());
        FetchResponseData.PartitionData response = new FetchResponseData.PartitionData()
                .setRecords(MemoryRecords.readableRecords(log.flip()))
                .setAbortedTransactions(List.of(new FetchResponseData.AbortedTransaction().setProducerId(7)));

        assertThat(LogRequests.batches(response, 0, IsolationLevel.READ_COMMITTED))
                .extracting(Batch::outcome)
                .containsExactly(Outcome.ABORTED, Outcome.COMMITTED, Outcome.COMMITTED);

        log.put(log.limit() - 2, (byte) 0);
        assertThatThrownBy(() -> LogRequests.batches(response, 0, IsolationLevel.READ_COMMITTED))
                .isInstanceOf(CorruptRecordException.class);
    }
}
