package io.braid.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;

/** Drives the console in a real browser. The tests of a class share the browser and the node. Skipped if no browser is installed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("release")
abstract class ConsoleFixture {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    Browser browser;

    /** A subclass starts this node, or overrides the two addresses. */
    BraidServer server;

    @BeforeAll
    void openBrowser() {
        assumeTrue(Browser.isInstalled(), "chromium and chromedriver are not installed");
        browser = Browser.open();
    }

    @BeforeEach
    void connect() {
        browser.connect(adminAddress());
        browser.resize(1280);
    }

    @AfterAll
    void closeBrowserAndNode() {
        if (browser != null) {
            browser.close();
        }
        if (server != null) {
            server.close();
        }
    }

    String adminAddress() {
        return server.adminAddress();
    }

    String bootstrap() {
        return server.bootstrap();
    }

    HttpRequest.Builder request(URI uri) {
        return HttpRequest.newBuilder(uri);
    }

    Properties client() {
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap());
        return p;
    }

    void write(String topic, String key, String... values) {
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                var unused = producer.send(new ProducerRecord<>(topic, key, value));
            }
        }
    }

    /** Creates a group whose offsets are at the start of a topic. Also works for the first group of a new node. */
    void createGroup(String group, String topic) throws Exception {
        String path = "groups/" + URLEncoder.encode(group, UTF_8).replace("+", "%20") + "/offsets";
        send("POST", path, "{'to': 'earliest', 'topic': '" + topic + "'}");
    }

    String send(String method, String path, String json) throws Exception {
        HttpRequest request = request(
                        URI.create("http://" + adminAddress() + "/v1/" + path).normalize())
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        // After a start, the node responds with 503 until its coordinators have loaded.
        HttpResponse<String> response = await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofSeconds(60))
                .until(() -> HTTP.send(request, HttpResponse.BodyHandlers.ofString()), one -> one.statusCode() != 503);
        assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
        return response.body();
    }

    /** Leaves a transaction open, as a producer that crashes does. */
    void openTransaction(String id, String topic) throws Exception {
        Properties settings = client();
        settings.put("transactional.id", id);
        settings.put("transaction.timeout.ms", "900000");
        var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, "open")).get();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    void awaitRows(String... firstCells) {
        browser.awaitTexts("tbody th", firstCells);
    }

    void checkLayout(String name) throws Exception {
        for (int width : new int[] {360, 1280}) {
            browser.resize(width);
            browser.awaitFitting(width);
            browser.screenshot(name + " " + width);
        }
        assertThat(browser.unnamedControls()).isEmpty();
    }
}
