package io.braid.broker.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.braid.broker.NodeInternals;
import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.quorum.raft.RaftDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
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
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The broker acts only with a user's permissions, audits forced changes, and stores no rejected credentials. */
@Timeout(180)
class ActingForUsersTest {
    private static final String TOPIC_KEY = "errors.deadletterqueue.topic.name";
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    private static final int REJECT = 3;

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;
    private static Admin owner;

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                PLAIN + "user_viewer=\"secret\" user_owner=\"secret\";");
        owner = Admin.create(Map.of(
                "bootstrap.servers",
                node.bootstrap(1),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + "username=\"owner\" password=\"secret\";"));
        admin = node.admin();
    }

    @AfterAll
    static void stop() {
        admin.close();
        owner.close();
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

    @ParameterizedTest
    @CsvSource({"revoked, dlq.revoked, WRITE", "unreadable, unreadable, READ"})
    void deadLettersWaitWhileTheirOwnerLacksAPermission(String queue, String topic, AclOperation operation)
            throws Exception {
        Uuid id = createQueue(queue);
        ResourcePattern resource = new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL);
        AclBinding all = new AclBinding(
                resource, new AccessControlEntry("User:*", "*", AclOperation.ALL, AclPermissionType.ALLOW));
        AclBinding denial = new AclBinding(
                resource, new AccessControlEntry("User:owner", "127.0.0.1", operation, AclPermissionType.DENY));
        admin.createAcls(List.of(all, denial)).all().get();

        rejectJob(queue, id);

        assertLettersWait(queue, 0, "User:owner lacks " + operation);
        admin.deleteAcls(List.of(denial.toFilter())).all().get();
        Waits.await("the dead letter arrives").until(() -> letters(queue) == 1);
    }

    @Test
    void deadLettersCountAgainstTheQuotaOfTheirOwner() throws Exception {
        Uuid id = createQueue("metered");
        setProduceQuota(1.0);
        try {
            rejectJob("metered", id);
            Waits.await("the first dead letter arrives").until(() -> letters("metered") == 1);

            rejectJob("metered", id);

            assertLettersWait("metered", 1, "producer_byte_rate");
        } finally {
            setProduceQuota(null);
        }
        Waits.await("the second dead letter arrives").until(() -> letters("metered") == 2);
    }

    @Test
    void ownerOfDeadLettersIsRemovedOnlyWithTheirTopic() throws Exception {
        configure("owned", TOPIC_KEY, "dlq.owned");

        assertThatThrownBy(() -> unset("owned", "errors.deadletterqueue.owner"))
                .hasMessageContaining("cannot be changed");

        unset("owned", TOPIC_KEY);
        assertThat(admin.listConfigResources().all().get())
                .noneMatch(resource -> resource.name().equals("owned"));
    }

    private static Uuid createQueue(String name) throws Exception {
        NewTopic letters = new NewTopic("dlq." + name, 1, (short) 1)
                .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        Uuid id = admin.createTopics(List.of(new NewTopic(name, 1, (short) 1), letters))
                .topicId(name)
                .get();
        RawShareMember.configure(owner, ConfigResource.Type.GROUP, name, TOPIC_KEY, letters.name());
        RawShareMember.configure(
                owner, ConfigResource.Type.GROUP, name, "errors.deadletterqueue.copy.record.enable", "true");
        configure(name, "share.auto.offset.reset", "earliest");
        return id;
    }

    private static void rejectJob(String queue, Uuid id) throws Exception {
        try (var producer = node.producer();
                var worker = new RawShareMember(node.bootstrap(), queue, "m", id, 1)) {
            producer.send(new ProducerRecord<>(queue, new byte[1000])).get();
            var jobs = Waits.await("the job is delivered")
                    .until(() -> worker.fetch(RawShareMember.SESSIONLESS, 1), found -> !found.isEmpty());
            assertThat(worker.acknowledge(RawShareMember.SESSIONLESS, jobs.get(0), REJECT))
                    .isEqualTo(Errors.NONE);
        }
    }

    private static void assertLettersWait(String queue, long written, String reason) throws Exception {
        TestHttpClient http = new TestHttpClient(node.adminAddress());
        String login = "Basic " + Base64.getEncoder().encodeToString("viewer:secret".getBytes(StandardCharsets.UTF_8));
        Waits.await("the queue reports the reason")
                .until(() -> letters(queue) > written
                        || http.get("/v1/queues/" + queue, "authorization", login)
                                .text()
                                .contains(reason));
        assertThat(letters(queue)).isEqualTo(written);
    }

    private static long letters(String queue) throws Exception {
        TopicPartition partition = new TopicPartition("dlq." + queue, 0);
        return admin.listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static void setProduceQuota(Double rate) throws Exception {
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Map.of("user", "owner")),
                        List.of(new ClientQuotaAlteration.Op("producer_byte_rate", rate)))))
                .all()
                .get();
    }

    private static void unset(String group, String key) throws Exception {
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, group),
                        List.of(new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE))))
                .all()
                .get();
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
        try (Stream<Path> files =
                Files.walk(RaftDirectory.snapshots(data.resolve("metadata")).getParent())) {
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
