package io.braid.broker.group.consumer;

import static io.braid.broker.group.consumer.Requests.assignment;
import static io.braid.broker.group.consumer.Requests.beat;
import static io.braid.broker.group.consumer.Requests.join;
import static io.braid.broker.group.consumer.Requests.owns;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.braid.broker.group.TopicAccess;
import io.braid.broker.group.assignment.PartitionSet;
import io.braid.broker.group.record.GroupRecord;
import io.braid.protocol.scan.RangeSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the rules of KIP-848. */
class ConsumerGroupRulesTest {

    private GroupHarness h = GroupHarness.withoutAssignmentInterval();
    private Uuid orders;

    @BeforeEach
    void topic() {
        orders = h.createTopic("orders", 6);
    }

    // ---- validation

    static Stream<Arguments> invalidRequests() {
        return Stream.of(
                Arguments.of("no group", join("a", "orders").setGroupId(""), Errors.INVALID_REQUEST),
                Arguments.of("no member id", join("", "orders"), Errors.INVALID_REQUEST),
                Arguments.of("empty instance id", join("a", "orders").setInstanceId(""), Errors.INVALID_REQUEST),
                Arguments.of("empty rack", join("a", "orders").setRackId(""), Errors.INVALID_REQUEST),
                Arguments.of(
                        "no rebalance timeout", join("a", "orders").setRebalanceTimeoutMs(-1), Errors.INVALID_REQUEST),
                Arguments.of("no partitions", join("a", "orders").setTopicPartitions(null), Errors.INVALID_REQUEST),
                Arguments.of("no topics", join("a").setSubscribedTopicNames(null), Errors.INVALID_REQUEST),
                Arguments.of("epoch -3", beat("a", -3), Errors.INVALID_REQUEST),
                Arguments.of("-2 without instance", beat("a", -2), Errors.INVALID_REQUEST),
                Arguments.of("assignor", join("a", "orders").setServerAssignor("x"), Errors.UNSUPPORTED_ASSIGNOR),
                Arguments.of("expression", join("a").setSubscribedTopicRegex("a(b"), Errors.INVALID_REGULAR_EXPRESSION),
                Arguments.of(
                        "an expression that would fill the heap",
                        join("a").setSubscribedTopicRegex("(((a{100}){100}){100}){100}"),
                        Errors.INVALID_REGULAR_EXPRESSION),
                Arguments.of("unknown group", beat("a", 5), Errors.GROUP_ID_NOT_FOUND),
                Arguments.of("leaving an unknown group", beat("a", -1), Errors.GROUP_ID_NOT_FOUND));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource("invalidRequests")
    void invalidRequestIsRejectedWithoutCreatingState(
            String description, ConsumerGroupHeartbeatRequestData request, Errors error) {
        assertEquals(error, Errors.forCode(h.heartbeat(request).errorCode()), description);
        assertEquals(List.of(), h.log);
    }

    @Test
    void brokerGeneratesMemberIdInVersionZero() {
        ConsumerGroupHeartbeatResponseData joined = h.heartbeat(join("", "orders"), (short) 0);

        assertEquals(Errors.NONE.code(), joined.errorCode());
        assertEquals(36, joined.memberId().length());
    }

    // ---- joining and reconciliation

    @Test
    void firstMemberReceivesAllPartitionsImmediately() {
        ConsumerGroupHeartbeatResponseData joined = h.heartbeat(join("a", "orders"));

        assertEquals("a", joined.memberId());
        assertEquals(2, joined.memberEpoch(), "epoch 1 belongs to the empty group");
        assertEquals(5_000, joined.heartbeatIntervalMs());
        assertEquals("[0-5]", assignment(joined).get(orders).toString());
        assertEquals("Stable", h.group().stateName());
    }

    @Test
    void partitionIsReassignedOnlyAfterRevocationIsAcknowledged() {
        h.heartbeat(join("a", "orders"));
        ConsumerGroupHeartbeatResponseData b = h.heartbeat(join("b", "orders"));
        assertEquals(3, b.memberEpoch());
        assertTrue(assignment(b).isEmpty());
        assertEquals(500, b.heartbeatIntervalMs(), "a waiting member has a shorter interval");

        ConsumerGroupHeartbeatResponseData a = h.heartbeat(beat("a", 2));
        assertEquals(2, a.memberEpoch(), "a member that revokes stays in its epoch");
        assertEquals("[0-2]", assignment(a).get(orders).toString());
        assertNull(assignment(h.heartbeat(beat("b", 3))), "not yet");
        assertNull(assignment(h.heartbeat(beat("a", 2))), "a does not report its owned partitions");
        assertEquals("Reconciling", h.group().stateName());

        a = h.heartbeat(owns("a", 2, assignment(a)));
        assertEquals(3, a.memberEpoch());
        assertEquals("[3-5]", assignment(h.heartbeat(beat("b", 3))).get(orders).toString());
        assertEquals("Stable", h.group().stateName());
    }

    @Test
    void changesWithinAssignmentIntervalShareNextAssignment() {
        h = new GroupHarness(ConsumerGroupConfig.DEFAULT);
        orders = h.createTopic("orders", 6);
        assertEquals(
                "[0-5]",
                assignment(h.heartbeat(join("a", "orders"))).get(orders).toString());
        h.advance(400);
        assertEquals(2, h.heartbeat(join("b", "orders")).memberEpoch(), "the existing assignment");
        h.advance(400);
        assertEquals(
                500, h.heartbeat(join("c", "orders")).heartbeatIntervalMs(), "a waiting member has a shorter interval");
        assertEquals(2, h.group().assignmentEpoch());
        assertNull(assignment(h.heartbeat(beat("a", 2))));

        h.advance(200);
        assertEquals(4, h.group().assignmentEpoch(), "one assignment covers both joins and needs no heartbeat");
        assertEquals("[0-1]", assignment(h.heartbeat(beat("a", 2))).get(orders).toString());
        h.advance(1_000);
        h.heartbeat(beat("b", -1));
        assertEquals(5, h.group().assignmentEpoch());
    }

    @Test
    void firstMemberOfEmptyGroupSkipsAssignmentInterval() {
        h = new GroupHarness(ConsumerGroupConfig.DEFAULT);
        orders = h.createTopic("orders", 6);
        h.heartbeat(join("a", "orders"));
        h.heartbeat(beat("a", -1));
        assertEquals(
                "[0-5]",
                assignment(h.heartbeat(join("b", "orders"))).get(orders).toString());
    }

    @Test
    void unchangedHeartbeatWritesNothing() {
        h.heartbeat(join("a", "orders"));
        int records = h.log.size();

        ConsumerGroupHeartbeatResponseData retry = h.heartbeat(beat("a", 2));

        assertNull(retry.assignment());
        assertEquals(records, h.log.size());
    }

    @Test
    void fullHeartbeatReturnsAssignment() {
        PartitionSet all = assignment(h.heartbeat(join("a", "orders")));

        ConsumerGroupHeartbeatResponseData full =
                h.heartbeat(owns("a", 2, all).setRebalanceTimeoutMs(30_000).setSubscribedTopicNames(List.of("orders")));

        assertEquals(all, assignment(full));
    }

    // ---- fencing

    @Test
    void wrongEpochIsFencedUnlessResponseWasLost() {
        PartitionSet all = assignment(h.heartbeat(join("a", "orders")));
        assertError(Errors.FENCED_MEMBER_EPOCH, beat("a", 3));
        assertError(Errors.UNKNOWN_MEMBER_ID, beat("nobody", 2));
        h.growTopic("orders", 8);
        ConsumerGroupHeartbeatResponseData lost = h.heartbeat(beat("a", 2));
        assertEquals(3, lost.memberEpoch());

        assertError(Errors.FENCED_MEMBER_EPOCH, beat("a", 2));
        ConsumerGroupHeartbeatResponseData repeated =
                h.heartbeat(owns("a", 2, all).setRebalanceTimeoutMs(30_000).setSubscribedTopicNames(List.of("orders")));
        assertEquals(3, repeated.memberEpoch());
        assertEquals("[0-7]", assignment(repeated).get(orders).toString());
        assertError(Errors.FENCED_MEMBER_EPOCH, owns("a", 2, PartitionSet.of(orders, RangeSet.of(0, 9))));
    }

    @Test
    void fencedMemberCanRejoinWithItsId() {
        h.heartbeat(join("a", "orders"));
        h.heartbeat(join("b", "orders"));
        h.heartbeat(beat("a", 2)); // must revoke

        ConsumerGroupHeartbeatResponseData retry = h.heartbeat(join("a", "orders"));

        assertEquals(3, retry.memberEpoch(), "rejoining releases the member's partitions");
        assertEquals("[0-2]", assignment(retry).get(orders).toString());
        assertEquals(3, h.group().epoch());
    }

    @Test
    void commitsAndFetchesAreCheckedAgainstTheMemberEpoch() {
        h.heartbeat(join("a", "orders"));
        ServerAssignedGroup g = h.group();
        short v9 = 9;

        assertEquals(Errors.NONE, g.checkCommit("a", null, 2, v9, h.nowMs));
        assertEquals(Errors.STALE_MEMBER_EPOCH, g.checkCommit("a", null, 1, v9, h.nowMs));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, g.checkCommit("b", null, 2, v9, h.nowMs));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, g.checkCommit("", null, -1, v9, h.nowMs), "the group has members");
        assertEquals(Errors.UNSUPPORTED_VERSION, g.checkCommit("a", null, 2, (short) 8, h.nowMs));
        assertEquals(Errors.NONE, g.checkFetch("a", 2, h.nowMs));
        assertEquals(Errors.STALE_MEMBER_EPOCH, g.checkFetch("a", 3, h.nowMs));
        assertEquals(Errors.UNKNOWN_MEMBER_ID, g.checkFetch("b", 2, h.nowMs));
        assertEquals(Errors.NONE, g.checkFetch(null, -1, h.nowMs));
        h.heartbeat(beat("a", -1));
        assertEquals(Errors.NONE, g.checkCommit("", null, -1, v9, h.nowMs), "the group is empty");
    }

    @Test
    void newCoordinatorAcceptsTheSameStaleEpochs() {
        h.heartbeat(join("a", "orders"));
        h.growTopic("orders", 7);
        assertEquals(3, h.heartbeat(beat("a", 2)).memberEpoch());
        h.growTopic("orders", 8);
        assertEquals(4, h.heartbeat(beat("a", 3)).memberEpoch());

        h.compact();
        h.restart();

        var topic = h.image.topic(orders).orElseThrow();
        assertTrue(h.group().mayCommitSince("a", 2, topic, 0));
        assertTrue(h.group().mayCommitSince("a", 3, topic, 6));
        assertFalse(h.group().mayCommitSince("a", 1, topic, 0));
        assertFalse(h.group().mayCommitSince("a", 2, topic, 6));
        assertFalse(h.group().mayCommitSince("a", 3, topic, 7));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupWaitsForTheReleaseOfADeletedTopicOnlyIfTheMemberTookIt(boolean taken) {
        h.heartbeat(owns("a", 2, assignment(h.heartbeat(join("a", "orders", "brief")))));
        h.createTopic("brief", 1);
        PartitionSet both = assignment(h.heartbeat(beat("a", 2)));
        h.heartbeat(taken ? owns("a", 3, both) : beat("a", 3));
        h.deleteTopic("brief");
        assertEquals(1, assignment(h.heartbeat(beat("a", 3))).topicCount());

        h.heartbeat(beat("a", 3));

        assertEquals(taken ? "Reconciling" : "Stable", h.group().stateName());
    }

    @Test
    void staleEpochCanCommitContinuouslyOwnedPartitions_KIP1251() {
        h.heartbeat(join("a", "orders"));
        h.heartbeat(join("b", "orders"));
        PartitionSet kept = assignment(h.heartbeat(beat("a", 2)));
        assertEquals("[0-2]", kept.get(orders).toString());
        assertEquals(3, h.heartbeat(owns("a", 2, kept)).memberEpoch());
        assertEquals("[3-5]", assignment(h.heartbeat(beat("b", 3))).get(orders).toString());
        ServerAssignedGroup g = h.group();

        assertEquals(Errors.STALE_MEMBER_EPOCH, g.checkCommit("a", null, 2, (short) 9, h.nowMs));
        assertTrue(g.mayCommitSince("a", 2, h.image.topic(orders).orElseThrow(), 0), "owned continuously");
        assertFalse(g.mayCommitSince("a", 2, h.image.topic(orders).orElseThrow(), 3), "revoked");
        assertFalse(g.mayCommitSince("a", 1, h.image.topic(orders).orElseThrow(), 0), "not owned yet");
        assertFalse(g.mayCommitSince("a", 9, h.image.topic(orders).orElseThrow(), 0), "future epoch");
        assertFalse(
                g.mayCommitSince("b", 2, h.image.topic(orders).orElseThrow(), 3),
                "owned by another member at that epoch");
        assertFalse(g.mayCommitSince("c", 2, h.image.topic(orders).orElseThrow(), 0), "nobody");

        h.heartbeat(beat("b", -1));
        h.heartbeat(beat("a", 3));
        h.heartbeat(beat("a", 4));
        assertTrue(g.mayCommitSince("a", 2, h.image.topic(orders).orElseThrow(), 1));
        assertFalse(g.mayCommitSince("a", 3, h.image.topic(orders).orElseThrow(), 3), "ownership was interrupted");
    }

    // ---- timeouts and leaving

    @Test
    void memberIsRemovedOnSessionTimeout() {
        h.heartbeat(join("a", "orders"));
        h.heartbeat(join("b", "orders"));
        h.advance(40_000);
        h.heartbeat(beat("a", 2));
        h.advance(4_999);
        assertEquals(2, h.group().memberCount());

        h.advance(1);

        assertEquals(1, h.group().memberCount());
        assertError(Errors.UNKNOWN_MEMBER_ID, beat("b", 3));
        assertEquals(6, h.group().target("a").size());
    }

    @Test
    void memberThatDoesNotRevokeInTimeIsRemoved() {
        h.heartbeat(join("a", "orders"));
        h.heartbeat(join("b", "orders"));
        for (int i = 0; i < 7; i++) {
            h.heartbeat(beat("a", 2)); // must revoke 3-5, but does not for 30 s
            h.heartbeat(beat("b", h.group().member("b").epoch()));
            h.advance(5_000);
        }

        assertNull(h.group().member("a"));
        h.heartbeat(beat("b", h.group().member("b").epoch()));
        assertEquals("[0-5]", h.group().member("b").assigned().get(orders).toString());
    }

    @Test
    void emptyGroupRemainsAfterLastMemberLeaves() {
        h.heartbeat(join("a", "orders"));

        ConsumerGroupHeartbeatResponseData left = h.heartbeat(beat("a", -1));

        assertEquals(-1, left.memberEpoch());
        assertEquals("Empty", h.group().stateName());
        assertEquals(h.group().epoch(), h.group().assignmentEpoch());
        assertEquals(h.nowMs, h.group().emptySinceMs());
        h.restart();
        h.call((context, reply) -> {
            h.group().remove(context);
            context.respond(reply, "removed");
        });
        assertNull(h.groupOrNull());
        h.restart();
        assertNull(h.groupOrNull());
    }

    @Test
    void groupSizeIsLimited() {
        h = new GroupHarness(new ConsumerGroupConfig(
                45_000,
                5_000,
                image -> 0,
                1,
                List.of("uniform"),
                ConsumerGroupConfig.MigrationPolicy.BIDIRECTIONAL,
                4_096));
        h.createTopic("orders", 6);
        h.heartbeat(join("a", "orders"));

        assertError(Errors.GROUP_MAX_SIZE_REACHED, join("b", "orders"));
        assertError(Errors.NONE, join("a", "orders"));
    }

    // ---- static members (KIP-345)

    @Test
    void staticMemberKeepsAssignmentOnRejoin() {
        h.heartbeat(join("a", "orders").setInstanceId("i"));
        h.heartbeat(join("b", "orders"));
        PartitionSet kept = assignment(h.heartbeat(beat("a", 2)));
        h.heartbeat(owns("a", 2, kept));
        int epoch = h.group().epoch();

        assertError(Errors.UNRELEASED_INSTANCE_ID, join("a2", "orders").setInstanceId("i"));
        assertEquals(-2, h.heartbeat(beat("a", -2).setInstanceId("i")).memberEpoch());
        assertError(Errors.FENCED_MEMBER_EPOCH, owns("a", 3, kept));
        h.advance(1_000);
        ConsumerGroupHeartbeatResponseData back =
                h.heartbeat(join("a2", "orders").setInstanceId("i"));

        assertEquals(kept, assignment(back));
        assertEquals(epoch, h.group().epoch(), "no rebalance");
        assertNull(h.group().member("a"));
        assertError(Errors.FENCED_INSTANCE_ID, beat("a", 3).setInstanceId("i"));
        assertError(Errors.UNKNOWN_MEMBER_ID, beat("a", 3));
        assertEquals(Errors.FENCED_INSTANCE_ID, h.group().checkCommit("a", "i", 3, (short) 9, h.nowMs));
    }

    @Test
    void staticMemberThatDoesNotReturnIsRemoved() {
        h.heartbeat(join("a", "orders").setInstanceId("i"));
        h.heartbeat(join("b", "orders"));
        h.heartbeat(beat("a", 2));
        h.heartbeat(beat("a", -2).setInstanceId("i"));
        assertEquals(
                "[3-5]",
                assignment(h.heartbeat(beat("b", 3))).get(orders).toString(),
                "the partitions that it was revoking are free");

        h.advance(30_000);
        h.heartbeat(beat("b", 3));
        h.advance(15_000);

        assertEquals("[0-5]", assignment(h.heartbeat(beat("b", 3))).get(orders).toString());
    }

    // ---- topics

    @Test
    void topicCreationExpansionAndDeletionBumpEpoch() {
        h.heartbeat(join("a", "later", "orders"));
        assertEquals(2, h.group().epoch());
        h.createTopic("other", 3);
        h.heartbeat(beat("a", 2));
        assertEquals(2, h.group().epoch(), "no member subscribes to that topic");

        Uuid later = h.createTopic("later", 2);
        assertEquals("[0-1]", assignment(h.heartbeat(beat("a", 2))).get(later).toString());
        h.growTopic("later", 4);
        ConsumerGroupHeartbeatResponseData grown = h.heartbeat(beat("a", 3));
        assertEquals(4, grown.memberEpoch());
        assertEquals("[0-3]", assignment(grown).get(later).toString());
        h.deleteTopic("later");
        ConsumerGroupHeartbeatResponseData removed = h.heartbeat(beat("a", 4));
        assertEquals(List.of(orders), List.copyOf(assignment(removed).topics()));
        assertEquals(5, h.heartbeat(owns("a", 4, assignment(removed))).memberEpoch());
    }

    @Test
    void subscriptionChangeBumpsEpochAndMovesPartitions() {
        Uuid other = h.createTopic("other", 2);
        h.heartbeat(join("a", "orders"));

        ConsumerGroupHeartbeatResponseData revoke = h.heartbeat(beat("a", 2).setSubscribedTopicNames(List.of("other")));
        assertTrue(assignment(revoke).isEmpty());
        ConsumerGroupHeartbeatResponseData moved = h.heartbeat(owns("a", 2, PartitionSet.EMPTY));

        assertEquals(3, moved.memberEpoch());
        assertEquals("[0-1]", assignment(moved).get(other).toString());
    }

    @Test
    void mostRequestedAssignorIsUsed() {
        h.heartbeat(join("a", "orders").setServerAssignor("range"));
        assertEquals("range", h.group().assignor());
        h.heartbeat(join("b", "orders").setServerAssignor("uniform"));
        h.heartbeat(join("c", "orders").setServerAssignor("uniform"));
        assertEquals("uniform", h.group().assignor());
        int epoch = h.group().epoch();
        h.heartbeat(beat("b", h.group().member("b").epoch()).setServerAssignor("range"));
        assertEquals(epoch + 1, h.group().epoch(), "an assignor change causes a new assignment");
    }

    // ---- regular expressions

    @ParameterizedTest
    @CsvSource({"510000, 249", "2700000, 8"})
    void regexWhoseMatchesExceedALogEntryIsRejectedUntilTheyFit(int topics, int nameLength) {
        int joined = h.heartbeat(join("a").setSubscribedTopicRegex("ord.*")).memberEpoch();
        int epoch = h.heartbeat(beat("a", joined)).memberEpoch();
        int records = h.log.size();
        var matches = new RegexResolution.Topics(Collections.nCopies(topics, "o".repeat(nameLength)), Map.of(), false);

        h.submit(
                (context, reply) -> h.group().updater(context).onResolved(h.image, true, Map.of("ord.*", matches)),
                none -> {});

        assertEquals(records, h.log.size());
        ConsumerGroupHeartbeatResponseData rejected = h.heartbeat(beat("a", epoch));
        assertEquals(Errors.GROUP_MAX_SIZE_REACHED.code(), rejected.errorCode());
        assertTrue(rejected.errorMessage().contains("narrower pattern"));

        h.createTopic("changes-the-metadata", 1);
        h.heartbeat(beat("a", epoch));
        assertEquals(Errors.NONE.code(), h.heartbeat(beat("a", epoch)).errorCode());
    }

    @Test
    void regexSubscriptionTracksTopicChanges() {
        h.defer = true;
        ConsumerGroupHeartbeatResponseData joined = h.heartbeat(join("a").setSubscribedTopicRegex("ord.*|new-[ab]"));
        assertTrue(assignment(joined).isEmpty());
        assertEquals(500, joined.heartbeatIntervalMs());
        h.compute();
        ConsumerGroupHeartbeatResponseData resolved = h.heartbeat(beat("a", joined.memberEpoch()));
        assertEquals("[0-5]", assignment(resolved).get(orders).toString());

        h.createTopic("new-c", 1);
        h.createTopic("__orders", 1);
        Uuid added = h.createTopic("new-a", 1);
        h.heartbeat(beat("a", resolved.memberEpoch()));
        h.compute();
        ConsumerGroupHeartbeatResponseData more = h.heartbeat(beat("a", resolved.memberEpoch()));
        assertEquals(List.of(orders, added), List.copyOf(assignment(more).topics()));
        assertTrue(h.group().isSubscribedTo(added, "new-a"));

        h.restart();
        h.deleteTopic("new-a");
        ConsumerGroupHeartbeatResponseData less = h.heartbeat(beat("a", more.memberEpoch()));
        h.compute();
        assertEquals(List.of("orders"), h.group().regexTopics("ord.*|new-[ab]"));
        assertEquals(List.of(orders), List.copyOf(assignment(less).topics()));

        h.heartbeat(beat("a", -1));
        assertNull(h.group().regexTopics("ord.*|new-[ab]"), "an unused expression is removed");
    }

    @Test
    void storedPatternAboveTheLimitsIsNotCompiledAndKeepsItsTopics() {
        String huge = "orders|((a{1000}){1000}){1000}";
        int epoch = h.heartbeat(join("a").setSubscribedTopicRegex("orders")).memberEpoch();
        h.heartbeat(beat("a", epoch));
        MemberSubscription stored = new MemberSubscription("", "", "", "", 1000, List.of(), huge, "", Optional.empty());
        for (GroupRecord record : List.of(
                h.group().record(RecordTypes.SUBSCRIPTION, "a", stored),
                h.group().record(RecordTypes.REGEX, huge, List.of("orders")))) {
            h.log.add(record);
            h.core().apply(record);
        }
        h.restart();
        h.createTopic("other", 1);

        acknowledge("a", new TopicAccess("User:a", topic -> true));

        assertEquals(List.of("orders"), h.group().regexTopics(huge));
        assertEquals(Set.of(orders), topics(has("a")));
    }

    @Test
    void regexMatchesOnlyTopicsThatEachMemberMayDescribe() {
        Uuid secret = h.createTopic("orders-secret", 4);
        Set<String> ofClerk = new HashSet<>(Set.of("orders"));
        TopicAccess clerk = new TopicAccess("User:clerk", ofClerk::contains);
        TopicAccess chief = new TopicAccess("User:chief", topic -> true);

        int a = h.heartbeat(join("a").setSubscribedTopicRegex("orders.*"), clerk)
                .memberEpoch();
        ConsumerGroupHeartbeatResponseData alone = h.heartbeat(beat("a", a), clerk);
        assertEquals(Set.of(orders), topics(assignment(alone)));
        assertEquals(List.of("orders"), h.group().regexTopics("orders.*"), "no member may describe the other topics");

        h.heartbeat(join("b").setSubscribedTopicRegex("orders.*"), chief);
        for (int beats = 0; beats < 4; beats++) {
            acknowledge("a", clerk);
            acknowledge("b", chief);
        }
        assertEquals(Set.of(orders), topics(has("a")));
        assertEquals("[0-3]", has("b").get(secret).toString(), "all partitions of the topic that a may not describe");

        h.restart();
        acknowledge("a", clerk);
        assertEquals(List.of("orders", "orders-secret"), h.group().regexTopics("orders.*"), "b may still own it");
        acknowledge("b", chief);
        acknowledge("a", clerk);
        assertEquals(Set.of(orders), topics(has("a")));
        assertEquals("[0-3]", has("b").get(secret).toString());

        ofClerk.add("orders-secret");
        h.changeAcls();
        acknowledge("b", chief);
        h.heartbeat(beat("b", -1), chief);
        acknowledge("a", clerk);
        acknowledge("a", clerk);
        assertEquals(Set.of(orders, secret), topics(has("a")));
    }

    /** Sends a heartbeat that acknowledges the member's current assignment. */
    private void acknowledge(String memberId, TopicAccess access) {
        Member member = h.group().member(memberId);
        h.heartbeat(owns(memberId, member.epoch(), member.assigned()), access);
    }

    private static Set<Uuid> topics(PartitionSet partitions) {
        return Set.copyOf(partitions.topics());
    }

    private PartitionSet has(String memberId) {
        return h.group().member(memberId).assigned();
    }

    // ---- background assignment

    @Test
    void memberJoiningDuringAssignmentWaitsInPreviousEpoch() {
        h = slow();
        orders = h.createTopic("orders", 6);
        ConsumerGroupHeartbeatResponseData a = h.heartbeat(join("a", "orders"));
        assertEquals(1, a.memberEpoch());
        assertEquals("Assigning", h.group().stateName());
        ConsumerGroupHeartbeatResponseData b = h.heartbeat(join("b", "orders"));
        assertEquals(1, h.computations.size(), "one at a time");

        h.decide(h.computations.poll().compute());
        assertEquals(1, h.computations.size(), "b joined too late for the first assignment");
        h.compute();

        assertEquals(3, h.group().assignmentEpoch());
        assertEquals(1, b.memberEpoch());
        assertEquals("[0-2]", assignment(h.heartbeat(beat("a", 1))).get(orders).toString());
        assertEquals("[3-5]", assignment(h.heartbeat(beat("b", 1))).get(orders).toString());
    }

    @Test
    void assignmentAdaptsToMembersThatLeftOrWereReplaced() {
        h = slow();
        orders = h.createTopic("orders", 6);
        h.heartbeat(join("a", "orders").setInstanceId("i"));
        h.heartbeat(join("b", "orders"));
        h.heartbeat(beat("a", -2).setInstanceId("i"));
        h.decide(h.computations.poll().compute()); // the assignment for a alone
        h.heartbeat(join("a2", "orders").setInstanceId("i"));
        h.heartbeat(beat("b", -1));

        h.decide(h.computations.poll().compute()); // the assignment for a and b

        assertEquals("[0-2]", h.group().target("a2").get(orders).toString());
        assertTrue(h.group().target("b").isEmpty());
        assertTrue(h.group().target("a").isEmpty());
        h.compute();
        assertEquals("[0-5]", h.group().target("a2").get(orders).toString());
    }

    @Test
    void assignmentForDeletedGroupIsDiscarded() {
        h = slow();
        h.createTopic("orders", 6);
        h.heartbeat(join("a", "orders"));
        var late = h.computations.poll();
        h.restart();
        int records = h.log.size();

        h.decide(late.compute());

        assertEquals(records, h.log.size());
        h.heartbeat(beat("a", 1));
        h.compute();
        assertEquals(2, h.group().assignmentEpoch(), "the next heartbeat restarts the assignment");
    }

    // ---- restart and describe

    @Test
    void afterARestartMembersHaveAFullSession() {
        h.heartbeat(join("a", "orders"));
        h.advance(40_000);
        h.restart();
        h.advance(44_000);

        ConsumerGroupHeartbeatResponseData on = h.heartbeat(beat("a", 2));

        assertEquals(Errors.NONE.code(), on.errorCode());
        assertEquals(2, on.memberEpoch());
    }

    @Test
    void describeShowsEpochsAndAssignments() {
        h.heartbeat(join("a", "orders").setRackId("r1").setInstanceId("i"));
        h.heartbeat(join("b", "orders"));

        DescribedGroup described = h.call((context, reply) ->
                context.respond(reply, ServerAssignedProtocol.describe(context, GroupHarness.GROUP)));

        assertEquals("Reconciling", described.groupState());
        assertEquals(3, described.groupEpoch());
        assertEquals(3, described.assignmentEpoch());
        assertEquals("uniform", described.assignorName());
        var a = described.members().get(0);
        assertEquals("", a.subscribedTopicRegex());
        assertEquals("i", a.instanceId());
        assertEquals("r1", a.rackId());
        assertEquals(2, a.memberEpoch());
        assertEquals(List.of("orders"), a.subscribedTopicNames());
        assertEquals("orders", a.assignment().topicPartitions().get(0).topicName());
        assertEquals(6, a.assignment().topicPartitions().get(0).partitions().size());
        assertEquals(
                3, a.targetAssignment().topicPartitions().get(0).partitions().size());
        assertEquals(1, a.memberType());
        assertNotNull(described.members().get(1));
    }

    private GroupHarness slow() {
        GroupHarness slow = new GroupHarness(new ConsumerGroupConfig(
                45_000,
                5_000,
                image -> 0,
                100,
                List.of("uniform"),
                ConsumerGroupConfig.MigrationPolicy.BIDIRECTIONAL,
                0));
        slow.defer = true;
        return slow;
    }

    private void assertError(Errors error, ConsumerGroupHeartbeatRequestData request) {
        assertEquals(error, Errors.forCode(h.heartbeat(request).errorCode()));
    }
}
