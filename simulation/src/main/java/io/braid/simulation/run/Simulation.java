package io.braid.simulation.run;

import io.braid.simulation.Outcome;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.Violation;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.cluster.World;
import io.braid.simulation.faults.MachineFaults;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.records.RecordWorkload;
import io.braid.simulation.replication.ReplicationChecks;
import io.braid.simulation.topics.LogVerification;
import io.netty.resolver.DefaultAddressResolverGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** One run: the cluster starts, suffers faults and changes under load, and must then recover and keep all its promises. */
final class Simulation {
    /** The mean time between two occurrences of an action of weight 1. */
    private static final long ACTION_INTERVAL_MS = 200_000;

    private static final long HEALED_WRITING_MS = 1_000;

    private final Plan plan;
    private final World world;
    private final Map<Integer, String> started = new TreeMap<>();
    private final List<String> running = new ArrayList<>();

    private record Occurrence(int atMs, Action action, SeededRandom random) {}

    Simulation(Plan plan, Consumer<String> trace) {
        this.plan = plan;
        world = new World(
                plan.seed(), plan.features().stream().map(Feature::option).collect(Collectors.toSet()), trace);
        LogWatch.install(world, trace != null);
    }

    Outcome run() throws InterruptedException {
        Probes.clear();
        // These registrations with the JVM would outlive a killed process.
        Probes.skip("io.micrometer.core.instrument.binder.jvm.JvmGcMetrics.bindTo", null);
        Probes.skip("org.apache.ratis.metrics.impl.MetricRegistriesImpl.addReporterRegistration", null);
        Probes.skip("org.apache.kafka.common.utils.internals.AppInfoParser.registerAppInfo", null);
        Probes.skip("org.apache.kafka.common.utils.internals.AppInfoParser.unregisterAppInfo", null);
        // Kafka's admin client repeats this lookup without backoff while a coordinator is unavailable.
        Probes.around("org.apache.kafka.clients.admin.internals.CoordinatorStrategy.handleResponse", call -> {
            Thread.sleep(50);
            return call.proceed();
        });
        Violation violation = world.kernel.run(world.newProcess("operator"), this::phases);
        if (hasEnded()) {
            // Netty caches a resolver until its event loop terminates, so a killed loop would retain the entire run.
            DefaultAddressResolverGroup.INSTANCE.close();
        }
        return new Outcome(
                plan.seed(),
                violation,
                world.timeline.steps(),
                world.nowMs(),
                world.kernel.fingerprint(),
                plan.replay(),
                world.tally.counts(),
                started);
    }

    boolean hasEnded() {
        return world.kernel.hasEnded();
    }

    private void phases() throws Exception {
        Cluster cluster = new Cluster(world, "node", (int) world.random("size").between(3, 4));
        Bugs.named(plan.bug()).plant().accept(cluster);
        List<Workload> workloads = new ArrayList<>(
                List.of(new MachineFaults(cluster), new ReplicationChecks(cluster), new RecordWorkload(cluster)));
        plan.features().forEach(feature -> workloads.add(feature.workload.apply(cluster)));
        workloads.add(new LogVerification(cluster));
        cluster.start();
        for (Workload workload : workloads) {
            workload.start();
        }
        act(workloads.stream().flatMap(workload -> workload.actions().stream()).toList());
        world.log("the faults end");
        for (Workload workload : workloads) {
            workload.heal();
        }
        Thread.sleep(HEALED_WRITING_MS);
        world.stopWriting();
        for (Workload workload : workloads) {
            workload.drain();
        }
        world.log("the writers have stopped");
        for (Workload workload : workloads) {
            workload.verify();
        }
    }

    /** Runs the actions. Each kind has its own schedule, so omitting a feature or an action does not move the others. */
    private void act(List<Action> actions) throws Exception {
        long lengthMs = (long) plan.steps() * Plan.STEP_MS;
        List<Occurrence> schedule = new ArrayList<>();
        for (Action action : actions) {
            SeededRandom random = world.random("action " + action.name());
            double meanMs = (double) ACTION_INTERVAL_MS / action.weight();
            for (double atMs = 1 + meanMs * random.nextExponential();
                    atMs < lengthMs;
                    atMs += meanMs * random.nextExponential()) {
                schedule.add(new Occurrence((int) atMs, action, random.split()));
            }
        }
        schedule.removeIf(next -> plan.only() != null && !plan.only().contains(next.atMs));
        schedule.sort(Comparator.comparingInt(Occurrence::atMs));
        long startMs = world.nowMs();
        for (Occurrence next : schedule) {
            Thread.sleep(Math.max(0, startMs + next.atMs - world.nowMs()));
            String name = next.action.name();
            world.log("action " + next.atMs + ": " + name);
            started.merge(next.atMs, name, (first, second) -> first + ", " + second);
            running.add(name);
            SimProcess.current().start(name, () -> {
                next.action.body().run(next.random);
                running.remove(name);
            });
        }
        Thread.sleep(Math.max(0, startMs + lengthMs - world.nowMs()));
        world.awaitNone(() -> running);
    }
}
