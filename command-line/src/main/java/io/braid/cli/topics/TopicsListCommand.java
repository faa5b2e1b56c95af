package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.Progress;
import io.braid.cli.console.Table;
import io.braid.protocol.json.Fields;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "list", description = "List topics. For a view, also shows the prefix that it covers.")
final class TopicsListCommand extends ClientCommand {

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "Only topics whose names start with this prefix.")
    private String prefix = "";

    @Option(names = "--internal", description = "Include internal topics.")
    private boolean internal;

    @Override
    protected void run() {
        try (TopicCatalog topics = TopicCatalog.open(options);
                Progress progress = Progress.ofOutput(console, "topics")) {
            if (!json() && Table.isWanted()) {
                topics.summarize(prefix, this::addRow);
                return;
            }
            topics.list(prefix, topic -> {
                if (internal || !topic.internal()) {
                    print(topic);
                    progress.add(1);
                }
            });
        }
    }

    private void print(TopicCatalog.Listing topic) {
        print(
                Fields.of("topic", topic.name())
                        .with("id", topic.id())
                        .with("internal", topic.internal())
                        .with("viewOf", topic.viewOf()),
                topic.name() + topic.viewOf().map(of -> " view-of=" + of).orElse(""));
    }

    private void addRow(TopicCatalog.Summary summary) {
        if (internal || !summary.topic().internal()) {
            table.add(Fields.of("topic", summary.topic().name())
                    .with("partitions", summary.partitions())
                    .with("replicas", summary.replicationFactor())
                    .with("viewOf", summary.topic().viewOf()));
        }
    }
}
