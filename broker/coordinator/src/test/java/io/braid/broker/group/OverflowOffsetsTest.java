package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.decision.CommitOffsets;
import io.braid.broker.group.decision.CoreDriver;
import io.braid.broker.group.decision.CoreDriver.Sent;
import io.braid.broker.group.decision.DescribeGroupPartitions;
import io.braid.broker.group.decision.HasOffsets;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.group.store.OffsetStorage.Limits;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.TopicImage;
import io.braid.log.state.StateValue;
import io.braid.protocol.page.PartitionCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a group with offsets in more topics than the heap indexes, through the partition runtime. */
@Tag("integration")
class OverflowOffsetsTest {
    private static final long CHECK_MS = 60_000;
    private static final long RETENTION_MS = 10 * CHECK_MS;
    private static final GroupConfig CONFIG = new GroupConfig(6000, 1_800_000, 0, 100, RETENTION_MS, CHECK_MS, 4096);
    private static final int TOPICS = 8000;
    private static final int INDEXED = 50;
    private static final int REQUEST = 2000;

    private final List<String> names = new ArrayList<>();
    private final Map<String, Long> expected = new TreeMap<>();
    private CoreDriver world = new CoreDriver(CONFIG);
    private OffsetsPartition partition;
    private long maxDiskBytes = Long.MAX_VALUE;
    private long nextOffset;

    @Test
    void heapHoldsNothingPerTopicAndCommitsAndIdleChecksReadNothing() {
        fill();
        assertThat(partition.memory.usedBytes()).isLessThan(INDEXED * 300);
        check(CHECK_MS);
        long reads = partition.files.runs().reads();

        check(2 * CHECK_MS);
        commit(names.subList(100, 200));
        delete(names.subList(200, 201));

        assertThat(partition.files.runs().reads()).isEqualTo(reads);
        assertThat(fetch(names)).isEqualTo(expected);
        assertThat(fetch(null)).isEqualTo(expected);
    }

    @Test
    void restartReplaysOnlyTheRecordsAfterTheCheckpoint() {
        fill();
        commit(names);
        commit(names.subList(100, 110));

        partition.restart();

        assertThat(partition.replayed).isBetween(10L, REQUEST / 2L);
        assertThat(partition.core.state().size()).isEqualTo(TOPICS + partition.replayed);
        assertThat(fetch(names)).isEqualTo(expected);
    }

    @Test
    void repeatedCommitsKeepTheLogBounded() {
        fill();
        for (int round = 0; round < 8; round++) {
            commit(names.subList(0, TOPICS / 2));
        }
        assertThat(partition.log.startOffset).isPositive();

        replay();

        assertThat(fetch(null)).isEqualTo(expected);
    }

    @Test
    void snapshotKeepsCommitsAndFlushesThatRaceWithItsReads() {
        fill();
        partition.runtime.rewriteLog();
        partition.log.turn();
        for (int from = 0; from < 3 * REQUEST; from += REQUEST) {
            partition.poll();
            submitCommit(names.subList(from, from + REQUEST));
            partition.runAll(partition.writes);
            partition.runAll(partition.reads);
        }
        partition.settle();
        assertThat(partition.log.startOffset).isEqualTo(TOPICS);

        replay();

        assertThat(fetch(null)).isEqualTo(expected);
    }

    @Test
    void expiryReturnsTheRemainingOffsetsToTheHeap() {
        fill();
        check(RETENTION_MS / 2);
        expected.clear();
        commit(names.subList(100, 110));

        check(RETENTION_MS / 2);
        check(CHECK_MS);

        assertThat(partition.core.state().offsets("g").isOnHeap()).isTrue();
        assertThat(fetch(null)).isEqualTo(expected);
        partition.restart();
        assertThat(fetch(null)).isEqualTo(expected);
    }

    @Test
    void offsetsOfDeletedTopicsAreRemovedAndNotInherited() {
        fill();
        String recreated = names.get(100);
        delete(List.of(recreated));
        world.createTopic(recreated, 1);
        assertThat(fetch(List.of(recreated))).isEmpty();
        assertThat(hasOffsets(recreated)).isFalse();
        assertThat(hasOffsets(names.get(101))).isTrue();

        delete(names.subList(REQUEST, 2 * REQUEST));

        assertThat(partition.log.nextOffset).isEqualTo(TOPICS + REQUEST + 1);
        assertThat(fetch(null)).isEqualTo(expected);
    }

    @Test
    void deletedGroupLeavesNothing() {
        fill();

        partition.call((Reply<DeletableGroupResult> reply) -> new DeleteGroup("g", reply));

        assertThat(partition.memory.usedBytes()).isZero();
        partition.settle();
        assertThat(partition.storage.diskBytes()).isLessThan(100);
        replay();
        assertThat(partition.core.state().groupIds()).isEmpty();
    }

    @Test
    void diskLimitRejectsCommits() {
        maxDiskBytes = 1000;
        create();
        commit(names.subList(0, REQUEST));

        assertThat(submitCommit(names.subList(REQUEST, REQUEST + 1)))
                .containsExactly(Errors.INVALID_COMMIT_OFFSET_SIZE);
    }

    @ParameterizedTest
    @ValueSource(ints = {TOPICS, TOPICS / 8})
    void pagesListOffsetsInNameOrder(int withOffsets) {
        create();
        commit(names.subList(0, withOffsets));
        List<Map.Entry<String, Long>> listed = new ArrayList<>();
        PartitionCursor next = PartitionCursor.START;
        do {
            PartitionCursor from = next;
            GroupPartitionsPage page = partition.<GroupPartitionsPage>call(
                            reply -> new DescribeGroupPartitions("g", from, 300, name -> !name.endsWith("7"), reply))
                    .response;
            page.topics().forEach(topic -> listed.add(Map.entry(topic.topic().name(), topic.offsets()[0])));
            next = page.end();
            assertThat(page.topics()).hasSizeBetween(next.isStart() ? 1 : 300, 300);
        } while (!next.isStart());

        expected.keySet().removeIf(name -> name.endsWith("7"));
        assertThat(listed).isEqualTo(List.copyOf(expected.entrySet()));
    }

    @Test
    void formatIsStable() {
        CommittedOffset offset = new CommittedOffset(5, -1, "m", 1000, CommittedOffset.NO_EXPIRY);
        OffsetBounds bounds = new OffsetBounds();
        bounds.cover(offset);
        OffsetCheckpoint checkpoint = new OffsetCheckpoint(
                new CoordinatorPosition(10, 12, -4),
                List.of(),
                new OffsetCheckpoint.Heap(List.of(), List.of(), 8, 3),
                List.of(new OffsetCheckpoint.Overflow("g", 7, 9, bounds)));

        assertThat(OverflowKey.of(7, "abc", 3))
                .isEqualTo(new OverflowKey(7, 0xba7816bf8f01cfeaL >>> 1, (0x414140de5dae2223L >>> 1) | 1, 3));
        assertThat(OverflowValue.encode("abc", new Uuid(1, 2), offset, new StateValue()))
                .asHexString()
                .isEqualTo("01020A01D00F01016D616263");
        assertThat(checkpoint.encode(world.codec.layout()))
                .asHexString()
                .isEqualTo("0214180700000010060101670E12D00FFEFFFFFFFFFFFFFFFF01D00F01F1B95AB2");
    }

    private void create() {
        List<NewTopic> topics = new ArrayList<>();
        for (int i = 0; i < TOPICS; i++) {
            names.add("t" + i);
            topics.add(NewTopic.of(new Uuid(5, i), names.get(i), 1, 1, Map.of()));
        }
        world.controller.apply(new Command.CreateTopics(topics, PoolPolicy.DEFAULT, false));
        Collections.shuffle(names, new Random(1));
        partition = new OffsetsPartition(
                world, 8 << 20, new Limits(maxDiskBytes, OffsetStorage.HEAP_OFFSETS, INDEXED, REQUEST / 2));
    }

    private void fill() {
        create();
        commit(names);
    }

    private void check(long afterMs) {
        partition.advance(afterMs);
        partition.settle();
    }

    private void replay() {
        partition.files.deleteCheckpoint();
        partition.restart();
        partition.settle();
    }

    private void commit(List<String> topics) {
        for (int from = 0; from < topics.size(); from += REQUEST) {
            assertThat(submitCommit(topics.subList(from, Math.min(topics.size(), from + REQUEST))))
                    .containsExactly(Errors.NONE);
            partition.settle();
        }
    }

    private Set<Errors> submitCommit(List<String> topics) {
        OffsetCommitRequestData request = new OffsetCommitRequestData().setGroupId("g");
        for (String name : topics) {
            expected.put(name, ++nextOffset);
            request.topics()
                    .add(new OffsetCommitRequestTopic()
                            .setName(name)
                            .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(nextOffset))));
        }
        Sent<OffsetCommitResponseData> sent =
                partition.submit(reply -> new CommitOffsets(request, CoreDriver.from(9), CONFIG, any -> true, reply));
        return sent.response.topics().stream()
                .map(topic -> Errors.forCode(topic.partitions().get(0).errorCode()))
                .collect(Collectors.toSet());
    }

    private void delete(List<String> topics) {
        List<TopicImage> deleted = topics.stream()
                .map(name -> world.image().topic(name).orElseThrow())
                .toList();
        world.controller.apply(new Command.DeleteTopics(
                topics.stream().map(Command.TopicRef::named).toList()));
        topics.forEach(expected::remove);
        partition.runtime.decide((core, image, nowMs) -> core.onTopicsDeleted(deleted, image, nowMs));
        partition.settle();
    }

    private boolean hasOffsets(String name) {
        TopicImage topic = world.image().topic(name).orElseThrow();
        return partition.<Boolean>call(reply -> new HasOffsets("g", topic, reply)).response;
    }

    /** @param topics null for all */
    private Map<String, Long> fetch(List<String> topics) {
        OffsetFetchRequestGroup request = new OffsetFetchRequestGroup()
                .setGroupId("g")
                .setTopics(
                        topics == null
                                ? null
                                : topics.stream()
                                        .map(name -> new OffsetFetchRequestTopics()
                                                .setName(name)
                                                .setPartitionIndexes(List.of(0)))
                                        .toList());
        Sent<OffsetFetchResponseGroup> sent =
                partition.call(reply -> new FetchOffsets(request, CoreDriver.from(8), any -> true, false, reply));
        Map<String, Long> found = new TreeMap<>();
        sent.response
                .topics()
                .forEach(topic ->
                        found.put(topic.name(), topic.partitions().get(0).committedOffset()));
        found.values().removeIf(offset -> offset < 0);
        return found;
    }
}
