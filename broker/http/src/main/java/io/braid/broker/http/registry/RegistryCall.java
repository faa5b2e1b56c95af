package io.braid.broker.http.registry;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.braid.broker.audit.ChangeAudit;
import io.braid.broker.http.RegistryProtocol;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.JsonInput;
import io.braid.broker.http.api.Query;
import io.braid.broker.schema.registry.Registry;
import io.braid.broker.schema.registry.RegistryException;
import io.braid.broker.schema.registry.SubjectAccess;
import io.braid.broker.schema.registry.Subjects;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaTable;
import io.braid.protocol.Principal;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** A request to the registry, with one metadata image for all its decisions. Used by one thread at a time. */
final class RegistryCall {
    private final Call call;
    private final Cluster cluster;
    private final Registry registry;
    private ClusterImage image;
    private SubjectAccess access;
    private CompletableFuture<ObjectNode> body; // null until requested
    private Consumer<String> audit = outcome -> {};

    RegistryCall(Call call, Cluster cluster, Registry registry) {
        this.call = call;
        this.cluster = cluster;
        this.registry = registry;
    }

    /** Runs a handler, whose result is a JSON value or a {@link Response}. */
    CompletableFuture<Response> serve(Function<RegistryCall, CompletableFuture<?>> handler) {
        return attempt(handler)
                .exceptionallyCompose(failure ->
                        rejection(failure).filter(RegistryCall::mayBeStale).isEmpty()
                                ? CompletableFuture.failedFuture(failure)
                                : then(
                                        registry.catchUp(),
                                        current -> cluster.image().version() == image.version()
                                                ? CompletableFuture.failedFuture(failure)
                                                : attempt(handler)))
                .handleAsync(this::respond, executor());
    }

    private CompletableFuture<Object> attempt(Function<RegistryCall, CompletableFuture<?>> handler) {
        refresh();
        return CompletableFuture.completedFuture(this)
                .thenCompose(self -> handler.apply(self).thenApply(Object.class::cast));
    }

    private void refresh() {
        image = cluster.image();
        access = new SubjectAccess(cluster.authorizer(), call.caller(), image);
    }

    /** Returns whether a recent change through another broker could avoid the error. */
    private static boolean mayBeStale(RegistryException error) {
        return error.httpStatus() == HttpResponseStatus.NOT_FOUND.code()
                || error.code() == RegistryException.INCOMPATIBLE
                || error.code() == RegistryException.INVALID_SCHEMA;
    }

    private Response respond(Object result, Throwable failure) {
        if (failure == null) {
            audit.accept("NONE");
            return result instanceof Response built ? built : RegistryProtocol.response(HttpResponseStatus.OK, result);
        }
        RegistryException error = rejection(failure).orElseThrow(() -> new CompletionException(cause(failure)));
        audit.accept(Integer.toString(error.code()));
        return RegistryProtocol.error(HttpResponseStatus.valueOf(error.httpStatus()), error.code(), error.getMessage());
    }

    private static Optional<RegistryException> rejection(Throwable failure) {
        return cause(failure) instanceof RegistryException error ? Optional.of(error) : Optional.empty();
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /** Continues on an HTTP worker, because the next step may read topic files. */
    <T> CompletableFuture<Object> then(CompletableFuture<T> first, Function<T, CompletableFuture<?>> next) {
        return first.thenComposeAsync(value -> next.apply(value).thenApply(Object.class::cast), executor());
    }

    /** Reads the body, and continues with a new image, because a client can delay its body. Authorize first. */
    CompletableFuture<Object> withBody(Function<ObjectNode, CompletableFuture<?>> next) {
        if (body == null) {
            body = call.content().get().thenApply(JsonInput::schemaTree);
        }
        return then(body, fields -> {
            refresh();
            return next.apply(fields);
        });
    }

    /** Marks the request as a change, whose outcome goes to the audit log. */
    void audit(String request, String description) {
        audit = outcome -> ChangeAudit.log(call.caller(), request, description, Map.of(outcome, 1));
    }

    Executor executor() {
        return call.client().executor();
    }

    Registry registry() {
        return registry;
    }

    ClusterImage image() {
        return image;
    }

    SchemaTable table() {
        return image.schemas();
    }

    SubjectAccess access() {
        return access;
    }

    Principal user() {
        return call.caller().principal();
    }

    Query query() {
        return call.query();
    }

    Optional<String> path(String variable) {
        return Optional.ofNullable(call.path(variable));
    }

    /** Returns the subject as the path spells it, or {@link SchemaTable#GLOBAL}. */
    String subject() {
        return path("subject").orElse(SchemaTable.GLOBAL);
    }

    /** Returns the version number in the path, or {@link Subjects#LATEST}. */
    int version() {
        String text = path("version").orElse("latest");
        if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
            return Subjects.LATEST;
        }
        return number(text)
                .filter(number -> number > 0)
                .orElseThrow(() -> new RegistryException(
                        RegistryException.INVALID_VERSION,
                        "The specified version '" + text
                                + "' is not a valid version id. Use a positive integer or latest."));
    }

    static Optional<Integer> number(String text) {
        try {
            return Optional.of(Integer.valueOf(text));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    boolean withDeleted() {
        return query().flag("deleted") || query().flag("deletedOnly");
    }

    /** Returns whether a list includes an element with this deletion state. */
    boolean lists(boolean deleted) {
        return deleted ? withDeleted() : !query().flag("deletedOnly");
    }

    /** Applies the parameters {@code offset} and {@code limit}. */
    <T> Stream<T> page(Stream<T> elements) {
        int limit = query().number("limit", -1, -1, Integer.MAX_VALUE);
        return elements.skip(query().number("offset", 0, 0, Integer.MAX_VALUE))
                .limit(limit > 0 ? limit : Long.MAX_VALUE);
    }
}
