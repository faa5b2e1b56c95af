package io.braid.broker.queue.admin;

import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.RedriveQueuesRequest;
import io.braid.broker.operator.RedriveQueuesResponse;
import io.braid.broker.queue.admin.ClusterQueues.Result;
import io.braid.broker.share.QueueReport;
import io.braid.broker.share.QueueStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** Handles RedriveQueues. Like an offset reset, it requires READ on the group and on each affected topic. */
record RedriveQueuesHandler(QueueOperations node)
        implements RespondingHandler<RedriveQueuesRequest, RedriveQueuesResponse> {
    @Override
    public CompletableFuture<RedriveQueuesResponse> respond(
            Caller caller, short version, RedriveQueuesRequest request) {
        QueueAccess access = node.access(caller);
        ApiError denial = access.check(AclOperation.READ, request.group(), request.topic());
        if (denial.isFailure()) {
            return reject(denial.error(), denial.message());
        }
        return node.queues()
                .describe(request.group(), access.select(request.topic()), false)
                .thenComposeAsync(described -> redrive(access, request, described), node.background());
    }

    private CompletableFuture<RedriveQueuesResponse> redrive(
            QueueAccess access, RedriveQueuesRequest request, Result<List<QueueStatus>> described) {
        if (described.error().isFailure()) {
            return reject(described.error().error(), "no record was redriven, because " + described.failure());
        }
        List<QueueAccess.TopicQueues> visible = access.visible(described.value());
        if (visible.isEmpty()) {
            return reject(Errors.GROUP_ID_NOT_FOUND, QueueReport.notFound(request.group(), request.topic()));
        }
        Set<Uuid> topics = new LinkedHashSet<>();
        for (QueueAccess.TopicQueues one : visible) {
            if (one.totals().deadLetters() > 0) {
                ApiError denial = access.check(
                        AclOperation.READ, request.group(), one.topic().name());
                if (denial.isFailure()) {
                    return reject(denial.error(), denial.message());
                }
                topics.add(one.topic().id());
            }
        }
        if (topics.isEmpty()) { // an empty selection would include the topics that the caller may not read
            return CompletableFuture.completedFuture(new RedriveQueuesResponse(0));
        }
        return node.queues()
                .redrive(request.group(), topics)
                .thenApply(result -> result.error().isSuccess()
                        ? new RedriveQueuesResponse(result.value())
                        : new RedriveQueuesResponse(
                                result.error().error(),
                                result.value() + " records were redriven, but " + result.failure()
                                        + " Repeat the redrive."));
    }

    private static CompletableFuture<RedriveQueuesResponse> reject(Errors error, String message) {
        return CompletableFuture.completedFuture(new RedriveQueuesResponse(error, message));
    }

    @Override
    public RedriveQueuesResponse failure(short version, RedriveQueuesRequest request, Errors error) {
        return new RedriveQueuesResponse(error, error.message());
    }
}
