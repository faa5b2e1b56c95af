package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.ListedTopic;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ProduceCallTest {
    private final BufferPool pool = new BufferPool(new UnpooledByteBufAllocator(false, true), 10 << 20, 4096);

    private final Accumulator accumulator = new Accumulator(
            new AccumulatorSettings(64 << 10, 1 << 20, 0, false, 1_000_000_000, 5, Integer.MAX_VALUE, 10, 100, true),
            pool,
            bound -> 0);

    @Test
    void responseForRecreatedTopicIsMatchedToItsBatch() {
        accumulator.reroute(Tables.of("t", 0, 1));
        TopicState topic = accumulator.newTopic(Tables.of("t", 0, 1).topic("t").orElseThrow());
        accumulator.append(topic, 0, 1, null, new byte[10], List.of(), null, () -> 1);
        accumulator.identity(new ProducerIdentity(42, (short) 3));
        Batch batch = accumulator.drain(accumulator.lanes().get(0), 10).get(0);
        BatchWriter.seal(batch, CompressionCodec.NONE);
        ProduceCall call = new ProduceCall(List.of(batch));
        ProduceRequestData request =
                call.request(ProduceCall.FIRST_VERSION_WITH_IDS, Acks.ALL, 1_000, Optional.empty());

        topic.route(new ListedTopic("t", new Uuid(3, 4), new int[] {1}, new int[] {0}));

        TopicProduceResponse rejected = new TopicProduceResponse()
                .setTopicId(request.topicData().iterator().next().topicId());
        rejected.partitionResponses()
                .add(new PartitionProduceResponse().setIndex(0).setErrorCode(Errors.UNKNOWN_TOPIC_ID.code()));
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(rejected);
        assertThat(call.matchResponses(response))
                .extracting(ProduceCall.BatchResponse::batch)
                .containsExactly(batch);
    }
}
