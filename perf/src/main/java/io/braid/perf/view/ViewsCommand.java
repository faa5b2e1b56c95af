package io.braid.perf.view;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LiveDirectory;
import io.braid.perf.measure.LoadProducer;
import io.braid.perf.measure.LoadTopics;
import io.braid.perf.measure.PerfCommand;
import io.braid.perf.measure.ProducerSettings;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.Sample;
import io.braid.perf.measure.SendFailures;
import io.braid.perf.nodes.BraidNodes;
import io.braid.perf.nodes.Directories;
import io.braid.perf.nodes.KafkaNodes;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.wire.Filler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.Command;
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
public final class ViewsCommand extends PerfCommand {
    private static final int NODE = 1;
    private static final String PREFIX = "devices";
    private static final String VIEW = "all-devices";
    private static final String ORDINARY = "ordinary";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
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

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size of the node.")
    private String heap = "1g";

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Configuration of the Braid node; repeatable.")
    private Map<String, String> settings = new HashMap<>();

    @Override
    public Integer call() throws Exception {
        require(
                Stream.of(topics, records, members, reps, rate, seconds, kafkaTopics)
                                .noneMatch(n -> n < 1)
                        && recordBytes >= 16,
                "numeric options must be positive, and --record-bytes at least 16");
        Path directory = Files.createTempDirectory("braid-views-");
        try {
            Map<String, String> all = new HashMap<>(sorted ? SORTING : Map.of());
            all.putAll(settings);
            try (LocalCluster node = BraidNodes.cluster(
                    new BraidNodes.Setup(BraidNodes.command(), directory.resolve("braid"), 1, heap, all))) {
                braid(node);
            }
            if (besideKafka.isPresent()) {
                try (LocalCluster node = KafkaNodes.cluster(
                        new KafkaNodes.Setup(besideKafka.get(), directory.resolve("kafka"), 1, heap, Map.of()))) {
                    kafka(node);
                }
            }
        } finally {
            Directories.remove(directory);
        }
        return 0;
    }

    private void braid(LocalCluster node) throws Exception {
        node.killOnExit().start();
        LoadTopics many = fill(node, topics, false);
        try (Admin admin = node.brokers().admin()) {
            int shards = AdminCalls.createView(admin, VIEW, PREFIX + "-");
            AdminCalls.create(admin, new NewTopic(ORDINARY, shards, (short) 1));
        }
        fillOrdinary(node);
        if (sorted) {
            sort(node);
        }
        List<Double> ofTopic = new ArrayList<>();
        List<Double> ofView = new ArrayList<>();
        for (int rep = 0; rep <= reps; rep++) {
            ofTopic.add(read(node, "topic", ORDINARY, rep));
            ofView.add(read(node, "view", VIEW, rep));
        }
        double topic =
                Sample.of(ofTopic.subList(1, ofTopic.size())).orElseThrow().median();
        double view = Sample.of(ofView.subList(1, ofView.size())).orElseThrow().median();
        print(line("braid", "ratio", topics)
                .put("topicRecordsPerS", topic)
                .put("viewRecordsPerS", view)
                .put("ratio", view / topic));
        log("writing " + rate + " records per second for " + seconds + " s");
        ResultLine times = line("braid", "latency", topics).put("rate", rate);
        new ViewLatency(node.bootstrap(), VIEW, many, recordBytes).run(rate, seconds, node.pids(), times);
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

    private void fillOrdinary(LocalCluster node) {
        log("filling an ordinary topic");
        SendFailures failures = new SendFailures();
        byte[] value = new byte[recordBytes];
        try (LoadProducer producer = ClientKind.KAFKA.producer(ProducerSettings.of(node.brokers()))) {
            for (long i = 0; i < all(topics); i++) {
                producer.send(ORDINARY, LoadProducer.ANY_PARTITION, value, failures);
            }
            producer.flush();
        }
        failures.throwIfAny("cannot fill the ordinary topic");
    }

    private long all(int ofTopics) {
        return (long) ofTopics * records;
    }

    /** Restarts the node to seal all segments, then waits until its set of files stops changing. */
    private void sort(LocalCluster node) throws IOException, InterruptedException {
        log("waiting until the segments are sorted");
        node.stop(NODE);
        node.start();
        String before = "";
        for (int quiet = 0; quiet < QUIET_SECONDS; quiet++) {
            TimeUnit.SECONDS.sleep(1);
            String now = files(node.data(NODE));
            quiet = now.equals(before) ? quiet : 0;
            before = now;
        }
    }

    private static String files(Path directory) throws IOException {
        return LiveDirectory.files(directory).keySet().stream()
                .map(Path::toString)
                .filter(file -> file.contains("shards"))
                .collect(Collectors.joining("\n"));
    }

    private double read(LocalCluster node, String description, String topic, int rep) {
        log("reading the " + description + (rep == 0 ? " (warm-up)" : ""));
        ResultLine line = line("braid", description, topics).put("rep", rep);
        double perSecond = new GroupConsumption(
                        node.bootstrap(), members, consumer -> consumer.subscribe(List.of(topic)), all(topics))
                .run(node.pids(), TIMEOUT, line);
        if (rep > 0) {
            print(line);
        }
        return perSecond;
    }

    private void kafka(LocalCluster node) throws Exception {
        node.killOnExit().start();
        fill(node, kafkaTopics, true); // Kafka may reject the first writes, so retries must be idempotent.
        for (int rep = 1; rep <= reps; rep++) {
            log("reading Kafka's topics with a pattern subscription");
            ResultLine line = line("kafka", "pattern", kafkaTopics).put("rep", rep);
            new GroupConsumption(
                            node.bootstrap(),
                            members,
                            consumer -> consumer.subscribe(Pattern.compile(PREFIX + "-.*")),
                            all(kafkaTopics))
                    .run(node.pids(), TIMEOUT, line);
            print(line);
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
