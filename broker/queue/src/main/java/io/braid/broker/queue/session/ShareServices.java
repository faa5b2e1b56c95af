package io.braid.broker.queue.session;

import io.braid.broker.access.Authorizer;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.share.QueueDelivery;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * The components that all share sessions use. Thread-safe.
 *
 * @param lockDurationMs returns the lock duration of a group
 * @param quotas returns the quota of the client that sent a fetch
 */
public record ShareServices(
        QueueDelivery queues,
        Subscriber subscriber,
        Supplier<ClusterImage> image,
        ToIntFunction<String> lockDurationMs,
        Authorizer authorizer,
        Function<RequestContext, ReadQuota> quotas,
        TrafficListener traffic,
        ShareLimits limits) {
    /** See {@code SubscriptionWriter.ensure}. */
    @FunctionalInterface
    public interface Subscriber {
        boolean ensure(Principal user, String group, String topic);
    }
}
