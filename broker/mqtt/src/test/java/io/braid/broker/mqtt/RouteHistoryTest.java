package io.braid.broker.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RouteHistoryTest {
    private static RouteHistory resumed(String topic, RouteHistory earlier, long nowMs) {
        RouteHistory history = new RouteHistory(new NameRoutes(List.of(), topic));
        history.resume(earlier.snapshot(), nowMs);
        return history;
    }

    @Test
    void formerRoutesEndAnHourAfterASessionFirstSawTheirChange() {
        RouteHistory first = new RouteHistory(new NameRoutes(List.of(), "first"));
        RouteHistory third = resumed("third", resumed("third", resumed("second", first, 0), 1_000), 2_000);

        assertThat(third.expire(3_599_999)).isFalse();
        assertThat(List.of("first", "second", "third")).allMatch(topic -> third.leadsTo("a", topic));
        assertThat(third.expire(3_600_000)).isTrue();
        assertThat(third.leadsTo("a", "first")).isFalse();
        assertThat(third.expire(3_601_000)).isTrue();
        assertThat(third.snapshot()).containsExactly(new StoredRoutes(List.of(), "third", 0));
    }
}
