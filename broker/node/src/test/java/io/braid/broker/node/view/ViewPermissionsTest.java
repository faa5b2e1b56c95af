package io.braid.broker.node.view;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A view never exposes records that the user may not read directly. */
@Timeout(180)
class ViewPermissionsTest {
    @TempDir
    Path data;

    private static NewTopic view(String name, String of) {
        return new NewTopic(name, Optional.empty(), Optional.empty()).configs(Map.of("view.of", of));
    }

    private static int read(TestNode node, String view) {
        try (KafkaConsumer<byte[], byte[]> consumer = node.consumer("group.id", "readers")) {
            consumer.subscribe(List.of(view));
            int found = 0;
            while (found == 0) {
                found = consumer.poll(Duration.ofSeconds(1)).count();
            }
            return found;
        }
    }

    @Test
    void oneDeniedTopicDeniesTheWholeView() throws Exception {
        try (TestNode node = TestNode.start(
                        data,
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "allow.everyone.if.no.acl.found",
                        "true",
                        "group.initial.rebalance.delay.ms",
                        "0");
                Admin admin = node.admin();
                KafkaProducer<byte[], byte[]> producer = node.producer()) {
            admin.createTopics(List.of(
                            new NewTopic("devices.1", Optional.of(1), Optional.empty()),
                            new NewTopic("orders.1", Optional.of(1), Optional.empty()),
                            view("all-devices", "devices."),
                            view("all-orders", "orders.")))
                    .all()
                    .get();
            for (String topic : List.of("devices.1", "orders.1")) {
                producer.send(new ProducerRecord<>(topic, new byte[1])).get();
            }
            assertThat(read(node, "all-devices")).isEqualTo(1);

            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "devices.2", PatternType.LITERAL),
                            new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.DENY))))
                    .all()
                    .get();

            assertThatThrownBy(() -> read(node, "all-devices")).isInstanceOf(TopicAuthorizationException.class);
            assertThatThrownBy(() -> admin.createTopics(List.of(view("another", "dev")))
                            .all()
                            .get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class)
                    .hasMessageContaining("READ permission on all topics");
            assertThat(read(node, "all-orders")).isEqualTo(1);
        }
    }
}
