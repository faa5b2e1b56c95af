package io.braid.broker.archive.online;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.operator.RestoresResponse;
import io.braid.image.Restore;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Handles StartRestore, EndRestore or ListRestores. */
record RestoreHandler<Q extends ApiMessage>(Authorizer authorizer, Executor thread, Operation<Q> operation)
        implements RespondingHandler<Q, RestoresResponse> {

    /** The work of one API. */
    interface Operation<Q> {
        List<Restore> run(RestoreAccess access, Q request) throws IOException;
    }

    @Override
    public CompletableFuture<RestoresResponse> respond(Caller caller, short version, Q request) {
        RestoreAccess access = new RestoreAccess(authorizer, caller);
        try {
            return CompletableFuture.supplyAsync(() -> run(access, request), thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.completedFuture(new RestoresResponse(
                    request.apiKey(),
                    Errors.THROTTLING_QUOTA_EXCEEDED,
                    "too many restore requests are waiting; try again later"));
        }
    }

    private RestoresResponse run(RestoreAccess access, Q request) {
        try {
            return new RestoresResponse(
                    request.apiKey(),
                    operation.run(access, request).stream()
                            .map(RestoreHandler::forClients)
                            .toList());
        } catch (IOException e) {
            return new RestoresResponse(request.apiKey(), Errors.KAFKA_STORAGE_ERROR, RestoreNode.reason(e));
        } catch (ApiException e) {
            return new RestoresResponse(request.apiKey(), Errors.forException(e), RestoreNode.reason(e));
        }
    }

    /** The command line of release 0.4.0 rejects the phases of a replacement. */
    private static Restore forClients(Restore restore) {
        return restore.isReplacing()
                ? restore.with(Restore.Phase.COPYING, restore.progress(), restore.error())
                : restore;
    }

    @Override
    public RestoresResponse failure(short version, Q request, Errors error) {
        return new RestoresResponse(request.apiKey(), error, error.message());
    }
}
