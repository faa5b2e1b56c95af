package io.braid.broker.mirror.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.mirror.source.FakeSource;
import io.braid.broker.mirror.source.SourceConnection;
import io.braid.log.config.Durability;
import io.braid.protocol.BraidIdentity;
import java.io.IOException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FetchModeTest {
    @ParameterizedTest
    @CsvSource({
        "true, metadata.version, 10, BRAID_COMMITTED",
        "true, other.version, 11, BRAID_COMMITTED",
        "true, metadata.version, 11, BRAID",
        "true, braid.metadata.version, 11, BRAID",
        "false, metadata.version, 10, KAFKA"
    })
    void undecidedBatchesAreCopiedOnlyFromASourceThatKeepsTheirMarkers(
            boolean braid, String feature, short level, FetchMode expected) throws IOException {
        var offered = new ApiVersionsResponseData();
        offered.finalizedFeatures()
                .add(new ApiVersionsResponseData.FinalizedFeatureKey()
                        .setName(feature)
                        .setMaxVersionLevel(level));
        var uncompacted = new PartitionFetcher(
                Uuid.ONE_UUID, 0, Uuid.ONE_UUID, new CopyRules(Durability.replicated(1), false, 0, true, true), 0);
        try (FakeSource source = new FakeSource()) {
            source.on(
                    ApiVersionsRequestData.class,
                    request -> braid ? BraidIdentity.addTo(offered, (short) 1, level) : offered);

            try (SourceConnection connection = source.connect()) {
                assertThat(uncompacted.mode(FetchMode.of(connection))).isEqualTo(expected);
            }
        }
    }
}
