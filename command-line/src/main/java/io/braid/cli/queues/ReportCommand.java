package io.braid.cli.queues;

import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.DescribeQueuesResponse;
import io.braid.broker.share.QueueReport;
import io.braid.cli.console.CliException;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorCommand;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Base class of the commands that print the figures of queues. */
abstract class ReportCommand extends OperatorCommand {
    /** The fields that a line of text omits while they are zero. */
    private static final List<String> USUALLY_ZERO =
            List.of("retrying", "delayed", "stuckKeys", "pendingDeadLetters", "deadLetters", "problems");

    /** Returns a group's report, or fails if the group has no queues. */
    static QueueReport report(OperatorClient client, String group, Optional<String> topic, int limit) {
        QueueReport report = client.send(
                        new DescribeQueuesRequest(group, selection(topic), limit), DescribeQueuesResponse.class)
                .countedReport();
        if (report.isEmpty()) {
            throw CliException.failed(QueueReport.notFound(group, selection(topic)));
        }
        return report;
    }

    /** Converts {@code --topic} for a request. An empty value, such as an unset shell variable, must not select all topics. */
    static String selection(Optional<String> topic) {
        if (topic.filter(String::isEmpty).isPresent()) {
            throw CliException.usage("--topic is empty; omit it to select all topics");
        }
        return topic.orElse("");
    }

    static String line(Map<String, Object> fields) {
        Fields shown = new Fields().withAll(fields);
        USUALLY_ZERO.forEach(name -> shown.remove(name, 0L));
        return Fields.text(shown);
    }

    /** Fails the command if the figures omit shards. */
    void finish(String incomplete) {
        if (!incomplete.isEmpty()) {
            fail("the figures are incomplete, because " + incomplete);
        }
    }
}
