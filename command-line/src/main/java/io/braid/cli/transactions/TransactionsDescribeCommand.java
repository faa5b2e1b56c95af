package io.braid.cli.transactions;

import io.braid.protocol.json.Fields;
import java.time.Instant;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Command;

@Command(
        name = "describe",
        description = "Show the state, producer, start time and partitions of each transactional id's transaction.")
final class TransactionsDescribeCommand extends TransactionIdsCommand {

    @Override
    void run(Admin admin, String id, TransactionDescription found) {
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
