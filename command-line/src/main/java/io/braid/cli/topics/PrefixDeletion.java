package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.catalog.TopicEffects;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Confirmation;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Failure;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Deletes all non-internal topics with a name prefix, after showing their count and asking for confirmation. Single
 * use, on one thread.
 */
final class PrefixDeletion {
    /** The file descriptor of standard input. */
    private static final int INPUT = 0;

    private final Console console;
    private final ClientOptions options;
    private final String prefix;
    private boolean failed;

    /**
     * Prepares the deletion.
     *
     * @throws CliException if the prefix is empty, which would delete all topics
     */
    PrefixDeletion(Console console, ClientOptions options, String prefix) {
        if (prefix.isEmpty()) {
            throw CliException.usage("--prefix must not be empty: that would delete all topics");
        }
        this.console = console;
        this.options = options;
        this.prefix = prefix;
    }

    /** Deletes the topics and returns the exit code. */
    int run(boolean unconfirmed) {
        try (TopicCatalog topics = TopicCatalog.openToDelete(options)) {
            if (!unconfirmed && !confirmed(count(topics))) {
                console.error("nothing was deleted");
                return ExitCode.FAILED;
            }
            long deleted;
            try (Progress progress = Progress.ofWork(console, "topics deleted")) {
                deleted = topics.delete(prefix, progress, this::onFailure);
            }
            console.line(
                    options.json()
                            ? Json.of(new TreeMap<>(Map.of("prefix", prefix, "deleted", deleted)))
                            : "deleted " + topics(deleted));
            return failed ? ExitCode.FAILED : ExitCode.DONE;
        }
    }

    /** Prints the topics that {@link #run} would delete, and returns the exit code. */
    int plan() {
        long[] count = {0};
        try (TopicCatalog topics = TopicCatalog.open(options)) {
            topics.list(prefix, topic -> {
                if (!topic.internal()) {
                    count[0]++;
                    options.print(
                            console,
                            Fields.of("outcome", "planned").with("topic", topic.name()),
                            "would delete " + topic.name());
                }
            });
        }
        options.print(
                console, Fields.of("planned", count[0]).with("prefix", prefix), "would delete " + topics(count[0]));
        return ExitCode.DONE;
    }

    private void onFailure(String description, Throwable reason) {
        failed = true;
        console.error(Failure.ofTopic(description, reason));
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
        return Confirmation.ask(
                console,
                found + ". Delete them and all their records? This "
                        + new TopicEffects(options).ofPrefixDeletion(prefix).text() + ".");
    }
}
