package io.braid.protocol.runtime;

import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;

/**
 * The time, randomness, threads, sockets and name lookups of a node, which a simulation replaces to make runs repeatable.
 * Thread-safe.
 *
 * <p>All threads are daemons. In a pool's name, {@code %d} stands for the thread's number. The caller shuts down the
 * pools and event loops that it creates.
 *
 * <p>Nodes in one JVM still share id counters and the memory budgets of the process: {@code Decompression},
 * {@code BatchDecompressor}, {@code FenceCache}, {@code SortedWindows}, {@code RecentBatches} and
 * {@code TransferBuffer}.
 *
 * @param random unpredictable to clients in production, and too slow for use per request
 * @param fastRandom cheap, but not for secrets
 * @param timers runs timeouts and delays, which must not block; never shut down by the node
 * @param loopThreads creates the threads of event loops, for which Netty has a faster class
 */
public record NodeRuntime(
        NodeClock clock,
        RandomGenerator random,
        RandomGenerator fastRandom,
        ScheduledExecutorService timers,
        ThreadFactory threads,
        ThreadFactory loopThreads,
        SelectorProvider transport,
        SteadyClock steady,
        NameResolver names)
        implements NodeClock {
    /** The runtime of a real process. */
    public static final NodeRuntime SYSTEM = SystemRuntime.create();

    public NodeRuntime(
            NodeClock clock,
            RandomGenerator random,
            RandomGenerator fastRandom,
            ScheduledExecutorService timers,
            ThreadFactory threads,
            ThreadFactory loopThreads,
            SelectorProvider transport) {
        this(
                clock,
                random,
                fastRandom,
                timers,
                threads,
                loopThreads,
                transport,
                new SteadyClock(clock::wallMs, clock::nowNs),
                new NameResolver(clock, timers, threads, NameResolver.Source.SYSTEM));
    }

    /** Returns the runtime that created an event loop or its group, or {@link #SYSTEM} for a plain Netty group. */
    public static NodeRuntime of(EventExecutorGroup loops) {
        EventExecutorGroup group = loops instanceof EventExecutor loop ? loop.parent() : loops;
        return group instanceof EventLoops own ? own.runtime() : SYSTEM;
    }

    /** Returns a copy with another clock. Timers are unaffected. */
    public NodeRuntime withClock(NodeClock other) {
        SteadyClock itsSteady = new SteadyClock(other::wallMs, other::nowNs);
        return new NodeRuntime(other, random, fastRandom, timers, threads, loopThreads, transport, itsSteady, names);
    }

    /** Returns a copy that draws all random numbers from one generator. */
    public NodeRuntime withRandom(RandomGenerator other) {
        return new NodeRuntime(clock, other, other, timers, threads, loopThreads, transport, steady, names);
    }

    /** Returns a copy that looks up host names in another source. */
    public NodeRuntime withNames(NameResolver.Source source) {
        NameResolver other = new NameResolver(clock, timers, threads, source);
        return new NodeRuntime(clock, random, fastRandom, timers, threads, loopThreads, transport, steady, other);
    }

    @Override
    public long nowNs() {
        return clock.nowNs();
    }

    @Override
    public long wallMs() {
        return clock.wallMs();
    }

    /** Returns the time of the node's {@link SteadyClock}, whose deadlines are valid on all threads. */
    public long steadyMs() {
        return steady.nowMs();
    }

    /** Like {@link Uuid#randomUuid}, returns a version 4 id whose string does not look like a command-line option. */
    public Uuid randomUuid() {
        while (true) {
            Uuid id = new Uuid((random.nextLong() & ~0xf000L) | 0x4000L, (random.nextLong() >>> 2) | Long.MIN_VALUE);
            if (!id.toString().startsWith("-")) {
                return id;
            }
        }
    }

    /** Creates a thread without starting it. */
    public Thread thread(String name, Runnable task) {
        Thread thread = threads.newThread(task);
        thread.setName(name);
        thread.setDaemon(true);
        return thread;
    }

    /** Creates a pool with an unbounded queue, whose threads run until it is shut down. */
    public ThreadPoolExecutor pool(String name, int size) {
        return pool(name, size, 0, new LinkedBlockingQueue<>());
    }

    /** Creates a pool whose threads end after {@code idleSeconds} without a task, or never if that is 0. */
    public ThreadPoolExecutor pool(String name, int size, long idleSeconds, BlockingQueue<Runnable> queue) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(size, size, idleSeconds, TimeUnit.SECONDS, queue, named(name));
        pool.allowCoreThreadTimeOut(idleSeconds > 0);
        return pool;
    }

    /** Creates a single-threaded scheduler that drops a delayed task on cancellation and on shutdown. */
    public ScheduledThreadPoolExecutor scheduler(String name) {
        ScheduledThreadPoolExecutor scheduler = new ScheduledThreadPoolExecutor(1, named(name));
        scheduler.setRemoveOnCancelPolicy(true);
        scheduler.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return scheduler;
    }

    /** Makes a pool drop new tasks instead of throwing when it is full or shut down. */
    public static <P extends ThreadPoolExecutor> P discarding(P pool) {
        pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        return pool;
    }

    private ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> thread(name.replace("%d", Integer.toString(count.getAndIncrement())), task);
    }

    /** Creates event loops. The servers and clients that run on them use this runtime. */
    public EventLoopGroup eventLoops(String name, int size) {
        return new EventLoops(this, name, size);
    }

    public ChannelFactory<NioSocketChannel> sockets() {
        return () -> new NioSocketChannel(transport);
    }

    public ChannelFactory<NioServerSocketChannel> serverSockets() {
        return () -> new NioServerSocketChannel(transport);
    }

    /** Returns an executor that runs each task on the timer thread after a delay. The tasks must not block. */
    public Executor delayed(long delay, TimeUnit unit) {
        return delayed(delay, unit, Runnable::run);
    }

    /** Like {@link CompletableFuture#delayedExecutor(long, TimeUnit, Executor)}. */
    public Executor delayed(long delay, TimeUnit unit, Executor executor) {
        return task -> {
            var unused = timers.schedule(() -> executor.execute(task), delay, unit);
        };
    }

    /** Like {@link CompletableFuture#orTimeout}, fails the given future on timeout and returns it. */
    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeoutMs) {
        return future.isDone()
                ? future
                : onTimeout(future, timeoutMs, () -> future.completeExceptionally(new TimeoutException()));
    }

    public <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, Duration timeout) {
        return orTimeout(future, timeout.toMillis());
    }

    /** Like {@link CompletableFuture#completeOnTimeout}, completes the given future on timeout and returns it. */
    public <T> CompletableFuture<T> completeOnTimeout(CompletableFuture<T> future, T value, long timeoutMs) {
        return future.isDone() ? future : onTimeout(future, timeoutMs, () -> future.complete(value));
    }

    private <T> CompletableFuture<T> onTimeout(CompletableFuture<T> future, long timeoutMs, Runnable action) {
        Future<?> timer = timers.schedule(action, timeoutMs, TimeUnit.MILLISECONDS);
        var unused = future.whenComplete((result, failure) -> timer.cancel(false));
        return future;
    }
}
