package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.decision.CommitOffsetsInTransaction;
import io.braid.broker.group.decision.CompletePendingOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.record.OffsetPending;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.controller.Command;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offsets that producers commit in their transactions. */
class TransactionalOffsetsTest {
    private static final long PRODUCER = 9;

    private final CoreDriver driver = CoreDriver.withoutDelay();

    @BeforeEach
    void topic() {
        driver.createTopic("t", 3);
    }

    @Test
    void offsetTakesEffectWhenTransactionCommits() {
        driver.commit("g", "", -1, "t", 0, 5);
        assertThat(commit("g", "", -1, 0, 7, 1)).isEqualTo(Errors.NONE);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(5);
        end(true, 1);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(7);
        assertThat(driver.core.state().pending().size()).isZero();
    }

    @Test
    void offsetOfAbortedTransactionIsDiscarded() {
        commit("g", "", -1, 0, 7, 1);
        end(false, 1);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        assertThat(driver.core.state().pending().size()).isZero();
    }

    @Test
    void stableFetchGetsRetriableErrorWhileOffsetIsPending() {
        driver.commit("g", "", -1, "t", 0, 5);
        driver.commit("g", "", -1, "t", 1, 6);
        commit("g", "", -1, 0, 7, 1);
        assertThat(fetchStable(0).errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
        assertThat(fetchStable(0).committedOffset()).isEqualTo(-1);
        assertThat(fetchStable(1).committedOffset()).isEqualTo(6);
        end(true, 1);
        assertThat(fetchStable(0).committedOffset()).isEqualTo(7);
    }

    @Test
    void pendingOffsetsSurviveARestartAndASnapshot() {
        commit("g", "", -1, 0, 7, 1);
        commit("h", "", -1, 1, 8, 1);
        driver.restart();
        List<GroupRecord> state = CoreDriver.stateOf(driver.core);
        assertThat(state).hasSize(2).allMatch(OffsetPending.class::isInstance);
        assertThat(fetchStable(0).errorCode()).isEqualTo(Errors.UNSTABLE_OFFSET_COMMIT.code());
        end(true, 1);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(7);
        assertThat(driver.committed("h", "t", 1)).isEqualTo(8);
    }

    @Test
    void outcomeOfEarlierTransactionDoesNotAffectCurrentOne() {
        commit("g", "", -1, 0, 7, 2);
        end(true, 1);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        assertThat(driver.core.state().pending().size()).isEqualTo(1);
    }

    @Test
    void commitAfterEndOfTransactionIsRejected() {
        end(false, 3);
        assertThat(commit("g", "", -1, 0, 7, 3)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        assertThat(commit("g", "", -1, 0, 7, 4)).isEqualTo(Errors.NONE);
    }

    @Test
    void fencedMembersCannotCommit() {
        String member = driver.join("g", "").response.memberId();
        driver.sync("g", 1, member, member);
        assertThat(commit("g", member, 1, 0, 7, 1)).isEqualTo(Errors.NONE);
        assertThat(commit("g", member, 2, 0, 7, 1)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(commit("g", "other", 1, 0, 7, 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(commit("g", "", -1, 0, 7, 1))
                .as("older clients send no member id")
                .isEqualTo(Errors.NONE);
    }

    @Test
    void laterNonTransactionalCommitWins() {
        commit("g", "", -1, 0, 7, 1);
        driver.advance(10);
        driver.commit("g", "", -1, "t", 0, 20);
        end(true, 1);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(20);
    }

    @Test
    void pendingOffsetOfDeletedTopicIsDropped() {
        commit("g", "", -1, 0, 7, 1);
        var unused = driver.controller.submit(new Command.DeleteTopics(List.of(Command.TopicRef.named("t"))));
        end(true, 1);
        assertThat(CoreDriver.stateOf(driver.core)).isEmpty();
    }

    @Test
    void lateMarkerDoesNotRecreateDeletedGroup() {
        driver.commit("g", "", -1, "t", 0, 5);
        commit("g", "", -1, 0, 7, 1);
        commit("h", "", -1, 0, 8, 1);

        assertThat(deleteGroup()).isEqualTo(Errors.NONE);
        end(true, 1);

        assertThat(driver.core.state().groupIds()).containsExactly("h");
        assertThat(driver.committed("h", "t", 0)).isEqualTo(8);
    }

    @Test
    void lateMarkerAppliesOnlyOffsetsThatWereNotDeleted() {
        commit("g", "", -1, 0, 7, 1);
        commit("g", "", -1, 1, 8, 1);

        assertThat(deleteOffset(0)).isEqualTo(Errors.NONE);
        end(true, 1);

        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        assertThat(driver.committed("g", "t", 1)).isEqualTo(8);
    }

    @Test
    void transactionalOffsetAppliesWhenNewCoordinatorClockIsBehind() {
        driver.commit("g", "", -1, "t", 0, 5);
        failOver(-120_000, false);

        commit("g", "", -1, 0, 7, 1);
        end(true, 1);

        assertThat(driver.committed("g", "t", 0)).isEqualTo(7);
        assertThat(CoreDriver.stateOf(driver.core))
                .as("the commit time returns to the coordinator's clock")
                .singleElement()
                .matches(record -> ((OffsetCommitted) record).offset().commitMs() == driver.nowMs);
    }

    /** Compares the core with Kafka's rule: of all deletions and effective commits, the one written last wins. */
    @Test
    void logOrderDecidesAcrossClockChangesReloadsAndRewrites() {
        Random random = new Random(1);
        Map<Long, Long> pending = new HashMap<>();
        long expected = -1;
        for (long position = 1; position <= 3000; position++) {
            long producer = random.nextInt(3);
            switch (random.nextInt(7)) {
                case 0 -> failOver(random.nextInt(2001) - 1000, random.nextBoolean());
                case 1 -> {
                    driver.commit("g", "", -1, "t", 0, position);
                    expected = position;
                }
                case 2, 3 -> {
                    assertThat(commit(producer, "g", "", -1, 0, position, position))
                            .isEqualTo(Errors.NONE);
                    pending.put(producer, position);
                }
                case 4 -> {
                    boolean exists = expected >= 0 || !pending.isEmpty();
                    assertThat(random.nextBoolean() ? deleteGroup() : deleteOffset(0))
                            .isEqualTo(exists ? Errors.NONE : Errors.GROUP_ID_NOT_FOUND);
                    pending.clear();
                    expected = -1;
                }
                default -> {
                    boolean commit = random.nextInt(4) > 0;
                    end(producer, commit, position);
                    Long offset = pending.remove(producer);
                    expected = commit && offset != null ? Math.max(expected, offset) : expected;
                }
            }
            assertThat(driver.committed("g", "t", 0)).as("step " + position).isEqualTo(expected);
        }
    }

    /** Loads a new coordinator with a different clock, optionally from a rewritten log. */
    private void failOver(long clockOffsetMs, boolean rewrite) {
        if (rewrite) {
            List<GroupRecord> state = CoreDriver.stateOf(driver.core);
            driver.log.clear();
            driver.log.addAll(state);
        }
        driver.nowMs += clockOffsetMs;
        driver.restart();
    }

    private Errors commit(String group, String member, int generation, int partition, long offset, long stamp) {
        return commit(PRODUCER, group, member, generation, partition, offset, stamp);
    }

    private Errors commit(
            long producer, String group, String member, int generation, int partition, long offset, long stamp) {
        TxnOffsetCommitRequestData request = new TxnOffsetCommitRequestData()
                .setTransactionalId("x")
                .setGroupId(group)
                .setMemberId(member)
                .setGenerationIdOrMemberEpoch(generation)
                .setProducerId(producer)
                .setProducerEpoch((short) 0)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
        TxnOffsetCommitResponseData response = driver.submit(
                        (Reply<TxnOffsetCommitResponseData> reply) -> new CommitOffsetsInTransaction(
                                request, CoreDriver.from(4), driver.config, topic -> true, stamp, driver.nowMs, reply))
                .response;
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private Errors deleteGroup() {
        var sent = driver.submit((Reply<DeletableGroupResult> reply) -> new DeleteGroup("g", reply));
        return Errors.forCode(sent.response.errorCode());
    }

    private Errors deleteOffset(int partition) {
        var topic = new OffsetDeleteRequestTopic().setName("t");
        topic.partitions().add(new OffsetDeleteRequestPartition().setPartitionIndex(partition));
        var request = new OffsetDeleteRequestData().setGroupId("g");
        request.topics().add(topic);
        var sent = driver.submit((Reply<OffsetDeleteResponseData> reply) ->
                GroupCall.of(request.groupId(), new DeleteOffsets(request, t -> true)::decide, reply));
        return Errors.forCode(sent.response.errorCode());
    }

    private void end(boolean commit, long stamp) {
        end(PRODUCER, commit, stamp);
    }

    private void end(long producer, boolean commit, long stamp) {
        Errors error = driver.submit((Reply<Errors> reply) ->
                        new CompletePendingOffsets(new TransactionEnd(producer, (short) 0, commit, stamp), reply))
                .response;
        assertThat(error).isEqualTo(Errors.NONE);
    }

    private OffsetFetchResponsePartitions fetchStable(int partition) {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(
                        List.of(new OffsetFetchRequestTopics().setName("t").setPartitionIndexes(List.of(partition))));
        return driver.submit((Reply<OffsetFetchResponseGroup> reply) ->
                        new FetchOffsets(request, CoreDriver.from(8), topic -> true, true, reply))
                .response
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }
}
