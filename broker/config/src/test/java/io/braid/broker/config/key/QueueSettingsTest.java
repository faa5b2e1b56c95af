package io.braid.broker.config.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.GroupConfigs;
import io.braid.broker.config.QueueSettingsCache;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.config.value.QueueOrdering;
import io.braid.image.ClusterImage;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueSettingsTest {
    private final ConfigValues node = new ConfigValues(
            NodeKeys.TABLE,
            Map.of("group.share.delivery.count.limit", "3", "group.share.max.record.lock.duration.ms", "60000"));
    private final QueueSettingsCache cache = new QueueSettingsCache(node);

    @Test
    void unsetAndInvalidValuesFallBackToTheDefaults() {
        QueueSettings defaults = new QueueSettings(
                30_000,
                3,
                2000,
                1000,
                true,
                QueueSettings.LATEST,
                false,
                QueueOrdering.AUTO,
                true,
                new QueueSettings.Backoff(0, 900_000, 2, 0.2),
                QueueSettings.DeadLetters.NONE);
        assertThat(cache.of(ClusterImage.EMPTY, "g")).isEqualTo(defaults);
        assertThat(cache.resolve(Map.of("share.ordering", "newer", "share.delivery.count.limit", "x")))
                .isEqualTo(defaults);
    }

    @Test
    void relatedValuesLimitEachOther() {
        QueueSettings settings =
                cache.resolve(Map.of("share.retry.backoff.ms", " 1000000 ", "share.tenant.max.record.locks", "9000"));
        assertThat(settings.backoff().maxMs()).isEqualTo(1_000_000);
        assertThat(settings.maxTenantRecordLocks()).isEqualTo(2000);
    }

    @ParameterizedTest
    @CsvSource({"earliest, -2", "by_duration:PT1M, 60000", "by_duration:PT9000000000000000000S, -2"})
    void offsetResetBecomesAnAge(String value, long ageMs) {
        assertThat(cache.resolve(Map.of("share.auto.offset.reset", value)).startAgeMs())
                .isEqualTo(ageMs);
    }

    @ParameterizedTest
    @CsvSource({
        "share.record.lock.duration.ms, 60001, group.share.max.record.lock.duration.ms",
        "share.delivery.count.limit, 11, from 2 to 10",
        "share.ordering, fifo, partition",
        "share.retry.backoff.jitter, NaN, from 0 to 1",
        "errors.deadletterqueue.topic.name, __consumer_offsets, does not start with __",
        "errors.deadletterqueue.topic.name, dlq/jobs, valid topic name"
    })
    void invalidValueIsRejectedWithItsCause(String key, String value, String cause) {
        assertThat(new GroupConfigs(node).check(key, value).orElseThrow().message())
                .contains(key, value, cause);
    }

    @Test
    void valuesThatEarlierReleasesIgnoredStayValid() {
        assertThat(NodeKeys.TABLE.check("group.share.min.session.timeout.ms", "-1"))
                .isEmpty();
        assertThat(NodeKeys.TABLE.check("group.share.max.share.sessions", "0")).isEmpty();
    }
}
