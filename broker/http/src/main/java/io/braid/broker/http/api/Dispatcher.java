package io.braid.broker.http.api;

import io.braid.broker.access.Identity;
import io.braid.broker.data.DataService;
import io.braid.broker.gateway.Gateway;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.Gzip;
import io.braid.broker.http.Preconditions;
import io.braid.broker.http.RegistryProtocol;
import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.braid.protocol.network.RequestContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.ByteArrayInputStream;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the admitted requests of all HTTP listeners, from routing to the response. Thread-safe. */
public final class Dispatcher implements AutoCloseable {
    private static final int MAX_SECONDS = 45;

    /** The limit for a body that the event loop processes itself. */
    private static final int LOOP_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);

    /** The time for which a stop waits for the requests in flight. */
    private static final long STOP_MS = 2000;

    private final Gateway gateway;
    private final DataService data;
    private final ExecutorService threads;
    private final AtomicLong clientIds = new AtomicLong(Client.FIRST_ID);
    private final Map<EventStream, Identity> streams = new ConcurrentHashMap<>();
    private final Set<Admitted> longPolls = ConcurrentHashMap.newKeySet();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final CountDownLatch drained = new CountDownLatch(1);
    private volatile boolean stopping;

    /**
     * Creates a dispatcher.
     *
     * @param threads the executor for requests; the listeners' limits bound its queue, and {@link #close} shuts it down
     */
    public Dispatcher(Gateway gateway, DataService data, ExecutorService threads) {
        this.gateway = gateway;
        this.data = data;
        this.threads = threads;
    }

    /** Serves a request, and closes its admission when the response is sent or the stream has ended. */
    void serve(Router router, Exchange exchange, Request request, RequestAdmission admission) {
        exchange.admit();
        inFlight.incrementAndGet();
        new Admitted(exchange, request, admission).start(router);
    }

    /** Ends the streams whose credentials are no longer valid, even if they are idle. */
    public void endRevokedStreams() {
        streams.forEach((stream, identity) -> {
            if (!identity.valid().getAsBoolean()) {
                stream.end();
            }
        });
    }

    public int streamCount() {
        return streams.size();
    }

    /** A request in flight. Used by one thread at a time. */
    @SuppressWarnings("FutureReturnValueIgnored") // every failure becomes a response
    private final class Admitted {
        private final Exchange exchange;
        private final Request request;
        private final RequestAdmission admission;
        private final Client client;
        private final CompletableFuture<Void> undelivered = new CompletableFuture<>();
        private final CompletableFuture<Response> outcome = new CompletableFuture<>();
        private boolean onLoop;
        private boolean readsKeys;
        private volatile boolean polls;
        private volatile boolean receiving;
        /** The start of the timeout, which restarts once the body has arrived. */
        private volatile long startNs;

        private volatile Future<?> timer;

        Admitted(Exchange exchange, Request request, RequestAdmission admission) {
            this.exchange = exchange;
            this.request = request;
            this.admission = admission;
            this.client = new Client(
                    Dispatcher.this::send,
                    data,
                    clientIds,
                    threads,
                    request.peer(),
                    admission.identity().principal());
        }

        void start(Router router) {
            startNs = nowNs();
            outcome.whenComplete(
                    (response, failure) -> encode(failure == null ? reserveOrFail(response) : failed(failure)));
            route(router).whenComplete((response, failure) -> {
                if (failure == null) {
                    outcome.complete(response);
                } else {
                    outcome.completeExceptionally(failure);
                }
            });
            if (!outcome.isDone()) {
                checkTimeout();
                outcome.whenComplete((response, failure) -> timer.cancel(false));
            }
        }

        /** The connection limits the time for which a body arrives. */
        private void checkTimeout() {
            long leftNs = TimeUnit.SECONDS.toNanos(MAX_SECONDS) - (receiving ? 0 : nowNs() - startNs);
            if (leftNs > 0 || timer == null) {
                timer = request.peer().loop().schedule(this::onTimer, leftNs, TimeUnit.NANOSECONDS);
            } else {
                outcome.completeExceptionally(new TimeoutException());
            }
        }

        private void onTimer() {
            if (!outcome.isDone()) {
                checkTimeout();
            }
        }

        private long nowNs() {
            return request.peer().loop().ticker().nanoTime();
        }

        private CompletableFuture<Response> route(Router router) {
            try {
                rejectIfStopping();
                boolean forRegistry = RegistryProtocol.isPath(request.path());
                String path = forRegistry ? request.path().replaceFirst("/$", "") : request.path();
                Router.Match match = router.find(request.method(), path);
                Route route = match.route();
                route.checkIdempotency(request);
                Query query = forRegistry || Route.isDurableStream(path)
                        ? Query.parseLeniently(request.query())
                        : Query.parse(request.query(), route.parameters(), route.binaryParameters());
                Call call = new Call(
                        request, match.path(), query, client, admission.memory(), this::readBody, this::startLongPoll);
                onLoop = route.onLoop().test(query);
                readsKeys = route.readsByPost();
                return onLoop && request.peer().loop().inEventLoop()
                        ? admission.run(route, call)
                        : CompletableFuture.completedFuture(call)
                                .thenComposeAsync(
                                        same -> admission.run(route, same),
                                        onLoop ? request.peer().loop() : threads);
            } catch (RuntimeException | StackOverflowError e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        private CompletableFuture<Void> startLongPoll() {
            admission.onLongPoll();
            polls = true;
            longPolls.add(this);
            outcome.whenComplete((response, failure) -> longPolls.remove(this));
            rejectIfStopping();
            exchange.onAbandoned(() -> undelivered.complete(null));
            return undelivered;
        }

        /** Reads the body and then rechecks the credentials, because a client can delay its body. */
        private CompletableFuture<ByteArrayInputStream> readBody() {
            receiving = true;
            CompletableFuture<ByteArrayInputStream> body = Upload.read(exchange, admission)
                    .thenApply(bytes -> {
                        startNs = nowNs();
                        receiving = false;
                        return bytes;
                    });
            if (Gzip.encodes(request)) {
                return body.thenApplyAsync(bytes -> Gzip.expand(ifValid(bytes), admission.memory()::add), threads);
            }
            return body.thenCompose(bytes -> onLoop && bytes.available() <= LOOP_BYTES
                    ? CompletableFuture.completedFuture(ifValid(bytes))
                    : CompletableFuture.supplyAsync(() -> ifValid(bytes), threads));
        }

        private <T> T ifValid(T value) {
            if (!admission.identity().valid().getAsBoolean()) {
                throw admission.revoked();
            }
            return value;
        }

        private Response reserveOrFail(Response response) {
            try {
                return reserve(response);
            } catch (RuntimeException | StackOverflowError e) {
                return failed(e);
            }
        }

        /** Charges a response to the memory budget until it is sent. Never rejects the response to a write. */
        private Response reserve(Response built) {
            Response response = polls ? ifValid(built) : built;
            if (readsKeys) {
                response = Preconditions.of(request).applyToRead(response);
                if (response.status().equals(HttpResponseStatus.NOT_MODIFIED)) { // only GET and HEAD have this status
                    throw HttpError.preconditionFailed("If-None-Match contains the current ETag");
                }
                admission.memory().resize(response.bodyBytes());
                return response;
            }
            if (!request.method().equals("GET") && !request.method().equals("HEAD")) {
                admission.memory().force(response.bodyBytes());
                return response;
            }
            if (!Route.isDurableStream(request.path())) {
                response = Preconditions.of(request).applyToRead(response);
            }
            if (response.events().isPresent()) {
                admission.onStream(); // the lease continues to cover the first events
            } else {
                admission.memory().resize(response.bodyBytes());
            }
            return response;
        }

        private Response failed(Throwable failure) {
            undelivered.complete(null);
            Response response = errorOf(failure).toResponse(request);
            admission.memory().force(response.bodyBytes());
            return response;
        }

        private void encode(Response response) {
            if (response.isCompressible() && Gzip.isAccepted(request) && !Route.isDurableStream(request.path())) {
                client.offLoop(() -> CompletableFuture.completedFuture(response.compressed()))
                        .exceptionally(overloaded -> response)
                        .thenAccept(this::finish);
            } else {
                finish(response);
            }
        }

        private void finish(Response response) {
            admission.onResponse(response);
            if (response.events().isPresent()) {
                follow(response, response.events().get());
                return;
            }
            client.close();
            int pauseMs = client.takeThrottleMs();
            if (pauseMs == 0) {
                exchange.respond(response, this::onSent);
            } else { // Kafka clients throttle themselves; HTTP clients are throttled by delaying the response
                request.peer()
                        .loop()
                        .schedule(() -> exchange.respond(response, this::onSent), pauseMs, TimeUnit.MILLISECONDS);
            }
        }

        private void onSent() {
            admission.close();
            onRequestEnd();
        }

        /** A stream keeps the client and the admission of its request until the connection closes. */
        private void follow(Response response, Consumer<EventStream> source) {
            exchange.onClose(() -> {
                admission.close();
                client.close();
            });
            exchange.respond(
                    response.withEvents(stream -> {
                        streams.put(stream, admission.identity());
                        stream.sendOnlyWhile(admission.identity().valid());
                        stream.onClose(() -> streams.remove(stream));
                        source.accept(stream);
                        if (stopping) {
                            stream.end();
                        }
                    }),
                    Dispatcher.this::onRequestEnd);
        }
    }

    private void onRequestEnd() {
        if (inFlight.decrementAndGet() == 0 && stopping) {
            drained.countDown();
        }
    }

    private void rejectIfStopping() {
        if (stopping) {
            throw shuttingDown();
        }
    }

    private static HttpError shuttingDown() {
        return HttpError.of(Errors.BROKER_NOT_AVAILABLE, "the node is shutting down; retry on another node, or later");
    }

    private void send(RequestContext context, OptionalInt broker) {
        if (broker.isPresent()) {
            gateway.forward(context, broker.getAsInt());
        } else {
            gateway.handle(context);
        }
    }

    static HttpError errorOf(Throwable failure) {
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

    /** Rejects new requests and long polls, ends the streams, and waits briefly for the other requests. */
    @Override
    public void close() {
        stopping = true;
        longPolls.forEach(poll -> poll.outcome.completeExceptionally(shuttingDown()));
        streams.keySet().forEach(EventStream::end);
        try {
            if (inFlight.get() > 0 && !drained.await(STOP_MS, TimeUnit.MILLISECONDS)) {
                LOG.debug("stopping with HTTP requests in flight count={}", inFlight.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.shutdown();
    }
}
