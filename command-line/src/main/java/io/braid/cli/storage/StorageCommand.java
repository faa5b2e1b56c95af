package io.braid.cli.storage;

import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StorageRequest;
import io.braid.broker.operator.StorageResponse;
import io.braid.broker.operator.StorageStatus;
import io.braid.broker.operator.StoreChecks;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorException;
import java.time.Duration;
import picocli.CommandLine.Command;

/** The {@code braid storage} command group. */
@Command(
        name = "storage",
        description = "Show, check and repair the object store, and upload pending records.",
        subcommands = {
            StorageStatusCommand.class,
            StorageUploadCommand.class,
            StorageAdoptCommand.class,
            StorageDiscardCommand.class
        })
public final class StorageCommand {
    private static final long POLL_MS = 100;

    private StorageCommand() {}

    static StorageStatus request(OperatorClient client, short api) {
        return client.send(new StorageRequest(api), StorageResponse.class).status();
    }

    /** Starts an action, and waits for a limited time until its checks and repairs have ended. */
    static StorageResponse perform(OperatorClient client, StorageAction action, Duration wait) {
        long deadlineNs = System.nanoTime() + wait.toNanos();
        StorageResponse response = client.send(new StorageRequest(action), StorageResponse.class);
        if (response.checks().isEmpty() && action != StorageAction.LIST) {
            throw new OperatorException("the broker's release does not support this command; upgrade all brokers");
        }
        for (int polls = 1;
                response.checks().filter(StoreChecks::running).isPresent() && System.nanoTime() - deadlineNs < 0;
                polls++) {
            KafkaFutures.pause(Math.min(polls, 10) * POLL_MS);
            response = client.send(new StorageRequest(StorageAction.NONE), StorageResponse.class);
        }
        return response;
    }
}
