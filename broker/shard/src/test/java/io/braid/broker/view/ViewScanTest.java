package io.braid.broker.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMark;
import io.braid.broker.shard.read.ViewMarks;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.entry.EntryBatch;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares ends, counts and shifts with a list of the view's offsets, on a log of several segments whose batches have holes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ViewScanTest {
    private static final Placements PLACEMENT = Placements.of(new Placement(0, 0, 0, 1, 1));
    private static final TopicImage OWN = new TopicImage(new Uuid(1, 1), "own.1", 1, false, PLACEMENT, Configs.EMPTY);
    private static final TopicImage OTHER = new TopicImage(new Uuid(2, 2), "other", 1, false, PLACEMENT, Configs.EMPTY);
    private static final TopicImage VIEW =
            new TopicImage(new Uuid(3, 3), "view", 1, false, PLACEMENT, Configs.of(Map.of(TopicImage.VIEW_OF, "own.")));
    private static final ClusterImage IMAGE = ClusterImage.EMPTY.apply(
            1, List.of(new MetadataRecord.TopicCreated(OWN), new MetadataRecord.TopicCreated(OTHER)));
    private static final long SMALL_BUDGET_BYTES = 20_000;

    private final List<Long> offsets = new ArrayList<>();
    private final List<Long> batchEnds = new ArrayList<>();
    private LogDirectory directory;
    private SharedLog log;
    private SharedLogSnapshot whole;

    @BeforeAll
    void write(@TempDir Path path) throws Exception {
        directory = LogDirectory.open(
                path, LogConfig.defaults().withSegmentBytes(1 << 20, 1 << 20).withMinFreeBytes(0), LogListener.NONE);
        log = directory.open(0);
        Random random = new Random(1);
        for (int i = 0; i < 1500; i++) {
            boolean own = i / 250 % 2 == 0 && random.nextInt(3) == 0;
            append(own ? OWN : OTHER, 1 + random.nextInt(5), 1 + random.nextInt(2));
        }
        whole = new SharedLogSnapshot(
                0, log.entries(), log.epochs().copy(), true, LogStarts.ZERO, new ViewMarks(0), new ErasureIndex());
    }

    /**
     * Appends a batch.
     *
     * @param step the distance between the offsets of the batch's records
     */
    private void append(TopicImage topic, int records, int step) throws IOException {
        int row = log.partitions().findOrAdd(topic.idMsb(), topic.idLsb(), 0);
        long base = log.partitions().nextOffset(row);
        MemoryRecordsBuilder builder =
                MemoryRecords.builder(ByteBuffer.allocate(8192), Compression.NONE, TimestampType.CREATE_TIME, base);
        for (int i = 0; i < records; i++) {
            builder.appendWithOffset(base + (long) i * step, 1, (byte[]) null, new byte[1000]);
        }
        ByteBuffer batch = builder.build().buffer();
        BatchHeader.setLeaderEpoch(batch, 0, 0);
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row, 0, batch);
        long lsn = log.entries().nextLsn();
        log.append(entries, 1_000_000);
        for (int i = 0; topic.equals(OWN) && i < records; i++) {
            offsets.add(log.entries().offsets().of(lsn) + (long) i * step);
        }
        batchEnds.add(log.entries().offsets().of(log.entries().nextLsn()));
    }

    @AfterAll
    void close() throws IOException {
        log.close();
        directory.close();
    }

    @Test
    void endFollowsTheLastRecordAsTheLogGrows() throws IOException {
        ViewMark mark = newMark();
        for (long committed : batchEnds) {
            assertThat(ends(mark, ViewScan.BUDGET_BYTES).highWatermark(committed))
                    .isEqualTo(endBelow(committed));
        }
        assertThat(counts(mark, ViewScan.BUDGET_BYTES).count(0, whole.endOffset(), 0))
                .isEqualTo(offsets.size());
    }

    @Test
    void newLeaderOverestimatesOnlyAViewWithoutRecords() throws IOException {
        long epochStart = batchEnds.get(batchEnds.size() - 2);
        ViewImage empty = new ViewImage(new TopicImage(
                VIEW.id(), "view", 1, false, PLACEMENT, Configs.of(Map.of(TopicImage.VIEW_OF, "none."))));
        ViewEnds ofEmpty = new ViewEnds(
                whole,
                new ViewMarks(epochStart).of(VIEW.id()),
                () -> new ViewTopics(IMAGE, new TopicNames(0).of(0, IMAGE), empty),
                ViewScan.BUDGET_BYTES);

        assertThat(ofEmpty.highWatermark(whole.endOffset())).isEqualTo(epochStart);
        assertThat(ends(new ViewMarks(epochStart).of(VIEW.id()), ViewScan.BUDGET_BYTES)
                        .highWatermark(whole.endOffset()))
                .isEqualTo(endBelow(whole.endOffset()));
    }

    @Test
    void exhaustedBudgetGivesAStableUpperBound() throws IOException {
        ViewMark mark = newMark();
        long exact = endBelow(whole.endOffset());

        long bound = ends(mark, SMALL_BUDGET_BYTES).highWatermark(whole.endOffset());

        assertThat(bound).isStrictlyBetween(exact, whole.endOffset());
        assertThat(ends(mark, ViewScan.BUDGET_BYTES).highWatermark(whole.endOffset()))
                .isEqualTo(bound);
        assertThat(ends(newMark(), ViewScan.BUDGET_BYTES).highWatermark(whole.endOffset()))
                .isEqualTo(exact);
    }

    @ParameterizedTest
    @ValueSource(longs = {SMALL_BUDGET_BYTES, ViewScan.BUDGET_BYTES})
    void countsAndRepeatedShiftsMatchTheOffsets(long budgetBytes) throws IOException {
        ViewMark mark = newMark();
        Random random = new Random(budgetBytes);
        for (int round = 0; round < 20; round++) {
            int first = random.nextInt(offsets.size());
            int last = first + random.nextInt(offsets.size() - first);
            long from = offsets.get(first);
            long to = offsets.get(last) + 1;
            long records = (long) last - first + 1;

            assertThat(counts(mark, ViewScan.BUDGET_BYTES).count(from, to, 0)).isEqualTo(records);
            long back = to;
            for (long left = records; left > 0; ) {
                ViewedLog.Shifted shifted = counts(mark, budgetBytes).back(back, 0, left);
                assertThat(shifted.offset()).isLessThan(back);
                back = shifted.offset();
                left -= shifted.records();
            }
            assertThat(back).isEqualTo(from);
            long forward = from;
            for (long left = records; left > 0; ) {
                ViewedLog.Shifted shifted = counts(mark, budgetBytes).forward(forward, whole.endOffset(), left);
                assertThat(shifted.offset()).isGreaterThan(forward);
                forward = shifted.offset();
                left -= shifted.records();
            }
            assertThat(forward).isEqualTo(to);
        }
    }

    private long endBelow(long limit) {
        return offsets.stream()
                .filter(offset -> offset < limit)
                .mapToLong(offset -> offset + 1)
                .max()
                .orElse(0);
    }

    private static ViewMark newMark() {
        return new ViewMarks(0).of(VIEW.id());
    }

    private static ViewTopics topics() {
        return new ViewTopics(IMAGE, new TopicNames(0).of(0, IMAGE), new ViewImage(VIEW));
    }

    private ViewEnds ends(ViewMark mark, long budgetBytes) {
        return new ViewEnds(whole, mark, ViewScanTest::topics, budgetBytes);
    }

    private ViewCounts counts(ViewMark mark, long budgetBytes) {
        return new ViewCounts(whole, mark, topics(), new ViewTransactions(null, whole, false), budgetBytes);
    }
}
