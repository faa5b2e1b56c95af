package io.braid.broker.mirror.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.promote.PromotionCalls.SourceEnd;
import io.braid.broker.mirror.source.FakeSource;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.sync.LinkedCluster;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.image.TopicImage;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SourceEndsTest {
    private static final long END = 10;

    @AutoClose
    private final FakeSource source = new FakeSource();

    @AutoClose
    private final SourceEnds ends = new SourceEnds(source.runtime, PermittedLogins.NONE);

    private final TopicImage orders;

    SourceEndsTest() throws IOException {
        LinkedCluster cluster = new LinkedCluster();
        cluster.put("orders", 1);
        cluster.syncTopics();
        orders = cluster.topic("orders");
        describe(topic -> {});
        source.on(ListOffsetsRequestData.class, request -> endOffset(Errors.NONE));
        fetch(new PartitionData());
    }

    @Test
    void electionAtTheSourceIsRetried() {
        Iterator<Errors> errors =
                List.of(Errors.OFFSET_NOT_AVAILABLE, Errors.NONE).iterator();
        source.on(ListOffsetsRequestData.class, request -> endOffset(errors.next()));

        assertThat(read(3)).isEqualTo(new SourceEnd(END, false));
    }

    @Test
    void deletedOrRecreatedTopicIsMissing() {
        describe(topic -> topic.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code())
                .partitions()
                .clear());
        assertThat(read(3)).isEqualTo(SourceEnd.MISSING);

        describe(topic -> topic.setTopicId(new Uuid(9, 9)));
        assertThat(read(3)).isEqualTo(SourceEnd.MISSING);
    }

    @Test
    void deniedOrLeaderlessTopicIsNotMistakenForAMissingOne() {
        describe(topic -> topic.setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .partitions()
                .clear());
        assertFails("cannot describe orders at the source: TOPIC_AUTHORIZATION_FAILED");

        describe(topic -> topic.partitions().get(0).setLeaderId(-1));
        assertFails("orders-0 has no leader");
    }

    @Test
    void anotherClusterIsNotCompared() {
        source.on(MetadataRequestData.class, request -> {
            source.advanceSeconds(3);
            return source.metadata().setClusterId("other");
        });

        assertFails("another cluster");
    }

    @Test
    void leaderThatTheOtherBrokersNoLongerListIsNotCompared() throws IOException {
        try (FakeSource successor = new FakeSource()) {
            var other = successor.metadata().brokers().iterator().next().duplicate();
            other.setNodeId(FakeSource.BROKER + 1);
            describeCluster(response -> response.brokers().add(other.duplicate()));
            successor.on(MetadataRequestData.class, request -> {
                MetadataResponseData response = successor.metadata();
                response.brokers().add(other.duplicate());
                return response;
            });
            assertThat(read(3)).isEqualTo(new SourceEnd(END, false));

            successor.on(MetadataRequestData.class, request -> {
                MetadataResponseData response = successor.metadata();
                response.brokers().clear();
                response.brokers().add(other.duplicate());
                return response;
            });
            assertFails("has outdated metadata");
        }
    }

    @Test
    void failedOrIncompleteResponseConfirmsNothing() {
        fetch(new PartitionData().setErrorCode(Errors.FENCED_LEADER_EPOCH.code()));
        assertFails("FENCED_LEADER_EPOCH");

        source.on(FetchRequestData.class, request -> null);
        assertFails("cannot fetch the last batches");

        source.on(ListOffsetsRequestData.class, request -> new ListOffsetsResponseData());
        assertFails("omits the partition");
    }

    @Test
    void refilledPartitionHasDivergedDespiteEqualEnds() {
        fetch(new PartitionData()
                .setDivergingEpoch(
                        new FetchResponseData.EpochEndOffset().setEpoch(2).setEndOffset(5)));
        assertThat(read(3)).isEqualTo(new SourceEnd(END, true));

        fetch(new PartitionData()
                .setRecords(
                        MemoryRecords.withRecords(END - 1, Compression.NONE, new SimpleRecord(2_000, new byte[1]))));
        assertThat(read(-1)).isEqualTo(new SourceEnd(END, true));
    }

    @Test
    void partitionThatWasRefilledInTheSameEpochHasDiverged() {
        fetch(new PartitionData()
                .setRecords(
                        MemoryRecords.withRecords(END - 1, Compression.NONE, 3, new SimpleRecord(2_000, new byte[1]))));

        assertThat(read(3)).isEqualTo(new SourceEnd(END, true));
        assertThat(read(3)).as("the next comparison").isEqualTo(new SourceEnd(END, true));
    }

    @Test
    void lastBatchThatCompactionRemovedIsNoDifference() {
        assertThat(read(-1)).isEqualTo(new SourceEnd(END, false));
    }

    private void assertFails(String message) {
        assertThatThrownBy(() -> read(3))
                .hasCauseInstanceOf(SyncException.class)
                .hasMessageContaining(message);
    }

    private SourceEnd read(int lastCopiedEpoch) {
        CopyEnd copy = new CopyEnd(END, 0, END, 1_000, "").withLastBatch(lastCopiedEpoch, 77);
        return ends.read(source.link(), List.of(new Partition(orders, 0)), List.of(copy))
                .join()
                .get(0);
    }

    private void describe(Consumer<MetadataResponseTopic> change) {
        describeCluster(response -> change.accept(response.topics().find("orders")));
    }

    /** Each description takes 3 s on the link's clock, so a read has two attempts. */
    private void describeCluster(Consumer<MetadataResponseData> change) {
        source.on(MetadataRequestData.class, request -> {
            source.advanceSeconds(3);
            var topic = new MetadataResponseTopic().setName("orders").setTopicId(orders.sourceId());
            topic.partitions().add(new MetadataResponseData.MetadataResponsePartition().setLeaderId(FakeSource.BROKER));
            MetadataResponseData response = source.metadata();
            response.topics().add(topic);
            change.accept(response);
            return response;
        });
    }

    private void fetch(PartitionData data) {
        var topic = new FetchResponseData.FetchableTopicResponse()
                .setTopicId(orders.sourceId())
                .setPartitions(List.of(data));
        source.on(FetchRequestData.class, request -> new FetchResponseData().setResponses(List.of(topic)));
    }

    private static ListOffsetsResponseData endOffset(Errors error) {
        var partition = new ListOffsetsResponseData.ListOffsetsPartitionResponse()
                .setErrorCode(error.code())
                .setOffset(END);
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                        .setName("orders")
                        .setPartitions(List.of(partition))));
    }
}
