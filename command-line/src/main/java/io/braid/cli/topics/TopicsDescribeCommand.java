package io.braid.cli.topics;

import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "describe",
        description = {
            "Show the configuration of topics, and the replicas, offsets and size of each partition.",
            "start is the log start offset, end is the high watermark, and bytes is the size of one replica."
        })
final class TopicsDescribeCommand extends ClientCommand {

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "The topic names. Default: all topics.")
    private List<String> names = new ArrayList<>();

    @Option(names = "--prefix", paramLabel = "PREFIX", description = "All topics whose names start with this prefix.")
    private String prefix = "";

    @Option(names = "--all-configs", description = "Include configs that have their default value.")
    private boolean allConfigs;

    @Option(
            names = "--no-offsets",
            description = "Omit offsets, sizes and the progress of key indexes, which only the partition leaders know.")
    private boolean noOffsets;

    @Override
    protected void run() {
        if (!names.isEmpty() && !prefix.isEmpty()) {
            throw CliException.usage("specify topic names or --prefix, not both");
        }
        try (TopicCatalog topics = TopicCatalog.open(options);
                PartitionLogs logs = noOffsets ? null : new PartitionLogs(console, options);
                Progress progress = Progress.ofOutput(console, "partitions")) {
            DescriptionPrinter printer =
                    new DescriptionPrinter(console, json(), Optional.ofNullable(logs), progress, this::fail);
            topics.describe(names, prefix, allConfigs, printer);
            printer.flush();
        }
    }
}
