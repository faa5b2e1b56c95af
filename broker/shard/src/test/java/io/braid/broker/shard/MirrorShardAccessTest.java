package io.braid.broker.shard;

import static io.braid.broker.shard.replica.TestBatches.PRODUCER;
import static io.braid.broker.shard.replica.TestBatches.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.move.MoveWork;
import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.append.LinkAppends;
import io.braid.broker.shard.replica.CopiedBatches;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.broker.shard.replica.CopyRejection;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.PartitionCopy;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.log.config.Durability;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how a leader with a real log appends copies from another cluster. */
class MirrorShardAccessTest {
    private static final int SOURCE_EPOCH = 50;

    @TempDir
    Path root;

    private ManualShard shard;

    @BeforeEach
    void lead() throws Exception {
        TopicImage wide =
                new TopicImage(TOPIC, "t", 300, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST),
                        new MetadataRecord.TopicCreated(wide)));
        shard = new ManualShard(root, 1, new WithoutMoves(image, new MoveWork(), null));
        shard.assign(ManualShard.assignment(1, 2, 1));
    }

    @AfterEach
    void close() throws IOException {
        shard.close();
    }

    @Test
    void copyKeepsItsOffsetsAndItsPositionSurvivesARestart() throws IOException {
        PartitionCopy copy = apply(copy(0, 0, sequenced(400, 0, 5), sequenced(420, 5, 2))
                .logStart(402)
                .syncedAt(7_500));

        assertThat(copy.position().logStartOffset()).isEqualTo(402);
        assertThat(copy.position().endOffset()).isEqualTo(422);
        assertThat(copy.position().copy().sourceEpoch()).isEqualTo(SOURCE_EPOCH);
        assertThat(copy.position().copy().syncedMs()).isEqualTo(7_000);
        assertThat(shard.log().view(row(0)).leaderEpochAt(421)).isEqualTo(2);

        shard.reopen();
        shard.assign(ManualShard.assignment(1, 3, 1));
        List<MirrorShardAccess.Result<CopyPosition>> results = new ArrayList<>();
        List<MirrorShardAccess.Partition> wanted =
                List.of(new MirrorShardAccess.Partition(TOPIC, 0), new MirrorShardAccess.Partition(TOPIC, 1));
        new PositionLookup(shard.host, wanted, results::add).start(2, shard.nowMs);
        new PositionLookup(shard.host, wanted, results::add).start(3, shard.nowMs);
        shard.settle();

        assertThat(results.get(0).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(results.get(1).values()).containsExactly(copy.position(), CopyPosition.EMPTY);
        assertThat(shard.log().partitions().cachedRows()).isZero();
    }

    @Test
    void deletionIsMarkedToTheRecordAndLaterCopiesKeepTheirOrder() {
        apply(copy(0, 0, sequenced(0, 0, 5)));
        long end = shard.log().entries().offsets().of(shard.log().nextLsn());

        PartitionCopy last = apply(copy(0, 5, sequenced(5, 5, 1)).logStart(3), copy(0, 6, sequenced(6, 6, 1)));

        assertThat(last.position().logStartOffset()).isEqualTo(3);
        assertThat(last.position().endOffset()).isEqualTo(7);
        assertThat(shard.expiryMark(ExpiryKeys.ofTopic(TOPIC))).isEqualTo(end - 2);
    }

    @Test
    void copyMarksTheLogEndIfItsLookupTimesOut() {
        PartitionCopy copy = awaitingMark();
        long end = shard.log().entries().offsets().of(shard.log().nextLsn());

        shard.advance(LinkAppends.MAX_WAIT_MS);

        assertThat(copy.position().logStartOffset()).isEqualTo(3);
        assertThat(shard.expiryMark(ExpiryKeys.ofTopic(TOPIC))).isEqualTo(end);
        shard.settle();
        assertThat(shard.expiryMark(ExpiryKeys.ofTopic(TOPIC)))
                .as("the late lookup does not lower the mark")
                .isEqualTo(end);
    }

    @Test
    void copyThatWaitsForItsMarkFailsWithTheLeadership() {
        PartitionCopy copy = awaitingMark();
        shard.assign(ManualShard.assignment(2, 3, 1, 2));
        shard.settle();
        assertThat(copy.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(shard.expiryMark(ExpiryKeys.ofTopic(TOPIC))).isZero();
    }

    private PartitionCopy awaitingMark() {
        apply(copy(0, 0, sequenced(0, 0, 5)));
        PartitionCopy copy = copy(0, 5).logStart(3);
        shard.submit(new AppendTask(List.of(copy.asAppend()), true, () -> {}));
        shard.poll();
        assertThat(copy.position()).isNull();
        return copy;
    }

    @Test
    void copyCompletesOnlyOnceAFollowerHasIt() throws Exception {
        try (ManualShard follower = new ManualShard(root, 2)) {
            shard.assign(ManualShard.assignment(1, 3, 1, 2));
            follower.assign(ManualShard.assignment(1, 3, 1, 2));
            PartitionCopy copy = copy(0, 0, sequenced(400, 0, 5)).logStart(400).fault((byte) 4);
            boolean[] done = {false};
            shard.submit(new AppendTask(List.of(copy.asAppend()), true, () -> done[0] = true));
            shard.settle();
            assertThat(done[0]).isFalse();

            for (int i = 0; i < 2; i++) {
                var unused = follower.fetchFrom(shard);
                follower.settle();
            }

            assertThat(done[0]).isTrue();
            int row = follower.log().partitions().find(1, 2, 0);
            assertThat(follower.host.copies().position(row)).isEqualTo(copy.position());
            assertThat(follower.log().producers().find(row, PRODUCER)).isNegative();
        }
    }

    @Test
    void localProducerWithACopiedIdLosesNothing() {
        apply(copy(0, 0, sequenced(0, 0, 3)), copy(1, 0, sequenced(0, 0, 3)));

        assertThat(write(TestBatches.sequenced(0, 0, 3, 0)).baseOffset()).isEqualTo(3);
        assertThat(write(TestBatches.sequenced(1, 0, 1, 0)).baseOffset()).isEqualTo(3);
        write(TestBatches.sequenced(1, 1, 5, 0));
        assertThat(write(TestBatches.sequenced(1, 0, 3, 0)).error())
                .as("only a copy has these sequences")
                .isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
    }

    @Test
    void copyIsRejectedAfterAMissingAppendAFaultOrAnOwnBatch() {
        apply(copy(0, 0, sequenced(0, 0, 3)), copy(1, 0).fault((byte) 1));
        write(TestBatches.plain(2, 1, 0));

        assertThat(apply(copy(0, 5, sequenced(5, 5, 1))).rejection()).contains(CopyRejection.WRONG_OFFSET);
        assertThat(apply(copy(1, 0, sequenced(0, 0, 1))).rejection()).contains(CopyRejection.FAULTED);
        assertThat(apply(copy(2, 1, sequenced(1, 0, 1))).rejection()).contains(CopyRejection.HAS_OWN_BATCHES);
        assertThat(shard.log().partitions().nextOffset(row(0))).isEqualTo(3);
    }

    @Test
    void pipelinedCopiesOfAPartitionApplyInOrder() {
        PartitionCopy last = apply(
                copy(0, 0, sequenced(0, 0, 3)), copy(0, 3, sequenced(3, 3, 1)).skipTo(9));

        assertThat(last.rejection()).isEmpty();
        assertThat(last.position().endOffset()).isEqualTo(9);
    }

    @Test
    void logStartBeyondTheEndDropsOpenTransactions() {
        assertThat(apply(copy(0, 0, transactional(0))).position().openTransactions())
                .isEqualTo(1);

        CopyPosition after = apply(copy(0, 1).skipTo(100).logStart(100)).position();

        assertThat(after).isEqualTo(new CopyPosition(100, 100, 0, 100, after.copy()));
    }

    @Test
    void emptiedMarkerOfAnOpenTransactionIsRejected() {
        apply(copy(0, 0, transactional(0)));
        ByteBuffer marker = at(EndOfTransaction.of(PRODUCER, (short) 0, true, 0, 0), 5);
        BatchHeader.setCompression(marker, 0, 0, BatchHeader.SIZE);
        BatchHeader.setRecords(marker, 0, 0, -1, 0, 0);

        assertThat(apply(copy(0, 1, marker.limit(BatchHeader.SIZE))).rejection())
                .contains(CopyRejection.MARKER_REMOVED);
    }

    @Test
    void onlyAPromotionOrAnOwnBatchEndsACopiedTransaction() {
        apply(copy(0, 0, transactional(4)));
        TransactionEnd commit = new TransactionEnd(PRODUCER, (short) 0, true, TransactionEnd.ANY_STAMP);
        List<Errors> ends = new ArrayList<>();
        shard.host.transactions().end(2, commit, topic -> Durability.replicated(1), shard.nowMs, ends::add);
        shard.settle();
        assertThat(ends).containsExactly(Errors.NONE);

        List<MirrorShardAccess.Transaction> aborted = new ArrayList<>();
        shard.host.copies().abortTransactions(2, TOPIC::equals, shard.nowMs, result -> aborted.addAll(result.values()));
        shard.settle();
        apply(copy(1, 0, transactional(4)));

        assertThat(aborted).containsExactly(new MirrorShardAccess.Transaction(TOPIC, 0, PRODUCER, 4));
        assertThat(write(TestBatches.sequenced(1, 0, 1, 0)).baseOffset()).isEqualTo(6);
        assertThat(shard.log().transactions().aborted(row(0)).contains(PRODUCER, 4))
                .isTrue();
        assertThat(shard.log().transactions().aborted(row(1)).contains(PRODUCER, 4))
                .isTrue();
    }

    @Test
    void validationKeepsTheBatchesBeforeADefect() {
        ByteBuffer corrupt = sequenced(5, 0, 1);
        corrupt.put(corrupt.limit() - 1, (byte) 9);
        ByteBuffer partial = sequenced(5, 0, 1).limit(30);
        ByteBuffer old = sequenced(5, 0, 1).put(16, (byte) 1);

        for (ByteBuffer last : List.of(corrupt, partial, old, sequenced(4, 0, 2))) {
            CopiedBatches batches = CopiedBatches.of(concat(sequenced(0, 0, 2), sequenced(2, 0, 3), last), 2);
            assertThat(batches.count()).isEqualTo(1);
            assertThat(batches.endOffset()).isEqualTo(5);
        }
        assertThat(CopiedBatches.of(corrupt, 0).defect()).contains(CopiedBatches.Defect.CORRUPT);
        assertThat(CopiedBatches.of(partial, 0).defect()).isEmpty();
        assertThat(CopiedBatches.of(old, 0).defect()).contains(CopiedBatches.Defect.OLD_FORMAT);
        assertThat(CopiedBatches.of(sequenced(4, 0, 2), 5).defect()).contains(CopiedBatches.Defect.OVERLAP);
    }

    private int row(int partition) {
        return shard.log().partitions().find(1, 2, partition);
    }

    /** Appends copies in one poll, and returns the last. */
    private PartitionCopy apply(PartitionCopy... copies) {
        for (PartitionCopy copy : copies) {
            shard.submit(new AppendTask(List.of(copy.asAppend()), true, () -> {}));
        }
        shard.settle();
        assertThat(copies).extracting(PartitionCopy::error).containsOnly(Errors.NONE);
        return copies[copies.length - 1];
    }

    private PartitionAppend write(PartitionAppend append) {
        var unused = shard.append(append);
        shard.settle();
        return append;
    }

    private static PartitionCopy copy(int partition, long fromOffset, ByteBuffer... batches) {
        return new PartitionCopy(
                TOPIC, partition, CopiedBatches.of(concat(batches), fromOffset), Durability.replicated(1));
    }

    private static ByteBuffer concat(ByteBuffer... batches) {
        ByteBuffer all = ByteBuffer.allocate(
                Arrays.stream(batches).mapToInt(ByteBuffer::remaining).sum());
        Arrays.stream(batches).forEach(batch -> all.put(batch.duplicate()));
        return all.flip();
    }

    private static ByteBuffer sequenced(long offset, int sequence, int records) {
        return at(TestBatches.sequenced(0, sequence, records, 0).batch(), offset);
    }

    private static ByteBuffer transactional(long offset) {
        return at(TestBatches.transactional(0, 0, 0, 1, 0).batch(), offset);
    }

    private static ByteBuffer at(ByteBuffer batch, long offset) {
        BatchHeader.setBaseOffset(batch, 0, offset);
        BatchHeader.setLeaderEpoch(batch, 0, SOURCE_EPOCH);
        return batch;
    }
}
