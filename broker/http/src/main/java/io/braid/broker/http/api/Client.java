package io.braid.broker.http.api;

import io.braid.broker.access.Caller;
import io.braid.broker.data.DataService;
import io.braid.broker.data.Sender;
import io.braid.broker.gateway.PageMerger;
import io.braid.broker.handler.Futures;
import io.braid.broker.http.HttpLimits;
import io.braid.broker.http.Request;
import io.braid.broker.operations.RequestSender;
import io.braid.broker.operator.OperatorResponse;
import io.braid.broker.quota.HolderQuotas;
import io.braid.broker.reader.Fetched;
import io.braid.broker.token.TokenScope;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.ReadKeysRequest;
import io.braid.protocol.keys.ReadKeysResponse;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.scan.ScanFetchResponse;
import io.netty.util.concurrent.EventExecutor;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Sends the Kafka requests that one HTTP request needs. To the request handlers it looks like a Kafka client with a
 * dedicated connection to a gateway listener. Thread-safe.
 */
public final class Client implements RequestSender, AutoCloseable {
    /** The client id of these requests in quotas and the audit log. */
    private static final String CLIENT_ID = Caller.HTTP_CLIENT_ID;

    /** Lets a raised quota take effect soon. */
    private static final long MAX_READ_PAUSE_MS = 1_000;

    static final String LISTENER = "HTTP";

    /** Connection ids start high to avoid the ids of real connections, which start at 1. */
    static final long FIRST_ID = 1L << 48;

    /** Passes a request to the gateway, for a specific broker or else the responsible one. */
    private final BiConsumer<RequestContext, OptionalInt> gateway;

    private final DataService data;
    private final AtomicLong ids;
    private final Executor threads;
    private final Request.Peer peer;
    private final ConnectionState connection;
    private final Set<Integer> unresponsive = new ConcurrentSkipListSet<>();
    private final AtomicInteger throttleMs = new AtomicInteger();
    private volatile Optional<HolderQuotas.Holder> holder = Optional.empty();

    private volatile Optional<TokenScope> scope = Optional.empty();
    private volatile String subject = "";
    private volatile LongConsumer scanMemory = bytes -> {};

    /** @param threads the executor that processes responses */
    Client(
            BiConsumer<RequestContext, OptionalInt> gateway,
            DataService data,
            AtomicLong ids,
            Executor threads,
            Request.Peer peer,
            Principal principal) {
        this.gateway = gateway;
        this.data = data;
        this.ids = ids;
        this.threads = threads;
        this.peer = peer;
        this.connection = new ConnectionState(ids.incrementAndGet(), LISTENER, peer.address(), principal, peer.loop());
    }

    /** Creates another client for the same user, for work that continues after the HTTP response. */
    public Client fork() {
        Client other = new Client(gateway, data, ids, threads, peer, connection.principal());
        other.holder = holder;
        return other;
    }

    /** Returns the executor on which the responses arrive. */
    public Executor executor() {
        return threads;
    }

    /** Starts work on this client's executor if the caller is the event loop, and otherwise immediately. */
    public <T> CompletableFuture<T> offLoop(Supplier<CompletableFuture<T>> work) {
        return start(work, isOnLoop() ? threads : Runnable::run);
    }

    /** Starts work on the event loop, immediately if the caller runs there. */
    public <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> work) {
        return start(work, isOnLoop() ? Runnable::run : eventLoop());
    }

    private static <T> CompletableFuture<T> start(Supplier<CompletableFuture<T>> work, Executor executor) {
        return CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, executor);
    }

    public boolean isOnLoop() {
        return connection.eventLoop().inEventLoop();
    }

    /** Returns a future that completes on this client's executor after a pause. A pause of 0 only yields the thread. */
    public CompletableFuture<Void> pause(long ms) {
        return CompletableFuture.runAsync(
                () -> {}, ms == 0 ? threads : runtime().delayed(ms, TimeUnit.MILLISECONDS, threads));
    }

    /** Runs an action once the request has failed or has its response, or its event stream has ended. */
    public void onClose(Runnable action) {
        connection.onClose(action);
    }

    public boolean isClosed() {
        return connection.closed();
    }

    public NodeRuntime runtime() {
        return connection.runtime();
    }

    public Caller caller() {
        return new Caller(connection.principal(), LISTENER, connection.remoteAddress(), CLIENT_ID);
    }

    /** Returns this client for the shared writer, whose futures complete on the event loop. */
    public Sender sender() {
        return new Sender(
                caller(),
                connection.eventLoop(),
                pauseMs -> throttleMs.accumulateAndGet(pauseMs, Math::max),
                connection::closed);
    }

    /** Calls {@link DataService#load} on the event loop, and charges the holder of a token. */
    public CompletableFuture<ReadKeysResponse> load(ReadKeysRequest request) {
        CompletableFuture<ReadKeysResponse> response = data.load(sender(), request);
        return holder.map(quotas -> response.thenApply(found -> {
                    quotas.onResponse(found);
                    return found;
                }))
                .orElse(response);
    }

    /** Calls {@link DataService#fetch} on the event loop, and charges the holder of a token. */
    public CompletableFuture<FetchResponseData> fetch(FetchRequestData request) {
        return data.fetch(sender(), request).handle((response, failure) -> {
            if (failure != null) {
                throw Dispatcher.errorOf(failure);
            }
            holder.ifPresent(quotas -> quotas.onResponse(response));
            if (connection.closed()) {
                Fetched.release(response);
                throw HttpError.of(Errors.REQUEST_TIMED_OUT);
            }
            return response;
        });
    }

    /** Sends a request to the responsible leader or coordinator. The future completes on this client's executor. */
    @Override
    public CompletableFuture<ApiMessage> exchange(ApiMessage request, int version) {
        return request(OptionalInt.empty(), request, version);
    }

    public RequestSender broker(int id) {
        return (request, version) -> request(OptionalInt.of(id), request, version);
    }

    /**
     * Returns a sender for queries that a response can do without. After one of them has exceeded
     * {@link HttpLimits#MAX_BROKER_WAIT_MS}, the later ones fail immediately.
     */
    public RequestSender optionalBroker(int id) {
        return (request, version) -> unresponsive.contains(id)
                ? CompletableFuture.failedFuture(Errors.REQUEST_TIMED_OUT.exception())
                : runtime()
                        .orTimeout(broker(id).exchange(request, version), HttpLimits.MAX_BROKER_WAIT_MS)
                        .whenCompleteAsync(
                                (response, failure) -> {
                                    if (failure != null
                                            || (response instanceof OperatorResponse reply
                                                    && isUnreachable(reply.error()))) {
                                        unresponsive.add(id);
                                    }
                                },
                                threads);
    }

    /** Returns whether an {@link #optionalBroker} has failed to respond. */
    public boolean isUnresponsive(int brokerId) {
        return unresponsive.contains(brokerId);
    }

    private static boolean isUnreachable(Errors error) {
        return error == Errors.BROKER_NOT_AVAILABLE || error.exception() instanceof RetriableException;
    }

    /** Returns the field that names each {@link #optionalBroker} that has not responded, if there is one. */
    public Fields unresponsiveBrokers() {
        return new Fields().withIf(!unresponsive.isEmpty(), "unresponsiveBrokers", List.copyOf(unresponsive));
    }

    /** Runs an operation on every running broker. Returns the results by broker id, and omits brokers that fail or are late. */
    public <T> CompletableFuture<Map<Integer, T>> onAllBrokers(
            ClusterImage image, Function<RequestSender, CompletableFuture<T>> operation) {
        Map<Integer, T> results = Collections.synchronizedMap(new TreeMap<>());
        return Futures.all(Cluster.runningBrokers(image).stream()
                        .map(id -> operation.apply(optionalBroker(id)).thenAccept(result -> results.put(id, result)))
                        .toList())
                .handle((done, failure) -> results);
    }

    /** Returns a sender for pages of groups or transactions. A page is partial if a broker is late. */
    public RequestSender coordinators(ClusterImage image) {
        return (request, version) -> onAllBrokers(
                        image, broker -> broker.exchange((ApiMessage) request.duplicate(), version))
                .thenApply(pages -> {
                    if (pages.isEmpty()) {
                        throw HttpError.of(Errors.COORDINATOR_NOT_AVAILABLE);
                    }
                    return PageMerger.merge(pages.values(), !unresponsive.isEmpty());
                });
    }

    private CompletableFuture<ApiMessage> request(OptionalInt broker, ApiMessage request, int version) {
        Pending pending = new Pending();
        RequestContext context = context(request, version, pending);
        connection.eventLoop().execute(() -> pending.submit(context, broker));
        return pending.future.thenApplyAsync(Function.identity(), threads);
    }

    /** Returns the event loop of the HTTP connection. */
    public EventExecutor eventLoop() {
        return connection.eventLoop();
    }

    /**
     * Sends a request from the event loop, on which the future also completes. It is already complete if this broker
     * has responded immediately.
     */
    public CompletableFuture<ApiMessage> requestOnLoop(ApiMessage request, int version) {
        Pending pending = new Pending();
        pending.submit(context(request, version, pending), OptionalInt.empty());
        return pending.future.isDone()
                ? pending.future
                : pending.future.whenCompleteAsync((response, failure) -> {}, connection.eventLoop());
    }

    private RequestContext context(ApiMessage request, int version, Pending pending) {
        return new RequestContext(connection, request.apiKey(), (short) version, CLIENT_ID, request, 0, pending);
    }

    /** Returns and resets the throttle time that quotas have imposed on this client. */
    public int takeThrottleMs() {
        return throttleMs.getAndSet(0);
    }

    /** Charges all later reads to the holder of a token too. */
    void readAs(HolderQuotas.Holder quotas) {
        holder = Optional.of(quotas);
    }

    void actFor(String tokenSubject) {
        subject = tokenSubject;
    }

    /** Returns the owner of the command ids of the request's token, or an empty string. */
    public String subject() {
        return subject;
    }

    void limitTo(TokenScope granted) {
        scope = Optional.of(granted);
    }

    /** Rejects the holder of a token that does not cover a key in the body. */
    public void requireScope(TokenScope.Operation operation, String topic, byte[] key) {
        scope.ifPresent(granted -> TokenGuard.require(granted, operation, topic, Optional.of(key)));
    }

    /** Rejects the holder of a token that does not cover a topic in the body. */
    public void requireScope(String topic) {
        scope.ifPresent(granted -> TokenGuard.requireTopic(granted, topic));
    }

    /** Charges the batches of later scans when they arrive, before they wait for a thread. An {@link HttpError} fails the scan. */
    public void chargeScans(LongConsumer charge) {
        scanMemory = charge;
    }

    /** Charges records from the shared reader to the holder of a token, if there is one. */
    public void onRead(LongSupplier sizeBytes) {
        holder.ifPresent(quotas -> quotas.onRead(sizeBytes.getAsLong()));
    }

    /** Returns the time after which an event stream must check its holder's quota again, or 0 if it may read. */
    public long readPauseMs() {
        return holder.flatMap(HolderQuotas.Holder::checkRead)
                .map(excess -> Math.min(excess.waitMs(), MAX_READ_PAUSE_MS))
                .orElse(0L);
    }

    /** Abandons all requests in flight. */
    @Override
    public void close() {
        connection.eventLoop().execute(connection::markClosed);
    }

    private final class Pending implements ReplySink {
        final CompletableFuture<ApiMessage> future = new CompletableFuture<>();

        void submit(RequestContext request, OptionalInt broker) {
            try {
                gateway.accept(request, broker);
            } catch (RuntimeException | StackOverflowError e) {
                future.completeExceptionally(e);
            }
        }

        @Override
        public void reply(RequestContext request, ApiMessage response) {
            throttleMs.accumulateAndGet(request.muteMs(), Math::max);
            holder.ifPresent(quotas -> quotas.onResponse(response));
            if (response instanceof ScanFetchResponse scanned) {
                charge(scanned);
            }
            // The sender of a share fetch always needs the response, to unlock its records.
            boolean unwanted = connection.closed() && !(response instanceof ShareFetchResponseData);
            if (unwanted || !future.complete(response)) {
                // The sender may hold a turn that others wait for.
                future.completeExceptionally(HttpError.of(Errors.REQUEST_TIMED_OUT));
            }
        }

        private void charge(ScanFetchResponse response) {
            try {
                scanMemory.accept(response.results().stream()
                        .flatMap(result -> result.shards().stream())
                        .mapToLong(shard -> shard.batches().sizeInBytes())
                        .sum());
            } catch (HttpError e) {
                future.completeExceptionally(e);
            }
        }

        @Override
        public void replyNothing(RequestContext request) {
            future.completeExceptionally(HttpError.of(Errors.REQUEST_TIMED_OUT));
        }

        @Override
        public void close(RequestContext request, String reason) {
            future.completeExceptionally(HttpError.of(Errors.BROKER_NOT_AVAILABLE, reason));
        }
    }
}
