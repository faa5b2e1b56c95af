package io.braid.broker.http.record.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.gateway.ForwardedData;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.http.Requests;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.FakeGateway;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.TopicTag;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
class RecordWritingTest {
    private static final TopicImage TOPIC =
            new TopicImage(new Uuid(1, 2), "t", 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);

    /** Fills a batch, so that each record needs a separate request. */
    private static final NewRecord LARGE = new NewRecord(OptionalInt.empty(), new SimpleRecord(new byte[400_000]));

    /** The outcome for which the gateway closes the connection instead of responding. */
    private static final Errors CLOSED = Errors.BROKER_NOT_AVAILABLE;

    @AutoClose
    private final FakeGateway gateway = new FakeGateway();

    /** The producer id and epoch of each batch. */
    private final List<String> sent = new ArrayList<>();

    private int producerIds;
    private Iterator<Errors> next;

    private final SharedWriter writer = new SharedWriter(
            null,
            new ForwardedData(new InternalRequests(
                    request -> Optional.ofNullable(respond((ProduceRequestData) request.body(), next.next()))
                            .ifPresentOrElse(request::reply, () -> request.close("overloaded")))),
            () -> ClusterImage.EMPTY,
            () -> CompletableFuture.completedFuture(OptionalLong.of(++producerIds)),
            CompletableFuture::new,
            Runnable::run);

    @ParameterizedTest
    @EnumSource(names = {"BROKER_NOT_AVAILABLE", "NOT_LEADER_OR_FOLLOWER"})
    void failureAfterTheFirstBatchListsTheWrittenRecords(Errors error) throws IOException {
        Response response = write(3, Errors.NONE, error);

        JsonNode records = Requests.bodyOf(response).get("records");
        assertThat(response.status().code()).isEqualTo(503);
        assertThat(records.get(0).has("offset")).isTrue();
        assertThat(records.findValuesAsText("error")).containsExactly(error.name(), "OPERATION_NOT_ATTEMPTED");
    }

    @ParameterizedTest
    @EnumSource(names = {"BROKER_NOT_AVAILABLE", "REQUEST_TIMED_OUT"})
    void nextEpochFencesABatchWithAnUnknownOutcome(Errors error) {
        write(1, Errors.NONE);
        assertThatThrownBy(() -> write(1, error)).hasCauseInstanceOf(HttpError.class);
        write(1, Errors.NONE);

        assertThat(sent).containsExactly("1:0", "1:1", "1:2");
    }

    @Test
    void lackOfReplicasNamesThePartition() {
        assertThatThrownBy(() -> write(1, Errors.NOT_ENOUGH_REPLICAS)).hasMessageContaining("partition 0 of t");

        assertThat(sent).containsExactly("1:0");
    }

    private Response write(int count, Errors... outcomes) {
        next = List.of(outcomes).iterator();
        Client client = gateway.client(request -> null);
        return RecordWriting.of(
                        new RecordWriting.Origin(client, writer, Optional.empty()),
                        TOPIC,
                        TopicTag.of(TOPIC, ClusterImage.EMPTY),
                        Collections.nCopies(count, LARGE))
                .write()
                .join();
    }

    private ApiMessage respond(ProduceRequestData request, Errors error) {
        var records = (MemoryRecords)
                request.topicData().iterator().next().partitionData().get(0).records();
        sent.add(records.firstBatch().producerId() + ":" + records.firstBatch().producerEpoch());
        var partition = new ProduceResponseData.PartitionProduceResponse().setErrorCode(error.code());
        ProduceResponseData response = new ProduceResponseData();
        response.responses()
                .add(new ProduceResponseData.TopicProduceResponse()
                        .setTopicId(TOPIC.id())
                        .setPartitionResponses(List.of(partition)));
        return error == CLOSED ? null : response;
    }
}
