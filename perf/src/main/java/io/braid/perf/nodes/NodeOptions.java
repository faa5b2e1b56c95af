package io.braid.perf.nodes;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options of the benchmarks that start nodes; a picocli mixin. */
public final class NodeOptions {
    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size per node.")
    public String heap;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Configuration of the nodes under test; repeatable.")
    public Map<String, String> settings = new LinkedHashMap<>();

    public NodeOptions(String defaultHeap) {
        heap = defaultHeap;
    }

    /** Creates Braid nodes. The user's settings override the benchmark's. */
    public Testbed braid(Path directory, int nodes, Map<String, String> defaults) throws IOException {
        Map<String, String> all = new HashMap<>(defaults);
        all.putAll(settings);
        return Testbed.braid(directory, nodes, heap, all);
    }
}
