package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.MetadataVersion;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitDurabilityTest {
    private static final Uuid TOPIC = new Uuid(1, 1);

    private long nowMs;

    @ParameterizedTest
    @CsvSource({"2, 2, 1, 1", "2, 2, 2, 0", "2, 1, 1, 0", "3, 2, 1, 0", "3, 3, 1, 1", "1, 2, 1, 0"})
    void reportsACommitThatNeedsFewerReplicasThanItsRecords(int replicas, int ofTopic, int ofState, int shortfall) {
        LocalController controller = new LocalController();
        controller.apply(new Command.CreateCluster("c", MetadataVersion.LATEST));
        for (int id = 1; id <= replicas; id++) {
            controller.addBroker(id, "L", "h", id);
        }
        controller.apply(new Command.CreateTopics(
                List.of(
                        NewTopic.of(TOPIC, "t", 1, replicas, Map.of()),
                        NewTopic.of(new Uuid(2, 2), "__transaction_state", 1, replicas, Map.of())),
                new PoolPolicy(1, 1),
                false));
        CommitDurability durability = new CommitDurability(
                controller::image, topic -> topic.id().equals(TOPIC) ? ofTopic : ofState, () -> nowMs);
        assertThat(durability.shortfall()).isZero();

        assertThat(durability.onMarker(TOPIC)).isEqualTo(ofTopic);
        assertThat(durability.shortfall()).isEqualTo(shortfall);

        nowMs += CommitDurability.WINDOW_MS;
        assertThat(durability.shortfall()).isZero();
    }
}
