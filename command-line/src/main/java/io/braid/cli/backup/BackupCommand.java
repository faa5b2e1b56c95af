package io.braid.cli.backup;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.RestorePoint;
import io.braid.broker.archive.point.RestorePoints;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.BackupResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code braid backup} command group. */
@Command(
        name = "backup",
        description = "Create, list, verify, hold and copy restore points in the object store.",
        subcommands = {
            BackupCommand.Create.class,
            BackupCommand.ListPoints.class,
            BackupCommand.Verify.class,
            HoldCommand.Add.class,
            HoldCommand.Release.class,
            CopyCommand.class
        })
public final class BackupCommand {
    /** The broker bounds each of its requests to the store, and a verification reads the entire archive. */
    private static final Duration MAX_WAIT = Duration.ofDays(1);

    private BackupCommand() {}

    private static List<BackupResponse.Point> request(OperatorClient client, short api, String pointId) {
        return request(client, new BackupRequest(api, pointId));
    }

    static List<BackupResponse.Point> request(OperatorClient client, BackupRequest request) {
        return client.sendOnce(request, BackupResponse.class, MAX_WAIT).points();
    }

    static Fields fields(BackupResponse.Point point) {
        Fields fields = Fields.of("point", point.id())
                .with("cluster", point.clusterId())
                .with("time", Instant.ofEpochMilli(point.timeMs()).toString());
        fields.putAll(
                point.bytes() < 0
                        ? Fields.of("status", "unreadable")
                        : Fields.of("topics", point.topics()).with("bytes", point.bytes()));
        BackupResponse.Marks marks = point.marks();
        if (marks.damaged()) {
            fields.putIfAbsent("status", "damaged");
        }
        if (!marks.holds().isEmpty()) {
            fields.put("holds", marks.holds());
            fields.put(
                    "heldUntil",
                    marks.heldUntilMs() == Hold.FOREVER
                            ? "released"
                            : Instant.ofEpochMilli(marks.heldUntilMs()).toString());
        }
        return fields;
    }

    @Command(name = "create", description = "Create a restore point, and verify it. --timeout limits only connecting.")
    static final class Create extends OperatorCommand {
        @Option(
                names = "--quick",
                description =
                        "Check only that the archived objects exist, as for periodic points, instead of downloading them.")
        private boolean quick;

        @Override
        protected void run(OperatorClient client) {
            BackupResponse.Point point =
                    request(client, OperatorApis.CREATE_BACKUP, "").get(0);
            if (!quick) {
                request(client, OperatorApis.VERIFY_BACKUP, point.id());
            }
            print(fields(point));
        }
    }

    @Command(
            name = "list",
            description =
                    "List the restore points, oldest first. With --from, no cluster is needed. --timeout limits only connecting.")
    static final class ListPoints extends PointsCommand {
        @Override
        void run(RestorePoints points) throws IOException {
            show(points.list());
        }

        @Override
        protected void run(OperatorClient client) {
            show(request(client, OperatorApis.LIST_BACKUPS, ""));
        }

        private void show(List<BackupResponse.Point> points) {
            points.forEach(point -> printRow(fields(point)));
            if (points.isEmpty() && !json()) {
                console.line("no restore points");
            }
        }
    }

    @Command(
            name = "verify",
            description =
                    "Download and check every object of a restore point. With --from, no cluster is needed. --timeout limits only connecting.")
    static final class Verify extends PointsCommand {
        @Parameters(paramLabel = "POINT", arity = "0..1", description = "The restore point. Default: the newest.")
        private String pointId = "";

        @Override
        void run(RestorePoints points) throws IOException {
            RestorePoint point = points.find(pointId);
            point.verify(points.runtime(), points.store(), ClusterImage.EMPTY).requireNone();
            show(point.summary());
        }

        @Override
        protected void run(OperatorClient client) {
            show(request(client, OperatorApis.VERIFY_BACKUP, pointId).get(0));
        }

        private void show(BackupResponse.Point point) {
            print(fields(point).with("status", "intact"));
        }
    }
}
