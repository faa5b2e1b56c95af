package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.Coordinator;
import io.braid.client.network.Alarm;
import io.braid.client.network.ApiVersionRanges;
import io.braid.client.network.Backoff;
import io.braid.client.network.BrokerLink;
import io.braid.client.network.Failures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to one coordinator, one at a time. Retries each request while the coordinator is moving, loading or
 * unreachable, or is still completing the previous transaction. Owned by the event loop.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class CoordinatorCalls {
    private static final Logger log = LoggerFactory.getLogger(CoordinatorCalls.class);

    /** A short backoff, because a transaction completes soon after its EndTxn response. */
    private static final long AWAIT_END_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Coordinator coordinator;
    private final Backoff backoff;
    private final Alarm alarm;
    private final Queue<Call> calls = new ArrayDeque<>();
    private Optional<ApiVersionRanges> brokerVersions = Optional.empty();
    private boolean inFlight;
    private boolean lastTry;
    private Optional<RuntimeException> failure = Optional.empty();

    /** Builds a request for the version that the broker supports. */
    @FunctionalInterface
    interface Request {
        ApiMessage in(short version);
    }

    private record Call(
            ApiKeys api,
            int highestVersion,
            Request request,
            Function<ApiMessage, Errors> error,
            CompletableFuture<ApiMessage> response) {}

    CoordinatorCalls(ClusterClient cluster, Coordinator.Kind kind, String key) {
        this.backoff = cluster.newBackoff();
        this.alarm = new Alarm(cluster.eventLoop(), this::poll);
        this.coordinator = new Coordinator(cluster, kind, key, cluster.newBackoff(), alarm::now, this::end);
    }

    /**
     * Queues a request. The future completes with the first response that has no retriable error. It fails with a
     * KafkaException if the coordinator lookup is denied or fails permanently, and with an IllegalStateException if the
     * producer is closed.
     *
     * @param error extracts the error from a response
     */
    CompletableFuture<ApiMessage> submit(
            ApiKeys api, int highestVersion, Request request, Function<ApiMessage, Errors> error) {
        if (failure.isPresent()) {
            return CompletableFuture.failedFuture(failure.get());
        }
        Call call = new Call(api, highestVersion, request, error, new CompletableFuture<>());
        calls.add(call);
        poll();
        return call.response();
    }

    /** Returns the level of a feature as reported by the last coordinator contacted, or 0 if it is unknown. */
    int feature(String name) {
        return brokerVersions.map(versions -> versions.feature(name)).orElse(0);
    }

    /** Stops retrying the current request. It fails immediately unless it is in flight. */
    void stopRetrying() {
        lastTry = !calls.isEmpty();
        if (lastTry && !inFlight) {
            abandon(calls.remove());
        }
    }

    private static void abandon(Call call) {
        call.response().completeExceptionally(new ApiException("request abandoned: " + call.api()));
    }

    private void poll() {
        if (calls.isEmpty() || inFlight) {
            return;
        }
        long nowNs = System.nanoTime();
        if (backoff.remainingNs(nowNs) > 0) {
            alarm.at(backoff.endNs());
            return;
        }
        Optional<BrokerLink> link = coordinator.link(nowNs);
        if (link.isPresent()) {
            send(calls.peek(), link.get());
        } else if (coordinator.nextNs() != Long.MAX_VALUE) {
            alarm.at(coordinator.nextNs());
        }
    }

    private void send(Call call, BrokerLink to) {
        try {
            brokerVersions = Optional.of(to.versions());
            short version = to.versions().version(call.api(), call.highestVersion());
            ApiMessage request = call.request().in(version);
            inFlight = true;
            to.request(version, request, ApiMessage.class).whenComplete((response, lost) -> {
                inFlight = false;
                if (failure.isEmpty()) {
                    onResponse(call, response, lost);
                }
            });
        } catch (RuntimeException e) { // the version is unsupported, or the request cannot be encoded
            inFlight = false;
            calls.remove();
            call.response().completeExceptionally(e);
            alarm.now();
        }
    }

    private void onResponse(Call call, ApiMessage response, Throwable lost) {
        Errors error = lost == null ? call.error().apply(response) : Errors.NETWORK_EXCEPTION;
        boolean moved = lost != null || error == Errors.NOT_COORDINATOR || error == Errors.COORDINATOR_NOT_AVAILABLE;
        boolean retriable = moved || error.exception() instanceof RetriableException;
        if (retriable && lastTry) {
            lastTry = false;
            abandon(calls.remove());
        } else if (retriable) {
            log.debug(
                    "retrying coordinator request api={} cause={}",
                    call.api(),
                    lost == null ? error : Failures.cause(lost).toString());
            if (moved) {
                coordinator.moved();
            }
            backoff.pauseUntil(
                    System.nanoTime() + (error == Errors.CONCURRENT_TRANSACTIONS ? AWAIT_END_NS : backoff.nextNs()));
        } else {
            backoff.reset();
            lastTry = false;
            calls.remove();
            call.response().complete(response);
        }
        poll();
    }

    /** Fails all outstanding requests. */
    void close() {
        end(new IllegalStateException("the producer is closed"));
        alarm.cancel();
        coordinator.close();
    }

    private void end(RuntimeException cause) {
        failure = failure.or(() -> Optional.of(cause));
        List<Call> left = new ArrayList<>(calls);
        calls.clear();
        left.forEach(call -> call.response().completeExceptionally(cause));
    }
}
