package io.braid.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;

/** Drives the console of a node in a real browser. Skipped if no browser is installed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConsoleTest {
    private static final String MARKUP = "<img src=x onerror=\"window.marked=1\"><b>bold</b>";
    private static final String LONG_NAME = "long." + "n".repeat(244);

    private Path data;
    private BraidServer server;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are not installed");
        data = folder;
        server = BraidServer.start(data);
        browser = Browser.open(server.adminAddress());
        write("shop.orders", "customer-1", "{\"total\": 9007199254740993123}");
        write("shop.payments", "customer-1", "paid");
        write(LONG_NAME, "k", "مرحبا 🌻");
        createGroup("billing", "shop.orders");
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (server != null) {
            server.close();
        }
    }

    private Properties client() {
        Properties p = new Properties();
        p.put("bootstrap.servers", server.bootstrap());
        return p;
    }

    private void write(String topic, String key, String... values) {
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                var unused = producer.send(new ProducerRecord<>(topic, key, value));
            }
        }
    }

    /** Creates a group whose offsets are at the start of a topic. Also works for the first group of a new node. */
    private void createGroup(String group, String topic) throws Exception {
        String path = "/v1/groups/" + URLEncoder.encode(group, UTF_8).replace("+", "%20") + "/offsets";
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + server.adminAddress() + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"to\": \"earliest\", \"topic\": \"" + topic + "\"}"))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                            | Brokers
                    topics                        | shop.
                    topics?prefix=shop.           | payments
                    topics/shop.orders            | customer-1
                    topics/shop.orders/partitions | End offset
                    topics/shop.orders/settings   | retention.ms
                    groups                        | billing
                    groups/billing                | shop.orders:0
                    shards                        | Leader
                    configuration                 | log.dirs
                    """)
    void everyPageFitsDesktopAndPhoneScreens(String address, String content) {
        browser.warnings(); // discards the warnings of other tests
        for (int width : new int[] {1280, 360}) {
            browser.resize(width);
            browser.go(address);
            browser.awaitText(content);
            assertThat(browser.run("return document.documentElement.scrollWidth <= innerWidth"))
                    .as("the page fits a width of " + width)
                    .isEqualTo(true);
        }
        assertThat(browser.all("main :is(a, button, input, select, textarea)"))
                .filteredOn(WebElement::isDisplayed)
                .allSatisfy(one -> assertThat(one.getAccessibleName())
                        .as(one.getDomProperty("outerHTML"))
                        .isNotBlank());
        assertThat(browser.warnings()).isEmpty();
    }

    @Test
    void userContentIsRenderedAsText() throws Exception {
        write("marked", MARKUP, MARKUP, "{\"html\": \"" + MARKUP.replace("\"", "\\\"") + "\"}");
        createGroup(MARKUP, "marked");
        browser.resize(1280);
        browser.go("topics/marked");
        browser.awaitText(MARKUP);
        browser.go("topics/marked?record=0:1");
        browser.find("dialog pre");
        browser.awaitText("\"html\": \"<img");
        browser.go("groups");
        browser.awaitText(MARKUP);
        browser.control(MARKUP).click();
        browser.awaitText("marked:0");
        assertThat(browser.find("h1").getText()).isEqualTo(MARKUP);
        assertThat(browser.all("main img, main b, dialog img, dialog b")).isEmpty();
        assertThat(browser.run("return window.marked === undefined")).isEqualTo(true);
    }

    @Test
    void tailResumesAfterANodeRestart() throws Exception {
        write("followed", "k", "value-0", "value-1");
        browser.resize(1280);
        browser.go("topics/followed");
        browser.awaitText("Streaming");
        browser.awaitText("value-1");
        write("followed", "k", "value-2");
        browser.awaitText("value-2");

        String address = server.adminAddress();
        server.close();
        browser.awaitText("This node is not responding");
        server = BraidServer.start(data, "admin.listener", address);
        write("followed", "k", "value-3", "value-4");

        browser.awaitText("value-4");
        List<String> shown =
                browser.all("td.value").stream().map(WebElement::getText).toList();
        assertThat(shown).containsExactly("value-4", "value-3", "value-2", "value-1", "value-0");
        assertThat(browser.text()).doesNotContain("is not responding");
    }

    @Test
    void consoleWorksUnderAProxyPathPrefix() throws Exception {
        write("proxied", "k", "before");
        browser.resize(1280);
        try (PrefixProxy proxy = new PrefixProxy(server.adminAddress())) {
            browser.load(proxy.url() + "#/topics/proxied");
            browser.awaitText("Streaming");
            assertThat(browser.run("return location.href")).isEqualTo(proxy.url() + "/#/topics/proxied");
            write("proxied", "k", "streamed");
            browser.awaitText("streamed");

            browser.press("w");
            browser.field("Value").sendKeys("posted");
            browser.control("Produce").click();
            browser.awaitText("partition 0, offset 2");
        } finally {
            browser.go("");
        }
    }

    @Test
    void topicCanBeCreatedWrittenSearchedAndDeleted() {
        browser.resize(1280);
        browser.go("topics");
        browser.control("Create topic").click();
        browser.field("Name").sendKeys("made.here");
        browser.field("Partitions").sendKeys("3");
        browser.control("Create").click();
        browser.awaitText("There are no records yet");

        browser.press("w");
        browser.field("Key").sendKeys("k1");
        browser.field("Value").sendKeys("first 🌻");
        browser.field("Headers").sendKeys("source: web");
        browser.control("Produce").click();
        browser.find("dialog p a").click();
        browser.awaitText("source");
        browser.press(Keys.ESCAPE);
        browser.awaitText("first 🌻");

        browser.field("Start from").sendKeys("Earliest");
        browser.field("Value contains").sendKeys("first", Keys.ENTER);
        browser.awaitText("Found 1 record in");
        browser.replace(browser.field("Value contains"), "second" + Keys.ENTER);
        browser.awaitText("No matching records after this position");
        browser.back();
        browser.awaitText("Found 1 record in");

        browser.control("Delete").click();
        browser.awaitText("deletes 3 partitions with 1 record");
        browser.control("Delete topic").click();
        browser.awaitText("made.here was deleted");
        assertThat(browser.address()).isEqualTo("#/topics");
    }

    @Test
    void groupOffsetsCanBeReset() throws Exception {
        write("reset", "k", "a", "b", "c");
        createGroup("resetting", "reset");
        browser.resize(1280);
        browser.go("groups/resetting");
        browser.awaitText("Lag 3");
        browser.control("Reset offsets").click();
        browser.field("Reset to").sendKeys("Latest");
        browser.control("Reset").click();
        browser.awaitText("Lag 0");
        write("reset", "k", "d");

        Properties reader = client();
        reader.put("group.id", "resetting");
        List<String> read = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(reader, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of("reset"));
            browser.await("record", () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
                return read.isEmpty() ? Optional.empty() : Optional.of(read);
            });
        }
        assertThat(read).containsExactly("d");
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
        browser.resize(1280);
        browser.go("");
        browser.awaitText("Brokers");
        browser.press("?");
        browser.awaitText("Enable keyboard shortcuts");
        browser.press(Keys.ESCAPE);
        browser.press("g", "t");
        browser.awaitText("many.");
        browser.press("/");
        browser.press("many.1");
        browser.awaitText("many.12");
        browser.press(Keys.ARROW_DOWN, Keys.ENTER);
        browser.awaitText("There are no records yet");
        assertThat(browser.address()).isEqualTo("#/topics/many.10");
        assertThat(browser.run("return document.activeElement.textContent")).isEqualTo("many.10");
        browser.back();
        browser.awaitText("Create topic");
    }

    @ParameterizedTest
    @CsvSource({
        "14:05, 2026-12-21 14:05:00.000",
        "17:30, 2026-12-20 17:30:00.000",
        "yesterday 14:05:09, 2026-12-20 14:05:09.000",
        "15 min ago, 2026-12-21 15:45:00.000",
        "2026-12-01, 2026-12-01 00:00:00.000",
        "2026-02-30, ",
        "25:00, ",
        "soon, "
    })
    void parsesCommonTimeFormats(String text, String expected) {
        browser.go("topics");
        Object read = browser.run(
                """
                const { parseTime } = await import('/core/parse-time.js');
                const { day, clockMillis } = await import('/core/format.js');
                const at = parseTime('%s', new Date(2026, 11, 21, 16).getTime());
                return at === undefined ? null : `${day(at)} ${clockMillis(at)}`;
                """
                        .formatted(text));
        assertThat(read).isEqualTo(expected);
    }
}
