package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.catalog.TopicEffects;
import io.braid.cli.connection.Chunks;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.DryRun;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Delete topics and all their records.")
final class TopicsDeleteCommand extends ClientCommand {
    /** The file descriptor of standard input. */
    private static final int INPUT = 0;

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
            deletePrefix();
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
        Admin admin = connect(ClientOptions.SHORT_TIMEOUTS);
        Chunks.of(List.copyOf(topics), Chunks.NAMES).forEach(some -> delete(admin, some));
    }

    private void delete(Admin admin, List<String> topics) {
        var deleted = admin.deleteTopics(topics).topicNameValues();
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

    /** Deletes all non-internal topics with the prefix, after showing their count and asking for confirmation. */
    private void deletePrefix() {
        if (prefix.isEmpty()) {
            throw CliException.usage("--prefix must not be empty: that would delete all topics");
        }
        if (dryRun.isSet()) {
            planPrefix();
            return;
        }
        try (TopicCatalog topics = TopicCatalog.openToDelete(options)) {
            if (!confirmation.isGiven() && !confirmed(count(topics))) {
                throw CliException.failed("nothing was deleted");
            }
            long deleted;
            try (Progress progress = Progress.ofWork(console, "topics deleted")) {
                deleted = topics.delete(prefix, progress, (topic, reason) -> fail(Failure.ofTopic(topic, reason)));
            }
            print(Fields.of("deleted", deleted).with("prefix", prefix), "deleted " + topics(deleted));
        }
    }

    private void planPrefix() {
        long[] count = {0};
        try (TopicCatalog topics = TopicCatalog.open(options)) {
            topics.listExternal(prefix, topic -> {
                count[0]++;
                report(topic.name(), true);
            });
        }
        print(Fields.of("planned", count[0]).with("prefix", prefix), "would delete " + topics(count[0]));
    }

    private long count(TopicCatalog topics) {
        try (Progress progress = Progress.ofWork(console, "topics found")) {
            return topics.count(prefix, progress);
        }
    }

    private static String topics(long count) {
        return String.format(Locale.ROOT, "%,d %s", count, count == 1 ? "topic" : "topics");
    }

    /**
     * Asks the user for confirmation.
     *
     * @throws CliException if standard input is not a terminal
     */
    private boolean confirmed(long count) {
        if (count == 0) {
            return true;
        }
        String found = topics(count) + " start" + (count == 1 ? "s" : "") + " with " + prefix;
        if (!Progress.isTerminal(INPUT)) {
            throw CliException.usage(found + ": pass --yes to delete them and all their records");
        }
        String effect = new TopicEffects(options).ofPrefixDeletion(prefix).text();
        return Confirmation.ask(console, found + ". Delete them and all their records? This " + effect + ".");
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
