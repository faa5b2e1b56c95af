package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import org.junit.jupiter.api.Test;

class FetchBudgetTest {
    private static final int SMALL = FetchBudget.SMALL_RESPONSE_BYTES;

    @Test
    void grantsTheRemainderAndThenOnlySmallResponses() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        assertThat(budget.reserve(7 * SMALL)).isEqualTo(7 * SMALL);
        assertThat(budget.reserve(7 * SMALL)).as("the remainder").isEqualTo(3 * SMALL);
        assertThat(budget.reserve(7 * SMALL)).as("budget exhausted").isEqualTo(SMALL);
        assertThat(budget.reserve(100)).as("less than a small response").isEqualTo(100);
        assertThat(budget.heldBytes()).isEqualTo(11 * SMALL + 100);
    }

    @Test
    void negativeLimitReservesNothing() {
        FetchBudget budget = new FetchBudget(10 * SMALL, true);
        assertThat(budget.reserve(Integer.MIN_VALUE)).isZero();
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void exhaustedBudgetExcludesOnlyConnectionsWithUnreadResponses() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        FetchBudget stalled = budget.forConnection(Principal.ANONYMOUS);
        FetchBudget other = budget.forConnection(Principal.ANONYMOUS);
        stalled.reserve(9 * SMALL);
        assertThat(stalled.excludesConnection()).isFalse();
        stalled.reserve(9 * SMALL);
        assertThat(stalled.excludesConnection()).isTrue();
        assertThat(other.excludesConnection()).isFalse();
        assertThat(other.reserve(9 * SMALL)).isEqualTo(SMALL);
        stalled.release(10 * SMALL);
        assertThat(stalled.excludesConnection()).isFalse();
        assertThat(budget.heldBytes()).isEqualTo(SMALL);
    }

    @Test
    void releasedBytesCanBeReservedAgain() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        int granted = budget.reserve(10 * SMALL);
        budget.add(2L * SMALL - granted); // the read found less than was granted
        assertThat(budget.reserve(100 * SMALL)).isEqualTo(8 * SMALL);
        budget.release(10 * SMALL);
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void oneUserLeavesMemoryForTheOthers() {
        FetchBudget budget = new FetchBudget(16 * SMALL, true);
        FetchBudget stalled = budget.forConnection(new Principal("User", "a"));
        FetchBudget other = budget.forConnection(new Principal("User", "b"));

        assertThat(stalled.reserve(16 * SMALL)).isEqualTo(12 * SMALL);

        assertThat(stalled.excludesConnection()).isTrue();
        assertThat(other.reserve(16 * SMALL)).isEqualTo(3 * SMALL);
        stalled.release(12 * SMALL);
        assertThat(other.reserve(16 * SMALL)).isEqualTo(9 * SMALL);
    }
}
