package io.braid.cli.queues;

import io.braid.broker.operations.Estimate;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.operator.RedriveQueuesResponse;
import io.braid.broker.share.QueueReport;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.operator.OperatorClient;
import io.braid.protocol.json.Fields;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "redrive",
        description = {
            "Offer a share group's dead-lettered records, and records that are out of attempts, to it again.",
            "The records must still be in their topics. The dead-letter topic and other groups are not affected."
        })
final class QueuesRedriveCommand extends ReportCommand {
    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the records that came from this topic.")
    private Optional<String> topic = Optional.empty();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run(OperatorClient client) {
        if (dryRun.isSet()) {
            QueueReport report = report(client, group, topic, 1);
            printOutcome(report.totals().deadLetters());
            finish(report.incomplete());
            return;
        }
        if (confirmation.isNeeded()) {
            QueueReport report = report(client, group, topic, 1);
            Estimate estimate = Estimate.ofReset(report.totals().deadLetters(), 0);
            confirmation.requireIfDestructive(
                    console, () -> report.incomplete().isEmpty() ? estimate : estimate.withCaveat(report.incomplete()));
        }
        printOutcome(client.send(new RedriveQueuesRequest(group, selection(topic)), RedriveQueuesResponse.class)
                .records());
    }

    private void printOutcome(long records) {
        Fields fields = Fields.of("group", group).with("records", records).with("outcome", dryRun.outcome("redriven"));
        print(fields, dryRun.verb("redrive", "redrove") + " " + group + " records=" + records);
        if (records == 0 && !json()) {
            console.error(
                    "a redrive needs the original records; if retention has deleted them, subscribe the workers to the dead-letter topic");
        }
    }
}
