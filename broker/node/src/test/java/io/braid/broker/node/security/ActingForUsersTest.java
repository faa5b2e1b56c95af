package io.braid.broker.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.braid.broker.NodeInternals;
import io.braid.broker.node.TestNode;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import io.braid.image.MirrorSource;
import io.braid.image.SecretSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The broker acts only with a user's permissions, audits forced changes, and stores no rejected credentials. */
@Timeout(180)
class ActingForUsersTest {
    private static final String TOPIC_KEY = "errors.deadletterqueue.topic.name";

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true");
        admin = node.admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void deadLetterSettingsRequireWritePermissionOnTheTopic() throws Exception {
        configure("old", TOPIC_KEY, "dlq.bank");
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "dlq.bank", PatternType.LITERAL),
                        new AccessControlEntry("User:bank", "*", AclOperation.ALL, AclPermissionType.ALLOW))))
                .all()
                .get();

        assertThatThrownBy(() -> configure("new", TOPIC_KEY, "dlq.bank"))
                .hasCauseInstanceOf(TopicAuthorizationException.class)
                .hasMessageContaining("WRITE permission");
        assertThatThrownBy(() -> configure("new", TOPIC_KEY, " dlq.bank ")).isInstanceOf(ExecutionException.class);
        assertThatThrownBy(() -> configure("old", "errors.deadletterqueue.copy.record.enable", "true"))
                .hasCauseInstanceOf(TopicAuthorizationException.class);
        configure("old", "share.auto.offset.reset", "earliest");
        configure("old", TOPIC_KEY, "");
    }

    private static void configure(String group, String key, String value) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, group),
                        List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                .all()
                .get();
    }

    @Test
    void forcedTransactionEndingsAreAudited() throws Exception {
        admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
        Logger audit = (Logger) LoggerFactory.getLogger("io.braid.audit");
        Level level = audit.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        audit.setLevel(Level.INFO);
        audit.addAppender(lines);
        try (var producer = node.producer("transactional.id", "stuck")) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("t", new byte[1])).get();
            var open = admin.describeTransactions(List.of("stuck"))
                    .description("stuck")
                    .get();

            admin.abortTransaction(new AbortTransactionSpec(
                            new TopicPartition("t", 0), open.producerId(), (short) open.producerEpoch(), 0))
                    .all()
                    .get();
            admin.fenceProducers(List.of("stuck")).all().get();

            String abort = " what=\"abort producer " + open.producerId();
            assertThat(lines.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .filteredOn(line -> line.contains(abort))
                    .satisfiesExactly(
                            line -> assertThat(line)
                                    .endsWith("WriteTxnMarkers" + abort + " in t [0]\" results={NONE=1}"),
                            line -> assertThat(line)
                                    .contains("User:ANONYMOUS", "InitProducerId" + abort + " of stuck"));
        } finally {
            audit.detachAppender(lines);
            audit.setLevel(level);
        }
    }

    @Test
    void rejectedLinkLeavesNoPasswordInTheMetadataLog() throws Exception {
        MirrorSource source = new MirrorSource(
                node.bootstrap(), SecretSettings.of(Map.of("ssl.key.password", "link-secret")), "other");

        assertThat(NodeInternals.submit(
                                node.node(),
                                new Command.Mirror(
                                        Uuid.randomUuid(),
                                        new MirrorChange.CreateLink("invalid name", source, List.of(), 0)))
                        .message())
                .contains("name of the mirror link");
        configure("later-command", "share.auto.offset.reset", "earliest");

        assertThat(isInMetadataLog("later-command")).isTrue();
        assertThat(isInMetadataLog("link-secret")).isFalse();
    }

    private static boolean isInMetadataLog(String text) throws IOException {
        try (Stream<Path> files = Files.walk(data.resolve("metadata"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("log_"))
                    .toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }
}
