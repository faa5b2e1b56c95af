package io.braid.broker.descriptor;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.protocol.network.RequestContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Calls a handler only for callers that may perform an operation on the cluster. Runs on the handler's executor. */
record ClusterPermissionCheck<Q extends ApiMessage, R extends ApiMessage>(
        Authorizer authorizer, AclOperation operation, RespondingHandler<Q, R> handler)
        implements RespondingHandler<Q, R> {
    @Override
    public CompletableFuture<R> respond(Caller caller, short version, Q request) {
        return authorizer.allowsOnCluster(caller, operation)
                ? handler.respond(caller, version, request)
                : denied(version, request);
    }

    @Override
    public CompletableFuture<R> respondTo(RequestContext context, Q request) {
        return authorizer.allowsOnCluster(Caller.of(context), operation)
                ? handler.respondTo(context, request)
                : denied(context.apiVersion(), request);
    }

    @Override
    public R failure(short version, Q request, Errors error) {
        return handler.failure(version, request, error);
    }

    @Override
    public Executor executorFor(short version, Q request) {
        return handler.executorFor(version, request);
    }

    private CompletableFuture<R> denied(short version, Q request) {
        return CompletableFuture.completedFuture(failure(version, request, Errors.CLUSTER_AUTHORIZATION_FAILED));
    }
}
