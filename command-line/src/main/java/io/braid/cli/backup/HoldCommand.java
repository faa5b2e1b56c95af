package io.braid.cli.backup;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.config.key.RemoteStorageKeys;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.BackupResponse;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that add and release holds, through a broker or directly in a store. */
abstract class HoldCommand extends PointsCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "The name of the hold.")
    private String name;

    abstract BackupRequest request(String hold);

    @Override
    protected void check() {
        Hold.checkName(name).ifPresent(reason -> {
            throw CliException.usage(reason);
        });
    }

    @Override
    void run(RestorePoints points) throws IOException {
        points.hold(request(name)).forEach(this::show);
    }

    @Override
    protected void run(OperatorClient client) {
        BackupCommand.request(client, request(name)).forEach(this::show);
    }

    private void show(BackupResponse.Point point) {
        print(BackupCommand.fields(point));
        if (!json() && !point.marks().holds().isEmpty()) {
            console.line("While the point is held, its records are not erased, regardless of "
                    + RemoteStorageKeys.ERASE_DEADLINE_MS + ".");
        }
    }

    @Command(
            name = "hold",
            description = "Name a restore point, and keep it from expiring. With --from, no cluster is needed.")
    static final class Add extends HoldCommand {
        @Parameters(
                index = "1",
                paramLabel = "POINT",
                arity = "0..1",
                description = "The restore point. Default: the newest.")
        private String point = "";

        @Option(
                names = "--for",
                paramLabel = "SECONDS",
                description = "End the hold after this time, such as 30d. Default: when you release it.")
        private Duration duration;

        @Override
        BackupRequest request(String hold) {
            if (duration != null && duration.toSeconds() <= 0) {
                throw CliException.usage("--for must be positive");
            }
            return new BackupRequest(
                    point, hold, duration == null ? Hold.FOREVER : System.currentTimeMillis() + duration.toMillis());
        }
    }

    @Command(
            name = "release",
            description = "Remove a hold, so that its restore point can expire. With --from, no cluster is needed.")
    static final class Release extends HoldCommand {

        @Override
        BackupRequest request(String hold) {
            return new BackupRequest("", hold, BackupRequest.RELEASE);
        }
    }
}
