package io.braid.cli.mirror;

import io.braid.cli.console.CliException;
import io.braid.image.config.TopicScope;
import picocli.CommandLine.Option;

/** Selects some of a link's topics; a picocli mixin. */
final class ScopeOptions {

    @Option(names = "--topic", paramLabel = "TOPIC", description = "Only this topic. Default: all topics of the link.")
    private String topic;

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only the topics that start with this prefix.")
    private String prefix;

    /** Returns the selection. An empty value is rejected, because an unset shell variable would select all topics. */
    TopicScope scope() {
        if (topic != null && prefix != null) {
            throw CliException.usage("specify --topic or --prefix, not both");
        }
        if ("".equals(topic) || "".equals(prefix)) {
            throw CliException.usage(
                    (topic == null ? "--prefix" : "--topic") + " is empty; omit it to select all topics");
        }
        return topic != null ? TopicScope.topic(topic) : prefix != null ? TopicScope.prefix(prefix) : TopicScope.ALL;
    }

    static String describe(TopicScope scope) {
        if (scope.equals(TopicScope.ALL)) {
            return "all topics";
        }
        return (scope.prefixed() ? "the topics with the prefix " : "the topic ") + scope.name();
    }
}
