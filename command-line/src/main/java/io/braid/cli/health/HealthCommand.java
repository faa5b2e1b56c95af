package io.braid.cli.health;

import io.braid.broker.operations.QuorumState;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.HealthIssues;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.image.ClusterImage;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "health",
        description = {
            "Check the cluster, and print each problem with its fix.",
            "Checks the same conditions as the alert rules and the console. Exits with 1 if there is an error."
        })
public final class HealthCommand extends OperatorCommand {

    @Option(names = "--strict", description = "Also exit with 1 if there is a warning.")
    private boolean strict;

    @Override
    protected void run(OperatorClient client) {
        DescribeShardsResponse cluster = client.describe("");
        ClusterImage image = cluster.image();
        Map<Integer, DescribeHealthResponse> reports = client.health(cluster);
        QuorumState quorum = client.quorum();
        int leader = quorum.leader();
        List<HealthIssue> issues = quorum.issues(image, reports, quorum.latestResponseMs());
        long errors = issues.stream().filter(HealthIssue::error).count();
        Fields summary = Fields.of("status", errors > 0 ? "unhealthy" : issues.isEmpty() ? "healthy" : "degraded")
                .with("brokers", image.brokers().size())
                .with(
                        "running",
                        image.brokers().stream()
                                .filter(broker ->
                                        !broker.fenced() && (leader >= 0 || !isSilent(reports.get(broker.id()))))
                                .count())
                .with("controller", leader)
                .with("errors", errors)
                .with("warnings", issues.size() - errors);
        String text = Fields.text(summary);
        summary.with("issues", issues.stream().map(HealthCommand::fields));
        print(summary, text, issues.stream().map(HealthCommand::line).toList());
        failUnless(strict ? issues.isEmpty() : errors == 0);
    }

    /** Without an active controller, a failed broker is not fenced. The report is null if the broker was not queried. */
    private static boolean isSilent(DescribeHealthResponse report) {
        return report != null && report.error() != Errors.NONE;
    }

    private static String line(HealthIssue issue) {
        return (issue.error() ? "error: " : "warning: ") + issue.subject() + ": " + issue.message() + "; "
                + issue.action();
    }

    private static Map<String, Object> fields(HealthIssue issue) {
        return Fields.of("alert", null).withAll(HealthIssues.fields(issue));
    }
}
