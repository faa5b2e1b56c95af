package io.braid.broker.group;

import static io.braid.protocol.scan.RangeSet.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.consumer.Requests;
import io.braid.broker.group.decision.ClaimResumePoints;
import io.braid.broker.group.decision.CommitOffsetsInTransaction;
import io.braid.broker.group.decision.CompletePendingOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.protocol.scan.AssignmentRanges;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePoint;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ResumePointsResponse;
import io.braid.protocol.scan.ShardPosition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The ownership, invalidation and memory of resume points. */
class ResumePointsTest {
    private static final int WIDTH = 100_000;
    private static final RangeSet ALL = range(0, WIDTH);
    private static final ResumePoint POINT = point(ALL, 7, 70_000);

    private final CoreDriver driver = CoreDriver.withoutDelay();
    private final Uuid topicId = driver.createTopic("t", WIDTH);
    private final Map<String, Integer> epochs = new HashMap<>();

    @BeforeEach
    void storePoint() {
        join("a");
        int records = driver.log.size();
        assertThat(replace("a", ALL, POINT)).isEqualTo(Errors.NONE);
        assertThat(driver.log).hasSize(records);
    }

    @Test
    void survivesCommitsOfItsOwnerAndAnEmptyGroup() {
        assertThat(load("a", ALL).withOffsets()).isEqualTo(RangeSet.EMPTY);
        commit("a", 1);
        commitInTransaction("a", 2);
        assertThat(load("a", ALL).withOffsets()).isEqualTo(range(1, 3));
        endTransaction();
        leave("a");
        join("b");

        assertThat(load("b", ALL).points()).containsExactly(POINT);
    }

    @Test
    void commitOfTheOwnerRemovesTheFences() {
        ResumePoint fenced = POINT.withFences(List.of(9L));
        replace("a", ALL, fenced);
        assertThat(load("a", ALL).points()).containsExactly(fenced);
        commit("a", 1);
        assertThat(load("a", ALL).points()).containsExactly(POINT);
    }

    @Test
    void loadSplitsAPointAndTransfersOnlyTheRequestedPart() {
        leave("a");
        join("b");
        assertThat(load("b", range(0, 10)).points()).containsExactly(point(range(0, 10), 7));
        commit("b", 9);
        commit("b", 10);

        assertThat(load("b", ALL).points()).containsExactly(point(range(0, 10), 7));
    }

    @Test
    void replacementKeepsTheOtherPartitions() {
        replace("a", range(5, 20), point(range(5, 10)));

        assertThat(load("a", ALL).points())
                .containsExactly(point(ALL.minus(range(5, 20)), 70_000), point(range(5, 10)));
    }

    @Test
    void resetDiscardsThePointEvenWithTheIdOfItsOwner() {
        leave("a");
        commit("a", 1);
        join("b");

        assertThat(load("b", ALL).points()).isEmpty();
    }

    @Test
    void expiryOfOneOffsetDiscardsThePoint() {
        driver.createTopic("u", 1);
        commit("a", 1);
        leave("a");
        driver.advance(driver.config.offsetsRetentionMs() / 2);
        driver.commit("g", "", -1, "u", 0, 1);
        driver.advance(driver.config.offsetsRetentionMs() * 3 / 4);
        join("b");

        assertThat(driver.committed("g", "u", 0)).isEqualTo(1);
        assertThat(load("b", ALL).points()).isEmpty();
    }

    @Test
    void foreignTransactionDiscardsThePointAtLoadAndAtCompletion() {
        commitInTransaction("a", 1);
        leave("a");
        join("b");
        assertThat(load("b", ALL).points()).isEmpty();

        replace("b", ALL, POINT);
        endTransaction();
        assertThat(load("b", ALL).points()).isEmpty();
    }

    @Test
    void reloadDiscardsThePoint() {
        driver.restart();

        assertThat(load("a", ALL).points()).isEmpty();
    }

    @Test
    void groupDeletionReturnsTheMemory() {
        leave("a");
        driver.<DeleteGroupsResponseData.DeletableGroupResult>submit(reply -> new DeleteGroup("g", reply));

        assertThat(bytes()).isZero();
    }

    @Test
    void topicDeletionReturnsTheMemory() {
        replace("a", ALL);
        long without = bytes();
        replace("a", ALL, POINT);
        assertThat(bytes()).isGreaterThan(without);
        driver.core.onTopicsDeleted(List.of(driver.image().topic("t").orElseThrow()), driver.image(), driver.nowMs);

        assertThat(bytes()).isEqualTo(without);
    }

    @Test
    void removalSucceedsWhenTheRemainderExceedsTheBudget() {
        RangeSet even = RangeSet.of(ALL.stream().filter(partition -> partition % 2 == 0));

        assertThat(replace("a", even, point(even))).isEqualTo(Errors.NONE);
        assertThat(load("a", ALL).points()).isEmpty();
    }

    @Test
    void rejectsInvalidRequestsWithoutAChange() {
        assertThat(replace("a", ALL, POINT, POINT)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(replace("a", range(0, 1), POINT)).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(replace("a", range(0, WIDTH + 1))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(replace("stranger", ALL)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(load("a", ALL).points()).containsExactly(POINT);
    }

    @Test
    void followsOwnershipThroughARebalanceByRanges() {
        int first = epochs.get("a");
        join("b");
        Map<Uuid, RangeSet> kept =
                AssignmentRanges.of(heartbeat(Requests.beat("a", first))).orElseThrow();
        RangeSet revoked = ALL.minus(kept.get(topicId));
        assertThat(revoked.size()).isEqualTo(WIDTH / 2);
        assertThat(replace("a", revoked, point(revoked))).isEqualTo(Errors.NONE);
        assertThat(replace("b", revoked)).isEqualTo(Errors.FENCED_MEMBER_EPOCH);

        ConsumerGroupHeartbeatRequestData acknowledgment = Requests.beat("a", first);
        AssignmentRanges.add(acknowledgment, kept);
        assertThat(heartbeat(acknowledgment).memberEpoch()).isGreaterThan(first);
        heartbeat(Requests.beat("b", epochs.get("b")));
        epochs.put("a", first);
        assertThat(replace("a", kept.get(topicId))).isEqualTo(Errors.NONE);
        assertThat(replace("a", revoked)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(load("b", revoked).points()).containsExactly(point(revoked));
    }

    @Test
    void classicMemberNeedsTheCurrentGeneration() {
        leave("a");
        JoinGroupResponseData joined = driver.join("g", "").response;
        String member = joined.memberId();
        driver.sync("g", joined.generationId(), member, member);
        epochs.put(member, joined.generationId());
        assertThat(load(member, ALL).points()).containsExactly(POINT);

        epochs.put(member, joined.generationId() + 1);
        assertThat(replace(member, ALL)).isEqualTo(Errors.ILLEGAL_GENERATION);
    }

    @Test
    void storedOffsetsAreReportedByPage() {
        StoredOffsets offsets = new StoredOffsets("g", "t", topicId, TestGroups.heapOnly());
        offsets.put(5000, new CommittedOffset(1, -1, "", 0, CommittedOffset.NO_EXPIRY));

        assertThat(offsets.occupied(ALL)).isEqualTo(range(4096, 8192));
        assertThat(offsets.occupied(range(5000, 5001))).isEqualTo(range(5000, 5001));
        assertThat(offsets.occupied(ALL.minus(range(5000, 5001)))).isEqualTo(RangeSet.EMPTY);
    }

    private static ResumePoint point(RangeSet partitions, int... exceptions) {
        return new ResumePoint(partitions, List.of(new ShardPosition(0, 42, 1)), RangeSet.of(IntStream.of(exceptions)));
    }

    private long bytes() {
        return driver.core.state().memory().bytes();
    }

    private void join(String member) {
        driver.advance(5000); // past the assignment interval
        heartbeat(Requests.join(member, "t"));
    }

    private void leave(String member) {
        heartbeat(Requests.beat(member, -1));
    }

    private ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        AssignmentRanges.announce(request);
        var response = driver.<ConsumerGroupHeartbeatResponseData>submit(
                        reply -> driver.consumerHeartbeat(request, CoreDriver.from(1), reply))
                .response;
        assertThat(response.errorCode()).isZero();
        assertThat(response.assignment()).isNull();
        assertThat(AssignmentRanges.isSupportedBy(response)).isTrue();
        epochs.put(request.memberId(), response.memberEpoch());
        return response;
    }

    private ResumePointsResponse load(String member, RangeSet partitions) {
        return send(member, partitions, false).response;
    }

    private Errors replace(String member, RangeSet partitions, ResumePoint... points) {
        return Objects.requireNonNullElse(send(member, partitions, true, points).error, Errors.NONE);
    }

    private CoreDriver.Sent<ResumePointsResponse> send(
            String member, RangeSet partitions, boolean replace, ResumePoint... points) {
        var request = new ResumePointsRequest(
                "g", member, epochs.getOrDefault(member, 1), topicId, partitions, replace, List.of(points));
        return driver.submit(reply -> new ClaimResumePoints(request, "", reply));
    }

    private void commit(String member, int partition) {
        assertThat(driver.commit("g", member, epochs.get(member), "t", partition, 1))
                .isEqualTo(Errors.NONE);
    }

    private void commitInTransaction(String member, int partition) {
        var offset = new TxnOffsetCommitRequestPartition().setPartitionIndex(partition);
        var request = new TxnOffsetCommitRequestData()
                .setGroupId("g")
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(epochs.get(member))
                .setTopics(
                        List.of(new TxnOffsetCommitRequestTopic().setName("t").setPartitions(List.of(offset))));
        driver.<TxnOffsetCommitResponseData>submit(reply -> new CommitOffsetsInTransaction(
                request, CoreDriver.from(4), driver.config, topic -> true, 1, driver.nowMs, reply));
    }

    private void endTransaction() {
        driver.<Errors>submit(reply -> new CompletePendingOffsets(new TransactionEnd(0, (short) 0, true, 1), reply));
    }
}
