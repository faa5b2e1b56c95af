package io.braid.cli.transactions;

import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.PageClient;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.PageApis;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "List transactional ids with their producer id and the state of their latest transaction.")
final class TransactionsListCommand extends ClientCommand {

    @Option(
            names = "--state",
            paramLabel = "STATE",
            split = ",",
            description = "Only transactions in these comma-separated states, such as Ongoing or PrepareCommit.")
    private Set<String> states = new LinkedHashSet<>();

    @Option(
            names = "--open-for",
            paramLabel = "SECONDS",
            description = "Only ids whose latest transaction started more than SECONDS ago. Accepts units, as in 10m.")
    private Duration openFor = Duration.ofMillis(-1);

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Set<TransactionState> wanted = states();
        long minOpenMs = Math.max(-1, openFor.toMillis());
        if (PageClient.list(options, PageApis.TRANSACTIONS, pages -> print(pages, wanted, minOpenMs))) {
            return;
        }
        ListTransactionsOptions filter =
                new ListTransactionsOptions().filterStates(wanted).filterOnDuration(minOpenMs);
        connect().listTransactions(filter).all().get().stream()
                .sorted(Comparator.comparing(TransactionListing::transactionalId))
                .forEach(this::print);
    }

    private void print(PageClient pages, Set<TransactionState> wanted, long minOpenMs) {
        List<String> names = wanted.stream().map(TransactionState::toString).toList();
        pages.merge(
                (broker, after) -> broker.transactions(names, minOpenMs, after),
                Comparator.comparing(ListTransactionsResponseData.TransactionState::transactionalId),
                one -> print(new TransactionListing(
                        one.transactionalId(), one.producerId(), TransactionState.parse(one.transactionState()))));
    }

    private Set<TransactionState> states() {
        return states.stream()
                .map(name -> {
                    TransactionState state = TransactionState.parse(name);
                    if (state == TransactionState.UNKNOWN) {
                        throw CliException.usage(
                                "--state " + name
                                        + " is not a valid transaction state; use Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit or CompleteAbort");
                    }
                    return state;
                })
                .collect(Collectors.toSet());
    }

    private void print(TransactionListing one) {
        printRow(
                Fields.of("transactionalId", one.transactionalId())
                        .with("state", one.state().toString())
                        .with("producer", one.producerId()),
                one.transactionalId() + " state=" + one.state() + " producer=" + one.producerId());
    }
}
