package io.braid.simulation.topics;

import io.braid.log.inspect.InspectedSegment;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import java.nio.file.Path;

/** Stops one node and checks its files as {@code braid log verify} does. It must be the last workload of a run. */
public record LogVerification(Cluster cluster) implements Workload, LogVisitor {
    private Machine machine() {
        return cluster.world.random("log verification").pick(cluster.machines);
    }

    @Override
    public void verify() throws Exception {
        Machine machine = machine();
        if (machine.corrupted) {
            return; // A node repairs a corrupt file only when it reads it.
        }
        cluster.awaitServing();
        machine.stop();
        Path root = machine.disk.mount();
        for (String directory : cluster.settings.get("log.dirs").split(",", -1)) {
            for (Path shard : LogInspection.shardDirectories(root.resolve(directory))) {
                LogInspection.inspect(shard, this);
            }
        }
    }

    @Override
    public void onSegment(InspectedSegment segment) {
        cluster.world.tally.count(segment.state() + " segments verified");
    }

    @Override
    public void onProblem(LogProblem problem) {
        cluster.world.check(
                machine().keyIndexCorrupted && problem.file().endsWith("keys"),
                "a clean shutdown leaves consistent files",
                problem::toString);
    }
}
