package io.braid.cli.storage;

import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StorageResponse;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "adopt",
        description = {
            "Assign the object store to this cluster after a conflict with a copy of it, a move to other disks, a change of URL, or the loss of a directory.",
            "Other copies stop changing the store, and this cluster may delete the objects that they need."
        })
final class StorageAdoptCommand extends OperatorCommand {
    @Option(names = "--yes", description = "Confirm the change. Required.")
    private boolean yes;

    @Override
    protected void check() {
        if (!yes) {
            throw CliException.usage(
                    "other copies of the cluster may lose their archived records; stop them, then add --yes");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        StorageResponse response = StorageCommand.perform(client, StorageAction.ADOPT, Duration.ZERO);
        print(Fields.of("adopted", response.status().url()));
    }
}
