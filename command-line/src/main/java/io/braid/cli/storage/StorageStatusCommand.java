package io.braid.cli.storage;

import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageAction;
import io.braid.broker.operator.StorageResponse;
import io.braid.broker.operator.StorageStatus;
import io.braid.broker.operator.StoreChecks;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Show the archive's size, the upload lag, and by when deleted records are erased.",
            "First checks that the store has every object, and waits for repairs.",
            "Exits with 1 if anything is missing, or if a problem delays uploads or erasure."
        })
final class StorageStatusCommand extends OperatorCommand {
    @Option(names = "--shards", description = "Also print a line for each shard.")
    private boolean shards;

    @Option(names = "--unreadable", description = "Also print a line for each range of unreadable offsets.")
    private boolean unreadable;

    @Option(names = "--verify", description = "Also download every object and verify its checksums.")
    private boolean verify;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "How long to wait for checks and repairs. Default: 60.")
    private Duration wait = Duration.ofSeconds(60);

    @Override
    protected void check() {
        if (wait.isNegative()) {
            throw CliException.usage("--wait must be at least 0");
        }
    }

    @Override
    protected void run(OperatorClient client) {
        StorageResponse response =
                StorageCommand.perform(client, verify ? StorageAction.VERIFY : StorageAction.LIST, wait);
        StorageStatus status = response.status();
        StoreChecks checks = response.checks().orElse(StoreChecks.NONE);
        if (status.url().isEmpty()) {
            print(Fields.of("enabled", false), "no object store; set remote.storage.url on all brokers to use one");
            return;
        }
        if (json()) {
            print(status.fields());
        } else {
            printText(status);
        }
        if (shards) {
            status.shards().forEach(shard -> print(shard.fields()));
        }
        if (unreadable) {
            checks.unreadable()
                    .forEach(range -> print(Fields.of("topic", range.topic())
                            .with("partition", range.partition())
                            .with("firstOffset", range.firstOffset())
                            .with("lastOffset", range.lastOffset())));
        }
        if (checks.running()) {
            console.error("the checks and repairs did not finish within " + wait.toSeconds()
                    + " s, and continue in the background; run braid storage status again");
        }
        failUnless(status.problems().isEmpty() && !checks.running());
    }

    private void printText(StorageStatus status) {
        print(Fields.of("store", status.url()).with("lastBackup", time(status.lastBackupMs())));
        print(ShardStorage.totals(status.shards()));
        print(Fields.of("erasure", status.erasureState()).with("erasedBy", time(status.erasedByMs())));
        status.erasure().forEach(step -> console.line("  by " + time(step.byMs()) + ": " + step.waitingFor()));
        status.problems().forEach(problem -> console.line("  problem: " + problem));
    }

    private static String time(long timeMs) {
        return timeMs < 0 ? "-" : Instant.ofEpochSecond(timeMs / 1000).toString();
    }
}
