package io.braid.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.BackupResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/** Uses the console of three secured nodes with an object store, as an administrator and as a tenant. */
class ConsoleClusterTest extends ConsoleFixture {
    private TestCluster<TestNode> cluster;

    @BeforeAll
    void start(@TempDir Path data, @TempDir Path store) throws Exception {
        Path users = Files.writeString(
                data.resolve("users"), "admin=P\ntenant=P\n".replace("P", "SCRAM-SHA-256=[password=secret]"));
        cluster = TestCluster.inThisJvm(
                data,
                3,
                "sasl.initial.users.file",
                users.toString(),
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin;User:ANONYMOUS",
                "remote.storage.url",
                "file://" + store,
                "shards.per.pool",
                "3");
        for (String topic : List.of("own.orders", "private.salaries")) {
            send("POST", "topics", "{'name': '" + topic + "', 'partitions': 4}");
            for (int partition = 0; partition < 3; partition++) {
                send(
                        "POST",
                        "topics/" + topic + "/records",
                        "{'partition': %s, 'value': 'in %1$s'}".formatted(partition));
            }
            createGroup(topic + "-readers", topic);
        }
        for (String type : List.of("topic", "group")) {
            send(
                    "POST",
                    "acls",
                    "{'principal': 'User:tenant', 'resourceType': '" + type
                            + "', 'name': 'own.', 'patternType': 'prefixed', 'permission': 'allow', 'operation': 'read'}");
        }
        cluster.awaitLatestMetadata();
    }

    @AfterAll
    void stop() {
        if (cluster != null) {
            browser.load("about:blank");
            cluster.close();
        }
    }

    @Override
    String adminAddress() {
        return cluster.node(1).adminAddress();
    }

    @Override
    String bootstrap() {
        return cluster.bootstrap();
    }

    @Override
    HttpRequest.Builder request(URI uri) {
        return super.request(uri)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("admin:secret".getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    ''                           | Continue with your topics
                    topics?by=none               | own.orders
                    topics/own.orders            | in 2
                    topics/own.orders/consumers  | own.orders-readers
                    topics/own.orders/settings   | The settings require DESCRIBE_CONFIGS permission
                    topics/own.orders/acls       | No DESCRIBE permission on the cluster
                    topics/own.orders/keys       | This topic has no key index
                    groups                       | own.orders-readers Empty 0 3
                    groups/own.orders-readers    | Lag 3
                    erasures                     | There are no erasures
                    shards                       | No DESCRIBE permission on the cluster
                    configuration                | Cluster authorization failed
                    """)
    void tenantSeesItsOwnDataOrTheMissingPermission(String address, String content) {
        browser.authenticate("tenant", "secret");
        browser.warnings(); // discards the warnings of other tests

        browser.go(address);

        browser.awaitText(content);
        assertThat((String) browser.run("return document.body.innerText")).doesNotContain("private.");
        assertThat(browser.warnings()).isEmpty();
    }

    @Test
    void tenantSeesWhichPartitionsHaveRecordsButNotTheirSizes() {
        browser.authenticate("tenant", "secret");

        browser.go("topics/own.orders/partitions");

        awaitRows("0", "1", "2");
        browser.awaitTexts("tbody td:nth-child(5)", "–", "–", "–");
    }

    @Test
    void deniedWriteKeepsTheFormAndStatesTheReason() {
        browser.authenticate("tenant", "secret");
        browser.go("topics/own.orders?write=1");
        browser.type("Value", "denied");

        browser.click("Produce");

        browser.awaitText("No WRITE permission on topic own.orders");
        browser.awaitValue("Value", "denied");
    }

    @Test
    void oneNodeShowsTheEntireClusterAndOutlastsAnother() throws Exception {
        browser.authenticate("admin", "secret");
        send("POST", "topics", "{'name': 'spread', 'partitions': 3}");
        browser.go("");
        browser.awaitTexts("[aria-label=Brokers] td:nth-child(3)", "Online", "Online", "Online");
        browser.go("topics/spread");
        browser.awaitText("Streaming");

        cluster.stop(3);
        try {
            for (int partition = 0; partition < 3; partition++) {
                send("POST", "topics/spread/records", "{'partition': %s, 'value': 'live'}".formatted(partition));
            }
            browser.awaitTexts("td.value", "live", "live", "live");
            browser.click("Partitions");
            browser.awaitText("not in ISR: 3");
            browser.go("");
            browser.awaitTexts("[aria-label=Brokers] td:nth-child(3)", "Online", "Online", "Fenced");
            checkLayout("cluster overview");
        } finally {
            cluster.start(3);
        }
        cluster.awaitInSync("spread", 3);
    }

    @Test
    void receiptNamesTheRestorePointThatItWaitsFor() throws Exception {
        browser.authenticate("admin", "secret");
        send("POST", "topics/people/records", "{'key': 'ann', 'value': 'secret'}");
        operate(new BackupRequest(OperatorApis.CREATE_BACKUP, ""));
        operate(new BackupRequest("", "audit", Long.MAX_VALUE));
        browser.go("erasures?create=1&topic=people");
        browser.type("Keys", "ann");
        browser.type("Deadline", "25d", Keys.ENTER);

        browser.click("Erase permanently");

        browser.awaitText("State running");
        browser.awaitText("restore points pending The hold audit keeps restore point");
        checkLayout("waiting receipt");

        operate(new BackupRequest("", "audit", BackupRequest.RELEASE));

        browser.awaitText("restore points pending Waits for the replicas");
    }

    private void operate(BackupRequest request) throws Exception {
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolClient client = ProtocolClient.connect(
                        "127.0.0.1", cluster.node(1).port(), OperatorApis.CATALOG, group)
                .get()) {
            var response = (BackupResponse) client.send(request.apiKey(), (short) 0, request, Duration.ofSeconds(60))
                    .get();
            assertThat(response.error()).as(response.message()).isEqualTo(Errors.NONE);
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
