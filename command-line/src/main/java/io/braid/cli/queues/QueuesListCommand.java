package io.braid.cli.queues;

import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListQueuesResponse;
import io.braid.broker.share.QueueFields;
import io.braid.cli.operator.OperatorClient;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List the share groups that have queues, with their totals.")
final class QueuesListCommand extends ReportCommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only groups whose ids start with this prefix.")
    private String prefix = "";

    @Override
    protected void run(OperatorClient client) {
        String after = "";
        String incomplete = "";
        do {
            ListQueuesResponse page = client.send(
                    new ListQueuesRequest(prefix, after, ListQueuesRequest.MAX_LIMIT), ListQueuesResponse.class);
            QueueFields fields = new QueueFields(System.currentTimeMillis());
            page.groups().stream().map(fields::group).forEach(group -> printRow(group, line(group)));
            flush();
            incomplete = incomplete.isEmpty() ? page.incomplete() : incomplete;
            after = page.next();
        } while (!after.isEmpty());
        finish(incomplete);
    }
}
