package io.braid.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.quota.QuotaLevel;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaMetricsTest {
    private static final long TWO_SECONDS_NS = 2_000_000_000L;

    private static List<String> shown(NodeMetrics metrics) throws IOException {
        StringWriter text = new StringWriter();
        metrics.scrape(text);
        return text.toString()
                .lines()
                .filter(line -> line.startsWith("braid_quota_"))
                .toList();
    }

    @Test
    void useLimitAndWaitsAreShownByHolder() throws IOException {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            metrics.quotas().used("user=alice", "producer_byte_rate", 3_000, 1_000, 500);
            metrics.quotas().used("user=alice", "producer_byte_rate", 1_000, 1_000, 1_500);
            metrics.quotas()
                    .publish(TWO_SECONDS_NS, List.of(new QuotaLevel("topic-prefix=shop.", "stored_bytes", 70, 100)));

            assertThat(shown(metrics))
                    .containsExactlyInAnyOrder(
                            "braid_quota_use{holder=\"user=alice\",quota=\"producer_byte_rate\",} 2000.0",
                            "braid_quota_limit{holder=\"user=alice\",quota=\"producer_byte_rate\",} 1000.0",
                            "braid_quota_throttled_seconds_per_second{holder=\"user=alice\",quota=\"producer_byte_rate\",} 1.0",
                            "braid_quota_use{holder=\"topic-prefix=shop.\",quota=\"stored_bytes\",} 70.0",
                            "braid_quota_limit{holder=\"topic-prefix=shop.\",quota=\"stored_bytes\",} 100.0");

            metrics.quotas().publish(TWO_SECONDS_NS, List.of());
            assertThat(shown(metrics)).isEmpty();
        }
    }

    @Test
    void onlyTheMostUsedQuotasArePublished() throws IOException {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            for (int user = 0; user < 1_000; user++) {
                // Usage is ranked relative to the limit.
                metrics.quotas().used("user=" + user, "consumer_byte_rate", 1_000, user == 3 ? 1_000 : 1e9, 0);
            }
            metrics.quotas().publish(TWO_SECONDS_NS, List.of());

            assertThat(shown(metrics))
                    .hasSize(2 * QuotaMetrics.SHOWN)
                    .contains("braid_quota_use{holder=\"user=3\",quota=\"consumer_byte_rate\",} 500.0");
        }
    }
}
