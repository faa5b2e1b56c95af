package io.braid.client.producer;

import io.braid.client.ClusterClient;
import io.braid.client.network.Failures;
import io.braid.client.routing.TopicRoute;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;

/** The topics that a producer uses. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class Topics {
    private static final long RETRY_INTERVAL_MS = 20;

    private final ClusterClient cluster;
    private final SharedAccumulator shared;
    private final ConcurrentMap<String, TopicState> states = new ConcurrentHashMap<>();

    Topics(ClusterClient cluster, SharedAccumulator shared) {
        this.cluster = cluster;
        this.shared = shared;
    }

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
        TopicState state = states.get(name);
        if (state == null) {
            state = fetchMetadata(name, maxWaitNs);
        }
        if (partition >= state.route().partitionCount()) {
            awaitPartition(state, partition, maxWaitNs);
        }
        return state;
    }

    /**
     * Fetches the metadata of several topics together. The future completes on the event loop when all are known, or
     * fails with the first error, as in {@link #get}.
     */
    CompletableFuture<Void> prepare(Collection<String> names, long maxWaitNs) {
        List<CompletableFuture<TopicState>> learnt = new ArrayList<>();
        for (String name : names) {
            if (!states.containsKey(name)) {
                learnt.add(cluster.use(name)
                        .thenApply(route -> states.computeIfAbsent(name, n -> shared.newTopic(route))));
            }
        }
        CompletableFuture<Void> all = new CompletableFuture<>();
        for (CompletableFuture<TopicState> one : learnt) {
            one.whenComplete((state, failure) -> {
                if (failure != null) {
                    all.completeExceptionally(Failures.cause(failure));
                }
            });
        }
        CompletableFuture.allOf(learnt.toArray(CompletableFuture[]::new)).whenComplete((done, failure) -> {
            if (failure == null) {
                all.complete(null);
            }
        });
        cluster.eventLoop()
                .schedule(
                        () -> {
                            long missing =
                                    learnt.stream().filter(one -> !one.isDone()).count();
                            all.completeExceptionally(new TimeoutException(missing + " of " + names.size()
                                    + " topics not known after " + maxWaitNs / 1_000_000 + " ms"));
                        },
                        maxWaitNs,
                        TimeUnit.NANOSECONDS);
        return all;
    }

    private TopicState fetchMetadata(String name, long maxWaitNs) throws InterruptedException {
        boolean mayWait = maxWaitNs > 0 && !cluster.eventLoop().inEventLoop();
        try {
            TopicRoute route = cluster.use(name).get(mayWait ? maxWaitNs : 0, TimeUnit.NANOSECONDS);
            return states.computeIfAbsent(name, n -> shared.newTopic(route));
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException(
                    "topic " + name + " not known after " + maxWaitNs / 1_000_000
                            + " ms: it may not exist, or none of the brokers "
                            + cluster.config().bootstrap() + " is responding",
                    e);
        } catch (ExecutionException e) {
            Throwable cause = Failures.cause(e.getCause());
            throw cause instanceof RuntimeException known ? known : new ApiException(cause);
        }
    }

    /** Waits for a partition, because the topic may have grown and the metadata update may still be in flight. */
    private void awaitPartition(TopicState state, int partition, long maxWaitNs) throws InterruptedException {
        long startNs = System.nanoTime();
        while (partition >= state.route().partitionCount()) {
            if (System.nanoTime() - startNs >= maxWaitNs || cluster.eventLoop().inEventLoop()) {
                throw new TimeoutException(
                        "topic " + state.name + " has no partition " + partition + " after " + maxWaitNs / 1_000_000
                                + " ms; its partition count is " + state.route().partitionCount());
            }
            cluster.eventLoop().execute(cluster::refresh);
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL_MS);
        }
    }
}
