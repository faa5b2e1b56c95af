package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Ports;
import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.state.Proposal;
import io.braid.controller.state.ProposalCodec;
import io.braid.controller.state.RequestId;
import io.braid.image.FeatureRange;
import io.braid.protocol.network.ConnectOptions;
import io.braid.quorum.SocketControllerChannel;
import io.braid.quorum.message.SubmitCommandRequest;
import io.braid.quorum.message.SubmitCommandResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes on data below the minimum metadata.version, while brokers of an older release are registered. */
@Timeout(180)
class MinimumLevelTest {
    private static final short STORED_LEVEL = 14;

    private final ExecutorService starter = Executors.newSingleThreadExecutor();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());

    @AfterEach
    void stop() {
        starter.shutdownNow();
        var unused = loops.shutdownGracefully();
    }

    @Test
    void nodeNamesAnOlderBrokerAndKeepsItsLogsUntilThatBrokerIsReplaced(@TempDir Path data, @TempDir Path empty)
            throws Exception {
        ReleasedData.unpack("metadata-version-14-node.zip", data);
        Map<Path, ByteBuffer> logs = contents(data.resolve("shards"));
        int port = Ports.freePort();
        String controller = "127.0.0.1:" + port;
        String admin = "127.0.0.1:" + Ports.freePort();

        try (TestNode only = TestNode.start(data, "process.roles", "controller", "controller.listener", controller)) {
            Waits.await("the registration of broker 7").until(() -> registerOlderBroker(7, port));
            awaitNotReady(only.adminAddress(), "[1, 7]");
        }

        Future<TestNode> starting =
                starter.submit(() -> TestNode.start(data, "controller.listener", controller, "admin.listener", admin));
        awaitNotReady(admin, "[7]");
        assertThat(new TestHttpClient(admin).get("/healthz").status()).isEqualTo(200);
        assertThat(contents(data.resolve("shards"))).isEqualTo(logs);
        assertThat(starting).isNotDone();

        try (TestNode replacement = TestNode.start(
                        empty,
                        "node.id",
                        "7",
                        "process.roles",
                        "broker",
                        "controller.quorum.voters",
                        "1@" + controller);
                TestNode node = starting.get();
                Admin client = replacement.admin()) {
            var features = client.describeFeatures().featureMetadata().get();
            assertThat(features.finalizedFeatures()
                            .get("braid.metadata.version")
                            .maxVersionLevel())
                    .isEqualTo(MetadataVersion.MINIMUM);
            assertThat(MetadataVersion10Test.read(node, "plain", 1)).containsExactly("before", "after");
        }
    }

    private static void awaitNotReady(String admin, String brokers) {
        TestHttpClient http = new TestHttpClient(admin);
        Waits.await("the reason in /readyz")
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(http.get("/readyz").text())
                        .startsWith("not ready: metadata.version must rise from 14 to 16, but the brokers " + brokers));
    }

    private boolean registerOlderBroker(int id, int port) throws Exception {
        Uuid incarnation = Uuid.randomUuid();
        List<FeatureRange> features = List.of(new FeatureRange(MetadataVersion.FEATURE, (short) 1, STORED_LEVEL));
        Command register =
                new Command.RegisterBroker(id, incarnation, "", List.of(), List.of(), Optional.empty(), features, -1);
        byte[] proposal = ProposalCodec.encode(new Proposal(new RequestId(incarnation, 0, 0), register));
        try (var channel = new SocketControllerChannel("127.0.0.1", port, loops, ConnectOptions.DEFAULT)) {
            var response = channel.send(new SubmitCommandRequest(proposal), Duration.ofMinutes(1));
            return ((SubmitCommandResponse) response.get()).result().ok();
        }
    }

    private static Map<Path, ByteBuffer> contents(Path directory) throws IOException {
        Map<Path, ByteBuffer> contents = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }
}
