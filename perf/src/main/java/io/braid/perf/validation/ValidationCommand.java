package io.braid.perf.validation;

import io.braid.perf.measure.AdminCalls;
import io.braid.perf.measure.Benchmark;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.UsageWindow;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadProducer;
import io.braid.perf.measure.load.ProducerSettings;
import io.braid.perf.measure.load.SendFailures;
import io.braid.perf.nodes.Testbed;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.Random;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf validation}: compares the broker's CPU time with and without schema validation. */
@Command(
        name = "validation",
        description = {
            "Measure the broker CPU that schema validation adds.",
            "Starts a node, and prints a JSON line for id validation, and one for payload validation in each format."
        })
public final class ValidationCommand extends Benchmark {
    private static final String UNVALIDATED = "none";

    /** Id validation adds so little that it needs more records for the same precision. */
    private static final int ID_FACTOR = 5;

    @Option(
            names = "--records",
            paramLabel = "N",
            description = "Records per round; id validation uses five times as many.")
    private int records = 100_000;

    @Option(names = "--rounds", paramLabel = "N", description = "Measured rounds, after a third as many for warm-up.")
    private int rounds = 36;

    @Option(names = "--heap", paramLabel = "SIZE", description = "Heap size of the node.")
    private String heap = "1g";

    /** Keeps the compiler from eliminating the library's work. */
    Object decoded;

    private Testbed node;
    private LoadProducer producer;

    @Override
    protected void run() throws Exception {
        Map<String, String> settings =
                Map.of("log.retention.ms", "1000", "log.roll.ms", "5000", "log.retention.check.interval.ms", "1000");
        node = Testbed.braid(newDirectory(), 1, heap, settings);
        defer(node::close);
        // A compiler thread that exits would lose its CPU time.
        node.appendToEnvironment(1, "BRAID_JVM_OPTS", "-XX:-UseDynamicNumberOfCompilerThreads");
        node.start();
        producer = ClientKind.BRAID.producer(ProducerSettings.of(node.brokers()));
        defer(producer::close);
        AdminCalls.create(node.adminClient(), AdminCalls.topic(UNVALIDATED, 1));
        compare(Reading.avro(), false);
        for (Reading reading : List.of(Reading.avro(), Reading.protobuf(), Reading.json())) {
            compare(reading, true);
        }
    }

    /** Interleaves short runs in random order, so that background work and noise affect both topics equally. */
    private void compare(Reading reading, boolean payloads) throws Exception {
        String validation = payloads ? "payload" : "id";
        String topic = validation + "-" + reading.format();
        AdminCalls.create(
                node.adminClient(), AdminCalls.topic(topic, 1).configs(Map.of("value.schema.validation", validation)));
        byte[] value = reading.value(register(topic + "-value", reading));
        long count = (long) records * (payloads ? 1 : ID_FACTOR);
        Random order = new Random(1);
        double plain = 0;
        double validated = 0;
        double library = 0;
        for (int round = -rounds / 3; round < rounds; round++) {
            double weight = round < 0 ? 0 : 1e9 / count / rounds;
            boolean plainFirst = order.nextBoolean();
            double first = brokerSeconds(plainFirst ? UNVALIDATED : topic, value, count);
            double second = brokerSeconds(plainFirst ? topic : UNVALIDATED, value, count);
            plain += weight * (plainFirst ? first : second);
            validated += weight * (plainFirst ? second : first);
            library += payloads ? weight * librarySeconds(reading, count) : 0;
        }
        ResultLine line = new ResultLine(spec.name())
                .put("validation", validation)
                .put("format", reading.format())
                .put("recordBytes", value.length)
                .put("records", count * rounds)
                .put("cpuNanosPerRecord", validated)
                .put("unvalidatedCpuNanosPerRecord", plain)
                .put("cpuOfUnvalidated", validated / plain);
        print(
                payloads
                        ? line.put("libraryNanosPerRecord", library)
                                .put("addedCpuOfLibrary", (validated - plain) / library)
                        : line);
    }

    private double brokerSeconds(String topic, byte[] value, long count) throws IOException {
        SendFailures failures = new SendFailures();
        double jitBefore = ProcessStats.jitCpuSeconds(node.pids());
        UsageWindow usage = UsageWindow.start(node.pids());
        for (long i = 0; i < count; i++) {
            producer.send(topic, 0, value, failures);
        }
        producer.flush();
        failures.throwIfAny("cannot write to " + topic);
        return usage.stop().brokerCpuSeconds() - (ProcessStats.jitCpuSeconds(node.pids()) - jitBefore);
    }

    private double librarySeconds(Reading reading, long count) throws Exception {
        long startNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        for (long i = 0; i < count; i++) {
            decoded = reading.library().call();
        }
        return (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startNs) / 1e9;
    }

    private int register(String subject, Reading reading) throws IOException, InterruptedException {
        String body =
                Reading.JSON.writeValueAsString(Map.of("schemaType", reading.format(), "schema", reading.schema()));
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + node.admin(1) + "/subjects/" + subject + "/versions"))
                .version(HttpClient.Version.HTTP_1_1)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("cannot register " + subject + ": " + response.body());
        }
        return Reading.JSON.readTree(response.body()).get("id").asInt();
    }
}
