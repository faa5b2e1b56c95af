package io.braid.cli.connection;

import io.braid.broker.schema.remote.RegistryTransport;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Failure;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.SchemaRegistryRequest;
import io.braid.protocol.page.SchemaRegistryResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Reaches the built-in schema registry through the Kafka listeners, and connects on first use. Thread-safe; blocks. */
public final class BrokerRegistry implements RegistryTransport, AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ClientOptions options;
    private final Duration timeout;
    private PageClient client; // guarded by this

    public BrokerRegistry(ClientOptions options) {
        this(options, TIMEOUT);
    }

    public BrokerRegistry(ClientOptions options, Duration timeout) {
        this.options = options;
        this.timeout = timeout;
    }

    private synchronized PageClient client() {
        if (client == null) {
            client = new PageClient(options, timeout);
        }
        return client;
    }

    /** Returns false for Kafka . */
    public boolean exists() {
        return client().request(
                        "its API versions",
                        link -> CompletableFuture.completedFuture(
                                link.versions().speaks(PageApis.SCHEMA_REGISTRY)));
    }

    /** Sends a request, and repeats it after a lost connection. */
    public Reply send(String method, String path, String json) throws IOException {
        SchemaRegistryRequest request = new SchemaRegistryRequest(method, path, json.getBytes(StandardCharsets.UTF_8));
        try {
            SchemaRegistryResponse response =
                    KafkaFutures.await(client().anyBroker("the schemas").page(request, SchemaRegistryResponse.class));
            return new Reply(response.status(), response.body());
        } catch (UnsupportedVersionException e) {
            throw new IOException("the cluster has no built-in schema registry", e);
        } catch (KafkaException | CliException e) {
            throw new IOException(Failure.oneLine(e), e);
        }
    }

    @Override
    public Reply get(String path, long deadlineNs, int maxBytes) throws IOException {
        return send("GET", path, "");
    }

    @Override
    public Duration timeout() {
        return timeout;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
