package io.braid.perf.fleet.archive;

import io.braid.perf.fleet.Fleet;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.NodeMetrics;
import io.braid.perf.nodes.Steps.StepFailed;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf archive erase}. It fails if a file has an erased key when the receipt is complete. */
@Command(name = "erase", description = "Erase keys, count the rewrites, and measure their effect on a producer.")
final class EraseCommand extends ArchiveBenchmark {
    private static final int RECORD_BYTES = 1024;
    private static final int PARTITIONS = 64;
    private static final int CUSTOMERS_PER_ERASED = 20;

    /** A poll costs the client and the broker several milliseconds, so frequent polls would determine the p99. */
    private static final long POLL_MS = 3_000;

    private static final Pattern RECEIPT = Pattern.compile("\"erasure\":\"(\\w+)\",\"state\":\"(\\w+)\"");

    @Option(names = "--keys", description = "Number of keys to erase. They have 5%% of the records.")
    private int keys = 10_000;

    @Option(names = "--gb", defaultValue = "0.8", description = "Size of the topic, in 10^9 bytes.")
    private double gb;

    @Option(names = "--rate", description = "Records per second of the producer, which uses the same shards.")
    private int rate = 1_000;

    @Option(names = "--seconds", description = "Time in which the producer runs alone.")
    private int seconds = 15;

    @Option(
            names = "--deadline",
            paramLabel = "SECONDS",
            description =
                    "Deadline of each erasure. With 60, the broker uses the full rate; a long one delays the start.")
    private int deadlineSeconds = 600;

    @Option(names = "--local", description = "Run without an object store.")
    private boolean local;

    @Option(
            names = "--rounds",
            description = "Number of erasures, each of other keys. The first includes the JIT compilation.")
    private int rounds = 3;

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Fleet live;

    @Override
    void measure(ResultLine line) throws Exception {
        require(
                rounds >= 1 && rounds < CUSTOMERS_PER_ERASED,
                "--rounds " + rounds + " must be from 1 to " + (CUSTOMERS_PER_ERASED - 1));
        requireSpace(4 * gb * GB);
        line.put("keys", keys)
                .put("gb", gb)
                .put("rate", rate)
                .put("local", local)
                .put("deadlineSeconds", deadlineSeconds);
        createNodes(1);
        nodes.start(1, !local, Map.of("log.remote.storage.enable", "true", "remote.storage.delete.grace.ms", "1000"));
        live = nodes.fleet("live", PARTITIONS, RECORD_BYTES, Map.of());
        String topic = nodes.fleet("orders", PARTITIONS, RECORD_BYTES, Map.of())
                .topics()
                .topic(0);
        nodes.steps.run("writing the customers' records", () -> fill(topic));
        if (!local) {
            nodes.braid("storage", "upload");
            nodes.awaitUploads();
        }
        nodes.awaitQuiet();
        p99MsDuring("warming up", 5 * rate, () -> TimeUnit.SECONDS.sleep(seconds));
        for (int round = 1; round < rounds; round++) {
            ResultLine earlier = new ResultLine("archive-erase").put("round", round);
            compare(topic, keyPrefix(round), earlier);
            print(earlier);
        }
        compare(topic, keyPrefix(rounds), line.put("round", rounds));
    }

    private static String keyPrefix(long round) {
        return "customer-of-round-" + round + "-";
    }

    private void fill(String topic) throws Exception {
        byte[] value = new byte[RECORD_BYTES];
        new SplittableRandom(1).nextBytes(value);
        AtomicReference<Exception> failure = new AtomicReference<>();
        try (var producer = nodes.brokers().producer(Map.of())) {
            for (long i = 0; (double) i * RECORD_BYTES < gb * GB; i++) {
                long customer = i % ((long) keys * CUSTOMERS_PER_ERASED);
                String key = keyPrefix(customer % CUSTOMERS_PER_ERASED) + customer / CUSTOMERS_PER_ERASED;
                var unused = producer.send(
                        new ProducerRecord<>(topic, key.getBytes(StandardCharsets.UTF_8), value),
                        (stored, error) -> failure.compareAndSet(null, error));
                nodes.steps.progress().set(i);
            }
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    private void compare(String topic, String prefix, ResultLine line) throws Exception {
        double aloneP99Ms = p99MsDuring("producing alone", rate, () -> TimeUnit.SECONDS.sleep(seconds));
        long affected = filesWithKeys(prefix);
        NodeMetrics before = nodes.metrics();
        long startNs = System.nanoTime();
        double p99Ms = p99MsDuring("erasing", rate, () -> erase(topic, prefix));
        line.put("erasureSeconds", (System.nanoTime() - startNs) / 1e9);
        NodeMetrics after = nodes.metrics();
        ToLongFunction<String> increase = series -> after.value(series) - before.value(series);
        long rewritten = increase.applyAsLong("braid_log_erased_segments_total");
        line.put("affectedSegments", affected)
                .put("rewrittenSegments", rewritten)
                .put("rewritesPerSegment", (double) rewritten / affected)
                .put(
                        "writtenBytes",
                        increase.applyAsLong(
                                local
                                        ? "braid_log_rewrite_bytes_total"
                                        : "braid_archive_request_bytes_total{operation=\"put\"}"))
                .put("aloneP99Ms", aloneP99Ms)
                .put("p99Ms", p99Ms)
                .put("p99OfAlone", p99Ms / aloneP99Ms);
        nodes.steps.run("searching for the keys", () -> {
            long left = filesWithKeys(prefix);
            if (left > 0) {
                throw new IOException(left + " files have erased keys, although the receipt is complete");
            }
        });
    }

    private double p99MsDuring(String step, int perSecond, Driver.Task task) throws StepFailed {
        LatencyRecorder latencies = new LatencyRecorder();
        live.writeDuring(step, perSecond, task, latencies);
        return latencies.percentileMs(99);
    }

    /** Uses HTTP, because the start of a command's JVM would delay the producer. */
    private void erase(String topic, String prefix) throws IOException, InterruptedException {
        String erasures = "http://" + nodes.cluster.admin(1) + "/v1/erasures";
        String body = IntStream.range(0, keys)
                .mapToObj(key -> '"' + prefix + key + '"')
                .collect(Collectors.joining(
                        ",",
                        "{\"topic\":\"" + topic + "\",\"deadline\":\"" + deadlineSeconds + "s\",\"keys\":[",
                        "]}"));
        HttpRequest request = HttpRequest.newBuilder(URI.create(erasures))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        // The producer's progress would hide a stalled erasure from the step's limit.
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(deadlineSeconds + Math.round(600 * gb) + 60);
        while (true) {
            String response =
                    http.send(request, HttpResponse.BodyHandlers.ofString()).body();
            Matcher receipt = RECEIPT.matcher(response);
            if (!receipt.find() || System.nanoTime() - deadlineNs > 0) {
                throw new IOException("the erasure did not complete: " + response);
            }
            if (receipt.group(2).equals("complete")) {
                return;
            }
            request = HttpRequest.newBuilder(URI.create(erasures + "/" + receipt.group(1)))
                    .build();
            Thread.sleep(POLL_MS);
        }
    }

    /** Counts the segments and objects with erased keys, independently of the broker. Neither is compressed. */
    private long filesWithKeys(String prefix) throws IOException {
        Process grep = new ProcessBuilder(
                        "grep", "-rlsF", prefix, nodes.cluster.data(1).toString(), nodes.store.toString())
                .start();
        try (BufferedReader files = grep.inputReader(StandardCharsets.UTF_8)) {
            return files.lines().count();
        }
    }
}
