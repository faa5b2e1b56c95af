package io.braid.perf.view;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.Range;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Results;
import io.braid.perf.measure.load.Feed;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.RecordValues;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.NodeOptions;
import io.braid.perf.nodes.Testbed;
import io.braid.perf.wire.Filler;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code braid perf views}: measures reading many topics through one view. */
@Command(
        name = "views",
        description = {
            "Compare a view of many small topics with an ordinary topic of the same size. Starts a node"
                    + " and reads both from the beginning, in turn, with a kafka-clients group. Then writes at a"
                    + " fixed rate and measures the latency through the view.",
            "Prints one JSON line per read, one with the ratio of the medians, and one with the latencies."
        })
public final class ViewsCommand extends Benchmark {
    private static final int NODE = 1;
    private static final String PREFIX = "devices";
    private static final String VIEW = "all-devices";
    private static final String ORDINARY = "ordinary";
    static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int QUIET_SECONDS = 10;

    /** Node settings that sort a segment's batches by partition as soon as the segment is sealed. */
    private static final Map<String, String> SORTING = Map.of(
            "log.rewrite.sort.after.ms", "1",
            "log.rewrite.interval.ms", "1000",
            "log.rewrite.bytes.per.second", "1000000000");

    @Option(names = "--topics", paramLabel = "N", description = "Topics in the view.")
    private int topics = 1_000_000;

    @Option(names = "--records", paramLabel = "N", description = "Records per topic.")
    private int records = 5;

    @Range(min = RecordValues.MIN_BYTES)
    @Option(names = "--record-bytes", paramLabel = "N", description = "Value size.")
    private int recordBytes = 100;

    @Option(names = "--members", paramLabel = "N", description = "Members of the consumer group.")
    private int members = 1;

    @Option(names = "--reps", paramLabel = "N", description = "Reads of each, after one warm-up read.")
    private int reps = 3;

    @Option(names = "--rate", paramLabel = "N", description = "Records per second in the latency measurement.")
    private int rate = 1_000;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of the latency measurement; the first third is a warm-up.")
    private int seconds = 30;

    @Option(names = "--sorted", description = "Sort all segments before reading.")
    private boolean sorted;

    @Option(
            names = "--beside-kafka",
            paramLabel = "DIR",
            description = "Also measure a pattern subscription on Apache Kafka, from this distribution or jar"
                    + " directory; perf/compare.sh --fetch prints one.")
    private Optional<Path> besideKafka = Optional.empty();

    @Option(names = "--kafka-topics", paramLabel = "N", description = "Topics on Apache Kafka, which supports fewer.")
    private int kafkaTopics = 5_000;

    @Mixin
    private NodeOptions nodeOptions = new NodeOptions("1g");

    @Override
    protected void run() throws Exception {
        try (Testbed node = nodeOptions.braid(newDirectory(), 1, sorted ? SORTING : Map.of())) {
            braid(node);
        }
        if (besideKafka.isPresent()) {
            try (Testbed node = Testbed.kafka(besideKafka.get(), newDirectory(), 1, nodeOptions.heap, Map.of())) {
                kafka(node);
            }
        }
    }

    private void braid(Testbed node) throws Exception {
        node.start();
        LoadTopics many = fill(node, topics, false);
        int shards = AdminCalls.createView(node.adminClient(), VIEW, PREFIX + "-");
        LoadTopics ordinary = new LoadTopics(ORDINARY, shards, shards, 1);
        ordinary.create(node.adminClient());
        log("filling an ordinary topic");
        Feed.fill(ProducerSettings.of(node.brokers()), ordinary, recordBytes, all(topics), this::log);
        if (sorted) {
            sort(node);
        }
        List<ResultLine> reads = Results.alternate(List.of("topic", "view"), reps, (source, rep) -> {
            List<String> names = source.equals("view") ? List.of(VIEW) : ordinary.names();
            return read(node, line("braid", source, topics), rep, consumer -> consumer.subscribe(names));
        });
        double topic = Results.median(Results.where(reads, "what", "topic"), "recordsPerS");
        double view = Results.median(Results.where(reads, "what", "view"), "recordsPerS");
        print(line("braid", "ratio", topics)
                .put("topicRecordsPerS", topic)
                .put("viewRecordsPerS", view)
                .put("ratio", view / topic));
        log("writing " + rate + " records per second for " + seconds + " s");
        ResultLine times = line("braid", "latency", topics).put("rate", rate);
        new ViewLatency().run(node, VIEW, many, recordBytes, rate, seconds, times);
        print(times);
    }

    /** Writes one single-record batch to each topic per round, as a fleet of devices would. */
    private LoadTopics fill(LocalCluster node, int count, boolean idempotent) throws IOException, InterruptedException {
        log("creating " + count + " topics with " + records + " records each");
        LoadTopics many = new LoadTopics(PREFIX, count, 1, 1);
        many.create(node.brokers());
        Filler filler = new Filler(node.address(NODE), many, recordBytes, Filler.Pipelining.DEFAULT, idempotent, true);
        for (int round = 0; round < records; round++) {
            filler.fillWhenReady(round, TIMEOUT, () -> {});
        }
        return many;
    }

    private long all(int ofTopics) {
        return (long) ofTopics * records;
    }

    /** Restarts the node to seal all segments, then waits until its set of files stops changing. */
    private void sort(LocalCluster node) throws IOException, InterruptedException {
        log("waiting until the segments are sorted");
        node.stop(NODE);
        node.start();
        List<Path> before = List.of();
        for (int quiet = 0; quiet < QUIET_SECONDS; quiet++) {
            TimeUnit.SECONDS.sleep(1);
            List<Path> now = LiveDirectory.files(node.data(NODE)).keySet().stream()
                    .filter(file -> file.toString().contains("shards"))
                    .toList();
            quiet = now.equals(before) ? quiet : 0;
            before = now;
        }
    }

    private ResultLine read(
            LocalCluster node, ResultLine line, int rep, Consumer<KafkaConsumer<byte[], byte[]>> subscription) {
        log("reading the " + line.string("what") + (rep == 0 ? " (warm-up)" : ""));
        new GroupConsumption().run(node, members, subscription, all((int) line.number("topics")), line.put("rep", rep));
        if (rep > 0) {
            print(line);
        }
        return line;
    }

    private void kafka(LocalCluster node) throws Exception {
        node.start();
        fill(node, kafkaTopics, true); // Kafka may reject the first writes, so retries must be idempotent.
        for (int rep = 1; rep <= reps; rep++) {
            Pattern all = Pattern.compile(PREFIX + "-.*");
            read(node, line("kafka", "pattern", kafkaTopics), rep, consumer -> consumer.subscribe(all));
        }
    }

    private ResultLine line(String broker, String description, int ofTopics) {
        return new ResultLine("views")
                .put("broker", broker)
                .put("client", "kafka")
                .put("what", description)
                .put("topics", ofTopics)
                .put("recordsPerTopic", records)
                .put("recordBytes", recordBytes)
                .put("members", members)
                .put("sorted", sorted && broker.equals("braid"));
    }
}
