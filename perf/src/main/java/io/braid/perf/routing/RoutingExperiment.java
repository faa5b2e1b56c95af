package io.braid.perf.routing;

import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.Directories;
import io.braid.perf.routing.RoutingClient.Load;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options and life cycle that the routing experiments share. */
abstract class RoutingExperiment extends PerfCommand {

    @Option(
            names = "--partitions",
            defaultValue = "12",
            description = "Partitions of the topic (default: ${DEFAULT-VALUE}).")
    int partitions;

    @Option(names = "--size", defaultValue = "1024", description = "Value size in bytes (default: ${DEFAULT-VALUE}).")
    int size;

    @Option(names = "--heap", defaultValue = "512m", description = "Heap size per node (default: ${DEFAULT-VALUE}).")
    String heap;

    @Override
    public final Integer call() throws Exception {
        Path directory = Files.createTempDirectory("braid-routing-");
        try {
            return run(directory) ? 0 : 1;
        } finally {
            err().flush();
            Directories.remove(directory);
        }
    }

    /** Runs the experiment with its nodes in the directory, and returns whether it passed. */
    abstract boolean run(Path directory) throws Exception;

    /** Returns the allowed value with the given name, or throws a usage error. */
    final <T> T choose(String name, Function<T, String> nameOf, List<T> allowed) {
        List<String> names = allowed.stream().map(nameOf).toList();
        require(names.contains(name), "unknown value '" + name + "'; use one of " + String.join(", ", names));
        return allowed.get(names.indexOf(name));
    }

    final ResultLine line(Load load) {
        return new ResultLine(spec.name())
                .put("broker", "braid")
                .put("client", "braid")
                .put("partitions", partitions)
                .put("rate", load.rate())
                .put("size", size);
    }
}
