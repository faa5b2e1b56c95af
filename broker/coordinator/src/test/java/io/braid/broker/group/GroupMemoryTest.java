package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.consumer.Requests;
import io.braid.broker.group.decision.CommitOffsets;
import io.braid.broker.group.decision.CommitOffsetsInTransaction;
import io.braid.broker.group.decision.CompletePendingOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.transaction.TransactionEnd;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData.SyncGroupRequestAssignment;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the memory accounting of the group coordinator, and the requests that it admits when its budget is used up. */
class GroupMemoryTest {
    private static final String ANONYMOUS = "User:ANONYMOUS";
    private static final long BUDGET = 500_000;
    private static final long ALLOWANCE = BUDGET * CoordinatorMemory.ALLOWANCE_PERCENT / 100;
    private static final int PARTITIONS = 40;

    private final CoreDriver driver = CoreDriver.withoutDelay();
    private String user = ANONYMOUS;
    private long stamp = 1;

    @BeforeEach
    void createTopic() {
        driver.createTopic("t", PARTITIONS);
        budget(BUDGET, false);
    }

    @Test
    void fullCoordinatorRejectsNewStateAndRetainsNothing() {
        fill("g");
        long full = driver.memory.usedBytes();

        assertThat(full).isBetween(BUDGET - 1000, BUDGET);
        assertThat(commit("new", 0, "")).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(commitPending("new", 1, 0, "")).isEqualTo(Errors.INVALID_COMMIT_OFFSET_SIZE);
        assertThat(driver.join("new", "").response.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        ConsumerGroupHeartbeatResponseData rejected = heartbeat(Requests.join("m", "t"));
        assertThat(rejected.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(rejected.errorMessage()).contains("coordinator.state.max.heap.percent");
        assertThat(driver.core.groups()).isEmpty();
        assertThat(driver.memory.usedBytes()).isEqualTo(full);

        delete("g0");
        assertThat(commit("new", 0, "")).isEqualTo(Errors.NONE);
    }

    @Test
    void admittedClientsKeepWorkingBeyondTheBudget() {
        String member = driver.join("classic", "").response.memberId();
        driver.sync("classic", 1, member, member);
        int epoch = heartbeat(Requests.join("m", "t")).memberEpoch();
        fill("g");
        budget(BUDGET / 2, false); // as after a failover

        assertThat(commit("g0", 0, "")).isEqualTo(Errors.NONE);
        assertThat(commit("g0", 0, "longer metadata")).isEqualTo(Errors.NONE);
        for (int i = 0; i < 100; i++) {
            assertThat(commitPending("g0", 1, 0, "")).isEqualTo(Errors.NONE);
            end(1, true);
        }
        assertThat(heartbeat(Requests.beat("m", epoch)).errorCode()).isZero();
        JoinGroupRequestData rejoin = CoreDriver.joinRequest("classic", member, "range", "sticky");
        assertThat(driver.join(rejoin, 3).response.generationId()).isEqualTo(2);
        assertThat(driver.sync("classic", 2, member, member).response.errorCode())
                .isZero();
        assertThat(heartbeat(Requests.beat("m", -1)).errorCode()).isZero();
        assertThat(delete("g1")).isEqualTo(Errors.NONE);
    }

    @Test
    void oneUserCannotUseUpTheReserve() {
        budget(BUDGET, true);
        user = "User:greedy";
        fill("greedy");
        long reserveStart = BUDGET - BUDGET * CoordinatorMemory.RESERVE_PERCENT / 100;
        assertThat(driver.memory.usedBytes()).isBetween(reserveStart, reserveStart + ALLOWANCE);

        for (String other : List.of("User:a", "User:b", ANONYMOUS)) {
            user = other;
            long before = driver.memory.usedBytes();
            fill(other);
            assertThat(driver.memory.usedBytes() - before).isBetween(ALLOWANCE - 1000, ALLOWANCE);
            delete(other + 0);
            assertThat(commit(other + 0, 0, "")).as("after freeing memory").isEqualTo(Errors.NONE);
        }

        long before = driver.memory.usedBytes();
        driver.restart();
        user = "User:greedy";
        fill("again");
        assertThat(driver.memory.usedBytes()).isLessThanOrEqualTo(before + ALLOWANCE);
    }

    @Test
    void offsetsFromTransactionsCountAgainstTheAllowance() {
        fill("g");
        budget(BUDGET + 10 * ALLOWANCE, true);
        long before = driver.memory.usedBytes();
        for (int i = 0; i < 200; i++) {
            commitPending("pending" + i, 1, 0, "");
            end(1, true);
        }
        assertThat(driver.memory.usedBytes() - before).isBetween(1L, 2 * ALLOWANCE);
    }

    @Test
    void longGroupIdCannotAmplifyCommitSize() {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId("g".repeat(10_000))
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(Collections.nCopies(1000, new OffsetCommitRequestPartition()))));
        driver.commit(request, 9);
        assertThat(driver.log).hasSizeBetween(1, 13);
    }

    @Test
    void largeClassicAssignmentIsRejected() {
        String member = driver.join("g", "").response.memberId();
        long before = driver.memory.usedBytes();
        SyncGroupRequestData request = new SyncGroupRequestData()
                .setGroupId("g")
                .setGenerationId(1)
                .setMemberId(member)
                .setAssignments(List.of(
                        new SyncGroupRequestAssignment().setMemberId(member).setAssignment(new byte[(int) BUDGET])));
        Sent<SyncGroupResponseData> sent = driver.submit(reply -> new SyncGroup(request, from(3), reply));
        assertThat(sent.response.errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(driver.memory.usedBytes()).isEqualTo(before);
    }

    @Test
    void patternWithTooManyMatchesIsRejectedUntilThereIsRoom() {
        IntStream.range(0, 100).forEach(i -> driver.createTopic("p" + i, 1));
        fill("g");
        delete("g0");
        int epoch = heartbeat(Requests.join("m").setSubscribedTopicRegex("p.*")).memberEpoch();

        assertThat(heartbeat(Requests.beat("m", epoch)).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());
        assertThat(driver.memory.usedBytes()).isLessThanOrEqualTo(BUDGET);

        IntStream.range(1, 10).forEach(i -> delete("g" + i));
        heartbeat(Requests.beat("m", -1));
        epoch = heartbeat(Requests.join("n").setSubscribedTopicRegex("p.*")).memberEpoch();
        driver.advance(1000);
        assertThat(Requests.assignment(heartbeat(Requests.beat("n", epoch))).topicCount())
                .isEqualTo(100);
    }

    @Test
    void runningPatternIsReportedForAsLongAsItsMatchesDoNotFit() {
        budget(50_000, false);
        driver.createTopic("p", 1);
        int epoch = beatForAMinute(
                heartbeat(Requests.join("m").setSubscribedTopicRegex("p.*")).memberEpoch());
        assertThat(driver.memory.oversizedGroups()).isZero();

        IntStream.range(0, 400).forEach(i -> driver.createTopic("p" + i, 1));
        epoch = beatForAMinute(epoch);
        assertThat(driver.memory.isNearlyFull()).isFalse();
        assertThat(driver.memory.oversizedGroups()).isOne();

        driver.restart();
        epoch = beatForAMinute(epoch);
        assertThat(driver.memory.oversizedGroups()).isOne();

        heartbeat(Requests.beat("m", epoch).setSubscribedTopicRegex("p"));
        assertThat(driver.memory.oversizedGroups()).isZero();
    }

    private int beatForAMinute(int firstEpoch) {
        int epoch = firstEpoch;
        for (int i = 0; i < 12; i++) {
            driver.advance(5_000);
            var response = heartbeat(Requests.beat("m", epoch));
            assertThat(response.errorCode()).isZero();
            epoch = response.memberEpoch();
        }
        return epoch;
    }

    @Test
    void resolutionSkipsPatternsOnceTheMatchesExceedTheCeiling() {
        IntStream.range(0, 400).forEach(i -> driver.createTopic("p" + i, 1));
        driver.memories = () -> new CoordinatorMemory(50_000, 50_000, false);
        driver.restart();
        heartbeat(Requests.join("m").setSubscribedTopicRegex("p.*"));
        int epoch = heartbeat(Requests.join("n").setSubscribedTopicRegex("t")).memberEpoch();

        assertThat(heartbeat(Requests.beat("n", epoch)).errorCode()).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED.code());

        heartbeat(Requests.beat("m", -1));
        driver.createTopic("changes-the-metadata", 1);
        heartbeat(Requests.beat("n", epoch));
        assertThat(heartbeat(Requests.beat("n", epoch)).errorCode()).isZero();
    }

    @Test
    void assignmentThatDoesNotFitIsPostponed() {
        IntStream.range(0, 100).forEach(i -> driver.createTopic("p" + i, 100));
        for (int i = 0; i < 60; i++) {
            heartbeat(Requests.join("m" + i).setSubscribedTopicRegex("p.*").setServerAssignor("range"));
        }
        driver.advance(2000);
        assertThat(driver.core.groups()).extracting(Group::stateName).containsExactly("Assigning");
        assertThat(driver.memory.oversizedGroups()).isOne();
        assertThat(driver.memory.usedBytes()).isLessThanOrEqualTo(BUDGET);

        IntStream.range(2, 60).forEach(i -> heartbeat(Requests.beat("m" + i, -1)));
        driver.advance(10_000);
        assertThat(driver.core.groups()).extracting(Group::stateName).containsExactly("Reconciling");
        assertThat(driver.memory.oversizedGroups()).isZero();
    }

    @Test
    void millionOffsetsFitOneUsersShareOf512MegabyteHeap() {
        int partitions = 10_000;
        driver.createTopic("wide", partitions);
        budget((512L << 20) / 4, true);
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId("orders-service")
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("wide")
                        .setPartitions(IntStream.range(0, partitions)
                                .mapToObj(p -> new OffsetCommitRequestPartition().setPartitionIndex(p))
                                .toList())));
        assertThat(driver.commit(request, 9)).isEqualTo(Errors.NONE);
        assertThat(driver.memory.usedBytes() * (1_000_000 / partitions))
                .isLessThan(driver.memory.budgetBytes() * (100 - CoordinatorMemory.RESERVE_PERCENT) / 100);
    }

    // ---- random requests

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void accountMatchesRecountAndReturnsToZero(long seed) {
        Random random = new Random(seed);
        long budget = seed % 2 == 0 ? 30_000 : BUDGET;
        budget(budget, seed % 3 == 0);
        driver.createTopic("u", 3);
        List<Sent<JoinGroupResponseData>> joins = new ArrayList<>();
        for (int step = 0; step < 800; step++) {
            user = "User:" + random.nextInt(3);
            step(random, "g" + random.nextInt(4), joins);
            checkAgainstRecount();
            assertThat(driver.memory.usedBytes()).isLessThan(budget + budget / 2);
        }
        IntStream.range(0, 3).forEach(producer -> end(producer, false));
        driver.advance(driver.config.offsetsRetentionMs() + 3_600_000);

        assertThat(CoreDriver.stateOf(driver.core)).isEmpty();
        assertThat(driver.memory.usedBytes()).isZero();
    }

    private void step(Random random, String group, List<Sent<JoinGroupResponseData>> joins) {
        String metadata = (random.nextBoolean() ? "m" : "€").repeat(random.nextInt(3) * 40);
        String member = "m" + random.nextInt(3);
        JoinGroupResponseData joined =
                joins.isEmpty() ? null : joins.get(Math.max(0, joins.size() - 1 - random.nextInt(4))).response;
        String classic = joined == null ? "" : joined.memberId();
        switch (random.nextInt(13)) {
            case 0 -> commit(group, random.nextInt(4), metadata);
            case 1 -> commitPending(group, random.nextInt(3), random.nextInt(4), metadata);
            case 2 -> end(random.nextInt(3), random.nextBoolean());
            case 3 -> deleteOffset(group, random.nextInt(4));
            case 4 -> delete(group);
            case 5, 6 -> {
                JoinGroupRequestData join = CoreDriver.joinRequest(
                                group, random.nextBoolean() ? classic : "", "range", "other" + metadata)
                        .setGroupInstanceId(random.nextInt(3) == 0 ? member : null);
                joins.add(driver.join(join, random.nextBoolean() ? 3 : 9));
            }
            case 7 -> driver.sync(group, joined == null ? 0 : joined.generationId(), classic, classic);
            case 8 -> driver.leave(group, new MemberIdentity().setMemberId(random.nextBoolean() ? classic : member));
            case 9, 10 ->
                heartbeat(Requests.join(member, random.nextBoolean() ? "t" : "u")
                        .setGroupId(group)
                        .setSubscribedTopicRegex(random.nextInt(3) == 0 ? "[tu]" : null));
            case 11 -> driver.advance(random.nextInt(20_000));
            default -> {
                if (random.nextInt(10) == 0) {
                    driver.restart();
                }
            }
        }
    }

    /** Compares with a core that is built from a snapshot. A classic group differs from its record while it has members. */
    private void checkAgainstRecount() {
        CoordinatorMemory recounted = CoordinatorMemory.unlimited();
        GroupCore copy = driver.newCore(recounted);
        CoreDriver.stateOf(driver.core).forEach(copy::apply);
        long expected = recounted.usedBytes();
        for (Group group : driver.core.groups()) {
            if (group instanceof ClassicGroup classic && (!classic.isEmpty() || classic.hasPendingMembers())) {
                assertThat(classic.bytes())
                        .isGreaterThan(classic.members().stream()
                                .mapToLong(ClassicMember::bytes)
                                .sum());
                expected += classic.bytes()
                        - copy.state().group(group.groupId()).map(Group::bytes).orElse(0L);
            }
        }
        assertThat(driver.memory.usedBytes()).isEqualTo(expected);
    }

    // ---- requests

    private void budget(long bytes, boolean secured) {
        driver.memories = () -> new CoordinatorMemory(bytes, 3 * bytes, secured);
        driver.restart();
    }

    /** Commits offsets of new groups until the coordinator rejects one. */
    private void fill(String prefix) {
        IntFunction<Errors> next = i -> commit(prefix + i / PARTITIONS, i % PARTITIONS, "");
        int offsets = 0;
        while (next.apply(offsets) == Errors.NONE) {
            assertThat(++offsets).isLessThan(100_000);
        }
    }

    private RequestInfo from(int version) {
        return new RequestInfo("client", "/127.0.0.1", (short) version, new TopicAccess(user, topic -> true));
    }

    private Errors commit(String group, int partition, String metadata) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedMetadata(metadata)))));
        Sent<OffsetCommitResponseData> sent =
                driver.submit(reply -> new CommitOffsets(request, from(9), driver.config, topic -> true, reply));
        return Errors.forCode(sent.response.topics().get(0).partitions().get(0).errorCode());
    }

    private Errors commitPending(String group, long producer, int partition, String metadata) {
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setGroupId(group)
                .setProducerId(producer)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedMetadata(metadata)))));
        Sent<TxnOffsetCommitResponseData> sent = driver.submit(reply -> new CommitOffsetsInTransaction(
                request, from(4), driver.config, topic -> true, stamp, driver.nowMs, reply));
        return Errors.forCode(sent.response.topics().get(0).partitions().get(0).errorCode());
    }

    private void end(long producer, boolean commit) {
        TransactionEnd end = new TransactionEnd(producer, (short) 0, commit, stamp++);
        driver.submit((Reply<Errors> reply) -> new CompletePendingOffsets(end, reply));
    }

    private Errors delete(String group) {
        Sent<DeletableGroupResult> sent = driver.submit(reply -> new DeleteGroup(group, reply));
        return Errors.forCode(sent.response.errorCode());
    }

    private void deleteOffset(String group, int partition) {
        OffsetDeleteRequestData request = new OffsetDeleteRequestData().setGroupId(group);
        request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(partition))));
        driver.submit((Reply<OffsetDeleteResponseData> reply) ->
                GroupCall.of(request.groupId(), new DeleteOffsets(request, topic -> true)::decide, reply));
    }

    private ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        Sent<ConsumerGroupHeartbeatResponseData> sent =
                driver.submit(reply -> driver.consumerHeartbeat(request, from(1), reply));
        return sent.response;
    }
}
