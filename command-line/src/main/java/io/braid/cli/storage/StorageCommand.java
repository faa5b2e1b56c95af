package io.braid.cli.storage;

import io.braid.broker.operator.StorageRequest;
import io.braid.broker.operator.StorageResponse;
import io.braid.broker.operator.StorageStatus;
import io.braid.cli.console.Console;
import io.braid.cli.operator.OperatorClient;
import java.io.IOException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code braid storage} command group. */
@Command(
        name = "storage",
        description = "Show the state of the object store, and upload pending records.",
        synopsisSubcommandLabel = "COMMAND",
        sortOptions = false)
public final class StorageCommand {
    private StorageCommand() {}

    public static CommandLine line(Console console) {
        return new CommandLine(new StorageCommand())
                .addSubcommand(new StorageStatusCommand(console))
                .addSubcommand(new StorageUploadCommand(console));
    }

    static StorageStatus request(OperatorClient client, short api) throws IOException, InterruptedException {
        return client.send(new StorageRequest(api), StorageResponse.class).status();
    }
}
