package io.braid.cli.storage;

import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StorageResponse;
import io.braid.broker.operator.StoreChecks;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "discard",
        description = {
            "Give up the archived records that logs have lost through an unclean election or an old or empty disk.",
            "Leaders delete those objects once no restore point needs them."
        })
final class StorageDiscardCommand extends OperatorCommand {
    private static final Duration WAIT = Duration.ofSeconds(60);

    @Option(names = "--yes", description = "Confirm the change. Required.")
    private boolean yes;

    @Override
    protected void check() {
        if (!yes) {
            throw CliException.usage(
                    "the objects may be the last copies of their records; restore the records that you need, then add --yes");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        StorageResponse response = StorageCommand.perform(client, StorageAction.DISCARD, WAIT);
        int left = response.checks().orElse(StoreChecks.NONE).shards().stream()
                .mapToInt(StoreChecks.Shard::strandedObjects)
                .sum();
        print(Fields.of("strandedObjects", left));
        boolean discarded = left == 0 && response.status().complete();
        if (!discarded) {
            response.status().problems().forEach(console::error);
        }
        failUnless(discarded);
    }
}
