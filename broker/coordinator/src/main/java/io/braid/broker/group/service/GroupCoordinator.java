package io.braid.broker.group.service;

import io.braid.broker.coordinator.CoordinatorPartitions;
import io.braid.broker.coordinator.CoordinatorTopic;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.DeleteGroup;
import io.braid.broker.group.FetchOffsets;
import io.braid.broker.group.GroupCall;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.decision.ClaimResumePoints;
import io.braid.broker.group.decision.CommitOffsets;
import io.braid.broker.group.decision.CommitOffsetsInTransaction;
import io.braid.broker.group.decision.CopyOffsets;
import io.braid.broker.group.decision.DeleteOffsets;
import io.braid.broker.group.decision.DescribeGroup;
import io.braid.broker.group.decision.DescribeGroupPartitions;
import io.braid.broker.group.decision.DescribeMembers;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.decision.GroupFilter;
import io.braid.broker.group.decision.GroupsPart;
import io.braid.broker.group.decision.HasOffsets;
import io.braid.broker.group.decision.Heartbeat;
import io.braid.broker.group.decision.JoinGroup;
import io.braid.broker.group.decision.LeaveGroup;
import io.braid.broker.group.decision.ReadOffsetRange;
import io.braid.broker.group.decision.SyncGroup;
import io.braid.broker.group.page.GroupMembersPage;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.handler.Futures;
import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse;
import io.braid.broker.transaction.Join;
import io.braid.broker.transaction.Participant;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.group.CommitWait;
import io.braid.protocol.page.GroupMembersRequest;
import io.braid.protocol.page.GroupsPageRequest;
import io.braid.protocol.page.GroupsPageResponse;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.scan.ResumePointsRequest;
import io.braid.protocol.scan.ResumePointsResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * The request handlers' entry point to the groups that this broker coordinates. Routes each request to its group's
 * partition.
 *
 * <p>Thread-safe and non-blocking. Futures complete on any thread. If the entire request fails, the future fails with
 * the exception of a Kafka error; NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS and COORDINATOR_NOT_AVAILABLE are
 * retriable.
 */
public final class GroupCoordinator {
    /** The first TxnOffsetCommit version whose clients skip AddOffsetsToTxn (KIP-890). */
    private static final int IMPLICIT_ADD_VERSION = 5;
    /** The number of groups scanned per page, across all partitions. */
    public static final int GROUPS_PER_PAGE = 10_000;

    private static final int MIN_GROUPS_PER_PARTITION = 100;

    private final GroupService.Node node;
    private final CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions;
    private final CoordinatorTopic offsetsTopic;
    private final GroupConfig config;
    private final CommitSignals signals;

    GroupCoordinator(
            GroupService.Node node,
            CoordinatorPartitions<GroupCore, GroupRecord, GroupRequest> partitions,
            CoordinatorTopic offsetsTopic,
            GroupConfig config,
            CommitSignals signals) {
        this.signals = signals;
        this.node = node;
        this.partitions = partitions;
        this.offsetsTopic = offsetsTopic;
        this.config = config;
    }

    // ---- coordinator lookup

    /** Finds the coordinator of each group for clients of a listener. Creates the offsets topic if necessary. */
    public CompletableFuture<List<Coordinator>> find(List<String> groupIds, String listener) {
        return offsetsTopic.find(groupIds, listener);
    }

    // ---- members

    public CompletableFuture<JoinGroupResponseData> join(JoinGroupRequestData request, RequestInfo from) {
        return partitions.call(reply -> new JoinGroup(request, from, config, reply));
    }

    public CompletableFuture<SyncGroupResponseData> sync(SyncGroupRequestData request, RequestInfo from) {
        return partitions.call(reply -> new SyncGroup(request, from, reply));
    }

    public CompletableFuture<HeartbeatResponseData> heartbeat(HeartbeatRequestData request) {
        return decide(request.groupId(), new Heartbeat(request)::decide);
    }

    public CompletableFuture<LeaveGroupResponseData> leave(LeaveGroupRequestData request, short version) {
        return decide(request.groupId(), new LeaveGroup(request, version)::decide);
    }

    /** Runs a decision on the thread of a group's partition, and returns its result once its records are committed. */
    public <R> CompletableFuture<R> decide(String groupId, Function<DecisionContext, R> decision) {
        return partitions.call(reply -> GroupCall.of(groupId, decision, reply));
    }

    // ---- offsets

    /**
     * Commits offsets.
     *
     * @param mayRead tests whether the caller may read a topic
     */
    public CompletableFuture<OffsetCommitResponseData> commit(
            OffsetCommitRequestData request, RequestInfo from, Predicate<String> mayRead) {
        NodeRuntime runtime = node.metadata().runtime();
        long startNs = runtime.nowNs();
        CompletableFuture<OffsetCommitResponseData> answer =
                partitions.call(reply -> new CommitOffsets(request, from, config, mayRead, reply));
        return answer.whenComplete((response, thrown) -> {
            if (thrown == null) {
                int offsets = 0;
                for (var topic : response.topics()) {
                    offsets += topic.partitions().size();
                }
                node.events().committed(offsets, runtime.nowNs() - startNs);
            }
        });
    }

    /**
     * Stores offsets that a mirror link has read at its source, unless the group is in use on this cluster.
     *
     * @param accepts tests whether the link may write a topic's offsets, at the moment of the decision
     */
    public CompletableFuture<CopyOffsetsResponse.Result> copy(
            CopyOffsetsRequest.Group group, BiPredicate<ClusterImage, TopicImage> accepts) {
        return partitions.call(reply -> new CopyOffsets(group, config, accepts, reply));
    }

    /** Like {@link #copy}, for offsets from a restore point. The group may have members. */
    public CompletableFuture<CopyOffsetsResponse.Result> restore(CopyOffsetsRequest.Group group) {
        return partitions.call(reply -> new CopyOffsets(group, config, (image, topic) -> true, reply).forRestore());
    }

    /**
     * Reads the committed offsets of one group.
     *
     * @param mayDescribe tests whether the caller may describe a topic
     * @param stable whether to return UNSTABLE_OFFSET_COMMIT for offsets that an open transaction may change
     */
    public CompletableFuture<OffsetFetchResponseGroup> fetch(
            OffsetFetchRequestGroup request, RequestInfo from, Predicate<String> mayDescribe, boolean stable) {
        return partitions.call(reply -> new FetchOffsets(request, from, mayDescribe, stable, reply));
    }

    /** Repeats a {@link #fetch} once the offset of its first partition is beyond that of a wait, or the wait ends. */
    public CompletableFuture<OffsetFetchResponseGroup> fetchAfter(
            CommitWait wait, String groupId, Supplier<CompletableFuture<OffsetFetchResponseGroup>> fetch) {
        return fetch.get().thenCompose(first -> {
            if (!isBehind(first, wait)) {
                return CompletableFuture.completedFuture(first);
            }
            var topic = first.topics().get(0);
            CompletableFuture<Void> signal = signals.beyond(
                    groupId, topic.name(), topic.partitions().get(0).partitionIndex(), wait.offset());
            var unused = node.metadata().runtime().completeOnTimeout(signal, null, wait.waitMs());
            // A commit may have preceded the signal's registration. Neither fetch may run within a decision.
            return CompletableFuture.completedFuture(fetch)
                    .thenComposeAsync(Supplier::get, node.workers().reading())
                    .thenCompose(second -> isBehind(second, wait)
                            ? signal.thenComposeAsync(
                                    woken -> fetch.get(), node.workers().reading())
                            : CompletableFuture.completedFuture(second))
                    .whenComplete((response, failure) -> signal.complete(null));
        });
    }

    private static boolean isBehind(OffsetFetchResponseGroup response, CommitWait wait) {
        return wait.waitMs() > 0
                && !response.topics().isEmpty()
                && !response.topics().get(0).partitions().isEmpty()
                && response.topics().get(0).partitions().get(0).committedOffset() <= wait.offset()
                && response.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.errorCode() == Errors.NONE.code());
    }

    /**
     * Adds the group's offsets partition to a producer's transaction and commits offsets in it.
     *
     * @param mayRead tests whether the caller may read a topic
     */
    public CompletableFuture<TxnOffsetCommitResponseData> commitInTransaction(
            TxnOffsetCommitRequestData request, RequestInfo from, Predicate<String> mayRead) {
        Optional<TopicImage> topic = partitions.image().topic(Topic.GROUP_METADATA_TOPIC_NAME);
        if (topic.isEmpty()) {
            return CompletableFuture.failedFuture(Errors.NOT_COORDINATOR.exception());
        }
        long nowMs = node.metadata().runtime().steadyMs();
        Participant participant = Participant.offsets(CoordinatorTopic.partitionOf(request.groupId(), topic.get()));
        boolean announced = from.version() < IMPLICIT_ADD_VERSION;
        Join join = new Join(
                request.transactionalId(), request.producerId(), request.producerEpoch(), participant, announced);
        return node.joins()
                .join(join)
                .thenCompose(joined -> joined.error() == Errors.NONE
                        ? partitions.call(reply -> new CommitOffsetsInTransaction(
                                request, from, config, mayRead, joined.stamp(), nowMs, reply))
                        : CompletableFuture.failedFuture(
                                toCommitError(joined.error()).exception()));
    }

    /** Maps transient errors to COORDINATOR_LOAD_IN_PROGRESS, so that producers retry without a coordinator lookup. */
    private static Errors toCommitError(Errors error) {
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case CONCURRENT_TRANSACTIONS,
                    REQUEST_TIMED_OUT,
                    COORDINATOR_LOAD_IN_PROGRESS,
                    COORDINATOR_NOT_AVAILABLE,
                    NOT_COORDINATOR -> Errors.COORDINATOR_LOAD_IN_PROGRESS;
            default -> error;
        };
    }

    /**
     * Deletes committed offsets.
     *
     * @param mayRead tests whether the caller may read a topic
     */
    public CompletableFuture<OffsetDeleteResponseData> deleteOffsets(
            OffsetDeleteRequestData request, Predicate<String> mayRead) {
        return decide(request.groupId(), new DeleteOffsets(request, mayRead)::decide);
    }

    /**
     * Returns the offsets that changed in a partition of the offsets topic after a cursor, or empty unless this broker
     * has loaded that partition. A change may not be committed yet, but {@link #fetch} waits for it.
     */
    public CompletableFuture<Optional<ChangeJournal.Page<Change>>> changes(int partition, ChangeJournal.Read read) {
        CompletableFuture<Optional<ChangeJournal.Page<Change>>> page = new CompletableFuture<>();
        partitions
                .get(partition)
                .ifPresentOrElse(
                        led -> led.inspect(
                                false,
                                core -> page.complete(
                                        Optional.of(core.state().journal().read(read))),
                                error -> page.complete(Optional.empty())),
                        () -> page.complete(Optional.empty()));
        return page;
    }

    CompletableFuture<GroupPartitionsPage.Committed> readRange(String groupId, TopicImage topic, int from, int end) {
        return partitions.call(reply -> new ReadOffsetRange(groupId, topic, from, end, reply));
    }

    /** Loads or replaces a member's resume points. */
    public CompletableFuture<ResumePointsResponse> resumePoints(ResumePointsRequest request, RequestInfo from) {
        return partitions.call(reply -> new ClaimResumePoints(request, from.user(), reply));
    }

    // ---- administration

    /**
     * Lists the groups of all partitions that this broker leads. Fails with COORDINATOR_LOAD_IN_PROGRESS while one is
     * loading, and with COORDINATOR_NOT_AVAILABLE instead of omitting an unavailable one.
     */
    public CompletableFuture<List<ListedGroup>> list(Collection<String> states, Collection<String> types) {
        GroupFilter listing = GroupFilter.of(states, types);
        return partitions.inspectComplete(core -> listing.of(core.state()));
    }

    /** Returns the next page of this broker's groups, ordered by id. */
    public CompletableFuture<GroupsPageResponse> page(GroupsPageRequest request) {
        GroupFilter listing = GroupFilter.of(request.states(), request.types());
        int each = Math.max(MIN_GROUPS_PER_PARTITION, GROUPS_PER_PAGE / Math.max(1, partitions.count()));
        String topic = request.topic();
        Optional<TopicImage> known = partitions.image().topic(topic);
        Uuid topicId = known.map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        Function<String, CompletableFuture<Boolean>> hasOffsets = groupId -> known.isEmpty()
                ? CompletableFuture.completedFuture(false)
                : partitions.call(reply -> new HasOffsets(groupId, known.get(), reply));
        boolean wasPartial = partitions.isListingPartial();
        return partitions
                .inspectFitting(core -> {
                    GroupsPart part = GroupsPart.of(core.state(), listing, request.prefix(), request.after(), each);
                    return List.of(
                            topic.isEmpty()
                                    ? CompletableFuture.completedFuture(List.of(part))
                                    : part.consuming(core.state(), topicId, topic, hasOffsets));
                })
                .thenCompose(Futures::concat)
                .thenApply(parts -> GroupsPart.join(parts).withPartial(wasPartial || partitions.isListingPartial()));
    }

    /** Returns a group with a page of its members. Fails with GROUP_ID_NOT_FOUND for an unknown group. */
    public CompletableFuture<GroupMembersPage> members(GroupMembersRequest request) {
        return partitions.call(reply -> new DescribeMembers(request, reply));
    }

    /**
     * Returns a group's offsets and assignments, starting at a cursor.
     *
     * @param max the number of partitions to scan
     * @param visible selects the topics to include, by name
     */
    public CompletableFuture<GroupPartitionsPage> describePartitions(
            String groupId, PartitionCursor from, int max, Predicate<String> visible) {
        return partitions.call(reply -> new DescribeGroupPartitions(groupId, from, max, visible, reply));
    }

    public CompletableFuture<DescribedGroup> describe(String groupId, short version) {
        return decide(groupId, new DescribeGroup(groupId, version)::decide);
    }

    public CompletableFuture<DeletableGroupResult> delete(String groupId) {
        return partitions.call(reply -> new DeleteGroup(groupId, reply));
    }
}
