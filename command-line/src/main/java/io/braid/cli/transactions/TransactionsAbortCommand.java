package io.braid.cli.transactions;

import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "abort",
        description = "Abort the open transactions of transactional ids. This fences their producers, which get an"
                + " error and must be restarted.")
final class TransactionsAbortCommand extends TransactionIdsCommand {

    @Mixin
    private DryRun dryRun = new DryRun();

    /** Only known ids reach this method. Fencing an unknown id would register it. */
    @Override
    void run(Admin admin, String id, TransactionDescription found) throws InterruptedException, ExecutionException {
        if (!dryRun.isSet()) {
            admin.fenceProducers(List.of(id)).all().get();
        }
        printChange(dryRun, "abort", "aborted", Fields.of("transactionalId", id), id);
    }
}
