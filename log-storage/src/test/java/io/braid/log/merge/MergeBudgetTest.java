package io.braid.log.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.RewriteConfig;
import org.junit.jupiter.api.Test;

class MergeBudgetTest {
    private final MergeBudget budget = new MergeBudget(RewriteConfig.defaults());

    @Test
    void erasuresHaveOneMorePermitAndCompeteForTheOthers() {
        assertThat(budget.enterForErasure(1)).isTrue();
        assertThat(budget.enter(2)).as("a merge that frees space").isTrue();
        assertThat(budget.enterForErasure(3)).isFalse();

        budget.leave(1);
        assertThat(budget.enter(4)).isFalse();
        assertThat(budget.enterForErasure(3)).isTrue();

        budget.leave(2);
        assertThat(budget.enterForErasure(1)).isTrue();
        assertThat(budget.enter(2)).isFalse();

        budget.leave(3);
        budget.limit(0, 1 << 20);
        assertThat(budget.enterForErasure(3)).isFalse();
    }

    @Test
    void moreLogsMayStartOnceTheLimitIsRaised() {
        assertThat(budget.enter(1)).isTrue();
        assertThat(budget.enter(2)).isFalse();

        budget.limit(2, 1 << 20);

        assertThat(budget.enter(2)).isTrue();
        assertThat(budget.enter(3)).isFalse();
    }

    @Test
    void zeroLimitBlocksNewMergesButNotRunningOnes() {
        assertThat(budget.enter(1)).isTrue();

        budget.limit(0, 1 << 20);

        assertThat(budget.isClosed()).isTrue();
        assertThat(budget.enter(2)).isFalse();
        assertThat(budget.enter(1)).isTrue();
    }

    @Test
    void eachLogRunsOneMergeAtATime() {
        assertThat(budget.enter(1)).isTrue();
        assertThat(budget.enterCompaction(1)).isFalse();
        assertThat(budget.enterCompaction(2)).isTrue();
        budget.leave(1);
        assertThat(budget.enter(2)).isFalse();
        assertThat(budget.enter(1)).isTrue();
        budget.leave(1);
        budget.leaveCompaction(2);
        assertThat(budget.enter(2)).isTrue();
    }

    @Test
    void pacedErasureGetsAQuarterOfTheRateAndLeavesTheRestToOtherMerges() {
        budget.paceErasures(true);
        budget.limit(1, 1000);

        assertThat(budget.takeForErasure(5000, 0)).isEqualTo(250);
        assertThat(budget.takeForErasure(5000, 0)).isZero();
        assertThat(budget.take(750, 0)).isEqualTo(750);
        assertThat(budget.takeForErasure(5000, 999)).isZero();

        budget.paceErasures(false);
        assertThat(budget.takeForErasure(5000, 1999)).isEqualTo(1000);
    }

    @Test
    void pacedSearchUsesHalfOfThatQuarter() {
        budget.limit(1, 8000);
        budget.paceErasures(true);

        assertThat(budget.spendOnSearch(1500, 0)).isEqualTo(500_000_000);
        assertThat(budget.takeForErasure(501, 0)).isZero();
        assertThat(budget.takeForErasure(500, 0)).isEqualTo(500);

        budget.paceErasures(false);
        assertThat(budget.spendOnSearch(0, 0)).isEqualTo(125_000_000);
    }

    @Test
    void compactionUsesUpToHalfOfTheRate() {
        budget.limit(1, 1000);

        budget.spend(100, 0);
        assertThat(budget.take(901, 0)).isZero();
        budget.spend(5000, 0);
        assertThat(budget.take(501, 0)).isZero();
        assertThat(budget.take(500, 0)).isEqualTo(500);
        budget.spend(5000, 500);
        assertThat(budget.take(250, 500)).isEqualTo(250);
    }

    @Test
    void lowerRateAppliesImmediately() {
        budget.limit(1, 1000);

        assertThat(budget.take(5000, 0)).isEqualTo(1000);
        assertThat(budget.take(5000, 0)).isZero();
        assertThat(budget.take(500, 500)).isEqualTo(500);
    }
}
