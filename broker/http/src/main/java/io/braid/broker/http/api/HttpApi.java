package io.braid.broker.http.api;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.Identity;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.HttpService;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.RegistryProtocol;
import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.SharedCapacity.Lease;
import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayInputStream;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the REST API under {@code /v1}, and the schema registry. Thread-safe. */
public final class HttpApi implements HttpService, AutoCloseable {
    private static final int MAX_SECONDS = 45;

    /** Requests and streams up to this size bypass the memory budget, because their number is already limited. */
    private static final int SMALL_BYTES = 64 << 10;

    private static final int SMALL_REGISTRY_BYTES = 8 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);

    private final NodeRuntime runtime;
    private final Router router;
    private final Gateway gateway;
    private final AtomicLong clientIds = new AtomicLong(Client.FIRST_ID);
    private final ExecutorService threads;
    private final CrossSiteCheck sites;
    private final HttpAuthenticator authenticator;
    private final Authorizer authorizer;
    private final SharedCapacity requestSlots =
            new SharedCapacity("HTTP requests in flight", HttpLimits.MAX_REQUESTS, 0);
    private final SharedCapacity registrySlots =
            new SharedCapacity("schema registry requests in flight", HttpLimits.MAX_REGISTRY_REQUESTS, 0);
    private final SharedCapacity streamSlots = new SharedCapacity("event streams", HttpLimits.MAX_STREAMS, 0);
    private final SharedCapacity pollSlots = new SharedCapacity("waiting receives", HttpLimits.MAX_LONG_POLLS, 0);
    private final SharedCapacity memory;
    private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();

    /**
     * Creates the service.
     *
     * @param threads the executor for requests; the limit on requests in flight bounds its queue, and
     *     {@link #close} shuts it down
     * @param names the host names of this node
     * @param memoryBytes the budget for request bodies and unsent responses
     * @param heap the memory that this budget shares with Kafka requests and responses
     */
    public HttpApi(
            NodeRuntime runtime,
            Router router,
            Gateway gateway,
            ExecutorService threads,
            Collection<String> names,
            HttpAuthenticator authenticator,
            Authorizer authorizer,
            long memoryBytes,
            SharedBudget heap) {
        this.runtime = runtime;
        this.router = router;
        this.gateway = gateway;
        this.threads = threads;
        this.sites = new CrossSiteCheck(names);
        this.authenticator = authenticator;
        this.authorizer = authorizer;
        this.memory = new SharedCapacity(
                "bytes of HTTP bodies and responses (http.memory.percent)", memoryBytes, SMALL_BYTES, heap);
    }

    @Override
    public void handle(Exchange exchange) {
        try {
            sites.check(exchange.request());
        } catch (HttpError e) {
            exchange.respond(e.toResponse(exchange.request()));
            return;
        }
        var unused = authenticator.authenticate(exchange.request()).whenComplete((identity, failure) -> {
            if (failure == null) {
                serve(exchange, identity);
            } else {
                exchange.respond(errorOf(failure).toResponse(exchange.request()));
            }
        });
    }

    @Override
    public CompletableFuture<Boolean> isFromAdministrator(Request request) {
        return authenticator
                .authenticate(request)
                .handle((identity, failure) -> failure == null
                        && !identity.principal().equals(Principal.ANONYMOUS)
                        && authorizer.allowsOnCluster(
                                new Caller(
                                        identity.principal(),
                                        Client.LISTENER,
                                        request.peer().address(),
                                        Caller.HTTP_CLIENT_ID),
                                AclOperation.ALTER));
    }

    /** Serves a request whose sender is already authenticated. */
    public void serve(Exchange exchange, Identity identity) {
        SharedCapacity slots = RegistryProtocol.isPath(exchange.request().path()) ? registrySlots : requestSlots;
        Lease slot = slots.lease(identity.principal());
        try {
            slot.add(1);
        } catch (HttpError e) {
            exchange.respond(e.toResponse(exchange.request()));
            return;
        }
        exchange.admit();
        new Admitted(exchange, identity, slot).start();
    }

    /** A request that holds a slot until its response is sent or its stream starts. Used by one thread at a time. */
    private final class Admitted {
        private final Exchange exchange;
        private final Request request;
        private final boolean forRegistry;
        private final Identity identity;
        private final Lease slot;
        private final Lease bytes;
        private final Client client;
        private final Lease pollSlot;
        private final CompletableFuture<Void> undelivered = new CompletableFuture<>();

        Admitted(Exchange exchange, Identity identity, Lease slot) {
            this.exchange = exchange;
            this.request = exchange.request();
            this.forRegistry = RegistryProtocol.isPath(request.path());
            this.identity = identity;
            this.slot = slot;
            this.pollSlot = pollSlots.lease(identity.principal());
            this.bytes = memory.lease(identity.principal(), forRegistry ? SMALL_REGISTRY_BYTES : SMALL_BYTES);
            this.client = new Client(HttpApi.this::send, clientIds, threads, request.peer(), identity.principal());
        }

        void start() {
            var unused = runtime.orTimeout(route(), TimeUnit.SECONDS.toMillis(MAX_SECONDS))
                    .thenApply(this::reserve)
                    .exceptionally(this::failed)
                    .thenAccept(this::finish);
        }

        private CompletableFuture<Response> route() {
            try {
                String path = forRegistry ? request.path().replaceFirst("/$", "") : request.path();
                Router.Match match = router.find(request.method(), path);
                Route route = match.route();
                Query query = forRegistry
                        ? Query.parseLeniently(request.query())
                        : Query.parse(request.query(), route.parameters());
                Call call = new Call(request, match.path(), query, client, bytes, this::readBody, this::startLongPoll);
                return route.onLoop().test(query) && request.peer().loop().inEventLoop()
                        ? route.handler().handle(call)
                        : CompletableFuture.completedFuture(call).thenComposeAsync(route.handler()::handle, threads);
            } catch (RuntimeException | StackOverflowError e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        /** Frees the request's slot, so that idle workers cannot lock out acknowledgements and other requests. */
        private CompletableFuture<Void> startLongPoll() {
            pollSlot.add(1);
            slot.close();
            exchange.onAbandoned(() -> undelivered.complete(null));
            return undelivered;
        }

        /** Reads the body and then rechecks the credentials, because a client can delay its body. */
        private CompletableFuture<ByteArrayInputStream> readBody() {
            return exchange.body(bytes::add)
                    .thenApplyAsync(
                            body -> {
                                if (!identity.valid().getAsBoolean()) {
                                    throw HttpError.of(
                                                    Errors.SASL_AUTHENTICATION_FAILED,
                                                    "the credentials are no longer valid")
                                            .with("www-authenticate", "Basic realm=\"Braid\", charset=\"UTF-8\"");
                                }
                                return body;
                            },
                            threads);
        }

        /** Charges a response to the memory budget until it is sent. Never rejects the response to a write. */
        private Response reserve(Response built) {
            if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
                bytes.force(built.bodyBytes());
                return built;
            }
            Response response = Preconditions.of(request).applyToRead(built);
            bytes.resize(response.bodyBytes());
            return response;
        }

        private Response failed(Throwable failure) {
            undelivered.complete(null);
            Response response = errorOf(failure).toResponse(exchange.request());
            bytes.force(response.bodyBytes());
            return response;
        }

        private void finish(Response response) {
            if (response.events().isPresent()) {
                follow(response.events().get());
                return;
            }
            client.close();
            int pauseMs = client.takeThrottleMs();
            if (pauseMs == 0) {
                send(response);
            } else { // Kafka clients throttle themselves; HTTP clients are throttled by delaying the response
                var unused = request.peer().loop().schedule(() -> send(response), pauseMs, TimeUnit.MILLISECONDS);
            }
        }

        private void send(Response response) {
            exchange.respond(response, () -> {
                pollSlot.close();
                slot.close();
                bytes.close();
            });
        }

        /** A stream keeps the client and the memory lease of its request until the connection closes. */
        private void follow(Consumer<EventStream> source) {
            Lease streamSlot = streamSlots.lease(identity.principal());
            try {
                streamSlot.add(1);
            } catch (HttpError e) {
                finish(e.toResponse());
                return;
            }
            exchange.onClose(() -> {
                streamSlot.close();
                bytes.close();
                client.close();
            });
            exchange.respond(
                    Response.events(stream -> {
                        streams.add(stream);
                        stream.sendOnlyWhile(identity.valid());
                        stream.onClose(() -> streams.remove(stream));
                        source.accept(stream);
                    }),
                    slot::close);
        }
    }

    private void send(RequestContext context, OptionalInt broker) {
        if (broker.isPresent()) {
            gateway.forward(context, broker.getAsInt());
        } else {
            gateway.handle(context);
        }
    }

    private static HttpError errorOf(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof HttpError rejection) {
            return rejection;
        }
        if (cause instanceof TimeoutException) {
            return HttpError.of(Errors.REQUEST_TIMED_OUT, "the request timed out after " + MAX_SECONDS + " s");
        }
        if (cause instanceof RejectedExecutionException) {
            return HttpError.of(Errors.BROKER_NOT_AVAILABLE, "the node is overloaded or shutting down");
        }
        if (cause instanceof ApiException) {
            return HttpError.of(Errors.forException(cause), cause.getMessage());
        }
        LOG.error("event=http_request_failed", cause);
        return new HttpError(
                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                Errors.UNKNOWN_SERVER_ERROR.name(),
                "internal error; see the node's log");
    }

    @Override
    public void close() {
        streams.forEach(EventStream::end);
        threads.shutdown();
    }
}
