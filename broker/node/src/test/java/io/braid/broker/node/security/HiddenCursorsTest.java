package io.braid.broker.node.security;

import static io.braid.broker.node.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestNode;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.ProtocolClient;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.ListPageResponse;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.PageResponse;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests paged listings for users who may describe only the resources with the prefix "open". */
@Timeout(180)
class HiddenCursorsTest {
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final int COORDINATOR_PARTITIONS = 50;
    /** More ids than one partition contributes to a page. */
    private static final int HIDDEN_IDS = 250;

    private static TestNode node;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        node = TestNode.start(
                data,
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                LOGIN + " user_admin=\"p\" user_clerk=\"p\";",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin",
                "offsets.topic.num.partitions",
                "" + COORDINATOR_PARTITIONS,
                "transaction.state.log.num.partitions",
                "" + COORDINATOR_PARTITIONS);
        admin = Admin.create(Map.of(
                "bootstrap.servers",
                node.bootstrap(1),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + " username=\"admin\" password=\"p\";"));
        admin.createAcls(Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                        .map(type -> new AclBinding(
                                new ResourcePattern(type, "open", PatternType.PREFIXED),
                                new AccessControlEntry("User:*", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW)))
                        .toList())
                .all()
                .get();
        admin.createTopics(Stream.of("hidden.a", "open1.a", "open2.a", "secret.a")
                        .map(name -> new NewTopic(name, 1, (short) 1))
                        .toList())
                .all()
                .get();
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @Test
    void httpListsOfTopicsEndWithTheLastVisibleOne() throws Exception {
        assertThat(get("/v1/topics?limit=1").path("next").asText()).isEqualTo("open1.a");
        JsonNode topics = get("/v1/topics?limit=1&after=open1.a");
        assertThat(topics.findValuesAsText("name")).containsExactly("open2.a");
        assertThat(topics.has("next")).isFalse();

        assertThat(get("/v1/topics?separator=.&limit=1").path("next").asText()).isEqualTo("open1.");
        JsonNode levels = get("/v1/topics?separator=.&limit=1&after=open1.");
        assertThat(levels.findValuesAsText("prefix")).containsExactly("open2.");
        assertThat(levels.has("next")).isFalse();
    }

    @Test
    void groupPageSkipsHiddenGroups() throws Exception {
        Map<TopicPartition, OffsetAndMetadata> offset =
                Map.of(new TopicPartition("open1.a", 0), new OffsetAndMetadata(0));
        for (var committed : ids().stream()
                .map(id -> admin.alterConsumerGroupOffsets(id, offset).all())
                .toList()) {
            committed.get();
        }

        GroupsPageResponse page = (GroupsPageResponse) requestPage(new GroupsPageRequest("", "", List.of(), List.of()));

        assertThat(page.next()).isEmpty();
        assertThat(page.groups()).extracting(GroupsPageResponse.Group::id).containsExactly("open");
    }

    @Test
    void transactionPageSkipsHiddenIds() throws Exception {
        admin.createAcls(List.of(new AclBinding(
                        new ResourcePattern(ResourceType.TRANSACTIONAL_ID, "*", PatternType.LITERAL),
                        new AccessControlEntry("User:*", "127.0.0.2", AclOperation.WRITE, AclPermissionType.ALLOW))))
                .all()
                .get();
        admin.fenceProducers(List.of("open")).all().get(); // creates the coordinator's topic
        try (RawConnection producer = new RawConnection(node, "127.0.0.2")) {
            for (String id : ids()) {
                InitProducerIdRequestData request =
                        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
                awaitLong("the producer " + id + " is initialized").until(() -> {
                    InitProducerIdResponseData response = producer.call(ApiKeys.INIT_PRODUCER_ID, 1, request);
                    if (response.errorCode() != 0) {
                        assertThat(Errors.forCode(response.errorCode()).exception())
                                .isInstanceOf(RetriableException.class);
                    }
                    return response.errorCode() == 0;
                });
            }
        }

        ListPageResponse page = (ListPageResponse)
                requestPage(new ListPageRequest(PageApis.TRANSACTIONS, "", new ListTransactionsRequestData()));

        assertThat(page.next()).isEmpty();
        assertThat(((ListTransactionsResponseData) page.response()).transactionStates())
                .extracting(TransactionState::transactionalId)
                .containsExactly("open");
    }

    /** Returns hidden ids that share a coordinator partition, and one visible id that sorts after them. */
    private static List<String> ids() {
        Stream<String> hidden = IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "hidden-" + i)
                .filter(id -> (id.hashCode() & Integer.MAX_VALUE) % COORDINATOR_PARTITIONS == 0)
                .limit(HIDDEN_IDS);
        return Stream.concat(hidden, Stream.of("open")).toList();
    }

    private static JsonNode get(String path) throws Exception {
        String login = Base64.getEncoder().encodeToString("clerk:p".getBytes(StandardCharsets.UTF_8));
        TestHttpClient.Reply reply =
                new TestHttpClient(node.adminAddress()).get(path, "authorization", "Basic " + login);
        assertThat(reply.status()).as(reply.text()).isEqualTo(200);
        return reply.json();
    }

    /** Sends a page request as ANONYMOUS. */
    private static ApiMessage requestPage(ApiMessage request) throws Exception {
        ApiCatalog.Builder catalog = ApiCatalog.builder();
        catalog.add(PageApis.api(request.apiKey()));
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        try (ProtocolClient client = ProtocolClient.connect("127.0.0.1", node.port(), catalog.build(), loop)
                .get()) {
            while (true) {
                PageResponse page =
                        (PageResponse) client.send(request.apiKey(), PageApis.VERSION, request, Duration.ofMinutes(2))
                                .get();
                if (page.error() != Errors.COORDINATOR_LOAD_IN_PROGRESS) {
                    return page;
                }
            }
        } finally {
            var unused = loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
