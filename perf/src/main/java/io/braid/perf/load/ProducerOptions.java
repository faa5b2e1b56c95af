package io.braid.perf.load;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.OneOf;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.ProducerSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The producer options of a workload; a picocli mixin. */
final class ProducerOptions {
    private static final int LINGER_MS = 5;

    @Range(min = 1024)
    @Option(names = "--batch", paramLabel = "BYTES", description = "Maximum batch size.")
    int batchBytes = 128 << 10;

    @Range(min = 0)
    @Option(
            names = "--linger",
            paramLabel = "MS",
            description = "Maximum time to wait for a batch to fill (default: 5, or 0 with --rate).")
    private Optional<Integer> lingerMs = Optional.empty();

    @OneOf({"none", "gzip", "snappy", "lz4", "zstd"})
    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            description = "Compression codec: none, gzip, snappy, lz4 or zstd.")
    private String compression = "none";

    @Option(names = "--acks", description = "Acknowledgments: all, 1 or 0; Braid's client supports only all.")
    private String acks = "all";

    @Option(
            names = "--buffer",
            paramLabel = "BYTES",
            defaultValue = "67108864",
            description = "Producer buffer memory (default: ${DEFAULT-VALUE}, 64 MiB).")
    long bufferBytes;

    @Option(
            names = "--producer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients producer configuration; repeatable.")
    private Map<String, String> kafkaSettings = new LinkedHashMap<>();

    boolean suitsBraid() {
        return List.of("all", "-1").contains(acks) && kafkaSettings.isEmpty();
    }

    ProducerSettings settings(Brokers brokers, int rate) {
        return ProducerSettings.of(brokers)
                .with("batch.size", batchBytes)
                .with("linger.ms", lingerMs(rate))
                .with("compression.type", compression)
                .with("buffer.memory", bufferBytes)
                .with("acks", acks)
                .with("max.block.ms", 60_000)
                .with(kafkaSettings);
    }

    private int lingerMs(int rate) {
        return lingerMs.orElse(rate > 0 ? 0 : LINGER_MS);
    }

    void putInto(ResultLine line, int rate) {
        line.put("acks", acks)
                .put("batchBytes", batchBytes)
                .put("lingerMs", lingerMs(rate))
                .put("compression", compression)
                .put("bufferBytes", bufferBytes);
        if (!kafkaSettings.isEmpty()) {
            line.put("producerSettings", kafkaSettings.toString());
        }
    }
}
