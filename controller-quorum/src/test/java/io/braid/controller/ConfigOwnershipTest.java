package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.ConfigChange.Operation;
import io.braid.controller.state.LocalController;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.config.DeadLetterOwner;
import io.braid.protocol.Principal;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigOwnershipTest {
    @Test
    void deadLetterOwnerKeepsItsStoredFormat() {
        DeadLetterOwner owner = DeadLetterOwner.in(Map.of("errors.deadletterqueue.owner", "7f000001:User:a:b"))
                .orElseThrow();

        assertThat(owner.user()).isEqualTo(new Principal("User", "a:b"));
        assertThat(owner.hexAddress()).isEqualTo("7f000001");
        assertThat(owner.toConfigValue()).isEqualTo("7f000001:User:a:b");
    }

    @ParameterizedTest
    @CsvSource({"15, 2", "16, 1"})
    void replacedCredentialRevokesTheOtherOnlyOnceAllControllersAgree(short level, int remaining) {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("c", level));

        for (Operation set : List.of(Operation.set("a", "old"), Operation.set("b", "old"), Operation.set("a", "new"))) {
            controller.apply(new Command.AlterConfigs(
                    List.of(new ConfigChange(ConfigResourceType.USER, "alice", false, List.of(set))), false));
        }

        assertThat(controller.image().config(ConfigResourceType.USER, "alice"))
                .containsEntry("a", "new")
                .hasSize(remaining);
    }
}
