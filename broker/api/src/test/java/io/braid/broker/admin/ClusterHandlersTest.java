package io.braid.broker.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.handler.MetadataFeature;
import io.braid.broker.topic.LogDirs;
import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDir;
import org.apache.kafka.common.message.AlterReplicaLogDirsRequestData.AlterReplicaLogDirTopic;
import org.apache.kafka.common.message.AlterReplicaLogDirsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData.DescribableLogDirTopic;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData.DescribeLogDirsPartition;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class ClusterHandlersTest {

    private final Fixture cluster = new Fixture();

    @Nested
    class ApiVersions {

        @Test
        void listsExactlyTheHandledApisAndFeatures() {
            for (short version : ApiKeys.API_VERSIONS.allVersions()) {
                ApiVersionsResponseData response = cluster.send(ApiKeys.API_VERSIONS, version, request(version));

                assertThat(response.errorCode()).isZero();
                assertThat(response.apiKeys())
                        .hasSize(cluster.table().catalog().apis().size());
                assertThat(response.apiKeys().find(ApiKeys.METADATA.id).maxVersion())
                        .isEqualTo((short) 13);
                assertThat(response.apiKeys().find(ApiKeys.INIT_PRODUCER_ID.id).maxVersion())
                        .isEqualTo((short) 6);
                assertThat(response.apiKeys().find(ApiKeys.API_VERSIONS.id).maxVersion())
                        .isEqualTo((short) 5);
                assertThat(response.apiKeys().find(ApiKeys.FIND_COORDINATOR.id)).isNull();
                if (version >= 3) {
                    assertThat(response.supportedFeatures().find("metadata.version"))
                            .isNotNull();
                    assertThat(response.finalizedFeatures()
                                    .find("braid.metadata.version")
                                    .maxVersionLevel())
                            .isEqualTo(cluster.image().metadataVersion());
                    assertThat(response.finalizedFeaturesEpoch())
                            .isEqualTo(cluster.image().version());
                }
            }
        }

        @Test
        void omitsSupportedFeaturesWithMinimumLevelZeroBeforeVersionFour() {
            ApiVersionsResponseData older = cluster.send(ApiKeys.API_VERSIONS, 3, request(3));
            ApiVersionsResponseData newer = cluster.send(ApiKeys.API_VERSIONS, 4, request(4));

            assertThat(older.supportedFeatures())
                    .extracting(f -> f.name())
                    .containsExactlyInAnyOrder("braid.metadata.version", "metadata.version");
            assertThat(older.supportedFeatures()).allMatch(f -> f.minVersion() >= 1);
            assertThat(newer.supportedFeatures().find("transaction.version").minVersion())
                    .isZero();
            // Braid's producer sends version 3 and selects its transaction protocol by the finalized level.
            assertThat(older.finalizedFeatures())
                    .allMatch(f -> f.minVersionLevel() >= 1)
                    .extracting(f -> f.name())
                    .containsExactlyInAnyOrder(
                            "braid.metadata.version", "metadata.version", "transaction.version", "share.version");
        }

        @Test
        void metadataVersionIsAKafkaReleaseExceptForBraidClients() {
            ApiVersionsResponseData kafka = cluster.send(ApiKeys.API_VERSIONS, 4, request(4));
            ApiVersionsResponseData braid =
                    cluster.send(ApiKeys.API_VERSIONS, 3, request(3).setClientSoftwareName("braid-client"));

            assertThat(kafka.supportedFeatures().find("metadata.version").minVersion())
                    .isEqualTo(MetadataFeature.KAFKA_LEVEL)
                    .isGreaterThan(MetadataVersion.LATEST);
            assertThat(kafka.finalizedFeatures().find("metadata.version").maxVersionLevel())
                    .isEqualTo(MetadataFeature.KAFKA_LEVEL);
            assertThat(braid.finalizedFeatures().find("metadata.version").maxVersionLevel())
                    .isEqualTo(cluster.image().metadataVersion());
            assertThat(braid.supportedFeatures().find("braid.metadata.version")).isNotNull();
        }

        @Test
        void rejectsIllegalClientSoftwareNames() {
            for (int version = 3; version <= 5; version++) {
                for (String name : List.of("", "no spaces", "-dash")) {
                    ApiVersionsRequestData request = request(version).setClientSoftwareName(name);
                    ApiVersionsResponseData response = cluster.send(ApiKeys.API_VERSIONS, version, request);
                    assertThat(response.errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
                }
            }
        }

        @Test
        void requiresRebootstrapForWrongClusterOrNode() {
            assertThat(error(request(5).setClusterId("local").setNodeId(1))).isEqualTo(Errors.NONE);
            assertThat(error(request(5).setClusterId("other").setNodeId(1))).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
            assertThat(error(request(5).setClusterId("local").setNodeId(2))).isEqualTo(Errors.REBOOTSTRAP_REQUIRED);
            assertThat(error(request(5).setClusterId("local"))).isEqualTo(Errors.INVALID_REQUEST);
        }

        private Errors error(ApiVersionsRequestData request) {
            ApiVersionsResponseData response = cluster.send(ApiKeys.API_VERSIONS, 5, request);
            return Errors.forCode(response.errorCode());
        }

        private static ApiVersionsRequestData request(int version) {
            return new ApiVersionsRequestData()
                    .setClientSoftwareName(version >= 3 ? "apache-kafka-java" : "")
                    .setClientSoftwareVersion(version >= 3 ? "4.4.0" : "");
        }
    }

    @Nested
    class DescribeCluster {

        @Test
        void listsFencedBrokersOnlyOnRequest() {
            long epoch = cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9093);
            cluster.controller.apply(new Command.FenceBroker(2, epoch));

            for (short version : ApiKeys.DESCRIBE_CLUSTER.allVersions()) {
                DescribeClusterResponseData response = describe(
                        version,
                        new DescribeClusterRequestData()
                                .setIncludeFencedBrokers(version >= 2)
                                .setIncludeClusterAuthorizedOperations(true));
                assertThat(response.errorCode()).isZero();
                assertThat(response.clusterId()).isEqualTo("local");
                assertThat(response.controllerId()).isEqualTo(1);
                assertThat(response.brokers()).hasSize(version >= 2 ? 2 : 1);
                assertThat(response.brokers().find(1).port()).isEqualTo(9092);
                if (version >= 2) {
                    assertThat(response.brokers().find(2).isFenced()).isTrue();
                }
                assertThat(response.clusterAuthorizedOperations() & 1 << AclOperation.CREATE.code())
                        .isNotZero();
            }
        }

        @Test
        void rejectsControllerEndpointType() {
            assertThat(describe(1, new DescribeClusterRequestData().setEndpointType((byte) 2))
                            .errorCode())
                    .isEqualTo(Errors.MISMATCHED_ENDPOINT_TYPE.code());
            assertThat(describe(1, new DescribeClusterRequestData().setEndpointType((byte) 7))
                            .errorCode())
                    .isEqualTo(Errors.UNSUPPORTED_ENDPOINT_TYPE.code());
        }

        private DescribeClusterResponseData describe(int version, DescribeClusterRequestData request) {
            return cluster.send(ApiKeys.DESCRIBE_CLUSTER, version, request);
        }
    }

    @Nested
    class DescribeQuorum {

        @Test
        void describesQuorumAsMetadataTopicPartition() {
            for (short version : ApiKeys.DESCRIBE_QUORUM.allVersions()) {
                DescribeQuorumResponseData response = describe(version, "__cluster_metadata", 0);
                DescribeQuorumResponseData.PartitionData partition =
                        response.topics().get(0).partitions().get(0);

                assertThat(response.errorCode()).isZero();
                assertThat(partition.leaderId()).isEqualTo(1);
                assertThat(partition.leaderEpoch()).isEqualTo(3);
                assertThat(partition.highWatermark()).isEqualTo(42);
                assertThat(partition.currentVoters()).hasSize(1);
                assertThat(partition.currentVoters().get(0).replicaId()).isEqualTo(1);
                assertThat(partition.currentVoters().get(0).logEndOffset()).isEqualTo(43);
                assertThat(response.nodes()).hasSize(version >= 2 ? 1 : 0);
                assertThat(partition.observers()).hasSize(1);
                assertThat(partition.observers().get(0).replicaId()).isEqualTo(7);
                assertThat(partition.observers().get(0).logEndOffset()).isEqualTo(40);
            }
        }

        @Test
        void rejectsOtherPartitions() {
            assertThat(describe(2, "orders", 0)
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(describe(2, "__cluster_metadata", 1)
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }

        @Test
        void deniesUnauthorizedCallers() {
            cluster.authorizer = (caller, operation, type, name) -> false;

            assertThat(describe(2, "__cluster_metadata", 0).errorCode())
                    .isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        }

        private DescribeQuorumResponseData describe(int version, String topic, int partition) {
            return cluster.send(
                    ApiKeys.DESCRIBE_QUORUM,
                    version,
                    new DescribeQuorumRequestData()
                            .setTopics(List.of(new DescribeQuorumRequestData.TopicData()
                                    .setTopicName(topic)
                                    .setPartitions(List.of(new DescribeQuorumRequestData.PartitionData()
                                            .setPartitionIndex(partition))))));
        }
    }

    @Nested
    class Reassignments {

        @Test
        void succeedsWhenReplicasAlreadyMatch() {
            cluster.create("a", 2);

            for (short version : ApiKeys.ALTER_PARTITION_REASSIGNMENTS.allVersions()) {
                assertThat(error(alter(version, "a", 1, List.of(1)))).isEqualTo(Errors.NONE);
            }
        }

        @Test
        void listsReassignmentUntilItIsCancelled() {
            cluster.create("a", 2);
            cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9093);

            assertThat(error(alter(1, "a", 1, List.of(2)))).isEqualTo(Errors.NONE);
            ListPartitionReassignmentsResponseData listed =
                    cluster.send(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, new ListPartitionReassignmentsRequestData());
            assertThat(listed.topics().get(0).partitions()).singleElement().satisfies(partition -> {
                assertThat(partition.partitionIndex()).isEqualTo(1);
                assertThat(partition.replicas()).containsExactly(2, 1);
                assertThat(partition.addingReplicas()).containsExactly(2);
                assertThat(partition.removingReplicas()).containsExactly(1);
            });

            assertThat(error(alter(1, "a", 1, null))).isEqualTo(Errors.NONE);
            assertNoMoves();
        }

        @Test
        void rejectsUnknownTopicsAndPartitions() {
            cluster.create("a", 2);

            assertThat(error(alter(1, "missing", 0, List.of(1)))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(error(alter(1, "a", 2, List.of(1)))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(error(alter(1, "a", -1, List.of(1)))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(error(alter(1, "a", 0, List.of(9)))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
            assertThat(error(alter(1, "a", 0, List.of()))).isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
            assertThat(error(alter(1, "a", 0, null))).isEqualTo(Errors.NO_REASSIGNMENT_IN_PROGRESS);
        }

        @Test
        void listsNothingWithoutMoves() {
            assertNoMoves();
        }

        private void assertNoMoves() {
            ListPartitionReassignmentsResponseData response = cluster.send(
                    ApiKeys.LIST_PARTITION_REASSIGNMENTS,
                    0,
                    new ListPartitionReassignmentsRequestData().setTopics(null));
            assertThat(response.errorCode()).isZero();
            assertThat(response.topics()).isEmpty();
        }

        @Test
        void deniesUnauthorizedCallers() {
            cluster.authorizer = (caller, operation, type, name) -> false;

            AlterPartitionReassignmentsResponseData alter = send(1, "a", 0, List.of(1));
            assertThat(alter.errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            ListPartitionReassignmentsResponseData list =
                    cluster.send(ApiKeys.LIST_PARTITION_REASSIGNMENTS, 0, new ListPartitionReassignmentsRequestData());
            assertThat(list.errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
        }

        private ReassignablePartitionResponse alter(int version, String topic, int partition, List<Integer> replicas) {
            AlterPartitionReassignmentsResponseData response = send(version, topic, partition, replicas);
            assertThat(response.errorCode()).isZero();
            return response.responses().get(0).partitions().get(0);
        }

        private AlterPartitionReassignmentsResponseData send(
                int version, String topic, int partition, List<Integer> replicas) {
            return cluster.send(
                    ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                    version,
                    new AlterPartitionReassignmentsRequestData()
                            .setTopics(List.of(new ReassignableTopic()
                                    .setName(topic)
                                    .setPartitions(List.of(new ReassignablePartition()
                                            .setPartitionIndex(partition)
                                            .setReplicas(replicas))))));
        }

        private static Errors error(ReassignablePartitionResponse partition) {
            return Errors.forCode(partition.errorCode());
        }
    }

    @Nested
    class ElectLeaders {

        @Test
        void reportsThatNoElectionIsNeeded() {
            cluster.create("a", 1);

            for (short version : ApiKeys.ELECT_LEADERS.allVersions()) {
                assertThat(elect(version, 0, "a", 0)).isEqualTo(Errors.ELECTION_NOT_NEEDED);
                assertThat(elect(version, 0, "missing", 0)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
                assertThat(elect(version, 0, "a", 1)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            }
            assertThat(elect(2, 1, "a", 0)).isEqualTo(Errors.ELECTION_NOT_NEEDED);
        }

        @Test
        void reportsThatNoEligibleLeaderIsAvailable() {
            cluster.create("a", 1);
            long epoch = cluster.image().broker(1).orElseThrow().epoch();
            cluster.controller.apply(new Command.FenceBroker(1, epoch));

            assertThat(elect(2, 0, "a", 0)).isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE);
            assertThat(elect(2, 1, "a", 0)).isEqualTo(Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE);
            ElectLeadersResponseData all =
                    cluster.send(ApiKeys.ELECT_LEADERS, 2, new ElectLeadersRequestData().setTopicPartitions(null));
            assertThat(all.replicaElectionResults()).hasSize(1);
        }

        @Test
        void electsForAllPartitionsOfTheShard() {
            long epoch = cluster.controller.addBroker(2, Fixture.LISTENER, "broker-2", 9093);
            cluster.create("a", 60);
            cluster.controller.apply(new Command.FenceBroker(2, epoch));
            cluster.controller.apply(new Command.UnfenceBroker(2, epoch));
            ShardImage led = cluster.image().shards().stream()
                    .filter(s -> s.replicas().get(0) == 2)
                    .findFirst()
                    .orElseThrow();
            TopicImage topic = cluster.image().topic("a").orElseThrow();
            int partition = IntStream.range(0, 60)
                    .filter(p -> topic.shardOf(p) == led.id())
                    .findFirst()
                    .orElseThrow();
            assertThat(elect(2, 0, "a", partition)).isEqualTo(Errors.PREFERRED_LEADER_NOT_AVAILABLE);

            long leaderEpoch = cluster.image().broker(1).orElseThrow().epoch();
            cluster.controller.apply(new Command.AlterShard(
                    1,
                    leaderEpoch,
                    led.id(),
                    led.leaderEpoch(),
                    led.version(),
                    List.of(new Command.InSyncReplica(1, leaderEpoch), new Command.InSyncReplica(2, epoch))));
            assertThat(elect(2, 0, "a", partition)).isEqualTo(Errors.NONE);
            assertThat(cluster.image().shard(led.id()).orElseThrow().leader()).isEqualTo(2);
        }

        @Test
        void electionOfAllPartitionsReturnsNothingInHealthyCluster() {
            cluster.create("a", 100);

            ElectLeadersResponseData all =
                    cluster.send(ApiKeys.ELECT_LEADERS, 2, new ElectLeadersRequestData().setTopicPartitions(null));
            assertThat(all.errorCode()).isZero();
            assertThat(all.replicaElectionResults()).isEmpty();
        }

        @Test
        void rejectsUnknownTypesAndUnauthorizedCallers() {
            cluster.create("a", 1);

            assertThat(send(2, 7, "a", 0).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
            cluster.authorizer = (caller, operation, type, name) -> false;
            assertThat(send(2, 0, "a", 0).errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            assertThat(elect(0, 0, "a", 0)).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED);
        }

        private Errors elect(int version, int type, String topic, int partition) {
            return Errors.forCode(send(version, type, topic, partition)
                    .replicaElectionResults()
                    .get(0)
                    .partitionResult()
                    .get(0)
                    .errorCode());
        }

        private ElectLeadersResponseData send(int version, int type, String topic, int partition) {
            ElectLeadersRequestData request = new ElectLeadersRequestData().setElectionType((byte) type);
            request.topicPartitions().add(new TopicPartitions().setTopic(topic).setPartitions(List.of(partition)));
            return cluster.send(ApiKeys.ELECT_LEADERS, version, request);
        }
    }

    @Nested
    class DescribeLogDirs {

        @Test
        void returnsSizesOfRequestedPartitionsAndZeroForEmptyOnes() {
            TopicImage topic = cluster.create("a", 3);
            cluster.logDirs = new StoredInTwo(topic, 1, 50_000);

            for (short version : ApiKeys.DESCRIBE_LOG_DIRS.allVersions()) {
                DescribeLogDirsRequestData request = new DescribeLogDirsRequestData();
                request.topics().add(new DescribableLogDirTopic().setTopic("a").setPartitions(List.of(0, 1, 2, 3, -1)));
                request.topics()
                        .add(new DescribableLogDirTopic().setTopic("missing").setPartitions(List.of(0)));
                DescribeLogDirsResponseData response = cluster.send(ApiKeys.DESCRIBE_LOG_DIRS, version, request);

                assertThat(response.results()).hasSize(2);
                assertThat(response.results().get(0).logDir()).isEqualTo("/data/a");
                assertThat(response.results().get(0).totalBytes()).isEqualTo(version >= 4 ? 1000 : -1);
                assertThat(response.results().get(1).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
                assertThat(sizes(response)).isEqualTo(Map.of(0, 0L, 1, 50_000L, 2, 0L));
            }
        }

        @Test
        void replicaStaysInTheDirectoryOfItsShard() {
            TopicImage topic = cluster.create("a", 3);
            cluster.logDirs = new StoredInTwo(topic, 1, 50_000);
            int inA = topic.shardOf(0) % 2 == 0 ? 0 : 1;

            assertThat(move("a", inA, "/data/a")).isEqualTo(Errors.NONE);
            assertThat(move("a", inA, "/data/b")).isEqualTo(Errors.POLICY_VIOLATION);
            assertThat(move("a", inA, "/data/c")).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
            assertThat(move("a", 3, "/data/a")).isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
            assertThat(move("missing", 0, "/data/a")).isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
        }

        private Errors move(String topic, int partition, String path) {
            AlterReplicaLogDir directory = new AlterReplicaLogDir().setPath(path);
            directory.topics().add(new AlterReplicaLogDirTopic().setName(topic).setPartitions(List.of(partition)));
            AlterReplicaLogDirsRequestData request = new AlterReplicaLogDirsRequestData();
            request.dirs().add(directory);
            AlterReplicaLogDirsResponseData response = cluster.send(ApiKeys.ALTER_REPLICA_LOG_DIRS, 2, request);
            return Errors.forCode(response.results().get(0).partitions().get(0).errorCode());
        }

        @Test
        void omitsEmptyPartitionsWhenAllAreRequested() {
            TopicImage topic = cluster.create("a", 3);
            cluster.logDirs = new StoredInTwo(topic, 1, 50_000);

            DescribeLogDirsResponseData response =
                    cluster.send(ApiKeys.DESCRIBE_LOG_DIRS, 5, new DescribeLogDirsRequestData().setTopics(null));
            assertThat(sizes(response)).isEqualTo(Map.of(1, 50_000L));
        }

        @Test
        void deniesUnauthorizedCallers() {
            cluster.authorizer = (caller, operation, type, name) -> false;

            DescribeLogDirsResponseData response =
                    cluster.send(ApiKeys.DESCRIBE_LOG_DIRS, 5, new DescribeLogDirsRequestData());
            assertThat(response.errorCode()).isEqualTo(Errors.CLUSTER_AUTHORIZATION_FAILED.code());
            assertThat(response.results()).isEmpty();
        }

        private static Map<Integer, Long> sizes(DescribeLogDirsResponseData response) {
            Map<Integer, Long> sizes = new java.util.HashMap<>();
            response.results()
                    .forEach(directory -> directory.topics().forEach(topic -> {
                        assertThat(topic.name()).isEqualTo("a");
                        for (DescribeLogDirsPartition p : topic.partitions()) {
                            assertThat(sizes.put(p.partitionIndex(), p.partitionSize()))
                                    .isNull();
                        }
                    }));
            return sizes;
        }

        /** Two directories that both hold shards; the second is offline. One partition has data. */
        private record StoredInTwo(TopicImage topic, int partition, long size) implements LogDirs {
            @Override
            public List<Directory> directories() {
                return List.of(
                        new Directory("/data/a", Errors.NONE, 1000, 400),
                        new Directory("/data/b", Errors.KAFKA_STORAGE_ERROR, -1, -1));
            }

            @Override
            public int directoryOf(int shardId) {
                return shardId % 2;
            }

            @Override
            public CompletableFuture<Void> forEachStored(int shardId, Consumer<Stored> visitor) {
                return stored(shardId, List.of()).thenAccept(all -> all.forEach(visitor));
            }

            @Override
            public CompletableFuture<List<Stored>> stored(int shardId, List<CopyKey> wanted) {
                List<Stored> found = new ArrayList<>();
                CopyKey key = new CopyKey(topic.id(), partition);
                if (topic.shardOf(partition) == shardId && (wanted.isEmpty() || wanted.contains(key))) {
                    found.add(new Stored(key, size, 0, 0));
                }
                return CompletableFuture.completedFuture(found);
            }
        }
    }

    @Nested
    class Acls {

        @Test
        void failWithSecurityDisabled() {
            for (short version : ApiKeys.DESCRIBE_ACLS.allVersions()) {
                DescribeAclsResponseData described =
                        cluster.send(ApiKeys.DESCRIBE_ACLS, version, new DescribeAclsRequestData());
                assertThat(described.errorCode()).isEqualTo(Errors.SECURITY_DISABLED.code());
                assertThat(described.errorMessage()).isEqualTo("No Authorizer is configured.");
                CreateAclsResponseData created = cluster.send(
                        ApiKeys.CREATE_ACLS,
                        version,
                        new CreateAclsRequestData().setCreations(List.of(new AclCreation(), new AclCreation())));
                assertThat(created.results())
                        .hasSize(2)
                        .allMatch(result -> result.errorCode() == Errors.SECURITY_DISABLED.code());
                DeleteAclsResponseData deleted = cluster.send(
                        ApiKeys.DELETE_ACLS,
                        version,
                        new DeleteAclsRequestData().setFilters(List.of(new DeleteAclsFilter())));
                assertThat(deleted.filterResults())
                        .hasSize(1)
                        .allMatch(result -> result.errorCode() == Errors.SECURITY_DISABLED.code());
            }
        }
    }
}
