package io.braid.cli.erase;

import io.braid.broker.operator.AlterErasuresRequest;
import io.braid.broker.operator.AlterErasuresRequest.Action;
import io.braid.broker.operator.ErasuresResponse;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "erasures", description = "List erasures, show a receipt, or cancel an erasure on a standby.")
public final class ErasuresCommand extends ReceiptCommand {
    private static final int PAGE = 200;

    @Parameters(paramLabel = "ID", arity = "0..1", description = "The erasure. Default: list all, newest first.")
    private String id = "";

    @Option(names = "--cancel", description = "On a standby, keep the records of an erasure that is still waiting.")
    private boolean cancel;

    @Option(names = "--start", description = "On a standby, start a waiting or canceled erasure now.")
    private boolean start;

    @Option(
            names = "--abandon",
            paramLabel = "LOCATION",
            description = "Stop waiting for a standby or a second store. Without an id, later erasures ignore it too.")
    private Optional<String> location = Optional.empty();

    @Option(
            names = "--allow-reads",
            description = "In a restored cluster, let clients read before the records are erased again.")
    private boolean allowReads;

    @Override
    protected void check() {
        if (Stream.of(cancel, start, allowReads, location.isPresent())
                        .filter(given -> given)
                        .count()
                > 1) {
            throw CliException.usage("specify only one of --cancel, --start, --abandon and --allow-reads");
        }
        if (id.isEmpty() && (cancel || start || waits)) {
            throw CliException.usage("--cancel, --start and --wait require the id of an erasure");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        if (cancel || start || allowReads || location.isPresent()) {
            Action action =
                    cancel ? Action.CANCEL : start ? Action.START : allowReads ? Action.ALLOW_READS : Action.ABANDON;
            client.send(new AlterErasuresRequest(action, id, location.orElse("")), ErasuresResponse.class);
        }
        if (id.isEmpty()) {
            list(client);
        } else {
            ErasuresResponse found = fetch(client, id);
            show(client, found.receipts().get(0), found.extents().stream().findFirst());
        }
    }

    private void list(OperatorClient client) {
        long nowMs = System.currentTimeMillis();
        int count = client.forEachErasure(PAGE, (erasure, extent) -> printRow(fields(erasure, extent, nowMs)));
        if (count == 0 && !json()) {
            console.line("no erasures");
        }
    }
}
