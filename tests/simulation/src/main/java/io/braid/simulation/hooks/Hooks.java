package io.braid.simulation.hooks;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/** Receives the calls that the agent adds to JDK classes. A boolean result means that the JDK must skip its own code. */
public abstract class Hooks {
    /** The duration of a wait without a timeout. */
    public static final long FOREVER = Long.MAX_VALUE;

    /** The simulated threads by id, because all identity hash codes are equal. */
    protected static final Map<Long, Hooks> THREADS = new ConcurrentHashMap<>();

    // Not volatile: a thread can find itself here only after it has written the field.
    private static Hooks running;

    protected final Thread thread;

    protected Hooks(Thread thread) {
        this.thread = thread;
    }

    protected static void setRunning(Hooks next) {
        running = next;
    }

    /** Returns null unless the caller is a simulated thread outside the kernel. */
    protected static Hooks caller() {
        Hooks hooks = running;
        return hooks != null && hooks.thread == Thread.currentThread() ? hooks : null;
    }

    protected abstract void onPark(long ns);

    protected abstract void onUnpark();

    protected abstract void onInterrupt();

    protected abstract boolean onStart(Thread child);

    protected abstract void onRun();

    protected abstract void onExit();

    protected abstract long nowNs();

    protected abstract long wallMs();

    protected abstract RandomGenerator random();

    public static boolean park() {
        return parkNanos(FOREVER);
    }

    public static boolean parkNanos(long ns) {
        Hooks caller = caller();
        if (caller != null && ns > 0) {
            caller.onPark(ns);
        }
        return caller != null;
    }

    public static boolean parkUntil(long wallMs) {
        return parkNanos(TimeUnit.MILLISECONDS.toNanos(wallMs - currentTimeMillis()));
    }

    public static boolean unpark(Thread thread) {
        Hooks target = caller() == null || thread == null ? null : THREADS.get(idOf(thread));
        if (target != null) {
            target.onUnpark();
        }
        return target != null;
    }

    public static boolean interrupt(Thread thread) {
        Hooks target = caller() == null || thread == Thread.currentThread() ? null : THREADS.get(idOf(thread));
        if (target != null) {
            target.onInterrupt();
        }
        return target != null;
    }

    public static boolean start(Thread thread) {
        return caller() != null && caller().onStart(thread);
    }

    public static void run() {
        Hooks self = THREADS.get(idOf(Thread.currentThread()));
        if (self != null) {
            self.onRun();
        }
    }

    public static void exit() {
        if (caller() != null) {
            caller().onExit();
        }
    }

    public static long nanoTime() {
        return caller() == null ? System.nanoTime() : caller().nowNs();
    }

    public static long currentTimeMillis() {
        return caller() == null ? System.currentTimeMillis() : caller().wallMs();
    }

    public static long nextSeed(long real) {
        return caller() == null ? real : caller().random().nextLong();
    }

    public static boolean nextBytes(byte[] bytes) {
        if (caller() != null) {
            caller().random().nextBytes(bytes);
        }
        return caller() != null;
    }

    /**
     * Spreads the JVM's table of method types, in which equal hash codes make linking lambdas quadratic. Classes that may
     * already be in the table when the agent starts keep their hash codes.
     */
    public static int hashOf(Class<?> type) {
        String name = type.getName();
        boolean later =
                name.startsWith("org.apache.") || (name.startsWith("io.") && !name.startsWith("io.braid.simulation."));
        return later ? name.hashCode() : type.hashCode();
    }

    /** Replaces the common pool, whose threads would belong to no process. */
    public static Executor defaultExecutor(Executor real) {
        return caller() == null ? real : task -> new Thread(task, "async").start();
    }

    @SuppressWarnings("deprecation") // Its replacement needs Java 19.
    protected static long idOf(Thread thread) {
        return thread.getId();
    }
}
