package io.braid.perf.nodes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The settings of a local cluster. Immutable.
 *
 * @param installation the path of bin/braid, or an Apache Kafka distribution or a directory of its jars
 * @param directory the directory for data and logs
 * @param heap the heap size per node, in -Xmx syntax
 * @param settings the configuration of every node
 */
public record NodeSetup(Path installation, Path directory, int nodes, String heap, Map<String, String> settings) {

    public NodeSetup {
        settings = Map.copyOf(settings);
    }

    /** Returns the node ids, which start at 1. */
    public List<Integer> ids() {
        return IntStream.rangeClosed(1, nodes).boxed().toList();
    }
}
