package io.braid.cli.restore;

import io.braid.broker.operator.EndRestoreRequest;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.image.Restore;
import io.braid.protocol.json.Fields;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "restores",
        description = "List or cancel restores of topics and shards, or resume retention after one.")
public final class TopicsRestoresCommand extends RestoreWatch {
    @Option(
            names = "--cancel",
            paramLabel = "ID",
            description = "Stop a restore, and delete the topics that it has created.")
    private String cancel;

    @Option(
            names = "--resume-retention",
            paramLabel = "ID",
            description = "Resume retention and compaction in a restore's topics, which deletes their expired records.")
    private String resume;

    @Override
    protected void check() {
        if (cancel != null && resume != null) {
            throw CliException.usage("specify either --cancel or --resume-retention");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        if (cancel != null) {
            failUnless(await(client, request(client, new EndRestoreRequest(cancel, true)))
                    .error()
                    .isEmpty());
            return;
        }
        if (resume != null) {
            Restore resumed = request(client, new EndRestoreRequest(resume, false));
            print(Fields.of("restore", resumed.name()).with("retention", "resumed"));
            if (!resumed.error().isEmpty()) {
                note(resumed.error());
            }
            return;
        }
        List<Restore> restores = list(client);
        restores.forEach(restore -> show(restore, state(restore)));
        if (restores.isEmpty() && !json()) {
            console.line("no restores");
        }
    }
}
