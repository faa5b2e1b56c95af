package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.TestConsole;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.OffsetReset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the produce and consume commands against a live node. */
@Timeout(180)
class ProduceAndConsumeTest {
    private static final String LINES =
            IntStream.range(0, 1000).mapToObj(i -> "line " + i + "\n").collect(Collectors.joining());

    @TempDir
    static Path data;

    private static TestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(data);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private record Run(int code, String out, String err) {}

    private static Run run(String input, String command) {
        return run(input.getBytes(StandardCharsets.UTF_8), command);
    }

    private static Run run(byte[] input, String command) {
        TestConsole console = new TestConsole(input);
        List<String> arguments = new ArrayList<>(List.of(command.split(" +")));
        arguments.addAll(List.of("--bootstrap", node.bootstrap()));
        int code = BraidCommand.run(
                console.console(),
                config -> {
                    throw new AssertionError("unexpected attempt to start a node");
                },
                arguments.toArray(String[]::new));
        return new Run(code, console.out(), console.err());
    }

    @ParameterizedTest
    @CsvSource({
        "all,  --acks all",
        "one,  --acks 1",
        "none, --acks 0",
        "set,  --property acks=1 --property linger.ms=20 --property batch.size=2000",
        "once, --property retries=0 --property enable.idempotence=false",
        "zstd, --compression zstd --property request.timeout.ms=9000",
    })
    void everyProducedLineIsConsumed(String topic, String options) {
        run("", "topics create " + topic + " --partitions 1");

        assertThat(run(LINES, "produce " + topic + " " + options))
                .isEqualTo(new Run(
                        0, "produced 1000 records, " + (LINES.length() - 1000) + " bytes, to " + topic + "\n", ""));

        assertThat(run("", "consume " + topic + " --from-beginning --max 1000 --property max.poll.records=70"))
                .isEqualTo(new Run(0, LINES, ""));
    }

    @Test
    void conditionalAppendWritesAllLinesOrNone() {
        assertThat(run("placed\npaid\n", "produce order --if-end-is 0").code()).isZero();

        assertThat(run("shipped\nbilled\n", "produce order --if-end-is 1"))
                .isEqualTo(new Run(
                        ExitCode.FAILED, "", "braid: nothing was written: partition 0 of order ends at 2, not at 1\n"));
        assertThat(run("", "consume order --from-beginning --exit-at-end").out())
                .isEqualTo("placed\npaid\n");
    }

    @Test
    void partitionerIsSelectedByKafkaClassName() {
        run("", "topics create turns --partitions 3");

        Run produced = run(
                "a\nb\nc\nd\ne\nf\n",
                "produce turns --json --property"
                        + " partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner");

        assertThat(produced.out())
                .endsWith("\"partitions\":{\"0\":{\"first\":0,\"last\":1},\"1\":{\"first\":0,\"last\":1},"
                        + "\"2\":{\"first\":0,\"last\":1}}}\n");
    }

    @Test
    void unusedPropertiesOnlyCauseWarnings() {
        run("", "topics create named --partitions 1");

        Run produced = run("x\n", "produce named --property send.buffer.bytes=3 --property client.id=me");

        assertThat(produced.code()).isZero();
        assertThat(produced.err()).isEqualTo("braid: --property send.buffer.bytes has no effect on this command\n");
    }

    @Test
    void settingsFromAFileAreReportedToo(@TempDir Path directory) throws Exception {
        Path file =
                Files.writeString(directory.resolve("client.properties"), "linger.mss=1\nbatch.size=0\nretries=9\n");

        assertThat(run("", "produce from-file --command-config " + file).err().lines())
                .containsExactly(
                        "braid: batch.size in --command-config is outside the supported range; using 1024",
                        "braid: linger.mss in --command-config has no effect on this command");
    }

    @ParameterizedTest
    @CsvSource({
        "binary,     '',    fffe010203040a, fffe01020304",
        "marked,     '',    efbbbf610d0a,   61",
        "raw-utf-8,  --raw, efbbbf610d0a,   efbbbf610d",
        "raw-utf-16, --raw, feff0061000a,   feff006100",
    })
    void onlyMarkedTextIsConverted(String topic, String flag, String input, String stored) {
        run("", "topics create " + topic + " --partitions 1");

        assertThat(run(HexFormat.of().parseHex(input), "produce " + topic + " " + flag)
                        .code())
                .isZero();

        try (Consumer<byte[], byte[]> consumer = Consumer.builder(
                        node.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .offsetReset(OffsetReset.earliest())
                .build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            assertThat(consumer.poll(Duration.ofMinutes(1)))
                    .extracting(record -> HexFormat.of().formatHex(record.value()))
                    .containsExactly(stored);
        }
    }

    @Test
    void invalidPropertiesAreUsageErrors() {
        assertThat(run("x\n", "produce t --property linger.ms=soon"))
                .isEqualTo(new Run(
                        ExitCode.USAGE,
                        "",
                        "braid: Invalid value soon for configuration linger.ms: Not a number of type LONG\n"));
        assertThat(run("x\n", "produce t --if-end-is 0 --property enable.idempotence=false")
                        .code())
                .isEqualTo(ExitCode.USAGE);
        assertThat(run("", "consume t --property security.protocol=TLS").code()).isEqualTo(ExitCode.USAGE);
    }
}
