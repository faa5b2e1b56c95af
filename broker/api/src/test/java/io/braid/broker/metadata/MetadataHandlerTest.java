package io.braid.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.admin.Fixture;
import io.braid.broker.handler.GatewayView;
import io.braid.controller.Command;
import io.braid.image.TopicImage;
import io.braid.image.acl.ResourceName;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

class MetadataHandlerTest {

    private final Fixture cluster = new Fixture();

    @Test
    void listingsAuthorizeOnlyTheTopicsThatAnAclMatches() {
        List.of("bank.a", "shop.a", "shop.denied", "shop.z", "zoo").forEach(name -> cluster.create(name, 1));
        List<String> checked = new ArrayList<>();
        cluster.authorizer = new Authorizer() {
            @Override
            public boolean allows(Caller caller, AclOperation operation, ResourceType type, String name) {
                checked.add(name);
                return name.startsWith("shop.") && !name.endsWith("denied");
            }

            @Override
            public Optional<List<ResourceName>> allowedPatterns(
                    Caller caller, AclOperation operation, ResourceType type) {
                return Optional.of(List.of(new ResourceName(type.code(), true, "shop.")));
            }
        };

        assertThat(names(send(12, new MetadataRequestData().setTopics(null)))).containsExactly("shop.a", "shop.z");
        DescribeTopicPartitionsResponseData page =
                cluster.send(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, 0, new DescribeTopicPartitionsRequestData());

        assertThat(page.topics()).hasSize(2);
        assertThat(checked).containsOnly("shop.a", "shop.denied", "shop.z");
    }

    @Test
    void returnsBrokersClusterAndControllerInEveryVersion() {
        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataResponseData response = send(version, named());

            assertThat(response.brokers()).hasSize(1);
            assertThat(response.brokers().find(1).host()).isEqualTo("broker-1");
            assertThat(response.brokers().find(1).port()).isEqualTo(9092);
            assertThat(response.controllerId()).isEqualTo(version >= 1 ? 1 : -1);
            assertThat(response.clusterId()).isEqualTo(version >= 2 ? "local" : null);
        }
    }

    @Test
    void partitionsHaveMetadataOfTheirShard() {
        TopicImage topic = cluster.create("orders", 40);

        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataResponseTopic response =
                    send(version, named("orders")).topics().find("orders");

            assertThat(response.errorCode()).isZero();
            assertThat(response.isInternal()).isFalse();
            assertThat(response.topicId()).isEqualTo(version >= 10 ? topic.id() : Uuid.ZERO_UUID);
            assertThat(response.partitions()).hasSize(40);
            for (int p = 0; p < 40; p++) {
                ShardImage shard = cluster.image().shardOf(topic, p);
                MetadataResponsePartition partition = response.partitions().get(p);
                assertThat(partition.partitionIndex()).isEqualTo(p);
                assertThat(partition.errorCode()).isZero();
                assertThat(partition.leaderId()).isEqualTo(1);
                assertThat(partition.leaderEpoch()).isEqualTo(version >= 7 ? shard.leaderEpoch() : -1);
                assertThat(partition.replicaNodes()).containsExactly(1);
                assertThat(partition.isrNodes()).containsExactly(1);
                assertThat(partition.offlineReplicas()).isEmpty();
            }
        }
    }

    @Test
    void wideTopicsEncodeLikeTheGeneratedClass() {
        cluster.create("early", 1);
        cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9092);
        long epoch = cluster.controller.addBroker(3, Fixture.LISTENER, "broker-3", 9092);
        Placement early = cluster.topic("early").placements().last();
        Placement late = cluster.create("late", 1).placements().last();
        cluster.controller.apply(new Command.FenceBroker(3, epoch));
        ListenerView view = new ListenerView(cluster.image(), Fixture.LISTENER, 1, ShardReadiness.ALWAYS);
        // The second placement has a shard that does not exist, so its entries differ in size.
        Placements placements = Placements.of(early).and(new Placement(3, late.poolId(), 0, 1, late.modulus() + 1));

        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataTopics topics = new MetadataTopics(view, version, false);
            for (int count : new int[] {4, 126, 127, 1_000, 1_001, 70_000}) {
                TopicImage topic = new TopicImage(
                        new Uuid(1, 2),
                        "wide",
                        count,
                        false,
                        placements,
                        cluster.topic("late").configs());
                MetadataResponseTopic wide = topics.withPartitions(topic)
                        .setName("wide")
                        .setTopicId(topic.id())
                        .setIsInternal(true);
                if (version >= 8) {
                    wide.setTopicAuthorizedOperations(77);
                }

                ByteBuffer expected = MessageUtil.toByteBufferAccessor(wide.duplicate(), version)
                        .buffer();
                assertThat(MessageUtil.toByteBufferAccessor(wide, version).buffer())
                        .as("version %d, %d partitions", version, count)
                        .isEqualTo(expected);
                assertThat(wide.size(new ObjectSerializationCache(), version)).isEqualTo(expected.remaining());
            }
        }
    }

    @Test
    void listsAllTopicsForNullAndForEmptyListInVersion0() {
        cluster.create("a", 1);
        cluster.create("b", 3);

        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataRequestData all = new MetadataRequestData().setTopics(version == 0 ? List.of() : null);
            assertThat(names(send(version, all))).containsExactlyInAnyOrder("a", "b");
            if (version > 0) {
                assertThat(send(version, named()).topics()).isEmpty();
            }
        }
    }

    @Test
    void findsTopicsByIdFromVersion12() {
        TopicImage topic = cluster.create("orders", 2);
        Uuid unknown = Uuid.randomUuid();

        MetadataResponseData response = send(12, byId(topic.id(), unknown));

        assertThat(response.topics()).hasSize(2);
        MetadataResponseTopic found = response.topics().find("orders");
        assertThat(found.topicId()).isEqualTo(topic.id());
        assertThat(found.partitions()).hasSize(2);
        MetadataResponseTopic missing = response.topics().find((String) null);
        assertThat(missing.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
        assertThat(missing.topicId()).isEqualTo(unknown);
    }

    @Test
    void rejectsIdsAndNullNamesInVersionsWithoutIds() {
        TopicImage topic = cluster.create("orders", 2);

        for (int version : new int[] {10, 11}) {
            MetadataRequestData request = new MetadataRequestData()
                    .setTopics(
                            List.of(new MetadataRequestTopic().setName("orders").setTopicId(topic.id())));
            assertThat(send(version, request).topics().find("orders").errorCode())
                    .isEqualTo(Errors.INVALID_REQUEST.code());
            assertThat(send(version, byId(topic.id()))
                            .topics()
                            .iterator()
                            .next()
                            .errorCode())
                    .isEqualTo(Errors.INVALID_REQUEST.code());
        }
    }

    @Test
    void autoCreatesAndReturnsMissingTopic() {
        MetadataResponseTopic created = send(13, named("fresh")).topics().find("fresh");

        assertThat(created.errorCode()).isZero();
        assertThat(created.partitions()).hasSize(1);
        assertThat(created.partitions().get(0).leaderId()).isEqualTo(1);
        assertThat(cluster.topic("fresh").id()).isEqualTo(created.topicId());
    }

    @Test
    void createsSeveralInOneCommandAndARepeatedNameOnce() {
        MetadataResponseData response = send(9, named("a", "b", "a"));

        assertThat(names(response)).containsExactly("a", "b");
        assertThat(cluster.submitted).hasSize(1);
        assertThat(((Command.CreateTopics) cluster.submitted.get(0)).topics()).hasSize(2);
    }

    @Test
    void createsNothingWhenClientDisablesAutoCreation() {
        MetadataRequestData request = named("fresh").setAllowAutoTopicCreation(false);

        for (int version = 4; version <= 13; version++) {
            assertThat(send(version, request).topics().find("fresh").errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void createsNothingWhenBrokerDisablesAutoCreation() {
        cluster.config = Map.of("auto.create.topics.enable", "false");

        assertThat(send(13, named("fresh")).topics().find("fresh").errorCode())
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void createsNeitherInvalidNorInternalNames() {
        String tooLong = "x".repeat(250);
        MetadataResponseData response =
                send(13, named("bad topic!", "", ".", "..", tooLong, "__consumer_offsets", "__transaction_state"));

        for (String name : List.of("bad topic!", "", ".", "..", tooLong)) {
            assertThat(response.topics().find(name).errorCode())
                    .as(name)
                    .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        }
        for (String name : List.of("__consumer_offsets", "__transaction_state")) {
            assertThat(response.topics().find(name).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(response.topics().find(name).isInternal()).isTrue();
        }
        assertThat(cluster.submitted).isEmpty();
    }

    @Test
    void doesNotCreateANameThatCollidesWithAnother() {
        cluster.create("a.b", 1);

        assertThat(send(13, named("a_b")).topics().find("a_b").errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
    }

    @Test
    void advertisesNoLeaderBeforeItAcceptsWrites() {
        TopicImage topic = cluster.create("orders", 2);
        int ready = topic.shardOf(1);
        int[] requested = new int[1];
        cluster.readiness = (shard, epoch) -> {
            requested[0]++;
            return shard == ready;
        };

        MetadataResponseTopic before = send(13, named("orders")).topics().find("orders");
        assertThat(before.partitions().get(0).errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(before.partitions().get(0).leaderId()).isEqualTo(-1);
        assertThat(before.partitions().get(0).leaderEpoch())
                .isEqualTo(cluster.image().shardOf(topic, 0).leaderEpoch());
        assertThat(before.partitions().get(1).leaderId()).isEqualTo(1);

        cluster.readiness = ShardReadiness.ALWAYS;
        MetadataResponseTopic after = send(13, named("orders")).topics().find("orders");
        assertThat(after.partitions().get(0).leaderId()).isEqualTo(1);
        assertThat(requested[0]).isPositive();
    }

    @Test
    void doesNotCheckReadinessOfShardsLedByOtherBrokers() {
        cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9092);
        cluster.create("orders", 60);
        cluster.readiness = (shard, epoch) -> {
            assertThat(cluster.image().shard(shard).orElseThrow().leader()).isEqualTo(Fixture.NODE);
            return false;
        };

        MetadataResponseTopic topic = send(13, named("orders")).topics().find("orders");
        assertThat(topic.partitions())
                .allMatch(p -> p.leaderId() == 2 || p.errorCode() == Errors.LEADER_NOT_AVAILABLE.code())
                .anyMatch(p -> p.leaderId() == 2);
    }

    @Test
    void returnsListenerNotFoundFromVersion6() {
        cluster.create("orders", 1);

        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataResponseData response = cluster.send(ApiKeys.METADATA, version, named("orders"), "INTERNAL");
            assertThat(response.brokers()).isEmpty();
            assertThat(response.topics().find("orders").partitions().get(0).errorCode())
                    .isEqualTo((version >= 6 ? Errors.LISTENER_NOT_FOUND : Errors.LEADER_NOT_AVAILABLE).code());
        }
    }

    @Test
    void showsFencedReplicasAsOfflineAndOmitsThemInVersion0() {
        long epoch = cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9092);
        cluster.create("orders", 30);
        cluster.controller.apply(new Command.FenceBroker(2, epoch));

        MetadataResponseTopic topic = send(13, named("orders")).topics().find("orders");
        MetadataResponseTopic old = send(0, named("orders")).topics().find("orders");
        for (int p = 0; p < 30; p++) {
            List<Integer> replicas = topic.partitions().get(p).replicaNodes();
            assertThat(topic.partitions().get(p).offlineReplicas())
                    .isEqualTo(replicas.contains(2) ? List.of(2) : List.of());
            assertThat(old.partitions().get(p).replicaNodes()).doesNotContain(2);
            if (old.partitions().get(p).leaderId() >= 0 && replicas.contains(2)) {
                assertThat(old.partitions().get(p).errorCode()).isEqualTo(Errors.REPLICA_NOT_AVAILABLE.code());
            }
        }
        assertThat(send(13, named()).brokers()).hasSize(1);
    }

    @Test
    void includesAuthorizedOperationsOnRequest() {
        cluster.create("orders", 1);
        MetadataRequestData request =
                named("orders").setIncludeTopicAuthorizedOperations(true).setIncludeClusterAuthorizedOperations(true);

        for (int version = 8; version <= 10; version++) {
            MetadataResponseData response = send(version, request);
            assertThat(response.clusterAuthorizedOperations() & 1 << AclOperation.ALTER.code())
                    .isNotZero();
            assertThat(response.topics().find("orders").topicAuthorizedOperations() & 1 << AclOperation.READ.code())
                    .isNotZero();
        }
        assertThat(send(13, named("orders")).topics().find("orders").topicAuthorizedOperations())
                .isEqualTo(Integer.MIN_VALUE);
    }

    @Test
    void hidesTopicsThatCallerMayNotDescribe() {
        cluster.create("secret", 1);
        cluster.create("open", 1);
        cluster.authorizer = (caller, operation, type, name) -> !name.equals("secret");

        MetadataResponseTopic secret =
                send(13, named("secret", "open")).topics().find("secret");
        assertThat(secret.errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(secret.topicId()).isEqualTo(Uuid.ZERO_UUID);
        assertThat(secret.partitions()).isEmpty();
        assertThat(names(send(13, new MetadataRequestData().setTopics(null)))).containsExactly("open");
    }

    @Test
    void doesNotAutoCreateWithoutPermission() {
        cluster.authorizer = (caller, operation, type, name) ->
                operation != AclOperation.CREATE || (type == ResourceType.TOPIC && name.equals("mine"));

        MetadataResponseData response = send(13, named("mine", "theirs"));
        assertThat(response.topics().find("mine").errorCode()).isZero();
        assertThat(response.topics().find("theirs").errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void streamsTheSameBytesAsTheGeneratedClassWrites() {
        IntStream.range(0, 300).forEach(i -> cluster.create("topic-" + i, 1 + i % 5));
        for (short version : ApiKeys.METADATA.allVersions()) {
            MetadataRequestData all = new MetadataRequestData()
                    .setTopics(version == 0 ? List.of() : null)
                    .setIncludeTopicAuthorizedOperations(version % 2 == 0)
                    .setIncludeClusterAuthorizedOperations(version % 3 == 0);
            MetadataResponseData streamed = send(version, all); // read back from the streamed bytes, and encoded again
            assertThat(streamed.topics()).hasSize(300);
            assertThat(streamed.topics().find("topic-299").partitions()).hasSize(5);
        }
    }

    @Test
    void servesLargeRequestsInBackground() {
        Uuid large = cluster.create("large", 30_000).id();
        cluster.create("small", 3);
        List<Runnable> background = new ArrayList<>();
        ListenerViews views = new ListenerViews(Fixture.NODE, cluster, ShardReadiness.ALWAYS, GatewayView.NONE);
        MetadataHandler handler = new MetadataHandler(
                NodeRuntime.SYSTEM, views, cluster.authorizer, null, (image, name) -> false, background::add);
        Fixture.Replies replies = new Fixture.Replies();

        handler.handle(Fixture.context(ApiKeys.METADATA, (short) 13, named("small"), replies));
        assertThat(replies.responses).hasSize(1);
        handler.handle(Fixture.context(ApiKeys.METADATA, (short) 13, named("large"), replies));
        handler.handle(
                Fixture.context(ApiKeys.METADATA, (short) 13, new MetadataRequestData().setTopics(null), replies));
        handler.handle(Fixture.context(ApiKeys.METADATA, (short) 13, byId(large), replies));
        MetadataRequestData fromJava = MetadataRequest.Builder.forTopicIds(Set.of(large))
                .build((short) 13)
                .data();
        handler.handle(Fixture.context(ApiKeys.METADATA, (short) 13, fromJava, replies));
        assertThat(replies.responses).hasSize(1);
        background.forEach(Runnable::run);
        assertThat(replies.responses).hasSize(5);
    }

    // ---- helpers

    private MetadataResponseData send(int version, MetadataRequestData request) {
        return cluster.send(ApiKeys.METADATA, version, request);
    }

    private static MetadataRequestData named(String... names) {
        List<MetadataRequestTopic> topics = new ArrayList<>();
        for (String name : names) {
            topics.add(new MetadataRequestTopic().setName(name));
        }
        // In version 0 an empty list means all.
        return new MetadataRequestData().setTopics(topics);
    }

    private static MetadataRequestData byId(Uuid... ids) {
        List<MetadataRequestTopic> topics = new ArrayList<>();
        for (Uuid id : ids) {
            topics.add(new MetadataRequestTopic().setName(null).setTopicId(id));
        }
        return new MetadataRequestData().setTopics(topics);
    }

    private static List<String> names(MetadataResponseData response) {
        return response.topics().stream().map(MetadataResponseTopic::name).toList();
    }
}
