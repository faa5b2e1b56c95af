package io.braid.perf.fleet;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.Api;
import io.braid.perf.wire.Requests;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;

/** Commits an offset for every partition on behalf of groups without members. Owned by one thread; blocks. */
final class GroupOffsets {
    private static final Api<OffsetCommitResponseData> COMMIT =
            Api.of(ApiKeys.OFFSET_COMMIT, 8, OffsetCommitResponseData::new);
    private static final Api<OffsetFetchResponseData> FETCH =
            Api.of(ApiKeys.OFFSET_FETCH, 7, OffsetFetchResponseData::new);
    private static final int PARTITIONS_PER_COMMIT = 5_000;
    private static final int SAMPLED_PARTITIONS = 1_000;

    private final Router router;
    private final LoadTopics topics;
    private final Retries retries;
    private final IntToLongFunction offsets;
    private final String groupId;
    private Coordinator coordinator;

    /** Creates a numbered group, whose offsets vary by group and partition so that a misplaced offset is detected. */
    GroupOffsets(Router router, Retries retries, int group) {
        this(
                router,
                retries,
                router.topics.prefix() + "-readers-" + group,
                partition -> 1L + (partition + group) % 1_000);
    }

    GroupOffsets(Router router, Retries retries, String groupId, IntToLongFunction offsets) {
        this.router = router;
        this.topics = router.topics;
        this.retries = retries;
        this.groupId = groupId;
        this.offsets = offsets;
    }

    /** @param progress is increased by each committed offset */
    void commitAll(LatencyRecorder latencies, AtomicLong progress) throws InterruptedException {
        for (int from = 0; from < topics.partitions(); from += PARTITIONS_PER_COMMIT) {
            int[] partitions = topics.range(from, PARTITIONS_PER_COMMIT);
            var committed = Requests.byTopic(
                    topics.at(partitions),
                    i -> new OffsetCommitRequestPartition()
                            .setPartitionIndex(topics.partitionOf(partitions[i]))
                            .setCommittedOffset(offsets.applyAsLong(partitions[i])),
                    (name, entries) ->
                            new OffsetCommitRequestTopic().setName(name).setPartitions(entries));
            var request = new OffsetCommitRequestData().setGroupId(groupId).setTopics(committed);
            latencies.record(call(
                    COMMIT,
                    request,
                    response -> response.topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(result -> retries.succeeded(result.errorCode(), null))));
            progress.addAndGet(partitions.length);
        }
    }

    /**
     * Reads back the offsets of evenly spaced partitions.
     *
     * @throws KafkaException if an offset differs from the committed one
     */
    void verifySample() throws InterruptedException {
        int[] sample = topics.sample(SAMPLED_PARTITIONS, groupId.hashCode());
        var wanted = Requests.byTopic(
                topics.at(sample),
                i -> topics.partitionOf(sample[i]),
                (name, entries) -> new OffsetFetchRequestTopic().setName(name).setPartitionIndexes(entries));
        call(FETCH, new OffsetFetchRequestData().setGroupId(groupId).setTopics(wanted), this::check);
    }

    private boolean check(OffsetFetchResponseData response) {
        if (!retries.succeeded(response.errorCode(), null)) {
            return false;
        }
        for (var topic : response.topics()) {
            for (var result : topic.partitions()) {
                int partition = topics.indexOf(topic.name(), result.partitionIndex());
                if (!retries.succeeded(result.errorCode(), null)) {
                    return false;
                }
                if (result.committedOffset() != offsets.applyAsLong(partition)) {
                    throw new KafkaException(groupId + " has offset " + result.committedOffset() + " instead of "
                            + offsets.applyAsLong(partition) + " for " + topics.at(partition));
                }
            }
        }
        return true;
    }

    /** Retries a request to the coordinator until it succeeds, and returns the duration of the last attempt in ns. */
    private <R> long call(Api<R> api, ApiMessage request, Predicate<R> succeeded) throws InterruptedException {
        Api<ByteBuffer> unparsed = Api.unparsed(api.key(), api.version()); // Parsing is not timed.
        retries.start();
        while (true) {
            coordinator = coordinator == null ? findCoordinator() : coordinator;
            long startedNs = System.nanoTime();
            String address = coordinator == null ? null : Utils.formatAddress(coordinator.host(), coordinator.port());
            ByteBuffer body = address == null ? null : router.call(address, unparsed, request);
            long tookNs = System.nanoTime() - startedNs;
            if (body != null && succeeded.test(api.parse(body))) {
                return tookNs;
            }
            coordinator = null;
            retries.backOff();
        }
    }

    /** Waits until the group has a coordinator, and returns its node id. */
    int coordinatorId() throws InterruptedException {
        return retries.until(this::findCoordinator, found -> true).nodeId();
    }

    /** Returns the coordinator, or null if there is none yet. */
    private Coordinator findCoordinator() {
        var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(groupId));
        var all = router.call(null, Api.FIND_COORDINATOR, request);
        var response = all == null ? null : all.coordinators().get(0);
        return response != null && retries.succeeded(response.errorCode(), response.errorMessage()) ? response : null;
    }
}
