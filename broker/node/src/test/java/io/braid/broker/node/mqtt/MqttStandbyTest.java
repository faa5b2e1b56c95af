package io.braid.broker.node.mqtt;

import static io.braid.broker.node.mqtt.Packets.clean;
import static io.braid.broker.node.mqtt.Packets.message;
import static io.braid.broker.node.mqtt.Packets.persistent;
import static io.braid.broker.node.mqtt.Packets.withWill;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.MirrorFixture;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.broker.operator.AlterMirrorRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves devices to a promoted standby, whose link has only the guide's ACLs on the state topics. */
class MqttStandbyTest extends MirrorFixture {
    private static final String LINK = "east";

    @BeforeAll
    static void startNodes(@TempDir Path data) throws Exception {
        use(start(data.resolve("source"), "127.0.0.1:0"), start(data.resolve("target"), ""));
        List<AclBinding> acls = new ArrayList<>(List.of(allow("*", AclOperation.ALL)));
        for (String topic : List.of("__mqtt_sessions", "__mqtt_retained.mqtt.messages")) {
            acls.addAll(List.of(allow(topic, AclOperation.READ), allow(topic, AclOperation.DESCRIBE_CONFIGS)));
        }
        sourceAdmin.createAcls(acls).all().get();
        alter(AlterMirrorRequest.create(LINK, source.bootstrap(), Map.of(), List.of(), 0));
        restartTarget(() -> start(data.resolve("target"), "127.0.0.1:0"));
    }

    private static AclBinding allow(String topic, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, AclPermissionType.ALLOW));
    }

    private static TestNode start(Path data, String listener) throws Exception {
        return TestNode.start(
                data,
                "mqtt.listener",
                listener,
                "mqtt.allow.anonymous",
                "true",
                "shards.per.pool",
                "1",
                "mirror.promotion.quiet.ms",
                "0",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
    }

    @Test
    void sessionsRetainedMessagesAndWillsContinueAfterAPromotion() throws Exception {
        try (Device online = new Device(source.mqttPort());
                Device offline = new Device(source.mqttPort());
                Device early = new Device(target.mqttPort())) {
            online.connect(withWill(clean("online"), "fleet/will", "end"));
            offline.connect(persistent("offline")).subscribe("fleet/#");
            online.publish("fleet/a", "acknowledged");
            offline.receive();
            online.publish("fleet/a", "in flight");
            offline.take();
            offline.disconnect();
            online.publish(message("fleet/state", "retained").retained(true));
            awaitTopics(LINK, 3);
            assertThat(early.tryConnect(persistent("offline"))).isGreaterThanOrEqualTo(Packets.FAILURE);

            promote(LINK, false);
        }

        try (Device resumed = Waits.await("the standby accepts the device").until(this::resume, Device::accepted);
                Device late = new Device(target.mqttPort()).connect(clean("late"))) {
            assertThat(resumed.resumed()).isTrue();
            assertThat(resumed.receiveUntilEnd()).containsExactly("in flight", "retained");
            assertThat(late.subscribe("fleet/#").publish("fleet/a", "end").receiveUntilEnd())
                    .containsExactly("retained");
        }
    }

    private Device resume() throws Exception {
        Device device = new Device(target.mqttPort());
        if (device.tryConnect(persistent("offline")) != 0) {
            device.close();
        }
        return device;
    }
}
