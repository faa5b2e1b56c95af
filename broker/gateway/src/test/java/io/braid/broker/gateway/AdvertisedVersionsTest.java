package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class AdvertisedVersionsTest {
    @Test
    void streamsRequestsStayAtVersionZeroWhileOlderBrokersMayCoordinate() {
        ApiCatalog all = ApiCatalog.builder()
                .kafka(ApiKeys.HEARTBEAT)
                .kafka(ApiKeys.STREAMS_GROUP_HEARTBEAT)
                .kafka(ApiKeys.STREAMS_GROUP_DESCRIBE)
                .build();

        assertThat(Gateway.forOlderBrokers(all).apis())
                .map(Api::toString)
                .contains("HEARTBEAT(12) 0..4", "STREAMS_GROUP_HEARTBEAT(88) 0..0", "STREAMS_GROUP_DESCRIBE(89) 0..0");
    }
}
