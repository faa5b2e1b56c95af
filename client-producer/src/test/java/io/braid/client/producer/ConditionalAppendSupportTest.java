package io.braid.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.BraidIdentity;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConditionalAppendSupportTest {
    @ParameterizedTest
    @CsvSource({
        "Braid,                   10050, 16, true",
        "Braid later,             10050, 17, true",
        "a gateway of Braid,      10051, 16, true",
        "Braid at a low level,    10050, 15, false",
        "another vendor,          10050, 30, false",
        "Kafka 4.3,               74,    30, false",
        "Kafka 2.4,               0,     0,  false",
    })
    void areSupportedOnlyIfAllBrokersSupportThem(String who, short key, short level, boolean heeded) {
        ApiVersionsResponseData response = new ApiVersionsResponseData();
        response.apiKeys().add(new ApiVersion().setApiKey((short) 0).setMaxVersion((short) 13));
        response.apiKeys().mustAdd(new ApiVersion().setApiKey(key == 0 ? 1 : key));
        response.finalizedFeatures()
                .add(new FinalizedFeatureKey().setName("metadata.version").setMaxVersionLevel(level));

        if (who.contains("Braid")) {
            BraidIdentity.addTo(response, level, level);
        }
        assertThat(ConditionalAppendSupport.isSupported(response, BraidIdentity.MIN_LEVEL))
                .as(who)
                .isEqualTo(heeded);
    }
}
