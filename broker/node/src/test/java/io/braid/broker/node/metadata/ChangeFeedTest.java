package io.braid.broker.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedRequest;
import io.braid.broker.feed.FeedResponse;
import io.braid.broker.feed.RulesRequest;
import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.SchemasResponse;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceChanges;
import io.braid.broker.mirror.source.SourceChanges.Change;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.standby.BraidCatalog;
import io.braid.broker.mirror.standby.BraidChanges;
import io.braid.broker.mirror.sync.SourceCatalog;
import io.braid.broker.mirror.sync.SourceOffset;
import io.braid.broker.mirror.sync.SourceTopic;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.broker.node.Limit;
import io.braid.broker.node.Limit.Kind;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.TestSchemaTable;
import io.braid.broker.node.Waits;
import io.braid.broker.node.gateway.GatewayTest;
import io.braid.controller.SchemaCopy;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the feeds of a cluster of three nodes with the code that a standby uses. */
@Timeout(120)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ChangeFeedTest {
    private static final int PARTITIONS = 12;

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;
    private static EventLoopGroup loops;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        List<String> settings = new ArrayList<>(GatewayTest.GATEWAYS);
        settings.addAll(List.of("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"));
        settings.addAll(List.of(
                "auto.leader.rebalance.enable",
                "false",
                "allow.everyone.if.no.acl.found",
                "true",
                "shards.per.pool",
                "3",
                "offsets.topic.num.partitions",
                "3"));
        cluster = TestCluster.inThisJvm(data, 3, settings.toArray(String[]::new));
        loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        producer = new KafkaProducer<>(GatewayTest.client(cluster.bootstrap()));
    }

    @AfterAll
    static void stop() throws Exception {
        producer.close();
        var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        cluster.close();
    }

    private static void createTopics(String... names) throws Exception {
        for (String name : names) {
            cluster.createTopic(name, PARTITIONS, Map.of());
            cluster.awaitInSync(name, 3);
        }
    }

    private static Change write(String topic, int partition) throws Exception {
        producer.send(new ProducerRecord<>(topic, partition, "key", "value")).get();
        return new Change(topic, partition);
    }

    private static <T> T onLoop(Supplier<CompletableFuture<T>> call) throws Exception {
        return CompletableFuture.completedFuture(call)
                .thenComposeAsync(Supplier::get, loops)
                .get();
    }

    private static SourceConnector connector(String bootstrap) {
        return new SourceConnector(
                NodeRuntime.SYSTEM,
                "test",
                SourceSettings.of(bootstrap, Map.of(), PermittedLogins.NONE),
                loops.next(),
                new LargeFrames(1 << 24));
    }

    private static Optional<SourceChanges> open(String bootstrap, String prefix) throws Exception {
        MirrorLink link = link(bootstrap, prefix);
        return onLoop(() -> BraidChanges.open(connector(bootstrap), link));
    }

    private static MirrorLink link(String bootstrap, String prefix) {
        String clusterId = cluster.admin()
                .describeCluster()
                .clusterId()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
        MirrorSource source = new MirrorSource(bootstrap, SecretSettings.NONE, clusterId);
        return MirrorLink.of(Uuid.randomUuid(), "test", source, List.of(prefix), 0);
    }

    /** Returns the changes up to the first poll that claims to be current. */
    private static Set<Change> catchUp(SourceChanges feed) throws Exception {
        Set<Change> changes = new HashSet<>();
        SourceChanges.Page page;
        do {
            page = onLoop(feed::poll);
            changes.addAll(page.changes());
        } while (!page.current());
        return changes;
    }

    @ParameterizedTest
    @ValueSource(strings = {"direct.", "gateway."})
    void feedReportsThePartitionsWithDataAndThenOnlyChanges(String prefix) throws Exception {
        String topic = prefix + "orders";
        createTopics(topic, prefix + "idle", "other-" + prefix);
        Set<Change> before = Set.of(write(topic, 0), write(topic, 1), write(topic, 2));
        write("other-" + prefix, 0);
        SourceChanges feed = open(prefix.equals("direct.") ? cluster.bootstrap() : cluster.gateway(2), prefix)
                .orElseThrow();

        assertThat(catchUp(feed)).isEqualTo(before);
        assertThat(catchUp(feed)).isEmpty();

        Set<Change> later = Set.of(write(topic, 2), write(topic, 3), write(topic, 4));
        write("other-" + prefix, 1);
        assertThat(catchUp(feed)).isEqualTo(later);

        cluster.admin()
                .deleteRecords(Map.of(new TopicPartition(topic, 1), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();
        assertThat(catchUp(feed)).containsExactly(new Change(topic, 1));
        loops.execute(feed::close);
    }

    @Test
    @Order(Order.DEFAULT + 1) // the restart changes leaders, which resets the feeds of other tests
    void feedMissesNoWriteBeforeOrAfterALeaderChange() throws Exception {
        createTopics("failover");
        SourceChanges feed = open(cluster.bootstrap(), "failover").orElseThrow();
        assertThat(catchUp(feed)).isEmpty();
        Set<Change> written = new HashSet<>(Set.of(write("failover", 0), write("failover", 1), write("failover", 2)));

        cluster.take(3).close();
        written.addAll(Set.of(write("failover", 3), write("failover", 4), write("failover", 5)));

        assertThat(catchUp(feed)).isEqualTo(written);
        cluster.start(3);
        cluster.awaitInSync("failover", 3);
        Change last = write("failover", 6);
        assertThat(catchUp(feed)).contains(last);
        loops.execute(feed::close);
    }

    @Test
    void catalogReportsChangedTopicsRulesAndOffsetsOnly() throws Exception {
        createTopics("catalog.a", "catalog.b.1");
        commit("catalog.a", 1);
        commit("catalog.b.1", 1);
        cluster.awaitLatestMetadata();
        MirrorLink link = link(cluster.gateway(1), "catalog.");
        try (BraidCatalog catalog = new BraidCatalog(
                NodeRuntime.SYSTEM,
                link,
                SourceSettings.of(cluster.gateway(1), Map.of(), PermittedLogins.NONE),
                cluster.admin())) {
            assertThat(topics(catalog))
                    .isEqualTo(catalog.describe(List.of("catalog.a", "catalog.b.1")).stream()
                            // Only the feed reports that a topic is viewable.
                            .map(one -> new SourceTopic(
                                    one.name(), one.id(), one.partitionCount(), one.settings(), one.replicas(), true))
                            .toList());
            assertThat(topics(catalog)).isEmpty();
            Waits.await("the end of complete reads")
                    .until(() -> offsets(catalog).isEmpty());

            commit("catalog.a", 2);
            commit("catalog.b.1", 1);
            List<SourceOffset> changed = new ArrayList<>();
            Waits.await("the commit").until(() -> changed.addAll(offsets(catalog)));
            assertThat(changed).contains(new SourceOffset("catalog.a", 0, 2, ""));

            AlterConfigOp retention =
                    new AlterConfigOp(new ConfigEntry("retention.ms", "5000"), AlterConfigOp.OpType.SET);
            cluster.admin()
                    .incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "catalog.b.*"), List.of(retention)))
                    .all()
                    .get();
            cluster.awaitLatestMetadata();
            assertThat(catalog.rules(false)).contains(Map.of("catalog.b.", Map.of("retention.ms", "5000")));
            assertThat(topics(catalog))
                    .singleElement()
                    .satisfies(
                            topic -> assertThat(topic.settings().orElseThrow().inherited())
                                    .containsEntry("retention.ms", "5000"));

            cluster.admin().deleteTopics(List.of("catalog.a")).all().get();
            cluster.awaitLatestMetadata();
            assertThat(topics(catalog)).containsExactly(SourceTopic.missing("catalog.a"));
        }
    }

    private static void commit(String topic, long offset) throws Exception {
        cluster.admin()
                .alterConsumerGroupOffsets(
                        "readers", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)))
                .all()
                .get();
    }

    private static List<SourceTopic> topics(SourceCatalog catalog) {
        List<SourceTopic> topics = new ArrayList<>();
        catalog.topics(name -> true, false, topics::addAll);
        return topics;
    }

    private static List<SourceOffset> offsets(SourceCatalog catalog) {
        List<SourceOffset> all = new ArrayList<>();
        catalog.offsets(false, false, new SourceCatalog.OffsetSink() {
            @Override
            public void onOffsets(String groupId, List<SourceOffset> offsets) {
                all.addAll(offsets);
            }

            @Override
            public void onNote(SyncNote note) {
                throw new AssertionError(note.text());
            }
        });
        return all;
    }

    @Test
    void linkThatMayNotDescribeOneTopicOfItsPrefixGetsNoFeed() throws Exception {
        AclBinding denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "denied.secret", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.DENY));

        cluster.admin().createAcls(List.of(denial)).all().get();

        Waits.await("the denial").until(() -> {
            Optional<SourceChanges> feed = open(cluster.bootstrap(), "denied.");
            feed.ifPresent(opened -> loops.execute(opened::close));
            return feed.isEmpty();
        });
    }

    @Test
    void schemaFeedOmitsNamedSubjectsThatTheLinkMayNotRead() throws Exception {
        AclBinding denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "private", PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.DESCRIBE, AclPermissionType.DENY));
        cluster.admin().createAcls(List.of(denial)).all().get();
        List<String> subjects = List.of("private-value", "public-value");
        subjects.forEach(subject -> new TestSchemaTable(cluster.node(1)).register(subject, subject));

        var page = (SchemasResponse) send(1, new SchemasRequest(1, List.of("typed."), subjects, "", -1, 0, true));

        assertThat(page.copies()).extracting(SchemaCopy::subject).containsExactly("public-value");
        assertThat(page.otherSubjects()).isZero();
    }

    @Test
    @Limit(
            kind = Kind.INPUT,
            of = "Prefixes in a request for a change feed",
            value = FeedApis.MAX_PREFIXES,
            unit = "prefixes",
            error = "`INVALID_REQUEST`")
    void requestWithTooManyPrefixesIsRejected() throws Exception {
        List<String> prefixes = Collections.nCopies(FeedApis.MAX_PREFIXES + 1, "x");

        assertThat(send(1, new RulesRequest(1, prefixes, "")).error()).isEqualTo(Errors.INVALID_REQUEST);
    }

    private static FeedResponse send(int broker, FeedRequest request) throws Exception {
        try (ProtocolClient client = ProtocolClient.connect(
                        "127.0.0.1", cluster.node(broker).port(), FeedApis.CATALOG, loops)
                .get()) {
            return (FeedResponse) client.send(request.apiKey(), FeedApis.VERSION, request, Duration.ofMinutes(1))
                    .get();
        }
    }
}
