package io.braid.simulation.kernel;

import io.braid.simulation.hooks.Hooks;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** The methods that rewritten classes call in place of the JDK's. */
public final class Calls {
    /** The heap that each process believes it has, so that budgets do not depend on the JVM's options. */
    private static final long HEAP_BYTES = 256L << 20;

    /** Names a JDK method. The substitute of an instance method takes the receiver first. */
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Replaces {
        Class<?> value();

        /** The method's name, if it differs from the substitute's. */
        String name() default "";
    }

    private Calls() {}

    @Replaces(System.class)
    public static long nanoTime() {
        return Hooks.nanoTime();
    }

    @Replaces(System.class)
    public static long currentTimeMillis() {
        return Hooks.currentTimeMillis();
    }

    @Replaces(Instant.class)
    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    @Replaces(Clock.class)
    public static Clock systemUTC() {
        return ((InstantSource) Calls::now).withZone(ZoneOffset.UTC);
    }

    @Replaces(Runtime.class)
    public static long maxMemory(Runtime unused) {
        return HEAP_BYTES;
    }

    @Replaces(Math.class)
    public static double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    @Replaces(Collections.class)
    public static void shuffle(List<?> list) {
        Collections.shuffle(list, ThreadLocalRandom.current());
    }

    @Replaces(Thread.class)
    public static void sleep(long ms) throws InterruptedException {
        sleep(TimeUnit.MILLISECONDS, ms);
    }

    @Replaces(TimeUnit.class)
    public static void sleep(TimeUnit unit, long time) throws InterruptedException {
        SimThread.current().await(() -> false, unit.toNanos(time));
    }

    @Replaces(value = Thread.class, name = "yield")
    public static void giveWay() {
        SimThread.current().block(0);
    }

    @Replaces(Thread.class)
    public static boolean isAlive(Thread thread) {
        return SimThread.of(thread) != null;
    }

    @Replaces(Thread.class)
    public static void join(Thread thread) throws InterruptedException {
        join(thread, 0);
    }

    @Replaces(Thread.class)
    public static void join(Thread thread, long ms) throws InterruptedException {
        if (isAlive(thread)) {
            SimThread.of(thread).join(ms == 0 ? Hooks.FOREVER : TimeUnit.MILLISECONDS.toNanos(ms));
        }
    }

    @Replaces(Thread.class)
    public static boolean holdsLock(Object monitor) {
        return Monitors.lastEntry(SimThread.current(), monitor) >= 0;
    }

    @Replaces(value = Object.class, name = "wait")
    public static void await(Object monitor) throws InterruptedException {
        await(monitor, 0, 0);
    }

    @Replaces(value = Object.class, name = "wait")
    public static void await(Object monitor, long ms) throws InterruptedException {
        await(monitor, ms, 0);
    }

    @Replaces(value = Object.class, name = "wait")
    public static void await(Object monitor, long ms, int ns) throws InterruptedException {
        timedWait(TimeUnit.MILLISECONDS, monitor, ms == 0 && ns == 0 ? Hooks.FOREVER : Math.max(ms, 1));
    }

    @Replaces(TimeUnit.class)
    public static void timedWait(TimeUnit unit, Object monitor, long time) throws InterruptedException {
        monitors().await(SimThread.current(), monitor, unit.toNanos(time));
    }
    /** Wakes all waiters, because Java permits spurious wakeups. */
    @Replaces(value = Object.class, name = "notify")
    public static void signal(Object monitor) {
        signalAll(monitor);
    }

    @Replaces(value = Object.class, name = "notifyAll")
    public static void signalAll(Object monitor) {
        monitors().signal(monitor);
    }

    @Replaces(InetAddress.class)
    public static InetAddress[] getAllByName(String name) throws UnknownHostException {
        return SimThread.current() != null && name != null && name.endsWith(NameServer.DOMAIN)
                ? new InetAddress[] {NameServer.current().lookUp(name)}
                : InetAddress.getAllByName(name);
    }

    @Replaces(InetAddress.class)
    public static InetAddress getByName(String name) throws UnknownHostException {
        return getAllByName(name)[0];
    }

    /** Keeps blocking sockets, which only diagnostics use, off the real network. */
    @SuppressWarnings("DoNotCallSuggester")
    @Replaces(Socket.class)
    public static void connect(Socket unused, SocketAddress address, int unusedTimeoutMs) throws ConnectException {
        throw new ConnectException("blocking connections are not simulated: " + address);
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long time, TimeUnit unit) {
        return onTimeout(future, () -> future.completeExceptionally(new TimeoutException()), unit.toNanos(time));
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, T value, long time, TimeUnit unit) {
        return onTimeout(future, () -> future.complete(value), unit.toNanos(time));
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long time, TimeUnit unit) {
        return delayedExecutor(time, unit, Hooks.defaultExecutor(null));
    }

    @Replaces(CompletableFuture.class)
    public static Executor delayedExecutor(long time, TimeUnit unit, Executor executor) {
        return task -> {
            var unused = timers().schedule(() -> executor.execute(task), time, unit);
        };
    }

    @Replaces(CompletableFuture.class)
    public static <T> CompletableFuture<T> supplyAsync(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, Hooks.defaultExecutor(null));
    }

    @Replaces(CompletableFuture.class)
    public static CompletableFuture<Void> runAsync(Runnable task) {
        return CompletableFuture.runAsync(task, Hooks.defaultExecutor(null));
    }

    private static <T> CompletableFuture<T> onTimeout(CompletableFuture<T> future, Runnable task, long ns) {
        if (!future.isDone()) {
            Future<?> timer = timers().schedule(task, ns, TimeUnit.NANOSECONDS);
            var unused = future.whenComplete((result, failure) -> timer.cancel(false));
        }
        return future;
    }

    /** Returns the timer thread of the calling process. */
    static ScheduledExecutorService timers() {
        return SimProcess.current().local("timers", () -> {
            ScheduledThreadPoolExecutor timers = new ScheduledThreadPoolExecutor(1);
            timers.setRemoveOnCancelPolicy(true);
            return timers;
        });
    }

    public static void enter(Object monitor) {
        if (SimThread.current() != null) {
            monitors().enter(SimThread.current(), monitor);
        }
    }

    public static void exit(Object monitor) {
        if (SimThread.current() != null) {
            monitors().exit(SimThread.current(), monitor);
        }
    }

    /** Starts every catch block. */
    public static void caught() {
        SimThread thread = SimThread.current();
        if (thread != null && thread.initializers.isEmpty()) {
            thread.throwIfKilled();
        }
    }

    public static void beginInitializer(Object className) {
        if (SimThread.current() != null) {
            SimThread.current().initializers.push(new SplittableRandom(className.hashCode()));
        }
    }

    public static void endInitializer(Object unusedClassName) {
        if (SimThread.current() != null) {
            SimThread.current().initializers.pop();
        }
    }

    /** Returns the seed for a generator that was created without one. */
    public static long seed() {
        return Hooks.nextSeed(0);
    }

    /** Keeps the target of a weak or soft reference as long as its process, because garbage collection is not repeatable. */
    public static void keep(Object referent) {
        if (SimThread.current() != null) {
            SimProcess.current().local("referents", ArrayList<Object>::new).add(referent);
        }
    }

    private static Monitors monitors() {
        return SimProcess.current().kernel.monitors;
    }
}
