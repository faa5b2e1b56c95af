package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReturnedBatchesTest {
    private final ReturnedBatches returned = new ReturnedBatches();

    private static ProduceRequestData batch(int partition, int sequence) {
        TopicProduceData topic = new TopicProduceData().setName("t");
        topic.partitionData()
                .add(new PartitionProduceData()
                        .setIndex(partition)
                        .setRecords(MemoryRecords.withIdempotentRecords(
                                Compression.NONE, 9L, (short) 0, sequence, new SimpleRecord(new byte[1]))));
        ProduceRequestData request = new ProduceRequestData();
        request.topicData().add(topic);
        return request;
    }

    private void respond(int sequence, Errors error) {
        ProduceRequestData request = batch(0, sequence);
        returned.onResponse(request, new ProduceRouting().allFailed(request, error));
    }

    @ParameterizedTest
    @CsvSource({
        "5, UNKNOWN_TOPIC_OR_PARTITION, 0, 6, true",
        "2147483647, LEADER_NOT_AVAILABLE, 0, 0, true",
        "5, UNKNOWN_TOPIC_OR_PARTITION, 0, 5, false",
        "5, UNKNOWN_TOPIC_OR_PARTITION, 0, 4, false",
        "5, UNKNOWN_TOPIC_OR_PARTITION, 1, 6, false",
        "5, INVALID_RECORD, 0, 6, false",
    })
    void onlyLaterBatchesOfThePartitionWaitForARetriableOne(
            int failed, Errors error, int partition, int sequence, boolean waits) {
        respond(failed, error);
        assertThat(returned.precede(batch(partition, sequence))).isEqualTo(waits);
    }

    @Test
    void laterBatchesWaitUntilTheClientRetriesTheEarliest() {
        respond(5, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        respond(6, Errors.NOT_ENOUGH_REPLICAS);
        returned.onRequest(batch(0, 6));
        assertThat(returned.precede(batch(0, 6))).isTrue();

        returned.onRequest(batch(0, 5));
        assertThat(returned.precede(batch(0, 6))).isFalse();
    }

    @Test
    void anAcceptedBatchEndsTheWait() {
        respond(5, Errors.REQUEST_TIMED_OUT);
        respond(6, Errors.NONE);
        assertThat(returned.precede(batch(0, 7))).isFalse();
    }
}
