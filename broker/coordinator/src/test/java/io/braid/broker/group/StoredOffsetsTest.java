package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.decision.CommitOffsets;
import io.braid.broker.group.decision.CommitOffsetsInTransaction;
import io.braid.broker.group.decision.CompletePendingOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.decision.DescribeGroupPartitions;
import io.braid.broker.group.decision.ReadOffsetRange;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.store.CheckpointSchedule;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.broker.group.store.OffsetFileLease;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.group.store.OffsetStorage.Limits;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.Command;
import io.braid.image.TopicImage;
import io.braid.log.state.CorruptStateException;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateValue;
import io.braid.protocol.page.PartitionCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests committed offsets that are stored in runs, through the partition runtime. */
@Tag("integration")
class StoredOffsetsTest {
    private static final long CHECK_MS = 60_000;
    private static final long RETENTION_MS = 3 * CHECK_MS;
    private static final GroupConfig CONFIG = new GroupConfig(6000, 1_800_000, 0, 100, RETENTION_MS, CHECK_MS, 4096);
    private static final int WIDE = 30_000;
    private static final int REQUEST = 5000;
    private static final long BUDGET = 2 << 20;
    private static final Limits LIMITS =
            new Limits(Long.MAX_VALUE, OffsetStorage.HEAP_OFFSETS, OffsetStorage.HEAP_TOPICS, REQUEST);

    private CoreDriver world = new CoreDriver(CONFIG);
    private long stamp;

    // ---- large commits

    @Test
    void largeCommitYieldsToOtherGroupsButIsNeverOvertaken() {
        world.createTopic("t", WIDE);
        OffsetsPartition partition = new OffsetsPartition(world, BUDGET, LIMITS);
        Sent<OffsetCommitResponseData> large = new Sent<>();
        partition.runtime.submit(commit("g", 0, REQUEST, 1).apply(large));
        partition.runtime.submit(commit("g", REQUEST - 1, 1, 2).apply(new Sent<>()));
        Sent<OffsetCommitResponseData> other = new Sent<>();
        partition.runtime.submit(commit("other", 0, 1, 1).apply(other));
        while (!other.isDone()) {
            partition.log.tasks.remove().accept(partition.log.nowMs);
        }
        assertThat(partition.core.state().offsets("g").size()).isLessThan(REQUEST);

        partition.settle();
        assertThat(large.response.topics().get(0).partitions()).hasSize(REQUEST).allMatch(one -> one.errorCode() == 0);
        TopicImage topic = world.image().topic("t").orElseThrow();
        GroupPartitionsPage.Committed last = partition.<GroupPartitionsPage.Committed>call(
                        reply -> new ReadOffsetRange("g", topic, REQUEST - 2, WIDE, reply))
                .response;
        assertThat(last.offsets()).containsExactly(1, 2);
    }

    @Test
    void lostLeadershipFailsAnUnfinishedCommitAndThoseWaitingForIt() {
        world.createTopic("t", WIDE);
        OffsetsPartition partition = new OffsetsPartition(world, BUDGET, LIMITS);
        List<Sent<OffsetCommitResponseData>> commits = List.of(new Sent<>(), new Sent<>());
        commits.forEach(
                sent -> partition.runtime.submit(commit("g", 0, REQUEST, 1).apply(sent)));
        partition.stop();

        assertThat(commits).allMatch(sent -> sent.error == Errors.NOT_COORDINATOR);
    }

    // ---- comparison with offsets on the heap

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "3, 2", "4, 2", "5, 2", "6, 2", "7, 0", "8, 0", "9, 1", "10, 1", "11, 1", "12, 1"})
    void storedOffsetsBehaveLikeOffsetsOnTheHeap(long seed, int heapTopics) {
        Random random = new Random(seed);
        List.of("t0", "t1").forEach(topic -> world.createTopic(topic, 3 * OffsetPage.SLOTS));
        OffsetsPartition heap =
                new OffsetsPartition(world, 0, new Limits(0, Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE));
        OffsetsPartition stored =
                new OffsetsPartition(world, 0, new Limits(Long.MAX_VALUE, (int) seed % 3, heapTopics, 1));

        for (int step = 0; step < 1200; step++) {
            step(random, heap, stored);
            if (step % 7 == 0) {
                stored.follow();
            }
            stored.runOne(random.nextInt(4) == 0 ? stored.reads : stored.writes);
        }

        assertThat(stored.files.runs().reads()).isPositive();
        stored.settle();
        stored.stop();
        assertThat(stored.memory.usedBytes()).isZero();
        assertThat(stored.storage.diskBytes()).isZero();
        assertThat(stored.storage.budget().usedBytes())
                .as("a run is still open")
                .isZero();
    }

    private void step(Random random, OffsetsPartition heap, OffsetsPartition stored) {
        String group = "g" + random.nextInt(2);
        String topic = "t" + random.nextInt(2);
        int[] partitions = random.ints(1 + random.nextInt(4), 0, 9)
                .map(i -> i / 3 * OffsetPage.SLOTS + i % 3)
                .distinct()
                .toArray();
        long offset = random.nextInt(1_000_000);
        long producer = random.nextInt(3);
        var commit = commit(
                group,
                topic,
                partitions,
                offset,
                "é€".repeat(random.nextInt(3)),
                random.nextInt(8) == 0 ? CHECK_MS : -1);
        Consumer<Consumer<OffsetsPartition>> both =
                action -> List.of(heap, stored).forEach(action);
        int jumpMs = random.nextInt(2) * random.nextInt(20);
        both.accept(one -> one.log.nowMs += jumpMs);

        if (heap.core.state().offsets(group) == null
                && !stored.core.state().store().overflows().isEmpty()) {
            stored.settle(); // only a flush or a sweep finds that an overflow is empty
        }
        switch (random.nextInt(20)) {
            case 0, 1, 2, 3 -> same(heap, stored, commit);
            case 4, 5, 6 ->
                same(heap, stored, commitPending(group, topic, partitions, offset, producer, heap.log.nowMs));
            case 7, 8, 9 -> same(heap, stored, end(producer, random.nextInt(4) > 0));
            case 10 -> same(heap, stored, deleteOffsets(group, topic, partitions));
            case 11 -> {
                if (random.nextInt(3) == 0) {
                    same(heap, stored, (Reply<DeletableGroupResult> reply) -> new DeleteGroup(group, reply));
                } else if (random.nextInt(3) == 0) {
                    TopicImage deleted = deleteTopic(topic);
                    if (random.nextBoolean()) {
                        both.accept(one -> onDeleted(one, deleted));
                    }
                    world.createTopic(topic, 3 * OffsetPage.SLOTS);
                }
            }
            case 12 -> { // an expiry check, whose reads race with a commit and its flush
                both.accept(one -> one.advance(CHECK_MS));
                same(heap, stored, commit);
                stored.runAll(stored.writes);
                both.accept(OffsetsPartition::settle);
            }
            case 13 -> { // a failover to a node with another clock, possibly during a snapshot of the log
                int skewMs = random.nextInt(2001) - 1000;
                both.accept(one -> one.log.nowMs += skewMs);
                both.accept(skewMs % 2 == 0 ? OffsetsPartition::restart : OffsetsPartition::failOver);
            }
            case 14 -> {
                stored.runtime.rewriteLog();
                stored.log.turn();
                stored.poll();
            }
            case 15 -> both.accept(one -> failAppend(one, commit));
            case 16 -> assertThat(described(stored, group)).isEqualTo(described(heap, group));
            default -> { // a fetch is not affected by a later commit
                Sent<OffsetFetchResponseGroup> expected = heap.call(fetch(group));
                Sent<OffsetFetchResponseGroup> actual = stored.submit(fetch(group));
                same(heap, stored, commit);
                assertThat(stored.await(actual).response).isEqualTo(expected.response);
            }
        }
    }

    private static <R> void same(
            OffsetsPartition heap, OffsetsPartition stored, Function<Reply<R>, GroupRequest> request) {
        assertThat(stored.call(request).response).isNotNull().isEqualTo(heap.call(request).response);
    }

    private static <R> void failAppend(OffsetsPartition partition, Function<Reply<R>, GroupRequest> request) {
        partition.log.failsWith = Errors.NOT_ENOUGH_REPLICAS;
        assertThat(partition.submit(request).error).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        partition.log.failsWith = Errors.NONE;
        partition.log.nowMs += 1000;
        partition.awaitLoad();
    }

    private static List<String> described(OffsetsPartition partition, String group) {
        GroupPartitionsPage page = partition.call((Reply<GroupPartitionsPage> reply) ->
                        new DescribeGroupPartitions(group, PartitionCursor.START, 20_000, any -> true, reply))
                .response;
        return page == null
                ? List.of()
                : page.topics().stream()
                        .map(topic -> topic.topic().name()
                                + Arrays.toString(topic.partitions())
                                + Arrays.toString(topic.offsets()))
                        .toList();
    }

    // ---- costs

    @Test
    void manyOffsetsUseLittleHeapAndIdleOnesAreNotRead() {
        OffsetsPartition partition = filled(LIMITS);
        assertThat(partition.memory.usedBytes()).isLessThan(WIDE / 4);
        assertThat(partition.storage.budget().usedBytes()).isLessThan(BUDGET / 4);
        assertThat(partition.storage.diskBytes()).isLessThan(15L * WIDE);

        partition.advance(CHECK_MS);
        partition.settle();
        long reads = partition.files.runs().reads();
        long records = partition.log.nextOffset;
        partition.advance(CHECK_MS);
        partition.settle();
        assertThat(partition.files.runs().reads()).isEqualTo(reads);
        assertThat(partition.log.nextOffset).isEqualTo(records);

        assertThat(lastError(partition.submit(commit("g", 0, 100, 2)))).isEqualTo(Errors.NONE);
        assertThat(partition.reads).isEmpty();
        partition.advance(CHECK_MS);
        partition.settle();
        assertThat(offsets(partition)).isEqualTo(Map.of(2L, 100));
        assertThat(partition.storage.diskBytes()).isLessThan(2000);
        assertThat(partition.files.runIds()).hasSize(1);
    }

    @Test
    void restartReplaysOnlyTheRecordsAfterTheCheckpoint() {
        OffsetsPartition partition = filled(LIMITS);
        partition.submit(commit("g", 0, 10, 2));

        partition.restart();

        assertThat(partition.replayed).isEqualTo(10);
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE - 10, 2L, 10));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void idlePartitionWritesACheckpointAfterABurstButNotAfterATrickle(boolean burst) {
        OffsetsPartition partition = filled(LIMITS);
        int commits = burst ? (int) partition.core.checkpointInterval() / 2 : 10;
        partition.call(commit("g", 0, commits, 2));
        partition.advance(5_000);
        partition.settle();

        partition.restart();

        assertThat(partition.replayed).isEqualTo(burst ? 0 : commits);
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE - commits, 2L, commits));
    }

    @Test
    void commitsWaitWhileFlushingIsBehind() {
        world.createTopic("t", WIDE);
        OffsetsPartition partition = new OffsetsPartition(world, BUDGET, LIMITS);
        List<Errors> errors = new ArrayList<>();
        for (int from = 0; from < WIDE; from += REQUEST) {
            errors.add(lastError(partition.submit(commit("g", from, REQUEST, 1))));
        }

        assertThat(errors).startsWith(Errors.NONE).endsWith(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(lastError(partition.submit(commit("small", 0, 10, 1)))).isEqualTo(Errors.NONE);
        partition.settle();
        assertThat(lastError(partition.submit(commit("g", WIDE - 1, 1, 1)))).isEqualTo(Errors.NONE);
    }

    // ---- long tasks

    @Test
    void largeGroupIsDeletedInStepsWhileItsRequestsAreRetried() {
        OffsetsPartition partition = filled(LIMITS);

        Sent<DeletableGroupResult> deleted = partition.submit(reply -> new DeleteGroup("g", reply));

        assertThat(partition.log.nextOffset).isLessThan(2L * WIDE);
        assertThat(partition.submit(fetch("g")).error).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(partition.await(deleted).response.errorCode()).isZero();
        partition.settle();
        assertThat(partition.memory.usedBytes()).isZero();
        assertThat(partition.storage.diskBytes()).isLessThan(100);
        partition.restart();
        assertThat(offsets(partition)).isEmpty();
    }

    @Test
    void recreatedTopicKeepsItsOffsetsWhileTheOldOnesAreBeingRemoved() {
        OffsetsPartition partition = filled(LIMITS);
        onDeleted(partition, deleteTopic("t"));
        world.createTopic("t", WIDE);

        partition.submit(commit("g", WIDE - 100, 100, 2));
        partition.settle();

        assertThat(offsets(partition)).isEqualTo(Map.of(2L, 100));
        partition.files.deleteCheckpoint();
        partition.restart();
        assertThat(offsets(partition)).isEqualTo(Map.of(2L, 100));
    }

    @Test
    void snapshotOfTheLogIncludesStoredOffsetsAndCommitsDuringIt() {
        OffsetsPartition partition = filled(LIMITS);
        partition.runtime.rewriteLog();
        partition.log.turn();
        partition.poll();

        partition.submit(commit("g", 0, 10, 2));
        partition.runAll(partition.writes);
        assertThat(partition.log.startOffset).isZero();
        partition.settle();

        assertThat(partition.log.startOffset).isEqualTo(WIDE);
        partition.files.deleteCheckpoint();
        partition.restart();
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE - 10, 2L, 10));
    }

    // ---- followers

    @ParameterizedTest
    @ValueSource(ints = {0, OffsetStorage.HEAP_TOPICS})
    void firstLeadershipStartsFromTheFollowersCheckpointOfCommittedRecords(int heapTopics) {
        OffsetsPartition partition =
                filled(new Limits(Long.MAX_VALUE, OffsetStorage.HEAP_OFFSETS, heapTopics, REQUEST));
        partition.call(commitPending("g", "t", new int[] {WIDE - 1}, 3, 1, partition.log.nowMs));
        partition.log.holdsBack = true;
        partition.submit(commit("g", 0, 10, 2));
        long usedBytes = partition.memory.usedBytes();

        partition.follow();
        assertThat(partition.memory.usedBytes()).isEqualTo(usedBytes);
        partition.log.release();
        partition.failOver();

        assertThat(partition.replayed).isEqualTo(10);
        partition.call(end(1, true));
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE - 11, 2L, 10, 3L, 1));
    }

    @Test
    void leadershipDuringAPassKeepsItsProgressAndFencesItsWrites() {
        OffsetsPartition partition = filled(new Limits(Long.MAX_VALUE, 0, 1, 1000));
        MemoryOffsetFiles files = partition.followerFiles;

        assertThatThrownBy(() -> partition.follow(partition.memory, () -> {
                    if (partition.files != files && files.readCheckpoint().isPresent()) {
                        partition.failOver();
                        partition.settle();
                    }
                    return partition.log.replica();
                }))
                .rootCause()
                .hasMessageContaining("taken over");

        assertThat(partition.replayed).isBetween(1L, WIDE - 8000L);
        partition.restart();
        assertThat(partition.replayed).isZero();
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE));
    }

    @Test
    void revokedLeaseChangesNoFile() throws IOException {
        MemoryOffsetFiles files = filled(LIMITS).files;
        Set<Long> runs = files.runIds();
        byte[] checkpoint = files.readCheckpoint().orElseThrow();
        OffsetFileLease lease = new OffsetFileLease.Slot().acquire(files);

        assertThatThrownBy(() -> lease.create((id, out) -> {
                    lease.revoke();
                    out.write(new byte[1]);
                }))
                .isInstanceOf(IOException.class);
        assertThatThrownBy(() -> lease.writeCheckpoint(new byte[1])).isInstanceOf(IOException.class);
        lease.deleteCheckpoint();
        lease.deleteRuns(runs);
        lease.deleteRunsExcept(Set.of());

        assertThat(files.runIds()).isEqualTo(runs);
        assertThat(files.readCheckpoint()).containsSame(checkpoint);
    }

    @Test
    void uncleanElectionDuringAPassMixesNoHistories() {
        OffsetsPartition lost = filled(new Limits(Long.MAX_VALUE, 0, 1, 1000));
        OffsetsPartition elected = new OffsetsPartition(world, BUDGET, lost.storage.limits());
        fill(elected, WIDE, 2);

        assertThatThrownBy(() -> elected.follow(
                        elected.memory,
                        () -> (elected.followerFiles.readCheckpoint().isEmpty() ? lost : elected).log.replica()))
                .hasMessageContaining("no longer has the batch");
        elected.follow();
        elected.failOver();

        assertThat(elected.replayed).isZero();
        assertThat(offsets(elected)).isEqualTo(Map.of(2L, WIDE));
    }

    @Test
    void followerRebuildsCorruptFiles() {
        OffsetsPartition partition = filled(LIMITS);
        partition.follow();
        partition.followerFiles.readCheckpoint().orElseThrow()[10] ^= 1;
        partition.follow();
        partition.followerFiles.runIds().stream()
                .map(partition.followerFiles.runs()::bytes)
                .max(Comparator.comparingInt(run -> run.length))
                .orElseThrow()[10] ^= 1;
        fill(partition, WIDE, 2);

        assertThatThrownBy(partition::follow).hasRootCauseInstanceOf(CorruptStateException.class);
        partition.follow();
        partition.failOver();

        assertThat(partition.replayed).isZero();
        assertThat(offsets(partition)).isEqualTo(Map.of(2L, WIDE));
    }

    @Test
    void followerDeletesTheFilesOfADeletedGroup() {
        OffsetsPartition partition = filled(LIMITS);
        CheckpointSchedule schedule = new CheckpointSchedule(REQUEST, false);
        schedule.onPassed(partition.follow(), partition.log.replica());
        assertThat(schedule.isDue(partition.log.replica())).isFalse();
        partition.<DeletableGroupResult>call(reply -> new DeleteGroup("g", reply));
        partition.settle();

        assertThat(schedule.isDue(partition.log.replica())).isTrue();
        assertThat(partition.follow().checkpoint()).isEmpty();
        assertThat(partition.followerFiles.runIds()).isEmpty();
    }

    @Test
    void followerStopsAtTheMemoryBudget() {
        OffsetsPartition partition = filled(LIMITS);
        CoordinatorMemory small = new CoordinatorMemory(2000, 1 << 20, false);

        assertThat(partition.follow(small, () -> partition.log.replica()).declined())
                .isTrue();
        assertThat(small.usedBytes()).isZero();
    }

    // ---- faults

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkpointIsDiscardedIfTheLogLostItsBatch(boolean replaced) {
        OffsetsPartition partition = filled(LIMITS);
        partition.stop();
        OffsetsPartition other = new OffsetsPartition(world, BUDGET, LIMITS);
        fill(other, replaced ? WIDE : REQUEST, 2);
        partition.log.batches.clear();
        partition.log.batches.addAll(other.log.batches);
        partition.log.nextOffset = other.log.nextOffset;

        partition.start();

        assertThat(offsets(partition)).isEqualTo(Map.of(2L, replaced ? WIDE : REQUEST));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void corruptFilesAreRebuiltFromTheLog(boolean inRun) {
        OffsetsPartition partition = filled(LIMITS);
        if (inRun) {
            partition.files.runIds().forEach(id -> partition.files.runs().bytes(id)[10] ^= 1);
            assertThat(partition.call(fetch("g")).error).isEqualTo(Errors.COORDINATOR_NOT_AVAILABLE);
        } else {
            partition.files.readCheckpoint().orElseThrow()[10] ^= 1;
        }

        partition.restart();

        assertThat(partition.replayed).isEqualTo(WIDE);
        assertThat(offsets(partition)).isEqualTo(Map.of(1L, WIDE));
    }

    @Test
    void readInFlightFailsWhenLeadershipIsLost() {
        OffsetsPartition partition = filled(LIMITS);
        Sent<OffsetFetchResponseGroup> sent = partition.submit(fetch("g"));

        partition.stop();
        partition.runAll(partition.reads);

        assertThat(sent.error).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void checkpointFormatIsStable() {
        OffsetPage page = new OffsetPage(7, OffsetPage.SLOTS);
        CommittedOffset offset = new CommittedOffset(5, -1, "m", 1000, CommittedOffset.NO_EXPIRY);
        page.present().set(9);
        page.cover(offset);

        OffsetCheckpoint.Heap heap = new OffsetCheckpoint.Heap(
                List.of(new OffsetCommitted("g", "u", new Uuid(0, 2), 0, offset)),
                List.of(new OffsetCheckpoint.Topic("g", "t", new Uuid(0, 1), List.of(page))),
                8,
                3);

        byte[] bytes = new OffsetCheckpoint(new CoordinatorPosition(10, 12, -4), List.of(0xABL), heap, List.of())
                .encode(world.codec.layout());

        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo("011418070100000000000000ab010c0001000167000175000000002c00030000000000000005ffffff"
                        + "ff00016d00000000000003e80100100000000000000000000000000000000201016701740000000000"
                        + "0000000000000000000001010e8020020002d00ffeffffffffffffffff01d00f011006a6cbc21f");
        assertThat(OffsetChanges.encodeKey(page.key(9), new StateKey())).hasToString("[0, 0, 1, 28681]");
        assertThat(OffsetChanges.encode(offset, new StateValue()).toArray())
                .asHexString()
                .isEqualTo("0A01D00F01016D");
    }

    // ---- helpers

    private OffsetsPartition filled(Limits limits) {
        world.createTopic("t", WIDE);
        OffsetsPartition partition = new OffsetsPartition(world, BUDGET, limits);
        fill(partition, WIDE, 1);
        return partition;
    }

    private void fill(OffsetsPartition partition, int count, long offset) {
        for (int from = 0; from < count; from += REQUEST) {
            assertThat(lastError(partition.submit(commit("g", from, REQUEST, offset))))
                    .isEqualTo(Errors.NONE);
            partition.settle();
        }
    }

    private TopicImage deleteTopic(String name) {
        TopicImage topic = world.image().topic(name).orElseThrow();
        world.controller.apply(new Command.DeleteTopics(List.of(Command.TopicRef.named(name))));
        return topic;
    }

    private static void onDeleted(OffsetsPartition partition, TopicImage topic) {
        partition.runtime.decide((core, image, nowMs) -> core.onTopicsDeleted(List.of(topic), image, nowMs));
        partition.log.turn();
    }

    private static Errors lastError(Sent<OffsetCommitResponseData> sent) {
        var partitions = sent.response.topics().get(0).partitions();
        return Errors.forCode(partitions.get(partitions.size() - 1).errorCode());
    }

    /** Returns the number of partitions that have each committed offset. */
    private static Map<Long, Integer> offsets(OffsetsPartition partition) {
        return partition.call(fetch("g")).response.topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(OffsetFetchResponsePartitions::committedOffset, any -> 1, Integer::sum));
    }

    private static Function<Reply<OffsetFetchResponseGroup>, GroupRequest> fetch(String group) {
        OffsetFetchRequestGroup request =
                new OffsetFetchRequestGroup().setGroupId(group).setTopics(null);
        return reply -> new FetchOffsets(request, CoreDriver.from(8), any -> true, true, reply);
    }

    private static Function<Reply<OffsetCommitResponseData>, GroupRequest> commit(
            String group, int from, int count, long offset) {
        return commit(group, "t", IntStream.range(from, from + count).toArray(), offset, "", -1);
    }

    private static Function<Reply<OffsetCommitResponseData>, GroupRequest> commit(
            String group, String topic, int[] partitions, long offset, String metadata, long retentionMs) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setRetentionTimeMs(retentionMs)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(IntStream.of(partitions)
                                .mapToObj(partition -> new OffsetCommitRequestPartition()
                                        .setPartitionIndex(partition)
                                        .setCommittedOffset(offset)
                                        .setCommittedLeaderEpoch(partition % 5 - 1)
                                        .setCommittedMetadata(metadata))
                                .toList())));
        return reply -> new CommitOffsets(request, CoreDriver.from(9), CONFIG, any -> true, reply);
    }

    private Function<Reply<TxnOffsetCommitResponseData>, GroupRequest> commitPending(
            String group, String topic, int[] partitions, long offset, long producer, long nowMs) {
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setGroupId(group)
                .setProducerId(producer)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(IntStream.of(partitions)
                                .mapToObj(partition -> new TxnOffsetCommitRequestPartition()
                                        .setPartitionIndex(partition)
                                        .setCommittedOffset(offset))
                                .toList())));
        long transaction = ++stamp;
        return reply -> new CommitOffsetsInTransaction(
                request, CoreDriver.from(4), CONFIG, any -> true, transaction, nowMs, reply);
    }

    private Function<Reply<Errors>, GroupRequest> end(long producer, boolean commit) {
        TransactionEnd end = new TransactionEnd(producer, (short) 0, commit, stamp);
        return reply -> new CompletePendingOffsets(end, reply);
    }

    private static Function<Reply<OffsetDeleteResponseData>, GroupRequest> deleteOffsets(
            String group, String topic, int[] partitions) {
        OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(topic)
                        .setPartitions(IntStream.of(partitions)
                                .mapToObj(partition -> new OffsetDeleteRequestPartition().setPartitionIndex(partition))
                                .toList()));
        return reply -> GroupCall.of(request.groupId(), new DeleteOffsets(request, any -> true)::decide, reply);
    }
}
