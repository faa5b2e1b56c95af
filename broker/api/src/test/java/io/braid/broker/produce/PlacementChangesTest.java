package io.braid.broker.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.admin.Fixture;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlacementChangesTest {
    @ParameterizedTest
    @CsvSource({"2, 1, true, true", "1, 1, true, false", "2, 2, true, false", "2, 1, false, false"})
    void addedPartitionsWaitForAnotherLeaderThatMayDecideConditions(
            int brokerId, int partitions, String indexed, boolean waits) {
        Fixture cluster = new Fixture();
        cluster.create("t", partitions, Map.of("key.index", indexed));
        ClusterImage before = cluster.image();
        AtomicLong appliedByAll = new AtomicLong(before.version());
        PlacementChanges changes = new PlacementChanges(brokerId, before, appliedByAll::get);
        var grow = new CreatePartitionsRequestData();
        grow.topics().add(new CreatePartitionsTopic().setName("t").setCount(4).setAssignments(null));
        cluster.send(ApiKeys.CREATE_PARTITIONS, 3, grow);
        ClusterImage after = cluster.image();
        TopicImage topic = cluster.topic("t");

        assertThat(changes.isSpreading(after, topic))
                .as("before the listener runs")
                .isEqualTo(waits);
        changes.onImage(before, after);
        assertThat(changes.isSpreading(after, topic)).isEqualTo(waits);
        appliedByAll.set(after.version());
        assertThat(changes.isSpreading(after, topic)).isFalse();
    }
}
