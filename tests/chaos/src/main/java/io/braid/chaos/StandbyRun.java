package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import io.braid.chaos.history.Op;
import io.braid.chaos.load.Load;
import io.braid.chaos.load.TransactionalLoad;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Links a standby to a loaded cluster, and injects process faults into both. It then promotes the standby, kills the
 * source, and continues the load on the standby, whose final read must account for the entire history. Used by one thread.
 */
final class StandbyRun extends ScenarioRun {
    private static final String LINK = "source";

    StandbyRun(RunPlan plan, Consumer<String> log) throws IOException {
        super("standby", plan, log);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        String replay = plan.replay() + " --scenario standby";
        about.put("replay", replay);
        history.note(Op.Note.Kind.RUN, "chaos", replay);
        log.accept("replay: " + replay);

        BraidMachines standby = own(ChaosRun.plainCluster(
                plan.on(plan.nodes(), Optional.empty(), plan.directory().resolve("standby"))));
        startNodes();
        BraidMachines source = own(ChaosRun.plainCluster(plan));
        startNodes();
        standby.operateOrFail("mirror", "create", LINK, "--from", source.bootstrap());
        TransactionalLoad oldTransactions = transactions(clients());
        Load oldLoad = startLoad(plan.load(RunPlan.TOPIC, RECORD_BYTES, 2), clients());
        oldTransactions.start();

        disturb("the source", source, plan.seed());
        disturb("the standby", standby, plan.seed() + 1);

        faults.note("stopping the load, and promoting the standby");
        oldLoad.stopWriting();
        oldLoad.close();
        oldTransactions.close();
        standby.operateOrFail("mirror", "promote", LINK);
        recordExits();
        source.close();

        try (Load load = oldLoad.successor(clients());
                TransactionalLoad transactions = oldTransactions.successor(clients(), plan.seed())) {
            load.start();
            transactions.start();
            disturb("the promoted cluster", standby, plan.seed() + 2);
            faults.note("performing the final read");
            load.readAll(RECOVERY);
            transactions.readAll(RECOVERY);
        }
    }

    private void disturb(String name, BraidMachines cluster, long seed) throws IOException, InterruptedException {
        faults.note("injecting faults into " + name);
        select(cluster);
        injectProcessFaults(cluster, seed, plan.lengthMs() / 3);
        awaitRecovery();
    }
}
