package io.braid.broker.group.streams;

import static io.braid.broker.group.streams.StreamsRequests.beat;
import static io.braid.broker.group.streams.StreamsRequests.join;
import static io.braid.broker.group.streams.StreamsRequests.reading;
import static io.braid.broker.group.streams.StreamsRequests.report;
import static io.braid.broker.group.streams.StreamsRequests.tasks;
import static io.braid.broker.group.streams.StreamsRequests.topology;
import static io.braid.broker.group.streams.StreamsRequests.wordCount;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.consumer.Requests;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.image.TopicImage;
import io.braid.protocol.message.ByteWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Endpoint;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.KeyValue;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.junit.jupiter.api.Test;

/** The rules of the streams protocol (KIP-1071), on a core. */
class StreamsGroupTest {
    private static final Topology WORD_COUNT = wordCount("");
    private static final List<String> ALL = List.of("A0_0", "A0_1", "A1_0", "A1_1");

    private final StreamsHarness h = new StreamsHarness();

    @Test
    void tasksAreAssignedOnceSourceAndInternalTopicsExist() {
        StreamsGroupHeartbeatResponseData joined = h.send(join("a", WORD_COUNT));
        assertThat(detail(joined, Status.MISSING_SOURCE_TOPICS)).contains("lines");
        assertThat(joined.heartbeatIntervalMs()).isEqualTo(5000);
        h.core.restart();
        assertThat(h.group().stateName()).isEqualTo("NotReady");

        h.core.createTopic("lines", 2);
        assertThat(detail(beatOf("a"), Status.MISSING_INTERNAL_TOPICS)).contains("counts, words");
        assertThat(h.toCreate)
                .extracting(topic -> topic.name()
                        + topic.numPartitions()
                        + topic.replicationFactor()
                        + topic.configs().size())
                .containsExactly("counts2-11", "words2-10");

        h.group().internalTopics().onFailed("Denied.");
        assertThat(detail(beatOf("a"), Status.MISSING_INTERNAL_TOPICS)).endsWith("Denied.");
        assertThat(h.toCreate).as("too early for another attempt").isEmpty();
        h.core.advance(5000);
        beatOf("a");
        assertThat(h.toCreate).hasSize(2);

        h.core.createTopic("words", 2);
        h.core.createTopic("counts", 2);
        StreamsGroupHeartbeatResponseData ready = beatOf("a");
        assertThat(ready.status()).isEmpty();
        assertThat(tasks(ready)).isEqualTo(ALL);
        assertThat(h.group().stateName()).isEqualTo("Stable");

        h.core.growTopic("lines", 3);
        assertThat(detail(beatOf("a"), Status.INCORRECTLY_PARTITIONED_TOPICS))
                .contains("has 2 partitions, but the topology needs 3");
    }

    @Test
    void firstAssignmentWaitsForTheInitialDelay() {
        h.createWordCountTopics(2);
        h.configure("streams.initial.rebalance.delay.ms", 3000);
        assertThat(detail(h.send(join("a", WORD_COUNT)), Status.ASSIGNMENT_DELAYED))
                .isNotEmpty();
        h.core.advance(2999);
        assertThat(tasks(h.send(join("b", WORD_COUNT)))).isEmpty();
        h.core.advance(1);
        assertThat(tasks(beatOf("a"))).hasSize(2);
        assertThat(tasks(beatOf("b"))).hasSize(2);
    }

    @Test
    void lowerInitialDelayShortensTheRunningDelay() {
        h.createWordCountTopics(2);
        h.configure("streams.initial.rebalance.delay.ms", Integer.MAX_VALUE);
        h.send(join("a", WORD_COUNT));

        h.configure("streams.initial.rebalance.delay.ms", 1000);

        assertThat(detail(beatOf("a"), Status.ASSIGNMENT_DELAYED)).isNotEmpty();
        h.core.advance(1000);
        assertThat(tasks(beatOf("a"))).isEqualTo(ALL);
    }

    @Test
    void taskMovesOnlyAfterItsOwnerHasStartedAndRevokedIt() {
        h.createWordCountTopics(2);
        h.send(join("a", WORD_COUNT));
        h.send(join("b", WORD_COUNT));

        assertThat(tasks(reportOf("a", List.of())))
                .as("a may still start all tasks")
                .isEqualTo(ALL);
        assertThat(tasks(beatOf("b"))).isNull();
        assertThat(tasks(reportOf("a", ALL))).containsExactly("A0_0", "A1_0");
        assertThat(tasks(beatOf("b"))).isNull();
        assertThat(h.group().stateName()).isEqualTo("Reconciling");
        reportOf("a", List.of("A0_0", "A1_0"));

        assertThat(tasks(beatOf("b"))).containsExactly("A0_1", "A1_1");
    }

    @Test
    void memberThatNeverAcknowledgesIsRemovedAfterItsRebalanceTimeout() {
        h.createWordCountTopics(2);
        h.send(join("a", WORD_COUNT));
        h.send(join("b", WORD_COUNT));
        beatOf("a");
        h.core.advance(20_000);
        beatOf("a");
        h.core.advance(10_000);

        assertThat(h.group().member("a")).isNull();
        assertThat(tasks(beatOf("b"))).isEqualTo(ALL);
    }

    @Test
    void newCoordinatorAppliesTheSessionTimeoutOfTheGroup() {
        h.configure("streams.session.timeout.ms", 60_000);
        twoMembers();
        h.core.restart();

        h.core.advance(59_999);
        assertThat(h.group().memberCount()).isEqualTo(2);
        h.core.advance(1);
        assertThat(h.group().memberCount()).isZero();
    }

    @Test
    void standbyTaskBecomesActiveInOneResponse() {
        h.configure("streams.num.standby.replicas", 1);
        twoMembers();
        assertThat(tasks(reportOf("b", List.of()))).containsExactly("A0_1", "A1_1", "S1_0");
        reportOf("b", List.of("A0_1", "A1_1", "S1_0"));

        h.send(beat("a", -1));

        assertThat(tasks(beatOf("b"))).isEqualTo(ALL);
    }

    @Test
    void staleEpochMayCommitOnlyTasksOwnedSinceThen() {
        twoMembers();
        StreamsGroup group = h.group();
        TopicImage words = h.core.image.topic("words").orElseThrow();

        assertThat(group.checkCommit("a", null, 3, (short) 9, 0)).isEqualTo(Errors.NONE);
        assertThat(group.checkCommit("a", null, 2, (short) 9, 0)).isEqualTo(Errors.STALE_MEMBER_EPOCH);
        assertThat(group.checkCommit("", null, -1, (short) 9, 0)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
        assertThat(group.mayCommitSince("a", 2, words, 0)).isTrue();
        assertThat(group.mayCommitSince("a", 2, words, 1)).isFalse();
        assertThat(group.mayCommitSince("a", 2, h.core.image.topic("counts").orElseThrow(), 0))
                .isFalse();
        assertThat(group.isSubscribedTo(words.id(), "words")).isTrue();
        assertThat(group.memberAssignments(0, 1)
                        .get(0)
                        .partitions()
                        .apply(h.core.image)
                        .get(words.id()))
                .hasToString("[0]");
    }

    @Test
    void expiredMemberMayFetchOffsetsButNotCommitThem() {
        twoMembers();
        h.core.advance(StreamsHarness.SESSION_MS);

        assertThat(h.group().checkFetch("a", 3, 0)).isEqualTo(Errors.NONE);
        assertThat(h.group().checkCommit("a", null, 3, (short) 9, 0)).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void staticMemberInheritsItsTasksWithoutARebalance() {
        h.createWordCountTopics(2);
        h.send(join("a1", WORD_COUNT).setInstanceId("i"));
        assertThat(error(h.send(join("a2", WORD_COUNT).setInstanceId("i")))).isEqualTo(Errors.UNRELEASED_INSTANCE_ID);
        h.send(beat("a1", -2).setInstanceId("i"));

        StreamsGroupHeartbeatResponseData back = h.send(join("a2", WORD_COUNT).setInstanceId("i"));

        assertThat(back.memberEpoch()).isEqualTo(2);
        assertThat(tasks(back)).isEqualTo(ALL);
        assertThat(error(h.send(beat("a1", 2).setInstanceId("i")))).isEqualTo(Errors.FENCED_INSTANCE_ID);
        assertThat(h.group().instances().all()).containsOnlyKeys("a2");
    }

    @Test
    void endpointsAreMergedAndSentOnlyWhenTheyChange() {
        h.createWordCountTopics(1);
        Endpoint endpoint = new Endpoint().setHost("app").setPort(8080);
        h.send(join("a1", WORD_COUNT).setUserEndpoint(endpoint));
        StreamsGroupHeartbeatResponseData second = h.send(join("a2", WORD_COUNT).setUserEndpoint(endpoint));
        assertThat(second.partitionsByUserEndpoint())
                .singleElement()
                .satisfies(entry -> assertThat(entry.activePartitions())
                        .extracting(topic -> topic.topic() + topic.partitions())
                        .containsExactly("lines[0]", "words[0]"));

        var upToDate = beat("a2", second.memberEpoch()).setEndpointInformationEpoch(second.endpointInformationEpoch());
        assertThat(h.send(upToDate).partitionsByUserEndpoint()).isNull();
        h.send(beat("a1", -1));
        assertThat(h.send(upToDate).partitionsByUserEndpoint()).hasSize(1);
    }

    @Test
    void shutdownRequestReachesAllMembersUntilTheGroupIsEmpty() {
        twoMembers();
        h.send(beat("a", -1).setShutdownApplication(true));
        assertThat(detail(beatOf("b"), Status.SHUTDOWN_APPLICATION)).contains("client/127.0.0.1");
        h.send(beat("b", -1));
        assertThat(h.send(join("c", WORD_COUNT)).status()).isEmpty();
    }

    @Test
    void onlyAnEmptyGroupChangesItsTopologyOrProtocol() {
        twoMembers();
        Topology other = topology(reading("0", "lines"));
        assertThat(h.send(join("c", other)).errorMessage()).contains("different topology");
        assertThat(h.core.heartbeat(Requests.join("c", "lines")).errorCode())
                .isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
        h.core.advance(StreamsHarness.SESSION_MS);

        assertThat(tasks(h.send(join("c", other)))).containsExactly("A0_0", "A0_1");
        h.send(beat("c", -1));
        assertThat(h.core.heartbeat(Requests.join("d", "lines")).errorCode()).isZero();
        h.core.restart();
        assertThat(error(h.send(join("e", other)))).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        h.core.advance(StreamsHarness.SESSION_MS);
        assertThat(tasks(h.send(join("e", other)))).hasSize(2);
        h.core.restart();
    }

    @Test
    void unusedGroupExpiresWithAllItsRecords() {
        twoMembers();
        h.core.advance(StreamsHarness.SESSION_MS + h.core.config.offsetsCheckIntervalMs());
        h.core.restart();
        assertThat(h.core.core().groups()).isEmpty();
        assertThat(error(h.send(beat("a", 3)))).isEqualTo(Errors.UNKNOWN_MEMBER_ID);
    }

    @Test
    void recordsKeepTheirBytes() {
        h.createWordCountTopics(2);
        h.send(join("a", WORD_COUNT)
                .setUserEndpoint(new Endpoint().setHost("h").setPort(80))
                .setClientTags(List.of(new KeyValue().setKey("k").setValue("v"))));

        assertThat(h.core.snapshot().stream()
                        .filter(ConsumerGroupRecord.class::isInstance)
                        .map(record -> bytesOf((ConsumerGroupRecord<?>) record))
                        .collect(Collectors.joining("\n")))
                .isEqualTo("""
                        37 0002013001056c696e6573000105776f72647300000131000105776f726473000000000106636f756e7473\
                        0000010e636c65616e75702e706f6c69637907636f6d706163740000
                        32 027229a49b5ec0d41800000000000f424000
                        33 0161000006636c69656e740a2f3132372e302e302e31b0ea010000000000
                        34 01610400000200000000000000000000000000000000010002000000000000000000000000000000010100020000
                        35 016102000000000000000000000000000000000100020000000000000000000000000000000101000200
                        36 0200
                        38 016101610101685001016b017600""");
    }

    private static String bytesOf(ConsumerGroupRecord<?> record) {
        ByteWriter out = new ByteWriter();
        record.writeKey(out);
        record.writeValue(out);
        return record.type() + " " + HexFormat.of().formatHex(out.toByteArray());
    }

    /** Starts a and b, and moves partition 1 of both subtopologies from a to b. */
    private void twoMembers() {
        h.createWordCountTopics(2);
        h.send(join("a", WORD_COUNT));
        h.send(join("b", WORD_COUNT));
        reportOf("a", tasks(reportOf("a", ALL)));
        beatOf("b");
    }

    private StreamsGroupHeartbeatResponseData beatOf(String memberId) {
        return h.send(beat(memberId, h.group().member(memberId).epoch()));
    }

    private StreamsGroupHeartbeatResponseData reportOf(String memberId, List<String> tasks) {
        return h.send(report(memberId, h.group().member(memberId).epoch(), tasks));
    }

    private static Errors error(StreamsGroupHeartbeatResponseData response) {
        return Errors.forCode(response.errorCode());
    }

    private static String detail(StreamsGroupHeartbeatResponseData response, Status status) {
        assertThat(response.status()).extracting(one -> one.statusCode()).containsExactly(status.code());
        return response.status().get(0).statusDetail();
    }
}
