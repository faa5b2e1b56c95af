package io.braid.broker.mirror.driver;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.fetch.SourceEndCheck;
import io.braid.broker.mirror.fetch.SourcePartitionData;
import io.braid.broker.mirror.promote.PromotionCalls.SourceEnd;
import io.braid.broker.mirror.source.SourceConnection;
import io.braid.broker.mirror.sync.SourceCalls;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.protocol.fetch.OffsetLookups;
import io.braid.protocol.network.LeasedResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Compares copies with the logs of one leader of the source. An empty partition costs one entry of a ListOffsets request,
 * and any other one also an entry of a fetch. Methods block, and throw {@link SyncException}.
 *
 * @param compared the fingerprints of the last batches that the source has returned, so that each is read only once
 */
record LeaderEnds(SourceConnection leader, Set<Long> compared) {
    static final int FETCH_BYTES = 1 << 20;

    private static final short FETCH_ID_VERSION = 13;
    private static final int TIMEOUT_MS = 10_000;
    /** About 6 MB. Further batches are read for every comparison. */
    private static final int MAX_COMPARED = 100_000;

    /** @param topicId the topic's id at the source, or zero if it had none */
    record Query(TopicPartition name, Uuid topicId, int leaderEpoch, CopyEnd copy) {
        long fingerprint() {
            return ((long) copy.lastCrc() << 32) ^ Objects.hash(name, leaderEpoch, copy.endOffset());
        }
    }

    /** Returns the end of every queried partition. */
    Map<TopicPartition, SourceEnd> read(List<Query> queries) {
        Map<TopicPartition, SourceEnd> ends = highWatermarks(queries);
        List<Query> unchecked = queries.stream()
                .filter(query -> SourceEndCheck.isNeeded(
                        query.copy(), ends.get(query.name()).offset()))
                .toList();
        Consumer<Query> onDiverged =
                query -> ends.put(query.name(), new SourceEnd(query.copy().endOffset(), true));
        checkAll(unchecked, true, onDiverged);
        // A source that has returned to a disk snapshot reuses its epochs, so only the batch is proof.
        checkAll(
                unchecked.stream()
                        .filter(query -> !compared.contains(query.fingerprint()))
                        .toList(),
                false,
                onDiverged);
        return ends;
    }

    private void checkAll(List<Query> queries, boolean byEpoch, Consumer<Query> onDiverged) {
        List<Query> unchecked = queries;
        while (!unchecked.isEmpty()) {
            List<Query> left = check(unchecked, byEpoch, onDiverged);
            // A response has at least one batch if any exists, so no progress means that compaction removed them.
            unchecked = left.size() < unchecked.size() ? left : List.of();
        }
    }

    /** Uses ListOffsets, because a fetch from a new leader can report an outdated high watermark (KIP-207). */
    private Map<TopicPartition, SourceEnd> highWatermarks(List<Query> queries) {
        Map<TopicPartition, Integer> epochs = new LinkedHashMap<>();
        queries.forEach(query -> epochs.put(query.name(), query.leaderEpoch()));
        var request = OffsetLookups.request(
                        epochs.keySet(),
                        (name, data) -> data.setCurrentLeaderEpoch(epochs.get(name))
                                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP))
                .setTimeoutMs(TIMEOUT_MS);
        var response = (ListOffsetsResponseData) SourceCalls.await("read the end offsets", leader.send(request));
        Map<TopicPartition, SourceEnd> ends = new HashMap<>();
        OffsetLookups.results(response).forEach((name, found) -> {
            if (found.errorCode() != 0) {
                throw failure(name, Errors.forCode(found.errorCode()).name());
            }
            ends.put(name, new SourceEnd(found.offset(), false));
        });
        queries.forEach(query -> partOf(ends, query));
        return ends;
    }

    /** Sends one fetch, and returns the partitions whose last batch the response lacks. */
    private List<Query> check(List<Query> queries, boolean byEpoch, Consumer<Query> onDiverged) {
        boolean hasIds = queries.stream().noneMatch(query -> query.topicId().equals(Uuid.ZERO_UUID));
        short version =
                (short) Math.min(leader.version(ApiKeys.FETCH.id), hasIds ? Short.MAX_VALUE : FETCH_ID_VERSION - 1);
        boolean byId = version >= FETCH_ID_VERSION;
        LeasedResponse response = SourceCalls.await(
                "fetch the last batches", leader.sendLeased(fetch(queries, byId && byEpoch), version));
        try {
            Map<Uuid, String> names = new HashMap<>();
            queries.forEach(query -> names.put(query.topicId(), query.name().topic()));
            Map<TopicPartition, PartitionData> parts = new HashMap<>();
            for (var topic : ((FetchResponseData) response.body()).responses()) {
                String name = byId ? names.get(topic.topicId()) : topic.topic();
                topic.partitions().forEach(data -> parts.put(new TopicPartition(name, data.partitionIndex()), data));
            }
            List<Query> left = new ArrayList<>();
            for (Query query : queries) {
                SourceEndCheck check = new SourceEndCheck(query.copy(), byId && byEpoch);
                SourceEndCheck.Result result = judge(query, check, partOf(parts, query));
                if (result == SourceEndCheck.Result.DIVERGED) {
                    onDiverged.accept(query);
                } else if (result == SourceEndCheck.Result.NO_BATCH) {
                    left.add(query);
                } else if (check.comparesBatch() && compared.size() < MAX_COMPARED) {
                    compared.add(query.fingerprint());
                }
            }
            return left;
        } finally {
            response.release();
        }
    }

    private static FetchRequestData fetch(List<Query> queries, boolean byEpoch) {
        Map<String, FetchTopic> topics = new LinkedHashMap<>();
        for (Query query : queries) {
            SourceEndCheck check = new SourceEndCheck(query.copy(), byEpoch);
            topics.computeIfAbsent(
                            query.name().topic(),
                            name -> new FetchTopic().setTopic(name).setTopicId(query.topicId()))
                    .partitions()
                    .add(new FetchRequestData.FetchPartition()
                            .setPartition(query.name().partition())
                            .setCurrentLeaderEpoch(query.leaderEpoch())
                            .setFetchOffset(check.fetchOffset())
                            .setLastFetchedEpoch(check.lastFetchedEpoch())
                            .setPartitionMaxBytes(check.comparesBatch() ? FETCH_BYTES : 1));
        }
        return new FetchRequestData().setMaxBytes(FETCH_BYTES).setTopics(List.copyOf(topics.values()));
    }

    private static SourceEndCheck.Result judge(Query query, SourceEndCheck check, PartitionData data) {
        try {
            return check.judge(SourcePartitionData.of(check.fetchOffset(), data));
        } catch (ApiException e) {
            throw failure(query.name(), Errors.forException(e).name());
        }
    }

    private static <T> T partOf(Map<TopicPartition, T> response, Query query) {
        T part = response.get(query.name());
        if (part == null) {
            throw failure(query.name(), "the response omits the partition");
        }
        return part;
    }

    private static SyncException failure(TopicPartition name, String reason) {
        return new SyncException("cannot read the end of " + name + " at the source: " + reason);
    }
}
