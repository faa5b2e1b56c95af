package io.braid.broker.node.security;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests pattern subscriptions that match topics which the consumer is not authorized to describe. */
@Timeout(180)
class HiddenTopicsTest {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    @TempDir
    Path data;

    @ParameterizedTest
    @CsvSource({"classic, false", "consumer, false", "consumer, true"})
    void patternMatchesOnlyTopicsThatTheConsumerMayDescribe(String protocol, boolean byBroker) throws Exception {
        try (TestNode node = TestNode.start(
                        data,
                        "listeners",
                        "SASL_PLAINTEXT://127.0.0.1:0",
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                        LOGIN + " user_admin=\"a\" user_clerk=\"c\";",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:admin",
                        "group.consumer.heartbeat.interval.ms",
                        "200",
                        "group.initial.rebalance.delay.ms",
                        "0");
                Admin admin = Admin.create(client(node, "admin", "a"))) {
            admin.createTopics(Set.of("open-a", "shut-a", "shut-b").stream()
                            .map(name -> new NewTopic(name, 2, (short) 1))
                            .toList())
                    .all()
                    .get(60, TimeUnit.SECONDS);
            allow(admin, ResourceType.GROUP, "clerks");
            allow(admin, ResourceType.TOPIC, "open");

            Properties settings = client(node, "clerk", "c");
            settings.putAll(Map.of("group.id", "clerks", "group.protocol", protocol, "metadata.max.age.ms", "300"));
            try (KafkaConsumer<byte[], byte[]> consumer =
                    new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                if (byBroker) {
                    consumer.subscribe(new SubscriptionPattern(".*-[ab]"));
                } else {
                    consumer.subscribe(Pattern.compile(".*-[ab]"));
                }
                awaitAssignment(consumer, Set.of("open-a"));
                assertThat(assignedTopics(admin))
                        .as("the assignment, including topic ids that the client cannot resolve")
                        .containsExactly("open-a");
                assertThat(consumer.listTopics()).containsOnlyKeys("open-a");

                allow(admin, ResourceType.TOPIC, "shut-b");
                awaitAssignment(consumer, Set.of("open-a", "shut-b"));
            }
        }
    }

    /** Waits until the consumer is assigned exactly these topics. It must never be assigned any other. */
    private static void awaitAssignment(KafkaConsumer<byte[], byte[]> consumer, Set<String> topics) {
        await("the consumer is assigned " + topics)
                .until(
                        () -> {
                            consumer.poll(Duration.ofMillis(50));
                            Set<String> assigned = consumer.assignment().stream()
                                    .map(TopicPartition::topic)
                                    .collect(Collectors.toSet());
                            assertThat(topics).containsAll(assigned);
                            return assigned;
                        },
                        topics::equals);
    }

    /**
     * Returns the topics that the broker has assigned to the group's members, whether or not the members can resolve
     * them.
     */
    private static Set<String> assignedTopics(Admin admin) throws Exception {
        ConsumerGroupDescription group = admin.describeConsumerGroups(List.of("clerks"))
                .all()
                .get(60, TimeUnit.SECONDS)
                .get("clerks");
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
    }

    private static void allow(Admin admin, ResourceType type, String prefix) throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(type, prefix, PatternType.PREFIXED),
                        new AccessControlEntry("User:clerk", "*", AclOperation.READ, AclPermissionType.ALLOW))))
                .all()
                .get(60, TimeUnit.SECONDS);
    }

    private static Properties client(TestNode node, String user, String password) {
        Properties client = new Properties();
        client.putAll(Map.of(
                "bootstrap.servers",
                node.bootstrap(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + " username=\"" + user + "\" password=\"" + password + "\";"));
        return client;
    }
}
