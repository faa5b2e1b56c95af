package io.braid.broker.node.mirror;

import static io.braid.broker.node.mirror.LinkedClusters.LINK;
import static io.braid.broker.node.mirror.LinkedClusters.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.link.MirrorStatus;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.ScatteredKey;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.Waits;
import io.braid.broker.node.mirror.LinkedClusters.Stored;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.image.config.TopicScope;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Checks one mirror link into a cluster of three nodes, together with ACLs, gateways, views, transactions, deletion and
 * failover. Each test has its own topics; the tests that stop nodes run last.
 */
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirrorClusterTest {
    private static final int LATE = Order.DEFAULT + 1;
    private static final int WIDE = 70;
    private static final String[] READ_COMMITTED = {"isolation.level", "read_committed"};
    private static final String[] AS_ADMIN = {
        "authorization", "Basic " + Base64.getEncoder().encodeToString("admin:admin".getBytes(StandardCharsets.UTF_8))
    };
    private static final ClientQuotaEntity APP = new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "app"));
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "m.", PatternType.PREFIXED),
            new AccessControlEntry("User:app", "*", AclOperation.ALL, AclPermissionType.ALLOW));

    private static final Logger ROOT = (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private static final Logger MIRROR = (Logger) LoggerFactory.getLogger("io.braid.broker.mirror");
    private static final Queue<String> LOGGED = new ConcurrentLinkedQueue<>();
    private static final AppenderBase<ILoggingEvent> CAPTURE = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            LOGGED.add(event.getFormattedMessage() + ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    };

    private static LinkedClusters clusters;
    private static Admin source;
    private static Admin target;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        CAPTURE.start();
        ROOT.addAppender(CAPTURE);
        MIRROR.setLevel(Level.DEBUG);
        clusters = new LinkedClusters(data);
        source = clusters.sourceAdmin;
        target = clusters.target.admin();
        source.createAcls(List.of(ACL)).all().get();
        var quota = new ClientQuotaAlteration.Op("producer_byte_rate", 1e9);
        source.alterClientQuotas(List.of(new ClientQuotaAlteration(APP, List.of(quota))))
                .all()
                .get();
        clusters.createAtSource("m.wide", WIDE, Map.of("retention.ms", "123456789"));
        for (String topic : List.of(
                "offsets",
                "fenced",
                "grown",
                "paused",
                "recreated",
                "sibling",
                "deleted",
                "viewed.a",
                "viewed.b",
                "failover",
                "moved.a",
                "kept",
                "lost")) {
            clusters.createAtSource("m." + topic, 3, Map.of());
        }
        clusters.alter(AlterMirrorRequest.create(
                LINK, clusters.source.bootstrap(1), LinkedClusters.login("link", PASSWORD), List.of("m."), 0));
        for (String topic : source.listTopics().names().get()) {
            clusters.target.awaitInSync(topic, 3);
        }
        clusters.target.awaitLatestMetadata();
    }

    @AfterAll
    static void stop() throws Exception {
        ROOT.detachAppender(CAPTURE);
        MIRROR.setLevel(null);
        LOGGED.clear();
        clusters.close();
    }

    @Test
    void recordsSettingsAclsAndQuotasArrive() throws Exception {
        List<Stored> written = clusters.write("m.wide", WIDE, "first");

        awaitAcl();
        clusters.awaitRecords(clusters.throughGateway(), "m.wide", written);
        assertThat(retention("m.wide")).isEqualTo("123456789");
        Waits.await("the quota arrives")
                .until(() -> Map.of(APP, Map.of("producer_byte_rate", 1e9))
                        .equals(target.describeClientQuotas(ClientQuotaFilter.all())
                                .entities()
                                .get()));

        setRetention(source, "m.wide", "987654321");
        Waits.await("the changed setting arrives")
                .until(() -> retention("m.wide").equals("987654321"));
    }

    @Test
    void offsetsAreClampedAndSkipGroupsWithMembers() throws Exception {
        TopicPartition trimmed = new TopicPartition("m.offsets", 0);
        TopicPartition within = new TopicPartition("m.offsets", 1);
        TopicPartition beyond = new TopicPartition("m.offsets", 2);
        clusters.awaitRecords(
                "m.offsets", concat(clusters.write("m.offsets", 3, "first"), clusters.write("m.offsets", 3, "second")));
        source.deleteRecords(Map.of(trimmed, RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        Waits.await("the log start follows the source").until(() -> offset(trimmed, OffsetSpec.earliest()) == 1);

        try (var member = LinkedClusters.consumer(clusters.direct(), "group.id", "local")) {
            member.subscribe(List.of("m.offsets"));
            Waits.await("the member has joined")
                    .until(() -> !member.poll(Duration.ofMillis(20)).isEmpty());
            var offsets = Map.of(
                    trimmed, new OffsetAndMetadata(0),
                    within, new OffsetAndMetadata(1, Optional.of(7), "note"),
                    beyond, new OffsetAndMetadata(1_000));
            source.alterConsumerGroupOffsets("local", offsets).all().get();
            source.alterConsumerGroupOffsets("idle", offsets).all().get();

            Waits.await("the offsets arrive")
                    .untilAsserted(() -> assertThat(committed("idle"))
                            .isEqualTo(Map.of(
                                    trimmed, new OffsetAndMetadata(1),
                                    within, new OffsetAndMetadata(1, Optional.empty(), "note"),
                                    beyond, new OffsetAndMetadata(2))));
            Waits.await("the status reports the skipped group")
                    .until(() -> clusters.status().activity().driver().stream()
                            .flatMap(driver -> driver.notes().stream())
                            .anyMatch(note -> note.subject().equals("local")
                                    && note.message().contains("has members")));
            assertThat(committed("local")).isEmpty();
        }
    }

    @Test
    void viewReadsCopiesAtBothIsolationLevels() throws Exception {
        List<Stored> aborted;
        List<Stored> committed;
        try (var producer =
                clusters.source.producer("transactional.id", "viewed", "transaction.timeout.ms", "600000")) {
            producer.initTransactions();
            producer.beginTransaction();
            aborted = LinkedClusters.write(producer, "m.viewed.a", 3, "aborted");
            producer.abortTransaction();
            producer.beginTransaction();
            committed = LinkedClusters.write(producer, "m.viewed.a", 3, "committed");
            producer.commitTransaction();
        }
        List<Stored> plain = clusters.write("m.viewed.b", 3, "plain");
        NewTopic view =
                new NewTopic("view", Optional.empty(), Optional.empty()).configs(Map.of("view.of", "m.viewed."));
        target.createTopics(List.of(view)).all().get();

        clusters.awaitRecords("m.viewed.a", committed, READ_COMMITTED);
        clusters.awaitRecords("view", concat(committed, plain), READ_COMMITTED);
        clusters.awaitRecords("view", concat(aborted, concat(committed, plain)));
    }

    @Test
    void clientsCannotChangeACopy() throws Exception {
        String fix = "braid mirror promote " + LINK + " --topic m.fenced";
        clusters.awaitRecords("m.fenced", clusters.write("m.fenced", 3, "copied"));
        awaitAcl();

        for (Map<String, String> client : List.of(clusters.direct(), clusters.throughGateway())) {
            try (var producer = LinkedClusters.producer(client)) {
                assertThatThrownBy(() -> LinkedClusters.write(producer, "m.fenced", 1, "local"))
                        .hasCauseInstanceOf(PolicyViolationException.class)
                        .hasMessageContaining(fix);
            }
        }
        TestHttpClient.Reply reply = http().post("/v1/topics/m.fenced/records", "{'value': 1}", AS_ADMIN);
        assertThat(reply.status()).as(reply.text()).isBetween(400, 499);
        assertThat(reply.text()).contains(fix);
        assertThatThrownBy(() -> setRetention(target, "m.fenced", "1000"))
                .hasCauseInstanceOf(PolicyViolationException.class)
                .hasMessageContainingAll("change them at the source", fix);
        TopicPartition first = new TopicPartition("m.fenced", 0);
        assertThatThrownBy(() -> target.deleteRecords(Map.of(first, RecordsToDelete.beforeOffset(1)))
                        .all()
                        .get())
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(offset(first, OffsetSpec.latest())).isEqualTo(1);
    }

    @Test
    void newTopicsAndPartitionsAppear() throws Exception {
        source.createPartitions(Map.of("m.grown", NewPartitions.increaseTo(5)))
                .all()
                .get();
        clusters.createAtSource("m.new", 2, Map.of());
        List<Stored> grown = clusters.write("m.grown", 5, "grown");
        List<Stored> added = clusters.write("m.new", 2, "new");

        Waits.await("the partitions appear")
                .until(() -> clusters.target.await("m.grown", partition -> true).size() == 5);
        clusters.target.awaitLatestMetadata(); // another broker may still describe three partitions
        clusters.awaitRecords("m.grown", grown);
        clusters.awaitRecords("m.new", added);
    }

    @Test
    void resumedLinkCopiesWhatItMissed() throws Exception {
        List<Stored> before = clusters.write("m.paused", 3, "before");
        clusters.awaitRecords("m.paused", before);

        clusters.alter(AlterMirrorRequest.pause(LINK));
        Waits.await("the link is paused").until(() -> clusters.status().state() == MirrorStatus.State.PAUSED);
        List<Stored> during = clusters.write("m.paused", 3, "during");
        clusters.createAtSource("m.missed", 1, Map.of());
        List<Stored> missed = clusters.write("m.missed", 1, "during");
        assertThat(target.listTopics().names().get()).doesNotContain("m.missed");
        clusters.alter(AlterMirrorRequest.resume(LINK));

        clusters.awaitRecords("m.paused", concat(before, during));
        clusters.awaitRecords("m.missed", missed);
    }

    @Test
    void recreatedTopicStopsUntilItsCopyIsDeleted() throws Exception {
        List<Stored> old = clusters.write("m.recreated", 3, "old");
        clusters.awaitRecords("m.recreated", old);

        source.deleteTopics(List.of("m.recreated")).all().get();
        clusters.createAtSource("m.recreated", 3, Map.of());
        List<Stored> fresh;
        try (var producer = clusters.source.producer()) {
            fresh = concat(
                    LinkedClusters.write(producer, "m.recreated", 3, "new"),
                    LinkedClusters.write(producer, "m.recreated", 3, "newer"));
        }

        Waits.await("only the recreated topic stops")
                .untilAsserted(
                        () -> assertThat(stopped()).containsExactly("m.recreated-0", "m.recreated-1", "m.recreated-2"));
        clusters.awaitRecords("m.sibling", clusters.write("m.sibling", 3, "unaffected"));
        clusters.awaitRecords("m.recreated", old);

        deleteCopy("m.recreated");
        clusters.awaitRecords("m.recreated", fresh);
        Waits.await("no partition is stopped").until(() -> stopped().isEmpty());
    }

    @Test
    void deletedCopyIsCopiedAgain() throws Exception {
        List<Stored> written = clusters.write("m.deleted", 3, "kept at the source");
        clusters.awaitRecords("m.deleted", written);

        deleteCopy("m.deleted");

        clusters.awaitRecords("m.deleted", written);
    }

    @Test
    void promotedPrefixIsWritableWhileTheRestIsCopied() throws Exception {
        TopicPartition consumed = new TopicPartition("m.moved.a", 0);
        List<Stored> copied = clusters.write("m.moved.a", 3, "copied");
        long promotion;
        try (var producer = clusters.source.producer("transactional.id", "moved", "transaction.timeout.ms", "600000")) {
            // The group's first offset is pending while the promotion reads the offsets for the last time.
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(Map.of(consumed, new OffsetAndMetadata(1)), groupWithoutMembers("moved"));
            promotion = promote("m.moved.", false);
            Waits.await("the promotion waits for the transaction")
                    .until(() -> clusters.status()
                            .activity()
                            .driver()
                            .map(driver -> driver.waitingFor().getOrDefault(promotion, ""))
                            .filter(obstacle -> obstacle.contains("last group offsets"))
                            .isPresent());
            producer.commitTransaction();
        }

        assertThat(clusters.awaitPromotion(promotion)).isEmpty();

        assertThat(committed("moved")).isEqualTo(Map.of(consumed, new OffsetAndMetadata(1)));
        clusters.write("m.moved.a", 3, "stays at the source");
        clusters.awaitRecords("m.kept", clusters.write("m.kept", 3, "still copied"));
        awaitAcl();
        try (var producer = LinkedClusters.producer(clusters.throughGateway())) {
            clusters.awaitRecords("m.moved.a", concat(copied, LinkedClusters.write(producer, "m.moved.a", 3, "local")));
            assertThatThrownBy(() -> LinkedClusters.write(producer, "m.kept", 1, "local"))
                    .hasCauseInstanceOf(PolicyViolationException.class);
        }
        setRetention(target, "m.moved.a", "123456789");
    }

    @Test
    void keysAreReadOnACopyAndAppendedAfterItsPromotion() throws Exception {
        clusters.alter(AlterMirrorRequest.pause(LINK)); // so that the copy is created with the partitioner
        Waits.await("the link is paused").until(() -> clusters.status().state() == MirrorStatus.State.PAUSED);
        ScatteredKey key = ScatteredKey.create(clusters.source, "m.keyed");
        clusters.alter(AlterMirrorRequest.resume(LINK));
        clusters.awaitRecords(
                "m.keyed",
                Stream.of(0, 1, 2)
                        .map(i -> new Stored("m.keyed", i, 0, "v" + i))
                        .toList());
        key.assertHistory(clusters.target.node(1), AS_ADMIN);

        assertThat(clusters.awaitPromotion(promote("m.keyed", false))).isEmpty();

        key.assertHistoryAndAppend(clusters.target.node(2), AS_ADMIN);
    }

    @Test
    void largePromotionResumesCopyingForAProducer() throws Exception {
        clusters.createAtSource("m.large", 2_100, Map.of());
        long promotion = promote("m.large", false);
        Waits.await("the topic stops").until(() -> clusters.status().topics().stopping() > 0);

        List<Stored> written = clusters.write("m.large", 3, "late");

        assertThat(clusters.awaitPromotion(promotion)).isEmpty();
        clusters.awaitRecords("m.large", written);
    }

    @Test
    @Order(LATE)
    void copyingResumesAfterTheDriverAndAShardLeaderStop() throws Exception {
        List<Stored> written = clusters.write("m.failover", 3, "before");
        clusters.awaitRecords("m.failover", written);
        int driver = clusters.status().driver();
        int leader = clusters.target.leader("m.failover");

        for (int node : Stream.of(leader, driver).distinct().toList()) {
            clusters.target.awaitInSync("m.wide", 3); // covers every shard of the pool
            clusters.target.take(node).close();
            written = concat(written, clusters.write("m.failover", 3, "without node " + node));
            clusters.awaitRecords("m.failover", written);
            setRetention(source, "m.failover", "10000000" + node);
            Waits.await("a running broker drives the link")
                    .until(() -> retention("m.failover").equals("10000000" + node));
            clusters.target.start(node);
            clusters.target.awaitLatestMetadata();
        }

        clusters.target.awaitInSync("m.failover", 3);
        clusters.awaitRecords("m.failover", concat(written, clusters.write("m.failover", 3, "after")));
        assertThat(stopped()).isEmpty();
    }

    @Test
    @Order(LATE + 1)
    void forcedPromotionAbortsTheOpenTransactionOfALostSource() throws Exception {
        List<Stored> committed = clusters.write("m.lost", 3, "committed");
        var producer = clusters.source.producer("transactional.id", "lost", "transaction.timeout.ms", "600000");
        try {
            producer.initTransactions();
            producer.beginTransaction();
            clusters.awaitRecords("m.lost", concat(committed, LinkedClusters.write(producer, "m.lost", 3, "open")));
            clusters.stopSource();
        } finally {
            producer.close(Duration.ZERO);
        }

        List<String> report = clusters.awaitPromotion(promote("m.lost", true));

        assertThat(String.join("\n", report))
                .contains("may be missing", "m.lost-0 had an open transaction from offset 1");
        try (var local = LinkedClusters.producer(clusters.direct())) {
            clusters.awaitRecords(
                    "m.lost", concat(committed, LinkedClusters.write(local, "m.lost", 3, "local")), READ_COMMITTED);
        }
    }

    @Test
    void rejectedLoginDoesNotRevealThePassword() {
        AlterMirrorResponse response = clusters.attempt(AlterMirrorRequest.create(
                "west", clusters.source.bootstrap(1), LinkedClusters.login("unknown", PASSWORD), List.of("w."), 0));

        assertThat(response.error()).isEqualTo(Errors.INVALID_CONFIG);
        assertThat(response.message()).doesNotContain(PASSWORD);
    }

    @Test
    @Order(LATE + 2)
    void passwordAppearsInNoResponseOrLog() throws Exception {
        List<String> responses = new ArrayList<>(List.of(clusters.status().toString()));
        for (String path : List.of("/v1/mirrors", "/v1/mirrors/" + LINK, "/v1/topics/m.wide", "/metrics")) {
            // Leadership may still be returning to the nodes that an earlier test has restarted.
            TestHttpClient.Reply reply = Waits.await(path + " is available")
                    .until(() -> http().get(path, AS_ADMIN), next -> next.status() != 503);
            assertThat(reply.status()).as(path).isEqualTo(200);
            responses.add(reply.text());
        }

        assertThat(responses).noneMatch(text -> text.contains(PASSWORD));
        assertThat(LOGGED).anyMatch(line -> line.contains("link=" + LINK)).noneMatch(line -> line.contains(PASSWORD));
    }

    // ---- helpers

    private static long promote(String prefix, boolean force) {
        return clusters.alter(AlterMirrorRequest.promote(LINK, TopicScope.prefix(prefix), force))
                .promotionId();
    }

    /** Deletes a mirrored topic, and waits until every broker knows its next copy. */
    private static void deleteCopy(String topic) throws Exception {
        Uuid old = clusters.target.describe(topic).topicId();
        target.deleteTopics(List.of(topic)).all().get();
        for (int id = 1; id <= 3; id++) {
            try (RawConnection broker =
                    new RawConnection(clusters.target.node(id).port())) {
                var request = new MetadataRequestData()
                        .setAllowAutoTopicCreation(false)
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(topic)));
                Waits.await(topic + " has a new id").until(() -> {
                    MetadataResponseData response = broker.call(ApiKeys.METADATA, (short) 12, request);
                    return !List.of(old, Uuid.ZERO_UUID)
                            .contains(response.topics().find(topic).topicId());
                });
            }
        }
    }

    /** Waits until every broker knows the copied ACL. */
    private static void awaitAcl() throws Exception {
        var request = new DescribeAclsRequest.Builder(AclBindingFilter.ANY)
                .build((short) 3)
                .data();
        for (int id = 1; id <= 3; id++) {
            try (RawConnection broker =
                    new RawConnection(clusters.target.node(id).port())) {
                Waits.await("the ACL arrives").until(() -> {
                    DescribeAclsResponseData response = broker.call(ApiKeys.DESCRIBE_ACLS, (short) 3, request);
                    return DescribeAclsResponse.aclBindings(response.resources())
                            .equals(List.of(ACL));
                });
            }
        }
    }

    private static List<String> stopped() {
        return clusters.status().activity().partitions().stream()
                .filter(MirrorActivity.Partition::stopped)
                .map(one -> one.topic() + "-" + one.partition())
                .sorted()
                .toList();
    }

    private static long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return target.listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    private static Map<TopicPartition, OffsetAndMetadata> committed(String group) throws Exception {
        return target.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get();
    }

    @SuppressWarnings("removal") // only a consumer can create group metadata otherwise
    private static ConsumerGroupMetadata groupWithoutMembers(String group) {
        return new ConsumerGroupMetadata(group);
    }

    private static String retention(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return target.describeConfigs(List.of(resource))
                .all()
                .get()
                .get(resource)
                .get("retention.ms")
                .value();
    }

    private static void setRetention(Admin admin, String topic, String ms) throws Exception {
        var set = new AlterConfigOp(new ConfigEntry("retention.ms", ms), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(set)))
                .all()
                .get();
    }

    private static TestHttpClient http() {
        return new TestHttpClient(clusters.target.node(1).adminAddress());
    }

    private static List<Stored> concat(List<Stored> first, List<Stored> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
