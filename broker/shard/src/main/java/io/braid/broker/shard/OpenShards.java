package io.braid.broker.shard;

import io.braid.broker.shard.ShardCall.Delivery;
import io.braid.broker.shard.component.InSyncProposer;
import io.braid.broker.shard.component.ShardContext;
import io.braid.broker.shard.component.ShardEvents;
import io.braid.broker.shard.component.ShardMessage;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ReplicaFetch;
import io.braid.broker.shard.retention.ExpiryKeys;
import io.braid.image.placement.ShardImage;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.keys.KeyIndexPolicy;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards whose logs are open on this broker, and the threads that run them. A shard keeps its thread when its log
 * is replaced.
 *
 * <p>Thread-safe, but only one thread at a time may open or close the log of a given shard.
 */
final class OpenShards {
    private static final Logger LOG = LoggerFactory.getLogger(OpenShards.class);

    private static final long CLOSE_TIMEOUT_S = 30;
    private static final long RETIRE_TIMEOUT_S = 60;

    /** A store failure this late in the recovery defers all remaining shards, because each could wait for a timeout. */
    static final long MAX_STORE_WAIT_MS = 20_000;

    private final NodeRuntime runtime;
    private final LogDirectories directories;
    private final ShardContext context;
    private final ExpiryKeys expiryKeys = new ExpiryKeys();
    private final List<ShardThread> threads = new ArrayList<>();
    private final Map<Uuid, FlushThread> flushThreads = new LinkedHashMap<>(); // By directory id.
    private final List<RowReads> rowReads = new ArrayList<>(); // One for each thread.
    private final ExecutorService background;
    private final ExecutorService rowReaders;
    private final ExecutorService moveReaders;
    private final Map<Integer, ShardHost> hosts = new ConcurrentHashMap<>();
    private volatile KeyIndexPolicy keyPolicy = KeyIndexPolicy.NONE;

    /** An action that runs on a shard's thread. */
    @FunctionalInterface
    interface HostAction {
        /**
         * Runs the action.
         *
         * @param nowMs the {@link NodeRuntime#steadyMs} time
         */
        void run(ShardHost host, long nowMs);
    }

    /** Creates the threads without starting them. */
    OpenShards(
            NodeRuntime runtime,
            ReplicaConfig replicaConfig,
            LogDirectories directories,
            int shardThreads,
            InSyncProposer proposer,
            ShardEvents events,
            Supplier<ShardServices> services) {
        this.runtime = runtime;
        for (LogDirectory directory : directories.usable()) {
            flushThreads.put(
                    directory.directoryId(), new FlushThread(runtime, "braid-flush-" + flushThreads.size(), directory));
        }
        this.background = runtime.pool("braid-log-background", 2);
        this.moveReaders = runtime.pool("braid-move-reader", 2);
        this.directories = directories;
        this.rowReaders = runtime.pool("braid-state-reader", Math.max(2, shardThreads));
        for (int i = 0; i < shardThreads; i++) {
            threads.add(new ShardThread(runtime, "braid-shard-" + i));
            rowReads.add(new RowReads(threads.get(i), rowReaders));
        }
        this.context = new ShardContext(
                replicaConfig,
                background,
                proposer,
                position -> services.get().following().acked(position),
                events,
                join -> services.get().transactions().join(join),
                new OpenTransactionLimit(),
                new StateCounters(),
                () -> services.get().moves(),
                moveReaders,
                () -> keyPolicy,
                new ErasureIndex());
    }

    void keyPolicy(KeyIndexPolicy policy) {
        keyPolicy = policy;
    }

    ExpiryKeys expiryKeys() {
        return expiryKeys;
    }

    ShardContext context() {
        return context;
    }

    void start() {
        threads.forEach(ShardThread::start);
        flushThreads.values().forEach(FlushThread::start);
    }

    /** See {@link Shards#recover}. Reports the shards that need an unavailable object store on the recovery threads. */
    void recover(int threads, BiConsumer<Integer, StoreException> onStoreFailure) throws IOException {
        List<Integer> ids = directories.shardsOnDisk();
        int parallel = Math.max(1, Math.min(ids.size(), threads));
        ExecutorService pool = runtime.pool("braid-recovery", parallel);
        long deadlineMs = runtime.steadyMs() + MAX_STORE_WAIT_MS;
        AtomicReference<StoreException> late = new AtomicReference<>();
        try {
            var opened = ids.stream()
                    .map(id -> pool.submit(() -> {
                        if (late.get() != null) {
                            onStoreFailure.accept(id, late.get());
                            return id;
                        }
                        try {
                            open(id);
                        } catch (StoreException e) {
                            if (runtime.steadyMs() >= deadlineMs) {
                                late.set(e);
                            }
                            onStoreFailure.accept(id, e);
                        }
                        return id;
                    }))
                    .toList();
            for (var one : opened) {
                one.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while recovering shards", e);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } finally {
            pool.shutdown();
        }
    }

    /** Returns the shard's host. Opens and recovers its log if necessary, which may block. */
    ShardHost open(int shardId) throws IOException {
        ShardHost existing = hosts.get(shardId);
        if (existing != null) {
            return existing;
        }
        SharedLog log = directories.open(shardId);
        ShardThread thread = threadOf(shardId);
        ShardHost host = new ShardHost(
                shardId,
                log,
                thread,
                rowReads.get(threads.indexOf(thread)),
                flushThreads.get(directories.homeId(shardId)),
                expiryKeys,
                context);
        hosts.put(shardId, host);
        thread.submitBlocking(nowMs -> thread.add(host));
        return host;
    }

    /** Returns the thread of a shard, which need not be on this broker. */
    ShardThread threadOf(int shardId) {
        return threads.get(Math.floorMod(ShardImage.poolId(shardId) + ShardImage.index(shardId), threads.size()));
    }

    /** Returns the shard's host, or null if its log is not open. */
    ShardHost find(int shardId) {
        return hosts.get(shardId);
    }

    boolean contains(int shardId) {
        return hosts.containsKey(shardId);
    }

    /** Submits an action without a result. Returns false if the shard is not open or the queue is full. */
    boolean submit(int shardId, HostAction action) {
        ShardHost host = hosts.get(shardId);
        return host != null && host.thread().submit(nowMs -> host.run(action, nowMs));
    }

    /** Submits work whose result goes to a callback; see {@link ShardCall}. */
    <T> void call(int shardId, T unavailable, Consumer<T> response, ShardCall.Work<T> work) {
        new ShardCall<>(unavailable, response).submit(hosts.get(shardId), Delivery.QUEUED, work);
    }

    /** Submits work whose result completes a future; see {@link ShardCall}. */
    <T> CompletableFuture<T> call(int shardId, T unavailable, ShardCall.Work<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        call(shardId, unavailable, result::complete, work);
        return result;
    }

    /** Submits a {@link ShardCall} that computes its result immediately. */
    <T> CompletableFuture<T> query(int shardId, Delivery delivery, T unavailable, Function<ShardHost, T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        new ShardCall<>(unavailable, result::complete)
                .submit(hosts.get(shardId), delivery, (host, respond, nowMs) -> respond.accept(query.apply(host)));
        return result;
    }

    /** Submits a query whose result is empty if the shard is unavailable. */
    <T> CompletableFuture<Optional<T>> query(int shardId, Function<ShardHost, Optional<T>> query) {
        return query(shardId, Delivery.QUEUED, Optional.empty(), query);
    }

    /** Submits an action if the shard is open, even if the queue is full; see {@link ShardThread#submitControl}. */
    void submitControl(int shardId, HostAction action) {
        ShardHost host = hosts.get(shardId);
        if (host != null) {
            host.thread().submitControl(nowMs -> host.run(action, nowMs));
        }
    }

    /**
     * Runs an action for a follower's fetch on the calling thread if possible, and otherwise submits it. Wakes an idle
     * thread only if {@link FollowerWakeups} says so.
     *
     * @param failed runs if the action throws
     */
    boolean submit(ReplicaFetch fetch, HostAction action, Runnable failed) {
        ShardHost host = hosts.get(fetch.shardId());
        if (host == null) {
            return false;
        }
        ShardMessage message = nowMs -> {
            if (!host.run(action, nowMs)) {
                failed.run();
            }
        };
        if (host.thread().writeHere(nowMs -> host.tryServeInline(fetch, message, nowMs))) {
            return true;
        }
        if (!host.thread().enqueue(message)) {
            return false;
        }
        if (host.wakeups().isUrgent(fetch)) {
            host.thread().wake();
        }
        return true;
    }

    /** Submits an action for every shard, skipping those whose queue is full. */
    void submitToAll(HostAction action) {
        for (Integer id : hosts.keySet()) {
            submit(id, action);
        }
    }

    /**
     * Removes a shard so that it appears absent, stops all users of its log, and closes the log. Blocks, and must not
     * be called on a shard thread. After a failure the log may still be in use, so the shard stays registered to
     * prevent the log from being opened twice.
     */
    void retire(int shardId) throws IOException {
        ShardHost host = hosts.remove(shardId);
        if (host != null) {
            try {
                retire(host);
            } catch (IOException | RuntimeException e) {
                hosts.put(shardId, host);
                throw e;
            }
        }
    }

    private static void retire(ShardHost host) throws IOException {
        CompletableFuture<Void> retired = new CompletableFuture<>();
        host.thread().submitBlocking(nowMs -> {
            host.retire();
            host.thread().remove(host);
            retired.complete(null);
        });
        try {
            retired.get(RETIRE_TIMEOUT_S, TimeUnit.SECONDS);
            host.awaitBackgroundJobs();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while replacing a shard's log", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("shard " + host.shardId() + " did not release its log", e);
        }
        host.close();
    }

    /** Stops the threads and closes every log cleanly. */
    void close() {
        hosts.values().forEach(host -> host.thread().submitControl(nowMs -> host.resign()));
        threads.forEach(ShardThread::stop);
        flushThreads.values().forEach(FlushThread::stop);
        moveReaders.shutdown();
        rowReaders.shutdown(); // Running reads keep their files open, so the logs may be closed.
        if (!Shutdown.drain(background, CLOSE_TIMEOUT_S)) {
            LOG.warn("event=background_work_abandoned");
        }
        for (ShardHost host : hosts.values()) {
            try {
                host.close();
            } catch (IOException | RuntimeException e) {
                LOG.error("event=shard_close_failed shard={}", host.shardId(), e);
            }
        }
    }

    /** Returns all hosts in no particular order. */
    List<ShardHost> all() {
        return List.copyOf(hosts.values());
    }

    /** Returns the shard ids in ascending order. */
    List<Integer> ids() {
        return hosts.keySet().stream().sorted().toList();
    }

    int threadCount() {
        return threads.size();
    }

    /** Returns the number of queued messages for one thread. */
    int queueDepth(int thread) {
        return threads.get(thread).queueDepth();
    }

    /** Waits until every message submitted so far has run. */
    void drain() throws InterruptedException {
        CountDownLatch all = new CountDownLatch(threads.size());
        threads.forEach(thread -> thread.submitBlocking(nowMs -> all.countDown()));
        all.await();
    }
}
