import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Ports;
import io.braid.perf.scaling.Peer;
import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Drives NATS JetStream. A topic is a subject in one file-backed stream. */
public final class NatsPeer implements Peer {
    private static final String STREAM = "devices";

    @Override
    public LocalCluster node(Setup setup) throws IOException {
        Ports ports = Ports.free(1);
        Path config = setup.directory().resolve("nats.conf");
        String syncInterval = setup.fsync() ? "always" : "5s"; // Matches Braid's log.flush.interval.ms.
        Files.write(
                config,
                List.of(
                        "listen: 127.0.0.1:" + ports.of(1, Ports.KAFKA),
                        "jetstream {",
                        "  store_dir: '" + LocalCluster.data(setup.directory(), 1) + "'",
                        "  sync_interval: '" + syncInterval + "'",
                        "}"));
        List<String> command = List.of(setup.lib().resolve("nats-server").toString(), "--config", config.toString());
        return LocalCluster.ofCommand(setup.directory(), ports, command, "Server is ready");
    }

    @Override
    public Client connect(LocalCluster node) throws IOException, InterruptedException {
        Connection connection = Nats.connect("nats://" + node.bootstrap());
        return new Subjects(connection, connection.jetStream(), connection.subscribe(connection.createInbox()));
    }

    private record Subjects(Connection connection, JetStream jetStream, Subscription inbox) implements Client {
        @Override
        public void create(int from, int to) throws Exception {
            if (from == 0) {
                StreamConfiguration stream = StreamConfiguration.builder()
                        .name(STREAM)
                        .subjects("device.*")
                        .storageType(StorageType.File)
                        .allowDirect(true)
                        .build();
                connection.jetStreamManagement().addStream(stream);
            }
        }

        @Override
        public CompletableFuture<?> send(int topic, byte[] value) {
            return jetStream.publishAsync("device." + topic, value);
        }

        /** Uses a batched direct get (NATS ADR-31), which needs one round trip and no consumer. */
        @Override
        public List<byte[]> read(int topic, int records) throws InterruptedException {
            String request = "{\"seq\":1,\"next_by_subj\":\"device." + topic + "\",\"batch\":" + records + "}";
            connection.publish(
                    "$JS.API.DIRECT.GET." + STREAM, inbox.getSubject(), request.getBytes(StandardCharsets.UTF_8));
            List<byte[]> values = new ArrayList<>();
            while (true) {
                Message message = inbox.nextMessage(Duration.ZERO); // Waits without a timeout.
                if (message.isStatusMessage()) {
                    return values;
                }
                values.add(message.getData());
            }
        }

        @Override
        public void close() throws InterruptedException {
            connection.close();
        }
    }
}
