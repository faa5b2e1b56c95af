package io.braid.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.state.LocalController;
import io.braid.image.acl.DelegationToken;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class DelegationTokenDecisionsTest {
    private final LocalController controller = LocalController.withOneBroker(1, "L", "h", 1);

    private static Command creation(String id, String owner, long nowMs) {
        return new Command.CreateDelegationToken(
                new DelegationToken(id, owner, owner, List.of("r"), nowMs, nowMs + 10, nowMs + 100), 2);
    }

    @Test
    void expiredTokensOfAnOwnerMakeRoomAtItsLimit() {
        controller.apply(creation("a", "alice", 0));
        controller.apply(creation("b", "alice", 5));

        assertThat(controller.apply(creation("c", "alice", 10)).message()).contains("delegation.token.max.per.owner=2");
        assertThat(controller.apply(creation("d", "bob", 10)).ok()).isTrue();
        assertThat(controller.apply(creation("c", "alice", 11)).ok()).isTrue();
        assertThat(controller.image().delegationTokens().get("a")).isEmpty();
        assertThat(controller.image().delegationTokens().countOf("alice")).isEqualTo(2);
    }

    @Test
    void renewalNeitherRevivesATokenNorLosesToAnEarlierExpiryCheck() {
        long emptyBytes = controller.image().footprint();
        controller.apply(creation("a", "alice", 0));
        assertThat(controller.image().footprint()).isGreaterThan(emptyBytes);

        assertThat(controller
                        .apply(new Command.SetDelegationTokenExpiry("a", 11, 50))
                        .error())
                .isEqualTo(Errors.DELEGATION_TOKEN_EXPIRED);
        assertThat(controller
                        .apply(new Command.SetDelegationTokenExpiry("a", 10, 500))
                        .value())
                .isEqualTo(100);
        assertThat(controller
                        .apply(new Command.DeleteDelegationTokens(List.of("a"), 10))
                        .value())
                .isZero();
        assertThat(controller
                        .apply(new Command.DeleteDelegationTokens(List.of("a", "a", "x"), 100))
                        .value())
                .isOne();
        assertThat(controller
                        .apply(new Command.SetDelegationTokenExpiry("a", 10, 50))
                        .error())
                .isEqualTo(Errors.DELEGATION_TOKEN_NOT_FOUND);
        assertThat(controller.image().footprint()).isEqualTo(emptyBytes);
    }
}
