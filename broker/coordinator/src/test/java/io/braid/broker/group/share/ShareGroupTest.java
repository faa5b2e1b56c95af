package io.braid.broker.group.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.GroupHarness;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.protocol.message.ByteWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ShareGroupTest {
    private static final String GROUP = GroupHarness.GROUP;
    private static final int SESSION_MS = 45_000;

    private final GroupHarness core = new GroupHarness(
            ConsumerGroupConfig.DEFAULT, new ShareGroupConfig(SESSION_MS, 5000, image -> 0, 10).protocol());

    @Test
    void membersShareAPartitionAndSurviveAFailover() {
        Uuid jobs = core.createTopic("jobs", 1);
        var a = send("a", 0, "jobs");
        var b = send("b", 0, "jobs");
        assertThat(topics(a)).isEqualTo(topics(b)).containsExactly(jobs);

        core.compact();
        core.compact();
        core.restart();

        int records = core.log.size();
        var idle = send("b", b.memberEpoch());
        assertThat(idle.memberEpoch()).isEqualTo(b.memberEpoch());
        assertThat(idle.assignment()).isNull();
        assertThat(core.log).hasSize(records);
    }

    @Test
    void assignmentFollowsTopicsAndIsRepeatedAfterLostResponses() {
        int epoch = send("a", 0, "jobs", "mail").memberEpoch();
        Uuid jobs = core.createTopic("jobs", 2);
        assertThat(topics(send("a", epoch))).containsExactly(jobs);
        Uuid mail = core.createTopic("mail", 2);
        assertThat(topics(send("a", epoch))).containsExactly(jobs, mail);
        var repeated = send("a", epoch);
        assertThat(topics(repeated)).containsExactly(jobs, mail);
        assertThat(topics(send("a", repeated.memberEpoch(), "mail"))).containsExactly(mail);
        assertThat(send("a", epoch).errorCode()).isEqualTo(Errors.FENCED_MEMBER_EPOCH.code());
    }

    @Test
    void emptyGroupNeitherExpiresNorChangesItsType() {
        int epoch = send("a", 0, "jobs").memberEpoch();
        core.advance(SESSION_MS + 2 * core.config.offsetsRetentionMs());

        assertThat(send("a", epoch).errorCode()).isEqualTo(Errors.UNKNOWN_MEMBER_ID.code());
        assertThat(joinAsConsumer()).isEqualTo(Errors.GROUP_ID_NOT_FOUND);
        assertThat(decide(ShareGroups::describe).groupState()).isEqualTo("Empty");

        decide(ShareGroups::remove);
        core.restart();
        assertThat(joinAsConsumer()).isEqualTo(Errors.NONE);
        assertThat(send("a", 0, "jobs").errorMessage()).contains("is not a share group");
    }

    @Test
    void membersCannotJoinWhileQueuesChange() {
        decide((context, group) -> ShareGroups.create(context, group, ""));
        decide(ShareGroups::startChange);
        assertThat(send("a", 0, "jobs").errorCode()).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        decide(ShareGroups::endChange);
        assertThat(send("a", 0, "jobs").errorCode()).isZero();
        assertThat(decide(ShareGroups::startChange).error()).isEqualTo(Errors.NON_EMPTY_GROUP);
    }

    /** Pins the format of {@code metadata.version} 12. */
    @Test
    void recordsKeepTheirBytes() {
        core.createTopic("jobs", 2);
        send("a", 0, "jobs");
        assertThat(core.snapshot().stream().map(ConsumerGroupRecord.class::cast).map(record -> {
                    ByteWriter out = new ByteWriter();
                    record.writeKey(out);
                    record.writeValue(out);
                    return record.type() + " " + HexFormat.of().formatHex(out.toByteArray());
                }))
                .containsExactly(
                        "48 025609a734725e1b0500000000000f424000",
                        "49 016100000163022f680001046a6f627300000000",
                        "50 016104000001000000000000000700000000000000010100020000",
                        "51 0161010000000000000007000000000000000101000200",
                        "52 0200");
    }

    private Errors joinAsConsumer() {
        return Errors.forCode(core.heartbeat(new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(GROUP)
                        .setMemberId("c")
                        .setRebalanceTimeoutMs(1000)
                        .setSubscribedTopicNames(List.of("jobs"))
                        .setTopicPartitions(List.of()))
                .errorCode());
    }

    private static List<Uuid> topics(ShareGroupHeartbeatResponseData response) {
        return response.assignment().topicPartitions().stream()
                .map(topic -> topic.topicId())
                .toList();
    }

    private ShareGroupHeartbeatResponseData send(String member, int epoch, String... topics) {
        var request = new ShareGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(member)
                .setMemberEpoch(epoch)
                .setSubscribedTopicNames(topics.length == 0 ? null : List.of(topics));
        return decide((context, group) ->
                new ShareHeartbeat(context, request, new RequestInfo("c", "/h", (short) 1)).decide());
    }

    private <R> R decide(BiFunction<DecisionContext, String, R> decision) {
        return core.<R>call((context, reply) -> context.respond(reply, decision.apply(context, GROUP)));
    }
}
