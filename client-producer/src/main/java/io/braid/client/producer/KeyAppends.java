package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.keys.KeyVersion;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs a producer's conditional appends to keys, independently of its other batches and of each other. The batches of one
 * producer id are ordered, so a conflict would invalidate the sequence of every later one. Each running append therefore
 * borrows a producer id, and is the only batch of one of its epochs.
 *
 * <p>Owned by the event loop, except for {@link #submit}, {@link #track} and {@link #flushed}.
 */
final class KeyAppends implements ClusterClient.Listener {
    /** The limit on running appends, and thereby on the producer ids for which each partition keeps state. */
    static final int MAX_RUNNING = 256;

    /** The approximate heap of an append, apart from its batch. */
    private static final int HEAP_BYTES = 1024;

    final ClusterClient cluster;
    final ProducerConfig config;
    final TopicRoutes routes;
    final ProducerMetrics metrics;

    private final int maxBytes;
    private final Semaphore freeBytes;
    private final Set<KeyAppend> unfinished = ConcurrentHashMap.newKeySet();
    private final Set<CompletableFuture<Void>> atomic = ConcurrentHashMap.newKeySet();
    private final Set<KeyAppend> running = new LinkedHashSet<>();
    private final ArrayDeque<KeyAppend> waiting = new ArrayDeque<>();
    private final ArrayDeque<ProducerIdentity> freeIdentities = new ArrayDeque<>();
    private boolean closed;

    KeyAppends(ClusterClient cluster, ProducerConfig config, TopicRoutes routes, ProducerMetrics metrics) {
        this.cluster = cluster;
        this.config = config;
        this.routes = routes;
        this.metrics = metrics;
        maxBytes = (int) Math.min(Integer.MAX_VALUE, config.bufferBytes());
        freeBytes = new Semaphore(maxBytes, true);
    }

    /**
     * Starts an append. Blocks for up to {@code maxBlock} if too many bytes are pending, except on the event loop.
     *
     * @param expected empty if the key must not exist
     */
    void submit(KeyBatch batch, Optional<KeyVersion> expected, CompletableFuture<KeyAppendResult> result)
            throws InterruptedException {
        int bytes = charge((long) batch.bytes().capacity() + batch.key().length);
        KeyAppend append = new KeyAppend(this, batch, expected, bytes, result);
        unfinished.add(append);
        try {
            cluster.eventLoop().execute(() -> admit(append));
        } catch (RejectedExecutionException e) {
            unfinished.remove(append);
            throw new IllegalStateException("the producer is closed", e);
        }
    }

    /**
     * Charges an atomic append, which needs no producer id, and includes it in flushes. Blocks like {@link #submit}.
     *
     * @param reported completes after the append's callbacks
     */
    @SuppressWarnings({"FutureReturnValueIgnored", "CollectionUndefinedEquality"
    }) // it never fails, and equals only itself
    void track(long sizeBytes, CompletableFuture<Void> reported) throws InterruptedException {
        int bytes = charge(sizeBytes);
        atomic.add(reported);
        reported.thenRun(() -> {
            freeBytes.release(bytes);
            atomic.remove(reported);
        });
    }

    private int charge(long sizeBytes) throws InterruptedException {
        int bytes = (int) Math.min(maxBytes, sizeBytes + HEAP_BYTES);
        long maxWaitNs =
                cluster.eventLoop().inEventLoop() ? 0 : config.maxBlock().toNanos();
        if (!freeBytes.tryAcquire(bytes, maxWaitNs, TimeUnit.NANOSECONDS)) {
            throw new BufferFullException("no memory for conditional appends became available within "
                    + config.maxBlock() + ", bufferBytes=" + config.bufferBytes());
        }
        return bytes;
    }

    private void admit(KeyAppend append) {
        if (closed) {
            append.fail(Outcomes.closed());
            return;
        }
        append.startTimer();
        waiting.add(append);
        startWaiting();
    }

    private void startWaiting() {
        while (!closed && running.size() < MAX_RUNNING && !waiting.isEmpty()) {
            KeyAppend next = waiting.remove();
            if (unfinished.contains(next)) {
                running.add(next);
                next.start(freeIdentities.pollLast());
            }
        }
    }

    /** @param identity the one that the append used, or null */
    void onFinished(KeyAppend append, ProducerIdentity identity) {
        freeBytes.release(append.chargedBytes);
        running.remove(append);
        if (identity != null && !identity.isLast()) {
            freeIdentities.add(identity.next());
        }
        if (!closed && !waiting.isEmpty()) {
            cluster.eventLoop().execute(this::startWaiting);
        }
    }

    /** Called after the callbacks of an append. */
    void onReported(KeyAppend append) {
        unfinished.remove(append);
    }

    /** Returns a future that completes, without failing, once all earlier appends have reported their results. */
    CompletableFuture<Void> flushed() {
        return CompletableFuture.allOf(
                Stream.concat(unfinished.stream().map(append -> append.reported), atomic.stream())
                        .toArray(CompletableFuture<?>[]::new));
    }

    void close() {
        closed = true;
        List.copyOf(unfinished).forEach(append -> append.fail(Outcomes.closed()));
    }

    @Override
    public void onRouting(RoutingTable table) {
        List.copyOf(running).forEach(KeyAppend::onClusterChanged);
    }

    @Override
    public void onReady(BrokerLink link) {
        List.copyOf(running).forEach(KeyAppend::onClusterChanged);
    }

    @Override
    public void onDown(BrokerLink link, Throwable cause) {}
}
