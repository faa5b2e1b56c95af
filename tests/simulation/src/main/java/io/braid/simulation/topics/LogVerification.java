package io.braid.simulation.topics;

import io.braid.log.inspect.InspectedSegment;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.faults.DiskFaults;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Stops all nodes, drops their page caches, and checks their files as {@code braid log verify} does. It must be the last
 * workload of a run.
 */
public record LogVerification(Cluster cluster) implements Workload {
    @Override
    public void verify() throws Exception {
        cluster.awaitServing();
        cluster.world.killClients();
        List<Thread> stops = cluster.machines.stream()
                .map(machine -> SimProcess.current().start("stop " + machine, machine::stop))
                .toList();
        for (Thread stop : stops) {
            stop.join();
        }
        for (Machine machine : cluster.machines) {
            machine.disk.loseCache(0);
            Path root = machine.disk.mount();
            for (String directory : cluster.settings.get("log.dirs").split(",", -1)) {
                for (Path shard : LogInspection.shardDirectories(root.resolve(directory))) {
                    inspect(machine, shard);
                }
            }
        }
    }

    private void inspect(Machine machine, Path shard) throws IOException {
        if (machine.corruptShards.contains(DiskFaults.shardOf(shard))) {
            cluster.world.tally.count("corrupt replicas not verified"); // A node repairs a file only when it reads it.
            return;
        }
        LogInspection.inspect(shard, new LogVisitor() {
            @Override
            public void onSegment(InspectedSegment segment) {
                cluster.world.tally.count(segment.state() + " segments verified");
            }

            @Override
            public void onProblem(LogProblem problem) {
                cluster.world.check(
                        machine.keyIndexCorrupted && problem.file().endsWith("keys"),
                        "a clean shutdown leaves consistent files",
                        () -> machine + ": " + problem);
            }
        });
    }
}
