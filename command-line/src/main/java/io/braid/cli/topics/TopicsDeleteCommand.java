package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.catalog.TopicEffects;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete topics and all their records.")
final class TopicsDeleteCommand extends ClientCommand {

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topic names.")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "Delete all non-internal topics whose names start with this prefix. Shows their count and"
                    + " asks for confirmation.")
    private String prefix;

    @Option(names = "--if-exists", description = "Do not fail if a topic does not exist.")
    private boolean ifExists;

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private Confirmation confirmation = new Confirmation();

    @Override
    protected void run() {
        if (names.isEmpty() == (prefix == null)) {
            throw CliException.usage("specify either topic names or --prefix");
        }
        if (prefix != null) {
            PrefixDeletion deletion = new PrefixDeletion(console, options, prefix);
            exitWith(dryRun.isSet() ? deletion.plan() : deletion.run(confirmation.isGiven()));
            return;
        }
        Set<String> topics = new LinkedHashSet<>(names);
        if (dryRun.isSet()) {
            try (TopicCatalog catalog = TopicCatalog.open(options)) {
                for (String topic : topics) {
                    report(topic, catalog.findPartitionCount(topic).isPresent());
                }
            }
            return;
        }
        confirmation.requireIfDestructive(console, () -> new TopicEffects(options).ofDeletion(topics));
        var deleted = connect(ClientOptions.SHORT_TIMEOUTS).deleteTopics(topics).topicNameValues();
        for (String topic : topics) {
            try {
                KafkaFutures.await(deleted.get(topic));
                report(topic, true);
            } catch (UnknownTopicOrPartitionException e) {
                report(topic, false);
            } catch (KafkaException e) {
                fail(Failure.ofTopic(topic, e));
            }
        }
    }

    private void report(String topic, boolean found) {
        if (found) {
            print(topic, dryRun.outcome("deleted"), dryRun.verb("delete", "deleted"));
        } else if (ifExists) {
            print(topic, "missing", "missing");
        } else {
            fail("topic " + topic + " does not exist");
        }
    }

    private void print(String topic, String outcome, String verb) {
        print(Fields.of("outcome", outcome).with("topic", topic), verb + " " + topic);
    }
}
