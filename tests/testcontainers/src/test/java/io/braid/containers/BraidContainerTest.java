package io.braid.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.testcontainers.BraidContainer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.utility.DockerImageName;

/** Tests {@link BraidContainer}. Every container joins a network, because CI's engine has no default bridge. */
@RequiresImage
@Tag("scripted")
class BraidContainerTest {
    private static final Network NETWORK = Network.newNetwork();

    @AfterAll
    static void removeNetwork() {
        NETWORK.close();
    }

    @Test
    void recordFromTheHostReachesAnotherContainer() throws Exception {
        try (BraidContainer braid = new BraidContainer(Node.IMAGE);
                GenericContainer<?> consumer = new GenericContainer<>(DockerImageName.parse(Node.IMAGE))) {
            braid.withNetwork(NETWORK)
                    .withNetworkAliases("events")
                    .withConfig("num.partitions", "3")
                    .start();

            Map<String, Object> config = Map.of("bootstrap.servers", braid.getBootstrapServers());
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", "an order")).get();
                assertThat(producer.partitionsFor("orders")).hasSize(3);
            }
            String bootstrap = braid.getNetworkBootstrapServers();
            consumer.withNetwork(NETWORK)
                    .withCommand("consume", "orders", "--from-beginning", "--max", "1", "--bootstrap", bootstrap)
                    .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(Duration.ofSeconds(60)))
                    .start();

            assertThat(bootstrap).isEqualTo("events:9092");
            assertThat(consumer.getLogs()).contains("an order");
            assertThat(status("http://" + braid.getAdminAddress() + "/v1/topics/orders"))
                    .isEqualTo(200);
        }
    }

    @Test
    void invalidSettingFailsTheStartWithTheNodesMessage() {
        try (BraidContainer braid = new BraidContainer(Node.IMAGE)) {
            braid.withNetwork(NETWORK).withConfig("num.partitions", "three");

            assertThatThrownBy(braid::start).hasStackTraceContaining("num.partitions=three");
            assertThatThrownBy(() -> braid.withConfig("listeners", "PLAINTEXT://:9092"))
                    .hasMessageContaining("listener.security.protocol.map");
        }
    }

    private static int status(String url) throws Exception {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .build()
                .send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.discarding())
                .statusCode();
    }
}
