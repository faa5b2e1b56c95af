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

    @Option(names = "--partitions", description = "Partitions of the topic.")
    int partitions = 12;

    @Option(names = "--size", description = "Value size in bytes.")
    int size = 1024;

    @Option(names = "--heap", description = "Heap size per node.")
    String heap = "512m";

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
