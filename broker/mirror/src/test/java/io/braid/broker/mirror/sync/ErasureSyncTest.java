package io.braid.broker.mirror.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ErasureSyncTest {
    @Test
    void unchangedOutcomeIsRepeatedBecauseTheSourceMayHaveLostIt() {
        LinkedCluster cluster = new LinkedCluster();
        cluster.runningErasures.add(7L);
        ErasureSync sync = new ErasureSync(cluster.local, 0);

        Stream<Integer> outcomesPerRound = Stream.generate(() -> {
            sync.run(cluster);
            return cluster.lastErasureRequest.outcomes().size();
        });

        assertThat(outcomesPerRound.limit(4)).containsExactly(0, 1, 0, 1);
    }
}
