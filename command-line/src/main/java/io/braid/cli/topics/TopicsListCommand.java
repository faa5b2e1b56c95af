package io.braid.cli.topics;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Json;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "list",
        description = "List topics. For a view, also shows the prefix that it covers.",
        sortOptions = false)
final class TopicsListCommand implements Callable<Integer> {

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only topics whose names start with this prefix.")
    private String prefix = "";

    @Option(names = "--internal", description = "Include internal topics.")
    private boolean internal;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    TopicsListCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        try (TopicCatalog topics = TopicCatalog.open(options);
                Progress progress = Progress.ofOutput(console, "topics")) {
            topics.list(prefix, topic -> {
                if (internal || !topic.internal()) {
                    print(topic);
                    progress.add(1);
                }
            });
            return ExitCode.DONE;
        }
    }

    private void print(TopicCatalog.Listing topic) {
        if (!options.json()) {
            console.line(
                    topic.name() + topic.viewOf().map(of -> " view-of=" + of).orElse(""));
            return;
        }
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("topic", topic.name());
        line.put("id", topic.id().toString());
        line.put("internal", topic.internal());
        topic.viewOf().ifPresent(of -> line.put("viewOf", of));
        console.line(Json.of(line));
    }
}
