package io.braid.simulation.cluster;

import io.braid.simulation.agent.Probes;
import io.braid.simulation.kernel.SimProcess;
import java.util.Optional;

/** Observes methods on the live nodes of one cluster. Class names are relative to {@code io.braid}. */
public record NodeProbes(Cluster cluster) {
    /** Receives a call, whose result is null if it has not run yet. */
    public interface Observer {
        void on(Machine machine, Probes.Call call, Object result) throws Exception;
    }

    /** Wraps a method. Other clusters and the clients run it unchanged. */
    public void around(String target, Probes.Probe probe) {
        Probes.around("io.braid." + target, call -> cluster.caller().isPresent() ? probe.run(call) : call.proceed());
    }

    public void before(String target, Observer observer) {
        Probes.around("io.braid." + target, call -> {
            report(observer, call, null);
            return call.proceed();
        });
    }

    public void after(String target, Observer observer) {
        Probes.around("io.braid." + target, call -> {
            Object result = call.proceed();
            report(observer, call, result);
            return result;
        });
    }

    public void count(String target, String situation) {
        after(target, (machine, call, result) -> cluster.world.tally.count(situation));
    }

    private void report(Observer observer, Probes.Call call, Object result) throws Exception {
        Optional<Machine> machine = SimProcess.isCallerAlive() ? cluster.caller() : Optional.empty();
        if (machine.isPresent()) {
            observer.on(machine.get(), call, result);
        }
    }
}
