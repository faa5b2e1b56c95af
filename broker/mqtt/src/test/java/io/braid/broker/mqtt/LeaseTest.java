package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Principal;
import io.braid.protocol.network.SharedBudget;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseTest {
    @Test
    void theBudgetCoversAllUseAndIsReturnedAtTheEnd() {
        SharedBudget budget = new SharedBudget("limit", 1 << 20, true);
        Lease lease = new Lease(budget);
        lease.assign(SharedBudget.UNAUTHENTICATED);
        lease.assign(Principal.ANONYMOUS);
        Random random = new Random(1);
        long used = 0;
        for (int step = 0; step < 10_000; step++) {
            long bytes = Math.max(-used, random.nextInt(200_000) - 100_000L);
            if (random.nextBoolean()) {
                lease.add(bytes);
                used += bytes;
            } else if (lease.tryAdd(bytes)) {
                used += bytes;
            }
            assertThat(budget.used()).isGreaterThan(used);
            assertThat(budget.used() <= 1 << 20 || lease.isOver()).isTrue();
        }

        lease.close();
        lease.add(-used);

        assertThat(budget.used()).isZero();
    }
}
