package io.braid.broker.http.topic;

import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.OffsetSpec;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.operations.PartitionOperations;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.protocol.Errors;

/** Deletes the records before a position, in one or all partitions of a topic. Stateless. */
final class TrimRoute {
    private static final int TIMEOUT_MS = 30_000;

    private TrimRoute() {}

    static CompletableFuture<Response> delete(Cluster cluster, Call call) {
        cluster.authorize(call, AclOperation.DELETE, call.path("topic"));
        TopicImage topic = cluster.topic(call);
        if (topic.isView() || topic.internal()) {
            throw HttpError.of(
                    Errors.INVALID_TOPIC_EXCEPTION,
                    topic.isView()
                            ? "topic " + topic.name() + " is a view; delete the records from its source topics"
                            : "you cannot delete records from the internal topic " + topic.name());
        }
        if (topic.isMirrored()) {
            throw HttpError.of(
                    Errors.POLICY_VIOLATION, topic.mirror().orElseThrow().readOnlyMessage(topic.name()));
        }
        String before = call.query()
                .text("before")
                .orElseThrow(() -> HttpError.invalid(
                        "before is required; use an offset, time:..., or latest to delete all records"));
        List<Integer> partitions = partitions(call, topic);
        if (partitions.size() > 1 && before.matches("[0-9]+")) {
            throw HttpError.invalid("before=" + before + " is an offset in a single partition, but topic "
                    + topic.name() + " has several; select one with partition=");
        }
        // In this order, a record that arrives after the check follows the offsets, and is kept.
        return OffsetSpec.resolve(new RecordSource(call.client(), topic), partitions, "before", before)
                .thenCompose(offsets ->
                        TopicEdits.checkPreconditions(call, cluster, topic).thenApply(end -> offsets))
                .thenCompose(offsets -> DryRun.isRequested(call)
                        ? estimate(call, topic.name(), offsets)
                        : new PartitionOperations(call.client())
                                .deleteRecords(topic.name(), offsets, TIMEOUT_MS)
                                .thenApply(response -> toResponse(topic.name(), response)));
    }

    private static CompletableFuture<Response> estimate(Call call, String topic, Map<Integer, Long> offsets) {
        Map<TopicPartition, Long> before = new HashMap<>();
        offsets.forEach((partition, offset) -> before.put(new TopicPartition(topic, partition), offset));
        return DryRun.estimates(call).ofTrim(before).thenApply(DryRun::toResponse);
    }

    private static List<Integer> partitions(Call call, TopicImage topic) {
        int selected = call.query().number("partition", -1, 0, Integer.MAX_VALUE);
        if (selected >= 0) {
            Cluster.checkPartition(selected, topic);
            return List.of(selected);
        }
        if (topic.partitionCount() > HttpLimits.MAX_RESET_PARTITIONS) {
            throw HttpError.invalid("topic " + topic.name() + " has more than " + HttpLimits.MAX_RESET_PARTITIONS
                    + " partitions; select one with partition=, or use braid topics trim");
        }
        return IntStream.range(0, topic.partitionCount()).boxed().toList();
    }

    private static Response toResponse(String topic, List<DeleteRecordsPartitionResult> results) {
        Map<Integer, Long> starts = new TreeMap<>();
        results.forEach(partition -> {
            Errors error = Errors.forCode(partition.errorCode());
            HttpError.check(
                    error.code(),
                    error == Errors.POLICY_VIOLATION
                            ? "topic " + topic + " is compacted; add delete to its cleanup.policy first"
                            : "cannot delete records from partition " + partition.partitionIndex() + " of " + topic
                                    + ": " + error.message());
            starts.put(partition.partitionIndex(), partition.lowWatermark());
        });
        return Response.json(Fields.of("start", starts));
    }
}
