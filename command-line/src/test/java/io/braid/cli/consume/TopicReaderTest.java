package io.braid.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.cli.console.TestConsole;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.units.TimeArgument;
import io.braid.client.RecordHeader;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicReaderTest {

    private static final Node NODE = new Node(1, "h", 1);

    /** A topic t of {@code partitions} partitions, each with records at offsets 10 to 19. */
    private static MockConsumer<byte[], byte[]> consumer(int partitions) {
        MockConsumer<byte[], byte[]> consumer = new MockConsumer<>("none");
        List<PartitionInfo> infos = new ArrayList<>();
        Map<TopicPartition, Long> beginnings = new HashMap<>();
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (int p = 0; p < partitions; p++) {
            infos.add(new PartitionInfo("t", p, NODE, new Node[] {NODE}, new Node[] {NODE}));
            beginnings.put(new TopicPartition("t", p), 10L);
            ends.put(new TopicPartition("t", p), 20L);
        }
        consumer.updatePartitions("t", infos);
        consumer.updateBeginningOffsets(beginnings);
        consumer.updateEndOffsets(ends);
        return consumer;
    }

    private static void fill(MockConsumer<byte[], byte[]> consumer, long toOffset) {
        consumer.schedulePollTask(() -> {
            for (TopicPartition partition : consumer.assignment()) {
                for (long o = consumer.position(partition); o < toOffset; o++) {
                    byte[] value = (partition.partition() + "-" + o).getBytes(StandardCharsets.UTF_8);
                    consumer.addRecord(new ConsumerRecord<>("t", partition.partition(), o, null, value));
                }
            }
        });
    }

    private static void assign(
            TopicReader reader, RecordSource source, String topic, List<Integer> wanted, String start) {
        reader.assign(
                PartitionList.of(source, List.of(topic), wanted),
                new ReadRange(new StartOffset.Converter().convert(start), OptionalLong.empty(), OptionalLong.empty()));
    }

    private static TopicReader reader(MockConsumer<byte[], byte[]> consumer, TestConsole console) {
        return reader(new MockedRecords(consumer), console, Long.MAX_VALUE);
    }

    private static TopicReader reader(RecordSource source, TestConsole console, long max) {
        RecordPrinter printer = new PlainRecordPrinter(console.console(), Optional.empty(), false, false);
        return new TopicReader(
                source,
                new RecordOutput(console.console(), printer, max),
                Progress.ofWork(console.console(), "partitions"));
    }

    @ParameterizedTest
    @CsvSource({
        "earliest, 10, 10",
        "15, 15, 5",
        "20, 20, 0",
        "-3, 17, 3",
        "-100, 10, 10",
    })
    void readsFromStartOffsetToEnd(String start, long first, int count) {
        TestConsole console = new TestConsole();
        try (MockConsumer<byte[], byte[]> consumer = consumer(1)) {
            TopicReader reader = reader(consumer, console);
            assign(reader, new MockedRecords(consumer), "t", List.of(), start);
            fill(consumer, 25);

            reader.read(true);
        }

        assertThat(console.out().lines())
                .containsExactlyElementsOf(IntStream.range(0, count)
                        .mapToObj(i -> "0-" + (first + i))
                        .toList());
    }

    /**
     * A topic t with very many partitions. Each has records 10 to 19 when it is scanned, and one more when it is read.
     */
    private static final class Wide implements RecordSource {
        private final int partitions;
        private final Map<TopicPartition, Long> positions = new HashMap<>();
        private int scanned;

        Wide(int partitions) {
            this.partitions = partitions;
        }

        @Override
        public List<OptionalInt> partitionCounts(List<String> topics) {
            return List.of(OptionalInt.of(partitions));
        }

        @Override
        public Map<TopicPartition, Long> offsetsAt(Collection<TopicPartition> some, long timestampMs) {
            return Map.of();
        }

        @Override
        public void assign(Collection<TopicPartition> some) {
            positions.keySet().retainAll(some);
        }

        @Override
        public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> some) {
            return some.stream().collect(Collectors.toMap(p -> p, p -> 10L));
        }

        @Override
        public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> some) {
            scanned += some.size();
            return some.stream().collect(Collectors.toMap(p -> p, p -> 20L));
        }

        @Override
        public void seek(TopicPartition partition, long offset) {
            positions.put(partition, offset);
        }

        @Override
        public Iterable<io.braid.client.consumer.ConsumerRecord<byte[], byte[]>> poll(Duration timeout) {
            List<io.braid.client.consumer.ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
            positions.replaceAll((partition, offset) -> {
                for (long o = offset; o < 21; o++) {
                    byte[] value = (partition.partition() + "-" + o).getBytes(StandardCharsets.UTF_8);
                    records.add(record(partition.partition(), o, null, value, List.of()));
                }
                return 21L;
            });
            return records;
        }

        @Override
        public long position(TopicPartition partition) {
            return positions.get(partition);
        }

        @Override
        public void close() {}
    }

    private static TestConsole readFromOneBeforeTheEnd(Wide topic, OptionalLong max) {
        TestConsole console = new TestConsole();
        TopicReader reader = reader(topic, console, max.orElse(Long.MAX_VALUE));
        assign(reader, topic, "t", List.of(), "-1");
        reader.read(true);
        return console;
    }

    @Test
    void readsMorePartitionsThanOneChunk() {
        int partitions = TopicReader.CHUNK_SIZE + 2;

        TestConsole console = readFromOneBeforeTheEnd(new Wide(partitions), OptionalLong.empty());

        assertThat(console.out().lines().sorted().toList())
                .isEqualTo(IntStream.range(0, partitions)
                        .mapToObj(p -> p + "-19")
                        .sorted()
                        .toList());
    }

    @Test
    void readsFirstChunkBeforeScanningTheRest() {
        Wide topic = new Wide(3 * TopicReader.CHUNK_SIZE);

        TestConsole console = readFromOneBeforeTheEnd(topic, OptionalLong.of(5));

        assertThat(console.out().lines()).hasSize(5);
        assertThat(topic.scanned).isEqualTo(TopicReader.CHUNK_SIZE);
    }

    @Test
    void stopsAfterMaxRecords() {
        TestConsole console = new TestConsole();
        try (MockConsumer<byte[], byte[]> consumer = consumer(2)) {
            TopicReader reader = reader(new MockedRecords(consumer), console, 3);
            assign(reader, new MockedRecords(consumer), "t", List.of(1), "earliest");
            fill(consumer, 20);

            reader.read(false);
        }

        assertThat(console.out()).isEqualTo("1-10\n1-11\n1-12\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "missing | 0 | 10 | topic missing does not exist",
                "t       | 7 | 10 | topic t has no partition 7: its partitions are 0 to 1",
                "t       | 1 | 9  | partition 1: offset 9 is outside the range 10 to 20",
                "t       | 1 | 21 | partition 1: offset 21 is outside the range 10 to 20",
            })
    void missingTopicPartitionOrOffsetIsReported(String topic, int partition, String offset, String message) {
        try (MockConsumer<byte[], byte[]> consumer = consumer(2)) {
            TopicReader reader = reader(consumer, new TestConsole());

            assertThatThrownBy(() -> assign(reader, new MockedRecords(consumer), topic, List.of(partition), offset))
                    .isInstanceOf(CliException.class)
                    .hasMessage(message);
        }
    }

    private static io.braid.client.consumer.ConsumerRecord<byte[], byte[]> record(
            int partition, long offset, byte[] key, byte[] value, List<RecordHeader> headers) {
        return new io.braid.client.consumer.ConsumerRecord<>(
                new TopicPartition("t", partition), offset, -1, -1, TimestampType.CREATE_TIME, key, value, headers);
    }

    @Test
    void plainPrinterPutsNewlinesAfterOrBetween() {
        var keyed = record(0, 1, new byte[] {'k'}, new byte[] {'v'}, List.of());
        var tombstone = record(0, 2, new byte[] {'k'}, null, List.of());
        TestConsole after = new TestConsole();
        TestConsole between = new TestConsole();
        byte[] separator = {':'};
        for (var record : List.of(keyed, tombstone)) {
            new PlainRecordPrinter(after.console(), Optional.of(separator), false, false).print(record);
        }
        PlainRecordPrinter printer = new PlainRecordPrinter(between.console(), Optional.empty(), true, false);
        printer.print(keyed);
        printer.print(keyed);

        assertThat(after.out()).isEqualTo("k:v\nk:\n");
        assertThat(between.out()).isEqualTo("v\nv");
    }

    @Test
    void formatPrinterEscapesOnlyRecordDataOnATerminal() {
        var record = record(
                3,
                9,
                null,
                new byte[] {0x1b},
                List.of(new RecordHeader("a", new byte[] {'1'}), new RecordHeader("b", null)));
        TestConsole pipe = new TestConsole();
        TestConsole terminal = new TestConsole();

        new FormatRecordPrinter(pipe.console(), "%t/%p@%o %K:%k %S:%s\\t%h 100%%\\x00\\\\\\n", false).print(record);
        new FormatRecordPrinter(terminal.console(), "\\x1b[1m%v", true).print(record);

        assertThat(pipe.out()).isEqualTo("t/3@9 -1: 1:\u001b\ta=1,b 100%\0\\\n");
        assertThat(terminal.out()).isEqualTo("\u001b[1m\\u001b");
    }

    @ParameterizedTest
    @CsvSource({
        "2026-01-31T10:00:00Z,      2026-01-31T10:00:00Z",
        "2026-01-31T10:00-05:00,    2026-01-31T15:00:00Z",
        "2026-01-31 10:00:00.5,     2026-01-31T09:00:00.500Z",
        "2026-01-31,                2026-01-30T23:00:00Z",
        "90m,                       2026-01-31T22:30:00Z",
        "-7d,                       2026-01-25T00:00:00Z",
        "999999999w,                1970-01-01T00:00:00Z",
        "1500,                      1970-01-01T00:00:01.500Z",
    })
    void timesAreAbsoluteLocalOrRelative(String text, Instant expected) {
        Clock clock = Clock.fixed(Instant.parse("2026-02-01T00:00:00Z"), ZoneOffset.ofHours(1));

        assertThat(TimeArgument.parse(text, clock)).isEqualTo(expected.toEpochMilli());
    }

    @Test
    void jsonPrinterKeepsBytesThatAreNotText() {
        TestConsole console = new TestConsole();
        RecordHeader header = new RecordHeader("h", "\"\u00e4\n".getBytes(StandardCharsets.UTF_8));
        var record = record(3, 9, null, new byte[] {(byte) 0xff}, List.of(header));

        new JsonRecordPrinter(console.console(), Optional.empty()).print(record);

        assertThat(console.out())
                .isEqualTo("{\"topic\":\"t\",\"partition\":3,\"offset\":9,\"timestamp\":-1,\"key\":null,"
                        + "\"valueBase64\":\"/w==\",\"headers\":[{\"name\":\"h\",\"value\":\"\\\"\u00e4\\n\"}]}\n");
    }
}
