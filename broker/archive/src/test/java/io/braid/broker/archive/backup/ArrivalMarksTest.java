package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.LogHistory;
import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.MetadataVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArrivalMarksTest {
    private final LocalController controller = new LocalController();

    private ArrivalMarks marks() {
        return new ArrivalMarks(controller.image());
    }

    @Test
    void outdatedLogIsFoundDespiteLateCommandsAndLaterMoves() {
        controller.apply(new Command.CreateCluster("local", MetadataVersion.LATEST));
        Command late = marks().add(3, 1, 10);
        controller.apply(marks().add(3, 1, 20));
        controller.apply(late);
        controller.apply(marks().add(3, 2, 25));
        controller.apply(marks().add(3, 2, 30));

        assertThat(marks().lastLostEpoch(logWithSecondEpochAt(20))).isEmpty();
        assertThat(marks().lastLostEpoch(logWithSecondEpochAt(19))).hasValue(1);
        assertThat(controller.image().config((byte) 120, controller.image().clusterId() + "/arrivals/3"))
                .containsOnlyKeys("1-20", "2-30");
    }

    private static LogHistory logWithSecondEpochAt(long lsn) {
        return new LogHistory(3, 40, -1, List.of(new LogHistory.Epoch(1, 0), new LogHistory.Epoch(2, lsn)));
    }
}
