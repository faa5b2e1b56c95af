package io.braid.cli.queues;

import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.share.NamedTotals;
import io.braid.broker.share.QueueFields;
import io.braid.broker.share.QueueReport;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = {
            "Show the backlog, stuck keys and problems of a share group.",
            "Partitions with a problem come first, then those with the largest backlog."
        })
final class QueuesDescribeCommand extends ReportCommand {
    @Parameters(paramLabel = "GROUP", description = "The group id.")
    private String group = "";

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only the queues of this topic.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Show up to N each of topics, partitions and stuck keys. Default: 20.")
    private int limit = 20;

    @Override
    protected void check() {
        if (limit < 1 || limit > DescribeQueuesRequest.MAX_LIMIT) {
            throw CliException.usage("--limit must be from 1 to " + DescribeQueuesRequest.MAX_LIMIT + ", not " + limit);
        }
    }

    @Override
    protected void run(OperatorClient client) {
        QueueReport report = report(client, group, topic, limit);
        QueueFields fields = new QueueFields(System.currentTimeMillis());
        if (json()) {
            print(fields.report(group, report));
        } else {
            console.line(line(fields.group(new NamedTotals(group, report.totals()))));
            report.topics().forEach(one -> console.line("  " + line(fields.topic(one))));
            if (report.topics().stream()
                            .mapToLong(one -> one.totals().partitions())
                            .sum()
                    < report.totals().partitions()) {
                console.error("the totals include topics that are not listed; raise --limit, or pass --topic");
            }
            section("partitions", report.totals().partitions(), report.partitions(), fields::partition);
            section("stuck keys", report.totals().stuckKeys(), report.stuck(), fields::stuck);
        }
        finish(report.incomplete());
    }

    private <T> void section(String title, long total, List<T> rows, Function<T, Map<String, Object>> fields) {
        if (total > 0) {
            console.line(title + (rows.size() < total ? " (" + rows.size() + " of " + total + "):" : ":"));
            rows.stream().map(fields).forEach(row -> printRow(row, "  " + line(row)));
            table.end();
        }
    }
}
