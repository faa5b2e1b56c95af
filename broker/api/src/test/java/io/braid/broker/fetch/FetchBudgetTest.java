package io.braid.broker.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FetchBudgetTest {
    private static final int SMALL = FetchBudget.SMALL_ANSWER_BYTES;

    @Test
    void grantsTheRemainderAndThenOnlySmallResponses() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        assertThat(budget.take(7 * SMALL)).isEqualTo(7 * SMALL);
        assertThat(budget.take(7 * SMALL)).as("the remainder").isEqualTo(3 * SMALL);
        assertThat(budget.take(7 * SMALL)).as("budget exhausted").isEqualTo(SMALL);
        assertThat(budget.take(100)).as("less than a small response").isEqualTo(100);
        assertThat(budget.heldBytes()).isEqualTo(11 * SMALL + 100);
    }

    @Test
    void exhaustedBudgetExcludesOnlyConnectionsWithUnreadResponses() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        FetchBudget stalled = budget.forConnection();
        FetchBudget other = budget.forConnection();
        stalled.take(9 * SMALL);
        assertThat(stalled.excludesConnection()).isFalse();
        stalled.take(9 * SMALL);
        assertThat(stalled.excludesConnection()).isTrue();
        assertThat(other.excludesConnection()).isFalse();
        assertThat(other.take(9 * SMALL)).isEqualTo(SMALL);
        stalled.give(10 * SMALL);
        assertThat(stalled.excludesConnection()).isFalse();
        assertThat(budget.heldBytes()).isEqualTo(SMALL);
    }

    @Test
    void releasedBytesCanBeReservedAgain() {
        FetchBudget budget = new FetchBudget(10 * SMALL);
        int granted = budget.take(10 * SMALL);
        budget.add(2L * SMALL - granted); // the read found less than was granted
        assertThat(budget.take(100 * SMALL)).isEqualTo(8 * SMALL);
        budget.give(10 * SMALL);
        assertThat(budget.heldBytes()).isZero();
    }
}
