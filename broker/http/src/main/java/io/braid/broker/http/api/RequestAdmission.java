package io.braid.broker.http.api;

import io.braid.broker.access.Identity;
import io.braid.broker.http.Response;
import java.util.concurrent.CompletableFuture;

/** The permissions and the capacity that a listener has granted to one request. Thread-safe. */
interface RequestAdmission extends AutoCloseable {
    Identity identity();

    /** Returns the lease for the body, the response and the buffers of a stream. */
    SharedCapacity.Lease memory();

    /** Runs a route, or throws an {@link HttpError} if the credentials do not cover the call. */
    CompletableFuture<Response> run(Route route, Call call);

    /** Returns the error for credentials that have become invalid. */
    HttpError revoked();

    /** Returns whether a body may take any time to arrive. */
    default boolean streamsBodies() {
        return false;
    }

    /** Called before the request waits for records. May throw an {@link HttpError}. */
    default void onLongPoll() {}

    /** Called before the request becomes an event stream. May throw an {@link HttpError}. */
    default void onStream() {}

    /** Called with the response that the client gets. */
    default void onResponse(Response response) {}

    @Override
    void close();
}
