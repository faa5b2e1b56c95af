package io.braid.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.schema.MockRegistry;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.TestConsole;
import io.braid.client.consumer.Consumer;
import io.braid.client.consumer.Deserializer;
import io.braid.client.consumer.HistoryOptions;
import io.braid.client.consumer.OffsetReset;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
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
        node = TestNode.start(data, "group.initial.rebalance.delay.ms", "0", "stream.listener", "127.0.0.1:0");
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
        return run(new ByteArrayInputStream(input), command);
    }

    private static Run run(Path input, String command) throws IOException {
        try (InputStream file = new FileInputStream(input.toFile())) {
            return run(file, command);
        }
    }

    private static Run run(InputStream input, String command) {
        TestConsole console = new TestConsole();
        List<String> arguments = new ArrayList<>(List.of(command.split(" +")));
        arguments.addAll(List.of("--bootstrap", node.bootstrap()));
        int code = BraidCommand.run(
                new Console(input, console.console().out(), console.console().err()),
                config -> {
                    throw new AssertionError("unexpected attempt to start a node");
                },
                arguments.toArray(String[]::new));
        return new Run(code, console.out(), console.err());
    }

    private static void write(String topic, int partition, long timeMs, String value) throws Exception {
        try (var producer = node.producer()) {
            producer.send(new ProducerRecord<>(topic, partition, timeMs, null, value.getBytes(StandardCharsets.UTF_8)))
                    .get();
        }
    }

    private static List<String> consume(String arguments) {
        Run run = run("", "consume " + arguments);
        assertThat(run.code()).as(run.err()).isZero();
        return run.out().lines().sorted().toList();
    }

    @Test
    void keysAreListedAndHeadersAreReadWithAndWithoutAnIndex() {
        run(
                "",
                "topics create listed --config key.index=true --config key.index.headers=h --config max.message.bytes=2000000");
        run("b:1\nab:2\n", "produce listed --key-separator : --header h=x --header g=x");
        run("a:3\nb:4\n", "produce listed --key-separator : --header h=y");

        assertThat(run("", "topics keys listed").out()).isEqualTo("a\nab\nb\n");
        assertThat(run("", "topics keys listed --prefix a --latest").out()).isEqualTo("a\t3\nab\t2\n");
        assertThat(run("", "topics keys listed --max 1 --json").out()).isEqualTo("{\"key\":\"a\"}\n");
        for (String header : List.of("h", "g")) {
            assertThat(consume("listed --header " + header + "=x --from-beginning -e -f %k=%v\\n"))
                    .containsExactly("ab=2", "b=1");
        }
        assertThat(consume("listed --header h=y --offset -1 -e")).containsExactly("4");
        assertThat(consume("listed --header h=y --key b --from-beginning -e")).containsExactly("4");
        assertThat(run("", "consume listed --header g=x --offset -1 -e").err()).contains("key.index.headers");
        assertThat(run("", "consume listed --header h").err()).contains("--header h is not NAME=VALUE");

        run("k".repeat(513) + ":5\n", "produce listed --key-separator :");
        run("m".repeat(40_000) + ":6\n", "produce listed --key-separator :");
        assertThat(run("", "topics keys listed --prefix k").out()).isEqualTo("k".repeat(513) + "\n");
        assertThat(run("", "topics keys listed --prefix m").out()).isEqualTo("m".repeat(40_000) + "\n");
        run("n".repeat(1_100_000) + ":7\n", "produce listed --key-separator :");
        assertThat(run("", "topics keys listed").err()).contains("a key above 1 MiB");
    }

    @Test
    void keyIsReadWithAndWithoutAnIndex() {
        for (String topic : List.of("by-scan", "by-index")) {
            run("", "topics create " + topic + " --partitions 3");
            run("a:1\nb:2\na:3\nab:4\na:5\n", "produce " + topic + " --key-separator : --header h=x");
        }
        run("", "topics alter by-index --config key.index=true");
        Waits.await("the index is ready")
                .until(() -> run("", "topics describe by-index --json").out().contains("\"state\":\"ready\""));

        for (String topic : List.of("by-scan", "by-index")) {
            assertThat(consume(topic + " --key a --from-beginning -e -f %k=%v,%h\\n"))
                    .containsExactly("a=1,h=x", "a=3,h=x", "a=5,h=x");
            assertThat(consume(topic + " --key-base64 YQ== --from-time 1h --max 2"))
                    .containsExactly("1", "3");
            assertThat(consume(topic + " --key a --where value>1 --from-beginning --max 1"))
                    .containsExactly("3");
            assertThat(run("", "consume " + topic + " --key a --where value.n --from-beginning -e")
                            .err())
                    .contains("the value is not a JSON object", "could not evaluate 3 records");
            assertThat(consume(topic + " --key a --until-time 1h")).isEmpty();
            assertThat(consume(topic + " --key a -e")).isEmpty();
        }
        assertThat(consume("by-scan --where value>3&&headers.h=='x' --from-beginning -e"))
                .containsExactly("4", "5");
        assertThat(consume("by-index --key a --offset -2 -e")).containsExactly("3", "5");
        assertThat(consume("by-index --key a --offset -9 -e")).containsExactly("1", "3", "5");
        assertThat(run("", "consume by-scan --key a --offset -2 -e").err()).contains("key.index=true");
        assertThat(run("", "consume by-index --key a --group g").err())
                .contains("--key cannot be combined with --group");
        assertThat(run("", "consume by-index --key-base64 ?").err()).contains("--key-base64 ? is not base64");

        TestConsole console = new TestConsole();
        String[] follow =
                ("consume by-index --key b --from-beginning --max 3 --bootstrap " + node.bootstrap()).split(" ");
        var following =
                CompletableFuture.supplyAsync(() -> BraidCommand.run(console.console(), config -> null, follow));
        run("a:6\nb:7\n", "produce by-index --key-separator :");
        Waits.await("the new record is printed").until(() -> console.out().equals("2\n7\n"));
        run("", "topics alter by-index --config key.index=false");
        run("a:8\nb:9\n", "produce by-index --key-separator :");
        assertThat(following.join()).as(console.err()).isZero();
        assertThat(console.out()).isEqualTo("2\n7\n9\n");
    }

    @Test
    void aMillionPartitionsAreReadWithAndWithoutAGroup() {
        run("", "topics create million --partitions 1000000");
        run(LINES.replaceAll("line (.*)", "$1:$0"), "produce million --key-separator :");
        List<String> all = LINES.lines().sorted().toList();

        assertThat(consume("million --from-beginning --exit-at-end")).isEqualTo(all);
        List<String> printed = new ArrayList<>(consume("million --group fleet --from-beginning --max 300"));
        printed.addAll(consume("million --group fleet --from-beginning --exit-at-end"));
        assertThat(printed).containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void wideTopicHonorsTheStartAndTheEnd() throws Exception {
        run("", "topics create ranged --partitions 10001");
        long nowMs = System.currentTimeMillis();
        write("ranged", 10_000, nowMs - 2, "a");
        write("ranged", 10_000, nowMs, "b");
        write("ranged", 10_000, nowMs - 1, "c");

        assertThat(consume("ranged --exit-at-end")).isEmpty();
        assertThat(consume("ranged --offset -1 --exit-at-end")).containsExactly("c");
        assertThat(consume("ranged --until-time " + nowMs)).containsExactly("a");
        assertThat(consume("ranged --group ranged --until-time " + nowMs)).containsExactly("a");
        assertThat(consume("ranged --group ranged --exit-at-end")).containsExactly("b", "c");

        TestConsole console = new TestConsole();
        String follow = "consume ranged --max 3 --from-time " + nowMs + " --bootstrap " + node.bootstrap();
        var exit = CompletableFuture.supplyAsync(() -> BraidCommand.run(
                console.console(),
                config -> {
                    throw new AssertionError("unexpected attempt to start a node");
                },
                follow.split(" ")));
        await().atMost(Duration.ofMinutes(1)).until(() -> console.out().equals("b\nc\n"));
        write("ranged", 0, nowMs, "d");
        assertThat(exit.get()).isZero();
        assertThat(console.out()).isEqualTo("b\nc\nd\n");
    }

    @Test
    void shareGroupAcceptsExactlyThePrintedRecords() {
        run("", "topics create print-jobs --partitions 1");
        run(
                "",
                "queues configure printers --config share.auto.offset.reset=earliest --config share.delivery.count.limit=2");
        run(LINES, "produce print-jobs");
        OutputStream closed = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        String consume = "consume print-jobs --share-group printers --max ";

        BraidCommand.run(
                new Console(InputStream.nullInputStream(), closed, System.err),
                config -> {
                    throw new AssertionError("unexpected attempt to start a node");
                },
                (consume + "1 --bootstrap " + node.bootstrap()).split(" "));
        Run first = run("", consume + 300);
        Run rest = run("", consume + 700);

        assertThat(first.out()).hasLineCount(300);
        assertThat((first.out() + rest.out()).lines())
                .containsExactlyInAnyOrderElementsOf(LINES.lines().toList());
        assertThat(first.err() + rest.err()).isEmpty();
    }

    @Test
    void shareGroupReadsEarlierJobsAndHonorsDelaysThatFitTheRetention() {
        run("", "topics create chores --partitions 1");
        assertThat(run("never", "produce chores --delay 10d").err()).contains("retention.ms");
        run("later", "produce chores --delay 1h");
        run("now", "produce chores");

        assertThat(run("", "consume chores --share-group chores --max 1").out().lines())
                .containsExactly("now");
    }

    @Test
    void delayOptionsSetTheHeaders() {
        run("", "topics create later --partitions 1 --config retention.ms=-1");
        run("a", "produce later --delay 1m30s");
        run("b", "produce later --deliver-at 2027-01-31T10:00:00Z");

        assertThat(run("", "consume later --from-beginning --max 2 --format %h;")
                        .out())
                .isEqualTo("braid.deliver.after=90000;braid.deliver.at=1801389600000;");
    }

    @ParameterizedTest
    @CsvSource({
        "consume absent --share-group g, 1, topic absent does not exist",
        "consume t --share-group g --group g, 2, --group cannot be combined with --share-group",
        "consume t --share-group g --from-beginning, 2, braid queues reset",
        "consume t --share-group g --partition 0, 2, --partition cannot be combined",
        "consume t --share-group g --exit-at-end, 2, use --max",
        "consume t --share-group g --isolation read_committed, 2, share.isolation.level",
        "produce t --delay soon, 2, --delay must be a duration",
        "produce t --delay=-5s, 2, --delay must be a duration",
        "produce t --deliver-at 15m, 2, use --delay",
        "produce t --deliver-at 600, 2, --deliver-at must be a time",
        "produce t --delay 1s --deliver-at 2027-01-31, 2, cannot be combined",
    })
    void invalidQueueOptionsAreExplained(String command, int code, String message) {
        Run run = run("", command);

        assertThat(run.err()).contains(message);
        assertThat(run.code()).isEqualTo(code);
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

    @ParameterizedTest
    @CsvSource({
        "marked-key,         3a, efbbbf6b3a760a",
        "marked-key-control, 01, efbbbf6b01760a",
        "marked-key-latin-1, 3a, efbbbf6b3ae90a",
    })
    void byteOrderMarkIsNotPartOfTheFirstKey(String topic, String separator, String input) {
        run("", "topics create " + topic + " --partitions 1");
        String option = " --key-separator " + (char) HexFormat.fromHexDigits(separator) + " --acks all";

        assertThat(run(HexFormat.of().parseHex(input), "produce " + topic + option)
                        .err())
                .isEmpty();

        assertThat(lines("consume " + topic + " --from-beginning --exit-at-end --format %k"))
                .containsExactly("k");
    }

    private static List<String> lines(String command) {
        Run run = run("", command);
        assertThat(run.err()).isEmpty();
        assertThat(run.code()).isZero();
        return run.out().lines().toList();
    }

    private static void load(String options, String... lines) {
        assertThat(run(String.join("\n", lines).replace('\'', '"'), "produce --from-json " + options)
                        .err())
                .isEmpty();
    }

    /** Reads a topic with Kafka's consumer, and describes everything about each record except its topic. */
    private static List<String> stored(String topic, int partitions, int count) {
        List<String> records = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer()) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(p -> new TopicPartition(topic, p))
                    .toList());
            consumer.seekToBeginning(List.of());
            while (records.size() < count) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(r -> records.add(r.partition() + " " + r.offset() + " " + r.timestamp()
                                + Arrays.toString(r.key()) + Arrays.toString(r.value()) + r.headers()));
            }
        }
        return records.stream().sorted().toList();
    }

    @Test
    void dumpAndLoadPreserveEveryRecord() {
        run("", "topics create original --partitions 3");
        run("", "topics create restored --partitions 3");
        byte[] everyByte = new byte[256];
        IntStream.range(0, 256).forEach(i -> everyByte[i] = (byte) i);
        byte[] oddText = "\0\b\r\n\"\\\u007f\u0085\u2028\u202e\ufeff\ud83d\ude00".getBytes(StandardCharsets.UTF_8);
        byte[][] shapes = {null, {}, everyByte, oddText, {(byte) 0xed, (byte) 0xa0, (byte) 0x80}};
        long nowMs = System.currentTimeMillis();
        try (KafkaProducer<byte[], byte[]> producer = node.producer()) {
            for (int i = 0; i < 25; i++) {
                var record = new ProducerRecord<>("original", i % 3, nowMs - i, shapes[i / 5], shapes[i % 5]);
                IntStream.range(0, i % 6).forEach(h -> record.headers().add(h < 2 ? "twice" : "\u00e4\n", shapes[h]));
                var unused = producer.send(record);
            }
        }
        String dump = run("", "consume original --from-beginning --exit-at-end --json")
                .out();

        Run loaded = run(
                ("\ufeff" + dump.replace("\n", "\r\n") + "\r\n").getBytes(StandardCharsets.UTF_16LE),
                "produce restored --from-json");

        assertThat(loaded.out()).startsWith("produced 25 records");
        assertThat(stored("restored", 3, 25)).isEqualTo(stored("original", 3, 25));
    }

    @Test
    void prefixIsDumpedWithoutItsViewsAndLoadedUnderAnotherName() {
        load(
                "",
                "{'topic':'shop.a','value':'1'}",
                "{'topic':'shop.b','value':'2'}",
                "{'topic':'shopping','value':'3'}");
        assertThat(run("", "topics create shop.view --config view.of=shopping").err())
                .isEmpty();
        String dump = run("", "consume --prefix shop. --from-beginning --exit-at-end --json --property client.id=x")
                .out();

        assertThat(run(dump, "produce --from-json --replace-prefix shop.=copy.").out())
                .isEqualTo("produced 2 records, 2 bytes, to 2 topics\n");
        assertThat(lines("consume copy.b shop.view copy.a copy.b --offset -1 --exit-at-end --format %t=%v\\n"))
                .containsExactlyInAnyOrder("copy.a=1", "copy.b=2", "shop.view=3");
    }

    @Test
    void prefixCopyGetsTheSourcesPartitions() {
        lines("topics create sales.eu -p 4 -r 1");
        load("sales.eu", "{'partition':0,'value':'a'}", "{'partition':2,'value':'b'}");
        String[] dump = lines("consume --prefix sales. -o beginning -e --json").stream()
                .sorted()
                .toArray(String[]::new);

        load("--replace-prefix sales.=archive.", dump);
        assertThat(run(String.join("\n", dump), "produce elsewhere --from-json").err())
                .contains("get only the partitions");

        assertThat(lines("topics describe archive.eu").get(0)).contains("partitions=4");
        assertThat(lines("consume archive.eu elsewhere -o start -e -f %p%v\\n"))
                .containsExactlyInAnyOrder("0a", "0a", "2b", "2b");
    }

    @Test
    void oldRecordsAreLoadedOnlyIfTheyAreKept() {
        lines("topics create ledger.eu --config retention.ms=-1");
        String old = "{'topic':'ledger.eu','timestamp':1000,'value':'old'}";
        load("", old);

        load("--replace-prefix ledger.=kept. --repartition", old);
        Run stopped = run(("{'value':'new'}\n" + old).replace('\'', '"'), "produce week --from-json");
        load("week --allow-expired", old);

        assertThat(String.join("\n", lines("topics describe kept.eu"))).contains("retention.ms=-1");
        assertThat(stopped.code()).isOne();
        assertThat(stopped.err()).contains("line 2", "retention.ms=604800000 of topic week", "tail -n +2");
    }

    @Test
    void historyOfAKeyIsInOrderAndSaysIfItMayBePartial() {
        String create = "topics create journal --partitions 2 --config key.index=true";
        assertThat(run("", create).err()).contains("needs key.partitioner");
        lines("topics create journal --config key.index=true");
        run("a:1\na:2\n", "produce journal --key-separator :");
        String read = "consume journal --key a --from-beginning -e";
        Waits.await("the index is ready")
                .until(() -> run("", "topics describe journal --json").out().contains("\"state\":\"ready\""));
        assertThat(lines(read)).containsExactly("1", "2");

        try (var admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("journal", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
        }
        assertThat(run("", read).err()).containsOnlyOnce("may be partial");
        String dump = run("", "consume journal --from-beginning -e --json").out();
        String copy = "produce --from-json --replace-prefix jour=diur";
        assertThat(run(dump, copy).err()).contains("topic journal were deleted", "--allow-partial");
        assertThat(run("", "topics describe diurnal").code()).isOne();
        assertThat(run(dump, copy + " --allow-partial").code()).isZero();
        assertThat(lines("consume diurnal --from-beginning -e")).containsExactly("2");
        run("", "topics alter journal --partitions 2 --yes");
        run("a:3\n", "produce journal --key-separator : --partition 1");
        assertThat(run("", read).err()).contains("several partitions", "key.partitioner");
    }

    @Test
    void everyInterfaceReadsTheSameHistoryAfterAnAbortAnErasureAndADeletion() throws Exception {
        lines("topics create agreed --partitions 1 --config key.index=true");
        run("bob:expired\nann:erased\nbob:1\n", "produce agreed --key-separator :");
        try (var producer = node.producer("transactional.id", "agreed")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("agreed", "bob".getBytes(StandardCharsets.UTF_8), new byte[1]))
                    .get();
            producer.abortTransaction();
        }
        run("ann:erased\nbob:2\n", "produce agreed --key-separator :");
        assertThat(run("", "erase agreed --key ann --yes").code()).isZero();
        try (var admin = node.admin()) {
            admin.deleteRecords(Map.of(new TopicPartition("agreed", 0), RecordsToDelete.beforeOffset(1)))
                    .all()
                    .get();
        }
        String all = "agreed --from-beginning -e --isolation read_committed";
        Waits.await("the abort is complete").until(() -> consume(all).contains("2"));

        List<String> expected = List.of("1", "2");
        assertThat(consume(all)).isEqualTo(expected);
        assertThat(consume(all + " --key bob")).isEqualTo(expected);
        assertThat(consume(all + " --key ann")).isEmpty();
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        for (String path : List.of("keys/bob", "records?from=earliest", "records?from=last:9&key=bob")) {
            assertThat(http.get("/v1/topics/agreed/" + path).json().findValuesAsText("value"))
                    .as(path)
                    .isEqualTo(expected);
        }
        assertThat(http.get("/v1/topics/agreed/keys/bob").json().has("partial")).isTrue();
        var stream = new TestHttpClient(node.streamAddress()).get("/v1/stream/agreed?offset=-1");
        assertThat(List.of(stream.text(), stream.header("stream-partial"))).containsExactly("12", "true");
        try (var consumer = Consumer.builder(node.bootstrap(), Deserializer.string(), Deserializer.string())
                .build()) {
            var history = consumer.history("agreed", "bob".getBytes(StandardCharsets.UTF_8), HistoryOptions.forward());
            assertThat(history.records()).map(record -> record.value()).isEqualTo(expected);
            assertThat(history.partial()).isTrue();
        }
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer("isolation.level", "read_committed")) {
            consumer.assign(List.of(new TopicPartition("agreed", 0)));
            consumer.seekToBeginning(List.of());
            List<String> fetched = new ArrayList<>();
            while (!fetched.contains("2")) {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(record -> fetched.add(new String(record.value(), StandardCharsets.UTF_8)));
            }
            assertThat(fetched).isEqualTo(expected);
        }
    }

    @Test
    void keyAndHeadersApplyToEveryLine() {
        assertThat(run("a\nb\nc\n", "produce tagged -p 0 -k id -H url=a:b=c --header from:rpk")
                        .err())
                .isEmpty();

        assertThat(lines("consume tagged -p 0 -o -2 -n 1 -f %k|%v|%h")).containsExactly("id|b|url=a:b=c,from=rpk");
    }

    @Test
    void blankLinesAreSkippedAndCarriageReturnsAreReported() {
        String text = "k:a\r\nk:b\r\n\r\n\n";

        assertThat(run(text, "produce windows -K :").err()).containsOnlyOnce("--crlf");
        assertThat(run(text, "produce windows -K : --crlf").err()).isEmpty();
        assertThat(run("k:c\r\n", "produce windows -K : --raw").err()).isEmpty();
        assertThat(lines("consume windows -o 0 -e -f %V")).containsExactly("22112");
    }

    @Test
    void missingPartitionIsReportedUnlessRecordsAreRepartitioned() {
        run("", "topics create narrow --partitions 1");
        String line = "{\"partition\":2,\"key\":\"k\",\"value\":null}";

        assertThat(run(line, "produce narrow --from-json").err())
                .contains("line 1: topic narrow has no partition 2", "--repartition");
        load("narrow --repartition --if-end-is 0", line);
        assertThat(lines("consume narrow --from-beginning --exit-at-end --format %p,%k,%V"))
                .containsExactly("0,k,-1");
    }

    private static String dumpOfPartitions(int count) {
        return IntStream.range(0, count)
                .mapToObj("{\"partition\":%s,\"value\":\"%<s\"}\n"::formatted)
                .collect(Collectors.joining());
    }

    @Test
    void dumpFileIsLoadedOnlyOnceItsTargetHasAllPartitions(@TempDir Path directory) throws IOException {
        run("", "topics create small --partitions 1");
        Path dump = Files.writeString(directory.resolve("dump"), dumpOfPartitions(3), StandardCharsets.UTF_16);

        assertThat(run(dump, "produce small --from-json").err())
                .contains("nothing was written: topic small has no partition 2");
        run("", "topics alter small --partitions 3");
        assertThat(run(dump, "produce small --from-json").err()).isEmpty();

        assertThat(consume("small --from-beginning --exit-at-end")).containsExactly("0", "1", "2");
        Files.writeString(dump, dumpOfPartitions(3) + "{");
        assertThat(run(dump, "produce truncated --from-json").err()).contains("line 4 ");
    }

    @Test
    void pipedDumpNamesTheLineAtWhichToResumeUnlessItIsAtomic() {
        run("", "topics create piped --partitions 1");

        assertThat(run(dumpOfPartitions(3), "produce piped --from-json --if-end-is 0")
                        .err())
                .contains("has no partition 1")
                .doesNotContain("tail");
        assertThat(run(dumpOfPartitions(3), "produce piped --from-json").err()).endsWith("tail -n +2\n");

        assertThat(consume("piped --from-beginning --exit-at-end")).containsExactly("0");
    }

    @Test
    void timesSelectARangeOfEachPartition() {
        run("", "topics create timed --partitions 2 --config retention.ms=-1");
        load(
                "timed",
                "{'partition':0,'timestamp':1000,'value':'a'}",
                "{'partition':0,'timestamp':2000,'value':'b'}",
                "{'partition':0,'timestamp':3000,'value':'c'}",
                "{'partition':1,'timestamp':1500,'value':'d'}");

        assertThat(lines("consume timed --from-time 2000 --until-time 3000 --format %d=%v"))
                .containsExactly("1970-01-01T00:00:02Z=b");
        assertThat(lines("consume timed --until-time 1970-01-01T00:00:02Z")).containsExactlyInAnyOrder("a", "d");
        assertThat(lines("consume timed --from-time 1h --exit-at-end")).isEmpty();
        assertThat(lines("consume timed --group timed --until-time 3000")).containsExactlyInAnyOrder("a", "b", "d");
        assertThat(lines("consume timed --group timed --exit-at-end")).containsExactly("c");
    }

    @ParameterizedTest
    @CsvSource({"consumer", "classic"})
    void groupResumesAfterTheLastPrintedRecord(String protocol) {
        run("", "topics create " + protocol + " --partitions 3");
        run(
                LINES,
                "produce " + protocol
                        + " --key-separator e --property partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner");
        String consume = "consume " + protocol + " --from-beginning --key-separator e --group " + protocol
                + " --property group.protocol=" + protocol;

        List<String> all = new ArrayList<>(lines(consume + " --max 400"));
        assertThat(lines(consume + " --max 5 --property enable.auto.commit=false"))
                .hasSize(5);
        all.addAll(lines(consume + " --exit-at-end"));

        assertThat(all).containsExactlyInAnyOrderElementsOf(LINES.lines().toList());
        assertThat(lines(consume + " --exit-at-end")).isEmpty();
    }

    @Test
    void groupExitsAtTheEndThatOtherMembersHaveReached() {
        run("", "topics create shared --partitions 1");
        run("a\nb\n", "produce shared");
        try (Consumer<byte[], byte[]> other = Consumer.builder(
                        node.bootstrap(), Deserializer.bytes(), Deserializer.bytes())
                .group("shared")
                .offsetReset(OffsetReset.earliest())
                .build()) {
            other.subscribe(List.of("shared"));
            assertThat(other.poll(Duration.ofMinutes(1))).hasSize(2);
            other.commit();

            assertThat(lines("consume shared --group shared --from-beginning --exit-at-end"))
                    .isEmpty();
        }
    }

    @Test
    void recordsAreDecodedOnRequestAndTheirDumpStillLoads(@TempDir Path directory) throws Exception {
        run("", "topics create encoded --partitions 1");
        load(
                "encoded",
                "{'key':'plain','valueBase64':'AAAAAAEGdGVhBg=='}",
                "{'value':'\\u0000\\u0000\\u0000\\u0000\\u0009raw'}",
                "{'value':'\\u0000\\u0000\\u0000\\u0000\\u0009again'}");
        try (MockRegistry registry = new MockRegistry()) {
            registry.register(1, "AVRO", MockRegistry.ORDER);
            Path file = Files.writeString(
                    directory.resolve("client.properties"),
                    "schema.registry.url=" + registry.url()
                            + "\nbasic.auth.credentials.source=USER_INFO\nbasic.auth.user.info="
                            + MockRegistry.USER_INFO);
            String consume = "consume encoded --from-beginning --exit-at-end --command-config " + file;

            assertThat(run("", consume).out()).startsWith("\0");
            assertThat(registry.requests()).isEmpty();
            assertThat(run("", consume + " --decode --key-separator :"))
                    .isEqualTo(new Run(
                            0,
                            "plain:{\"item\":\"tea\",\"count\":3}\n:\0\0\0\0\traw\n:\0\0\0\0\tagain\n",
                            "braid: cannot decode the value at offset 1 of encoded-0 with schema 9, so its raw bytes are"
                                    + " printed: the schema registry does not have schema 9\n"));
            String dump = run("", consume + " --json --schema-registry " + registry.url())
                    .out();
            assertThat(dump.replace('"', '\''))
                    .contains(
                            "'decodedValue':{'schemaId':1,'format':'avro','content':{'item':'tea','count':3}}",
                            "'decodedValue':{'schemaId':9,'error':");
            run(dump, "produce reloaded --from-json");
            assertThat(stored("reloaded", 1, 3)).isEqualTo(stored("encoded", 1, 3));
        }
    }

    @Test
    void readCommittedHidesAbortedRecords() {
        run("", "topics create ledger --partitions 1");
        try (KafkaProducer<byte[], byte[]> producer = node.producer("transactional.id", "ledger")) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(new ProducerRecord<>("ledger", new byte[] {'a'}));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            unused = producer.send(new ProducerRecord<>("ledger", new byte[] {'b'}));
            producer.commitTransaction();
        }

        assertThat(lines("consume ledger --from-beginning --exit-at-end")).containsExactly("b");
        assertThat(lines("consume ledger --from-beginning --max 1 --isolation read-committed"))
                .containsExactly("b");
        assertThat(lines("consume --prefix ledger --from-beginning --exit-at-end --json"))
                .singleElement()
                .asString()
                .contains("\"value\":\"b\"");
        assertThat(lines("consume ledger --from-beginning --exit-at-end --json --isolation read_uncommitted"))
                .hasSize(2);
        assertThat(lines("consume ledger --from-beginning --exit-at-end --isolation read_committed --group ledger"))
                .containsExactly("b");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "consume                                    | pass either topic names or --prefix",
                "consume t --format %q                      | --format does not support %q",
                "consume t --format %v --json               | --format cannot be combined",
                "consume t --from-time yesterday            | yesterday is not a time",
                "consume t --from-time 1h --until-time 2h   | --from-time must be before",
                "consume t --group g --offset 5             | braid groups reset",
                "consume t --where total>1                  | a record has no field total",
                "consume t --where key --group g            | --where cannot be combined",
                "consume t --where key --share-group g      | --where cannot be combined",
                "consume t --decode --no-decode             | --no-decode cannot be combined",
                "produce t --value-schema orders            | --value-schema must be latest",
                "consume t --schema-registry file:/schemas  | must be a list of http or https URLs",
                "consume t --isolation strict               | --isolation must be",
                "produce                                    | Missing required parameter",
                "produce t -k a -K :                        | both set the key",
                "produce t -H a:b=c                         | --header must be NAME=VALUE",
                "produce t --repartition                    | require --from-json",
                "produce --from-json --replace-prefix a     | must be OLD=NEW",
            })
    void invalidOptionsAreUsageErrors(String command, String message) {
        Run run = run("", command);

        assertThat(run.code()).isEqualTo(ExitCode.USAGE);
        assertThat(run.err()).contains(message);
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
