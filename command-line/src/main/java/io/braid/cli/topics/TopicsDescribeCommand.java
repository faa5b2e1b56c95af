package io.braid.cli.topics;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.TopicsClient;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "describe", description = "Show the partitions and configuration of topics.", sortOptions = false)
final class TopicsDescribeCommand implements Callable<Integer> {

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topic names. Default: all topics.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All topics whose names start with this prefix.")
    private String prefix = "";

    @Option(names = "--all-configs", description = "Include configs that have their default value.")
    private boolean allConfigs;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    TopicsDescribeCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        if (!names.isEmpty() && !prefix.isEmpty()) {
            throw CliException.usage("specify topic names or --prefix, not both");
        }
        try (TopicCatalog topics = TopicCatalog.open(options);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            Printer printer = options.json() ? new JsonPrinter(progress) : new TextPrinter(progress);
            topics.describe(names, prefix, allConfigs, printer);
            return printer.failed ? ExitCode.FAILED : ExitCode.DONE;
        }
    }

    /** Streams its output, because a topic can have very many partitions. */
    private abstract class Printer implements TopicCatalog.Visitor {
        private final Progress progress;
        private boolean failed;

        Printer(Progress progress) {
            this.progress = progress;
        }

        abstract void print(TopicCatalog.Partition partition);

        @Override
        public final void onPartition(TopicCatalog.Partition partition) {
            print(partition);
            progress.add(1);
        }

        @Override
        public final void onFailure(String topic, Throwable reason) {
            failed = true;
            console.error(TopicsClient.failure(topic, reason));
        }
    }

    private final class TextPrinter extends Printer {
        TextPrinter(Progress progress) {
            super(progress);
        }

        @Override
        public void onTopic(TopicCatalog.Summary topic) {
            String configs =
                    topic.settings().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "));
            console.line(
                    "topic=" + topic.topic().name() + " id=" + topic.topic().id() + " partitions="
                            + topic.partitions() + " replication-factor=" + topic.replicationFactor()
                            + (configs.isEmpty() ? "" : " " + configs));
        }

        @Override
        void print(TopicCatalog.Partition partition) {
            console.line("  partition=" + partition.number() + " leader=" + partition.leader() + " replicas="
                    + ids(partition.replicas()) + " isr=" + ids(partition.isr()));
        }

        private static String ids(List<Integer> ids) {
            return ids.stream().map(String::valueOf).collect(Collectors.joining(","));
        }

        @Override
        public void onEnd() {}
    }

    /** Prints one JSON object per topic, on one line. */
    private final class JsonPrinter extends Printer {
        private boolean first;

        JsonPrinter(Progress progress) {
            super(progress);
        }

        @Override
        public void onTopic(TopicCatalog.Summary topic) {
            Map<String, Object> members = new LinkedHashMap<>();
            members.put("topic", topic.topic().name());
            members.put("id", topic.topic().id().toString());
            members.put("internal", topic.topic().internal());
            members.put("configs", topic.settings());
            String object = Json.of(members);
            console.text(object.substring(0, object.length() - 1) + ",\"partitions\":[");
            first = true;
        }

        @Override
        void print(TopicCatalog.Partition partition) {
            Map<String, Object> members = new LinkedHashMap<>();
            members.put("partition", partition.number());
            members.put("leader", partition.leader());
            members.put("replicas", partition.replicas());
            members.put("isr", partition.isr());
            console.text((first ? "" : ",") + Json.of(members));
            first = false;
        }

        @Override
        public void onEnd() {
            console.line("]}");
        }
    }
}
