package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.read.PartitionSnapshot;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.view.TopicNames;
import io.braid.broker.view.ViewReader;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.log.config.Durability;
import io.braid.log.config.LogConfig;
import io.braid.log.state.StateBudget;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.Decompression;
import io.braid.protocol.records.FetchedRecords;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads a view with read_committed while the shard changes between the snapshot and the read. */
@Timeout(120)
@Tag("integration")
class ViewReadsTest {
    private static final Uuid VIEW = new Uuid(3, 4);

    private TwoBrokers brokers;
    private ViewReader reader;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
        brokers.controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(VIEW, "all", 1, 2, Map.of(TopicImage.VIEW_OF, "t"))), new PoolPolicy(1, 2), false));
        TopicImage view = brokers.controller.image().topic(VIEW).orElseThrow();
        reader = new ViewReader(
                NodeRuntime.SYSTEM,
                brokers.leader,
                brokers.controller::image,
                new TopicNames(),
                new ViewImage(view),
                true);
    }

    @AfterEach
    void stop() throws IOException {
        brokers.close();
    }

    @Test
    void abortedRecordsStayHiddenWhenTheLogStartPassesThemAfterTheSnapshot() throws Exception {
        write(TestBatches.transactional(0, 0, 0, 3, 2));
        abort();
        write(TestBatches.plain(0, 2, 2));
        PartitionSnapshot snapshot = snapshot();

        CompletableFuture<Errors> moved = new CompletableFuture<>();
        brokers.leader.moveLogStart(brokers.shard, TestBatches.TOPIC, 0, 4, (error, start) -> moved.complete(error));
        brokers.replicateUntil(moved);

        assertThat(moved).isCompletedWithValue(Errors.NONE);
        assertThat(brokers.read(brokers.leader, false).aborted().isEmpty()).isTrue();
        assertThat(countRecords(snapshot)).isEqualTo(2);
    }

    @Test
    void abortedRecordsStayHiddenWhenTheTransactionEndsAfterTheSnapshot() throws Exception {
        write(TestBatches.transactional(0, 0, 0, 3, 2));
        write(TestBatches.plain(0, 2, 2));
        PartitionSnapshot snapshot = snapshot();

        abort();

        assertThat(countRecords(snapshot)).isEqualTo(2);
    }

    @Test
    void copiedOpenTransactionHoldsBackOnlyTheRecordsAfterTheMove() throws Exception {
        int copy = PartitionKey.FIRST_MOVED;
        Relocation arriving = Relocation.at(0, brokers.shard + 1)
                .movingTo(brokers.shard, false)
                .begun(copy, 0);
        write(TestBatches.transactional(copy, 0, 0, 3, 2));
        write(TestBatches.plain(1, 2, 2));
        long afterPlain = snapshot().highWatermark();
        assertStable(arriving, afterPlain, 2);
        assertStable(arriving.switched(0, 3), afterPlain, 2);

        write(TestBatches.transactional(copy, 0, 3, 1, 2));
        write(TestBatches.plain(1, 2, 2));
        assertStable(arriving.switched(0, 3), afterPlain, 2);
        abort();
        assertThat(countRecords(snapshot())).isEqualTo(4);
    }

    @Test
    void recordsAreStreamedOneByOneWhileTheBudgetForDecompressionIsFull() throws Exception {
        SimpleRecord large = new SimpleRecord(1, null, new byte[Decompression.UNCOUNTED_BYTES]);
        ByteBuffer batch = MemoryRecords.withRecords(Compression.gzip().build(), large, large)
                .buffer();
        write(new PartitionAppend(TestBatches.TOPIC, 0, batch, Durability.replicated(2), -1));
        assertThat(countRecords(snapshot())).isEqualTo(2);

        int budget = Math.toIntExact(Decompression.BUDGET_BYTES);
        TwoBrokers.WAIT.until(() -> Decompression.tryReserve(budget));
        try {
            assertThat(countRecords(snapshot())).isEqualTo(1);
        } finally {
            Decompression.release(budget);
        }
    }

    private void assertStable(Relocation relocation, long offset, int records) throws Exception {
        ClusterImage real = brokers.controller.image();
        TopicImage topic = real.topic(TestBatches.TOPIC)
                .orElseThrow()
                .withRelocations(Relocations.NONE.with(List.of(relocation), PartitionKey.FIRST_MOVED + 1));
        ClusterImage image = ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.TopicCreated(topic)));
        reader = new ViewReader(
                NodeRuntime.SYSTEM,
                brokers.leader,
                () -> image,
                new TopicNames(),
                new ViewImage(real.topic(VIEW).orElseThrow()),
                true);
        PartitionSnapshot snapshot = snapshot();
        assertThat(snapshot.view().orElseThrow().stableOffset(snapshot.highWatermark()))
                .isEqualTo(offset);
        assertThat(countRecords(snapshot)).isEqualTo(records);
    }

    @Test
    void scanProgressIsDiscardedAfterASeekOrALeaderChange() throws Exception {
        write(TestBatches.plain(1, 2, 2));
        write(TestBatches.transactional(0, 0, 0, 3, 2));
        PartitionSnapshot snapshot = snapshot();
        int epoch = snapshot.leaderEpoch();
        long afterPlain = snapshot.highWatermark() - 3;

        for (long[] next : new long[][] {{0, epoch}, {afterPlain, epoch + 1}}) {
            reader.seek(afterPlain, epoch);
            assertThat(read(snapshot, afterPlain).sizeInBytes()).isZero();
            assertThat(reader.isHeld()).isTrue();

            reader.seek(next[0], (int) next[1]);

            assertThat(reader.isHeld()).isFalse();
            assertThat(reader.scannedTo()).isEqualTo(next[0]);
        }
    }

    @Test
    void readWithOutdatedLogStartsIsRetriedAndLoadsNoRows() throws Exception {
        StateBudget budget = new StateBudget(1);
        LogConfig evicting = LogConfig.defaults().withState(budget);
        brokers.leader = brokers.reopen(brokers.leader, brokers.leaderId(), evicting);
        brokers.follower = brokers.reopen(brokers.follower, brokers.followerId(), LogConfig.defaults());
        brokers.apply();
        TopicImage view = brokers.controller.image().topic(VIEW).orElseThrow();
        reader = new ViewReader(
                NodeRuntime.SYSTEM,
                brokers.leader,
                brokers.controller::image,
                new TopicNames(),
                new ViewImage(view),
                true);
        write(TestBatches.plain(0, 3, 2));
        CompletableFuture<Errors> moved = new CompletableFuture<>();
        brokers.leader.moveLogStart(brokers.shard, TestBatches.TOPIC, 0, 1, (error, start) -> moved.complete(error));
        brokers.replicateUntil(moved);
        awaitEvicted();
        PartitionSnapshot outdated = snapshot();
        for (int i = 0; i < 2; i++) {
            write(TestBatches.plain(1, 1, 2));
            awaitEvicted();
        }
        long loads = budget.loads();

        assertThat(countRecords(outdated)).isZero();
        assertThat(reader.isUnfinished()).isTrue();
        assertThat(reader.scannedTo()).isZero();
        assertThat(countRecords(snapshot())).isEqualTo(4);
        PartitionSnapshot cold = brokers.read(brokers.leader, false);
        assertThat(List.of(cold.logStartOffset(), cold.highWatermark())).containsExactly(1L, 3L);
        assertThat(budget.loads()).isEqualTo(loads);
    }

    private void awaitEvicted() {
        TwoBrokers.WAIT.until(() -> {
            var rows = brokers.leader.inspect(
                    brokers.shard, log -> log.partitions().cachedRows());
            return rows.get().orElseThrow() == 0;
        });
    }

    private void write(PartitionAppend append) throws Exception {
        brokers.replicateUntil(brokers.append(append));
        assertThat(append.error()).isEqualTo(Errors.NONE);
    }

    private void abort() throws Exception {
        CompletableFuture<Errors> ended = new CompletableFuture<>();
        TransactionEnd abort = new TransactionEnd(TestBatches.PRODUCER, (short) 0, false, TransactionEnd.ANY_STAMP);
        new ShardTransactions(brokers.leader, topic -> Durability.replicated(2), () -> Durability.replicated(2))
                .end(brokers.shard, snapshot().leaderEpoch(), abort, ended::complete);
        brokers.replicateUntil(ended);
        assertThat(ended).isCompletedWithValue(Errors.NONE);
    }

    private PartitionSnapshot snapshot() throws Exception {
        CompletableFuture<PartitionSnapshot> taken = new CompletableFuture<>();
        brokers.leader.read(
                brokers.shard,
                (snapshots, removal) -> taken.complete(snapshots.sharedLog(VIEW, -1, 0, reader::at, null)),
                () -> {});
        return taken.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private static FetchedRecords read(PartitionSnapshot snapshot, long offset) throws IOException {
        return snapshot.view()
                .orElseThrow()
                .read(offset, 1 << 20, true, snapshot.highWatermark(), UnpooledByteBufAllocator.DEFAULT);
    }

    private static int countRecords(PartitionSnapshot snapshot) throws IOException {
        FetchedRecords records = read(snapshot, 0);
        int count = 0;
        for (FetchedRecords.Part part : records.parts()) {
            ByteBuffer batches = ((FetchedRecords.Bytes) part).buffer().nioBuffer();
            for (int at = 0; at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                count += BatchHeader.count(batches, at);
            }
        }
        records.release();
        return count;
    }
}
