package io.braid.broker.topic;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.DescribableTopics;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.topic.LogDirs.Stored;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles SumTopics: returns totals by prefix for a bounded range of topics. Storage is looked up only for the
 * partitions in the range that this broker leads, so the cost does not depend on the size of the cluster. Omits
 * internal topics.
 */
public record TopicSumsHandler(
        int nodeId, MetadataSource metadata, Authorizer authorizer, LogDirs logDirs, Executor executor)
        implements RespondingHandler<TopicSumsRequest, TopicSumsResponse> {
    /** The maximum number of partitions per page if the request asks for stored sizes. */
    public static final int MAX_PARTITIONS = 20_000;
    /** The maximum number of topics per page if the request asks only for counts. */
    static final int MAX_TOPICS = 200_000;

    @Override
    public CompletableFuture<TopicSumsResponse> respond(Caller caller, short version, TopicSumsRequest request) {
        TopicRange range = new TopicRange(metadata.image(), request);
        PartitionCursor next = range.walk(caller);
        if (!request.stored()) {
            return CompletableFuture.completedFuture(new TopicSumsResponse(range.sums, next));
        }
        List<CompletableFuture<List<Stored>>> stored = new ArrayList<>();
        range.ledHere.forEach((shard, partitions) -> stored.add(logDirs.stored(shard, partitions)));
        return Futures.concat(stored)
                .thenApplyAsync(
                        partitions -> {
                            partitions.forEach(range::add);
                            return new TopicSumsResponse(range.sums, next);
                        },
                        executor);
    }

    @Override
    public TopicSumsResponse failure(short version, TopicSumsRequest request, Errors error) {
        return new TopicSumsResponse(error);
    }

    /** The range of topics that one request covers. */
    private final class TopicRange {
        private final ClusterImage image;
        private final TopicSumsRequest request;
        private final List<TopicSum> sums = new ArrayList<>();
        /** The index in {@code sums} for each topic. */
        private final Map<Uuid, Integer> sumOf = new HashMap<>();
        /** The partitions that this broker leads, by shard. */
        private final Map<Integer, List<CopyKey>> ledHere = new HashMap<>();

        TopicRange(ClusterImage image, TopicSumsRequest request) {
            this.image = image;
            this.request = request;
        }

        /** Counts topics and partitions, and returns the cursor of the next page, or {@code START} if there is none. */
        PartitionCursor walk(Caller caller) {
            PartitionCursor start = request.from();
            PartitionCursor end = request.end();
            int room = request.stored() ? MAX_PARTITIONS : MAX_TOPICS;
            for (String name :
                    DescribableTopics.candidates(image, authorizer, caller, request.prefix(), start.topic())) {
                int from = start.firstPartitionOf(name);
                if (!end.isStart() && new PartitionCursor(name, from).compareTo(end) >= 0) {
                    return PartitionCursor.START;
                }
                if (!authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, name)) {
                    continue; // checked before the page limit, so that the cursor never names a hidden topic
                }
                if (room == 0) {
                    return new PartitionCursor(name, 0);
                }
                Optional<TopicImage> topic = image.topic(name);
                if (topic.isEmpty() || topic.get().internal()) {
                    continue;
                }
                int count = topic.get().partitionCount();
                int last = name.equals(end.topic()) ? Math.min(end.partition(), count) : count;
                int to = request.stored() ? (int) Math.min(last, (long) from + room) : last;
                count(topic.get(), from, Math.max(from, to));
                if (to < last) {
                    return new PartitionCursor(name, to);
                }
                room -= request.stored() ? Math.max(1, to - from) : 1;
            }
            return PartitionCursor.START;
        }

        private void count(TopicImage topic, int from, int to) {
            String prefix = prefixOf(topic.name());
            if (sums.isEmpty() || !sums.get(sums.size() - 1).prefix().equals(prefix)) {
                sums.add(TopicSum.none(prefix));
            }
            int sum = sums.size() - 1;
            sums.set(sum, sums.get(sum).plus(new TopicSum(prefix, from == 0 ? 1 : 0, to - from, 0, 0, 0)));
            if (!request.stored()) {
                return;
            }
            sumOf.put(topic.id(), sum);
            for (int partition = from; partition < to; partition++) {
                if (image.shardOf(topic, partition).leader() == nodeId) {
                    ledHere.computeIfAbsent(topic.shardOf(partition), shard -> new ArrayList<>())
                            .add(topic.homeOf(partition));
                }
            }
        }

        private String prefixOf(String name) {
            if (request.separator().isEmpty()) {
                return request.prefix();
            }
            int at = name.indexOf(request.separator(), request.prefix().length());
            return at < 0 ? name : name.substring(0, at + request.separator().length());
        }

        private void add(Stored stored) {
            int sum = sumOf.get(stored.partition().topicId());
            TopicSum before = sums.get(sum);
            sums.set(
                    sum,
                    before.plus(new TopicSum(
                            before.prefix(),
                            0,
                            0,
                            stored.nextOffset() - stored.logStartOffset(),
                            stored.sizeBytes(),
                            stored.nextOffset())));
        }
    }
}
