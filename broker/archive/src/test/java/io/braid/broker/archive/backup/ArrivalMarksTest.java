package io.braid.broker.archive.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.LogHistory;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.LocalController;
import io.braid.log.catalog.Catalog;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.MemoryStore;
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

    @Test
    void emptyCatalogOfLeaderThatCommittedNothingIsNoLoss() throws Exception {
        LocalController cluster = LocalController.withOneBroker(1, "PLAINTEXT", "localhost", 1);
        MemoryStore store = new MemoryStore();
        Catalog.empty(new ObjectName(0, 1))
                .save(store, new ShardKeys(cluster.image().clusterId(), 3));
        LogHistory log = logWithSecondEpochAt(20);
        assertThat(new MovedRecords(store, null, cluster.image(), null).lastLostEpoch(log, 0, 2))
                .as("without marks, the catalog is the only evidence")
                .hasValue(0);

        cluster.apply(new ArrivalMarks(cluster.image()).add(3, 2, 30));
        assertThat(new MovedRecords(store, null, cluster.image(), null).lastLostEpoch(log, 0, 2))
                .isEmpty();
    }

    private static LogHistory logWithSecondEpochAt(long lsn) {
        return new LogHistory(3, 40, -1, List.of(new LogHistory.Epoch(1, 0), new LogHistory.Epoch(2, lsn)));
    }
}
