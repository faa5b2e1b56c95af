package io.braid.cli.transactions;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "abort",
        description = "Abort the open transactions of transactional ids. This fences their producers, which get an"
                + " error and must be restarted.")
final class TransactionsAbortCommand extends ClientCommand {

    @Parameters(paramLabel = "ID", arity = "1..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Override
    protected void run() throws InterruptedException {
        Admin admin = connect();
        DescribeTransactionsResult described = admin.describeTransactions(ids);
        for (String id : ids) {
            try {
                described.description(id).get(); // Fencing an unknown id would register it.
                if (!dryRun.isSet()) {
                    admin.fenceProducers(List.of(id)).all().get();
                }
                printChange(dryRun, "abort", "aborted", Fields.of("transactionalId", id), id);
            } catch (ExecutionException e) {
                fail("transactional id " + id + ": " + Failure.oneLine(e));
            }
        }
    }
}
