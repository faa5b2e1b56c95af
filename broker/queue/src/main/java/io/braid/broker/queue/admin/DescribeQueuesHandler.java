package io.braid.broker.queue.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.DescribeQueuesRequest;
import io.braid.broker.operator.DescribeQueuesResponse;
import io.braid.broker.share.QueueReport;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles DescribeQueues, which requires DESCRIBE on the group. */
record DescribeQueuesHandler(QueueOperations node)
        implements RespondingHandler<DescribeQueuesRequest, DescribeQueuesResponse> {
    @Override
    public CompletableFuture<DescribeQueuesResponse> respond(
            Caller caller, short version, DescribeQueuesRequest request) {
        QueueAccess access = node.access(caller);
        ApiError denial = access.check(AclOperation.DESCRIBE, request.group(), request.topic());
        if (denial.isFailure()) {
            return CompletableFuture.completedFuture(new DescribeQueuesResponse(denial.error(), denial.message()));
        }
        return node.queues()
                .describe(request.group(), access.select(request.topic()), true)
                .thenApplyAsync(
                        described -> {
                            QueueReport report = access.report(described, request.limit());
                            return new DescribeQueuesResponse(report, report.countedKeys());
                        },
                        node.background());
    }

    @Override
    public DescribeQueuesResponse failure(short version, DescribeQueuesRequest request, Errors error) {
        return new DescribeQueuesResponse(error, error.message());
    }
}
