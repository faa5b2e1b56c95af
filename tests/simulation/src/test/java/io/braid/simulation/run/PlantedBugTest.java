package io.braid.simulation.run;

import static io.braid.simulation.run.SharedSimulator.SIMULATOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.braid.simulation.Outcome;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlantedBugTest {
    private static final int SEEDS = 30;

    /** The bugs that the load exposes without any particular fault, so that a change of timing cannot hide them. */
    static List<String> frequentBugs() {
        return List.of(
                "commit-without-whole-isr",
                "dead-incarnation-fetch",
                "stable-offset-past-open-transaction",
                "append-ignores-condition",
                "view-keeps-forged-headers",
                "queue-ignores-delays",
                "live-retry-stored-twice");
    }

    static Stream<String> otherBugs() {
        return Bugs.all().stream()
                .filter(bug -> !bug.equals(Bug.NONE))
                .map(Bug::name)
                .filter(name -> !frequentBugs().contains(name));
    }

    @Test
    void everyBugNamesExistingMethods() {
        Cluster cluster = new Cluster(new World(0, Set.of(), null), "node", 3);

        for (Bug bug : Bugs.all()) {
            assertThatCode(() -> bug.plant().accept(cluster)).as(bug.name()).doesNotThrowAnyException();
        }
        assertThatThrownBy(() -> Probes.skip("io.braid.log.SharedLog.missing", null))
                .isInstanceOf(LinkageError.class);
    }

    @ParameterizedTest
    @MethodSource("frequentBugs")
    void frequentBugIsCaught(String name) {
        assertCaught(Bugs.named(name));
    }

    @Tag("release")
    @ParameterizedTest
    @MethodSource("otherBugs")
    void otherBugIsCaught(String name) {
        Bug bug = Bugs.named(name);
        Outcome withoutBug = SIMULATOR.run(Plan.of(assertCaught(bug), bug.features(), Bug.NONE.name()));
        assertThat(withoutBug.violation()).as(withoutBug.describe()).isNull();
    }

    /** Returns the first seed that fails. */
    private static long assertCaught(Bug bug) {
        for (long seed = 0; seed < SEEDS; seed++) {
            Outcome outcome = SIMULATOR.run(Plan.of(seed, bug.features(), bug.name()));
            if (outcome.violation() != null) {
                System.out.println(bug.name() + ", " + outcome.describe());
                // An outdated probe fails with an exception, which proves nothing about the oracles.
                if (outcome.simulatedMs() > 0 && outcome.violation().getCause() == null) {
                    return seed;
                }
            }
        }
        return fail("no oracle caught %s in %d seeds", bug.name(), SEEDS);
    }
}
