package io.braid.client.consumer.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.PartitionSet;
import io.braid.client.network.Backoff;
import io.braid.protocol.scan.AssignmentRanges;
import io.braid.protocol.scan.RangeSet;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the member's side of KIP-848. */
class ServerAssignedMembershipTest {
    private static final long SECOND = 1_000_000_000L;
    private static final Uuid ID = new Uuid(1, 1);
    private static final Uuid OTHER_ID = new Uuid(2, 2);
    private static final int INTERVAL_MS = 5000;

    private long nowNs = 1000 * SECOND;
    private ServerAssignedMembership member = member(builder -> builder);
    private MemberCall call;

    private ServerAssignedMembership member(UnaryOperator<GroupConfig.Builder> settings) {
        GroupConfig config = settings.apply(GroupConfig.builder("g")).build();
        Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofMillis(10), () -> 0.5);
        return new ServerAssignedMembership(config, "me", backoff, nowNs);
    }

    private static PartitionSet of(int... partitions) {
        PartitionSet.Builder set = PartitionSet.builder();
        Arrays.stream(partitions).forEach(partition -> set.add("t", ID, partition));
        return set.build();
    }

    private ConsumerGroupHeartbeatRequestData sends() {
        call = member.poll(nowNs).orElseThrow(() -> new AssertionError("no request to send"));
        return (ConsumerGroupHeartbeatRequestData) call.request();
    }

    private List<Event> notified(int epoch, Integer... partitions) {
        ConsumerGroupHeartbeatResponseData response = respond(epoch);
        response.setAssignment(new ConsumerGroupHeartbeatResponseData.Assignment()
                .setTopicPartitions(List.of(new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                        .setTopicId(ID)
                        .setPartitions(List.of(partitions)))));
        member.onResponse(call, response, nowNs);
        return Event.takeFrom(member);
    }

    private static ConsumerGroupHeartbeatResponseData respond(int epoch) {
        return new ConsumerGroupHeartbeatResponseData()
                .setMemberId("me")
                .setMemberEpoch(epoch)
                .setHeartbeatIntervalMs(INTERVAL_MS);
    }

    private List<Event> reportedError(Errors error) {
        member.onResponse(call, new ConsumerGroupHeartbeatResponseData().setErrorCode(error.code()), nowNs);
        return Event.takeFrom(member);
    }

    private void know() {
        member.onTopics(List.of(new KnownTopic("t", ID, 10)), nowNs);
    }

    /** Joins at epoch 1 with the given partitions, and acknowledges them. */
    private void joined(Integer... partitions) {
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        know();
        sends();
        notified(1, partitions);
        if (partitions.length > 0) {
            sends();
            member.onResponse(call, respond(1), nowNs);
        }
        assertThat(Event.takeFrom(member)).isEmpty();
        assertThat(member.state()).isEqualTo(MemberState.STABLE);
    }

    private void later(long seconds) {
        nowNs += seconds * SECOND;
    }

    // ---- joining

    @Test
    void joinsWithEpochZeroAndAllFields() {
        member = member(builder -> builder.rackId("r1")
                .serverAssignor("range")
                .maxPollInterval(Duration.ofSeconds(7))
                .instanceId("one"));
        member.subscribe(Subscription.to(Set.of("b", "a")), nowNs);

        ConsumerGroupHeartbeatRequestData request = sends();

        assertThat(request)
                .isEqualTo(AssignmentRanges.announce(new ConsumerGroupHeartbeatRequestData())
                        .setGroupId("g")
                        .setMemberId("me")
                        .setMemberEpoch(0)
                        .setInstanceId("one")
                        .setRackId("r1")
                        .setServerAssignor("range")
                        .setRebalanceTimeoutMs(7000)
                        .setSubscribedTopicNames(List.of("a", "b"))
                        .setTopicPartitions(List.of()));
        assertThat(member.poll(nowNs)).as("one at a time").isEmpty();
        assertThat(member.identity()).isEqualTo(MemberIdentity.NONE);
    }

    @Test
    void subscribesByPattern() {
        member.subscribe(Subscription.matching("t.*"), nowNs);
        assertThat(sends().subscribedTopicRegex()).isEqualTo("t.*");
        notified(1);
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        ConsumerGroupHeartbeatRequestData request = sends();
        assertThat(request.subscribedTopicRegex()).as("the pattern is cleared").isEmpty();
        assertThat(request.subscribedTopicNames()).containsExactly("t");
    }

    @Test
    void sendsOnlyChangedFields() {
        joined(0, 1);
        assertThat(member.poll(nowNs)).isEmpty();
        assertThat(member.nextNs(nowNs)).isEqualTo(nowNs + INTERVAL_MS * 1_000_000L);
        later(5);

        assertThat(sends())
                .isEqualTo(AssignmentRanges.announce(new ConsumerGroupHeartbeatRequestData())
                        .setGroupId("g")
                        .setMemberId("me")
                        .setMemberEpoch(1));
    }

    @Test
    void memberWithAWideAssignmentSendsItsFirstHeartbeatsEarly() {
        joined(IntStream.range(0, 100_000).boxed().toArray(Integer[]::new));

        for (int i = 0; i < 20; i++) {
            assertThat(member.nextNs(nowNs)).isEqualTo(nowNs + SECOND / 10);
            nowNs = member.nextNs(nowNs);
            sends();
            member.onResponse(call, respond(1), nowNs);
        }

        assertThat(member.nextNs(nowNs)).isEqualTo(nowNs + INTERVAL_MS * 1_000_000L);
    }

    @Test
    void emptyFirstAssignmentIsReported() {
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        know();
        sends();

        assertThat(notified(1)).containsExactly(new Event.Assign(PartitionSet.EMPTY, PartitionSet.EMPTY));
        assertThat(member.identity()).isEqualTo(new MemberIdentity("me", 1));
    }

    // ---- reconciling

    @Test
    void acknowledgesNewPartitionsImmediately() {
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        know();
        sends();

        assertThat(notified(1, 0, 1)).containsExactly(new Event.Assign(of(0, 1), of(0, 1)));
        assertThat(sends().topicPartitions())
                .isEqualTo(List.of(new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                        .setTopicId(ID)
                        .setPartitions(List.of(0, 1))));
    }

    @Test
    void revokesBeforeAdding() {
        joined(0, 1);
        later(5);
        sends();
        assertThat(notified(2, 1, 2)).containsExactly(new Event.Revoke(1, of(0)));
        assertThat(member.owned()).as("until the revocation completes").isEqualTo(of(0, 1));
        assertThat(member.state()).isEqualTo(MemberState.REVOKING);
        later(5);
        assertThat(sends().topicPartitions()).as("keeps sending heartbeats").isNull();
        member.onResponse(call, respond(2), nowNs);

        member.onRevoked(1, nowNs);

        assertThat(Event.takeFrom(member)).containsExactly(new Event.Assign(of(2), of(1, 2)));
        assertThat(sends().topicPartitions().get(0).partitions()).containsExactly(1, 2);
    }

    @Test
    void newerAssignmentAppliesAfterRevocationCompletes() {
        joined(0, 1);
        later(5);
        sends();
        notified(2, 1);
        later(5);
        sends();
        assertThat(notified(3, 5)).as("during the revocation").isEmpty();

        member.onRevoked(1, nowNs);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Revoke(2, of(1)));
        member.onRevoked(1, nowNs);
        assertThat(Event.takeFrom(member)).as("an obsolete revocation").isEmpty();
        member.onRevoked(2, nowNs);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Assign(of(5), of(5)));
    }

    @Test
    void requestsMissingTopicNamesAndAssignsKnownTopics() {
        member.subscribe(Subscription.matching(".*"), nowNs);
        know();
        sends();
        ConsumerGroupHeartbeatResponseData response = respond(1);
        response.setAssignment(new ConsumerGroupHeartbeatResponseData.Assignment()
                .setTopicPartitions(List.of(
                        new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                                .setTopicId(ID)
                                .setPartitions(List.of(0)),
                        new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                                .setTopicId(OTHER_ID)
                                .setPartitions(List.of(3)))));
        member.onResponse(call, response, nowNs);
        assertThat(Event.takeFrom(member))
                .containsExactly(new Event.WantTopics(Set.of(), Set.of(OTHER_ID)), new Event.Assign(of(0), of(0)));

        member.onTopics(List.of(new KnownTopic("u", OTHER_ID, 4)), nowNs);

        PartitionSet added = PartitionSet.range("u", OTHER_ID, 3, 4);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Assign(added, of(0).union(added)));
    }

    @Test
    void acknowledgesTheWithdrawalOfATopicWhoseNameItNeverLearned() {
        member.subscribe(Subscription.matching("t.*"), nowNs);
        sends();
        notified(1, 0);
        later(60);
        sends();

        member.onResponse(call, respond(1).setAssignment(new ConsumerGroupHeartbeatResponseData.Assignment()), nowNs);

        assertThat(sends().topicPartitions()).isEmpty();
    }

    // ---- ranges

    private void joinedWithRange(int partitions) {
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        know();
        sends();
        ConsumerGroupHeartbeatResponseData response = respond(1);
        AssignmentRanges.add(response, Map.of(ID, RangeSet.range(0, partitions)));
        member.onResponse(call, response, nowNs);
        PartitionSet all = PartitionSet.range("t", ID, 0, partitions);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Assign(all, all));
    }

    @Test
    void reportsRangesAlsoAfterTheCoordinatorMoved() {
        joinedWithRange(10_000_000);
        sends();
        reportedError(Errors.NOT_COORDINATOR);
        later(1);

        ConsumerGroupHeartbeatRequestData request = sends();
        assertThat(request.topicPartitions())
                .as("unchanged, for a node that skips the ranges")
                .isNull();
        assertThat(AssignmentRanges.of(request)).contains(Map.of(ID, RangeSet.range(0, 10_000_000)));
        member.onResponse(call, AssignmentRanges.announce(respond(1)), nowNs);
        assertThat(member.poll(nowNs)).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {"NONE", "FENCED_MEMBER_EPOCH"})
    void repeatsSkippedRangesAsLists(Errors error) {
        joinedWithRange(5000);
        sends();
        member.onResponse(call, respond(1).setErrorCode(error.code()), nowNs);

        assertThat(Event.takeFrom(member)).isEmpty();
        assertThat(sends().topicPartitions().get(0).partitions()).hasSize(5000);
        assertThat(reportedError(Errors.FENCED_MEMBER_EPOCH)).singleElement().isInstanceOf(Event.Lose.class);
    }

    @Test
    void failsIfAnOlderCoordinatorCannotDecodeItsPartitions() {
        joinedWithRange(10_000_000);
        sends();
        member.onResponse(call, respond(1), nowNs);

        assertThat(member.poll(nowNs)).isEmpty();
        assertThat(Event.takeFrom(member))
                .last()
                .isInstanceOf(Event.Fail.class)
                .asString()
                .contains("upgrade the brokers");
    }

    // ---- failures

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {"FENCED_MEMBER_EPOCH", "UNKNOWN_MEMBER_ID"})
    void fencedMemberLosesEverythingAndRejoins(Errors error) {
        joined(0, 1);
        later(5);
        sends();

        assertThat(reportedError(error)).containsExactly(new Event.Lose(of(0, 1)));
        assertThat(member.identity()).isEqualTo(MemberIdentity.NONE);
        ConsumerGroupHeartbeatRequestData request = sends();
        assertThat(request.memberEpoch()).isZero();
        assertThat(request.memberId()).isEqualTo("me");
        assertThat(request.topicPartitions()).isEmpty();
    }

    @Test
    void revocationIsIgnoredAfterFencing() {
        joined(0, 1);
        later(5);
        sends();
        notified(2, 1);
        later(5);
        sends();
        assertThat(reportedError(Errors.FENCED_MEMBER_EPOCH)).containsExactly(new Event.Lose(of(0, 1)));
        sends();
        notified(1, 7);
        member.onRevoked(1, nowNs);

        assertThat(Event.takeFrom(member)).isEmpty();
        assertThat(member.owned()).isEqualTo(of(7));
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {"NOT_COORDINATOR", "COORDINATOR_NOT_AVAILABLE", "COORDINATOR_LOAD_IN_PROGRESS"})
    void retriableErrorSendsFullHeartbeatAndKeepsPartitions(Errors error) {
        joined(0, 1);
        later(5);
        sends();

        boolean moved = error != Errors.COORDINATOR_LOAD_IN_PROGRESS;
        assertThat(reportedError(error)).isEqualTo(moved ? List.of(new Event.CoordinatorMoved()) : List.of());
        assertThat(member.poll(nowNs)).as("during the backoff").isEmpty();
        nowNs = member.nextNs(nowNs);
        ConsumerGroupHeartbeatRequestData request = sends();
        assertThat(request.memberEpoch()).isEqualTo(1);
        assertThat(request.subscribedTopicNames()).containsExactly("t");
        assertThat(request.topicPartitions().get(0).partitions()).containsExactly(0, 1);
    }

    @Test
    void missingResponseIsRetriedWithFullHeartbeat() {
        joined(0);
        later(5);
        sends();
        member.onNoResponse(call, nowNs);
        nowNs = member.nextNs(nowNs);

        assertThat(sends().subscribedTopicNames()).containsExactly("t");
        assertThat(member.owned()).isEqualTo(of(0));
    }

    @Test
    void unreleasedInstanceIdIsRetriedUntilTimeout() {
        member = member(builder -> builder.instanceId("one").instanceWait(Duration.ofSeconds(60)));
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        sends();
        assertThat(reportedError(Errors.UNRELEASED_INSTANCE_ID)).isEmpty();
        later(59);
        sends();
        assertThat(reportedError(Errors.UNRELEASED_INSTANCE_ID)).isEmpty();
        later(1);
        sends();

        assertThat(reportedError(Errors.UNRELEASED_INSTANCE_ID)).singleElement().isInstanceOf(Event.Fail.class);
        assertThat(member.state()).isEqualTo(MemberState.ENDED);
        assertThat(member.nextNs(nowNs)).isEqualTo(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {
                "GROUP_AUTHORIZATION_FAILED",
                "TOPIC_AUTHORIZATION_FAILED",
                "INVALID_REQUEST",
                "GROUP_MAX_SIZE_REACHED",
                "UNSUPPORTED_ASSIGNOR",
                "INVALID_REGULAR_EXPRESSION",
                "FENCED_INSTANCE_ID",
                "UNSUPPORTED_VERSION"
            })
    void fatalErrorEndsTheMembership(Errors error) {
        joined(0);
        later(5);
        sends();
        List<Event> events = reportedError(error);

        assertThat(events.get(0)).isEqualTo(new Event.Lose(of(0)));
        assertThat(((Event.Fail) events.get(1)).fatal())
                .isInstanceOf(error.exception().getClass());
        assertThat(member.poll(nowNs + 100 * SECOND)).isEmpty();
    }

    // ---- leaving

    @Test
    void leavesAfterRevokingEverything() {
        joined(0, 1);
        member.leave(nowNs);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Revoke(1, of(0, 1)));
        assertThat(member.poll(nowNs)).as("not until the revocation completes").isEmpty();
        member.onRevoked(1, nowNs);

        assertThat(sends())
                .isEqualTo(new ConsumerGroupHeartbeatRequestData()
                        .setGroupId("g")
                        .setMemberId("me")
                        .setMemberEpoch(-1));
        member.onResponse(call, respond(-1), nowNs);
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Left());
        assertThat(member.state()).isEqualTo(MemberState.ENDED);
    }

    @Test
    void staticMemberLeavesWithTemporaryLeaveEpoch() {
        member = member(builder -> builder.instanceId("one"));
        joined();
        member.leave(nowNs);

        assertThat(sends().memberEpoch()).isEqualTo(-2);
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {"UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "GROUP_AUTHORIZATION_FAILED"})
    void leaveCompletesRegardlessOfError(Errors error) {
        joined();
        member.leave(nowNs);
        sends();

        assertThat(reportedError(error)).containsExactly(new Event.Left());
    }

    @Test
    void staysOutOfTheGroupWithoutSubscription() {
        joined(0);
        member.subscribe(Subscription.NONE, nowNs);
        member.onRevoked(1, nowNs);
        assertThat(sends().memberEpoch()).isEqualTo(-1);
        member.onResponse(call, respond(-1), nowNs);
        assertThat(member.state()).isEqualTo(MemberState.OUTSIDE);
        assertThat(member.nextNs(nowNs)).isEqualTo(Long.MAX_VALUE);

        member.subscribe(Subscription.to(Set.of("u")), nowNs);
        ConsumerGroupHeartbeatRequestData request = sends();
        assertThat(request.memberEpoch()).isZero();
        assertThat(request.subscribedTopicNames()).containsExactly("u");
    }

    @Test
    void leaveWaitsForInFlightJoin() {
        member.subscribe(Subscription.to(Set.of("t")), nowNs);
        sends();
        member.leave(nowNs);
        assertThat(Event.takeFrom(member)).isEmpty();
        assertThat(notified(1, 0)).as("ignores the assignment").isEmpty();

        assertThat(sends().memberEpoch()).isEqualTo(-1);
    }

    // ---- poll interval

    @Test
    void memberLeavesWhenPollIntervalExpiresAndRejoinsOnNextPoll() {
        joined(0);
        Optional<MemberCall> none = Optional.empty();
        nowNs = member.nextNs(nowNs);
        for (int beats = 0; member.state() == MemberState.STABLE && beats < 100; beats++) {
            sends();
            member.onResponse(call, respond(member.state() == MemberState.STABLE ? 1 : -1), nowNs);
            nowNs = Math.min(member.nextNs(nowNs), nowNs + 5 * SECOND);
        }
        assertThat(Event.takeFrom(member)).containsExactly(new Event.Lose(of(0)));
        assertThat(member.state()).isEqualTo(MemberState.STALE);
        assertThat(member.poll(nowNs + 1000 * SECOND)).isEqualTo(none);

        member.alive(nowNs);
        assertThat(sends().memberEpoch()).isZero();
    }
}
