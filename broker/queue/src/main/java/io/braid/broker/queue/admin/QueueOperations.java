package io.braid.broker.queue.admin;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.OperatorApis;
import java.util.concurrent.Executor;

/**
 * The operator APIs for queues.
 *
 * @param background sums and sorts the queues, which must not occupy a shard thread
 */
public record QueueOperations(
        MetadataSource metadata, Authorizer authorizer, ClusterQueues queues, Executor background) {
    public void addTo(HandlerTable.Builder table) {
        table.vendor(OperatorApis.api(OperatorApis.LIST_QUEUES), new ListQueuesHandler(this));
        table.vendor(OperatorApis.api(OperatorApis.DESCRIBE_QUEUES), new DescribeQueuesHandler(this));
        table.vendor(OperatorApis.api(OperatorApis.REDRIVE_QUEUES), new RedriveQueuesHandler(this));
    }

    QueueAccess access(Caller caller) {
        return new QueueAccess(metadata.image(), authorizer, caller);
    }
}
