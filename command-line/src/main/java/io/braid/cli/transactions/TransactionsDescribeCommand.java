package io.braid.cli.transactions;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.Failure;
import io.braid.protocol.json.Fields;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = "Show the state, producer, start time and partitions of each transactional id's transaction.")
final class TransactionsDescribeCommand extends ClientCommand {

    @Parameters(paramLabel = "ID", arity = "1..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    @Override
    protected void run() throws InterruptedException {
        Admin admin = connect();
        DescribeTransactionsResult described = admin.describeTransactions(ids);
        for (String id : ids) {
            try {
                print(id, described.description(id).get());
            } catch (ExecutionException e) {
                fail("transactional id " + id + ": " + Failure.oneLine(e));
            }
        }
    }

    private void print(String id, TransactionDescription found) {
        List<String> partitions = found.topicPartitions().stream()
                .map(TopicPartition::toString)
                .sorted()
                .toList();
        String started = found.transactionStartTimeMs().isPresent()
                ? Instant.ofEpochMilli(found.transactionStartTimeMs().getAsLong())
                        .toString()
                : "";
        Fields fields = Fields.of("transactionalId", id)
                .with("state", found.state().toString())
                .with("producer", found.producerId())
                .with("epoch", found.producerEpoch())
                .with("timeoutMs", found.transactionTimeoutMs())
                .with("started", started)
                .with("partitions", partitions);
        String text = id + " state=" + found.state() + " producer=" + found.producerId() + " epoch="
                + found.producerEpoch() + " timeout_ms=" + found.transactionTimeoutMs();
        print(fields, started.isEmpty() ? text : text + " started=" + started, partitions);
    }
}
