package io.braid.perf.nodes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options of tools that start Braid or Apache Kafka nodes; a picocli mixin. */
public final class NodeOptions {

    @Option(names = "--broker", paramLabel = "braid|kafka", description = "Broker to run.")
    private String broker = "braid";

    @Option(
            names = "--kafka-home",
            paramLabel = "DIR",
            description = "Apache Kafka distribution or jar directory; perf/compare.sh --fetch prints one.")
    private Optional<Path> kafkaHome = Optional.empty();

    @Option(names = "--heap", paramLabel = "SIZE", description = "Maximum heap size per node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of every node; repeatable.")
    private Map<String, String> settings = new LinkedHashMap<>();

    /**
     * Validates the options.
     *
     * @throws ParameterException if an option is invalid or missing
     */
    public void validate(CommandSpec command) {
        if (Stream.of("braid", "kafka").noneMatch(broker::equals)) {
            throw new ParameterException(command.commandLine(), "--broker must be braid or kafka");
        }
        if (isKafka() && kafkaHome.isEmpty()) {
            throw new ParameterException(command.commandLine(), "--broker kafka requires --kafka-home");
        }
    }

    /** Returns the broker name for result lines. */
    public String broker() {
        return broker;
    }

    private boolean isKafka() {
        return broker.equals("kafka");
    }

    /** Returns the node settings for result lines. */
    public List<String> settings() {
        List<String> all = new ArrayList<>(List.of("heap=" + heap));
        settings.forEach((key, value) -> all.add(key + "=" + value));
        return all;
    }

    /**
     * Creates a cluster on free ports without starting it.
     *
     * @param directory the directory for data and logs
     */
    public LocalCluster cluster(Path directory, int nodes) throws IOException, InterruptedException {
        return isKafka()
                ? KafkaNodes.cluster(new KafkaNodes.Setup(kafkaHome.orElseThrow(), directory, nodes, heap, settings))
                : BraidNodes.cluster(new BraidNodes.Setup(BraidNodes.command(), directory, nodes, heap, settings));
    }
}
