package io.braid.broker.node.operation;

import static io.braid.broker.node.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.node.RawConnection;
import io.braid.broker.node.TestCluster;
import io.braid.broker.node.TestNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.AddRaftVoterOptions;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.QuorumInfo;
import org.apache.kafka.clients.admin.RaftVoterEndpoint;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.DuplicateVoterException;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.VoterNotFoundException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the requests of Kafka's command-line tools and MirrorMaker 2 to a cluster of two nodes. */
@Timeout(300)
class KafkaToolsTest {
    private static final int VERIFIER = -2;
    private static final int FETCH_BY_NAME = 12;
    private static final Uuid DIRECTORY = Uuid.ZERO_UUID;

    @TempDir
    static Path data;

    private static TestCluster<TestNode> cluster;
    private static Admin controllers;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.inThisJvm(data, 2, "shards.per.pool", "2");
        controllers = Admin.create(
                Map.of("bootstrap.controllers", "127.0.0.1:" + cluster.node(2).controllerPort()));
        awaitControllers(2);
        cluster.createTopic("orders", 1, Map.of("retention.ms", "86400000", "max.decompressed.message.bytes", "1000"));
        cluster.admin()
                .createTopics(List.of(new NewTopic("all", Optional.empty(), Optional.empty())
                        .configs(Map.of("view.of", "orders", "view.records", "as-stored"))))
                .all()
                .get();
        cluster.await("all", partition -> true);
    }

    @AfterAll
    static void stop() throws Exception {
        controllers.close();
        cluster.close();
    }

    @Test
    void verificationReadsTheSameBatchesFromEveryReplicaAndSkipsViews() throws Exception {
        cluster.awaitInSync("orders", 2);
        try (KafkaProducer<byte[], byte[]> producer = cluster.node(1).producer()) {
            producer.send(new ProducerRecord<>("orders", new byte[10])).get();
        }

        await("both replicas have the record").untilAsserted(() -> {
            PartitionData first =
                    fetch(1, VERIFIER, "orders").responses().get(0).partitions().get(0);
            PartitionData second =
                    fetch(2, VERIFIER, "orders").responses().get(0).partitions().get(0);
            assertThat(List.of(first.highWatermark(), second.highWatermark())).containsOnly(1L);
            assertThat(first.records().sizeInBytes()).isPositive();
            assertThat(first.records()).isEqualTo(second.records());
        });
        PartitionData view =
                fetch(1, VERIFIER, "all").responses().get(0).partitions().get(0);
        assertThat(Errors.forCode(view.errorCode())).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
        assertThat(Errors.forCode(fetch(1, 2, "orders").errorCode())).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void configsThatKafkaRejectsAreReadOnlySoThatMirrorMakerSkipsThem() throws Exception {
        assertThat(copiedConfigs("orders")).containsExactly("retention.ms");
        assertThat(copiedConfigs("all")).isEmpty();
    }

    @Test
    void controllerListenerDescribesTheQuorumWithEachNodeOnce() throws Exception {
        assertThat(controllers.describeCluster().nodes().get())
                .extracting(Node::port)
                .containsExactlyInAnyOrder(
                        cluster.node(1).controllerPort(), cluster.node(2).controllerPort());
        assertThat(controllers.describeFeatures().featureMetadata().get().finalizedFeatures())
                .containsKey("braid.metadata.version");
        for (Admin admin : List.of(controllers, cluster.admin())) {
            QuorumInfo quorum = admin.describeMetadataQuorum().quorumInfo().get();
            assertThat(quorum.voters())
                    .extracting(QuorumInfo.ReplicaState::replicaId)
                    .containsExactlyInAnyOrder(1, 2);
            assertThat(quorum.observers()).isEmpty();
        }
    }

    @Test
    void controllerListenerRefersOtherRequestsToTheBrokers() {
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");

        assertThatThrownBy(
                        () -> controllers.describeConfigs(List.of(topic)).all().get())
                .hasMessageContaining("use --bootstrap-server");
        assertThatThrownBy(() ->
                        controllers.describeAcls(AclBindingFilter.ANY).values().get())
                .hasMessageContaining("use --bootstrap-server");
    }

    @Test
    void controllerIsAddedThroughABrokerAndRemovedThroughAController() throws Exception {
        Admin brokers = cluster.admin();
        try (ServerSocket notStarted = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Set<RaftVoterEndpoint> address = Set.of(
                    new RaftVoterEndpoint("CONTROLLER", "127.0.0.1", notStarted.getLocalPort()),
                    new RaftVoterEndpoint("RAFT", "127.0.0.1", notStarted.getLocalPort()));
            AddRaftVoterOptions otherCluster = new AddRaftVoterOptions().setClusterId(Optional.of("other"));
            assertThatThrownBy(() -> brokers.addRaftVoter(9, DIRECTORY, address, otherCluster)
                            .all()
                            .get())
                    .hasCauseInstanceOf(InconsistentClusterIdException.class);
            assertThatThrownBy(() ->
                            brokers.addRaftVoter(-9, DIRECTORY, address).all().get())
                    .hasCauseInstanceOf(InvalidRequestException.class);
            assertThatThrownBy(() -> controllers
                            .addRaftVoter(1, DIRECTORY, address)
                            .all()
                            .get())
                    .hasCauseInstanceOf(DuplicateVoterException.class);

            brokers.addRaftVoter(9, DIRECTORY, address).all().get();
            awaitControllers(3);

            assertThatThrownBy(() -> controllers.unregisterController(9).all().get())
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("braid quorum remove");
            controllers.removeRaftVoter(9, DIRECTORY).all().get();
            controllers.unregisterController(9).all().get();
            awaitControllers(2);
            brokers.unregisterController(8).all().get();
            assertThatThrownBy(() -> brokers.removeRaftVoter(8, DIRECTORY).all().get())
                    .hasCauseInstanceOf(VoterNotFoundException.class);
        }
    }

    @Test
    void topologyDescriptionIsRejectedWithAReason() throws Exception {
        try (RawConnection connection = new RawConnection(cluster.node(1).port())) {
            StreamsGroupTopologyDescriptionUpdateResponseData response = connection.call(
                    ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                    0,
                    new StreamsGroupTopologyDescriptionUpdateRequestData().setGroupId("app"));

            assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
            assertThat(response.errorMessage()).contains("does not store topology descriptions");
        }
    }

    private static void awaitControllers(int count) {
        await(count + " controllers are listed")
                .until(() -> controllers.describeCluster().nodes().get().size() == count);
    }

    /** Returns the keys that MirrorMaker 2 sets on a topic's copy. */
    private static List<String> copiedConfigs(String topic) throws Exception {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Config config =
                cluster.admin().describeConfigs(List.of(resource)).all().get().get(resource);
        return config.entries().stream()
                .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG && !entry.isReadOnly())
                .map(ConfigEntry::name)
                .toList();
    }

    private static FetchResponseData fetch(int broker, int replicaId, String topic) throws Exception {
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(replicaId)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20)))));
        try (RawConnection connection = new RawConnection(cluster.node(broker))) {
            return connection.call(ApiKeys.FETCH, FETCH_BY_NAME, request);
        }
    }
}
