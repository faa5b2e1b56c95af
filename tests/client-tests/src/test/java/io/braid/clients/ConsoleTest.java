package io.braid.clients;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.schema.MockRegistry;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** Checks each page of the console, and its main task. */
class ConsoleTest extends ConsoleFixture {
    private static final String MARKUP = "<img src=x onerror=\"window.marked=1\"><b>bold</b>";
    private static final String LONG_NAME = "long." + "n".repeat(244);

    private Path data;
    private MockRegistry registry;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        data = folder;
        registry = new MockRegistry();
        server = startServer("127.0.0.1:0");
        browser.setTimeZone("Asia/Kolkata"); // differs from the node's
        write("shop.orders", "customer-1", "{\"total\": 9007199254740993123}");
        write("shop.payments", "customer-1", "paid");
        write(LONG_NAME, "k", "مرحبا 🌻");
        createGroup("billing", "shop.orders");
        send("POST", "topics", "{'name': 'all-shop', 'viewOf': 'shop.'}");
        send("PATCH", "rules/shop.*", "{'settings': {'retention.ms': 604800000, 'retention.bytes': 1073741824}}");
        send(
                "PATCH",
                "quotas",
                "{'entity': {'topic-prefix': 'shop.'}, 'limits': {'topics': 2, 'stored_bytes': 1073741824}}");
        send("PUT", "users/admin", "{'password': 'secret'}");
        openTransaction("checkout-1", "carts");
        createQueue("mailers", "jobs");
        for (String fields : List.of("int32 id = 1;\\nstring old = 2;\\n", "int32 id = 1;\\nbool paid = 3;\\n")) {
            send(
                    "POST",
                    "../subjects/shop.orders-value/versions",
                    "{'schemaType': 'PROTOBUF', 'schema': 'syntax = \\'proto3\\'; message Order {" + fields + "}'}");
        }
    }

    private BraidServer startServer(String adminAddress) throws Exception {
        return BraidServer.start(
                data,
                "admin.listener",
                adminAddress,
                "schema.registry.url",
                registry.url(),
                "schema.registry.basic.auth.user.info",
                MockRegistry.USER_INFO,
                "schema.registry.timeout.ms",
                "20000",
                "balancer.settle.ms",
                "1000");
    }

    @AfterAll
    void stop() {
        if (registry != null) {
            registry.close();
        }
    }

    /** Creates a queue with one dead letter and one stuck key, which is markup. */
    private void createQueue(String group, String topic) throws Exception {
        send(
                "POST",
                "topics",
                "{'name': 'dlq." + topic + "', 'settings': {'errors.deadletterqueue.group.enable': true}}");
        write(topic, MARKUP, "rejected", "released", "waiting");
        String queue = "queues/" + group;
        send(
                "PATCH",
                queue + "/settings",
                "{'settings': {'share.auto.offset.reset': 'earliest', 'share.ordering': 'key', 'share.retry.backoff.ms': 600000, 'errors.deadletterqueue.topic.name': 'dlq."
                        + topic + "'}}");
        for (String outcome : List.of("reject", "release")) {
            String received = send("POST", queue + "/receive", "{'topic': '" + topic + "', 'waitMs': 30000}");
            send(
                    "POST",
                    queue + "/" + outcome,
                    received.replaceAll("(?s).*\"receipt\":(\"[^\"]+\").*", "{'receipts': [$1]}"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    topics                        | View of shop.*
                    topics?prefix=shop.           | payments
                    topics?contains=ORDER         | The search is complete
                    topics/shop.orders            | customer-1
                    topics/shop.orders/partitions | End offset
                    topics/shop.orders/consumers  | billing
                    topics/shop.orders/settings?find=retention. | 1 GiB
                    topics/shop.orders/acls       | ACLs are disabled
                    topics/all-shop               | shop.payments
                    topics?create=1               | From the command line
                    topics?internal=1             | __consumer_offsets Internal
                    groups                        | billing Empty
                    groups/billing                | shop.orders:0
                    queues                        | mailers
                    queues/mailers                | jobs:0 at 1
                    queues/mailers/settings       | dlq.jobs
                    mqtt                          | MQTT is disabled on this node
                    schemas                       | shop.orders-value Protobuf 2
                    schemas/shop.orders-value     | Compatibility BACKWARD
                    schemas/shop.orders-value?compare=1 | - string old = 2; + bool paid = 3;
                    topics/shop.orders?write=1    | Message type of the value
                    transactions                  | checkout-1
                    transactions/checkout-1       | carts
                    rules                         | 7 days
                    mirrors                       | There are no links yet
                    balancer                      | has not chosen any moves
                    storage                       | There is no object store
                    access                        | ACLs are disabled
                    access/users                  | Change password
                    access/quotas                 | 2 of 2
                    shards                        | Leader
                    configuration?find=log.dirs   | The directories that store
                    ''                            | Records in per second
                    """)
    void everyPageFitsDesktopAndPhoneScreens(String address, String content) throws Exception {
        browser.warnings(); // discards the warnings of other tests
        browser.go(address);
        for (int width : new int[] {1280, 360}) {
            browser.resize(width);
            browser.awaitText(content);
            browser.awaitFitting(width);
            browser.screenshot(address + " " + width);
        }
        assertThat(browser.unnamedControls()).isEmpty();
        assertThat(browser.warnings()).isEmpty();
    }

    @Test
    void headerHasOneLineAndLeadsToEveryPage() {
        browser.go("");
        browser.resize(900);
        browser.await(
                "a header of one line",
                "return innerWidth === 900 && document.querySelector('.head').offsetHeight < 60");
        Map.of(
                        "Data", List.of("Topics", "Schemas", "Rules", "Erasures"),
                        "Clients", List.of("Groups", "Queues", "MQTT", "Transactions"),
                        "Cluster", List.of("Shards", "Balancer", "Storage", "Mirrors", "Configuration"))
                .forEach((area, pages) -> {
                    browser.click(area);
                    for (String page : pages) {
                        browser.click(page);
                        browser.awaitAddress(page.toLowerCase(Locale.ROOT));
                        browser.awaitTexts(":is(.head, .pages) [aria-current]", area, page);
                    }
                });
    }

    @Test
    void queueShowsItsStuckKeyAndRedrivesItsDeadLetter() throws Exception {
        createQueue("redriven", "tasks");
        browser.go("groups");
        browser.click("redriven");
        browser.awaitText(MARKUP);
        browser.awaitTexts("main :is(img, b)");

        browser.click("Redrive dead letters");
        browser.awaitText("Topics: tasks");
        browser.click("Redrive");

        browser.awaitText("Redrove 1 record.");
    }

    @Test
    void mqttPageShowsConnectedAndOfflineSessions(@TempDir Path other) throws Exception {
        try (BraidServer node = BraidServer.start(other, "mqtt.listener", "127.0.0.1:0");
                var device = new MqttClient("tcp://" + node.mqttAddress(), MARKUP, new MemoryPersistence())) {
            MqttConnectOptions options = new MqttConnectOptions();
            options.setCleanSession(false);
            device.connect(options);
            device.subscribe("devices/d1/commands/#", 1);
            browser.connect(node.adminAddress());
            browser.go("mqtt");

            awaitRows(MARKUP);
            browser.awaitText("On broker 1");
            browser.awaitText("devices/d1/commands/#");
            browser.awaitTexts(".figure .value", "1", "1");
            for (int width : new int[] {360, 1280}) {
                browser.resize(width);
                browser.awaitFitting(width);
                browser.screenshot("mqtt sessions " + width);
            }
            assertThat(browser.unnamedControls()).isEmpty();
            device.disconnect();
            browser.awaitText("Offline");
            browser.type("OWNER/CLIENT_ID starts with", "nobody");
            browser.awaitText("No matching sessions");
        } finally {
            browser.load("about:blank"); // ends the page's requests to that node
        }
    }

    @Test
    void figuresBeyondTheReadBudgetAreLowerBounds() throws Exception {
        createQueue("flooded", "flood");
        browser.go("queues/flooded");
        String waiting = "[aria-label='Stuck keys'] td:nth-child(4)";
        browser.awaitTexts(waiting, "1");
        send("POST", "topics", "{'name': 'heavy', 'partitions': 50}");
        String large = "x".repeat(900_000);
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < 70; i++) {
                producer.send(new ProducerRecord<>("flood", "other", large)).get();
                producer.send(new ProducerRecord<>("heavy", i % 50, "key", large))
                        .get();
            }
        }
        createGroup("slow", "heavy");

        browser.go("groups/slow");
        browser.awaitText("Time lag at least");
        browser.go("queues/flooded");
        browser.awaitTexts(waiting, "at least 1");
    }

    @Test
    void storagePageUploadsPendingRecords(@TempDir Path folder, @TempDir Path store) throws Exception {
        try (BraidServer tiered = BraidServer.start(
                        folder,
                        "admin.listener",
                        "127.0.0.1:0",
                        "remote.storage.url",
                        "file://" + store,
                        "shards.per.pool",
                        "1");
                var producer = new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", tiered.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.send(new ProducerRecord<>("events", "value")).get();
            String objects = ".figure:nth-child(3) .value";
            browser.connect(tiered.adminAddress());
            browser.go("storage");
            browser.awaitTexts(objects, "0");
            browser.awaitText("will be erased by");

            browser.click("Upload now");

            browser.awaitTexts(objects, "1");
            for (int width : new int[] {1280, 360}) {
                browser.resize(width);
                browser.awaitFitting(width);
                browser.screenshot("storage in use " + width);
            }
            assertThat(browser.unnamedControls()).isEmpty();
            browser.load("about:blank"); // stops the page's requests before the node stops
        }
    }

    @Test
    void userContentIsRenderedAsText() throws Exception {
        write("marked", MARKUP, MARKUP, "{\"html\": \"" + MARKUP.replace("\"", "\\\"") + "\"}");
        createGroup(MARKUP, "marked");
        browser.go("topics/marked");
        browser.awaitTexts("td.key", MARKUP, MARKUP);
        browser.click("0:1");
        browser.awaitText("{ \"html\": \"<img");
        browser.awaitTexts("main :is(img, b)");
        browser.go("groups");
        browser.click(MARKUP);
        browser.awaitText("marked:0");
        browser.awaitTexts("h1", MARKUP);
        browser.awaitTexts("main :is(img, b)");
        assertThat(browser.run("return window.marked === undefined")).isEqualTo(true);
    }

    @Test
    void recordsWithASchemaAreDecodedOrExplained() throws Exception {
        registry.register(1, "AVRO", MockRegistry.ORDER);
        try (var producer = new KafkaProducer<>(client(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int schema : new int[] {1, 9}) {
                var unused = producer.send(new ProducerRecord<>("encoded", MockRegistry.encode(schema, "063c623e06")));
            }
        }

        browser.go("topics/encoded");

        browser.awaitText("{\"item\":\"<b>\",\"count\":3}");
        browser.awaitText("not decoded: the schema registry does not have schema 9");
        browser.click("0:0");
        browser.awaitText("Value, decoded with Avro schema 1");
        browser.screenshot("decoded record 1280");

        browser.go("topics/encoded?from=earliest&where=value.count%3E2");
        awaitRows("0:0");
        browser.awaitText("offset 1: cannot decode the value: the schema registry does not have schema 9");
    }

    @Test
    void tailResumesAfterANodeRestart() throws Exception {
        write("followed", "k", "value-0", "value-1");
        browser.go("topics/followed");
        browser.awaitText("Streaming");
        write("followed", "k", "value-2");
        browser.awaitText("value-2");

        String address = server.adminAddress();
        server.close();
        try {
            browser.awaitText("This node is not responding");
        } finally {
            server = startServer(address);
        }
        write("followed", "k", "value-3", "value-4");

        browser.awaitTexts("td.value", "value-4", "value-3", "value-2", "value-1", "value-0");
        browser.awaitTexts(".offline");
    }

    @Test
    void consoleWorksUnderAProxyPathPrefix() throws Exception {
        write("proxied", "k", "before");
        try (PrefixProxy proxy = new PrefixProxy(server.adminAddress())) {
            browser.load(proxy.url() + "#/topics/proxied");
            browser.awaitText("Streaming");
            assertThat(browser.run("return location.href")).isEqualTo(proxy.url() + "/#/topics/proxied");
            write("proxied", "k", "streamed");
            browser.awaitText("streamed");

            browser.press("w");
            browser.type("Value", "posted");
            browser.click("Produce");
            browser.awaitText("partition 0, offset 2");
        }
    }

    @Test
    void topicCanBeCreatedWrittenSearchedAndDeleted() {
        browser.go("topics");
        browser.click("Create topic");
        browser.type("Name", "made.here");
        browser.type("Partitions", "3");
        browser.click("Create");
        browser.awaitText("There are no records yet");

        browser.press("w");
        browser.type("Key", "k1");
        browser.type("Value", "first 🌻");
        browser.type("Headers", "source: web");
        browser.type("Partition", "1");
        browser.click("Produce");
        browser.click("partition 1, offset 0");
        browser.awaitText("source web");
        browser.closeDialog();
        browser.awaitText("first 🌻");

        browser.select("Start from", "Earliest");
        browser.type("Value contains", "first", Keys.ENTER);
        browser.awaitText("Found 1 record in");
        browser.type("Value contains", "second", Keys.ENTER);
        browser.awaitText("No matching records after this position");
        browser.back();
        browser.awaitText("Found 1 record in");

        browser.click("Delete topic");
        browser.awaitText("deletes 3 partitions with at most 1 record");
        browser.click("Delete topic");
        browser.awaitAddress("topics");
        browser.type("Topic name contains", "made.here");
        browser.awaitText("No matching topics");
    }

    @Test
    void indexedTopicListsItsKeysAndShowsTheirHistories() throws Exception {
        browser.go("topics?create=1");
        browser.type("Name", "ledger");
        browser.type("Partitions", "3");
        browser.select("Key index", "Index keys, placed by murmur2");
        browser.click("Create");
        browser.click("Keys");
        browser.awaitText("There are no keys yet");

        write(
                "ledger",
                "ann",
                IntStream.range(0, 51).mapToObj(i -> "event " + i).toArray(String[]::new));
        write("ledger", MARKUP, "marked");
        write("ledger", "gone", "opened", null);
        send("POST", "topics/ledger/records", "{'key': {'base64': '/w=='}, 'value': 'of a binary key'}");
        browser.type("Key starts with", "a");
        awaitRows("ann");
        browser.awaitText("event 50");
        browser.click("ann");
        browser.awaitText("event 49");
        browser.click("Next");
        browser.awaitTexts("td.value", "event 50");
        checkLayout("history");
        browser.check("Newest first");
        browser.click("Next");
        browser.awaitTexts("td.value", "event 0");

        browser.click("All keys");
        awaitRows(MARKUP, "ann", "/w==");
        checkLayout("keys");
        browser.click("/w==");
        browser.awaitTexts("td.value", "of a binary key");
        browser.click("All keys");
        browser.type("Exact key", "gone", Keys.ENTER);
        browser.awaitTexts("td.value", "opened", "null (tombstone)");

        send("DELETE", "topics/ledger/records?before=latest", "");
        browser.go("topics/ledger/keys?key=ann");
        browser.awaitText("This history may be incomplete");
    }

    @Test
    void settingsCanBeAddedToAnExistingTopic() {
        write("unindexed", "k", "v");
        browser.go("topics/unindexed/keys");
        browser.click("enable the index");
        browser.click("Save");
        browser.awaitText("Key index");
        browser.click("Add settings");
        browser.type("Settings", "no.such.setting=1");
        browser.click("Save");
        browser.awaitText("no.such.setting");
        browser.type("Settings", "retention.ms=4000 days\nkey.index.headers=customer");
        browser.click("Save");
        browser.awaitText("retention.ms, key.index.headers of unindexed were set");
        browser.click("Keys");
        awaitRows("k");
    }

    @Test
    void recordsCanBeDownloadedAndDeletedAndPartitionsAdded() {
        String large = "x".repeat(20_000);
        write("trimmed", "k", "a", large);
        browser.go("topics/trimmed");
        awaitRows("0:1", "0:0");
        assertThat(
                        browser.run(
                                "return (await (await fetch(document.querySelector('a[download]').href)).json()).records[1].value"))
                .isEqualTo(large);

        browser.click("Delete records");
        browser.select("Delete the records before", "Offset");
        browser.type("Partition", "0");
        browser.type("Offset", "1", Keys.ENTER);
        browser.awaitText("This deletes about 1 record now.");
        browser.click("Delete records");
        awaitRows("0:1");
        browser.awaitAddress("topics/trimmed");

        browser.click("Partitions");
        browser.click("Add partitions");
        browser.type("New number of partitions", "3", Keys.ENTER);
        browser.check("Show empty partitions");
        awaitRows("0", "1", "2");
    }

    @Test
    void groupOffsetsCanBeResetAndTheGroupDeleted() throws Exception {
        write("reset", "k", "a", "b", "c");
        createGroup("resetting", "reset");
        browser.go("groups/resetting");
        browser.awaitText("Lag 3");
        browser.click("Reset offsets");
        browser.select("Reset to", "Latest");
        browser.click("Reset");
        browser.awaitText("This skips about 3 records.");
        browser.click("Reset offsets");
        browser.awaitText("Lag 0");
        browser.awaitAddress("groups/resetting");
        try (var admin = Admin.create(client())) {
            assertThat(admin.listConsumerGroupOffsets("resetting")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(3L);
        }

        browser.click("Reset offsets");
        browser.select("Reset to", "Timestamp");
        browser.type("Timestamp", "2 weeks ago", Keys.ENTER);
        browser.awaitText("This replays about 3 records.");
        browser.back();
        browser.awaitTexts("dialog");
        assertThat(send("GET", "groups/resetting", "")).contains("\"committed\":3");

        browser.click("Delete group");
        browser.click("Delete group");
        browser.type("Group ID contains", "resetting");
        browser.awaitText("No matching consumer groups");
    }

    @Test
    void overviewCountsOnlyTheTopicsThatUsersCreated() throws Exception {
        browser.go("");

        try (var admin = Admin.create(client())) {
            browser.awaitText(" " + admin.listTopics().names().get().size() + " Topics ");
        }
    }

    @Test
    void groupsCanBeSearchedAndSortedByLag() throws Exception {
        write("sorted", "k", "a", "b");
        createGroup("sort-a", "shop.payments");
        createGroup("sort-b", "sorted");
        browser.go("groups");
        browser.type("Group ID contains", "ORT-");
        awaitRows("sort-a", "sort-b");
        browser.awaitText("The search is complete");

        browser.click("Lag");

        awaitRows("sort-b", "sort-a");
        browser.awaitAddress("groups?contains=ORT-&sort=-Lag");
    }

    @Test
    void filterSaysThatItSkippedOlderRecords() throws Exception {
        write(
                "haystack",
                "k",
                IntStream.range(0, 1100)
                        .mapToObj(i -> i % 500 == 0 ? "needle" : "hay")
                        .toArray(String[]::new));
        browser.go("topics/haystack?value=needle");
        browser.awaitText("Older records were not searched. The search covers the latest 1,000 of each partition");
        awaitRows("0:1000", "0:500");
        browser.screenshot("filter 1280");

        browser.click("Search from the earliest record");

        browser.awaitText("Found 3 records in 1,100 searched");
        browser.awaitText("The search is complete");
    }

    @Test
    void keyFilterOfAnIndexedTopicFindsOldRecordsAndShowsTheKeyAsText() throws Exception {
        String key = "<img src=x>/..";
        send("POST", "topics", "{'name': 'entities', 'settings': {'key.index': 'true'}}");
        write("entities", key, "created");
        write("entities", "other", IntStream.range(0, 1100).mapToObj(i -> "hay").toArray(String[]::new));

        browser.go("topics/entities?key=" + URLEncoder.encode(key, UTF_8));

        browser.awaitText("Ready");
        browser.awaitText("Searched all records, and searching new ones");
        browser.awaitText(key);
        write("entities", key, "paid");
        awaitRows("0:1101", "0:0");
    }

    @Test
    void searchAndLiveViewCoverEveryPartitionOfAWideTopic() throws Exception {
        send("POST", "topics", "{'name': 'fleet', 'partitions': 1000}");
        List<String> records = IntStream.range(0, 300)
                .mapToObj(i -> "{'partition': " + i + ", 'key': 'k" + i + "', 'value': 1}")
                .toList();
        send("POST", "topics/fleet/records", "{'records': " + records + "}");

        browser.go("topics/fleet?from=earliest&key=k299");
        browser.awaitText("Found 1 record in 300 searched");
        browser.awaitText("The search is complete");

        browser.click("Show live records");
        browser.awaitText("Streaming");
        send("POST", "topics/fleet/records", "{'partition': 999, 'key': 'k299', 'value': 2}");
        awaitRows("999:0", "299:0");
    }

    @Test
    void openTransactionCanBeAborted() throws Exception {
        openTransaction("stuck/1", "blocked");
        browser.go("transactions?open=1");
        browser.click("stuck/1");
        browser.awaitText("blocked 0");
        browser.click("Abort");

        browser.click("Abort transaction");

        browser.awaitText("The transaction blocks no partitions");
    }

    @Test
    void ruleAcceptsUnitsAndCanBeEditedAndDeleted() {
        browser.go("rules?contains=sensors");
        browser.click("Create rule");
        browser.type("Topic name prefix", "sensors.");
        browser.type("Settings", "retention.ms=36h\nretention.bytes=5 MiB");
        browser.click("Save");
        browser.awaitTexts("tbody td.name", "retention.bytes 5 MiB retention.ms 36 hours");

        browser.click("Edit");
        browser.type("Settings", "retention.ms=2d");
        browser.click("Save");
        browser.awaitTexts("tbody td.name", "retention.ms 2 days");

        browser.click("Delete");
        browser.click("Delete rule");
        browser.awaitText("No matching rules");
    }

    @Test
    void userAndItsQuotaCanBeCreatedAndDeleted() throws Exception {
        browser.go("access/users?contains=carol");
        browser.click("Create user");
        browser.type("User name", "carol", Keys.TAB, "secret", Keys.TAB, "secret", Keys.ENTER);
        awaitRows("carol");
        browser.click("Delete");
        browser.click("Delete user");
        browser.awaitText("No matching users");

        browser.go("access/quotas?contains=carol");
        browser.click("Set quotas");
        browser.type("User", "carol", Keys.TAB, "*", Keys.TAB, "5 MiB");
        browser.screenshot("quota form 1280");
        browser.click("Save");
        awaitRows("User carol, Client ID (default)");
        browser.awaitText("Produce rate 5 MiB/s");
        browser.click("Delete");
        browser.click("Delete quotas");
        browser.awaitText("No matching quotas");
    }

    @Test
    void aclsCanBeCreatedAndDeletedOnceTheyAreEnabled(@TempDir Path folder) throws Exception {
        Path users = Files.writeString(folder.resolve("users"), "admin=SCRAM-SHA-256=[password=secret]\n");
        try (BraidServer secured = BraidServer.start(
                folder.resolve("node"),
                "sasl.initial.users.file",
                users.toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin")) {
            browser.connect(secured.adminAddress());
            browser.authenticate("admin", "secret");
            browser.go("rules");
            browser.run("""
                    const send = fetch;
                    const released = new Promise((resolve) => { window.release = resolve; });
                    window.fetch = (...request) => released.then(() => send(...request));
                    """);
            browser.click("Access");
            browser.click("Create ACLs");
            browser.type("Principal", "alice");
            browser.run("release()");
            browser.awaitText("There are no ACLs yet");
            assertThat(browser.run("return findField('Principal').value"))
                    .as("input from before the list loaded")
                    .isEqualTo("alice");
            browser.type("Resource name", "shop.");
            browser.select("Pattern", "Prefixed");
            browser.check("Read");
            browser.check("Write");
            browser.screenshot("acl form 1280");
            browser.click("Create");
            awaitRows("User:alice", "User:alice");
            everyPageFitsDesktopAndPhoneScreens("access?contains=alice", "Topic shop.*");

            browser.click("Delete");
            browser.awaitText("Allow User:alice: Read on Topic shop.*");
            browser.click("Delete ACL");

            awaitRows("User:alice");
            browser.awaitText("Allow Write");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    sentence("retention.ms=x is not a number") | retention.ms=x is not a number.
                    sentence("flush must be one of a, b")      | flush must be one of a, b.
                    sentence("topic a does not exist")         | Topic a does not exist.
                    withUnit("retention.ms", "-1")             | Unlimited
                    withUnit("flush.ms", "9223372036854775807") | Unlimited
                    withUnit("offsets.retention.minutes", 10080) | 7 days
                    withUnit("group.max.size", 2048)           |
                    diff("a b c d", "a x c d e")               | a,-b,+x,c,d,+e
                    diff("a a", "a")                           | a,-a
                    """)
    void formatsMessagesAndValues(String expression, String expected) {
        browser.go("topics");
        Object result = browser.run("""
                const { sentence } = await import('/core/format.js');
                const { withUnit } = await import('/core/units.js');
                const { diffLines } = await import('/core/diff.js');
                const diff = (...texts) => diffLines(...texts.map((text) => text.replaceAll(' ', '\\n'))).map(({ sign, text }) => sign.trim() + text).join();
                return %s ?? null;
                """.formatted(expression));
        assertThat(result).isEqualTo(expected);
    }

    @Test
    void chartLabelsItsFirstMiddleAndLastSample() {
        browser.go("topics");
        Object labels = browser.run("""
                const { Chart } = await import('/parts/chart.js');
                const root = document.createElement('div');
                const series = [{ name: 'a', values: [1, 2, 3] }];
                preact.render(Chart({ title: 't', series, fromMs: +new Date(2026, 0, 1, 12), stepMs: 10000, format: String }), root);
                return [...root.querySelectorAll('.times span')].map((label) => label.textContent);
                """);
        assertThat(labels).isEqualTo(List.of("12:00:00", "12:00:10", "12:00:20"));
    }

    @Test
    void jsonThatResemblesAnElementIsNotRendered() {
        browser.go("topics");
        Object html = browser.run("""
                const root = document.createElement('div');
                const json = JSON.parse('{"type": "b", "props": {}, "constructor": null, "__v": 1}');
                preact.render(preact.h('p', null, json), root);
                return root.innerHTML;
                """);
        assertThat(html).isEqualTo("<p></p>");
    }

    @Test
    void keyboardShortcutsNavigateAndSearch() throws Exception {
        try (var admin = Admin.create(client())) {
            admin.createTopics(IntStream.range(0, 20)
                            .mapToObj(i -> new NewTopic("many." + i, 1, (short) 1))
                            .toList())
                    .all()
                    .get();
        }
        browser.go("");
        browser.press("?");
        browser.awaitText("Enable keyboard shortcuts");
        browser.closeDialog();
        browser.press("g", "t");
        browser.awaitAddress("topics");
        browser.press("/", "many.1");
        browser.awaitTexts("#results[aria-busy=false] [aria-selected=true] .name", "many.1");
        browser.press(Keys.ARROW_DOWN, Keys.ENTER);
        browser.awaitAddress("topics/many.10");
        browser.awaitTexts("h1:focus", "many.10");
        browser.back();
        browser.awaitText("Create topic");
    }

    @ParameterizedTest
    @CsvSource({
        "14:05, ' 14:05:00'",
        "yesterday 14:05:09, ' 14:05:09'",
        "2026-12-01, Tue Dec 01 2026 00:00:00",
        "1796083200, Tue Dec 01 2026 05:30:00",
        "2026-02-30, '\"2026-02-30\" must'",
        "25:00, '\"25:00\" must'",
        "soon, '\"soon\" must'"
    })
    void parsesCommonTimeFormats(String text, String expected) {
        browser.go("topics/shop.orders");
        browser.select("Start from", "Timestamp");
        browser.type("Timestamp", text, Keys.ENTER);
        browser.awaitText(expected);
    }

    @Test
    void shorterRetentionIsSavedOnlyAfterItsEffectIsConfirmed() throws Exception {
        long yesterdayMs = System.currentTimeMillis() - Duration.ofDays(1).toMillis();
        send(
                "POST",
                "topics/invoices/records",
                "{'records': " + Collections.nCopies(500, "{'value': 1, 'timestamp': " + yesterdayMs + "}") + "}");
        browser.go("topics/invoices/settings?find=604800000");
        browser.click("Edit");
        browser.type("Value for", "6M", Keys.ENTER);
        browser.awaitText("retention.ms=6M: ");

        browser.type("Value for", "6m", Keys.ENTER);
        browser.awaitText("This deletes about 500 records now.");
        browser.screenshot("effect 1280");
        browser.press(Keys.ENTER);
        browser.click("Cancel");
        assertThat(send("GET", "topics/invoices", "")).contains("\"retention.ms\",\"value\":\"604800000\"");

        browser.type("Value for", "6 months", Keys.ENTER);
        browser.awaitText("Retention 180 days");

        browser.go("topics/invoices/settings?find=15552000000");
        browser.click("Edit");
        browser.type("Value for", "2w", Keys.ENTER);
        browser.click("Change setting");
        browser.awaitText("Retention 14 days");
    }

    @Test
    void connectRecordsShowTheirPayloadsAndKeysCanBeNumbers() throws Exception {
        String envelope = "{\"schema\":{\"doc\":\"" + "tea ".repeat(500) + "\"},\"payload\":%s}";
        write("captured", envelope.formatted("{\"id\":1}"), envelope.formatted("{\"after\":\"tea\"}"));
        write("captured", "\0\0\0*", envelope.formatted("9007199254740993"));
        browser.go("topics/captured");
        browser.awaitTexts("td.value", "9007199254740993", "{\"after\":\"tea\"}");

        browser.select("Show keys as", "Integer");
        browser.awaitTexts("td.key", "42", "{\"id\":1}");
        browser.screenshot("connect 1280");
        browser.type("Key", "42", Keys.ENTER);
        awaitRows("0:1");

        browser.go("topics/captured?from=earliest&value=tea");
        awaitRows("0:0");
        browser.click("0:0");
        browser.awaitTexts("dialog h3", "Payload", "Value", "Key");
    }

    /** Uses a second node, because the shared one decodes with an external registry. */
    @Test
    void schemasCanBeRegisteredComparedUsedAndDeleted(@TempDir Path folder) throws Exception {
        String schema = "{'type':'record','name':'A','doc':'<b>bold</b>','fields':[{'name':'id','type':'%s'}]}"
                .replace('\'', '"');
        try (BraidServer node = BraidServer.start(folder, "admin.listener", "127.0.0.1:0", "shards.per.pool", "1")) {
            browser.connect(node.adminAddress());
            browser.go("schemas");
            browser.click("Register schema");
            browser.type("Subject", "shared/a");
            browser.type("Schema", schema.formatted("int"));
            browser.click("Register");
            browser.click("New version");
            browser.type("Schema", schema.formatted("string"));
            browser.click("Register");
            browser.awaitText("incompatible");
            browser.screenshot("schema form 1280");
            browser.type("Schema", schema.formatted("long"));
            browser.click("Register");
            browser.awaitAddress("schemas/shared%2Fa?version=2");
            browser.select("Compare with", "1");
            browser.awaitTexts(".diff :is(.added, .removed, b)", "- \"type\": \"int\"", "+ \"type\": \"long\"");
            browser.click("Set compatibility");
            browser.select("Level", "FULL");
            browser.click("Save");
            browser.awaitText("Compatibility FULL");

            browser.go("topics?create=1");
            browser.type("Name", "typed");
            browser.type("Settings", "value.schema.subject=shared/a");
            browser.click("Create");
            browser.click("Produce record");
            browser.type("Value", "{\"id\": 9007199254740993}");
            browser.click("Produce");
            browser.click("partition 0, offset 0");
            browser.awaitText("Value, decoded with Avro schema 2");
            browser.awaitTexts("td.value", "{\"id\":9007199254740993}");
            browser.closeDialog();

            browser.click("shared/a");
            browser.click("Delete version");
            browser.click("Delete version");
            browser.awaitTexts("tbody tr", "shared/a Avro 1 1");
            browser.load("about:blank"); // stops the page's requests before the node stops
        }
    }

    @Test
    void anExpressionFiltersLiveRecordsAndCountsTheUnreadableOnes() throws Exception {
        write("sales", "k", "{\"total\": 5}", "{\"total\": 500}", "not JSON");
        browser.go("topics/sales");
        browser.type("Where", "value.total > 100", Keys.ENTER);
        awaitRows("0:1");
        browser.awaitText("skipped 1 record that it could not evaluate. At partition 0, offset 2");

        write("sales", "k", "{", "{\"schema\": null, \"payload\": {\"total\": 101}}");
        awaitRows("0:4", "0:1");
        browser.awaitText("skipped 2 records");
        checkLayout("where");

        browser.type("Where", "total > 100", Keys.ENTER);
        browser.awaitText("a record has no field total");
    }

    @Test
    void jsonHasColorsAndFolds() throws Exception {
        write("nested", "k", "{\"id\":9007199254740993,\"items\":[{\"ok\":true},[]],\"note\":\"a\\\": {\"}");
        browser.go("topics/nested?record=0:0");
        browser.awaitTexts(".json-scalar", "9007199254740993", "true");
        browser.awaitTexts(".json-string", "\"a\\\": {\"");

        browser.run("document.querySelectorAll('.fold')[1].focus()");
        browser.press(Keys.ENTER);
        browser.awaitText("\"items\": [ … ], \"note\"");
        checkLayout("json");
        browser.press(Keys.ENTER);
        browser.awaitText("\"items\": [ { \"ok\": true }, [] ],");
    }

    @Test
    void aSchemaDiffStartsAtTheChange() throws Exception {
        String fields = String.join(
                "",
                IntStream.range(0, 50)
                        .mapToObj(i -> "{'name': 'f" + i + "', 'type': 'int'},")
                        .toList());
        for (String type : List.of("int", "long")) {
            String schema = "{'type': 'record', 'name': 'Wide', 'fields': [" + fields + "{'name': 'last', 'type': '"
                    + type + "'}]}";
            send("POST", "../subjects/wide/versions", "{'schema': '" + schema.replace("'", "\\'") + "'}");
        }

        browser.go("schemas/wide?compare=1");
        browser.awaitTexts(".diff .added", "+ \"type\": \"long\"");
        assertThat(
                        browser.run(
                                "return document.querySelector('.added').getBoundingClientRect().bottom + scrollY < innerHeight"))
                .isEqualTo(true);
        checkLayout("diff");
        browser.click("Show 203 unchanged lines");
        browser.awaitText("\"name\": \"f0\"");
    }

    @Test
    void erasuresHaveAPreviewAndAReceipt(@TempDir Path folder) throws Exception {
        send("POST", "topics", "{'name': 'people.a', 'settings': {'key.index': true}}");
        write("people.a", "zoë", "secret");
        write("people.a", "bob", "kept");
        write("people.b", "k", "v");
        String csv = "Name;ID\r\n\"Doe; Z\"; zoë\r\nBond;=\"007\"\r\n;\r\n";
        browser.go("topics/people.a");
        browser.click("Erase data");
        browser.type("Keys", " ");
        browser.click("Preview");
        browser.awaitText("There are no keys");
        browser.type("Keys", "[9007199254740993]");
        browser.click("Preview");
        browser.awaitTexts("dialog pre", "\"9007199254740993\"");
        browser.click("Cancel");
        assertThat(send("GET", "erasures", "")).doesNotContain("people");

        browser.select("Scope", "Keys from a file");
        browser.upload("File", Files.writeString(folder.resolve("latin.csv"), csv, ISO_8859_1));
        browser.click("Preview");
        browser.awaitText("latin.csv is not valid Unicode text");
        browser.run("findField('File').dispatchEvent(new Event('cancel', { bubbles: true }))");
        browser.upload("File", Files.writeString(folder.resolve("keys.csv"), "\uFEFF" + csv, UTF_16LE));
        browser.click("Preview");
        browser.awaitText("Line 1 has several columns");
        checkLayout("erase form");
        browser.type("Column", "id", Keys.ENTER);
        browser.awaitTexts("dialog pre", "\"zoë\" \"007\"");
        checkLayout("erase preview");
        browser.click("Erase permanently");
        browser.awaitText("Braid cannot reach bucket versions");
        browser.awaitText("replicas");
        checkLayout("receipt");
        assertThat(send("GET", "topics/people.a/records?decode=false&key=zo%C3%AB", ""))
                .doesNotContain("secret");
        assertThat(send("GET", "topics/people.a/records?decode=false&key=bob", ""))
                .contains("kept");

        erase("An entire topic", "Topic", "people.a");
        assertThat(send("GET", "topics?contains=people", ""))
                .contains("people.b")
                .doesNotContain("people.a");
        erase("All topics", "Prefix", "people.");
        assertThat(send("GET", "topics?contains=people", "")).doesNotContain("people.b");
        browser.click("Erasures");
        browser.awaitTexts("tbody tr > :nth-child(2)", "people.*", "people.a", "2 keys of people.a");
        checkLayout("erasures");
    }

    private void erase(String scope, String field, String name) {
        browser.go("erasures?create=1");
        browser.select("Scope", scope);
        browser.type(field, name, Keys.ENTER);
        browser.awaitText("cannot be undone");
        browser.click("Erase permanently");
        browser.awaitText("Download the receipt");
    }

    @Test
    void overviewAndBalancerAgreeOnDiskUsage() {
        await().pollInSameThread().atMost(Duration.ofSeconds(60)).untilAsserted(() -> {
            browser.go("balancer");
            browser.awaitText("Fullest disk");
            Object percent = browser.run("return textOf(document.querySelector('tbody td:last-child'))");
            browser.go("");
            browser.awaitText("% used");
            assertThat(browser.run("return textOf(document.querySelector('.disk [title]'))"))
                    .isEqualTo(percent + " used");
        });
    }
}
