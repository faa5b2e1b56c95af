package io.braid.cli.topics;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.PageClient;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Progress;
import io.braid.protocol.json.Json;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.TopicSum;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sums up topics by how their names begin. */
@Command(
        name = "usage",
        description = {
            "Prints how many topics, partitions, records and bytes there are together.",
            "Records are counted from where logs start to where they end; bytes are those of one replica."
        },
        sortOptions = false)
final class TopicsUsageCommand implements Callable<Integer> {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    /** Sums that are remembered from one look to the next. */
    private static final int MAX_SAMPLED = 100_000;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "Only topics whose names begin so.")
    private String prefix = "";

    @Option(
            names = "--by-level",
            description = "A line for each text that names have behind the prefix up to the next separator.")
    private boolean byLevel;

    @Option(
            names = "--separator",
            paramLabel = "TEXT",
            defaultValue = ".",
            description = "What ends a level. Default: ${DEFAULT-VALUE}")
    private String separator;

    @Option(
            names = "--sample",
            paramLabel = "SECONDS",
            defaultValue = "0",
            description = "Looks twice, so many seconds apart, for what is written a second.")
    private int sampleSeconds;

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    TopicsUsageCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (separator.isEmpty()) {
            throw CliException.usage("--separator must not be empty");
        }
        if (options.hasProperties()) {
            throw CliException.usage(
                    "this command takes neither --property nor settings that only Kafka's clients have");
        }
        try (PageClient pages = new PageClient(options, PATIENCE)) {
            if (!pages.offered(PageApis.TOPIC_SUMS)) {
                throw CliException.failed("not all brokers can sum up topics: they are older, or not Braid's");
            }
            Map<String, TopicSum> before = new HashMap<>();
            long beganNs = System.nanoTime();
            if (sampleSeconds > 0) {
                look(pages, sum -> remember(before, sum));
                TimeUnit.SECONDS.sleep(sampleSeconds);
            }
            double seconds = (System.nanoTime() - beganNs) / 1e9;
            look(pages, sum -> print(sum, before.getOrDefault(sum.prefix(), sum), seconds));
            return ExitCode.DONE;
        }
    }

    private void look(PageClient pages, Consumer<TopicSum> each) {
        try (Progress progress = Progress.ofOutput(console, "topics")) {
            new TopicUsage(pages, prefix, byLevel ? separator : "", true).forEach(each, progress);
        }
    }

    private static void remember(Map<String, TopicSum> sums, TopicSum sum) {
        sums.put(sum.prefix(), sum);
        if (sums.size() > MAX_SAMPLED) {
            throw CliException.usage("more than " + MAX_SAMPLED + " lines: --sample needs a longer --prefix");
        }
    }

    private void print(TopicSum sum, TopicSum before, double seconds) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("prefix", sum.prefix());
        line.put("topics", sum.topics());
        line.put("partitions", sum.partitions());
        line.put("records", sum.records());
        line.put("bytes", sum.bytes());
        if (sampleSeconds > 0) {
            line.put("records-per-second", Math.round(Math.max(0, sum.written() - before.written()) / seconds));
            line.put("bytes-per-second", Math.round(bytesWritten(before, sum) / seconds));
        }
        console.line(
                options.json()
                        ? Json.of(line)
                        : line.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + entry.getValue())
                                .collect(Collectors.joining(" ")));
    }

    /** Exact while nothing was deleted between the looks; else records of average size are assumed. */
    static double bytesWritten(TopicSum before, TopicSum now) {
        long records = Math.max(0, now.written() - before.written());
        boolean kept = now.written() - now.records() == before.written() - before.records();
        if (kept && now.bytes() >= before.bytes()) {
            return now.bytes() - before.bytes();
        }
        TopicSum known = now.records() > 0 ? now : before;
        return known.records() == 0 ? 0 : (double) records * known.bytes() / known.records();
    }
}
