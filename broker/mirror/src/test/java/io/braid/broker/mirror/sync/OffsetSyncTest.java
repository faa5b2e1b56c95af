package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.mirror.fetch.PartitionFetcher;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse.Outcome;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.broker.peer.LinkOffsetsResponse;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OffsetSyncTest {
    private final LinkedCluster cluster = new LinkedCluster();
    private final Map<String, Long> committed = new TreeMap<>();
    private final Queue<Result> results = new ArrayDeque<>();
    private Range range = new Range(400, 1000);
    private int largestBatch;
    private List<LinkOffsetsResponse.Group> localGroups = List.of();

    private final OffsetTarget target = new OffsetTarget() {
        @Override
        public List<Range> ranges(List<OffsetRangesRequest.Partition> partitions) {
            largestBatch = Math.max(largestBatch, partitions.size());
            return Collections.nCopies(partitions.size(), range);
        }

        @Override
        public List<Result> copy(Uuid linkId, boolean last, List<CopyOffsetsRequest.Group> groups) {
            Result result = Objects.requireNonNullElse(results.poll(), Result.COPIED);
            if (result.equals(Result.COPIED)) {
                groups.forEach(group -> group.offsets().forEach(one -> committed.put(group.groupId(), one.offset())));
            }
            committed.values().removeIf(offset -> offset == CopyOffsetsRequest.Offset.DELETED);
            return Collections.nCopies(groups.size(), result);
        }

        @Override
        public Optional<Map<OffsetRangesRequest.Partition, Long>> queues(String groupId) {
            return Optional.empty();
        }

        @Override
        public boolean list(Uuid linkId, Consumer<List<LinkOffsetsResponse.Group>> pages) {
            Pages.of(localGroups, 2_000).forEach(pages);
            return true;
        }
    };

    private long nowMs;
    private long msPerClockRead;
    private final OffsetSync sync = new OffsetSync(cluster.local, target, () -> nowMs += msPerClockRead);

    @BeforeEach
    void mirrorATopic() {
        cluster.put("t", 1);
        cluster.syncTopics();
    }

    @Test
    void offsetsAreClampedToTheCopyAndCatchUpWithIt() {
        cluster.byChange = true;
        commit("behind", "t", 3);
        commit("within", "t", 700);
        commit("ahead", "t", 1200);
        commit("none", "t", -1);

        sync.run(cluster);
        assertThat(committed).isEqualTo(Map.of("behind", 400L, "within", 700L, "ahead", 1000L));

        range = new Range(400, 1500);
        sync.run(cluster);
        assertThat(committed).containsEntry("ahead", 1200L);
    }

    @Test
    void offsetWaitsForItsTopicItsLeaderAndItsCoordinator() {
        cluster.byChange = true;
        commit("g", "new", 700);
        sync.run(cluster);
        cluster.put("new", 1);
        cluster.topicSync.reset();
        cluster.syncTopics();
        range = Range.UNKNOWN;
        sync.run(cluster);
        range = new Range(0, 1000);
        results.add(Result.RETRY);
        sync.run(cluster);
        assertThat(committed).isEmpty();

        sync.run(cluster);

        assertThat(committed).containsEntry("g", 700L);
    }

    @Test
    void offsetsOfLocalAndRecreatedTopicsAreNotCopied() {
        cluster.createLocal("mine");
        cluster.put("mine", 1);
        cluster.topics.remove("t");
        cluster.put("t", 1);
        commit("g", "mine", 700);
        commit("h", "t", 700);

        sync.run(cluster);

        assertThat(committed).isEmpty();
    }

    @Test
    void lastCopyRetriesItsTopicsAndReportsGroupsBeyondTheCopy() {
        cluster.put("other", 1);
        cluster.syncTopics();
        commit("g", "t", 1200);
        commit("h", "other", 700);
        results.add(Result.RETRY);

        List<SyncNote> notes = sync.finish(cluster, "t"::equals);

        assertThat(committed).isEqualTo(Map.of("g", 1000L));
        assertThat(notes).singleElement().extracting(SyncNote::text).asString().contains("the copy ends at 1000");
    }

    @Test
    void offsetsThatTheSourceDeletedAreDeletedUnlessTheirTopicIsGoneToo() {
        cluster.put("gone", 1);
        cluster.syncTopics();
        commit("g", "t", 700);
        commit("h", "gone", 700);
        sync.run(cluster);
        localGroups = List.of(
                new LinkOffsetsResponse.Group("g", false, List.of(new TopicPartition("t", 0))),
                new LinkOffsetsResponse.Group("h", false, List.of(new TopicPartition("gone", 0))));
        cluster.offsets.clear();
        cluster.topics.remove("gone");

        sync.run(cluster);
        nowMs += PartitionFetcher.CONFIRM_MS;
        sync.run(cluster);

        assertThat(committed).containsOnlyKeys("h");
    }

    @Test
    void staleMetadataOfADeletedTopicDeletesNoOffsets() {
        copyAnOffsetThatTheSourceThenLoses();
        sync.run(cluster);
        assertThat(committed).containsKey("g");

        SourceTopic stale = cluster.topics.remove("t");
        nowMs += PartitionFetcher.CONFIRM_MS;
        sync.run(cluster);
        cluster.topics.put("t", stale);
        sync.run(cluster);

        assertThat(committed).containsKey("g");
    }

    @Test
    void orphanKeepsItsOffsetsHoweverLongTheMetadataIsStale() {
        copyAnOffsetThatTheSourceThenLoses();
        SourceTopic stale = cluster.topics.remove("t");
        cluster.syncTopics();
        cluster.topics.put("t", stale);

        sync.run(cluster);
        nowMs += PartitionFetcher.CONFIRM_MS;
        sync.run(cluster);

        assertThat(committed).containsKey("g");
    }

    @Test
    void lastCopyWaitsUntilADeletionIsConfirmed() {
        copyAnOffsetThatTheSourceThenLoses();
        msPerClockRead = 1_000;

        sync.finish(cluster, "t"::equals);

        assertThat(committed).isEmpty();
        assertThat(nowMs).isGreaterThan(PartitionFetcher.CONFIRM_MS);
    }

    @Test
    void lastCopyDeletesMoreOffsetsThanItCanDefer() {
        for (int i = 0; i < 120_000; i++) {
            committed.put("g" + i, 700L);
        }
        localGroups = committed.keySet().stream()
                .map(id -> new LinkOffsetsResponse.Group(id, false, List.of(new TopicPartition("t", 0))))
                .toList();
        msPerClockRead = 1_000;

        sync.finish(cluster, "t"::equals);

        assertThat(committed.size()).isZero();
    }

    private void copyAnOffsetThatTheSourceThenLoses() {
        commit("g", "t", 700);
        sync.run(cluster);
        localGroups = List.of(new LinkOffsetsResponse.Group("g", false, List.of(new TopicPartition("t", 0))));
        cluster.offsets.clear();
    }

    @Test
    void skippedGroupIsAGapUntilItsMembersLeave() {
        cluster.byChange = true;
        commit("g", "t", 700);
        results.add(new Result(Outcome.HAS_MEMBERS, "t"));
        sync.run(cluster);
        assertThat(sync.notes().gaps()).hasSize(1);

        sync.run(cluster);
        assertThat(sync.notes().list()).isEmpty();
        assertThat(committed).containsEntry("g", 700L);
    }

    @Test
    void offsetOfARecreatedTopicWaitsForTheNewCopy() {
        cluster.byChange = true;
        cluster.topics.remove("t");
        cluster.put("t", 1);
        commit("g", "t", 700);
        sync.run(cluster);
        cluster.deleteLocal("t");
        cluster.syncTopics();

        sync.run(cluster);

        assertThat(committed).containsEntry("g", 700L);
    }

    @Test
    void topicThatIsCopiedAgainRegainsItsUnchangedOffsets() {
        assertThatOffsetsFollowTheLocalDeletionOf("t");
    }

    @Test
    void offsetWaitsUntilALocalTopicMakesRoomForTheCopy() {
        cluster.createLocal("mine");
        cluster.put("mine", 1);
        cluster.syncTopics();

        assertThatOffsetsFollowTheLocalDeletionOf("mine");
    }

    private void assertThatOffsetsFollowTheLocalDeletionOf(String topic) {
        cluster.byChange = true;
        commit("g", topic, 700);
        sync.run(cluster);

        cluster.deleteLocal(topic);
        committed.clear();
        sync.run(cluster);
        cluster.syncTopics();
        sync.run(cluster);

        assertThat(committed).containsEntry("g", 700L);
    }

    @Test
    void commandInANoteQuotesTheGroupId() {
        commit("-it's $(g)", "t", 700);
        results.add(new Result(Outcome.COMMITTED_HERE, "t"));

        sync.run(cluster);

        assertThat(sync.notes().list())
                .extracting(SyncNote::command)
                .containsExactly("braid groups delete-offsets --topic=t -- '-it'\\''s $(g)'");
    }

    @Test
    void batchesAndRetriesAreBounded() {
        for (int i = 0; i < 90_000; i++) {
            commit("g" + i, "t", 1200);
        }

        sync.run(cluster);

        assertThat(committed).hasSize(90_000);
        assertThat(largestBatch).isLessThan(6_000);
        assertThat(sync.needsCompleteRound()).isTrue();
    }

    @Test
    void onlyTheLastCopyOfTheCurrentDriverChangesAStoppedTopic() {
        assertThat(accepts(1, false)).isTrue();
        assertThat(accepts(2, false)).as("a stale driver").isFalse();

        long promotion = cluster.stop("t");
        assertThat(accepts(1, false)).as("a delayed round").isFalse();
        assertThat(accepts(1, true)).isTrue();

        cluster.finish("t", promotion);
        assertThat(accepts(1, true)).isFalse();
    }

    private boolean accepts(int broker, boolean last) {
        var sender = new CopyOffsetsRequest.Sender("local", LinkedCluster.LINK, broker, 0, last);
        return OffsetRules.accepts(cluster.image(), cluster.topic("t"), sender, (image, link) -> 1);
    }

    private void commit(String group, String topic, long offset) {
        cluster.offsets.put(group, List.of(new SourceOffset(topic, 0, offset, "")));
    }
}
