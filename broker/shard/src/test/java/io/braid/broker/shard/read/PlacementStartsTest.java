package io.braid.broker.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class PlacementStartsTest {
    @Test
    void onlyEntriesFromBeforeThePlacementDelayARead() {
        PlacementStarts starts = new PlacementStarts();
        Uuid topic = new Uuid(1, 2);

        assertThat(starts.isCommitted(topic, 7, 10, 20)).isFalse();
        assertThat(starts.isCommitted(topic, 7, 20, 30)).isTrue();
        assertThat(starts.isCommitted(topic, 8, 20, 30)).isFalse();
        assertThat(starts.isCommitted(topic, 8, 25, 25)).as("truncated").isTrue();
    }
}
