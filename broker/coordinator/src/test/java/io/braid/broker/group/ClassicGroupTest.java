package io.braid.broker.group;

import static io.braid.broker.group.decision.CoreDriver.REBALANCE_MS;
import static io.braid.broker.group.decision.CoreDriver.SESSION_MS;
import static io.braid.broker.group.decision.CoreDriver.joinRequest;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.group.api.OffsetFetchHandler;
import io.braid.broker.group.api.SingleGroupHandlers;
import io.braid.broker.group.api.SyncGroupHandler;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the rules of the classic protocol. Test names cite the KIP that defines the rule. */
class ClassicGroupTest {
    private final CoreDriver driver = CoreDriver.withoutDelay();

    // ---- joining

    @Test
    void newMemberReceivesItsIdBeforeJoining_KIP394() {
        Sent<JoinGroupResponseData> first = driver.join(joinRequest("g", "", "range"), 4);
        assertThat(error(first)).isEqualTo(Errors.MEMBER_ID_REQUIRED);
        assertThat(first.response.memberId()).startsWith("client-");
        Sent<JoinGroupResponseData> second = driver.join(joinRequest("g", first.response.memberId(), "range"), 4);
        assertThat(error(second)).isEqualTo(Errors.NONE);
        assertThat(second.response.leader()).isEqualTo(first.response.memberId());
        assertThat(second.response.generationId()).isEqualTo(1);
    }

    @Test
    void unusedMemberIdExpiresWithItsGroup_KIP394() {
        driver.join(joinRequest("g", "", "range"), 4);
        driver.advance(SESSION_MS);
        assertThat(driver.core.groups()).isEmpty();
        assertThat(driver.log).isEmpty();
    }

    @Test
    void groupWithOnlyPendingMemberIsEmpty() {
        String last = driver.join("g", "").response.memberId();
        driver.sync("g", 1, last, last);
        driver.join(joinRequest("g", "", "range"), 4);
        driver.leave("g", new MemberIdentity().setMemberId(last));
        assertThat(driver.core.state().group("g").orElseThrow().stateName()).isEqualTo("Empty");
    }

    @Test
    void syncMustNameProtocol_KIP559() throws Exception {
        SyncGroupHandler handler = new SyncGroupHandler(null, null);
        SyncGroupRequestData request =
                new SyncGroupRequestData().setGroupId("g").setProtocolType("consumer");
        assertThat(handler.respond(null, (short) 5, request).get().errorCode())
                .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL.code());
    }

    /** Clients treat an unexpected error code as fatal. */
    @Test
    void heartbeatSucceedsWhileCoordinatorLoads() {
        var handler = new SingleGroupHandlers(null, null).heartbeat();
        HeartbeatRequestData request = new HeartbeatRequestData();
        assertThat(handler.failure((short) 4, request, Errors.COORDINATOR_LOAD_IN_PROGRESS)
                        .errorCode())
                .isZero();
        assertThat(handler.failure((short) 4, request, Errors.NOT_COORDINATOR).errorCode())
                .isEqualTo(Errors.NOT_COORDINATOR.code());
    }

    @ParameterizedTest
    @CsvSource({"COORDINATOR_LOAD_IN_PROGRESS, REBALANCE_IN_PROGRESS", "NOT_COORDINATOR, NOT_COORDINATOR"})
    void syncFailsWithAnErrorThatClientsRetry(Errors cause, Errors expected) {
        var response = new SyncGroupHandler(null, null).failure((short) 5, new SyncGroupRequestData(), cause);
        assertThat(Errors.forCode(response.errorCode())).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({"9, NOT_COORDINATOR", "10, COORDINATOR_NOT_AVAILABLE"})
    void offsetFetchFailsWithAnErrorThatClientsRetry(short version, Errors expected) {
        var request = new OffsetFetchRequestData().setGroups(List.of(new OffsetFetchRequestGroup()));
        var response = new OffsetFetchHandler(null, null).failure(version, request, Errors.COORDINATOR_NOT_AVAILABLE);
        assertThat(Errors.forCode(response.groups().get(0).errorCode())).isEqualTo(expected);
    }

    @Test
    void unknownMemberIdIsRejected() {
        assertThat(error(driver.join("g", "unheard-of"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        stableGroup("g", 1);
        assertThat(error(driver.join("g", "unheard-of"))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void sessionTimeoutMustBeWithinBrokerLimits() {
        Sent<JoinGroupResponseData> tooShort =
                driver.join(joinRequest("g", "", "range").setSessionTimeoutMs(5999), 3);
        Sent<JoinGroupResponseData> tooLong =
                driver.join(joinRequest("g", "", "range").setSessionTimeoutMs(1_800_001), 3);
        assertThat(error(tooShort)).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
        assertThat(error(tooLong)).isEqualTo(Errors.INVALID_SESSION_TIMEOUT);
    }

    @Test
    void onlyLeaderReceivesMemberList() {
        Sent<JoinGroupResponseData> one = driver.join("g", "");
        Sent<JoinGroupResponseData> two = driver.join("g", "");
        assertThat(two.isDone()).isFalse();
        String leader = one.response.memberId();
        one = driver.join("g", leader);
        assertThat(one.response.members()).hasSize(2);
        assertThat(two.response.members()).isEmpty();
        assertThat(two.response.leader()).isEqualTo(leader);
        assertThat(one.response.generationId())
                .isEqualTo(two.response.generationId())
                .isEqualTo(2);
    }

    @Test
    void initialRebalanceDelayRepeatsWhileMembersArrive_KIP134() {
        CoreDriver slow = new CoreDriver(TestGroups.DEFAULT_CONFIG);
        Sent<JoinGroupResponseData> one = slow.join("g", "");
        slow.advance(2999);
        Sent<JoinGroupResponseData> two = slow.join("g", "");
        slow.advance(2999);
        assertThat(one.isDone()).isFalse();
        slow.advance(2);
        assertThat(one.response.members()).hasSize(2);
        assertThat(two.isDone()).isTrue();
    }

    @Test
    void initialRebalanceDelayIsCappedByRebalanceTimeout_KIP134() {
        CoreDriver slow = new CoreDriver(TestGroups.DEFAULT_CONFIG);
        Sent<JoinGroupResponseData> first =
                slow.join(joinRequest("g", "", "range").setRebalanceTimeoutMs(7000), 3);
        for (int i = 0; i < 7; i++) {
            slow.join(joinRequest("g", "", "range").setRebalanceTimeoutMs(7000), 3);
            slow.advance(1000);
        }
        assertThat(first.isDone()).isTrue();
    }

    /** The range assignor of kafka-clients would take a single member minutes for 100,000 partitions. */
    @Test
    void singleMemberWithManyPartitionsAvoidsRangeAssignor() {
        driver.createTopic("t", SingleMemberProtocol.MANY_PARTITIONS);
        assertThat(protocolOf("few", "range", "cooperative-sticky")).isEqualTo("range");

        CoreDriver wide = CoreDriver.withoutDelay();
        wide.createTopic("t", SingleMemberProtocol.MANY_PARTITIONS + 1);
        Sent<JoinGroupResponseData> one = wide.join(joinRequest("g", "", "range", "cooperative-sticky"), 3);
        assertThat(one.response.protocolName()).isEqualTo("cooperative-sticky");
        assertThat(wide.join(joinRequest("old", "", "range"), 3).response.protocolName())
                .as("the only supported protocol")
                .isEqualTo("range");

        Sent<JoinGroupResponseData> two = wide.join(joinRequest("g", "", "range", "cooperative-sticky"), 3);
        wide.join(joinRequest("g", one.response.memberId(), "range", "cooperative-sticky"), 3);
        assertThat(two.response.protocolName()).as("both members prefer it").isEqualTo("range");
    }

    private String protocolOf(String group, String... protocols) {
        return driver.join(joinRequest(group, "", protocols), 3).response.protocolName();
    }

    @Test
    void eachMemberVotesForItsFirstCommonProtocol() {
        Sent<JoinGroupResponseData> one = driver.join(joinRequest("g", "", "a", "b", "c"), 3);
        Sent<JoinGroupResponseData> two = driver.join(joinRequest("g", "", "c", "b"), 3);
        Sent<JoinGroupResponseData> three = driver.join(joinRequest("g", "", "c", "b"), 3);
        one = driver.join(joinRequest("g", one.response.memberId(), "a", "b", "c"), 3);
        assertThat(List.of(one, two, three))
                .allSatisfy(sent -> assertThat(sent.response.protocolName()).isEqualTo("c"));
    }

    @Test
    void memberWithoutCommonProtocolIsRejected() {
        stableGroup("g", 1);
        assertThat(error(driver.join(joinRequest("g", "", "other"), 3))).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(error(driver.join(joinRequest("g", "", "range").setProtocolType("connect"), 3)))
                .isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(error(driver.join(joinRequest("new", ""), 3))).isEqualTo(Errors.INCONSISTENT_GROUP_PROTOCOL);
    }

    @Test
    void groupSizeIsLimitedByGroupMaxSize_KIP389() {
        driver.config = new GroupConfig(6000, 1_800_000, 0, 1, 1, 1, 1);
        stableGroup("g", 1);
        assertThat(error(driver.join("g", ""))).isEqualTo(Errors.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void followerRejoiningWithSameMetadataCausesNoRebalance() {
        List<String> members = stableGroup("g", 2);
        Sent<JoinGroupResponseData> retry = driver.join("g", members.get(1));
        assertThat(retry.response.generationId()).isEqualTo(2);
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.NONE);
    }

    @Test
    void leaderRejoiningStartsRebalance() {
        List<String> members = stableGroup("g", 2);
        assertThat(driver.join("g", members.get(0)).isDone()).isFalse();
        assertThat(driver.heartbeat("g", 2, members.get(1))).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
    }

    // ---- rebalancing

    @Test
    void memberIsRemovedAfterRebalanceTimeout() {
        List<String> members = stableGroup("g", 2);
        Sent<JoinGroupResponseData> newcomer = driver.join("g", "");
        for (int i = 0; i < 12; i++) {
            driver.heartbeat("g", 2, members.get(0));
            driver.heartbeat("g", 2, members.get(1));
            driver.advance(REBALANCE_MS / 12);
        }
        assertThat(newcomer.response.members()).hasSize(1);
        assertThat(newcomer.response.leader()).isEqualTo(newcomer.response.memberId());
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void sessionTimeoutRemovesMemberAndStartsRebalance() {
        List<String> members = stableGroup("g", 2);
        driver.advance(SESSION_MS - 1);
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.NONE);
        driver.advance(2);
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.REBALANCE_IN_PROGRESS);
        assertThat(driver.heartbeat("g", 2, members.get(1))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(driver.join("g", members.get(0)).response.generationId()).isEqualTo(3);
    }

    @Test
    void memberThatDoesNotSyncInTimeIsRemoved() {
        Sent<JoinGroupResponseData> one = driver.join("g", "");
        Sent<JoinGroupResponseData> two = driver.join("g", "");
        one = driver.join("g", one.response.memberId());
        Sent<SyncGroupResponseData> waiting = driver.sync("g", 2, two.response.memberId());
        for (int i = 0; i < 12; i++) {
            driver.heartbeat("g", 2, one.response.memberId());
            driver.advance(REBALANCE_MS / 12);
        }
        assertThat(waiting.response.errorCode()).isEqualTo(Errors.REBALANCE_IN_PROGRESS.code());
        assertThat(driver.heartbeat("g", 2, one.response.memberId())).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(driver.join("g", two.response.memberId()).response.leader()).isEqualTo(two.response.memberId());
    }

    @Test
    void leaderSyncCompletesAllWaitingSyncs() {
        Sent<JoinGroupResponseData> one = driver.join("g", "");
        Sent<JoinGroupResponseData> two = driver.join("g", "");
        driver.join("g", one.response.memberId());
        Sent<SyncGroupResponseData> waiting = driver.sync("g", 2, two.response.memberId());
        assertThat(waiting.isDone()).isFalse();
        Sent<SyncGroupResponseData> leaders =
                driver.sync("g", 2, one.response.memberId(), one.response.memberId(), two.response.memberId());
        assertThat(text(waiting.response.assignment())).isEqualTo(two.response.memberId());
        assertThat(text(leaders.response.assignment())).isEqualTo(one.response.memberId());
        assertThat(leaders.response.protocolName()).isEqualTo("range");
        Sent<SyncGroupResponseData> retry = driver.sync("g", 2, two.response.memberId());
        assertThat(text(retry.response.assignment())).isEqualTo(two.response.memberId());
    }

    @Test
    void requestsWithWrongGenerationAreRejected() {
        List<String> members = stableGroup("g", 1);
        assertThat(driver.heartbeat("g", 0, members.get(0))).isEqualTo(Errors.ILLEGAL_GENERATION);
        assertThat(driver.sync("g", 2, members.get(0)).response.errorCode())
                .isEqualTo(Errors.ILLEGAL_GENERATION.code());
        assertThat(driver.heartbeat("g", 1, "other")).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(driver.heartbeat("nobody", 1, "other")).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void leaveStartsRebalanceImmediately_KIP800() {
        List<String> members = stableGroup("g", 2);
        var response = driver.leave(
                "g",
                new MemberIdentity().setMemberId(members.get(0)).setReason("done"),
                new MemberIdentity().setMemberId("other"));
        assertThat(response.members())
                .extracting(row -> Errors.forCode(row.errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_MEMBER_ID);
        Sent<JoinGroupResponseData> rest = driver.join("g", members.get(1));
        assertThat(rest.response.leader()).isEqualTo(members.get(1));
    }

    @Test
    void groupIsEmptyAndKeepsGenerationAfterAllMembersLeave() {
        List<String> members = stableGroup("g", 1);
        driver.leave("g", new MemberIdentity().setMemberId(members.get(0)));
        assertThat(driver.core.groups()).singleElement().satisfies(group -> {
            assertThat(group.stateName()).isEqualTo("Empty");
            assertThat(((ClassicGroup) group).generation()).isEqualTo(2);
        });
        driver.restart();
        assertThat(driver.join("g", "").response.generationId()).isEqualTo(3);
    }

    @Test
    void stableGroupSurvivesRestart() {
        List<String> members = stableGroup("g", 2);
        driver.restart();
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.NONE);
        assertThat(text(driver.sync("g", 2, members.get(1)).response.assignment()))
                .isEqualTo(members.get(1));
        driver.advance(SESSION_MS + 1);
        assertThat(driver.heartbeat("g", 2, members.get(0))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void waitingRequestsFailWhenCoordinatorMoves() {
        driver.join("g", "");
        Sent<JoinGroupResponseData> waiting = driver.join("g", "");
        driver.core.onUnload(Errors.NOT_COORDINATOR).forEach(DeferredResponse::send);
        assertThat(error(waiting)).isEqualTo(Errors.NOT_COORDINATOR);
    }

    // ---- static members

    @Test
    void staticMemberRejoinsWithoutRebalanceAndFencesOldInstance_KIP345() {
        Sent<JoinGroupResponseData> one = driver.joinStatic("g", "", "i1", 5);
        Sent<JoinGroupResponseData> two = driver.joinStatic("g", "", "i2", 5);
        driver.joinStatic("g", one.response.memberId(), "i1", 5);
        driver.sync("g", 2, one.response.memberId(), one.response.memberId(), two.response.memberId());
        Sent<JoinGroupResponseData> back = driver.joinStatic("g", "", "i2", 5);
        assertThat(back.response.generationId()).isEqualTo(2);
        assertThat(back.response.memberId()).isNotEqualTo(two.response.memberId());
        Sent<SyncGroupResponseData> sync = driver.sync("g", 2, back.response.memberId());
        assertThat(text(sync.response.assignment())).isEqualTo(two.response.memberId());
        assertThat(error(driver.joinStatic("g", two.response.memberId(), "i2", 5)))
                .isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(driver.heartbeat("g", 2, one.response.memberId())).isEqualTo(Errors.NONE);
    }

    @Test
    void returningStaticLeaderSkipsAssignment_KIP814() {
        Sent<JoinGroupResponseData> one = driver.joinStatic("g", "", "i1", 9);
        driver.sync("g", 1, one.response.memberId(), one.response.memberId());
        Sent<JoinGroupResponseData> back = driver.joinStatic("g", "", "i1", 9);
        assertThat(back.response.skipAssignment()).isTrue();
        assertThat(back.response.leader()).isEqualTo(back.response.memberId());
        assertThat(back.response.members()).hasSize(1);
        Sent<JoinGroupResponseData> older = driver.joinStatic("g", "", "i1", 8);
        assertThat(older.response.skipAssignment()).isFalse();
        assertThat(older.response.leader()).isEqualTo(back.response.memberId());
        assertThat(older.response.members()).isEmpty();
    }

    @Test
    void staticMemberIsRemovedByInstanceId_KIP345() {
        Sent<JoinGroupResponseData> one = driver.joinStatic("g", "", "i1", 5);
        driver.sync("g", 1, one.response.memberId(), one.response.memberId());
        var response = driver.leave("g", new MemberIdentity().setGroupInstanceId("i1"));
        assertThat(response.members().get(0).errorCode()).isEqualTo(Errors.NONE.code());
        var wrong = driver.leave("g", new MemberIdentity().setGroupInstanceId("i1"));
        assertThat(wrong.members().get(0).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
    }

    @Test
    void absentStaticMemberStaysUntilSessionTimeout_KIP345() {
        Sent<JoinGroupResponseData> one = driver.joinStatic("g", "", "i1", 5);
        driver.sync("g", 1, one.response.memberId(), one.response.memberId());
        Sent<JoinGroupResponseData> two = driver.joinStatic("g", "", "i2", 5);
        driver.advance(SESSION_MS - 1);
        assertThat(two.isDone()).isFalse();
        driver.advance(2);
        assertThat(two.response.members()).hasSize(1);
    }

    // ---- helpers

    /** Creates a stable group whose generation equals its number of members. */
    private List<String> stableGroup(String group, int members) {
        Sent<JoinGroupResponseData> leader = driver.join(group, "");
        List<Sent<JoinGroupResponseData>> others = new java.util.ArrayList<>();
        String leaderId = leader.response.memberId();
        if (members == 2) {
            others.add(driver.join(group, ""));
            driver.join(group, leaderId);
        }
        List<String> ids = new java.util.ArrayList<>(List.of(leaderId));
        others.forEach(other -> ids.add(other.response.memberId()));
        driver.sync(group, members, leaderId, ids.toArray(String[]::new));
        ids.stream().skip(1).forEach(id -> driver.sync(group, members, id));
        return ids;
    }

    private static String text(byte[] assignment) {
        return new String(assignment, StandardCharsets.UTF_8);
    }

    private static Errors error(Sent<JoinGroupResponseData> sent) {
        return Errors.forCode(sent.response.errorCode());
    }
}
