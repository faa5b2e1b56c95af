package io.braid.broker.http.api;

import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * An endpoint of the REST API. Immutable.
 *
 * @param template a path in which {@code {name}} matches any single segment, and a final {@code {name*}} the rest of the path, which is not decoded
 * @param parameters the valid query parameters
 * @param onLoop selects the requests whose handler starts on the listener's event loop, which saves two thread switches. Such a handler must move
 *     any work that is not small and bounded to the executor of its {@link Client}
 * @param permission the scope that a token needs; without one, the route is closed to tokens
 * @param idempotent whether the route honors {@code Idempotency-Key}; every other write rejects that header
 */
public record Route(
        String method,
        String template,
        Set<String> parameters,
        Handler handler,
        Predicate<Query> onLoop,
        Optional<Permission> permission,
        boolean idempotent) {

    public static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    /** Handles the requests of a route. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the response, or throws or fails with an {@link HttpError}. Runs on an HTTP worker thread, so it may
         * compute but must not block.
         */
        CompletableFuture<Response> handle(Call call);
    }

    public Route {
        parameters = Set.copyOf(parameters);
    }

    public Route(String method, String template, Set<String> parameters, Handler handler) {
        this(method, template, parameters, handler, query -> false);
    }

    public Route(String method, String template, Set<String> parameters, Handler handler, Predicate<Query> onLoop) {
        this(method, template, parameters, handler, onLoop, Optional.empty(), false);
    }

    /** Opens the route to the tokens that have a permission. */
    public Route needs(Permission scope) {
        return new Route(method, template, parameters, handler, onLoop, Optional.of(scope), idempotent);
    }

    public Route withIdempotency() {
        return new Route(method, template, parameters, handler, onLoop, permission, true);
    }

    /** Rejects an {@code Idempotency-Key} that the route would ignore, because its sender would consider a retry safe. */
    void checkIdempotency(Request request) {
        if (!idempotent
                && !method.equals("GET")
                && !readsByPost()
                && request.header(IDEMPOTENCY_KEY).isPresent()) {
            throw HttpError.invalid(method + " " + template + " does not support " + IDEMPOTENCY_KEY
                    + "; remove the header, or append with POST /v1/append");
        }
    }

    public Route withHandler(Handler other) {
        return new Route(method, template, parameters, other, onLoop, permission, idempotent);
    }

    /** Returns whether the route uses POST to read records. */
    boolean readsByPost() {
        return method.equals("POST")
                && permission.filter(Permission.READ_KEYS::equals).isPresent();
    }

    /** Returns whether a path belongs to the Durable Streams protocol, which has its own rules for bodies, queries and preconditions. */
    static boolean isDurableStream(String path) {
        return path.startsWith("/v1/stream/");
    }

    public static Route get(String template, Handler handler, String... parameters) {
        return new Route("GET", template, Set.of(parameters), handler);
    }

    public static Route post(String template, Handler handler, String... parameters) {
        return new Route("POST", template, Set.of(parameters), handler);
    }

    public static Route put(String template, Handler handler, String... parameters) {
        return new Route("PUT", template, Set.of(parameters), handler);
    }

    public static Route patch(String template, Handler handler, String... parameters) {
        return new Route("PATCH", template, Set.of(parameters), handler);
    }

    public static Route delete(String template, Handler handler, String... parameters) {
        return new Route("DELETE", template, Set.of(parameters), handler);
    }

    /** Returns the query parameters that are parts of keys, and therefore need not be UTF-8. */
    Set<String> binaryParameters() {
        return permission.equals(Optional.of(Permission.LIST_KEYS)) ? Set.of("prefix") : Set.of();
    }
}
