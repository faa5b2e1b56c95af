package io.braid.broker.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.authentication.FailedLogins.Source;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {
    private static final long NO_RESULT = -1;

    private FailedLogins failures = new FailedLogins(100);

    private long delayMs(String user, boolean correct, long atMs) {
        Source source = Source.of(InetAddress.getLoopbackAddress(), user);
        return failures.delayNs(source, correct, TimeUnit.MILLISECONDS.toNanos(atMs)).stream()
                .map(TimeUnit.NANOSECONDS::toMillis)
                .findFirst()
                .orElse(NO_RESULT);
    }

    @Test
    void eachFailureIncreasesTheDelay() {
        assertThat(delayMs("a", true, 0)).isZero();
        assertThat(delayMs("a", false, 0)).isEqualTo(100);
        assertThat(delayMs("a", false, 100)).isEqualTo(200);
        assertThat(delayMs("a", false, 300)).isEqualTo(400);
    }

    @Test
    void delaysDoNotAddUp() {
        for (int i = 0; i < 1000; i++) {
            assertThat(delayMs("a", false, 300L * i)).isBetween(100L, 5_000L);
        }

        assertThat(delayMs("a", true, 300_000)).isEqualTo(5_000);
    }

    @Test
    void parallelGuessesBeyondTheLimitGetNoResultUntilADelayEnds() {
        for (int i = 0; i < FailedLogins.MAX_DELAYED_FAILURES; i++) {
            assertThat(delayMs("a", false, 0)).isPositive();
        }

        assertThat(delayMs("a", false, 99)).isEqualTo(NO_RESULT);
        assertThat(delayMs("a", true, 99)).isEqualTo(NO_RESULT);
        assertThat(delayMs("a", true, 100)).isEqualTo(5_000);
    }

    @Test
    void aFloodGetsALimitedNumberOfResults() {
        int results = 0;
        for (int atMs = 0; atMs < 60_000; atMs++) {
            results += delayMs("a", false, atMs) == NO_RESULT ? 0 : 1;
        }

        assertThat(results).isLessThanOrEqualTo(13 * FailedLogins.MAX_DELAYED_FAILURES);
    }

    @Test
    void aCorrectPasswordResetsTheDelayOnlyAfterItHasWaited() {
        delayMs("a", false, 0);
        delayMs("a", false, 0);

        assertThat(delayMs("a", true, 50)).isEqualTo(200);
        assertThat(delayMs("a", true, 249)).isEqualTo(200);
        assertThat(delayMs("a", true, 250)).isZero();
        assertThat(delayMs("a", false, 400)).isEqualTo(100);
    }

    @Test
    void correctPasswordsDoNotCountTowardsTheLimit() {
        delayMs("a", false, 0);

        for (int i = 0; i < 1000; i++) {
            assertThat(delayMs("a", true, 1)).isEqualTo(100);
        }
    }

    @Test
    void aDelayOfZeroDisablesTheLimit() {
        failures = new FailedLogins(0);

        for (int i = 0; i < 100; i++) {
            assertThat(delayMs("a", false, 0)).isZero();
        }
    }

    @Test
    void otherUsersAtTheAddressAreNotDelayed() {
        delayMs("a", false, 0);

        assertThat(delayMs("b", true, 0)).isZero();
        assertThat(delayMs("b", false, 0)).isEqualTo(100);
    }

    @Test
    void failuresAreForgottenAfterTenMinutes() {
        delayMs("a", false, 0);

        assertThat(delayMs("a", false, TimeUnit.MINUTES.toMillis(11))).isEqualTo(100);
    }

    @Test
    void theTableEvictsItsOldestEntry() {
        for (int i = 0; i <= FailedLogins.MAX_ENTRIES; i++) {
            delayMs("user" + i, false, 0);
        }

        assertThat(delayMs("user0", true, 0)).isZero();
        assertThat(delayMs("user1", true, 0)).isEqualTo(100);
    }
}
