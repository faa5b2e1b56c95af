package io.braid.broker.mirror.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.feed.SyncErasuresRequest.Outcome;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.MetadataRecord;
import io.braid.image.Standby;
import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ErasuresHandlerTest {
    private static final String OBSTACLE = "broker 2: the broker was removed first; destroy its disks";

    @Test
    void finalReportAppliesEvenIfItRepeatsTheObstacle() {
        ErasureLocation west = new ErasureLocation(ErasureLocation.Kind.STANDBY, "west");
        Standby standby = new Standby(Uuid.ONE_UUID, west, List.of(TopicScope.ALL));
        Erasure erasure = new Erasure(
                new Erasure.Request(7, TopicScope.topic("t"), 0, "u", 0, 1 << 30),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                1,
                ErasedKeys.NONE,
                List.of(),
                List.of(ErasureStep.pending(west, OBSTACLE)));
        ClusterImage image = ClusterImage.EMPTY.apply(1, List.of(new MetadataRecord.ErasureChanged(erasure)));

        assertThat(ErasuresHandler.report(image, standby, new Outcome(7, false, OBSTACLE), 5))
                .isEmpty();
        assertThat(ErasuresHandler.report(image, standby, new Outcome(7, true, OBSTACLE), 5)
                        .orElseThrow()
                        .steps())
                .containsExactly(ErasureStep.abandoned(west, 5, OBSTACLE));
    }
}
