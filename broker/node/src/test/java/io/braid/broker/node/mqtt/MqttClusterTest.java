package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttQoS.EXACTLY_ONCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.Waits;
import io.braid.broker.node.mqtt.Device.Delivery;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Moves devices between three node processes. The last test kills one of them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("release")
class MqttClusterTest {
    private static final String TOPIC = "mqtt.messages";

    private final List<Device> devices = new ArrayList<>();
    private TestCluster<NodeProcess> cluster;

    @BeforeAll
    void start(@TempDir Path data) throws Exception {
        cluster = TestCluster.processes(
                data, 3, "mqtt.listener", "127.0.0.1:0", "shards.per.pool", "2", "min.insync.replicas", "2");
        cluster.awaitInSync(TOPIC, 3);
        cluster.awaitInSync("__mqtt_sessions", 3);
    }

    @AfterAll
    void stop() throws IOException {
        for (Device device : devices) {
            device.close();
        }
        cluster.close();
    }

    /** Retries as a device does, because a node may reject connections during a failover. */
    private Device connect(int node, ConnectBuilder connect) {
        return Waits.await("node " + node + " accepts the device")
                .until(
                        () -> {
                            Device device = new Device(cluster.node(node).mqttPort());
                            devices.add(device);
                            device.tryConnect(connect);
                            return device;
                        },
                        Device::accepted);
    }

    private List<String> history(int node, String name) {
        return MqttNodeCases.history(new TestHttpClient(cluster.node(node).adminAddress()), TOPIC, name);
    }

    @Test
    void everyNodeDeliversTheMessagesOfEveryOther() throws Exception {
        List<Device> all = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            all.add(connect(node, clean("")).subscribe("everywhere/+"));
        }

        for (int node = 1; node <= 3; node++) {
            all.get(node - 1).publish("everywhere/" + node, "from " + node);
        }
        all.get(0).publish("everywhere/1", "end");

        for (Device device : all) {
            assertThat(device.receiveUntilEnd()).containsExactly("from 1", "from 2", "from 3");
        }
    }

    @Test
    void connectionOnAnotherNodeReplacesTheFirstAndInheritsItsSession() throws Exception {
        Device watcher = connect(1, clean("")).subscribe("roaming/will");
        Device current = connect(1, withWill(persistent("roaming"), "roaming/will", "will 1"))
                .subscribe("roaming/commands");

        for (int node = 2; node <= 3; node++) {
            watcher.publish("roaming/commands", "unacknowledged on " + (node - 1));
            Device next = connect(node, withWill(persistent("roaming"), "roaming/will", "will " + node));

            assertThat(current.awaitClosed()).isEqualTo(Packets.TAKEN_OVER);
            assertThat(next.resumed()).isTrue();
            assertThat(watcher.receive().payload()).isEqualTo("will " + (node - 1));
            current = next;
        }

        watcher.publish("roaming/commands", "end");
        assertThat(current.receiveUntilEnd()).containsExactly("unacknowledged on 1", "unacknowledged on 2");
        assertThat(history(2, "roaming/will")).containsExactly("will 1", "will 2");
    }

    @Test
    void lateMessageOfAReplacedConnectionDoesNotReplaceANewerRetainedOne() throws Exception {
        int frozen = cluster.leader(TOPIC) % 3 + 1;
        int other = frozen % 3 + 1;
        Device old = connect(frozen, clean("late"));
        cluster.node(frozen).pause();
        try {
            old.send(message("late/state", "old").retained(true).build());
            Waits.await("the newer message is acknowledged")
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> connect(other, clean("late"))
                                    .tryPublish(message("late/state", "new").retained(true))
                            == 0);
        } finally {
            cluster.node(frozen).resume();
        }
        old.awaitClosed();
        cluster.awaitInSync("__mqtt_retained." + TOPIC, 3);
        cluster.awaitInSync("__mqtt_sessions", 3);
        cluster.awaitInSync(TOPIC, 3);

        assertThat(connect(other, clean("")).subscribe("late/state").receive().payload())
                .isEqualTo("new");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void messagesSessionsAndWillsSurviveTheLossOfTheLeader() throws Exception {
        int lost = cluster.leader(TOPIC);
        int survivor = lost % 3 + 1;
        Device watcher = connect(survivor, clean("watcher")).subscribe("lost/will", "lost/readings");
        connect(lost, withWill(clean("mortal"), "lost/will", "will"));
        Device device = connect(lost, persistent("device"))
                .publish(message("lost/state", "retained").retained(true));
        device.trySubscribe("lost/commands", 2);
        watcher.publish(message("lost/commands", "completed").qos(EXACTLY_ONCE));
        device.receive();
        watcher.publish(message("lost/commands", "in flight").qos(EXACTLY_ONCE));
        Delivery inFlight = device.take();
        device.publish("lost/readings", "acknowledged");
        device.send(message("lost/readings", "repeated").qos(EXACTLY_ONCE).build());
        device.awaitReply(PUBREC, 1);

        cluster.take(lost).kill();

        Device resumed = connect(survivor % 3 + 1, persistent("device"));
        assertThat(resumed.resumed()).isTrue();
        assertThat(resumed.take())
                .extracting(Delivery::payload, Delivery::packetId, Delivery::dup)
                .containsExactly("in flight", inFlight.packetId(), true);
        resumed.acknowledge(inFlight);
        resumed.publish(message("lost/readings", "repeated").qos(EXACTLY_ONCE));
        watcher.publish("lost/commands", "end");
        assertThat(resumed.receiveUntilEnd()).isEmpty();
        assertThat(resumed.subscribe("lost/state").receive().payload()).isEqualTo("retained");
        for (String payload : List.of("acknowledged", "repeated", "will")) {
            assertThat(watcher.receive().payload()).isEqualTo(payload);
        }
        assertThat(history(survivor, "lost/readings")).containsExactly("acknowledged", "repeated");
        assertThat(history(survivor, "lost/will")).containsExactly("will");
    }
}
