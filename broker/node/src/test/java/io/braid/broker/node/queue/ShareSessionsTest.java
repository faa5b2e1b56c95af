package io.braid.broker.node.queue;

import static io.braid.broker.node.RawShareMember.ACCEPT;
import static io.braid.broker.node.RawShareMember.RENEW;
import static io.braid.broker.node.RawShareMember.SESSIONLESS;
import static io.braid.broker.node.RawShareMember.acquired;
import static io.braid.broker.node.RawShareMember.configure;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import io.braid.broker.node.RawShareMember;
import io.braid.broker.node.RawShareMember.Acquired;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.protocol.HeapMeter;
import io.braid.protocol.message.ShareExtensions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The share session protocol is the same on a direct listener (0) and on a gateway listener (1). */
@Timeout(120)
class ShareSessionsTest {
    private static final int SESSIONS = 20;
    private static final Acquired FIRST = new Acquired(0, 0, 1);
    private static final List<String> THROTTLED_IDS = List.of("throttled-direct", "throttled-gateway");

    @TempDir
    static Path data;

    private static TestNode node;
    private static Admin admin;
    private static Uuid jobs;

    private final String group = Uuid.randomUuid().toString();

    @BeforeAll
    static void start() throws Exception {
        node = TestNode.start(
                data,
                "listeners",
                "PLAINTEXT://127.0.0.1:0,GATE://127.0.0.1:0",
                "listener.name.gate.gateway",
                "true",
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "allow.everyone.if.no.acl.found",
                "true",
                "group.share.max.share.sessions",
                Integer.toString(SESSIONS),
                "fetch.session.heap.percent",
                "1");
        admin = node.admin();
        // Quotas apply asynchronously, but before the node opens the shards of a later topic.
        for (String id : THROTTLED_IDS) {
            var client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, id));
            admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            client, List.of(new ClientQuotaAlteration.Op("consumer_byte_rate", 100.0)))))
                    .all()
                    .get();
        }
        jobs = admin.createTopics(List.of(new NewTopic("jobs", 1, (short) 1)))
                .topicId("jobs")
                .get();
        try (var producer = node.producer()) {
            producer.send(new ProducerRecord<>("jobs", new byte[100_000])).get();
            producer.send(new ProducerRecord<>("jobs", new byte[1])).get();
        }
    }

    @AfterAll
    static void stop() {
        admin.close();
        node.close();
    }

    @BeforeEach
    void startAtEarliest() throws Exception {
        configure(admin, ConfigResource.Type.GROUP, group, "share.auto.offset.reset", "earliest");
    }

    private RawShareMember member(int listener, String id) throws IOException {
        return new RawShareMember(node.bootstrap(listener), group, id, jobs, 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void protocolViolationsGetKafkasErrors(int listener) throws Exception {
        try (var member = member(listener, "a")) {
            assertThat(member.error(member.request(1, 1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
            assertThat(member.error(member.request(0, 1).setGroupId(null))).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(member.error(member.request(0, 1).setMemberId("m".repeat(37))))
                    .isEqualTo(Errors.INVALID_REQUEST);
            assertThat(member.error(member.request(0, 1).setIsRenewAck(true))).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(member.error(RawShareMember.fetchOf(group, Uuid.ONE_UUID, 1)))
                    .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
            assertThat(member.acknowledge(0, FIRST, ACCEPT)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);

            assertThat(member.fetch(0, 1)).containsExactly(FIRST);

            assertThat(member.acknowledge(2, FIRST, ACCEPT)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
            assertThat(member.acknowledge(1, FIRST, 9)).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(member.acknowledge(2, new Acquired(1, 0, 1), ACCEPT))
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(member.acknowledge(3, FIRST, RENEW)).isEqualTo(Errors.NONE);
            assertThat(member.acknowledge(-1, FIRST, ACCEPT)).isEqualTo(Errors.NONE);
            assertThat(member.error(member.request(4, 1))).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void closingAndDisconnectingReleaseLocksButReopeningKeepsThem(int listener) throws Exception {
        configure(admin, ConfigResource.Type.GROUP, group, "share.record.lock.duration.ms", "600000");
        try (var first = member(listener, "a")) {
            assertThat(first.fetch(0, 1)).containsExactly(FIRST);
            assertThat(first.fetch(0, 1)).containsExactly(new Acquired(0, 1, 1));
            assertThat(first.acknowledge(-1, FIRST, ACCEPT)).isEqualTo(Errors.NONE);
            try (var second = member(listener, "b")) {
                assertThat(second.fetch(0, 5)).containsExactly(new Acquired(0, 1, 2));
            }
            assertThat(first.fetch(0, 5)).containsExactly(new Acquired(0, 1, 3));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void sessionlessLockOutlivesItsConnectionAndCanBeReturned(int listener) throws Exception {
        try (var member = member(listener, "a")) {
            assertThat(member.fetch(SESSIONLESS, 1)).containsExactly(FIRST);
        }
        try (var member = member(listener, "a");
                var other = member(listener, "b")) {
            assertThat(other.acknowledge(SESSIONLESS, FIRST, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
            assertThat(member.acknowledge(SESSIONLESS, FIRST, ShareExtensions.RETURN))
                    .isEqualTo(Errors.NONE);
            assertThat(other.fetch(SESSIONLESS, 1)).containsExactly(FIRST);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void consumerOverItsQuotaIsThrottledAndLocksNothing(int listener) throws Exception {
        String clientId = THROTTLED_IDS.get(listener);
        for (int expected : new int[] {1, 0}) {
            try (var member = member(listener, "a")) {
                member.connection.send(ApiKeys.SHARE_FETCH, 2, clientId, member.request(SESSIONLESS, 1));
                ShareFetchResponseData response = member.connection.receive(ApiKeys.SHARE_FETCH, 2);

                assertThat(acquired(response)).hasSize(expected);
                assertThat(response.throttleTimeMs()).isPositive();
            }
        }
    }

    @Test
    void oneDeniedTopicDeniesAQueueOverItsView() throws Exception {
        NewTopic view = new NewTopic("all", Optional.empty(), Optional.empty()).configs(Map.of("view.of", "job"));
        ShareFetchRequestData fetch = RawShareMember.fetchOf(
                group, admin.createTopics(List.of(view)).topicId("all").get(), 1);
        Waits.awaitLeaders(admin, "all");
        try (var member = member(0, "a")) {
            assertThat(member.error(fetch)).isEqualTo(Errors.NONE);

            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "jobs.secret", PatternType.LITERAL),
                            new AccessControlEntry("User:*", "*", AclOperation.READ, AclPermissionType.DENY))))
                    .all()
                    .get();

            assertThat(member.error(fetch)).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Limit(
            kind = Limit.Kind.SHARED,
            of = "Share sessions",
            setting = "group.share.max.share.sessions",
            error = "`SHARE_SESSION_LIMIT_REACHED`")
    void sessionsAreLimited(int listener) throws Exception {
        try (var member = member(listener, "a")) {
            for (int i = 0; i < SESSIONS; i++) {
                ShareFetchRequestData open =
                        member.request(0, 1).setMemberId("m" + i).setMaxWaitMs(0);
                Waits.await("earlier tests have disconnected").until(() -> member.error(open) == Errors.NONE);
            }

            ShareFetchResponseData response = member.call(member.request(0, 1).setMaxWaitMs(1));

            assertThat(response.errorCode()).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED.code());
            assertThat(response.errorMessage()).contains("group.share.max.share.sessions");
            for (int i = 0; i < SESSIONS; i++) {
                assertThat(member.error(member.request(-1, 0).setMemberId("m" + i)))
                        .isEqualTo(Errors.NONE);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Limit(
            kind = Limit.Kind.STATE,
            of = "Partitions in share sessions, together with fetch sessions",
            setting = "fetch.session.heap.percent",
            error = "`SHARE_SESSION_LIMIT_REACHED`")
    void partitionsOfSessionsAreLimited(int listener) throws Exception {
        int partitions = (int) (Runtime.getRuntime().maxMemory() / 100 / HeapMeter.SESSION_PARTITION_BYTES);
        try (var member = new RawShareMember(node.bootstrap(listener), group, "a", jobs, partitions)) {
            ShareFetchResponseData response = member.call(member.request(0, 1).setMaxWaitMs(0));

            assertThat(response.errorCode()).isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED.code());
            assertThat(response.errorMessage()).contains("fetch.session.heap.percent");
        }
    }
}
