package io.braid.client.consumer;

import io.braid.client.ClientConfig;
import io.braid.client.ClusterClient;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a share group (KIP-932) that passes each record to a handler, renews the record's lock while the handler
 * runs, and acknowledges the outcome. It follows leader and coordinator changes, and waits indefinitely for an
 * unavailable cluster or a missing topic. Requires Braid with {@code metadata.version} 12. Thread-safe.
 *
 * <p>This consumer works only with Braid, because it acknowledges on a second connection, where no waiting fetch delays
 * it.
 *
 * <p>Each leader can overshoot the prefetch limit by one fetch. A prefetched record that waits for a second goes back
 * without using up an attempt. The consumer does not prefetch after a retry, but a crash still affects the records in
 * its other threads.
 */
public final class ShareConsumer<K, V> implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ShareConsumer.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration ACKNOWLEDGE_TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_QUEUED_ERRORS = 1_000;

    private final ClusterClient cluster;
    private final String group;
    private final int concurrency;
    private final RecordLocks locks;
    private final Deserializer<K> keys;
    private final Deserializer<V> values;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final ExecutorService workers;
    private final ExecutorService errorThread;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();
    private final Object closing = new Object();
    private volatile ShareLoop loop; // null until subscribed

    ShareConsumer(
            ClientConfig config,
            String group,
            int concurrency,
            RecordLocks locks,
            Deserializer<K> keys,
            Deserializer<V> values) {
        this.cluster = ClusterClient.open(config);
        this.group = group;
        this.concurrency = concurrency;
        this.locks = locks;
        this.keys = keys;
        this.values = values;
        this.workers = Executors.newFixedThreadPool(concurrency, task -> newThread(task, "handler-" + threads.size()));
        this.errorThread = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_QUEUED_ERRORS),
                task -> newThread(task, "errors"),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    /**
     * Returns a builder.
     *
     * @param bootstrap comma-separated {@code host:port} addresses of brokers or gateways
     */
    public static <K, V> ShareConsumerBuilder<K, V> builder(
            String bootstrap, Deserializer<K> keyDeserializer, Deserializer<V> valueDeserializer) {
        return new ShareConsumerBuilder<>(bootstrap, keyDeserializer, valueDeserializer);
    }

    private Thread newThread(Runnable task, String role) {
        Thread thread = NodeRuntime.SYSTEM.thread("braid-share-" + role, task);
        threads.add(thread);
        return thread;
    }

    /**
     * Joins the group and starts handling the records of topics or views. Does not block; call {@link #await} to keep
     * the process alive.
     *
     * @throws IllegalArgumentException if there are no topics
     * @throws IllegalStateException if the consumer has already subscribed or stopped
     */
    public synchronized void subscribe(Collection<String> topics, ShareHandler<K, V> handler) {
        Objects.requireNonNull(handler, "handler");
        if (topics.isEmpty()) {
            throw new IllegalArgumentException("a subscription requires at least one topic");
        }
        if (loop != null || stopped.getCount() == 0) {
            throw new IllegalStateException("the consumer has already subscribed or stopped; build a new one");
        }
        loop = new ShareLoop(cluster, group, List.copyOf(new TreeSet<>(topics)), locks, new HandlerErrors(handler));
        for (int i = 0; i < concurrency; i++) {
            workers.execute(new ShareWorker<>(loop.context(), keys, values, handler));
        }
        loop.start();
    }

    /**
     * Blocks until the consumer is stopped, closed or has failed. You must still close it.
     *
     * @throws KafkaException if the consumer has failed: authentication or authorization was denied, the group is full or
     *     is not a share group, the cluster is unsupported, or a handler threw an {@link Error}
     */
    public void await() throws InterruptedException {
        checkMayWait();
        stopped.await();
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    /**
     * Leaves the group and starts no further records. Running handlers continue, and prefetched records go back without
     * using up a delivery. Does not block, so a handler may call it.
     */
    public synchronized void stop() {
        locks.stop();
        if (loop != null) {
            loop.leave();
        }
        stopped.countDown();
    }

    /** Closes the consumer, and gives running handlers 30 seconds to finish. */
    @Override
    public void close() {
        close(CLOSE_TIMEOUT);
    }

    /**
     * Stops the consumer and waits for running handlers. After the timeout or an interrupt, it releases their records and
     * interrupts them. It then waits up to five seconds for the brokers to confirm all acknowledgements.
     *
     * @throws IllegalStateException if called by a handler, which must use {@link #stop}
     */
    public void close(Duration timeout) {
        checkMayWait();
        stop();
        synchronized (closing) {
            boolean interrupted = !workers.isShutdown() && shutDown(workers, timeout);
            locks.abandonAll();
            workers.shutdownNow();
            if (loop != null) {
                // The second limit applies only if the application has shut the event loop down.
                loop.end(ACKNOWLEDGE_TIMEOUT)
                        .completeOnTimeout(null, 2 * ACKNOWLEDGE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                        .join();
            }
            cluster.close();
            if (shutDown(errorThread, ACKNOWLEDGE_TIMEOUT) || interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns whether the wait was interrupted. */
    private boolean shutDown(ExecutorService executor, Duration timeout) {
        executor.shutdown();
        try {
            if (!executor.awaitTermination(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS)) {
                log.warn("closing while a handler is running group={}", group);
            }
            return false;
        } catch (InterruptedException e) {
            return true;
        }
    }

    private void checkMayWait() {
        if (threads.contains(Thread.currentThread()) || cluster.eventLoop().inEventLoop()) {
            throw new IllegalStateException(
                    "this method would wait for its own thread; call stop in handlers and callbacks");
        }
    }

    private final class HandlerErrors implements ShareContext.ErrorSink {
        private final ShareHandler<K, V> handler;

        HandlerErrors(ShareHandler<K, V> handler) {
            this.handler = handler;
        }

        @Override
        public void report(RuntimeException error) {
            log.warn("share consumer error group={} cause={}", group, error.toString());
            errorThread.execute(() -> {
                try {
                    handler.onError(error);
                } catch (RuntimeException e) {
                    log.warn("error handler failed group={}", group, e);
                }
            });
        }

        @Override
        public void fail(RuntimeException error) {
            if (failure.compareAndSet(null, error)) {
                log.error("share consumer failed group={}", group, error);
                stop();
            }
        }
    }
}
