package io.braid.simulation.faults;

import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import java.util.List;

/** Steps the nodes' wall clocks forward and backward. The checks of all other features must still hold. */
public final class ClockJumps extends Actor implements Workload {
    public static final long MAX_ERROR_MS = 10_000;

    public ClockJumps(Cluster cluster) {
        super(cluster);
    }

    @Override
    public List<Action> actions() {
        return List.of(new Action("step a clock", 100, random -> {
            Machine machine = random.pick(cluster.machines);
            long errorMs = random.between(-MAX_ERROR_MS, MAX_ERROR_MS);
            world.log("the wall clock of " + machine + " is off by " + errorMs + " ms");
            world.tally.count("clock jumps");
            machine.clock.wallError(errorMs);
        }));
    }

    /** Steps all clocks forward, so that the run need not wait for the deadlines that a fast clock has set. */
    @Override
    public void heal() {
        cluster.machines.forEach(machine -> machine.clock.wallError(MAX_ERROR_MS));
    }
}
