package io.braid.perf.fleet;

import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.LoadTopics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.utils.Utils;

/** Commits an offset for every partition on behalf of groups without members. Owned by one thread; blocks. */
final class GroupOffsets {
    private static final short FIND_VERSION = 3;
    private static final short COMMIT_VERSION = 8;
    private static final short FETCH_VERSION = 7;
    private static final int PARTITIONS_PER_COMMIT = 5_000;
    private static final int SAMPLED_PARTITIONS = 1_000;

    private final Router router;
    private final LoadTopics topics;
    private final Retries retries;
    private final IntToLongFunction offsets;
    private final String groupId;
    private String coordinator;

    /** Creates a numbered group, whose offsets vary by group and partition so that a misplaced offset is detected. */
    GroupOffsets(Router router, Retries retries, int group) {
        this(
                router,
                retries,
                router.topics().prefix() + "-readers-" + group,
                partition -> 1L + (partition + group) % 1_000);
    }

    GroupOffsets(Router router, Retries retries, String groupId, IntToLongFunction offsets) {
        this.router = router;
        this.topics = router.topics();
        this.retries = retries;
        this.groupId = groupId;
        this.offsets = offsets;
    }

    /** @param progress is increased by each committed offset */
    void commitAll(LatencyRecorder latencies, AtomicLong progress) throws InterruptedException {
        for (int from = 0; from < topics.partitions(); from += PARTITIONS_PER_COMMIT) {
            int[] partitions = IntStream.range(from, Math.min(topics.partitions(), from + PARTITIONS_PER_COMMIT))
                    .toArray();
            var request = new OffsetCommitRequestData()
                    .setGroupId(groupId)
                    .setTopics(ByTopic.group(
                            topics,
                            partitions,
                            partition -> new OffsetCommitRequestPartition()
                                    .setPartitionIndex(topics.partitionOf(partition))
                                    .setCommittedOffset(offsets.applyAsLong(partition)),
                            (name, entries) ->
                                    new OffsetCommitRequestTopic().setName(name).setPartitions(entries)));
            long tookNs = call(ApiKeys.OFFSET_COMMIT, COMMIT_VERSION, request, body -> new OffsetCommitResponseData(
                            body, COMMIT_VERSION)
                    .topics().stream()
                            .flatMap(topic -> topic.partitions().stream())
                            .allMatch(result -> retries.succeeded(result.errorCode(), null)));
            latencies.record(tookNs);
            progress.addAndGet(partitions.length);
        }
    }

    /**
     * Reads back the offsets of evenly spaced partitions.
     *
     * @throws KafkaException if an offset differs from the committed one
     */
    void verifySample() throws InterruptedException {
        int step = Math.max(1, topics.partitions() / SAMPLED_PARTITIONS);
        int[] sample = IntStream.iterate(
                        Math.floorMod(groupId.hashCode(), step),
                        partition -> partition < topics.partitions(),
                        partition -> partition + step)
                .toArray();
        var request = new OffsetFetchRequestData()
                .setGroupId(groupId)
                .setTopics(ByTopic.group(
                        topics, sample, topics::partitionOf, (name, entries) -> new OffsetFetchRequestTopic()
                                .setName(name)
                                .setPartitionIndexes(entries)));
        call(
                ApiKeys.OFFSET_FETCH,
                FETCH_VERSION,
                request,
                body -> check(new OffsetFetchResponseData(body, FETCH_VERSION)));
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
    private long call(ApiKeys api, short version, ApiMessage request, Predicate<ByteBufferAccessor> succeeded)
            throws InterruptedException {
        retries.start();
        while (true) {
            coordinator = coordinator == null ? findCoordinator() : coordinator;
            long startedNs = System.nanoTime();
            ByteBufferAccessor body = coordinator == null ? null : router.call(coordinator, api, version, request);
            long tookNs = System.nanoTime() - startedNs;
            if (body != null && succeeded.test(body)) {
                return tookNs;
            }
            coordinator = null;
            retries.backOff();
        }
    }

    /** Waits until the group has a coordinator, and returns its port. */
    int coordinatorPort() throws InterruptedException {
        retries.start();
        while (coordinator == null) {
            retries.backOff();
            coordinator = findCoordinator();
        }
        return Utils.getPort(coordinator);
    }

    /** Returns the coordinator's address, or null if there is none yet. */
    private String findCoordinator() {
        var request = new FindCoordinatorRequestData().setKey(groupId);
        ByteBufferAccessor body = router.call(null, ApiKeys.FIND_COORDINATOR, FIND_VERSION, request);
        var response = body == null ? null : new FindCoordinatorResponseData(body, FIND_VERSION);
        return response != null && retries.succeeded(response.errorCode(), response.errorMessage())
                ? Utils.formatAddress(response.host(), response.port())
                : null;
    }
}
