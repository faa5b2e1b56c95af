package io.braid.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.descriptor.ApiDescriptors;
import io.braid.broker.operator.DescribeHealthRequest;
import io.braid.broker.operator.ShardStatsRequest;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.ListPageRequest;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ResumePointsRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

class RoutesTest {
    private static final String AT_2 = MovingCluster.idAt(2);
    private static final String AT_3 = MovingCluster.idAt(3);

    private final MovingCluster cluster = new MovingCluster();
    private final Routes routes =
            new Routes((version, request, error) -> new HeartbeatResponseData().setErrorCode(error.code()));

    private Routing of(ApiMessage request, int version) {
        return routes.of(request.apiKey(), (short) version).orElseThrow();
    }

    static Stream<Arguments> destinations() {
        return Stream.of(
                Arguments.of(new HeartbeatRequestData().setGroupId(AT_2), 4, List.of(2)),
                Arguments.of(new OffsetCommitRequestData().setGroupId(AT_3), 9, List.of(3)),
                Arguments.of(new OffsetFetchRequestData().setGroupId(AT_3), 7, List.of(3)),
                Arguments.of(
                        new OffsetFetchRequestData()
                                .setGroups(List.of(
                                        new OffsetFetchRequestGroup().setGroupId(AT_2),
                                        new OffsetFetchRequestGroup().setGroupId(AT_3))),
                        8,
                        List.of(2, 3)),
                Arguments.of(new InitProducerIdRequestData().setTransactionalId(null), 4, List.of(1)),
                Arguments.of(new InitProducerIdRequestData().setTransactionalId(AT_2), 4, List.of(2)),
                Arguments.of(new EndTxnRequestData().setTransactionalId(AT_3), 3, List.of(3)),
                Arguments.of(new ListGroupsRequestData(), 4, List.of(1, 2, 3)),
                Arguments.of(new DescribeLogDirsRequestData(), 4, List.of(1, 2, 3)),
                Arguments.of(new GroupsPageRequest(), 0, List.of(1, 2, 3)),
                Arguments.of(new ListPageRequest(PageApis.TRANSACTIONS), 0, List.of(1, 2, 3)),
                Arguments.of(new TopicSumsRequest(), 0, List.of(1, 2, 3)),
                Arguments.of(new GroupMembersRequest(AT_2, 0), 0, List.of(2)),
                Arguments.of(
                        new ResumePointsRequest(AT_2, "m", 1, Uuid.ONE_UUID, RangeSet.EMPTY, false, List.of()),
                        0,
                        List.of(2)),
                Arguments.of(new ShardStatsRequest(2), 0, List.of(2)),
                Arguments.of(new DescribeHealthRequest(2), 0, List.of(2)),
                Arguments.of(new ShardStatsRequest(), 0, List.of(1)),
                Arguments.of(new DeleteRecordsRequestData(), 2, List.of(1)),
                Arguments.of(configs(ConfigResource.Type.BROKER, "3"), 4, List.of(3)),
                Arguments.of(configs(ConfigResource.Type.BROKER, ""), 4, List.of(1)),
                Arguments.of(configs(ConfigResource.Type.BROKER, "77"), 4, List.of(1)),
                Arguments.of(configs(ConfigResource.Type.TOPIC, "3"), 4, List.of(1)));
    }

    private static DescribeConfigsRequestData configs(ConfigResource.Type type, String name) {
        return new DescribeConfigsRequestData()
                .setResources(List.of(
                        new DescribeConfigsResource().setResourceType(type.id()).setResourceName(name)));
    }

    @ParameterizedTest
    @MethodSource("destinations")
    void requestsAreRoutedToServingBrokers(ApiMessage request, int version, List<Integer> brokers) {
        assertThat(of(request, version).split(cluster.map(), (short) version, request))
                .containsOnlyKeys(brokers);
    }

    @ParameterizedTest
    @EnumSource(
            value = Errors.class,
            names = {
                "NOT_COORDINATOR",
                "COORDINATOR_NOT_AVAILABLE",
                "COORDINATOR_LOAD_IN_PROGRESS",
                "ILLEGAL_GENERATION"
            })
    void requestIsRetriedWhileCoordinatorChanges(Errors error) {
        HeartbeatRequestData request = new HeartbeatRequestData().setGroupId(AT_2);
        HeartbeatResponseData response = new HeartbeatResponseData().setErrorCode(error.code());
        Routing.Classification sorted =
                of(request, 4).classify(cluster.map(), (short) 4, request, response, () -> false);
        if (error == Errors.ILLEGAL_GENERATION) {
            assertThat(sorted).isEqualTo(Routing.Classification.settled(response));
        } else {
            assertThat(sorted).isEqualTo(Routing.Classification.retriable(request, response));
        }
    }

    @Test
    void onlyMovedGroupsAreRetried() {
        DescribeGroupsRequestData request = new DescribeGroupsRequestData().setGroups(List.of("a", "b"));
        DescribeGroupsResponseData response = new DescribeGroupsResponseData()
                .setGroups(List.of(
                        new DescribedGroup().setGroupId("a").setErrorCode(Errors.NOT_COORDINATOR.code()),
                        new DescribedGroup().setGroupId("b")));
        Routing routing = of(request, 5);
        Routing.Classification sorted = routing.classify(cluster.map(), (short) 5, request, response, () -> false);
        assertThat(((DescribeGroupsRequestData) sorted.retry().orElseThrow()).groups())
                .containsExactly("a");
        ApiMessage joined = routing.join(
                (short) 5,
                List.of(
                        sorted.settled().orElseThrow(),
                        new DescribeGroupsResponseData().setGroups(List.of(new DescribedGroup().setGroupId("a")))));
        Map<String, Short> errors = new TreeMap<>();
        ((DescribeGroupsResponseData) joined).groups().forEach(group -> errors.put(group.groupId(), group.errorCode()));
        assertThat(errors).isEqualTo(Map.of("a", (short) 0, "b", (short) 0));
    }

    @Test
    void broadcastResultIsDeduplicatedAndAllOrNothing() {
        Routing routing = of(new ListGroupsRequestData(), 4);
        ListGroupsResponseData one = new ListGroupsResponseData()
                .setGroups(List.of(new ListedGroup().setGroupId("a"), new ListedGroup().setGroupId("b")));
        ListGroupsResponseData other =
                new ListGroupsResponseData().setGroups(List.of(new ListedGroup().setGroupId("b")));
        assertThat(((ListGroupsResponseData) routing.join((short) 4, List.of(one, other))).groups())
                .extracting(ListedGroup::groupId)
                .containsExactlyInAnyOrder("a", "b");
        ListGroupsResponseData failed =
                new ListGroupsResponseData().setErrorCode(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        assertThat(routing.join((short) 4, List.of(one, failed))).isSameAs(failed);
    }

    @Test
    void broadcastIsNeverRetried() {
        ListGroupsRequestData request = new ListGroupsRequestData();
        Routing.Classification sorted = of(request, 4).unsent((short) 4, request);
        assertThat(sorted.retry()).as("a retry would go to all brokers").isEmpty();
        assertThat(sorted.settled()).isPresent();
    }

    @Test
    void markersOfSeveralProducersGoToTheLeadersOfTheirPartitions() {
        WriteTxnMarkersRequestData request =
                new WriteTxnMarkersRequestData().setMarkers(List.of(marker(7, 0, 1), marker(8, 1)));
        Routing routing = of(request, 1);
        Map<Integer, ApiMessage> parts = routing.split(cluster.map(), (short) 1, request);
        assertThat(((WriteTxnMarkersRequestData) parts.get(1)).markers()).containsExactly(marker(7, 0));
        assertThat(((WriteTxnMarkersRequestData) parts.get(2)).markers()).containsExactly(marker(7, 1), marker(8, 1));

        ApiMessage response = routing.unserved((short) 1, parts.get(2));
        Routing.Classification sorted = routing.classify(cluster.map(), (short) 1, parts.get(2), response, () -> false);
        assertThat(sorted.retry()).contains(parts.get(2));
        assertThat(((WriteTxnMarkersResponseData) sorted.errorResponse().orElseThrow()).markers())
                .extracting(WritableTxnMarkerResult::producerId)
                .containsExactly(7L, 8L);
    }

    private static WritableTxnMarker marker(long producerId, Integer... partitions) {
        return new WritableTxnMarker()
                .setProducerId(producerId)
                .setProducerEpoch((short) 3)
                .setTopics(List.of(new WritableTxnMarkerTopic()
                        .setName(MovingCluster.TOPIC)
                        .setPartitionIndexes(List.of(partitions))));
    }

    @Test
    void onlyClientApisAreAccepted() {
        assertThat(ApiDescriptors.has(ApiKeys.ALTER_PARTITION.id)).isFalse();
        assertThat(ApiDescriptors.has((short) 10_050)).isTrue();
        assertThat(ApiDescriptors.has(ApiKeys.METADATA.id)).isTrue();
        assertThat(ApiDescriptors.has(PageApis.GROUPS)).isTrue();
    }
}
