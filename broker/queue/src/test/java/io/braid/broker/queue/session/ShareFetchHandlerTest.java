package io.braid.broker.queue.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.fetch.FetchLimits;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueDelivery.Availability;
import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Endpoint;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.MessageEncoder;
import io.braid.protocol.Principal;
import io.braid.protocol.message.ShareExtensions;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.SharedBudget;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Share sessions over fake queues. Even partitions are in one shard, and odd partitions in another. */
@Timeout(30)
class ShareFetchHandlerTest {
    private static final Uuid TOPIC = new Uuid(7, 7);
    private static final int LONG_WAIT_MS = 300_000;

    private final FakeQueues queues = new FakeQueues();
    private final SharedBudget heap = new SharedBudget("heap", 1 << 20, false);
    private final SharedBudget slots = new SharedBudget("slots", 1, false);
    private final FetchBudget unsent = new FetchBudget(1 << 20);
    private final EmbeddedChannel timers = new EmbeddedChannel();
    private final ClusterImage image = image();
    private final ShareFetchHandler handler = new ShareFetchHandler(
            new ShareServices(
                    queues,
                    (user, group, topic) -> true,
                    () -> image,
                    group -> 30_000,
                    Authorizer.ALLOW_ALL,
                    context -> ReadQuota.NONE,
                    new NoTraffic(),
                    new ShareLimits(
                            slots,
                            new FetchLimits(1 << 20, SharedBudget.UNLIMITED, heap, LONG_WAIT_MS, 1 << 20),
                            unsent)),
            () -> {});
    private ConnectionState connection = connect();

    @AfterEach
    void disconnectFreesEverything() {
        connection.markClosed();
        assertThat(List.of(heap.used(), slots.used(), unsent.heldBytes())).containsOnly(0L);
        assertThat(queues.waiting).isEmpty();
        assertThat(queues.topicWaiters).isEmpty();
        assertThat(handler.sessions()).isZero();
    }

    @Test
    void wakeDeliversOnTheCallingThreadAndVisitsNoIdlePartition() {
        var response = send(open(200).setMaxWaitMs(LONG_WAIT_MS));
        queues.visited.clear();

        assertThat(queues.append(150, 3)).isTrue();

        assertThat(response).isDone();
        assertThat(delivered(response)).isEqualTo(Map.of(150, 3L));
        assertThat(queues.visited).containsExactly(150);
    }

    @Test
    void idlePartitionsNeedOneBitAndAreVisitedOnlyWhenWoken() {
        queues.whenEmpty = Availability.IDLE;
        var response = send(open(200).setMaxWaitMs(LONG_WAIT_MS));
        queues.visited.clear();
        queues.available.put(150, 3);

        queues.topicWaiters.get(0).wake(TOPIC, 150);

        assertThat(delivered(response)).containsOnlyKeys(150);
        assertThat(queues.visited).containsExactly(150);
        assertThat(heap.used()).isLessThan(3000);
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void wakeOfAPartitionThatIsBecomingIdleIsNotLost(boolean all) {
        queues.whenEmpty = Availability.IDLE;
        queues.commit = new CompletableFuture<>();
        var response = send(open(1).setMaxWaitMs(LONG_WAIT_MS));
        queues.available.put(0, 1);

        if (all) {
            queues.topicWaiters.get(0).wakeAll(TOPIC);
        } else {
            queues.topicWaiters.get(0).wake(TOPIC, 0);
        }
        queues.commit.complete(null);

        assertThat(delivered(response)).containsOnlyKeys(0);
    }

    @Test
    void wakeBetweenFetchesIsDeclinedButRemembered() {
        var first = send(open(2).setMaxWaitMs(LONG_WAIT_MS)); // a slow round without a wait skips the second shard
        handler.endWait(connection);
        await(first);

        assertThat(queues.append(1, 1)).isFalse();

        assertThat(delivered(send(fetch(1)))).containsOnlyKeys(1);
    }

    @Test
    void wakeDuringAVisitIsNotLost() {
        queues.commit = new CompletableFuture<>();
        var response = send(open(1).setMaxWaitMs(LONG_WAIT_MS));

        queues.append(0, 1);
        queues.commit.complete(null);

        assertThat(delivered(response)).containsOnlyKeys(0);
    }

    @Test
    void partitionsWithBacklogsTakeTurns() {
        IntStream.range(0, 200).forEach(partition -> queues.available.put(partition, 1000));
        await(send(open(200).setMaxRecords(0)));

        Set<Integer> served = new HashSet<>();
        for (int epoch = 1; epoch <= 200; epoch++) {
            served.addAll(
                    delivered(send(fetch(epoch).setMaxWaitMs(LONG_WAIT_MS))).keySet());
        }

        assertThat(served).hasSize(200);
    }

    @Test
    void laterShardsGetTheRemainingDemand() {
        queues.available.putAll(Map.of(0, 7, 1, 7));

        assertThat(delivered(send(open(2).setMaxWaitMs(LONG_WAIT_MS)))).isEqualTo(Map.of(0, 7L, 1, 3L));
    }

    @Test
    void onlyTheFirstBatchMayExceedMaxBytes() {
        queues.available.putAll(Map.of(0, 2, 1, 2));

        assertThat(delivered(send(open(2).setMaxBytes(30).setMaxWaitMs(LONG_WAIT_MS))))
                .containsOnlyKeys(0);
        assertThat(queues.acknowledged).containsExactly(new Acknowledgement(0, 1, Acknowledgement.Type.RETURN));
    }

    @Test
    void fetchBelowMinBytesWaitsWithoutLocks() {
        queues.available.put(0, 1);
        var response = send(open(1).setMinBytes(30).setMaxWaitMs(LONG_WAIT_MS));
        assertThat(queues.acknowledged).containsExactly(new Acknowledgement(0, 0, Acknowledgement.Type.RETURN));

        queues.available.put(0, 3);

        assertThat(delivered(response)).isEqualTo(Map.of(0, 3L));
    }

    @Test
    void memberWhoseLocksHoldRecordsBackWaitsOnlyBriefly() {
        queues.whenEmpty = QueueDelivery.Availability.READING;
        var response = send(open(1).setMaxWaitMs(LONG_WAIT_MS));

        queues.whenEmpty = QueueDelivery.Availability.HELD;

        assertThat(delivered(response)).isEmpty();
    }

    @Test
    void laterRequestEndsTheWaitAndRespondsAfterItsCommit() {
        var parked = send(open(1).setMaxWaitMs(LONG_WAIT_MS));
        queues.commit = new CompletableFuture<>();

        var response = send(acknowledge(5, 8, "1 1 3 127"));

        assertThat(parked).isDone();
        assertThat(response).isNotDone();
        assertThat(queues.acknowledged)
                .containsExactly(
                        new Acknowledgement(5, 6, Acknowledgement.Type.ACCEPT),
                        new Acknowledgement(7, 7, Acknowledgement.Type.REJECT),
                        new Acknowledgement(8, 8, Acknowledgement.Type.RETURN));
        queues.commit.complete(null);
        assertThat(response).isDone();
    }

    @ParameterizedTest
    @CsvSource({"3,2,1", "-1,2,1", "0,2,1 1", "0,0,5", "0,0,-1", "0,0,4", "0,9223372036854775807,1"})
    void malformedAcknowledgementFailsOnlyItsPartition(long first, long last, String types) {
        await(send(open(1)));

        PartitionData result = partitions(send(acknowledge(first, last, types))).get(0);

        assertThat(result.acknowledgeErrorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
        assertThat(queues.acknowledged).isEmpty();
    }

    @Test
    void recordsAcquiredAfterADisconnectAreReturned() {
        queues.available.put(0, 2);
        queues.commit = new CompletableFuture<>();
        var response = send(open(1).setShareSessionEpoch(ShareExtensions.SESSIONLESS_EPOCH));

        connection.markClosed();
        queues.commit.complete(null);

        assertThat(delivered(response)).isEmpty();
        assertThat(queues.acknowledged).containsExactly(new Acknowledgement(0, 1, Acknowledgement.Type.RETURN));
        assertThat(queues.released).isEmpty();
    }

    @Test
    void reopenedSessionOutlivesItsFirstConnection() {
        ConnectionState first = connection;
        await(send(open(1)));
        connection = connect();
        await(send(open(1).setMaxRecords(0)));

        first.markClosed();
        assertThat(queues.released).isEmpty();

        connection.markClosed();
        assertThat(queues.released).containsExactly(0);
    }

    @Test
    void forgottenPartitionKeepsItsLocksAndIsNotFetched() {
        queues.available.put(0, 100);
        await(send(open(1)));
        var forgotten =
                new ShareFetchRequestData.ForgottenTopic().setTopicId(TOPIC).setPartitions(List.of(0));

        assertThat(delivered(send(fetch(1).setForgottenTopicsData(List.of(forgotten)))))
                .isEmpty();
        assertThat(queues.released).isEmpty();
    }

    @Test
    void formerLeaderNamesTheNewOneWithoutWaiting() {
        queues.error = Errors.NOT_LEADER_OR_FOLLOWER;

        var response = send(open(1).setMaxWaitMs(LONG_WAIT_MS));

        assertThat(partitions(response).get(0).currentLeader().leaderEpoch()).isEqualTo(5);
        assertThat(await(response).nodeEndpoints().find(1).port()).isEqualTo(9092);
    }

    private static ShareFetchRequestData fetch(int epoch) {
        return new ShareFetchRequestData()
                .setGroupId("g")
                .setMemberId("m")
                .setShareSessionEpoch(epoch)
                .setMaxRecords(10);
    }

    private static ShareFetchRequestData open(int partitions) {
        var topic = new ShareFetchRequestData.FetchTopic().setTopicId(TOPIC);
        IntStream.range(0, partitions)
                .forEach(i -> topic.partitions().add(new ShareFetchRequestData.FetchPartition().setPartitionIndex(i)));
        ShareFetchRequestData request = fetch(0);
        request.topics().add(topic);
        return request;
    }

    private static ShareFetchRequestData acknowledge(long first, long last, String types) {
        ShareFetchRequestData request = open(1).setShareSessionEpoch(1);
        request.topics()
                .find(TOPIC)
                .partitions()
                .find(0)
                .acknowledgementBatches()
                .add(new ShareFetchRequestData.AcknowledgementBatch()
                        .setFirstOffset(first)
                        .setLastOffset(last)
                        .setAcknowledgeTypes(
                                Stream.of(types.split(" ")).map(Byte::valueOf).toList()));
        return request;
    }

    private CompletableFuture<ShareFetchResponseData> send(ShareFetchRequestData request) {
        Sink sink = new Sink(new CompletableFuture<>());
        handler.handle(new RequestContext(connection, request.apiKey(), (short) 2, "test", request, sink));
        return sink.response();
    }

    private ShareFetchResponseData await(CompletableFuture<ShareFetchResponseData> response) {
        if (!response.isDone()) {
            Awaitility.await().pollInSameThread().until(() -> {
                timers.runPendingTasks();
                return response.isDone();
            });
        }
        return response.join();
    }

    private List<PartitionData> partitions(CompletableFuture<ShareFetchResponseData> response) {
        assertThat(await(response).errorCode()).isZero();
        return await(response).responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /** Returns the number of records by partition. */
    private Map<Integer, Long> delivered(CompletableFuture<ShareFetchResponseData> response) {
        return partitions(response).stream()
                .filter(partition -> !partition.acquiredRecords().isEmpty())
                .collect(Collectors.toMap(
                        PartitionData::partitionIndex,
                        partition -> partition.acquiredRecords().get(0).lastOffset() + 1));
    }

    private ConnectionState connect() {
        return new ConnectionState(
                1,
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS,
                timers.eventLoop());
    }

    private static ClusterImage image() {
        List<Endpoint> endpoints = List.of(new Endpoint("PLAINTEXT", "localhost", 9092));
        return ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST),
                        new MetadataRecord.BrokerRegistered(new BrokerImage(
                                1, 1, Uuid.ONE_UUID, "", List.of(), endpoints, Optional.empty(), List.of(), false)),
                        new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, false),
                        new MetadataRecord.ShardChanged(
                                new ShardImage(ShardImage.id(0, 0), List.of(1), List.of(1), 1, 5, 0, 1)),
                        new MetadataRecord.ShardChanged(
                                new ShardImage(ShardImage.id(0, 1), List.of(1), List.of(1), 1, 5, 0, 1)),
                        new MetadataRecord.TopicCreated(new TopicImage(
                                TOPIC,
                                "t",
                                200,
                                false,
                                Placements.of(List.of(new Placement(0, 0, 0, 1, 2))),
                                Configs.EMPTY))));
    }

    private record Sink(CompletableFuture<ShareFetchResponseData> response) implements ReplySink {
        @Override
        public void reply(RequestContext request, ApiMessage message) {
            MessageEncoder.discard(message, request.apiVersion());
            response.complete((ShareFetchResponseData) message);
        }

        @Override
        public void replyNothing(RequestContext request) {
            close(request, "no response");
        }

        @Override
        public void close(RequestContext request, String reason) {
            response.completeExceptionally(new AssertionError(reason));
        }
    }

    private static final class NoTraffic implements TrafficListener {
        @Override
        public void produced(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void fetched(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void rejected(ApiKeys api, Errors error) {}
    }
}
