package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.DescribeShardsRequest;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.DescribeShardsResponse.PoolTopics;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeShards, which returns this broker's metadata image without topics. On request, it also lists topic
 * names by pool.
 */
public final class DescribeShardsHandler implements RespondingHandler<DescribeShardsRequest, DescribeShardsResponse> {
    /** The maximum number of topic names returned per pool. */
    public static final int MAX_NAMES = 20;

    private final MetadataSource metadata;
    private final Authorizer authorizer;
    private final Set<String> gateways;
    private final Executor background;

    /**
     * Creates the handler.
     *
     * @param gateways the listeners whose clients can reach only this broker
     */
    public DescribeShardsHandler(
            MetadataSource metadata, Authorizer authorizer, Set<String> gateways, Executor background) {
        this.gateways = gateways;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.background = background;
    }

    @Override
    public Executor executorFor(short version, DescribeShardsRequest request) {
        return background;
    }

    @Override
    public CompletableFuture<DescribeShardsResponse> respond(
            Caller caller, short version, DescribeShardsRequest request) {
        ClusterImage image = metadata.image();
        Set<Integer> pools = new HashSet<>();
        if (!request.topic().isEmpty()) {
            if (!authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, request.topic())
                    || image.topic(request.topic()).isEmpty()) {
                return CompletableFuture.completedFuture(new DescribeShardsResponse(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + request.topic() + " does not exist"));
            }
            pools.addAll(image.topic(request.topic()).orElseThrow().poolIds());
        }
        List<PoolTopics> topics = pools.isEmpty() ? List.of() : topics(caller, image, pools);
        return CompletableFuture.completedFuture(new DescribeShardsResponse(
                gateways.contains(caller.listener()) ? "" : caller.listener(), image, topics));
    }

    private List<PoolTopics> topics(Caller caller, ClusterImage image, Set<Integer> wanted) {
        Map<Integer, Integer> counts = new TreeMap<>();
        Map<Integer, TreeSet<String>> names = new TreeMap<>();
        image.forEachTopic(topic -> {
            Set<Integer> pools = topic.poolIds();
            pools.retainAll(wanted);
            for (int pool : pools) {
                counts.merge(pool, 1, Integer::sum);
                if (authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, topic.name())) {
                    TreeSet<String> first = names.computeIfAbsent(pool, id -> new TreeSet<>());
                    first.add(topic.name());
                    if (first.size() > MAX_NAMES) {
                        first.pollLast();
                    }
                }
            }
        });
        List<PoolTopics> topics = new ArrayList<>();
        counts.forEach((pool, count) ->
                topics.add(new PoolTopics(pool, count, List.copyOf(names.getOrDefault(pool, new TreeSet<>())))));
        return topics;
    }

    @Override
    public DescribeShardsResponse failure(short version, DescribeShardsRequest request, Errors error) {
        return new DescribeShardsResponse(error, error.message());
    }
}
