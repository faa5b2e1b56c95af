package io.braid.broker.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataFeature;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.TransactionVersion;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateFeaturesHandlerTest {
    private static final byte UPGRADE = 1;
    private static final byte SAFE_DOWNGRADE = 2;

    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 9092);
    private final UpdateFeaturesHandler handler = new UpdateFeaturesHandler(new LocalMetadata(controller));

    @Test
    void emptyUpdateSucceeds() {
        assertThat(Errors.forCode(update(1).errorCode())).isEqualTo(Errors.NONE);
    }

    /** An error fails the entire request, even in versions whose response has per-feature results. */
    @ParameterizedTest
    @CsvSource({
        "elsewhere.version, 1, 1",
        "metadata.version, 1, 1",
        "metadata.version, 30000, 1",
        "metadata.version, 30000, 2",
        "metadata.version, 2, 77",
        "braid.metadata.version, 1, 1",
        "braid.metadata.version, 30, 1",
        "transaction.version, 3, 1",
        "transaction.version, -1, 2",
        "transaction.version, 1, 1",
        "share.version, 3, 1",
        "share.version, 0, 2",
        "share.version, 1, 2",
    })
    void unsupportedLevelIsAnInvalidUpdateVersion(String feature, short level, byte upgradeType) {
        for (int version = 0; version <= 2; version++) {
            UpdateFeaturesResponseData response = update(
                    version,
                    new FeatureUpdateKey()
                            .setFeature(feature)
                            .setMaxVersionLevel(level)
                            .setUpgradeType(upgradeType));

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.INVALID_UPDATE_VERSION);
            assertThat(response.errorMessage()).isNotBlank();
            assertThat(response.results()).isEmpty();
        }
    }

    @Test
    void enablingShareGroupsAgainSucceeds() {
        FeatureUpdateKey enable =
                new FeatureUpdateKey().setFeature("share.version").setMaxVersionLevel((short) 1);
        assertThat(Errors.forCode(update(2, enable).errorCode())).isEqualTo(Errors.NONE);
    }

    @Test
    void eachFeatureHasItsResultWhenAllSucceed() {
        FeatureUpdateKey same = new FeatureUpdateKey()
                .setFeature(MetadataVersion.FEATURE)
                .setMaxVersionLevel(MetadataVersion.LATEST)
                .setUpgradeType(UPGRADE);

        assertThat(update(1, same.duplicate()).results()).hasSize(1);
        assertThat(update(2, same.duplicate()).results()).isEmpty();
    }

    @Test
    void kafkaLevelAndBraidNameSelectTheLatestLevel() {
        FeatureUpdateKey kafka = new FeatureUpdateKey()
                .setFeature(MetadataVersion.FEATURE)
                .setMaxVersionLevel(MetadataFeature.KAFKA_LEVEL);
        FeatureUpdateKey braid = new FeatureUpdateKey()
                .setFeature(MetadataFeature.BRAID_NAME)
                .setMaxVersionLevel(MetadataVersion.LATEST);

        assertThat(Errors.forCode(update(2, kafka, braid).errorCode())).isEqualTo(Errors.NONE);
        assertThat(controller.image().metadataVersion()).isEqualTo(MetadataVersion.LATEST);
    }

    @Test
    void transactionVersionIsLoweredAndRaised() {
        assertThat(TransactionVersion.of(controller.image())).isEqualTo(TransactionVersion.LATEST);
        for (short level : new short[] {1, 0, 2}) {
            FeatureUpdateKey update = new FeatureUpdateKey()
                    .setFeature(TransactionVersion.FEATURE)
                    .setMaxVersionLevel(level)
                    .setUpgradeType(level == 2 ? UPGRADE : SAFE_DOWNGRADE);

            assertThat(Errors.forCode(update(2, update).errorCode())).isEqualTo(Errors.NONE);
            assertThat(TransactionVersion.of(controller.image())).isEqualTo(level);
        }
    }

    private UpdateFeaturesResponseData update(int version, FeatureUpdateKey... updates) {
        UpdateFeaturesRequestData request = new UpdateFeaturesRequestData().setTimeoutMs(5000);
        for (FeatureUpdateKey update : updates) {
            request.featureUpdates().add(update);
        }
        Caller caller = new Caller(
                Principal.ANONYMOUS, "PLAINTEXT", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "test");
        return handler.respond(caller, (short) version, request).join();
    }

    private record LocalMetadata(LocalController controller) implements MetadataSource {
        @Override
        public ClusterImage image() {
            return controller.image();
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            return controller.submit(command);
        }
    }
}
