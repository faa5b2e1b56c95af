package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.consumer.ServerAssignedProtocol;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.decision.DescribeGroup;
import io.braid.broker.group.decision.GroupFilter;
import io.braid.broker.group.record.OffsetRemoved;
import io.braid.controller.Command;
import io.braid.image.TopicImage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopicCollection;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests committing, fetching and expiring offsets, and the administration of their groups. */
class OffsetsTest {
    private static final long RETENTION_MS = 3_600_000;
    private static final long CHECK_MS = 60_000;

    private final CoreDriver driver =
            new CoreDriver(new GroupConfig(6000, 1_800_000, 0, 100, RETENTION_MS, CHECK_MS, 10));
    private Uuid topicId;

    @BeforeEach
    void topics() {
        topicId = driver.createTopic("t", 3);
        driver.createTopic("u", 3);
    }

    // ---- commit validation

    @Test
    void anyClientCanCommitForEmptyGroup() {
        assertThat(driver.commit("g", "", -1, "t", 1, 42)).isEqualTo(Errors.NONE);
        assertThat(driver.committed("g", "t", 1)).isEqualTo(42);
        assertThat(driver.committed("g", "t", 2)).isEqualTo(-1);
        assertThat(driver.committed("other", "t", 1)).isEqualTo(-1);
    }

    @Test
    void nonEmptyGroupAcceptsOnlyCommitsOfCurrentMembers() {
        String member = stable("g");
        assertThat(driver.commit("g", "", -1, "t", 0, 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(driver.commit("g", "other", 1, "t", 0, 1)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(driver.commit("g", member, 2, "t", 0, 1)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(driver.commit("g", member, 1, "t", 0, 1)).isEqualTo(Errors.NONE);
    }

    /** The limit is 10 here. Kafka also counts characters, and validates the member first. */
    @Test
    void offsetMetadataIsMeasuredInCharacters() {
        assertThat(driver.commit(withMetadata("é".repeat(10)), 9)).isEqualTo(Errors.NONE);
        assertThat(driver.commit(withMetadata("e".repeat(11)), 9)).isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
        stable("g");
        assertThat(driver.commit(withMetadata("e".repeat(11)), 9)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    private static OffsetCommitRequestData withMetadata(String text) {
        OffsetCommitRequestData request = request("g", "t", 0, 1);
        request.topics().get(0).partitions().get(0).setCommittedMetadata(text);
        return request;
    }

    @Test
    void groupsAreListedWithTheirTypeInLowerCase() {
        driver.commit("g", "", -1, "t", 1, 42);
        List<ListedGroup> listed =
                GroupFilter.of(List.of(" Empty "), List.of("Classic")).of(driver.core.state());
        assertThat(listed).extracting(ListedGroup::groupType).containsExactly("classic");
    }

    @Test
    void describeDistinguishesUnknownGroupFromWrongType() {
        driver.commit("offsets", "", -1, "t", 1, 42);
        assertThat(describeAsConsumerGroup("offsets").errorMessage())
                .isEqualTo("Group offsets is not a consumer group.");
        assertThat(describeAsConsumerGroup("none").errorMessage()).isEqualTo("Group none not found.");
        assertThat(describeAsConsumerGroup("").errorCode()).isEqualTo(Errors.INVALID_GROUP_ID.code());
    }

    private ConsumerGroupDescribeResponseData.DescribedGroup describeAsConsumerGroup(String group) {
        return driver.submit((Reply<ConsumerGroupDescribeResponseData.DescribedGroup> reply) ->
                        GroupCall.of(group, context -> ServerAssignedProtocol.describe(context, group), reply))
                .response;
    }

    @Test
    void memberCanCommitWhilePreparingButNotWhileCompletingRebalance() {
        String member = stable("g");
        driver.join("g", "");
        assertThat(driver.commit("g", member, 1, "t", 0, 1)).isEqualTo(Errors.NONE);
        driver.join("g", member);
        assertThat(driver.commit("g", member, 2, "t", 0, 1)).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    @Test
    void commitWithGenerationForUnknownGroupIsRejected_KIP848() {
        OffsetCommitRequestData request = request("gone", "t", 0, 1).setGenerationIdOrMemberEpoch(3);
        assertThat(driver.commit(request, 8)).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(driver.commit(request, 9)).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
    }

    @Test
    void commitCountsAsHeartbeat() {
        String member = stable("g");
        driver.advance(CoreDriver.SESSION_MS - 1);
        driver.commit("g", member, 1, "t", 0, 1);
        driver.advance(CoreDriver.SESSION_MS - 1);
        assertThat(driver.heartbeat("g", 1, member)).isEqualTo(Errors.NONE);
    }

    @Test
    void unknownPartitionsAndLargeMetadataAreRejectedPerPartition() {
        assertThat(driver.commit("g", "", -1, "nope", 0, 1)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(driver.commit("g", "", -1, "t", 3, 1)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        OffsetCommitRequestData request = request("g", "t", 0, 1);
        request.topics().get(0).partitions().get(0).setCommittedMetadata("12345678901");
        assertThat(driver.commit(request, 9)).isEqualTo(Errors.OFFSET_METADATA_TOO_LARGE);
        request.topics().get(0).partitions().get(0).setCommittedMetadata("äöüß12");
        assertThat(driver.commit(request, 9)).isEqualTo(Errors.NONE);
    }

    @Test
    void topicsAreIdentifiedByIdFromVersionTen_KIP848() {
        OffsetCommitRequestData request = request("g", "", 2, 9);
        request.topics().get(0).setTopicId(topicId);
        assertThat(driver.commit(request, 10)).isEqualTo(Errors.NONE);
        assertThat(driver.committed("g", "t", 2)).isEqualTo(9);
        request.topics().get(0).setTopicId(new Uuid(1, 1));
        assertThat(driver.commit(request, 10)).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    // ---- fetching

    @Test
    void allOffsetsAreReadWhenNoTopicsAreNamed() {
        driver.commit("g", "", -1, "t", 1, 10);
        driver.commit("g", "", -1, "u", 0, 20);
        OffsetFetchResponseGroup all =
                fetch(new OffsetFetchRequestGroup().setGroupId("g").setTopics(null), 8);
        assertThat(all.topics()).extracting(topic -> topic.name()).containsExactlyInAnyOrder("t", "u");
        assertThat(all.topics())
                .filteredOn(topic -> topic.name().equals("t"))
                .extracting(topic -> topic.topicId())
                .containsExactly(topicId);
    }

    @Test
    void unknownTopicIdHasDedicatedError() {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(List.of(new OffsetFetchRequestTopics()
                        .setTopicId(new Uuid(1, 1))
                        .setPartitionIndexes(List.of(0))));
        assertThat(fetch(request, 10).topics().get(0).partitions().get(0).errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
    }

    // ---- expiry and deletion

    @Test
    void offsetRetentionStartsWhenGroupBecomesEmpty_KIP211() {
        String member = stable("g");
        driver.commit("g", member, 1, "t", 0, 1);
        driver.advance(CoreDriver.SESSION_MS / 2);
        driver.leave("g", new MemberIdentity().setMemberId(member));
        driver.advance(RETENTION_MS - 1000);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(1);
        driver.advance(CHECK_MS + 1000);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        assertThat(driver.core.groups()).isEmpty();
        assertThat(CoreDriver.stateOf(driver.replayed())).isEmpty();
    }

    @Test
    void onlyOffsetsOfUnsubscribedTopicsExpire_KIP211() {
        String member = stable("g");
        driver.commit("g", member, 1, "t", 0, 1);
        driver.commit("g", member, 1, "u", 0, 2);
        for (long passed = 0; passed < RETENTION_MS + 2 * CHECK_MS; passed += CoreDriver.SESSION_MS / 2) {
            driver.heartbeat("g", 1, member);
            driver.advance(CoreDriver.SESSION_MS / 2);
        }
        assertThat(driver.committed("g", "t", 0)).isEqualTo(1);
        assertThat(driver.committed("g", "u", 0)).isEqualTo(-1);
    }

    @Test
    void oldClientSetsItsOwnRetentionTime() {
        driver.commit(request("g", "t", 0, 1).setRetentionTimeMs(100_000), 4);
        driver.advance(99_000);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(1);
        driver.advance(1000 + CHECK_MS);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
    }

    @Test
    void recreatedTopicHasNoOffsets() {
        driver.commit("g", "", -1, "t", 0, 5);
        TopicImage before = recreate("t");
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
        var decision = driver.core.onTopicsDeleted(List.of(before), driver.image(), driver.nowMs);
        assertThat(decision.records()).containsExactly(new OffsetRemoved("g", "t", topicId, 0));
    }

    /** The coordinator learns of the deletion later than the members do. */
    @Test
    void offsetsOfRecreatedTopicSurviveCleanupOfOldTopic() {
        driver.commit("g", "", -1, "t", 0, 5);
        driver.commit("g", "", -1, "t", 1, 6);
        TopicImage before = recreate("t");
        driver.commit("g", "", -1, "t", 0, 1);
        var decision = driver.core.onTopicsDeleted(List.of(before), driver.image(), driver.nowMs);
        assertThat(decision.records()).isEmpty();
        driver.restart();
        assertThat(driver.committed("g", "t", 0)).isEqualTo(1);
        assertThat(driver.committed("g", "t", 1)).isEqualTo(-1);
        assertThat(CoreDriver.stateOf(driver.core)).hasSize(1);
    }

    /** Deletes and recreates a topic, and returns the deleted one. */
    private TopicImage recreate(String name) {
        TopicImage before = driver.image().topic(name).orElseThrow();
        var unused = driver.controller.submit(new Command.DeleteTopics(List.of(Command.TopicRef.named(name))));
        driver.createTopic(name, 3);
        return before;
    }

    @Test
    void offsetsAreDeletedUnlessAMemberSubscribes_KIP496() {
        String member = stable("g");
        driver.commit("g", member, 1, "t", 0, 1);
        driver.commit("g", member, 1, "u", 0, 2);
        OffsetDeleteResponseData response = delete("g", "t", "u");
        assertThat(response.topics().find("t").partitions().find(0).errorCode())
                .isEqualTo(Errors.GROUP_SUBSCRIBED_TO_TOPIC.code());
        assertThat(response.topics().find("u").partitions().find(0).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(driver.committed("g", "u", 0)).isEqualTo(-1);
        assertThat(delete("gone", "t").errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    // ---- groups

    @Test
    void emptyGroupIsDeletedWithItsOffsets() {
        String member = stable("g");
        driver.commit("g", member, 1, "t", 0, 1);
        assertThat(deleteGroup("g")).isEqualTo(Errors.NON_EMPTY_GROUP);
        driver.leave("g", new MemberIdentity().setMemberId(member));
        assertThat(deleteGroup("g")).isEqualTo(Errors.NONE);
        assertThat(deleteGroup("g")).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(CoreDriver.stateOf(driver.replayed())).isEmpty();
    }

    @Test
    void groupsAreListedByStateAndType_KIP518_KIP848() {
        stable("stable");
        driver.commit("offsets-only", "", -1, "t", 0, 1);
        assertThat(list(List.of(), List.of())).containsExactly("offsets-only", "stable");
        assertThat(list(List.of("STABLE"), List.of())).containsExactly("stable");
        assertThat(list(List.of("empty"), List.of("classic"))).containsExactly("offsets-only");
        assertThat(list(List.of(), List.of("consumer"))).isEmpty();
    }

    @Test
    void describeReturnsMembersOrReportsUnknownGroupAsDead_KIP1043() {
        String member = stable("g");
        DescribedGroup found = describe("g", 5);
        assertThat(found.groupState()).isEqualTo("Stable");
        assertThat(found.protocolData()).isEqualTo("range");
        assertThat(found.members()).singleElement().satisfies(row -> {
            assertThat(row.memberId()).isEqualTo(member);
            assertThat(new String(row.memberAssignment(), StandardCharsets.UTF_8))
                    .isEqualTo(member);
        });
        assertThat(describe("gone", 5).groupState()).isEqualTo("Dead");
        assertThat(describe("gone", 5).errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(describe("gone", 6).errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
    }

    @Test
    void membersKeepTheirAssignmentsInTheDescriptionUntilTheNextGeneration() {
        String member = stable("g");
        driver.join("g", "");

        DescribedGroup preparing = describe("g", 5);
        assertThat(preparing.groupState()).isEqualTo("PreparingRebalance");
        assertThat(preparing.members())
                .extracting(row -> new String(row.memberAssignment(), StandardCharsets.UTF_8))
                .containsExactlyInAnyOrder(member, "");

        driver.join("g", member);

        DescribedGroup completing = describe("g", 5);
        assertThat(completing.groupState()).isEqualTo("CompletingRebalance");
        assertThat(completing.members()).hasSize(2).allMatch(row -> row.memberAssignment().length == 0);
    }

    // ---- helpers

    private String stable(String group) {
        Sent<JoinGroupResponseData> joined = driver.join(group, "");
        String id = joined.response.memberId();
        driver.sync(group, 1, id, id);
        return id;
    }

    private static OffsetCommitRequestData request(String group, String topic, int partition, long offset) {
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(offset)))));
    }

    private OffsetFetchResponseGroup fetch(OffsetFetchRequestGroup request, int version) {
        return driver.submit((Reply<OffsetFetchResponseGroup> reply) ->
                        new FetchOffsets(request, CoreDriver.from(version), name -> true, false, reply))
                .response;
    }

    private OffsetDeleteResponseData delete(String group, String... topics) {
        OffsetDeleteRequestTopicCollection requested = new OffsetDeleteRequestTopicCollection();
        for (String topic : topics) {
            requested.add(new OffsetDeleteRequestTopic()
                    .setName(topic)
                    .setPartitions(List.of(new OffsetDeleteRequestPartition().setPartitionIndex(0))));
        }
        OffsetDeleteRequestData request =
                new OffsetDeleteRequestData().setGroupId(group).setTopics(requested);
        return driver.submit((Reply<OffsetDeleteResponseData> reply) ->
                        GroupCall.of(request.groupId(), new DeleteOffsets(request, t -> true)::decide, reply))
                .response;
    }

    private Errors deleteGroup(String group) {
        return Errors.forCode(driver.submit((Reply<DeletableGroupResult> reply) -> new DeleteGroup(group, reply))
                .response
                .errorCode());
    }

    private DescribedGroup describe(String group, int version) {
        return driver.submit((Reply<DescribedGroup> reply) ->
                        GroupCall.of(group, new DescribeGroup(group, (short) version)::decide, reply))
                .response;
    }

    private List<String> list(List<String> states, List<String> types) {
        return GroupFilter.of(states, types).of(driver.core.state()).stream()
                .map(group -> group.groupId())
                .toList();
    }
}
