package io.braid.chaos;

import io.braid.chaos.cluster.BraidMachines;
import java.io.IOException;
import java.util.Optional;

/**
 * Links a standby to a loaded cluster, and injects process faults into both. It then promotes the standby, kills the
 * source, and continues the load on the standby, whose final read must account for the entire history. Used by one thread.
 */
final class StandbyRun extends ScenarioRun {
    private static final String LINK = "source";

    StandbyRun(RunPlan plan) throws IOException {
        super("standby", plan);
    }

    @Override
    void execute() throws IOException, InterruptedException {
        noteReplay("standby");
        RunPlan second =
                plan.on(plan.nodes(), Optional.empty(), plan.directory().resolve("standby"));
        BraidMachines standby = own(second.plainBraid());
        startNodes();
        BraidMachines source = own(plan.plainBraid());
        startNodes();
        standby.operateOrFail("mirror", "create", LINK, "--from", source.bootstrap());
        createTransactions(clients());
        startLoad(TOPIC, RECORD_BYTES, 2, clients());
        transactions.start();

        disturb("the source", source, options.seed);
        disturb("the standby", standby, options.seed + 1);

        faults.note("stopping the load, and promoting the standby");
        load.stopWriting();
        load.close();
        transactions.close();
        standby.operateOrFail("mirror", "promote", LINK);
        recordExits();
        source.close();

        resumeLoads();
        disturb("the promoted cluster", standby, options.seed + 2);
        faults.note("performing the final read");
        load.readAll(RECOVERY);
        transactions.readAll(RECOVERY);
    }

    private void disturb(String name, BraidMachines cluster, long seed) throws IOException, InterruptedException {
        faults.note("injecting faults into " + name);
        select(cluster);
        injectProcessFaults(cluster, seed, options.lengthMs() / 3);
        awaitRecovery();
    }
}
