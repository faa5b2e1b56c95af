package io.braid.broker.http.group;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.Estimate;
import io.braid.broker.operations.ResetTally;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;

/** Estimates how many records an offset reset replays and skips. Stateless. */
final class ResetEstimate {
    private static final int FETCH_VERSION = 7;

    private ResetEstimate() {}

    static CompletableFuture<Estimate> of(Call call, ClusterImage image, TopicImage topic, Map<Integer, Long> targets) {
        List<Integer> partitions = List.copyOf(targets.keySet());
        // Without the offsets topic, there is no coordinator and a request would time out.
        CompletableFuture<Map<Integer, Long>> committed =
                image.topic(Topic.GROUP_METADATA_TOPIC_NAME).isEmpty()
                        ? CompletableFuture.completedFuture(Map.of())
                        : committed(call, topic.name(), partitions);
        return committed
                .thenCombine(
                        new RecordSource(call.client(), topic).offsets(partitions, RecordSource.EARLIEST),
                        (current, starts) -> compare(current, starts, targets))
                .thenApply(estimate -> topic.isView() && estimate.destructive()
                        ? estimate.withCaveat(ResetTally.VIEW_CAVEAT)
                        : estimate);
    }

    /** Assumes that the group is at the start of a partition if its offset is missing or has been deleted. */
    private static Estimate compare(
            Map<Integer, Long> committed, Map<Integer, Long> starts, Map<Integer, Long> targets) {
        ResetTally tally = new ResetTally();
        targets.forEach(
                (partition, target) -> tally.add(starts.get(partition), committed.getOrDefault(partition, 0L), target));
        return tally.estimate();
    }

    private static CompletableFuture<Map<Integer, Long>> committed(Call call, String topic, List<Integer> partitions) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroupId(call.path("group"))
                .setTopics(List.of(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(partitions)));
        return call.client()
                .request(request, FETCH_VERSION, OffsetFetchResponseData.class)
                .thenApply(response -> {
                    HttpError.check(response.errorCode(), "");
                    Map<Integer, Long> offsets = new HashMap<>();
                    response.topics()
                            .forEach(one -> one.partitions().forEach(partition -> {
                                HttpError.check(partition.errorCode(), "");
                                offsets.put(partition.partitionIndex(), partition.committedOffset());
                            }));
                    return offsets;
                });
    }
}
