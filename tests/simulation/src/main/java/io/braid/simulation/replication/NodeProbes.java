package io.braid.simulation.replication;

import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.util.Optional;

/** Observes methods on the live nodes of one cluster. Class names are relative to {@code io.braid}. */
record NodeProbes(Cluster cluster) {
    /** Receives a call, whose result is null if it has not run yet. */
    interface Observer {
        void on(Machine machine, Probes.Call call, Object result) throws Exception;
    }

    void before(String target, Observer observer) {
        Probes.around("io.braid." + target, call -> {
            report(observer, call, null);
            return call.proceed();
        });
    }

    void after(String target, Observer observer) {
        Probes.around("io.braid." + target, call -> {
            Object result = call.proceed();
            report(observer, call, result);
            return result;
        });
    }

    void count(String target, String situation) {
        after(target, (machine, call, result) -> cluster.world.tally.count(situation));
    }

    private void report(Observer observer, Probes.Call call, Object result) throws Exception {
        Optional<Machine> machine = SimProcess.isCallerAlive() ? cluster.caller() : Optional.empty();
        if (machine.isPresent()) {
            observer.on(machine.get(), call, result);
        }
    }
}
