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

/** Executes a fault schedule on a cluster, then heals all faults. Used by one thread. */
public final class Nemesis {
    private final LocalCluster cluster;
    private final ClusterAdmin admin;
    private final Optional<BraidFaults> braidFaults;
    private final FaultLog log;
    /** The node that each step actually affected, which healing needs. */
    private final Map<Step, Integer> affectedNodes = new HashMap<>();

    private record Event(long atMs, boolean begins, Step step) {}

    /** Creates a nemesis. {@code braidFaults} is empty unless the cluster runs Braid. */
    public Nemesis(LocalCluster cluster, ClusterAdmin admin, Optional<BraidFaults> braidFaults, FaultLog log) {
        this.cluster = cluster;
        this.admin = admin;
        this.braidFaults = braidFaults;
        this.log = log;
    }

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
        long startedNs = System.nanoTime();
        for (Event event : events) {
            await(startedNs, event.atMs(), betweenSteps);
            if (event.begins()) {
                begin(event.step());
            } else {
                heal(event.step());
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
        for (int node = 1; node <= cluster.size(); node++) {
            cluster.resume(node);
            cluster.launch(node);
        }
    }

    private void begin(Step step) throws IOException, InterruptedException {
        switch (step.fault()) {
            case KILL -> kill(step, step.node());
            case KILL_CONTROLLER -> {
                Optional<Integer> leader = admin.controllerLeader();
                kill(step, leader.orElse(step.node()));
            }
            case KILL_ALL -> {
                for (int node = 1; node <= cluster.size(); node++) {
                    cluster.kill(node);
                }
                log.note(step, "kill -9 of all nodes");
            }
            case RESTART -> {
                if (cluster.runs(step.node())) {
                    log.note(step, "SIGTERM to node " + step.node());
                    affectedNodes.put(step, step.node());
                    cluster.stop(step.node());
                }
            }
            case PAUSE -> {
                if (cluster.runs(step.node())) {
                    log.note(step, "SIGSTOP to node " + step.node());
                    affectedNodes.put(step, step.node());
                    cluster.pause(step.node());
                }
            }
            case ELECT -> {
                log.note(step, "electing preferred leaders");
                admin.elect(ElectionType.PREFERRED);
            }
            default -> affectedNodes.put(step, requireBraidFaults().begin(step));
        }
    }

    private void heal(Step step) throws IOException, InterruptedException {
        int node = affectedNodes.getOrDefault(step, 0);
        switch (step.fault()) {
            case KILL, KILL_CONTROLLER, RESTART -> {
                if (node != 0) {
                    log.note("starting node " + node);
                    cluster.launch(node);
                }
            }
            case KILL_ALL -> {
                log.note("starting all nodes");
                for (int each = 1; each <= cluster.size(); each++) {
                    cluster.launch(each);
                }
            }
            case PAUSE -> {
                if (node != 0) {
                    log.note("SIGCONT to node " + node);
                    cluster.resume(node);
                }
            }
            case ELECT -> {}
            default -> requireBraidFaults().heal(step, node);
        }
    }

    private BraidFaults requireBraidFaults() {
        return braidFaults.orElseThrow(() -> new IllegalStateException("this fault requires a Braid cluster"));
    }

    private void kill(Step step, int node) throws InterruptedException {
        if (cluster.runs(node)) {
            log.note(step, "kill -9 of node " + node);
            affectedNodes.put(step, node);
            cluster.kill(node);
        }
    }
}
