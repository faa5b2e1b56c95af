package io.braid.perf.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.LoadTopics;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Runs the generator against the minimal server. */
class ReplayTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final RequestShape SINGLE = new RequestShape(100, 1, 1, Compression.NONE);

    @TempDir
    Path directory;

    private static List<Assignment> assignments(LimitServer server, int partitions) throws IOException {
        return Assignment.of("t", Collections.nCopies(partitions, server.address()), 2);
    }

    @Test
    void valuesAreJsonOfTheExactSize() {
        JsonValues values = new JsonValues(1);
        for (int size = JsonValues.MIN_BYTES; size < 600; size++) {
            String value = new String(values.next(size), UTF_8);
            assertThat(value).hasSize(size);
            assertThat(ResultLine.parse(value)).containsKeys("id", "items");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void replayedBatchesAreValid(String codec) {
        RequestShape shape = new RequestShape(200, 3, 2, Compression.of(codec).build());
        EncodedProduce request = new EncodedProduce(new LoadTopics("t", 2, 2, 1).all(), 7, shape, new JsonValues(1));
        for (int sequence : new int[] {3, 6}) {
            ByteBuffer frame = request.withSequence(sequence);
            assertThat(frame.getInt()).isEqualTo(frame.remaining());
            RequestHeader.parse(frame);
            assertThat(EncodedProduce.parse(frame).partitionData()).hasSize(2).allSatisfy(partition -> {
                RecordBatch batch = ((MemoryRecords) partition.records()).firstBatch();
                batch.ensureValid();
                assertThat(batch.baseSequence()).isEqualTo(sequence);
                assertThat(batch.compressionType().name).isEqualTo(codec);
                assertThat(batch).hasSize(3);
            });
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1100})
    void writesStopAtTheSizeAndAreReadBack(int recordsPerBatch) throws Exception {
        try (LimitServer server = new LimitServer(directory, 5);
                Generator generator = new Generator()) {
            generator.connect(assignments(server, 5), new RequestShape(1000, recordsPerBatch, 2, Compression.NONE));
            Traffic written = generator.produce(LONG, 8_000_000);
            assertThat(written.wireBytes()).isBetween(8_000_000L, 8_000_000L + 5_000L * recordsPerBatch);
            generator.verifyEndOffsets();
            for (int pass = 0; pass < 2; pass++) {
                assertThat(generator.consume(Duration.ZERO).records()).isEqualTo(written.records());
            }
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void unexpectedOffsetsFailTheLoad() throws Exception {
        try (LimitServer server = new LimitServer(directory, 1);
                Generator generator = new Generator();
                Generator other = new Generator()) {
            generator.connect(assignments(server, 1), SINGLE);
            generator.produce(LONG, 1);
            other.connect(assignments(server, 1), SINGLE);
            other.produce(LONG, 1);
            String message = "partition 0 of t returned offset 2 instead of 1";
            assertThatThrownBy(generator::verifyEndOffsets).hasMessage(message);
            assertThatThrownBy(() -> generator.consume(Duration.ZERO)).hasMessage(message);
            assertThatThrownBy(() -> generator.produce(LONG, 1)).hasMessage(message);
        }
    }

    @Test
    void commandTimesEveryScheduledRecord() {
        assertThat(ResultLine.parse(produce("--rate 50 --seconds 1 --warm-up 0", 0)
                        .lines()
                        .filter(line -> line.startsWith("{"))
                        .findFirst()
                        .orElseThrow()))
                .containsEntry("broker", "limit")
                .containsEntry("records", 50L)
                .containsEntry("latencies", 50L);
    }

    @ParameterizedTest
    @CsvSource({
        "--batch 5, '--batch must be from 1024 to 1048576, but is 5'",
        "--compression xz, but is xz",
        "--replicas 3, --replicas cannot be combined with --limit",
        "--rate 1000 --gb 0.001, raise --gb"
    })
    void invalidOptionsAreRejected(String options, String message) {
        assertThat(produce(options, 2)).contains(message);
    }

    private static String produce(String options, int status) {
        StringWriter output = new StringWriter();
        CommandLine command = new CommandLine(new ReplayCommand())
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output));
        assertThat(command.execute(("produce --limit " + options).split(" ", -1)))
                .as("%s", output)
                .isEqualTo(status);
        return output.toString();
    }
}
