package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Alarm;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.MetadataVersionTag;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.InvalidMetadataException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link Accumulator}'s decisions: obtains a producer id, sends requests, handles responses and invokes
 * callbacks. Owned by the event loop; any thread may call {@link #wake}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class Sender implements ClusterClient.Listener {
    private static final Logger log = LoggerFactory.getLogger(Sender.class);
    static final int PRODUCE_VERSIONS = 13;
    private static final int INIT_PRODUCER_ID_VERSIONS = 5;

    private final ClusterClient cluster;
    private final EventLoop eventLoop;
    private final SharedAccumulator shared;
    private final ProducerConfig config;
    private final BatchScope scope;
    private final Outcomes outcomes;
    private final ProducerMetrics metrics;
    private final Alarm alarm;
    private final TopicRoutes routes;
    private final StalledRequests stalls;
    private final Backoff identityBackoff;
    /** The last compressed request of each broker, which completes once it is sent. */
    private final Map<Integer, CompletableFuture<Void>> compressions = new HashMap<>();

    private boolean producerIdRequested;
    private boolean closed;

    Sender(
            ClusterClient cluster,
            SharedAccumulator shared,
            ProducerConfig config,
            BatchScope scope,
            Outcomes outcomes,
            ProducerMetrics metrics) {
        this.cluster = cluster;
        this.eventLoop = cluster.eventLoop();
        this.shared = shared;
        this.config = config;
        this.scope = scope;
        this.outcomes = outcomes;
        this.metrics = metrics;
        this.identityBackoff = cluster.newBackoff();
        this.alarm = new Alarm(eventLoop, this::poll);
        this.stalls = new StalledRequests(cluster);
        this.routes = new TopicRoutes(cluster, shared, alarm::now);
    }

    TopicRoutes routes() {
        return routes;
    }

    private void refresh() {
        cluster.refresh();
        routes.onRoutingError();
    }

    /** Signals that there is something to send. May be called on any thread. */
    void wake() {
        alarm.now();
    }

    /** Runs one pass: expires batches, sends the ready ones, and schedules the next pass. */
    private void poll() {
        if (closed) {
            return;
        }
        long nowNs = System.nanoTime();
        SharedAccumulator.PendingWork look = shared.poll(nowNs);
        outcomes.complete(look.finished());
        if (look.needsIdentity()) {
            requestProducerId(nowNs);
        }
        if (look.leaderless()) {
            refresh();
        }
        long nextNs = Long.MAX_VALUE;
        for (Lane lane : look.lanes()) {
            nextNs = Math.min(nextNs, serve(lane, nowNs));
        }
        scope.poll();
        nextNs = Math.min(nextNs, shared.call(accumulator -> accumulator.nextInNs(nowNs)));
        if (nextNs != Long.MAX_VALUE) {
            alarm.at(nowNs + nextNs);
        }
    }

    /** Sends a broker's ready batches. Returns the nanoseconds until the next attempt if the broker is unreachable. */
    private long serve(Lane lane, long nowNs) {
        Optional<BrokerLink> link = cluster.link(lane.broker, nowNs);
        if (link.isEmpty()) {
            refresh();
            return Long.MAX_VALUE;
        }
        if (!link.get().ready()) {
            long pauseNs = link.get().retryInNs(nowNs);
            return pauseNs > 0 ? pauseNs : Long.MAX_VALUE; // while connecting, the link will notify us
        }
        for (List<Batch> batches = shared.drain(lane, nowNs); !batches.isEmpty(); batches = shared.drain(lane, nowNs)) {
            metrics.onRequest(batches.size());
            if (config.compression() == CompressionCodec.NONE) {
                send(lane, batches);
            } else {
                compress(lane, batches);
            }
        }
        return Long.MAX_VALUE;
    }

    /** Compresses requests concurrently, but sends them in the order in which they were drained. */
    private void compress(Lane lane, List<Batch> batches) {
        CompletableFuture<Void> compressed = CompletableFuture.runAsync(
                () -> batches.forEach(batch -> BatchWriter.compress(batch, config.compression())),
                CompressionPool::execute);
        CompletableFuture<Void> previous =
                compressions.getOrDefault(lane.broker, CompletableFuture.completedFuture(null));
        compressions.put(
                lane.broker,
                previous.exceptionally(handled -> null)
                        .thenCompose(sent -> compressed)
                        .whenCompleteAsync((nothing, failure) -> onCompressed(lane, batches, failure), eventLoop));
    }

    private void onCompressed(Lane lane, List<Batch> batches, Throwable failure) {
        if (failure != null) { // the codec's library may be missing
            failUnsendable(
                    lane,
                    batches,
                    new ApiException("cannot compress with " + config.compression(), Failures.cause(failure)));
        } else if (closed) {
            failUnsendable(lane, batches, Outcomes.closed());
        } else {
            send(lane, batches);
        }
    }

    // ---- requests

    private void send(Lane lane, List<Batch> batches) {
        long sentNs = System.nanoTime();
        ProduceCall call = new ProduceCall(batches);
        Optional<BrokerLink> link = cluster.link(lane.broker, sentNs);
        if (link.isEmpty() || !link.get().ready()) {
            lost(lane, call, new DisconnectException("not connected to broker " + lane.broker));
            return;
        }
        BrokerLink to = link.get();
        try {
            batches.forEach(batch -> BatchWriter.seal(batch, config.compression()));
            int limit = call.hasIds()
                    ? scope.produceVersions()
                    : Math.min(scope.produceVersions(), ProduceCall.FIRST_VERSION_WITH_IDS - 1);
            short version = to.versions().version(ApiKeys.PRODUCE, limit);
            Duration timeout = config.client().requestTimeout();
            ApiMessage request =
                    call.request(version, config.acks(), Math.toIntExact(timeout.toMillis()), scope.transactionalId());
            if (config.acks() == Acks.NONE) {
                to.sendUnanswered(ApiKeys.PRODUCE.id, version, request, timeout)
                        .whenComplete((nothing, failure) -> written(lane, call, failure));
            } else {
                CompletableFuture<ApiMessage> sent = to.send(ApiKeys.PRODUCE.id, version, request, timeout);
                stalls.onSent(lane.broker, sentNs);
                sent.whenComplete((response, failure) -> onResponse(lane, to, call, response, failure, sentNs));
            }
        } catch (RuntimeException e) { // the version is unsupported, or the request cannot be encoded
            failUnsendable(lane, call.batches(), e);
        }
    }

    private void onResponse(
            Lane lane, BrokerLink from, ProduceCall call, ApiMessage message, Throwable thrown, long sentNs) {
        long nowNs = System.nanoTime();
        stalls.onCompleted(lane.broker, nowNs);
        if (thrown != null) {
            onRequestFailed(lane, call, Failures.cause(thrown));
            return;
        }
        metrics.onResponse(nowNs - sentNs);
        ProduceResponseData response = (ProduceResponseData) message;
        List<ProduceCall.BatchResponse> responses = call.matchResponses(response);
        applyLeaderHints(response, responses);
        List<Batch> silent = new ArrayList<>(call.batches());
        boolean all = responses.size() == silent.size();
        if (!all) {
            responses.forEach(reply -> silent.remove(reply.batch()));
        }
        done(lane, accumulator -> {
            if (response.throttleTimeMs() > 0) {
                lane.muted = true;
                lane.mutedUntilNs = nowNs + response.throttleTimeMs() * 1_000_000L;
            }
            for (ProduceCall.BatchResponse reply : responses) {
                handlePartitionResponse(accumulator, reply, nowNs);
            }
            if (!all) {
                RuntimeException reason = new ApiException("the broker's response omits a partition");
                silent.forEach(batch -> accumulator.failUnsendable(batch, reason, nowNs));
            }
        });
        cluster.seen(from, MetadataVersionTag.of(response).orElse(0));
    }

    private void onRequestFailed(Lane lane, ProduceCall call, Throwable failure) {
        if (failure instanceof IOException || failure instanceof java.util.concurrent.TimeoutException) {
            lost(lane, call, Failures.ofRequest(failure));
        } else {
            failUnsendable(lane, call.batches(), new ApiException("the request could not be sent", failure));
        }
    }

    /** Completes a request with acks=0 once it has been written to the connection. */
    private void written(Lane lane, ProduceCall call, Throwable thrown) {
        if (thrown != null) {
            onRequestFailed(lane, call, Failures.cause(thrown));
            return;
        }
        done(lane, accumulator -> {
            long nowNs = System.nanoTime();
            call.batches().forEach(batch -> accumulator.succeeded(batch, RecordMetadata.UNKNOWN_OFFSET, -1, nowNs));
        });
    }

    private void handlePartitionResponse(Accumulator accumulator, ProduceCall.BatchResponse reply, long nowNs) {
        PartitionProduceResponse response = reply.response();
        Errors error = Errors.forCode(response.errorCode());
        if (error == Errors.NONE) {
            accumulator.succeeded(reply.batch(), response.baseOffset(), response.logAppendTimeMs(), nowNs);
            return;
        }
        Optional<RuntimeException> conflict = Optional.ofNullable(reply.batch().condition)
                .flatMap(condition -> condition.conflictIn(response, reply.batch()));
        if (conflict.isPresent()) {
            accumulator.onAppendConflict(reply.batch(), conflict.get(), nowNs);
            return;
        }
        log.debug(
                "batch rejected topic={} partition={} sequence={} attempts={} error={} message={}",
                reply.batch().partition.topic.name,
                reply.batch().partition.partition,
                reply.batch().sequence,
                reply.batch().attempts,
                error,
                response.errorMessage());
        metrics.onRetry();
        accumulator.failed(reply.batch(), error, response.errorMessage(), nowNs);
    }

    /** Applies leader hints before the errors are handled, so that retries go to the new leader. */
    private void applyLeaderHints(ProduceResponseData response, List<ProduceCall.BatchResponse> responses) {
        boolean stale = false;
        for (ProduceCall.BatchResponse reply : responses) {
            PartitionProduceResponse partition = reply.response();
            if (partition.errorCode() == Errors.NONE.code()) {
                continue;
            }
            if (partition.currentLeader().leaderId() >= 0) {
                cluster.hint(
                        reply.batch().partition.topic.name,
                        partition.index(),
                        partition.currentLeader().leaderId(),
                        partition.currentLeader().leaderEpoch(),
                        ProduceCall.nodes(response));
                routes.onRoutingError(); // the routing table ignores the hint for a packed topic
            } else {
                stale |= Errors.forCode(partition.errorCode()).exception() instanceof InvalidMetadataException;
            }
        }
        if (stale) {
            refresh();
        }
    }

    private void lost(Lane lane, ProduceCall call, RuntimeException cause) {
        refresh();
        done(lane, accumulator -> {
            long nowNs = System.nanoTime();
            for (Batch batch : call.batches()) {
                metrics.onRetry();
                accumulator.lost(batch, cause, nowNs);
            }
        });
    }

    private void failUnsendable(Lane lane, List<Batch> batches, RuntimeException cause) {
        done(lane, accumulator -> {
            long nowNs = System.nanoTime();
            batches.forEach(batch -> accumulator.failUnsendable(batch, cause, nowNs));
        });
    }

    private void done(Lane lane, java.util.function.Consumer<Accumulator> outcome) {
        change(accumulator -> {
            accumulator.requestDone(lane);
            outcome.accept(accumulator);
        });
        wake();
    }

    /** Applies a change to the accumulator and invokes the callbacks of the batches that it completed. */
    void change(java.util.function.Consumer<Accumulator> change) {
        outcomes.complete(shared.change(change));
    }

    // ---- producer id

    private void requestProducerId(long nowNs) {
        if (producerIdRequested) {
            return;
        }
        if (identityBackoff.remainingNs(nowNs) > 0) {
            alarm.at(identityBackoff.endNs());
            return;
        }
        Optional<BrokerLink> link = cluster.anyLink(nowNs);
        if (link.isEmpty()) {
            return; // onReady will wake the sender
        }
        producerIdRequested = true;
        metrics.onIdentity();
        initProducerId(link.get()).whenComplete(this::onIdentity);
    }

    /** Requests a producer id without a transactional id. */
    static CompletableFuture<InitProducerIdResponseData> initProducerId(BrokerLink link) {
        InitProducerIdRequestData request =
                new InitProducerIdRequestData().setTransactionalId(null).setTransactionTimeoutMs(Integer.MAX_VALUE);
        return link.requestUpTo(INIT_PRODUCER_ID_VERSIONS, request, InitProducerIdResponseData.class);
    }

    private void onIdentity(InitProducerIdResponseData response, Throwable failure) {
        producerIdRequested = false;
        if (failure == null) {

            Errors error = Errors.forCode(response.errorCode());
            if (error == Errors.NONE) {
                identityBackoff.reset();

                log.debug("producer id={} epoch={}", response.producerId(), response.producerEpoch());
                change(accumulator ->
                        accumulator.identity(new ProducerIdentity(response.producerId(), response.producerEpoch())));
                wake();
                return;
            }
            if (!(error.exception() instanceof RetriableException)) {
                log.error("cannot obtain a producer id error={}", error);
                change(accumulator -> accumulator.abandonAll(error.exception(), System.nanoTime()));
            }
        }
        identityBackoff.pause(System.nanoTime());
        wake();
    }

    // ---- cluster events

    @Override
    public void onRouting(RoutingTable table) {
        change(accumulator -> accumulator.reroute(table));
        wake();
    }

    @Override
    public void onReady(BrokerLink link) {
        wake();
    }

    @Override
    public void onDown(BrokerLink link, Throwable cause) {
        routes.onRoutingError();
        if (cause instanceof org.apache.kafka.common.errors.AuthenticationException failure) {
            change(accumulator -> accumulator.abandonAll(failure, System.nanoTime()));
        }
        wake();
    }

    /** Fails all remaining batches. In-flight requests keep their memory until their connections are closed. */
    void close() {
        closed = true;
        alarm.cancel();
        stalls.close();
        change(accumulator -> {
            accumulator.abandonAll(Outcomes.closed(), System.nanoTime());
            accumulator.close();
        });
    }
}
