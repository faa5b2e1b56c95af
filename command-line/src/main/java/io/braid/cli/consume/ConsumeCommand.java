package io.braid.cli.consume;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.settings.KafkaSettings;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.ConsumerBuilder;
import io.braid.client.consumer.Deserializer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = {
            "Print the records of a topic, unmodified and each followed by a newline.",
            "By default, reads all partitions from the latest offset until you stop it. Does not join a"
                    + " group or commit offsets."
        },
        sortOptions = false)
public final class ConsumeCommand implements Callable<Integer> {

    private static final int MAX_POLL_RECORDS = 10_000;
    private static final int API_TIMEOUT_MS = 15_000;
    /** The fetch wait, kept short because requests for the next chunk of partitions queue behind the last fetch. */
    private static final int MAX_WAIT_MS = 50;

    /** The mutually exclusive start options. */
    static final class Start {
        @Option(names = "--from-beginning", description = "Start at the first record. Same as --offset earliest.")
        private boolean fromBeginning;

        @Option(
                names = "--offset",
                paramLabel = "OFFSET",
                converter = StartOffset.Converter.class,
                description =
                        "Where to start in each partition: an offset, -N for the last N records, earliest or latest.")
        private StartOffset offset = StartOffset.LATEST;
    }

    @Parameters(paramLabel = "TOPIC", description = "The topic name.")
    private String topic = "";

    @ArgGroup(exclusive = true)
    private Start start = new Start();

    @Option(
            names = "--partition",
            paramLabel = "N",
            split = ",",
            description = "Comma-separated partitions to read. Default: all.")
    private List<Integer> partitions = new ArrayList<>();

    @Option(names = "--max", paramLabel = "N", description = "Exit after N records.")
    private Optional<Long> max = Optional.empty();

    @Option(
            names = "--exit-at-end",
            description = "Exit after reading the records that existed when the command started.")
    private boolean exitAtEnd;

    @Option(
            names = "--key-separator",
            paramLabel = "TEXT",
            description = "Print the key and this separator before the value.")
    private Optional<String> keySeparator = Optional.empty();

    @Option(names = "--no-final-newline", description = "Omit the newline after the last record.")
    private boolean noFinalNewline;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    public ConsumeCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() {
        if (max.isPresent() && max.get() < 1) {
            throw CliException.usage("--max must be at least 1");
        }
        if (options.json() && (keySeparator.isPresent() || noFinalNewline)) {
            throw CliException.usage("--json cannot be combined with --key-separator or --no-final-newline");
        }
        try (RecordSource source = source();
                Progress progress = Progress.ofWork(console, "partitions scanned")) {
            TopicReader reader = new TopicReader(source, printer(), progress);
            reader.assign(topic, partitions, start.fromBeginning ? StartOffset.EARLIEST : start.offset);
            reader.read(max.map(OptionalLong::of).orElseGet(OptionalLong::empty), exitAtEnd);
        }
        return ExitCode.DONE;
    }

    private RecordSource source() {
        ConsumerBuilder<byte[], byte[]> builder = Consumer.builder(
                        options.reachable(), Deserializer.bytes(), Deserializer.bytes())
                .client(options::setUp);
        Map<String, String> settings = options.settings(Map.of(
                ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                "none",
                ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                false,
                ConsumerConfig.MAX_POLL_RECORDS_CONFIG,
                MAX_POLL_RECORDS,
                ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG,
                MAX_WAIT_MS,
                ConsumerConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
                API_TIMEOUT_MS));
        options.warn(console, KafkaSettings.apply(settings, builder));
        return new ConsumerSource(builder);
    }

    private RecordPrinter printer() {
        if (options.json()) {
            return new JsonRecordPrinter(console);
        }
        byte[] separator =
                keySeparator.map(s -> s.getBytes(StandardCharsets.UTF_8)).orElse(null);
        return new PlainRecordPrinter(console, Optional.ofNullable(separator), noFinalNewline);
    }
}
