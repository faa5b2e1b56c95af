package io.braid.controller.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Brokers;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the commands that must wait until no broker runs an older release. */
class AdmissionTest {
    private static final byte TOPIC = 2;

    @ParameterizedTest
    @CsvSource({"retention.ms, true", "flush, false"})
    void configUnknownToThePreviousReleaseRequiresTheNewLevel(String key, boolean always) {
        NewTopic topic = new NewTopic(new Uuid(1, 2), "t", 1, 1, false, false, Configs.of(Map.of(key, "1")));
        Command create = new Command.CreateTopics(List.of(topic), PoolPolicy.DEFAULT, true);
        ConfigChange change = new ConfigChange(TOPIC, "t", false, List.of(ConfigChange.Operation.set(key, "1")));
        Command alter = new Command.AlterConfigs(List.of(change), false);

        for (Command command : List.of(create, alter)) {
            assertThat(rejection(command, MetadataVersion.MINIMUM).isEmpty()).isEqualTo(always);
            assertThat(rejection(command, MetadataVersion.LATEST)).isEmpty();
        }
    }

    @Test
    void levelRisesOnlyToOneThatThisReleaseSupports() {
        LocalController controller = new Brokers(1, MetadataVersion.MINIMUM).controller();

        assertThat(controller
                        .apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST, true))
                        .ok())
                .isTrue();
        assertThat(controller
                        .apply(new Command.RaiseMetadataVersion((short) (MetadataVersion.LATEST + 1)))
                        .message())
                .contains("this release supports 16 to " + MetadataVersion.LATEST);
        assertThat(controller.image().metadataVersion()).isEqualTo(MetadataVersion.MINIMUM);
        assertThat(controller
                        .apply(new Command.RaiseMetadataVersion(MetadataVersion.LATEST))
                        .ok())
                .isTrue();
        assertThat(controller.image().metadataVersion()).isEqualTo(MetadataVersion.LATEST);
    }

    @Test
    void senderRepeatsACommandThatOvertakesTheRaiseToTheMinimum() {
        LocalController controller = new Brokers(1, (short) 2).controller();
        Command acls = new Command.AlterAcls(true, List.of());

        assertThat(MinimumLevel.rejection(acls, controller.image()).map(CommandResult::error))
                .contains(Errors.NOT_CONTROLLER);
        assertThat(MinimumLevel.rejection(MinimumLevel.RAISE, controller.image()))
                .isEmpty();
        controller.apply(MinimumLevel.RAISE);
        assertThat(MinimumLevel.rejection(acls, controller.image())).isEmpty();
    }

    private static Optional<CommandResult> rejection(Command command, short level) {
        MetadataState state = MetadataState.EMPTY
                .apply(1, new Proposal(new RequestId(new Uuid(3, 4), 0, 0), new Command.CreateCluster("c", level)))
                .state();
        Optional<CommandResult> rejection = Admission.rejection(command, state.image());
        rejection.ifPresent(rejected -> {
            assertThat(rejected.error()).isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(rejected.message()).contains("requires metadata.version 17");
        });
        return rejection;
    }
}
