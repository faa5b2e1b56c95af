package io.braid.broker.node.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.luben.zstd.Zstd;
import io.braid.broker.node.Limit;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestHttpClient.Reply;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TieredTopics;
import io.braid.broker.node.Waits;
import io.braid.protocol.keys.KeyApis;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares listings and reads by header on each of three nodes with a full scan by Kafka's consumer. */
@Timeout(180)
@SuppressWarnings("FutureReturnValueIgnored") // the scans show which records were written
class ListingsAndHeadersTest {
    private static final String HEADERS = "key.index.headers";
    private static final String LONG_VALUE = "x".repeat(600);
    private static final List<String> CUSTOMERS = List.of("c0", "c1", "c2", LONG_VALUE + 1, LONG_VALUE + 2, "nobody");

    private static TestCluster<TestNode> cluster;
    private static List<TestHttpClient> nodes;

    private final Random random = new Random(1);

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.inThisJvm(
                directory,
                3,
                "shards.per.pool",
                "3",
                "log.rewrite.interval.ms",
                "50",
                "transaction.state.log.num.partitions",
                "1");
        nodes = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> new TestHttpClient(cluster.node(id).adminAddress()))
                .toList();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1, none", "5, murmur2", "40, none"})
    void resultsEqualAScanAfterAbortsDeletionsAndAMove(int partitions, String partitioner) throws Exception {
        String topic = "orders-" + partitions;
        cluster.createTopic(
                topic, partitions, Map.of("key.index", "true", HEADERS, "customer", "key.partitioner", partitioner));
        try (var plain = cluster.node(1).producer("compression.type", "lz4");
                var transactional = cluster.node(1).producer("transactional.id", topic)) {
            transactional.initTransactions();
            write(plain, topic, 0, partitioner.equals("none") ? partitions : 0);
            transactional.beginTransaction();
            write(transactional, topic, 1, partitioner.equals("none") ? partitions : 0);
            transactional.abortTransaction();
            write(plain, topic, 2, partitioner.equals("none") ? partitions : 0);
        }
        compareWithScan(topic);

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        new TestMoves(cluster.node(1)).move(topic, 0);
        compareWithScan(topic);
    }

    /** Writes tombstones, large values, records without a key, and repeated headers. All timestamps differ. */
    private void write(KafkaProducer<byte[], byte[]> producer, String topic, int round, int anyPartitionBelow) {
        for (int i = 0; i < 150; i++) {
            String key = random.nextInt(10) == 0
                    ? null
                    : (random.nextBoolean() ? "a/" : "b/") + padded(random.nextInt(40 + 20 * round));
            String value = random.nextInt(6) == 0 ? null : "v" + i + "-".repeat(random.nextInt(20) == 0 ? 40_000 : 0);
            Integer partition =
                    anyPartitionBelow == 0 ? null : (Integer) (i < 3 ? 0 : random.nextInt(anyPartitionBelow));
            var record = new ProducerRecord<>(
                    topic, partition, TieredTopics.FIRST_MS + 1000L * round + i, bytes(key), bytes(value));
            for (int many = i == 70 ? 100 : 0; many > 0; many--) {
                record.headers().add("customer", bytes("other" + many));
            }
            for (int left = random.nextInt(3); left > 0; left--) {
                record.headers()
                        .add(random.nextInt(4) == 0 ? "type" : "customer", bytes(CUSTOMERS.get(random.nextInt(5))));
            }
            producer.send(record);
        }
        producer.flush();
    }

    /** Gives every seventh key a size above that of a term. */
    private static String padded(int number) {
        return number + (number % 7 == 3 ? "-".repeat(400 * number) : "");
    }

    private void compareWithScan(String topic) {
        List<ConsumerRecord<byte[], byte[]>> all = scan(topic);
        TreeMap<String, ConsumerRecord<byte[], byte[]>> latest = new TreeMap<>();
        all.stream().filter(record -> record.key() != null).forEach(record -> latest.put(text(record.key()), record));
        latest.values().removeIf(record -> record.value() == null);
        for (TestHttpClient node : nodes) {
            String prefix = List.of("", "a/", "b/1").get(nodes.indexOf(node));
            List<String> expected = latest.keySet().stream()
                    .filter(key -> key.startsWith(prefix))
                    .toList();
            String keys = "/v1/topics/" + topic + "/keys?prefix=" + prefix + "&limit=" + (1 + random.nextInt(30));
            assertThat(list(node, keys))
                    .map(row -> row.path("key").asText())
                    .isEqualTo(expected)
                    .isNotEmpty();
            assertThat(list(node, keys + "&latest=true"))
                    .map(row -> describe(row.path("latest")))
                    .isEqualTo(expected.stream()
                            .map(latest::get)
                            .map(ListingsAndHeadersTest::describe)
                            .toList());
        }
        for (String customer : CUSTOMERS) {
            List<String> expected = new ArrayList<>(all.stream()
                    .filter(record -> Arrays.stream(record.headers().toArray())
                            .anyMatch(header -> header.key().equals("customer")
                                    && text(header.value()).equals(customer)))
                    .map(ListingsAndHeadersTest::describe)
                    .toList());
            String path =
                    "/v1/topics/" + topic + "/headers/customer/" + customer + "?limit=" + (5 + random.nextInt(30));
            assertThat(read(nodes.get(random.nextInt(3)), path)).isEqualTo(expected);
            Collections.reverse(expected);
            assertThat(read(nodes.get(random.nextInt(3)), path + "&direction=backward"))
                    .isEqualTo(expected);
        }
    }

    @Test
    void addedHeaderIsCompleteOrRejectedWhileKeysAndOtherHeadersStayReadable() throws Exception {
        cluster.createTopic("grown", 1, Map.of("key.index", "true", HEADERS, "customer"));
        String topic = "/v1/topics/grown";
        try (var producer = cluster.node(1).producer()) {
            for (int i = 0; i < 3000; i++) {
                var record = new ProducerRecord<>("grown", bytes("k" + i), bytes("v".repeat(1900)));
                record.headers().add("customer", bytes("c" + i % 1000)).add("type", bytes("t" + i % 500));
                producer.send(record);
            }
        }
        TestHttpClient http = nodes.get(0);
        assertThat(read(http, topic + "/headers/customer/c7?")).hasSize(3);
        assertThat(http.get(topic + "/headers/type/t7").text()).contains("does not index the header", "type", HEADERS);

        for (int round = 0; round < 2; round++) {
            setHeaders("grown", "customer,type");
            Reply first = Waits.await("the header is indexed")
                    .until(
                            () -> {
                                assertThat(http.get(topic + "/keys/k7").json().path("records"))
                                        .hasSize(1);
                                assertThat(http.get(topic + "/headers/customer/c7")
                                                .json()
                                                .path("records"))
                                        .hasSize(3);
                                return http.get(topic + "/headers/type/t7");
                            },
                            reply -> reply.status() == 200);
            assertThat(first.json().path("records")).hasSize(6 + round);

            setHeaders("grown", "customer");
            Waits.await("the header is removed")
                    .until(() -> http.get(topic + "/headers/type/t7").status() == 400);
            assertThat(http.post(topic + "/keys/late", "{'value': 1, 'headers': [{'name': 'type', 'value': 't7'}]}")
                            .status())
                    .isEqualTo(200);
            assertThat(http.get(topic + "/keys/late").json().path("records")).hasSize(round + 1);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, none", "40, gzip"})
    void listsKeysThatOnlyTheLogHas(int partitions, String codec) throws Exception {
        String name = "huge-" + partitions;
        cluster.createTopic(name, partitions, Map.of("key.index", "true", "key.partitioner", "murmur2"));
        List<String> keys = IntStream.range(10, 40)
                .mapToObj(i -> i + "k".repeat(i % 3 == 0 ? 0 : 40_000))
                .toList();
        try (var producer = cluster.node(1).producer("compression.type", codec)) {
            keys.forEach(key -> producer.send(new ProducerRecord<>(name, bytes(key), bytes("v"))));
            producer.send(new ProducerRecord<>(name, bytes(keys.get(0)), null)).get();
        }

        for (TestHttpClient http : nodes) {
            List<String> listed = new ArrayList<>();
            for (String after = ""; after != null; ) {
                JsonNode page = get(http, "/v1/topics/" + name + "/keys?limit=20&after=" + after);
                assertThat(page.has("partial")).isFalse();
                listed.addAll(page.findValuesAsText("key"));
                after = page.path("next").textValue();
            }
            assertThat(listed.equals(keys.subList(1, keys.size()))).isTrue();
        }
    }

    @Test
    void erasureRemovesKeysAndHeaderValuesFromResultsAndFiles() throws Exception {
        cluster.createTopic(
                "people", 3, Map.of("key.index", "true", HEADERS, "email,type", "key.partitioner", "murmur2"));
        String longKey = "SECRET-LONG" + "L".repeat(600);
        String hugeKey = "SECRET-HUGE" + "H".repeat(40_000);
        try (var producer = cluster.node(1).producer()) {
            for (String key : List.of("SECRET-KEY", "bob", longKey, hugeKey)) {
                for (int valueBytes : new int[] {1, 40_000}) {
                    var record = new ProducerRecord<>("people", bytes(key), new byte[valueBytes]);
                    record.headers()
                            .add("email", bytes(key.equals("bob") ? "KEPT-MAIL" : "SECRET-MAIL"))
                            .add("type", bytes("t"));
                    producer.send(record);
                }
            }
        }
        TestHttpClient http = nodes.get(1);
        String topic = "/v1/topics/people";
        assertThat(get(http, topic + "/keys").has("partial")).isFalse();
        assertThat(get(http, topic + "/keys").findValuesAsText("key"))
                .containsExactly(hugeKey, "SECRET-KEY", longKey, "bob");
        assertThat(get(http, topic + "/keys?prefix=SECRET-L").toString())
                .isEqualTo("{\"keys\":[{\"key\":\"" + longKey + "\"}]}");
        JsonNode before = get(http, topic + "/headers/email/SECRET-MAIL");
        assertThat(before.path("records")).hasSize(6);

        Reply erasure = http.post(
                "/v1/erasures",
                "{'topic': 'people', 'keys': ['SECRET-KEY', '" + longKey + "', '" + hugeKey + "'], 'deadline': '1s'}");
        assertThat(erasure.status()).as(erasure.text()).isBetween(200, 202);
        Waits.await("the keys are hidden")
                .until(() -> list(http, topic + "/keys?").size() == 1
                        && read(http, topic + "/headers/type/t?").size() == 2);
        assertThat(get(
                                http,
                                topic + "/headers/email/SECRET-MAIL?from="
                                        + before.path("cursor").asText())
                        .has("erased"))
                .isTrue();

        Waits.await("the erasure is complete")
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(
                        () -> assertThat(http.get(erasure.header("Location")).text())
                                .containsPattern("^.{0,80}\"state\":\"complete\""));
        Waits.await("the other value is in a run")
                .pollInterval(Duration.ofMillis(300))
                .ignoreException(NoSuchFileException.class)
                .until(() -> {
                    String files = indexFiles();
                    assertThat(files.contains("SECRET"))
                            .as("an index has erased data")
                            .isFalse();
                    return files.contains("KEPT-MAIL");
                });
        assertThat(get(http, topic + "/keys").toString()).isEqualTo("{\"keys\":[{\"key\":\"bob\"}]}");
        assertThat(read(http, topic + "/headers/email/SECRET-MAIL?")).isEmpty();
        assertThat(read(http, topic + "/headers/type/t?")).hasSize(2).allMatch(record -> record.contains("bob"));
    }

    @Test
    void keysThatShareTheirStartAreListedOnceInPagesOfAnySize() throws Exception {
        cluster.createTopic("alike", 5, Map.of("key.index", "true", "key.partitioner", "murmur2"));
        List<String> keys = IntStream.range(0, 30)
                .mapToObj(i -> LONG_VALUE + "-".repeat(1000 * i))
                .toList();
        try (var producer = cluster.node(1).producer()) {
            keys.forEach(key -> producer.send(new ProducerRecord<>("alike", bytes(key), bytes("v"))));
            producer.send(new ProducerRecord<>("alike", bytes(keys.get(0)), null));
        }
        List<JsonNode> all = list(nodes.get(0), "/v1/topics/alike/keys?prefix=xx");

        assertThat(all).map(row -> row.path("key").asText()).containsExactlyInAnyOrderElementsOf(keys.subList(1, 30));
        assertThat(list(nodes.get(1), "/v1/topics/alike/keys?limit=4")).isEqualTo(all);
    }

    /** Returns the bytes of all runs, followed by the data of their zstd frames. */
    private static String indexFiles() throws IOException {
        StringBuilder text = new StringBuilder();
        String magic = new String(HexFormat.of().parseHex("28b52ffd"), StandardCharsets.ISO_8859_1);
        for (File file : IntStream.rangeClosed(1, 3)
                .boxed()
                .flatMap(id -> TieredTopics.files(cluster.data(id).toFile()))
                .toList()) {
            byte[] bytes = file.getName().startsWith("keys-") ? Files.readAllBytes(file.toPath()) : new byte[0];
            String stored = new String(bytes, StandardCharsets.ISO_8859_1);
            text.append(stored);
            for (int at = stored.indexOf(magic); at >= 0; at = stored.indexOf(magic, at + 1)) {
                byte[] frame = Arrays.copyOfRange(bytes, at, at + (int) Zstd.findFrameCompressedSize(bytes, at));
                text.append(new String(Zstd.decompress(frame), StandardCharsets.ISO_8859_1));
            }
        }
        return text.toString();
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Keys in a page of a listing",
            value = KeyApis.MAX_LISTED_KEYS,
            error = "400 or `INVALID_REQUEST`; request several pages")
    void badInputNamesItsCause() throws Exception {
        cluster.createTopic("checked", 1, Map.of("key.index", "true", HEADERS, "a,b"));
        TestHttpClient http = nodes.get(0);
        String topic = "/v1/topics/checked";
        assertThat(get(http, topic + "/keys").toString()).isEqualTo("{\"keys\":[]}");
        for (String key : List.of("x", "y")) {
            http.post(topic + "/keys/" + key, "{'value': 1}");
        }
        String next = get(http, topic + "/keys?limit=1").path("next").asText();
        String cursor = get(http, topic + "/headers/a/1").path("cursor").asText();
        Map.of(
                        "/keys?limit=1001",
                        "limit=1001",
                        "/keys?after=x",
                        "after=x is not a position",
                        "/keys?prefix=" + "p".repeat(513),
                        "513 bytes",
                        "/headers/a/1?from=0:1",
                        "invalid from=0:1",
                        "/keys?latest=maybe",
                        "latest=maybe",
                        "/headers/b/1?from=" + cursor,
                        "invalid cursor",
                        "/keys/1?from=" + cursor,
                        "invalid cursor",
                        "/headers/A/1",
                        "does not index the header")
                .forEach((path, message) -> assertThat(Waits.await("the node responds")
                                .until(() -> http.get(topic + path), reply -> reply.status() == 400)
                                .text())
                        .contains(message));

        assertThatThrownBy(() -> setHeaders("checked", "a,b,c,d,e,f,g,h,i"))
                .hasMessageContaining("up to 8 header names");
        assertThatThrownBy(() -> cluster.createTopic("bare", 1, Map.of(HEADERS, "a")))
                .hasMessageContaining("key.index=true");
        cluster.createTopic("other", 1, Map.of("key.index", "true"));
        Waits.await("the position is foreign")
                .until(() ->
                        http.get("/v1/topics/other/keys?after=" + next).error().equals("TOPIC_RECREATED"));
    }

    private static void setHeaders(String topic, String names) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(HEADERS, names), AlterConfigOp.OpType.SET);
        cluster.admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                .all()
                .get();
    }

    /** Returns the first successful response that no open transaction limits. */
    private static JsonNode get(TestHttpClient node, String path) {
        return Waits.await("a response to " + path)
                .until(
                        () -> node.get(path),
                        reply -> reply.status() == 200 && !reply.json().has("openTransaction"))
                .json();
    }

    private static List<JsonNode> list(TestHttpClient node, String path) {
        List<JsonNode> rows = new ArrayList<>();
        for (String after = ""; after != null; ) {
            JsonNode page = get(node, path + "&after=" + after);
            page.path("keys").forEach(rows::add);
            after = page.path("next").textValue();
        }
        return rows;
    }

    private static List<String> read(TestHttpClient node, String path) {
        List<String> records = new ArrayList<>();
        for (String from = ""; from != null; ) {
            JsonNode page = get(node, path + from);
            assertThat(page.has("version")).isFalse();
            page.path("records").forEach(record -> records.add(describe(record)));
            from = page.path("end").asBoolean()
                    ? null
                    : "&from=" + page.path("cursor").asText();
        }
        return records;
    }

    /** Returns the committed records in the order of their timestamps. */
    private static List<ConsumerRecord<byte[], byte[]>> scan(String topic) {
        List<ConsumerRecord<byte[], byte[]>> found = new ArrayList<>();
        try (var consumer = cluster.node(1).consumer("isolation.level", "read_committed", "fetch.max.wait.ms", "10");
                var uncommitted = cluster.node(1).consumer()) {
            List<TopicPartition> partitions = consumer.partitionsFor(topic).stream()
                    .map(one -> new TopicPartition(topic, one.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                consumer.poll(Duration.ofMillis(50)).forEach(found::add);
            }
        }
        found.sort(Comparator.comparingLong(ConsumerRecord::timestamp));
        return found;
    }

    private static String describe(ConsumerRecord<byte[], byte[]> record) {
        return record.partition() + "@" + record.offset() + " " + text(record.key()) + "="
                + Objects.hashCode(text(record.value()));
    }

    private static String describe(JsonNode record) {
        return record.path("partition") + "@" + record.path("offset") + " "
                + record.path("key").textValue() + "="
                + Objects.hashCode(record.path("value").textValue());
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
