package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
    private static final Principal ALICE = new Principal("User", "alice");
    private static final Principal BOB = new Principal("User", "bob");

    private final SharedBudget budget = new SharedBudget("key", 1600, true);

    @Test
    void eachUserGetsThreeQuartersOfWhatOthersLeave() {
        assertThat(budget.tryTake(ALICE, 1201)).isFalse();
        assertThat(budget.tryTake(ALICE, 1200)).isTrue();
        assertThat(budget.tryTake(ALICE, 1)).isFalse();
        assertThat(budget.tryTake(BOB, 301)).isFalse();
        assertThat(budget.tryTake(BOB, 300)).isTrue();
        budget.release(ALICE, 1200);
        assertThat(budget.tryTake(BOB, 900)).isTrue();
        assertThat(budget.used()).isEqualTo(1200);
    }

    @Test
    void unauthenticatedConnectionsShareATenth() {
        assertThat(budget.tryTake(SharedBudget.UNAUTHENTICATED, 160)).isTrue();
        assertThat(budget.tryTake(SharedBudget.UNAUTHENTICATED, 1)).isFalse();
    }

    @Test
    void clusterWithoutAuthenticationUsesTheEntireCapacity() {
        SharedBudget open = new SharedBudget("key", 1600, false);
        assertThat(open.tryTake(Principal.ANONYMOUS, 1600)).isTrue();
        assertThat(open.tryTake(Principal.ANONYMOUS, 1)).isFalse();
    }

    @Test
    void chargesSurviveTheRemovalOfIdleUsers() {
        assertThat(budget.tryTake(ALICE, 1200)).isTrue();
        for (int i = 0; i < 1000; i++) {
            Principal user = new Principal("User", "u" + i);
            assertThat(budget.tryTake(user, 1)).isTrue();
            budget.release(user, 1);
        }
        assertThat(budget.isScarceFor(ALICE)).isTrue();
        assertThat(budget.isScarceFor(BOB)).isFalse();
        assertThat(budget.tryTake(ALICE, 1)).isFalse();
    }
}
