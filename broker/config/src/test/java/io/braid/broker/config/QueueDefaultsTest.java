package io.braid.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.config.TopicScope;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueDefaultsTest {
    @Test
    void marksHaveTheirStoredForm() {
        assertThat(QueueDefaults.forBraidWorker(ClusterImage.EMPTY, "g")).contains(stored("0 g", " AQAA"));
        assertThat(QueueDefaults.forFailover(TopicScope.prefix("a"))).isEqualTo(stored("failovers ", " AgABYQEA"));
    }

    private static ConfigChange stored(String resource, String key) {
        return new ConfigChange((byte) 110, resource, false, List.of(Operation.set(key, "true")));
    }
}
