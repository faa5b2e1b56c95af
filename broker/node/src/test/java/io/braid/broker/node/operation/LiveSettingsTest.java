package io.braid.broker.node.operation;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests broker settings that kafka-clients change at run time. */
@Timeout(120)
class LiveSettingsTest {
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    @TempDir
    Path data;

    private static void alter(Admin admin, ConfigResource resource, OpType kind, String key, String value)
            throws Exception {
        Collection<AlterConfigOp> change = List.of(new AlterConfigOp(new ConfigEntry(key, value), kind));
        admin.incrementalAlterConfigs(Map.of(resource, change)).all().get();
    }

    /** Returns whether the node closes a new connection immediately. */
    private static boolean rejectsConnections(TestNode node) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.setSoTimeout(200);
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Test
    void connectionLimitsChangeAtRunTime() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            assertThat(rejectsConnections(node)).isFalse();

            alter(admin, ALL_BROKERS, OpType.SET, "max.connections.per.ip.overrides", "localhost:1");
            await("the node rejects a connection").until(() -> rejectsConnections(node));

            alter(admin, ALL_BROKERS, OpType.DELETE, "max.connections.per.ip.overrides", "");
            await("the node accepts a connection").until(() -> !rejectsConnections(node));
        }
    }

    @Test
    void everyListedResourceCanBeDescribed() throws Exception {
        try (TestNode node = TestNode.start(data);
                Admin admin = node.admin()) {
            alter(
                    admin,
                    new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "latency"),
                    OpType.SET,
                    "interval.ms",
                    "1000");

            Collection<ConfigResource> listed =
                    admin.listConfigResources().all().get();
            Map<ConfigResource, Config> configs =
                    admin.describeConfigs(listed).all().get();

            assertThat(configs.keySet())
                    .extracting(ConfigResource::type)
                    .containsExactlyInAnyOrder(
                            ConfigResource.Type.BROKER,
                            ConfigResource.Type.BROKER_LOGGER,
                            ConfigResource.Type.CLIENT_METRICS);
            ConfigResource loggers = new ConfigResource(ConfigResource.Type.BROKER_LOGGER, "1");
            assertThat(configs.get(loggers).get("root").value()).isNotBlank();
        }
    }
}
