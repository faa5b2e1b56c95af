package io.braid.chaos.fault;

import io.braid.chaos.cluster.ClusterAdmin;
import io.braid.perf.nodes.LocalCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.ElectionType;

/**
 * Executes a fault schedule on a cluster, then heals all faults. Used by one thread.
 *
 * @param braidFaults empty unless the cluster runs Braid
 */
public record Nemesis(LocalCluster cluster, ClusterAdmin admin, Optional<BraidFaults> braidFaults, FaultLog log) {

    /** Ends a fault that has started. */
    interface Healing {
        Healing NONE = () -> {};

        void heal() throws IOException, InterruptedException;
    }

    private record Event(long atMs, boolean begins, Step step) {}

    /**
     * Executes and heals all steps. A step that overruns delays the following steps.
     *
     * @param betweenSteps called frequently on this thread
     */
    public void run(Schedule schedule, Runnable betweenSteps) throws IOException, InterruptedException {
        List<Event> events = new ArrayList<>();
        for (Step step : schedule.steps()) {
            events.add(new Event(step.atMs(), true, step));
            events.add(new Event(step.endMs(), false, step));
        }
        events.sort(Comparator.comparingLong(Event::atMs));
        Map<Step, Healing> healings = new HashMap<>();
        long startedNs = System.nanoTime();
        for (Event event : events) {
            await(startedNs, event.atMs(), betweenSteps);
            if (event.begins()) {
                healings.put(event.step(), begin(event.step()));
            } else {
                healings.get(event.step()).heal();
            }
        }
        await(startedNs, schedule.lengthMs(), betweenSteps);
        healAll();
    }

    private static void await(long startedNs, long atMs, Runnable betweenSteps) throws InterruptedException {
        while ((System.nanoTime() - startedNs) / 1_000_000 < atMs) {
            betweenSteps.run();
            Thread.sleep(20);
        }
    }

    /** Restores the network, and resumes or restarts all nodes. */
    public void healAll() throws IOException, InterruptedException {
        braidFaults.ifPresent(BraidFaults::healAll);
        for (int node : cluster.setup().ids()) {
            cluster.resume(node);
            cluster.launch(node);
        }
    }

    private Healing begin(Step step) throws IOException, InterruptedException {
        return switch (step.fault()) {
            case KILL, RESTART -> stop(step, step.node());
            case KILL_CONTROLLER -> stop(step, admin.controllerLeader().orElse(step.node()));
            case KILL_ALL -> killAll(step);
            case PAUSE -> pause(step, step.node());
            case ELECT -> {
                log.note(step, "electing preferred leaders");
                admin.elect(ElectionType.PREFERRED);
                yield Healing.NONE;
            }
            default ->
                braidFaults
                        .orElseThrow(() -> new IllegalStateException("this fault requires a Braid cluster"))
                        .begin(step);
        };
    }

    private Healing stop(Step step, int node) throws IOException, InterruptedException {
        if (!cluster.runs(node)) {
            return Healing.NONE;
        } else if (step.fault() == Fault.RESTART) {
            log.note(step, "SIGTERM to node " + node);
            cluster.stop(node);
        } else {
            log.note(step, "kill -9 of node " + node);
            cluster.kill(node);
        }
        return () -> {
            log.note("starting node " + node);
            cluster.launch(node);
        };
    }

    private Healing killAll(Step step) {
        cluster.killAll();
        log.note(step, "kill -9 of all nodes");
        return () -> {
            log.note("starting all nodes");
            for (int node : cluster.setup().ids()) {
                cluster.launch(node);
            }
        };
    }

    private Healing pause(Step step, int node) throws IOException, InterruptedException {
        if (!cluster.runs(node)) {
            return Healing.NONE;
        }
        log.note(step, "SIGSTOP to node " + node);
        cluster.pause(node);
        return () -> {
            log.note("SIGCONT to node " + node);
            cluster.resume(node);
        };
    }
}
