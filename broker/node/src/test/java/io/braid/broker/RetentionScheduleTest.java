package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.TopicConfigs;
import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RetentionScheduleTest {
    private long nowMs;

    @ParameterizedTest
    @CsvSource({"30000, 0, 30000", "30000, 1, 31875", "30000, 15, 58125", "30000, 16, 30000", "100, 7, 100"})
    void shardIsCheckedOncePerIntervalAfterTheFirstInterval(long intervalMs, int shard, long firstMs) throws Exception {
        List<Long> checkedMs = new ArrayList<>();
        RetentionSchedule schedule = new RetentionSchedule(
                NodeRuntime.SYSTEM,
                (policy, selected) -> {
                    if (selected.test(shard)) {
                        checkedMs.add(nowMs);
                    }
                },
                () -> ClusterImage.EMPTY,
                new TopicSettingsCache(new TopicConfigs(NodeKeys.TABLE.parse(Map.of())), 1),
                new ExpiryKeys());

        schedule.start(
                (tickMs, task) -> {
                    for (nowMs = tickMs; nowMs < 3 * intervalMs; nowMs += tickMs) {
                        task.run();
                    }
                },
                intervalMs);

        assertThat(checkedMs).containsExactly(firstMs, firstMs + intervalMs);
    }
}
