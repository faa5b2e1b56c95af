package io.braid.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ChangedNamesTest {
    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 9092);

    @Test
    void containsEachChangedNameOnce() {
        create("kept", "deleted", "recreated", "grown");
        ClusterImage before = controller.image();
        controller.apply(new Command.DeleteTopics(Stream.of("deleted", "recreated")
                .map(name ->
                        Command.TopicRef.of(before.topic(name).orElseThrow().id()))
                .toList()));
        create("recreated", "new");
        controller.apply(new Command.CreatePartitions(List.of(new Command.NewPartitions("grown", 2)), false));
        ClusterImage after = controller.image();

        Set<String> names = new ChangedNames(before, after, after.changesSince(before));

        assertThat(names.size()).isEqualTo(4);
        assertThat(names)
                .containsExactlyInAnyOrder("deleted", "recreated", "grown", "new")
                .allMatch(names::contains);
        assertThat(Stream.of("kept", "unknown")).noneMatch(names::contains);
    }

    private void create(String... names) {
        controller.apply(new Command.CreateTopics(
                Stream.of(names)
                        .map(name -> NewTopic.of(Uuid.randomUuid(), name, 1, -1, Map.of()))
                        .toList(),
                PoolPolicy.DEFAULT,
                false));
    }
}
