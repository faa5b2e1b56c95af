package io.braid.perf.load;

import io.braid.perf.measure.LoadOptions;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The producer options of a workload; a picocli mixin. */
final class ProducerOptions {
    private static final Set<String> CODECS = Set.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int LINGER_MS = 5;

    @Option(names = "--batch", paramLabel = "BYTES", description = "Maximum batch size.")
    private int batchBytes = 128 << 10;

    @Option(
            names = "--linger",
            paramLabel = "MS",
            description = "Maximum time to wait for a batch to fill (default: 5, or 0 with --rate).")
    private Optional<Integer> lingerMs = Optional.empty();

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
    private long bufferBytes;

    @Option(
            names = "--producer",
            paramLabel = "KEY=VALUE",
            description = "kafka-clients producer configuration; repeatable.")
    private Map<String, String> kafkaSettings = new LinkedHashMap<>();

    /** Throws ParameterException if an option is out of range. */
    void validate(CommandSpec command) {
        if (batchBytes < 1024 || bufferBytes < 2L * batchBytes || lingerMs.orElse(0) < 0) {
            throw new ParameterException(
                    command.commandLine(),
                    "--batch must be at least 1024, --buffer at least twice --batch, and --linger at least 0");
        }
        if (!CODECS.contains(compression)) {
            throw new ParameterException(command.commandLine(), "--compression must be one of " + CODECS);
        }
    }

    long bufferBytes() {
        return bufferBytes;
    }

    ProducerSettings settings(LoadOptions load) {
        ProducerSettings base = ProducerSettings.of(load.brokers());
        return new ProducerSettings(
                base.brokers(),
                base.clientId(),
                batchBytes,
                lingerMs(load),
                compression,
                bufferBytes,
                acks,
                base.deliveryTimeout(),
                Duration.ofMinutes(1),
                kafkaSettings);
    }

    /**
     * Returns these options as arguments for a child process. The linger time is explicit, because its default depends
     * on the rate.
     */
    List<String> asArguments(LoadOptions load) {
        List<String> options = new ArrayList<>(List.of(
                "--batch",
                Integer.toString(batchBytes),
                "--linger",
                Integer.toString(lingerMs(load)),
                "--compression",
                compression,
                "--acks",
                acks,
                "--buffer",
                Long.toString(bufferBytes)));
        kafkaSettings.forEach((key, value) -> options.addAll(List.of("--producer", key + "=" + value)));
        return options;
    }

    private int lingerMs(LoadOptions load) {
        return lingerMs.orElse(load.rate() > 0 ? 0 : LINGER_MS);
    }

    void putInto(ResultLine line, LoadOptions load) {
        line.put("acks", acks)
                .put("batchBytes", batchBytes)
                .put("lingerMs", lingerMs(load))
                .put("compression", compression)
                .put("bufferBytes", bufferBytes);
        if (!kafkaSettings.isEmpty()) {
            line.put("producerSettings", kafkaSettings.toString());
        }
    }
}
