package io.braid.broker.quota;

import static io.braid.broker.quota.QuotaKey.CONNECTION_CREATION_RATE;
import static io.braid.broker.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.quota.ClientQuotas.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TokenBucketsTest {
    private static final long MS = 1_000_000;

    private final List<String> reported = new ArrayList<>();
    private final TokenBuckets buckets =
            new TokenBuckets((holder, quota, amount, rate, waitMs) -> reported.add(holder), 10, 0);

    private static Quota quota(String user, String clientId) {
        return new Quota(QuotaEntity.client(Optional.of(user), Optional.of(clientId)), 100);
    }

    private long take(String user, String clientId, double amount, long nowMs) {
        return buckets.take(PRODUCER_BYTE_RATE, quota(user, clientId), user, amount, nowMs * MS);
    }

    @Test
    void floodOfClientIdsNeitherGrowsTableNorForgivesDebt() {
        take("mallory", "debtor", 10_100, 0);
        for (int id = 0; id < 1_000; id++) {
            take("mallory", "id-" + id, 1_000, id);
        }

        assertThat(buckets.size()).isEqualTo(11);
        assertThat(take("mallory", "debtor", 0, 1_000)).isEqualTo(99_000);
        assertThat(take("alice", "app", 100, 1_000))
                .as("other users do not share the flood's debt")
                .isZero();
    }

    @Test
    void debtInAnOverflowBucketRemainsWhenTheTableHasRoomAgain() {
        for (int id = 0; id < 10; id++) {
            take("bob", "id-" + id, 100, 0);
        }
        take("mallory", "late", 10_100, 0);

        assertThat(take("mallory", "late", 0, 5_000)).isEqualTo(95_000);
        assertThat(buckets.size()).isOne();
        assertThat(take("mallory", "late", 200, 200_000)).isEqualTo(1_000);
        assertThat(take("mallory", "other", 0, 200_000)).isZero();
    }

    @Test
    void longClientIdsAreShortenedButStayDistinct() {
        String common = "x".repeat(30_000);
        take("alice", common + "1", 200, 0);
        buckets.report(PRODUCER_BYTE_RATE, quota("alice", common), 1, 0);

        assertThat(take("alice", common + "1", 0, 0)).isEqualTo(1_000);
        assertThat(take("alice", common + "2", 0, 0)).isZero();
        assertThat(reported.get(0)).hasSizeLessThan(200);
    }

    @Test
    void rejectedConnectionsAreNotCharged() {
        Quota quota = new Quota(QuotaEntity.of("ip", Optional.of("127.0.0.1")), 10);
        int admitted = 0;
        for (int ms = 0; ms < 10_000; ms++) {
            admitted += buckets.takeIfFree(CONNECTION_CREATION_RATE, quota, "127.0.0.1", 1, ms * MS) ? 1 : 0;
        }
        assertThat(admitted).isBetween(108, 110);
    }
}
