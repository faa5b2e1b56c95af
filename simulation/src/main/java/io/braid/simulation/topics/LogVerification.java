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
    @Override
    public void verify() throws Exception {
        if (cluster.world.has("disks")) {
            return; // A node repairs a corrupt file only when it reads it.
        }
        Machine machine = cluster.world.random("log verification").pick(cluster.machines);
        cluster.awaitServing();
        machine.stop();
        for (Path shard : LogInspection.shardDirectories(machine.disk.mount().resolve("/data"))) {
            LogInspection.inspect(shard, this);
        }
    }

    @Override
    public void onSegment(InspectedSegment segment) {
        cluster.world.tally.count(segment.state() + " segments verified");
    }

    @Override
    public void onProblem(LogProblem problem) {
        cluster.world.check(false, "a clean shutdown leaves consistent files", problem::toString);
    }
}
