package io.braid.broker.queue.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.admin.ListingQueue;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.OperatorApis;
import io.braid.protocol.Api;
import io.braid.protocol.network.RequestHandler;
import java.util.Set;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The operator APIs for queues.
 *
 * @param background sums and sorts the queues, which must not occupy a shard thread
 */
public record QueueOperations(
        MetadataSource metadata, Authorizer authorizer, ClusterQueues queues, Executor background) {
    /**
     * Limits the concurrent requests that gather a group's queues. They have a separate limit from other listings,
     * because they wait for unavailable shards.
     */
    public static RequestHandler limit(RequestHandler next) {
        return new ListingQueue(
                next,
                Set.of(
                        OperatorApis.LIST_QUEUES,
                        OperatorApis.DESCRIBE_QUEUES,
                        OperatorApis.REDRIVE_QUEUES,
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS.id));
    }

    public void addTo(HandlerTable.Builder table) {
        table.vendor(api(OperatorApis.LIST_QUEUES), new ListQueuesHandler(this));
        table.vendor(api(OperatorApis.DESCRIBE_QUEUES), new DescribeQueuesHandler(this));
        table.vendor(api(OperatorApis.REDRIVE_QUEUES), new RedriveQueuesHandler(this));
    }

    QueueAccess access(Caller caller) {
        return new QueueAccess(metadata.image(), authorizer, caller);
    }

    private static Api api(short key) {
        return OperatorApis.CATALOG.api(key).orElseThrow();
    }
}
