package io.braid.broker.operate;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ImmediateHandler;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.DescribeShardsRequest;
import io.braid.broker.operator.DescribeShardsResponse;
import io.braid.broker.operator.DescribeShardsResponse.PoolTopics;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DescribeShards, which returns this broker's metadata image without topics. On request, it also lists topic
 * names by pool.
 *
 * @param gateways the listeners whose clients can reach only this broker
 */
public record DescribeShardsHandler(
        MetadataSource metadata, Authorizer authorizer, Set<String> gateways, Executor executor)
        implements ImmediateHandler<DescribeShardsRequest, DescribeShardsResponse> {
    /** The maximum number of topic names returned per pool. */
    public static final int MAX_NAMES = 20;

    @Override
    public DescribeShardsResponse respondNow(Caller caller, short version, DescribeShardsRequest request) {
        ClusterImage image = metadata.image();
        Set<Integer> pools = new HashSet<>();
        if (!request.topic().isEmpty()) {
            if (!authorizer.allowsOnTopic(caller, AclOperation.DESCRIBE, request.topic())
                    || image.topic(request.topic()).isEmpty()) {
                return new DescribeShardsResponse(
                        Errors.UNKNOWN_TOPIC_OR_PARTITION, "topic " + request.topic() + " does not exist");
            }
            pools.addAll(image.topic(request.topic()).orElseThrow().poolIds());
        }
        List<PoolTopics> topics = pools.isEmpty() ? List.of() : topics(caller, image, pools);
        return new DescribeShardsResponse(gateways.contains(caller.listener()) ? "" : caller.listener(), image, topics);
    }

    private List<PoolTopics> topics(Caller caller, ClusterImage image, Set<Integer> wanted) {
        List<PoolTopics> topics = new ArrayList<>();
        for (int pool : new TreeSet<>(wanted)) {
            Predicate<TopicImage> inPool = shape -> shape.poolIds().contains(pool);
            List<String> names = image.topicsWithShape(inPool)
                    .map(TopicImage::name)
                    .filter(name -> authorizer.quietly().allowsOnTopic(caller, AclOperation.DESCRIBE, name))
                    .limit(MAX_NAMES)
                    .toList();
            topics.add(new PoolTopics(pool, (int) image.sumOverTopics(shape -> inPool.test(shape) ? 1 : 0), names));
        }
        return topics;
    }

    @Override
    public DescribeShardsResponse failure(short version, DescribeShardsRequest request, Errors error) {
        return new DescribeShardsResponse(error, error.message());
    }
}
