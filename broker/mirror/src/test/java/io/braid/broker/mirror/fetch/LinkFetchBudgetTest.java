package io.braid.broker.mirror.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinkFetchBudgetTest {

    private final LinkFetchBudget budget = new LinkFetchBudget();

    @Test
    void fetchesKeepToTheRateEvenWithLargeBatches() {
        budget.limit(64 << 20, 1_000_000);
        long nowMs = 1_000_000;
        for (int i = 0; i < 100; i++) {
            budget.onReceived(3_000_000, nowMs);
            nowMs += budget.delayMs(nowMs);
        }
        assertThat(nowMs - 1_000_000).isBetween(299_000L, 300_000L);
    }

    @Test
    void fetchesWaitWhileUncommittedResponsesFillHalfTheMemory() {
        budget.limit(8 << 20, 0);
        budget.onReceived(5 << 20, 0);
        assertThat(budget.hasMemory()).isFalse();
        assertThat(budget.fetchBytes(8)).isEqualTo(512 << 10);

        budget.onReleased(2 << 20);

        assertThat(budget.hasMemory()).isTrue();
    }
}
