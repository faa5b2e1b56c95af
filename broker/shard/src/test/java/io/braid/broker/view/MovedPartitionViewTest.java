package io.braid.broker.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMarks;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.OffsetAndTimestamp;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.Principal;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads a shard that a partition has left and returned to, while a second partition is arriving. */
class MovedPartitionViewTest {
    private static final Placements PLACEMENT = Placements.of(new Placement(0, 0, 0, 1, 1));
    private static final TopicImage TOPIC = new TopicImage(new Uuid(1, 1), "own", 2, false, PLACEMENT, Configs.EMPTY);
    private static final int ELSEWHERE = PartitionKey.FIRST_MOVED;
    private static final int HOME = ELSEWHERE + 1;
    private static final int INCOMING = ELSEWHERE + 2;
    private static final int FORGOTTEN = ELSEWHERE + 3;
    private static final int SHARD_EPOCH = 2;

    /** Offset 0 was written in this shard, offset 1 in another, and offset 2 in this shard again. */
    private static final Relocation RETURNED = Relocation.at(1, 0)
            .movingTo(1, false)
            .begun(ELSEWHERE, 0)
            .switched(0, 1)
            .movingTo(0, false)
            .begun(HOME, 0)
            .switched(0, 2);

    private final TopicNames names = new TopicNames();
    private final SkippedRecords skipped = new SkippedRecords(NodeRuntime.SYSTEM);
    private LogDirectory directory;
    private SharedLog log;
    private ClusterImage image = ClusterImage.EMPTY;
    private long lastVisible;

    @BeforeEach
    void write(@TempDir Path path) throws Exception {
        directory = LogDirectory.open(path, LogConfig.defaults().withMinFreeBytes(0), LogListener.NONE);
        log = directory.open(0);
        append(1, 10);
        append(HOME, 10);
        append(HOME, 20);
        lastVisible = append(HOME, 30);
        append(INCOMING, 40);
        append(FORGOTTEN, 50);
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        directory.close();
    }

    @Test
    void recordsAppearOnlyWhereTheyWereWritten() throws IOException {
        relocate(RETURNED);
        ViewedLog view = view(Map.of());
        long end = view.nextOffset();
        assertThat(sources(view)).containsExactly("own 1 0", "own 1 2");
        assertThat(view.count(0, end)).isEqualTo(2);
        assertThat(view.highWatermark(end)).isEqualTo(lastVisible + 1);
        assertThat(view.shift(end, -1, end, false).offset()).isEqualTo(lastVisible);
        OffsetAndTimestamp last = new OffsetAndTimestamp(lastVisible, 30, SHARD_EPOCH);
        assertThat(view.offsetForTimestamp(15, end)).contains(last);
        assertThat(view.maxTimestamp(end)).contains(last);
        assertThat(view.offsetForTimestamp(35, end)).isEmpty();
    }

    @Test
    void batchesCarryTheEpochOfTheShard() throws IOException {
        relocate(RETURNED);
        for (ViewedLog view : List.of(view(Map.of()), view(Map.of("view.records", "as-stored")))) {
            assertThat(read(view).batches())
                    .extracting(RecordBatch::partitionLeaderEpoch)
                    .containsOnly(SHARD_EPOCH);
        }
    }

    @Test
    void laterViewReadsOnlyTheHomeEvenIfTheNameWasCached() throws IOException {
        publish(TOPIC);
        assertThat(sources(view(Map.of()))).containsExactly("own 1 0");
        relocate(RETURNED.withoutViews());
        assertThat(sources(view(Map.of()))).containsExactly("own 1 0", "own 1 1", "own 1 2");
    }

    @Test
    void oldBatchWithoutRoomForItsOffsetsIsReported() throws IOException {
        publish(TOPIC);
        long end = view(Map.of()).highWatermark(view(Map.of()).nextOffset());
        assertThat(skipped.count(SkippedRecords.Cause.OLD_FORMAT)).isZero();
        SimpleRecord[] records = new SimpleRecord[65_537];
        Arrays.fill(records, new SimpleRecord(60, new byte[0]));
        EntryBatch entries = new EntryBatch();
        entries.addBatch(
                log.partitions().findOrAdd(TOPIC.idMsb(), TOPIC.idLsb(), 0),
                SHARD_EPOCH,
                MemoryRecords.withRecords(0, Compression.NONE, SHARD_EPOCH, records)
                        .buffer());
        log.append(entries, 60);

        ViewedLog view = view(Map.of());

        assertThat(view.highWatermark(view.nextOffset())).isEqualTo(end);
        assertThat(skipped.count(SkippedRecords.Cause.OLD_FORMAT)).isOne();
    }

    /** Appends one record and returns its offset in the view. */
    private long append(int storedAs, long timestampMs) throws IOException {
        int row = log.partitions().findOrAdd(TOPIC.idMsb(), TOPIC.idLsb(), storedAs);
        int epoch = storedAs < PartitionKey.FIRST_MOVED ? SHARD_EPOCH : 77;
        EntryBatch entries = new EntryBatch();
        entries.addBatch(
                row,
                SHARD_EPOCH,
                MemoryRecords.withRecords(
                                log.partitions().nextOffset(row),
                                Compression.NONE,
                                epoch,
                                new SimpleRecord(timestampMs, new byte[1]))
                        .buffer());
        long lsn = log.entries().nextLsn();
        log.append(entries, timestampMs);
        return log.entries().offsets().of(lsn);
    }

    private void relocate(Relocation relocation) {
        Relocation arriving = Relocation.at(0, 1).movingTo(0, false).begun(INCOMING, 0);
        publish(TOPIC.withRelocations(Relocations.NONE.with(List.of(relocation, arriving), FORGOTTEN + 1)));
    }

    private void publish(TopicImage topic) {
        image = ClusterImage.EMPTY.apply(image.version() + 2, List.of(new MetadataRecord.TopicCreated(topic)));
    }

    private ViewedLog view(Map<String, String> configs) {
        Map<String, String> all = new HashMap<>(configs);
        all.put(TopicImage.VIEW_OF, "own");
        TopicImage view = new TopicImage(new Uuid(3, 3), "view", 1, false, PLACEMENT, Configs.of(all));
        return new ViewReader(
                        NodeRuntime.SYSTEM,
                        null, // The log has no transactions, so the reader needs no shard.
                        () -> image,
                        names,
                        new ViewImage(view),
                        false)
                .reportingTo(
                        skipped,
                        SkippedRecords.newReader(
                                new Caller(Principal.ANONYMOUS, "", new InetSocketAddress(0), "reader")))
                .at(new SharedLogSnapshot(
                        0,
                        log.entries(),
                        log.epochs().copy(),
                        true,
                        LogStarts.ZERO,
                        new ViewMarks(0),
                        new ErasureIndex()));
    }

    private static MemoryRecords read(ViewedLog view) throws IOException {
        FetchedRecords records = view.read(0, 1 << 20, true, view.nextOffset(), UnpooledByteBufAllocator.DEFAULT);
        return MemoryRecords.readableRecords(new EntryRun(0, 1, records).takeBytes());
    }

    private static List<String> sources(ViewedLog view) throws IOException {
        List<String> sources = new ArrayList<>();
        read(view)
                .records()
                .forEach(record -> sources.add(Arrays.stream(record.headers())
                        .map(header -> new String(header.value(), StandardCharsets.UTF_8))
                        .collect(Collectors.joining(" "))));
        return sources;
    }
}
