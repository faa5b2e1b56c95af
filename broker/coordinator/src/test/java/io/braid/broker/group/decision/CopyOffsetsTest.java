package io.braid.broker.group.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.EndedTransactions;
import io.braid.broker.group.FetchOffsets;
import io.braid.broker.group.GroupState;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsRequest.Offset;
import io.braid.broker.peer.CopyOffsetsResponse.Outcome;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.image.CreationStamps;
import io.braid.image.RetentionPause;
import io.braid.image.TopicImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.link.MirrorState;
import io.braid.image.link.TopicMirror;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.junit.jupiter.api.Test;

/** Offsets that a mirror link copies from its source. */
class CopyOffsetsTest {
    private final CoreDriver driver = CoreDriver.withoutDelay();
    private final Uuid topic = driver.createTopic("t", 3);

    @Test
    void copyKeepsItsMetadataAndHasNoLeaderEpoch() {
        assertThat(copy(0, 700, "stream time")).isEqualTo(Outcome.COPIED);

        OffsetFetchResponsePartitions fetched = fetch();
        assertThat(fetched.committedOffset()).isEqualTo(700);
        assertThat(fetched.metadata()).isEqualTo("stream time");
        assertThat(fetched.committedLeaderEpoch()).isEqualTo(-1);
    }

    @Test
    void copyFollowsTheSourceInBothDirectionsAfterARestart() {
        copy(0, 700, "");
        driver.restart();
        copy(0, 900, "");
        assertThat(driver.committed("g", "t", 0)).isEqualTo(900);
        copy(0, 400, "");
        assertThat(driver.committed("g", "t", 0)).isEqualTo(400);
    }

    @Test
    void localCommitStaysWhileOtherPartitionsAreCopied() {
        copy(0, 700, "");
        driver.commit("g", "", -1, "t", 0, 700);
        driver.restart();

        assertThat(copy(0, 600, "")).as("the local commit is ahead").isEqualTo(Outcome.COPIED);
        assertThat(copy(true, new Offset(topic, 0, 800, ""), new Offset(topic, 1, 5, "")))
                .isEqualTo(new Result(Outcome.COMMITTED_HERE, "t"));
        assertThat(driver.committed("g", "t", 0)).isEqualTo(700);
        assertThat(driver.committed("g", "t", 1)).isEqualTo(5);
    }

    @Test
    void offsetInALocalTransactionIsNotOvertaken() {
        var request = new TxnOffsetCommitRequestData()
                .setGroupId("g")
                .setProducerId(9)
                .setTopics(List.of(new TxnOffsetCommitRequestTopic()
                        .setName("t")
                        .setPartitions(List.of(new TxnOffsetCommitRequestPartition().setCommittedOffset(7)))));
        driver.submit((Reply<TxnOffsetCommitResponseData> reply) -> new CommitOffsetsInTransaction(
                request, CoreDriver.from(4), driver.config, name -> true, 1, driver.nowMs, reply));

        assertThat(copy(0, 3, "")).isEqualTo(Outcome.COMMITTED_HERE);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
    }

    @Test
    void groupWithMembersIsSkipped() {
        driver.join("g", "");

        assertThat(copy(0, 700, "")).isEqualTo(Outcome.HAS_MEMBERS);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
    }

    @Test
    void offsetsOfOtherTopicsAndPartitionsAreIgnored() {
        copy(false, new Offset(topic, 0, 1, ""));
        copy(true, new Offset(topic, 3, 1, ""), new Offset(new Uuid(5, 5), 0, 1, ""));

        assertThat(driver.log).isEmpty();
    }

    @Test
    void metadataAboveTheLimitIsDroppedAndReported() {
        assertThat(copy(0, 700, "x".repeat(101))).isEqualTo(Outcome.METADATA_TOO_LARGE);
        int records = driver.log.size();
        assertThat(copy(0, 700, "x".repeat(101))).isEqualTo(Outcome.METADATA_TOO_LARGE);

        assertThat(driver.log).hasSize(records);
        assertThat(fetch().committedOffset()).isEqualTo(700);
        assertThat(fetch().metadata()).isEmpty();
    }

    private void pauseRetention(String value) {
        driver.controller.apply(new Command.AlterConfigs(
                List.of(new ConfigChange(
                        ConfigResourceType.BROKER,
                        "",
                        false,
                        List.of(ConfigChange.Operation.set(RetentionPause.CLUSTER_KEY, value)))),
                false));
    }

    @Test
    void offsetOutlivesItsRetentionWhileThatIsPaused() {

        copy(0, 700, "");
        pauseRetention("true");
        driver.advance(2 * driver.config.offsetsRetentionMs());
        assertThat(driver.committed("g", "t", 0)).isEqualTo(700);

        pauseRetention("false");
        driver.advance(driver.config.offsetsRetentionMs() / 2);
        assertThat(driver.committed("g", "t", 0)).isNegative();
    }

    @Test
    void copyExpiresOnlyOnceTheSourceNoLongerHasIt() {
        long retentionMs = driver.config.offsetsRetentionMs();
        copy(0, 700, "");
        driver.advance(retentionMs / 4);
        copy(0, 700, "");
        assertThat(driver.log)
                .as("an unchanged copy adds nothing to the first one and the start")
                .hasSize(2);

        driver.advance(retentionMs / 2);
        copy(0, 700, "");
        driver.advance(retentionMs / 2);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(700);

        driver.advance(retentionMs);
        assertThat(driver.committed("g", "t", 0)).isEqualTo(-1);
    }

    @Test
    void onlyACopiedGroupReadsAPromotedTopicWithoutAnOffsetFromTheStart() {
        copy(0, 700, "");
        driver.restart();
        driver.join("g", "");
        driver.join("local", "");
        Uuid source = CreationStamps.stamped(CreationStamps.blank(new Uuid(5, 5)), driver.image());
        Uuid mask = new TopicMirror(topic, "link", MirrorState.PROMOTED, topic, List.of()).translate(source);
        TopicImage promoted = driver.image()
                .topic(topic)
                .orElseThrow()
                .withMirror(new TopicMirror(topic, "link", MirrorState.PROMOTED, mask, List.of()));
        GroupState state = driver.core.state();
        var context = new DecisionContext(
                state, driver.image(), driver.nowMs, () -> topic, new EndedTransactions(), commit -> {});

        assertThat(state.addedPartitions().first(context, "g", promoted, "", false))
                .isZero();
        assertThat(state.addedPartitions().first(context, "local", promoted, "", false))
                .isEqualTo(3);
    }

    private Outcome copy(int partition, long offset, String metadata) {
        return copy(true, new Offset(topic, partition, offset, metadata)).outcome();
    }

    private Result copy(boolean accepted, Offset... offsets) {
        var group = new CopyOffsetsRequest.Group("g", List.of(offsets));
        return driver.submit((Reply<Result> reply) ->
                        new CopyOffsets(group, driver.config, (image, each) -> accepted, reply))
                .response;
    }

    private OffsetFetchResponsePartitions fetch() {
        var request = new OffsetFetchRequestGroup().setGroupId("g").setTopics(null);
        return driver.submit((Reply<OffsetFetchResponseGroup> reply) ->
                        new FetchOffsets(request, CoreDriver.from(8), name -> true, false, reply))
                .response
                .topics()
                .get(0)
                .partitions()
                .get(0);
    }
}
