package io.braid.perf.nodes;

import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ClientKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A benchmark that starts new nodes for each of several partition counts, of Braid and optionally of Apache Kafka. */
public abstract class SweepBenchmark extends Benchmark {
    @Range(max = 1_000_000_000)
    @Option(
            names = "--sizes",
            paramLabel = "N,...",
            split = ",",
            defaultValue = "1000,10000,100000,1000000,10000000",
            description = "Partition counts. After a failure, larger ones are skipped.")
    protected List<Integer> sizes;

    @Mixin
    protected NodeOptions nodeOptions = new NodeOptions("1g");

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description = "Also run Apache Kafka, without --set, from this distribution or jar directory;"
                    + " perf/compare.sh --fetch prints one.")
    protected Optional<Path> kafkaHome = Optional.empty();

    @Option(names = "--only-kafka", description = "With --beside-kafka, skip Braid.")
    private boolean onlyKafka;

    /** Checks the options, and returns the systems to run. */
    protected final List<ClientKind> systems() {
        requireHeapSize("--heap", nodeOptions.heap);
        require(!onlyKafka || kafkaHome.isPresent(), "--only-kafka requires --beside-kafka");
        require(kafkaHome.map(Files::isDirectory).orElse(true), "--beside-kafka must be a directory");
        if (kafkaHome.isEmpty()) {
            return List.of(ClientKind.BRAID);
        }
        return onlyKafka ? List.of(ClientKind.KAFKA) : List.of(ClientKind.BRAID, ClientKind.KAFKA);
    }

    protected final void requireHeapSize(String option, String value) {
        require(value.matches("\\d+[mMgG]"), option + " must be a size such as 512m or 2g");
    }

    protected final Testbed newNodes(ClientKind system, Path directory, int count, Map<String, String> defaults)
            throws IOException, InterruptedException {
        if (system == ClientKind.BRAID) {
            BraidNodes.createClassDataArchive();
            return nodeOptions.braid(directory, count, defaults);
        }
        Map<String, String> all = new HashMap<>(defaults);
        all.put("log.index.size.max.bytes", "65536"); // Otherwise each partition has two index files of 10 MB.
        return Testbed.kafka(kafkaHome.orElseThrow(), directory, count, nodeOptions.heap, all);
    }

    /** Adds {@code heap} and {@code settings}. */
    protected final ResultLine putNodes(ResultLine line, ClientKind system) {
        return line.put("heap", nodeOptions.heap)
                .putPairs("settings", system == ClientKind.BRAID ? nodeOptions.settings : Map.of());
    }
}
