package io.braid.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

class ClientTest {
    @Test
    void responseAfterTheCloseFailsItsRequestSoThatTheSenderGivesUpItsTurn() {
        try (FakeGateway gateway = new FakeGateway()) {
            Client client = gateway.client(request -> new MetadataResponseData());

            client.close();

            assertThat(client.exchange(new MetadataRequestData(), 12))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class)
                    .withCauseInstanceOf(HttpError.class);
        }
    }
}
