package io.braid.broker.http.record.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.gateway.ForwardedData;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.http.api.FakeGateway;
import io.braid.broker.writer.SharedWriter;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.CreationStamps;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class EarlierAttemptTest {
    private static final NamedProducer PRODUCER = new NamedProducer(1, 5, 7);
    private static final ClusterImage IMAGE =
            ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ClusterCreated("c", MetadataVersion.LATEST)));

    @AutoClose
    private final FakeGateway gateway = new FakeGateway();

    /** A partition without a status is unavailable. */
    private final Map<Integer, StreamStatus> statuses = new HashMap<>();

    @Test
    void partitionThatHasForgottenProducersPreventsTheWriteUntilAnAddedOneKnowsTheProducer() {
        lastWrite(0, PRODUCER.epoch(), -1);
        lastWrite(1, -1, -1);
        assertThatThrownBy(() -> find(2, "1:1", 20)).hasMessageContaining("has forgotten producers");

        lastWrite(1, PRODUCER.epoch(), PRODUCER.sequence() - 1);
        assertThat(find(2, "1:1", 20)).isEmpty();
    }

    @Test
    void unavailablePartitionPreventsTheWrite() {
        lastWrite(1, -1, -1);

        assertThatThrownBy(() -> find(2, "1:1", 20)).hasMessageContaining("partition 0 of t may have stored");
    }

    @Test
    void queriesAreLimited() {
        assertThatThrownBy(() -> find(900_000, "300001:1,700001:2", RecordParser.MAX_RECORDS))
                .hasMessageContaining("more than " + EarlierAttempt.MAX_QUERIES + " partitions");
    }

    private void lastWrite(int partition, long epoch, long sequence) {
        statuses.put(partition, new StreamStatus(StreamStatus.Outcome.ACCEPTED, 0, false, -1, epoch, sequence));
    }

    private Optional<EarlierAttempt.Found> find(int partitions, String additions, int keys) {
        var topic = new TopicImage(
                new Uuid(1, 2),
                "t",
                partitions,
                false,
                Placements.of(new Placement(0, 0, 0, 1, 1)),
                Configs.of(Map.of(CreationStamps.CONFIG, additions)));
        var writer = new SharedWriter(
                null,
                new ForwardedData(
                        new InternalRequests(request -> request.reply(respond((ProduceRequestData) request.body())))),
                () -> IMAGE,
                () -> CompletableFuture.completedFuture(OptionalLong.of(1)),
                CompletableFuture::new,
                Runnable::run);
        List<NewRecord> records = IntStream.range(0, keys)
                .mapToObj(i -> new NewRecord(OptionalInt.empty(), new SimpleRecord(("k" + i).getBytes(UTF_8), null)))
                .toList();
        var origin = new RecordWriting.Origin(gateway.client(request -> null), writer, Optional.of(PRODUCER));
        return new EarlierAttempt(origin, topic, records).find().join();
    }

    private ProduceResponseData respond(ProduceRequestData request) {
        var asked = request.topicData().iterator().next();
        var topic = new ProduceResponseData.TopicProduceResponse().setTopicId(asked.topicId());
        for (var query : asked.partitionData()) {
            var response = new PartitionProduceResponse().setIndex(query.index());
            Optional.ofNullable(statuses.get(query.index()))
                    .ifPresentOrElse(
                            status -> status.addTo(response),
                            () -> response.setErrorCode(Errors.LEADER_NOT_AVAILABLE.code()));
            topic.partitionResponses().add(response);
        }
        ProduceResponseData all = new ProduceResponseData();
        all.responses().add(topic);
        return all;
    }
}
