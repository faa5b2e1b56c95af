package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.state.LocalController;
import io.braid.controller.state.SnapshotCodec;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.Configs;
import java.util.List;
import org.junit.jupiter.api.Test;

class PrefixRuleCommandsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "host", 9092);

    private static Command set(String prefix, Operation operation) {
        return new Command.AlterConfigs(
                List.of(new ConfigChange(ConfigResourceType.PREFIX_RULE, prefix, false, List.of(operation))), false);
    }

    @Test
    void ruleIsOneRecordAndSurvivesSnapshot() {
        controller.apply(set("devices.", Operation.set("retention.ms", "5")));
        SnapshotCodec.Decoder decoder = new SnapshotCodec.Decoder();
        SnapshotCodec.encode(controller.image(), decoder::accept);
        ClusterImage loaded = decoder.finish().image();

        for (ClusterImage image : List.of(controller.image(), loaded)) {
            assertThat(image.prefixRules().settings("devices.1", Configs.EMPTY)).containsEntry("retention.ms", "5");
            assertThat(image.prefixRules().settings("device", Configs.EMPTY)).isEmpty();
        }
        controller.apply(set("devices.", Operation.delete("retention.ms")));
        assertThat(controller.image().prefixRules().of("devices.1")).isEmpty();
    }
}
