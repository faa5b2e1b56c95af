package io.braid.cli.transactions;

import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.Failure;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import picocli.CommandLine.Parameters;

/** Base class of the commands that act on each of some transactional ids. */
abstract class TransactionIdsCommand extends ClientCommand {
    @Parameters(paramLabel = "ID", arity = "1..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    /** Runs the command for an id that exists. */
    abstract void run(Admin admin, String id, TransactionDescription found)
            throws InterruptedException, ExecutionException;

    @Override
    protected final void run() throws InterruptedException {
        Admin admin = connect();
        for (List<String> some : Chunks.of(ids, Chunks.NAMES)) {
            run(admin, some);
        }
    }

    private void run(Admin admin, List<String> some) throws InterruptedException {
        DescribeTransactionsResult described = admin.describeTransactions(some);
        for (String id : some) {
            try {
                run(admin, id, described.description(id).get());
            } catch (ExecutionException e) {
                fail("transactional id " + id + ": " + Failure.oneLine(e));
            }
        }
    }
}
