package io.braid.broker.queue.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.ListQueuesRequest;
import io.braid.broker.operator.ListQueuesResponse;
import io.braid.broker.peer.LedQueuesRequest;
import io.braid.broker.queue.core.QueueMoves;
import io.braid.broker.share.LedQueues;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueStateTopic;
import io.braid.broker.share.QueueStatus;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.Relocations;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.api.Test;

/** Runs operations from broker 1 on two shards, of which broker 2 leads the second. */
class ClusterQueuesTest {
    private static final Uuid JOBS = new Uuid(7, 7);

    private final Metadata metadata = new Metadata();
    private final Leader leader = new Leader();
    private final ArrayDeque<Runnable> retries = new ArrayDeque<>();
    private final ClusterQueues queues = new ClusterQueues(1, metadata, this::send, leader, retries::add);
    private boolean reachable = true;

    @Test
    void onlyTheFailedShardIsRetriedAtItsNewLeader() {
        reachable = false;
        var redrive = queues.redrive("g", Set.of(JOBS));

        metadata.image = metadata.image.apply(2, List.of(shard(1, 1)));

        assertThat(finish(redrive)).isEqualTo(new ClusterQueues.Result<>(2L, Map.of()));
    }

    @Test
    void resetFollowsAMoveOrFailsWithARetriableError() {
        leader.switchingShard = 0;
        QueueId id = id("g", 0);
        assertThat(finish(queues.reset("g", Map.of(id, 1L))).get(id).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);

        var reset = queues.reset("g", Map.of(id, 1L));
        int copy = Relocations.NONE.nextStoredAs();
        Relocation moved = Relocation.at(0, 0).movingTo(1, false).begun(copy, 5).switched(5, 0);
        metadata.image =
                metadata.image.apply(2, List.of(new MetadataRecord.RelocationsChanged(JOBS, List.of(moved), copy + 1)));
        assertThat(finish(reset)).containsEntry(id, ApiError.NONE);
        assertThat(leader.resetShards).containsExactly(1);
    }

    @Test
    void resetReportsEachPartition() {
        reachable = false;

        var errors = finish(queues.reset("g", Map.of(id("g", 0), 1L, id("g", 1), 1L, id("g", 2), 1L)));

        assertThat(IntStream.range(0, 3)
                        .mapToObj(partition -> errors.get(id("g", partition)).error()))
                .containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void listingSkipsPagesOfHiddenGroupsAndReportsAMissingShard() {
        reachable = false;
        Authorizer onlyOne = (caller, operation, type, name) -> name.equals("1600") || name.equals("jobs");
        var handler = new ListQueuesHandler(new QueueOperations(metadata, onlyOne, queues, Runnable::run));
        Caller caller =
                new Caller(Principal.ANONYMOUS, "L", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "");

        ListQueuesResponse page = finish(handler.respond(caller, (short) 0, new ListQueuesRequest("", "", 1)));

        assertThat(page.groups()).extracting(group -> group.totals().backlog()).containsExactly(1600L);
        assertThat(page.next()).isEmpty();
        assertThat(page.incomplete()).isEqualTo("shard 1 failed: Broker 2 did not respond.");
    }

    @Test
    void oversizedDescriptionIsRejected() {
        leader.queuesPerShard = 300_000;

        assertThat(finish(queues.describe("1000", Set.of(), false)).error().error())
                .isEqualTo(Errors.POLICY_VIOLATION);
    }

    @Test
    void censusNamesTheLargestGroupsOfTheLedShards() {
        QueueCensus.Counts counts = finish(new QueueCensus(1, metadata, leader, Runnable::run).take());

        assertThat(counts.partitions()).isEqualTo(1000);
        assertThat(counts.groups()).hasSize(QueueCensus.MAX_GROUPS);
        assertThat(counts.incomplete()).isTrue();
        assertThat(counts.groups().get(0).totals().backlog()).isEqualTo(1999);
    }

    private CompletableFuture<ApiMessage> send(int broker, short apiKey, ApiMessage request, Duration timeout) {
        return reachable
                ? queues.serve((LedQueuesRequest) request).thenApply(response -> response)
                : CompletableFuture.failedFuture(new IOException("unreachable"));
    }

    private <T> T finish(CompletableFuture<T> operation) {
        while (!operation.isDone()) {
            retries.remove().run();
        }
        return operation.join();
    }

    private static QueueId id(String group, int partition) {
        return new QueueId(group, JOBS, partition);
    }

    private static MetadataRecord shard(int id, int leader) {
        return new MetadataRecord.ShardChanged(new ShardImage(id, List.of(1, 2), List.of(1, 2), leader, 5, 0, 1));
    }

    private static MetadataRecord topic(Uuid id, String name) {
        return new MetadataRecord.TopicCreated(
                new TopicImage(id, name, 2, false, Placements.of(new Placement(0, 0, 0, 1, 2)), Configs.EMPTY));
    }

    private static final class Metadata implements MetadataSource {
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 2, false),
                        shard(0, 1),
                        shard(1, 2),
                        topic(JOBS, "jobs"),
                        topic(new Uuid(7, 8), QueueStateTopic.NAME)));

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new UnsupportedOperationException();
        }
    }

    /** Every shard has the groups "1000" to "1999", whose backlog equals their id. */
    private static final class Leader implements LedQueues {
        int queuesPerShard = 1;
        int switchingShard = -1;
        final List<Integer> resetShards = new ArrayList<>();

        @Override
        public CompletableFuture<List<String>> groups(int shardId) {
            return CompletableFuture.completedFuture(
                    IntStream.range(1000, 2000).mapToObj(Integer::toString).toList());
        }

        @Override
        public CompletableFuture<List<QueueStatus>> describe(
                int shardId, String group, Set<Uuid> topics, boolean details) {
            QueueStatus status =
                    new QueueStatus(id(group, shardId), 0, Long.parseLong(group), 0, 0, 0, -1, 0, 0, 0, List.of(), "");
            return CompletableFuture.completedFuture(Collections.nCopies(queuesPerShard, status));
        }

        @Override
        public CompletableFuture<Void> reset(int shardId, Map<QueueId, Long> startOffsets) {
            if (shardId == switchingShard) {
                return CompletableFuture.failedFuture(QueueMoves.SWITCHING.exception());
            }
            resetShards.add(shardId);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Set<Uuid>> delete(int shardId, String group, Set<Uuid> topics) {
            return CompletableFuture.completedFuture(topics);
        }

        @Override
        public CompletableFuture<Long> redrive(int shardId, String group, Set<Uuid> topics) {
            return CompletableFuture.completedFuture(1L);
        }
    }
}
