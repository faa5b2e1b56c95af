package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.controller.Command;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.placement.Relocation;
import io.braid.log.table.PartitionKey;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class MovesDuringCutTest {
    private static final Uuid ID = new Uuid(7, 7);

    @Test
    void aSwitchOrAReleaseFailsTheAttempt() {
        LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "broker-1", 9092);
        controller.apply(
                new Command.CreateTopics(List.of(NewTopic.of(ID, "t", 2, -1, Map.of())), PoolPolicy.DEFAULT, false));
        TopicImage topic = controller.image().topic(ID).orElseThrow();
        Relocation begun = topic.relocation(0).movingTo(topic.shardOf(1), false).begun(PartitionKey.FIRST_MOVED, 0);
        ClusterImage copying = with(controller.image(), begun);
        ClusterImage switched = with(copying, begun.switched(0, 5));
        ClusterImage released = with(switched, begun.switched(0, 5).without(begun.home()));

        assertThatCode(() -> BackupAttempt.requireSameCopies(copying, with(copying, begun.cancelled())))
                .doesNotThrowAnyException();
        assertRejected(copying, switched);
        assertRejected(switched, released);
        assertRejected(controller.image(), released);
    }

    private static void assertRejected(ClusterImage atCut, ClusterImage after) {
        assertThatThrownBy(() -> BackupAttempt.requireSameCopies(atCut, after)).hasMessageContaining("t moved");
    }

    private static ClusterImage with(ClusterImage image, Relocation changed) {
        return image.apply(
                image.version() + 1,
                List.of(new MetadataRecord.RelocationsChanged(ID, List.of(changed), PartitionKey.FIRST_MOVED + 1)));
    }
}
