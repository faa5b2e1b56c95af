package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Futures;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;

/** The topics that a producer uses. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
record Topics(ClusterClient cluster, TopicRoutes routes) {
    private static final long RETRY_INTERVAL_MS = 20;

    /**
     * Returns a topic, waiting until it and the given partition are known.
     *
     * @param partition a partition that must exist, or -1
     * @param maxWaitNs the maximum time to block; ignored on the event loop, which never blocks
     * @throws TimeoutException if the topic or partition is not known in time
     * @throws ApiException if the topic cannot be used
     * @throws InterruptedException if the thread is interrupted
     */
    TopicState get(String name, int partition, long maxWaitNs) throws InterruptedException {
        TopicState state = routes.find(name);
        if (state == null) {
            state = fetchMetadata(name, maxWaitNs);
        }
        if (partition >= state.route().partitionCount()) {
            state = awaitPartition(state, partition, maxWaitNs);
        }
        return state;
    }

    /**
     * Fetches the metadata of several topics together. The future completes on the event loop when all are known, or
     * fails with the first error, as in {@link #get}.
     */
    CompletableFuture<Void> prepare(List<String> names, long maxWaitNs) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        cluster.eventLoop()
                .execute(() -> new TopicPreparation(routes, names, all).start(cluster.eventLoop(), maxWaitNs));
        return all;
    }

    private TopicState fetchMetadata(String name, long maxWaitNs) throws InterruptedException {
        boolean mayWait = maxWaitNs > 0 && !cluster.eventLoop().inEventLoop();
        return Futures.await(
                CompletableFuture.completedFuture(name).thenComposeAsync(routes::fetch, this::execute),
                mayWait ? maxWaitNs : 0,
                () -> "topic " + name + " not known after " + maxWaitNs / 1_000_000
                        + " ms: it may not exist, or none of the brokers "
                        + cluster.config().bootstrap() + " is responding");
    }

    private void execute(Runnable task) {
        try {
            cluster.eventLoop().execute(task);
        } catch (RejectedExecutionException e) {
            throw new IllegalStateException("the client is closed", e);
        }
    }

    /** Waits for a partition, because the topic may have grown and the metadata update may still be in flight. */
    private TopicState awaitPartition(TopicState known, int partition, long maxWaitNs) throws InterruptedException {
        long startNs = System.nanoTime();
        execute(() -> routes.track(known.route()));
        TopicState state = known;
        while (partition >= state.route().partitionCount()) {
            if (System.nanoTime() - startNs >= maxWaitNs || cluster.eventLoop().inEventLoop()) {
                throw new TimeoutException(
                        "topic " + state.name + " has no partition " + partition + " after " + maxWaitNs / 1_000_000
                                + " ms; its partition count is " + state.route().partitionCount());
            }
            execute(() -> routes.track(known.route())); // the topic may have been evicted meanwhile
            cluster.eventLoop().execute(cluster::refresh);
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL_MS);
            state = Objects.requireNonNullElse(routes.find(state.name), state);
        }
        return state;
    }
}
