package io.braid.protocol.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TokenBucketTest {
    private static final long MS = 1_000_000;

    @Test
    void burstIsOneSecondAndExcessIsThrottled() {
        TokenBucket bucket = new TokenBucket(100, 1).at(0);

        assertThat(bucket.take(100, 100, 0)).isZero();
        assertThat(bucket.take(50, 100, 0)).isEqualTo(500);
        assertThat(bucket.take(0, 100, 400 * MS)).isEqualTo(100);
        assertThat(bucket.take(0, 100, 500 * MS)).isZero();
        assertThat(bucket.isFull(1_400 * MS)).isFalse();
        assertThat(bucket.isFull(1_500 * MS)).isTrue();
        assertThat(bucket.take(100, 100, 100_000 * MS)).isZero();
        assertThat(bucket.take(1, 100, 100_000 * MS)).isEqualTo(10);
    }

    @Test
    void longTermUsageNeverExceedsRate() {
        TokenBucket bucket = new TokenBucket(1_000, 1).at(0);
        long nowMs = 0;
        long taken = 0;
        while (nowMs < 60_000) {
            taken += 700;
            nowMs += 1 + bucket.take(700, 1_000, nowMs * MS);
        }
        assertThat(taken).isBetween(58_000L, 62_000L);
    }

    @Test
    void raisedRateAppliesToExistingDebt() {
        TokenBucket bucket = new TokenBucket(100, 1).at(0);
        assertThat(bucket.take(10_100, 100, 0)).isEqualTo(100_000);
        assertThat(bucket.take(0, 10_000, 0)).isEqualTo(1_000);
        assertThat(bucket.take(0, 10_000, 1_000 * MS)).isZero();
    }

    @Test
    void neitherRefundsNorStaleClockReadingsAddQuota() {
        TokenBucket bucket = new TokenBucket(100, 1).at(1_000 * MS);
        bucket.take(-5_000, 100, 1_000 * MS);
        assertThat(bucket.take(200, 100, 0)).isEqualTo(1_000);
        assertThat(bucket.take(0, 100, 1_000 * MS)).isEqualTo(1_000);
    }
}
