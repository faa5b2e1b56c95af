package io.braid.perf.load;

import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** A workload whose consumers are configurable. */
abstract class ReadingCommand extends LoadCommand {
    @Option(
            names = "--consumer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients consumer configuration; repeatable.")
    Map<String, String> consumerSettings = new LinkedHashMap<>();
}
