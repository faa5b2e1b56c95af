package io.braid.broker.quota;

import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.StoredBytesRequest;
import io.braid.broker.peer.StoredBytesResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.topic.LedBytes;
import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.TopicLimits;
import io.braid.protocol.network.RequestContext;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what topics store within the limits on their prefixes. Each broker adds up what it leads, in rounds, and tells it to the one with
 * the smallest id, which answers with the sums over all. So a write costs a look, and a prefix is known to be full two rounds later.
 * Thread-safe.
 */
public final class StoredLimits {
    /** How often {@link #poll} is to be called. */
    public static final long POLL_MS = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(StoredLimits.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** Adding up takes a tenth of a thread at most. */
    private static final int REST = 9;

    private final int brokerId;
    private final MetadataSource metadata;
    private final LedBytes led;
    private final PeerCalls peers;
    private final Executor background;
    private final LongSupplier clockMs;

    private final AtomicBoolean round = new AtomicBoolean();
    private volatile long nextRoundMs = Long.MIN_VALUE;
    /** Of all brokers; guarded by itself, and of use on the one that adds up. */
    private final StoredTotals totals = new StoredTotals();

    private volatile Map<String, Long> stored = Map.of();
    /** Those of {@link #stored} that were at their limit: mostly none. */
    private volatile Map<String, Long> full = Map.of();

    /**
     * Knows nothing yet.
     *
     * @param background may be held up for a while
     * @param clockMs never goes back
     */
    public StoredLimits(
            int brokerId,
            MetadataSource metadata,
            LedBytes led,
            PeerCalls peers,
            Executor background,
            LongSupplier clockMs) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.led = led;
        this.peers = peers;
        this.background = background;
        this.clockMs = clockMs;
    }

    /** Why nothing may be written to a topic now; empty if it may. */
    public Optional<String> refusal(ClusterImage image, String topic) {
        Map<String, Long> known = full;
        return known.isEmpty()
                ? Optional.empty()
                : image.topicLimits().of(topic).stream()
                        .flatMap(use -> use.storedRefusal(known.getOrDefault(use.prefix(), 0L)).stream())
                        .findFirst();
    }

    /** What topics have stored, for each prefix with a limit on that, as of the last round. */
    public Map<String, Long> stored() {
        return stored;
    }

    /** Begins a round if some prefix has a limit, and none is under way. Does not block. */
    public void poll() {
        ClusterImage image = metadata.image();
        Map<String, Double> limits = limits(image);
        if (limits.isEmpty()) {
            take(Map.of(), limits);
            return;
        }
        long startMs = clockMs.getAsLong();
        if (startMs < nextRoundMs || !round.compareAndSet(false, true)) {
            return;
        }
        CompletableFuture<Map<String, Long>> sums = CompletableFuture.completedFuture(new HashMap<>());
        for (String prefix : limits.keySet()) {
            sums = sums.thenComposeAsync(
                    done -> led.of(prefix).thenApply(bytes -> {
                        done.put(prefix, bytes);
                        return done;
                    }),
                    background);
        }
        var unused = sums.thenCompose(own -> {
                    nextRoundMs = clockMs.getAsLong() + REST * (clockMs.getAsLong() - startMs) - POLL_MS;
                    return tell(image, own);
                })
                .whenComplete((answer, failure) -> {
                    round.set(false);
                    if (failure != null) {
                        LOG.debug("event=stored_bytes_unknown reason=\"{}\"", failure.toString());
                    } else if (answer.complete()) {
                        take(answer.bytes(), limits);
                    }
                });
    }

    private static Map<String, Double> limits(ClusterImage image) {
        Map<String, Double> limits = new HashMap<>();
        if (image.metadataVersion() < MetadataVersion.STORED_LIMITS) {
            return limits; // brokers of former releases would not understand
        }
        image.topicLimits().forEach(use -> {
            String most = use.limits().get(TopicLimits.STORED_BYTES);
            if (most != null) {
                limits.put(use.prefix(), Double.parseDouble(most));
            }
        });
        return limits;
    }

    private void take(Map<String, Long> bytes, Map<String, Double> limits) {
        Map<String, Long> above = new HashMap<>(bytes);
        above.entrySet().removeIf(one -> one.getValue() < limits.getOrDefault(one.getKey(), Double.POSITIVE_INFINITY));
        stored = bytes;
        full = Map.copyOf(above);
    }

    // ---- all brokers together

    private CompletableFuture<StoredBytesResponse> tell(ClusterImage image, Map<String, Long> own) {
        StoredBytesRequest request = new StoredBytesRequest(image.clusterId(), brokerId, own);
        int adding = serving(image).stream().min(Integer::compare).orElse(brokerId);
        return adding == brokerId
                ? CompletableFuture.completedFuture(answer(request))
                : peers.ask(adding, ReplicationApis.STORED_BYTES, request, TIMEOUT)
                        .thenApply(StoredBytesResponse.class::cast);
    }

    private static Set<Integer> serving(ClusterImage image) {
        Set<Integer> serving = new HashSet<>();
        for (BrokerImage broker : image.brokers()) {
            if (!broker.fenced()) {
                serving.add(broker.id());
            }
        }
        return serving;
    }

    /** Answers a {@link StoredBytesRequest} of another broker. */
    public void handle(RequestContext context) {
        context.reply(answer((StoredBytesRequest) context.body()));
    }

    private StoredBytesResponse answer(StoredBytesRequest request) {
        ClusterImage image = metadata.image();
        if (!request.clusterId().equals(image.clusterId())) {
            return StoredBytesResponse.INCOMPLETE;
        }
        synchronized (totals) {
            long nowMs = clockMs.getAsLong();
            totals.report(request.brokerId(), request.bytes(), nowMs);
            return totals.of(serving(image), nowMs)
                    .map(StoredBytesResponse::new)
                    .orElse(StoredBytesResponse.INCOMPLETE);
        }
    }
}
