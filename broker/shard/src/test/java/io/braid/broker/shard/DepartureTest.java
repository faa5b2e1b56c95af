package io.braid.broker.shard;

import static io.braid.broker.shard.replica.TestBatches.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.move.CarriedState;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.move.MoveWork;
import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MoveStep;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.config.TopicScope;
import io.braid.image.placement.Location;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.log.config.Durability;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the source of a move on a real log, step by step. The test plays the target and the controller. */
class DepartureTest {
    private final Surroundings surroundings = new Surroundings();
    private ManualShard source;
    private ManualShard follower;
    private long copiedEnd;

    private static final class Surroundings implements MoveEnvironment, CarriedState {
        final MoveWork work = new MoveWork();
        final List<MoveStep.Action> steps = new ArrayList<>();
        ClusterImage image = ClusterImage.EMPTY;
        MoveRequest.Chunk chunk;
        CompletableFuture<MoveResponse> response;
        boolean throttled;
        boolean suspended;
        long markedLsn;

        @Override
        public CompletableFuture<Void> markArrival(int shardId, int leaderEpoch, long lsn) {
            markedLsn = lsn;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public MoveWork work() {
            return work;
        }

        @Override
        public CarriedState carried() {
            return this;
        }

        @Override
        public CompletableFuture<?> submit(MoveStep step) {
            steps.add(step.action());
            return new CompletableFuture<>();
        }

        @Override
        public CompletableFuture<MoveResponse> send(MoveRequest request) {
            chunk = request.chunk().orElse(null);
            response = new CompletableFuture<>();
            return response;
        }

        @Override
        public Durability durability(Uuid topicId) {
            return Durability.replicated(1);
        }

        @Override
        public Optional<MoveEnvironment.Allowance> reserve(Uuid topicId, int partition, boolean urgent) {
            return throttled ? Optional.empty() : Optional.of(new MoveEnvironment.Allowance(1, bytes -> {}));
        }

        @Override
        public CompletableFuture<byte[]> suspend(Uuid topicId, Location copy) {
            suspended = true;
            return CompletableFuture.completedFuture(new byte[0]);
        }

        @Override
        public void resume(Uuid topicId, Location copy) {
            suspended = false;
        }

        @Override
        public CompletableFuture<Void> replace(Uuid topicId, Location copy, byte[] state) {
            return CompletableFuture.completedFuture(null);
        }
    }

    /** Writes three batches of one record, and lets the source send the first. */
    @BeforeEach
    void beginMove(@TempDir Path data) throws Exception {
        source = new ManualShard(data, 1, surroundings);
        follower = new ManualShard(data, 2);
        source.assign(ManualShard.assignment(1, 0, 1, 2));
        follower.assign(ManualShard.assignment(1, 0, 1, 2));
        for (int i = 0; i < 3; i++) {
            write();
        }
        replicate();
        Relocation moving = Relocation.at(0, 0).movingTo(1, false).begun(PartitionKey.FIRST_MOVED, 0);
        apply(
                new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, false),
                shard(0, 0),
                shard(1, 0),
                new MetadataRecord.TopicCreated(new TopicImage(
                        TOPIC, "t", 1, false, Placements.of(new Placement(0, 0, 0, 1, 2)), Configs.EMPTY)),
                new MetadataRecord.RelocationsChanged(TOPIC, List.of(moving), PartitionKey.FIRST_MOVED + 1));
    }

    @AfterEach
    void close() throws IOException {
        source.close();
        follower.close();
    }

    @Test
    void deletionThatOutrunsTheCopyBeginsANewOneInsteadOfSkippingRecords() {
        source.host.deletions().moveLogStart(TOPIC, 0, 2, source.nowMs, (error, offset) -> {});
        acknowledge(1);
        replicate();

        assertThat(surroundings.chunk.endOffset()).isEqualTo(1);
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Begin.class);
    }

    @Test
    void slowHandoverResumesWritesAndIsWithdrawnDespiteAThrottle() {
        acknowledge(4);
        PartitionAppend held = write();
        assertThat(surroundings.chunk.handover()).isPresent();
        assertThat(held.baseOffset()).isEqualTo(-1);

        surroundings.throttled = true;
        pass(1_000);

        assertThat(held.baseOffset()).isEqualTo(3);
        assertThat(surroundings.chunk.handover()).isEmpty();
    }

    @Test
    void partitionStaysClosedAcrossARebuildUntilTheSwitchIsVoid() throws IOException {
        acknowledge(5);
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Switch.class);
        pass(60_000);
        assertThat(write().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        ShardHost previous = source.reopen();
        source.host.assignAfter(Optional.of(previous), ManualShard.assignment(1, 0, 1, 2), source.nowMs);
        assertThat(write().error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        apply(shard(1, 1));
        assertThat(write().baseOffset()).isEqualTo(3);
    }

    @Test
    void copyIsFsyncedBeforeWritesPause() {
        acknowledge(3);
        assertThat(surroundings.chunk.flush()).isTrue();
        assertThat(write().baseOffset()).isEqualTo(3);
        replicate();

        acknowledge(1);
        assertThat(surroundings.suspended).isFalse();
        acknowledge(2);
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Switch.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void targetFsyncsOnRequestAndForQueueState(boolean queues) throws IOException {
        int copy = PartitionKey.FIRST_MOVED + 1;
        relocate(Relocation.at(0, 1).movingTo(0, false).begun(copy, 0));
        var handover = Optional.of(new MoveRequest.Handover(List.of(), new byte[1], List.of()))
                .filter(any -> queues);
        var chunk = new MoveRequest.Chunk(1, 0, 1, 0, 0, 0, surroundings.chunk.batches(), !queues, handover);
        List<MoveResponse> responses = new ArrayList<>();
        source.host
                .moves()
                .handle(
                        new MoveRequest(TOPIC, new Location(0, copy), Optional.of(chunk)),
                        responses::add,
                        source.nowMs);
        source.settle();
        replicate();
        assertThat(responses).isEmpty();
        assertThat(source.flusher.queueDepth()).isEqualTo(1);

        source.fsync();
        assertThat(responses).extracting(MoveResponse::endOffset).containsExactly(1L);
    }

    @Test
    void targetMarksTheLastBatchesWithoutDelayingTheHandover() throws IOException {
        int copy = PartitionKey.FIRST_MOVED + 1;
        relocate(Relocation.at(0, 1).movingTo(0, false).begun(copy, 0));
        var handover = Optional.of(new MoveRequest.Handover(List.of(), new byte[0], List.of()));
        var chunk = new MoveRequest.Chunk(1, 0, 1, 0, 0, 0, surroundings.chunk.batches(), false, handover);
        List<MoveResponse> responses = new ArrayList<>();
        source.host
                .moves()
                .handle(
                        new MoveRequest(TOPIC, new Location(0, copy), Optional.of(chunk)),
                        responses::add,
                        source.nowMs);
        source.settle();
        replicate();
        assertThat(responses).extracting(MoveResponse::endOffset).containsExactly(1L);
        assertThat(surroundings.markedLsn).isZero();

        source.fsync();
        assertThat(surroundings.markedLsn).isEqualTo(source.host.log().nextLsn());
    }

    @Test
    void leftoverIsReleasedOnlyAfterItsDeletionIsFsynced() throws IOException {
        relocate(surroundings
                .image
                .topic(TOPIC)
                .orElseThrow()
                .relocation(0)
                .switched(0, 3)
                .withoutViews());
        replicate();
        assertThat(surroundings.steps).isEmpty();

        source.fsync();
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Release.class);
    }

    @Test
    void leftoverMarksTheRecordsThatItsHomeHasDeleted() {
        TopicImage topic = surroundings.image.topic(TOPIC).orElseThrow();
        apply(
                new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST),
                new MetadataRecord.TopicCreated(new TopicImage(
                        new Uuid(3, 3),
                        "view",
                        1,
                        false,
                        Placements.of(new Placement(0, 0, 0, 1, 2)),
                        Configs.of(Map.of(TopicImage.VIEW_OF, "t")))));
        long second = source.log().entries().offsets().of(source.log().nextLsn() - 2);
        relocate(topic.relocation(0).switched(0, 3));
        pass(60_000);

        surroundings.response.complete(new MoveResponse(2, 3, 0));
        source.settle();
        replicate();

        assertThat(follower.expiryMark(ExpiryKeys.ofView("t"))).isEqualTo(second + 1);
        assertThat(follower.log()
                        .partitions()
                        .logStartOffset(follower.log().partitions().find(1, 2, 0)))
                .isEqualTo(2);
    }

    @Test
    void formerLeaderResumesQueuesBeforeItsShardCanBeDropped() {
        acknowledge(4);
        assertThat(surroundings.suspended).isTrue();

        source.host.assign(ManualShard.assignment(2, 1, 2), source.nowMs);
        assertThat(surroundings.suspended).isFalse();
    }

    @Test
    void moveYieldsToFailingBackupsButIsNotStarved() {
        for (int second = 0; second < 5; second++) {
            source.host.moves().yieldToBackup(source.nowMs);
            acknowledge(5);
            assertThat(surroundings.steps).isEmpty();
            pass(1_000);
        }
        source.host.moves().yieldToBackup(source.nowMs);
        acknowledge(4);
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Switch.class);
    }

    /** The erased batch is copied before the pause, or in the chunk that would carry the handover. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moveWaitsForAnOpenTransactionWithAnErasedBatch(boolean inLastChunk) {
        acknowledge(inLastChunk ? 3 : 0);
        byte[] key = {1};
        var batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, TestBatches.PRODUCER, (short) 0, 0, new SimpleRecord(key, key));
        var joined = source.host.moves().join(new MoveRequest.Writer("writer", TestBatches.PRODUCER, (short) 0));
        var appended = source.append(new PartitionAppend(TOPIC, 0, batch.buffer(), Durability.NONE, -1));
        source.settle();
        assertThat(List.of(joined, appended)).noneMatch(CompletableFuture::isCompletedExceptionally);
        erase(key, 4);
        acknowledge(inLastChunk ? 1 : 0);
        replicate();

        for (int i = 0; i < 20; i++) {
            acknowledge(1);
            pass(100);
        }
        assertThat(copiedEnd).isEqualTo(4);
        assertThat(surroundings.steps).isEmpty();
        assertThat(surroundings.suspended).isFalse();

        var commit = new TransactionEnd(TestBatches.PRODUCER, (short) 0, true, TransactionEnd.ANY_STAMP);
        source.host.transactions().end(0, commit, topic -> Durability.replicated(1), source.nowMs, error -> {});
        source.settle();
        replicate();
        for (int i = 0; i < 10; i++) {
            pass(500);
            acknowledge(5);
        }
        assertThat(copiedEnd).isEqualTo(5);
        assertThat(surroundings.steps).singleElement().isInstanceOf(MoveStep.Switch.class);
    }

    private void erase(byte[] key, long endOffset) {
        source.erasures.follow(surroundings::image);
        var target =
                new ErasureTarget(ErasureTarget.Kind.KEYS, "t", TOPIC, List.of(new ErasureTarget.End(0, endOffset)));
        apply(new MetadataRecord.ErasureChanged(new Erasure(
                new Erasure.Request(1, TopicScope.topic("t"), 1, "", source.nowMs, Long.MAX_VALUE / 2),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                1,
                ErasedKeys.of(Uuid.ONE_UUID, List.of(key)),
                List.of(target),
                List.of())));
    }

    private void relocate(Relocation next) {
        apply(new MetadataRecord.RelocationsChanged(TOPIC, List.of(next), PartitionKey.FIRST_MOVED + 2));
    }

    private static MetadataRecord shard(int id, int epoch) {
        return new MetadataRecord.ShardChanged(new ShardImage(id, List.of(1), List.of(1), 1, epoch, epoch, 1));
    }

    private void apply(MetadataRecord... records) {
        surroundings.image = surroundings.image.apply(surroundings.image.version() + 1, List.of(records));
        surroundings.work.apply(surroundings.image);
        pass(200);
    }

    private void pass(long ms) {
        source.advance(ms);
        source.settle();
    }

    private PartitionAppend write() {
        PartitionAppend append = TestBatches.plain(0, 1, 0);
        var unused = source.append(append);
        source.settle();
        return append;
    }

    private void replicate() {
        for (int i = 0; i < 2; i++) {
            var unused = follower.fetchFrom(source);
            follower.settle();
        }
        source.settle();
    }

    private void acknowledge(int chunks) {
        for (int i = 0; i < chunks; i++) {
            MoveRequest.Chunk chunk = surroundings.chunk;
            copiedEnd = Math.max(copiedEnd, chunk.endOffset());
            surroundings.response.complete(
                    new MoveResponse(0, copiedEnd, chunk.handover().isPresent() ? 0 : MoveResponse.NOT_READY));
            source.settle();
        }
    }
}
