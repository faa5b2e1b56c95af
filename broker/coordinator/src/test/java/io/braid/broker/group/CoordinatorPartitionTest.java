package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorEvents;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPartition;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.coordinator.Workers;
import io.braid.broker.group.decision.CommitOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.LegacyLayout;
import io.braid.broker.group.decision.RecordCodec;
import io.braid.broker.group.record.GroupRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the partition runtime on an in-memory log whose tasks the test runs manually. */
class CoordinatorPartitionTest {
    private final CoreDriver world = CoreDriver.withoutDelay();
    private final MemoryLog log = new MemoryLog();
    private final List<RuntimeException> failures = new ArrayList<>();
    private CoordinatorMemory memory = CoordinatorMemory.unlimited();
    private final CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> shard = shard();

    @BeforeEach
    void topic() {
        world.createTopic("t", 10);
    }

    @Test
    void requestsGetRetriableErrorWhileLoading() {
        shard.start();
        Sent<OffsetCommitResponseData> early = commit("g", 1);
        log.turn();
        assertThat(early.error).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(commitNow("g", 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void concurrentRequestsShareBatchAndCompleteOnCommit() {
        load();
        log.holdsBack = true;
        List<Sent<OffsetCommitResponseData>> sent = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            sent.add(commit("g" + i, i));
        }
        Sent<OffsetFetchResponseGroup> read = fetch("g1");
        log.turn();
        assertThat(log.batches).hasSize(1);
        assertThat(sent).noneMatch(Sent::isDone);
        assertThat(read.isDone()).as("a read of uncommitted state").isFalse();
        log.release();
        assertThat(sent).allMatch(one -> one.response != null);
        assertThat(read.response.topics()).hasSize(1);
    }

    @Test
    void onlySmallCommitsToASmallStateMayRunInline() {
        load();
        commitNow("g", 1);
        log.offeredInline = 0;

        assertThat(commitNow("g", 2)).isEqualTo(Errors.NONE);
        assertThat(log.offeredInline).isEqualTo(1);

        fetch("g");
        commitNow("g".repeat(10_000), 1);
        assertThat(log.offeredInline).as("after a fetch and a large commit").isEqualTo(1);

        for (int i = 0; i < 5_000; i++) {
            commitNow("g" + i, 1);
        }
        log.offeredInline = 0;
        assertThat(commitNow("g", 3)).isEqualTo(Errors.NONE);
        assertThat(log.offeredInline).as("with a large state").isZero();
    }

    @Test
    void failedAppendDiscardsStateAndReloadsFromLog() {
        load();
        commitNow("kept", 7);
        log.failsWith = Errors.NOT_ENOUGH_REPLICAS;
        Sent<OffsetCommitResponseData> lost = commit("lost", 8);
        log.turn();
        assertThat(lost.error).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        log.failsWith = Errors.NONE;
        log.nowMs += 1000;
        shard.poll(log.nowMs);
        log.turn();
        assertThat(offsets("kept")).isEqualTo(1);
        assertThat(offsets("lost")).isZero();
    }

    @Test
    void waitingRequestsFailWhenLeadershipIsLost() {
        load();
        log.holdsBack = true;
        Sent<OffsetCommitResponseData> waiting = commit("g", 1);
        log.turn();
        shard.close();
        log.turn();
        assertThat(waiting.error).isEqualTo(Errors.NOT_COORDINATOR);
        Sent<OffsetCommitResponseData> late = commit("g", 1);
        log.turn();
        assertThat(late.error).isEqualTo(Errors.NOT_COORDINATOR);
    }

    /** The partition's shard was moved to other brokers. */
    @Test
    void waitingRequestsFailWhenPartitionLeavesBroker() {
        load();
        log.holdsBack = true;
        Sent<OffsetCommitResponseData> waiting = commit("g", 1);
        log.turn();
        log.gone = true;
        shard.close();
        log.turn();
        assertThat(waiting.error).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void appendMayFailDuringItsRequestOnceThePartitionHasLeft() {
        load();
        Sent<OffsetCommitResponseData> queued = commit("g", 1);
        log.gone = true;
        log.turn();
        assertThat(queued.error).isEqualTo(Errors.NOT_COORDINATOR);
        assertThat(failures).isEmpty();
    }

    @Test
    void logSizeIsBoundedByMultipleOfState() {
        load();
        for (int i = 0; i < 60_000; i++) {
            commit("g" + i % 7, i);
            if (i % 50 == 0) {
                log.turn();
            }
        }
        log.turn();
        assertThat(log.nextOffset - log.startOffset).isLessThan(11_000);
        assertThat(log.startOffset).isGreaterThan(40_000);
        shard.close();
        log.turn();
        CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> next = shard();
        next.start();
        log.turn();
        Sent<OffsetFetchResponseGroup> read = new Sent<>();
        next.submit(new FetchOffsets(
                new OffsetFetchRequestGroup().setGroupId("g1").setTopics(null),
                CoreDriver.from(8),
                t -> true,
                false,
                read));
        log.turn();
        assertThat(read.response.topics().get(0).partitions()).isNotEmpty();
        assertThat(read.response.topics().get(0).partitions())
                .allSatisfy(p -> assertThat(p.committedOffset()).isGreaterThan(59_000));
    }

    @Test
    void recordsInOldLayoutAreRewrittenOnLoad() {
        Uuid topic = world.image().topic("t").orElseThrow().id();
        HexFormat hex = HexFormat.of();
        byte[] key = hex.parseHex("00000167" + hex.toHexDigits(topic.getMostSignificantBits())
                + hex.toHexDigits(topic.getLeastSignificantBits()) + "03");
        byte[] offset42 = hex.parseHex("00540100" + "80a0abfef962" + "0100");
        log.append(
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(key, offset42))
                        .buffer(),
                (error, base, next) -> {});

        CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> loaded = shard(world);
        loaded.start();
        log.turn();
        Sent<OffsetFetchResponseGroup> read = fetch(loaded, "g");
        log.turn();

        assertThat(log.keys()).isNotEmpty().noneMatch(LegacyLayout::matches);
        assertThat(read.response.topics().get(0).partitions().get(0).committedOffset())
                .isEqualTo(42);
    }

    @Test
    void invalidRecordStopsLoad() {
        log.batches.add(new MemoryLog.Stored(0, ByteBuffer.wrap(new byte[100])));
        log.nextOffset = 1;
        shard.start();
        log.turn();
        Sent<OffsetCommitResponseData> sent = commit("g", 1);
        log.turn();
        assertThat(sent.error).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void stateBeyondTheCeilingStaysOnDiskAndLoadsWhenThereIsRoom() {
        load();
        for (int i = 0; i < 100; i++) {
            commitNow("g" + i, 1);
        }
        long size = memory.usedBytes();
        shard.close();
        log.turn();
        assertThat(memory.usedBytes()).isZero();
        memory = new CoordinatorMemory(size / 4, 2 * size, false);
        MemoryAccount otherPartition = memory.open();
        otherPartition.add("other", size + size / 2);
        CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> next = shard();
        next.start();
        log.turn();
        pass(next, 60_000);

        Sent<OffsetCommitResponseData> rejected = commitTo(next, "g1", 1);
        log.turn();
        assertThat(rejected.error).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(memory.unloadedPartitions()).isEqualTo(1);
        assertThat(memory.usedBytes()).isEqualTo(otherPartition.bytes());

        List<Errors> listings = new ArrayList<>();
        next.inspect(false, core -> listings.add(Errors.NONE), listings::add);
        next.inspect(true, core -> listings.add(Errors.NONE), listings::add);
        log.turn();
        assertThat(listings).containsExactly(Errors.COORDINATOR_NOT_AVAILABLE, Errors.NOT_COORDINATOR);

        otherPartition.add("other", -otherPartition.bytes());
        pass(next, 1000);
        Sent<OffsetFetchResponseGroup> read = fetch(next, "g99");
        log.turn();
        assertThat(read.response.topics()).hasSize(1);
        assertThat(memory.unloadedPartitions()).isZero();
        assertThat(memory.usedBytes()).isEqualTo(size);
    }

    @Test
    void failedAppendReleasesMemoryOfDiscardedState() {
        load();
        commitNow("kept", 7);
        long size = memory.usedBytes();
        log.failsWith = Errors.NOT_ENOUGH_REPLICAS;
        commit("lost", 8);
        log.turn();
        assertThat(memory.usedBytes()).isZero();
        pass(shard, 1000);
        assertThat(memory.usedBytes()).isEqualTo(size);
    }

    /** Otherwise a load would replay the deleted groups, and exceed the ceiling before it reaches their tombstones. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void logIsTruncatedAfterMostStateIsDeleted(int kept) {
        load();
        String name = "g".repeat(30_000);
        for (int i = 0; i < 20; i++) {
            commitNow(name + i, 1);
        }
        for (int i = kept; i < 20; i++) {
            shard.submit(new DeleteGroup(name + i, new Sent<>()));
        }
        log.turn();
        assertThat(log.nextOffset - log.startOffset).isEqualTo(kept);
    }

    @Test
    void partitionLargerThanBudgetIsNotRewrittenUntilItShrinks() {
        load();
        commitNow("a", 1);
        commitNow("b", 1);
        memory = new CoordinatorMemory(memory.usedBytes() - 1, 1 << 20, false);
        CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> next = shard();
        next.start();
        log.turn();
        next.rewriteLog();
        log.turn();
        assertThat(log.nextOffset).isEqualTo(2);

        next.submit(new DeleteGroup("a", new Sent<>()));
        log.turn();
        assertThat(log.startOffset).isEqualTo(3);
    }

    @Test
    void largeCommitsAreRetriedWhileTooManyRecordsWaitForTheirCommit() {
        memory = new CoordinatorMemory(1 << 20, 1 << 20, false);
        CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> small = shard();
        small.start();
        log.turn();
        log.holdsBack = true;
        OffsetCommitRequestData large = new OffsetCommitRequestData()
                .setGroupId("g")
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(Collections.nCopies(8000, new OffsetCommitRequestPartition()))));
        List<Sent<OffsetCommitResponseData>> sent = List.of(new Sent<>(), new Sent<>(), new Sent<>());
        small.submit(new CommitOffsets(large, CoreDriver.from(9), world.config, topic -> true, sent.get(0)));
        small.submit(new CommitOffsets(large, CoreDriver.from(9), world.config, topic -> true, sent.get(1)));
        log.turn();
        log.release();
        small.submit(new CommitOffsets(large, CoreDriver.from(9), world.config, topic -> true, sent.get(2)));
        log.turn();

        assertThat(sent)
                .extracting(one -> Errors.forCode(
                        one.response.topics().get(0).partitions().get(7999).errorCode()))
                .containsExactly(Errors.NONE, Errors.COORDINATOR_LOAD_IN_PROGRESS, Errors.NONE);
    }

    @Test
    void loadStartsOnceAnOfflineShardIsOpen() {
        log.gone = true;
        shard.start();
        pass(shard, 10);

        log.gone = false;
        pass(shard, 10);

        assertThat(commitNow("g", 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void loadOutlastsTheReopeningOfItsShard() {
        shard.start();
        log.gone = true;
        log.turn();

        log.gone = false;
        pass(shard, 1000);

        assertThat(commitNow("g", 1)).isEqualTo(Errors.NONE);
    }

    // ---- helpers

    private void pass(CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> partition, long ms) {
        log.nowMs += ms;
        partition.poll(log.nowMs);
        log.turn();
    }

    private CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> shard() {
        return shard(world);
    }

    private CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> shard(CoreDriver in) {
        return new CoordinatorPartition<>(
                "__consumer_offsets",
                0,
                log,
                memory,
                account -> new GroupCore(
                        CoreDriver.PROTOCOLS, in.config, Uuid::randomUuid, account, TestGroups.heapOnly(), count -> {}),
                new RecordCodec(CoreDriver.PROTOCOLS, in::image),
                in::image,
                Workers.of(Runnable::run),
                new CoordinatorEvents() {
                    @Override
                    public void loaded(long records, long millis) {}

                    @Override
                    public void failed(RuntimeException reason) {
                        failures.add(reason);
                    }
                });
    }

    private void load() {
        shard.start();
        log.turn();
    }

    private Sent<OffsetCommitResponseData> commit(String group, long offset) {
        return commitTo(shard, group, offset);
    }

    private Sent<OffsetCommitResponseData> commitTo(
            CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> to, String group, long offset) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex((int) (offset % 10))
                                .setCommittedOffset(offset)))));
        Sent<OffsetCommitResponseData> sent = new Sent<>();
        to.submit(new CommitOffsets(request, CoreDriver.from(9), world.config, topic -> true, sent));
        return sent;
    }

    private Errors commitNow(String group, long offset) {
        Sent<OffsetCommitResponseData> sent = commit(group, offset);
        log.turn();
        return Errors.forCode(sent.response.topics().get(0).partitions().get(0).errorCode());
    }

    private Sent<OffsetFetchResponseGroup> fetch(String group) {
        return fetch(shard, group);
    }

    private static Sent<OffsetFetchResponseGroup> fetch(
            CoordinatorPartition<GroupCore, GroupRecord, GroupRequest> from, String group) {
        Sent<OffsetFetchResponseGroup> sent = new Sent<>();
        from.submit(new FetchOffsets(
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null),
                CoreDriver.from(8),
                topic -> true,
                false,
                sent));
        return sent;
    }

    private int offsets(String group) {
        Sent<OffsetFetchResponseGroup> sent = fetch(group);
        log.turn();
        return sent.response.topics().size();
    }
}
