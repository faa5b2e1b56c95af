package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class ProduceRoutingTest {
    @Test
    void earlierRequestsAreCheckedOnceForAllRejectedPartitions() {
        TopicProduceResponse topic = new TopicProduceResponse().setName(MovingCluster.TOPIC);
        for (int i = 0; i < 100; i++) {
            topic.partitionResponses()
                    .add(new PartitionProduceResponse().setErrorCode(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code()));
        }
        ProduceResponseData response = new ProduceResponseData();
        response.responses().add(topic);
        AtomicInteger checks = new AtomicInteger();

        new ProduceRouting()
                .classify(
                        new MovingCluster().map(),
                        (short) 12,
                        new ProduceRequestData(),
                        response,
                        () -> checks.incrementAndGet() < 0);

        assertThat(checks).hasValue(1);
    }
}
