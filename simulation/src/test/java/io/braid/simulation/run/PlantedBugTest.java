package io.braid.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.simulation.Outcome;
import io.braid.simulation.cluster.Bug;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PlantedBugTest {
    private static final int SEEDS = 30;
    private static final int JVMS = 2;

    @Test
    void everyPlantedBugIsCaught() {
        Queue<Bug> bugs = new ConcurrentLinkedQueue<>(Bugs.all());
        bugs.remove(Bug.NONE);
        Queue<String> missed = new ConcurrentLinkedQueue<>();
        IntStream.range(0, JVMS).parallel().forEach(jvm -> {
            try (Simulator simulator = new Simulator()) {
                for (Bug bug; (bug = bugs.poll()) != null; ) {
                    if (!isCaught(simulator, bug)) {
                        missed.add(bug.name());
                    }
                }
            }
        });
        assertThat(missed).isEmpty();
    }

    private static boolean isCaught(Simulator simulator, Bug bug) {
        for (long seed = 0; seed < SEEDS; seed++) {
            Outcome outcome = simulator.run(Plan.of(seed, bug.features(), bug.name()));
            if (outcome.violation() != null) {
                System.out.println(bug.name() + ", seed " + seed + ": "
                        + outcome.violation().getMessage());
                // An outdated probe fails with an exception, which proves nothing about the oracles.
                if (outcome.simulatedMs() > 0 && outcome.violation().getCause() == null) {
                    return true;
                }
            }
        }
        return false;
    }
}
