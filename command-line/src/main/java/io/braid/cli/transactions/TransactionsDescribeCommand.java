package io.braid.cli.transactions;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Failure;
import io.braid.protocol.json.Json;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTransactionsResult;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = "Show the state, producer, start time and partitions of each transactional id's transaction.",
        sortOptions = false)
final class TransactionsDescribeCommand implements Callable<Integer> {

    @Parameters(paramLabel = "ID", arity = "1..*", description = "The transactional ids.")
    private List<String> ids = List.of();

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    TransactionsDescribeCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException {
        int exitCode = ExitCode.DONE;
        try (Admin admin = Admin.create(options.connected(Map.of()))) {
            DescribeTransactionsResult described = admin.describeTransactions(ids);
            for (String id : ids) {
                try {
                    print(id, described.description(id).get());
                } catch (ExecutionException e) {
                    console.error("transactional id " + id + ": " + Failure.oneLine(e));
                    exitCode = ExitCode.FAILED;
                }
            }
        }
        return exitCode;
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
        if (!options.json()) {
            console.line(id + " state=" + found.state() + " producer=" + found.producerId() + " epoch="
                    + found.producerEpoch() + " timeout_ms=" + found.transactionTimeoutMs()
                    + (started.isEmpty() ? "" : " started=" + started));
            partitions.forEach(partition -> console.line("  " + partition));
            return;
        }
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("transactionalId", id);
        line.put("state", found.state().toString());
        line.put("producer", found.producerId());
        line.put("epoch", found.producerEpoch());
        line.put("timeoutMs", found.transactionTimeoutMs());
        line.put("started", started);
        line.put("partitions", partitions);
        console.line(Json.of(line));
    }
}
